//! Explain: why a stay cannot be booked, and the nearest stays that can.
//!
//! Each calendar is read once, for the nights around the stay, and everything is derived from that
//! copy. The rules themselves are in [`crate::stay`].
//!
//! **Invariant**: an offering without blockers can be held in the current state, and so can every
//! stay in `nearest`. (Holds that are due but not swept still count here; a hold command expires
//! them first.)

mod nearest;
mod product;

use std::borrow::Cow;

use nearest::{rank, rank_together};
use product::{ProductRequest, Window};

use crate::catalogue::{Hotel, HotelStatus, Offering};
use crate::civil::LogTimeMs;
use crate::command::Hold;
use crate::ids::{HotelIx, RatePlanIx, RoomTypeIx};
use crate::limits::{BLOCKERS_NAMED_MAX, BLOCKERS_NAMED_OF_EACH_MIN};
use crate::money::Amount;
use crate::party::{Guests, Party, Share};
use crate::promo::{Promo, PromoCode};
use crate::refusal::{Blocker, Code, Layer, Reason, Refusal};
use crate::state::Reader;
use crate::stay::{self, Moment, PartyRequest, Stay, find_promo};

/// The stay that a guest would like.
#[derive(Debug, Clone, Copy)]
pub struct ExplainRequest<'a> {
    pub hotel: HotelIx,
    pub stay: Stay,
    /// The guests, in rooms of one type. If they are not given per room, they are split in the way
    /// that is cheapest for the stay.
    pub party: &'a Party,
    /// Only this room type; `None` for any.
    pub room_type: Option<RoomTypeIx>,
    /// Only this rate plan; `None` for any.
    pub rate_plan: Option<RatePlanIx>,
    /// The code of the promotion to apply.
    pub promo: Option<&'a PromoCode>,
}

/// Why a stay can or cannot be booked, and what else can.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    /// Every offering that was asked for, sorted by room type, then plan.
    pub offerings: Vec<Explained>,
    /// At most [`crate::limits::NEAREST_MAX`], the nearest first, then the cheapest. Includes the
    /// stay itself if it can be booked.
    pub nearest: Vec<Nearest>,
}

/// One offering and its blockers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explained {
    pub room_type: RoomTypeIx,
    pub rate_plan: RatePlanIx,
    /// Hotel and number of guests first, then the promotion, the plan's nights, the room type's
    /// nights. Empty if it can be booked. At most [`blockers_of_each`] are listed.
    pub blockers: Vec<Blocker>,
    /// How many more blockers there are.
    pub more: usize,
}

impl Explained {
    /// Lists the first `named` blockers.
    fn of(offering: &Offering, mut blockers: Vec<Blocker>, named: usize) -> Self {
        let more = blockers.len().saturating_sub(named);
        if more > 0 {
            blockers.truncate(named);
            // A response may contain thousands of these.
            blockers.shrink_to_fit();
        }
        let (room_type, rate_plan) = (offering.room_type, offering.rate_plan);
        Self { room_type, rate_plan, blockers, more }
    }
}

/// How many blockers are listed for each of `offerings`, so that the answer is bounded for a hotel
/// of any size.
#[must_use]
pub fn blockers_of_each(offerings: usize) -> usize {
    (BLOCKERS_NAMED_MAX / offerings.max(1)).max(BLOCKERS_NAMED_OF_EACH_MIN)
}

/// A stay that can be booked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Nearest {
    pub stay: Stay,
    pub room_type: RoomTypeIx,
    pub rate_plan: RatePlanIx,
    /// All rooms, whole stay, with the promotion and taxes, minor units.
    pub total: Amount,
    /// The greater of the shifts of check-in and check-out, in nights; 0 for the requested dates.
    pub distance: u16,
}

impl Reader {
    /// Why a stay can or cannot be booked, per offering, and what can be booked instead: the same
    /// length up to 14 nights away, up to 7 nights more or fewer (from the same check-in, or around
    /// the stay), or another offering on the same dates.
    ///
    /// Refused: an unknown hotel, and dates that are never valid or not valid for this hotel.
    pub fn explain(
        &self,
        ask: &ExplainRequest<'_>,
        now: LogTimeMs,
    ) -> Result<Explanation, Refusal> {
        let guard = self.shared.hotels.get(ask.hotel.0);
        let Some(hotel) = guard.as_ref().and_then(|guard| guard.as_ref()) else {
            return Err(Code::NotFound.into());
        };
        self.explain_at(hotel, ask, now)
    }

    /// The same for the request's hotel, which may lack some of its offerings.
    pub fn explain_at(
        &self,
        hotel: &Hotel,
        ask: &ExplainRequest<'_>,
        now: LogTimeMs,
    ) -> Result<Explanation, Refusal> {
        stay::check_dates(&self.shared, hotel, ask.stay, now)?;
        let promotion = self.promotion(ask.promo, &Moment::new(ask.stay, hotel, now));
        let can_be_had = hotel.status == HotelStatus::Live && promotion.is_good_for_some_stay();
        let mut window = Window::around(&self.shared, hotel, ask.stay, now);
        window.promo = promotion.promo;
        let mut explanation = Explanation { offerings: Vec::new(), nearest: Vec::new() };
        let mut products = Vec::with_capacity(hotel.offerings.len());
        let named = blockers_of_each(hotel.offerings.iter().filter(|one| ask.means(one)).count());
        for offering in hotel.offerings.iter() {
            let meant = ask.means(offering);
            let children = ask.party.even().iter().any(|share| !share.guests.children.is_empty());
            let records = stay::find_records(&self.shared, hotel, offering, children);
            let split = match &records {
                Some(records) => self.split(hotel, records, ask, window.promo.as_ref()),
                None => Cow::Borrowed(ask.party.even()),
            };
            let fits = split.iter().all(|share| takes(hotel, offering, &share.guests));
            let pricings: Vec<_> = match &records {
                None => Vec::new(),
                Some(records) => {
                    let one = |share: &Share| {
                        let guests = (share.guests.adults, share.guests.children.as_slice());
                        (share.rooms, records.pricing(hotel, guests))
                    };
                    split.iter().map(one).collect()
                }
            };
            let rooms = ask.party.rooms();
            let wish =
                ProductRequest { rooms, wanted: u32::from(rooms), meant, pricings: &pricings };
            let Some(product) = window.load(&self.shared, offering, wish) else { continue };
            if meant {
                let mut blockers = ask.standing(hotel, offering, fits);
                blockers.extend(&promotion.blockers);
                for (_, pricing) in pricings.iter().filter(|_| fits) {
                    let mut found = Vec::new();
                    pricing.find_blockers(&self.shared, ask.stay, &mut found);
                    found.retain(|one| !blockers.contains(one));
                    blockers.extend(found);
                }
                product.name_blockers(&self.shared, &window, &mut blockers);
                if blockers.is_empty() {
                    blockers.extend(product.find_exhaustion(&window));
                }
                explanation.offerings.push(Explained::of(offering, blockers, named));
            }
            if can_be_had && fits {
                products.push(product);
            }
        }
        explanation.nearest = rank(&window, &products);
        Ok(explanation)
    }

    /// The nearest stays for the party of a hold. With one line as in [`Self::explain`]; with
    /// several lines, dates on which all of them can be booked together. Empty if the hotel does
    /// not accept the hold's dates.
    #[must_use]
    pub fn nearest_for(&self, hold: &Hold, now: LogTimeMs) -> Vec<Nearest> {
        if let [line] = hold.lines.as_slice() {
            let party = Party::alike(line.quantity, line.adults, &line.children);
            let ask = ExplainRequest {
                hotel: hold.hotel,
                stay: hold.stay,
                party: &party,
                room_type: Some(line.room_type),
                rate_plan: Some(line.rate_plan),
                promo: hold.promo.as_deref().map(|asked| &asked.code),
            };
            return self.explain(&ask, now).map(|found| found.nearest).unwrap_or_default();
        }
        self.nearest_together(hold, now).unwrap_or_default()
    }

    fn nearest_together(&self, hold: &Hold, now: LogTimeMs) -> Option<Vec<Nearest>> {
        let guard = self.shared.hotels.get(hold.hotel.0)?;
        let hotel = guard.as_ref().filter(|hotel| hotel.status == HotelStatus::Live)?;
        stay::check_dates(&self.shared, hotel, hold.stay, now).ok()?;
        let moment = Moment::new(hold.stay, hotel, now);
        let code = hold.promo.as_deref().map(|asked| &asked.code);
        let promotion = self.promotion(code, &moment);
        if !promotion.is_good_for_some_stay() {
            return None;
        }
        let mut window = Window::around(&self.shared, hotel, hold.stay, now);
        window.promo = promotion.promo;
        let demand = hold.demand();
        let products = hold.lines.iter().map(|line| {
            let mut offerings = hotel.offerings.iter();
            let offering = offerings.find(|one| one.rate_plan == line.rate_plan)?;
            let wanted = demand.rooms().iter().find(|rooms| rooms.0 == line.room_type)?.1;
            let party = (line.adults, line.children.as_slice());
            let has_children = !party.1.is_empty();
            let records = stay::find_records(&self.shared, hotel, offering, has_children);
            let pricing =
                records.as_ref().map(|found| (line.quantity, found.pricing(hotel, party)));
            let pricings = pricing.as_slice();
            let wish = ProductRequest { rooms: line.quantity, wanted, meant: true, pricings };
            let product = window.load(&self.shared, offering, wish)?;
            takes(hotel, offering, &Guests::new(party.0, party.1)).then_some(product)
        });
        let products: Vec<_> = products.collect::<Option<_>>()?;
        Some(rank_together(&window, &products))
    }

    /// The cheapest split of the party for the requested stay, or an even split if none can be
    /// booked.
    fn split<'a>(
        &self,
        hotel: &Hotel,
        records: &stay::Records,
        ask: &ExplainRequest<'a>,
        promo: Option<&Promo>,
    ) -> Cow<'a, [Share]> {
        if !ask.party.is_open() {
            return Cow::Borrowed(ask.party.even());
        }
        let discount = promo.map(|promo| promo.draft.discount);
        let asked = PartyRequest { hotel, stay: ask.stay, party: ask.party, discount };
        match stay::quote_party(self, asked, &records.room_type, &records.rate_plan) {
            Some(priced) => priced.into_iter().map(|one| one.share).collect(),
            None => Cow::Borrowed(ask.party.even()),
        }
    }

    fn promotion(&self, code: Option<&PromoCode>, moment: &Moment<'_>) -> Promotion {
        let mut blockers = Vec::new();
        let promo = code.and_then(|code| find_promo(self, moment, code, &mut blockers));
        if let Some(promo) = &promo {
            blockers.extend(promo.find_exhaustion(moment.stay, Amount::ZERO));
        }
        Promotion { promo, blockers }
    }
}

/// The requested promotion, and those of its blockers that do not depend on the price.
struct Promotion {
    promo: Option<Promo>,
    blockers: Vec<Blocker>,
}

impl Promotion {
    /// Whether its blockers, if any, depend only on the dates.
    fn is_good_for_some_stay(&self) -> bool {
        let is_of_dates = |blocker: &Blocker| {
            matches!(blocker.reason, Reason::PromoStayWindow | Reason::PromoMinNights(_))
        };
        self.blockers.iter().all(is_of_dates)
    }
}

fn takes(hotel: &Hotel, offering: &Offering, guests: &Guests) -> bool {
    let counted = hotel.draft.age_bands.count(guests.adults, &guests.children);
    offering.takes(counted.adults, counted.children)
}

impl ExplainRequest<'_> {
    fn means(&self, offering: &Offering) -> bool {
        self.room_type.is_none_or(|wanted| wanted == offering.room_type)
            && self.rate_plan.is_none_or(|wanted| wanted == offering.rate_plan)
    }

    /// The blockers that do not depend on the nights.
    fn standing(&self, hotel: &Hotel, offering: &Offering, fits: bool) -> Vec<Blocker> {
        let night = self.stay.check_in;
        let dead = Blocker { reason: Reason::HotelNotLive, layer: Layer::Hotel, night };
        let layer = Layer::RoomType(offering.room_type);
        let small = Blocker { reason: Reason::TooManyGuests, layer, night };
        let dead = (hotel.status != HotelStatus::Live).then_some(dead);
        let small = (!fits).then_some(small);
        dead.into_iter().chain(small).collect()
    }
}
