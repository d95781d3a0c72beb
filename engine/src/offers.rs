//! Offers: what each room type costs with each of its rate plans for one stay, or why it cannot be booked.

use std::sync::Arc;

use crate::catalogue::{Hotel, HotelStatus, RatePlan, RoomType};
use crate::civil::LogTimeMs;
use crate::money::Amount;
use crate::party::Party;
use crate::promo::{Promo, PromoCode};
use crate::refusal::{Blocker, Layer, Reason};
use crate::state::Reader;
use crate::stay::{self, Moment, PartyRequest, PricedShare, Stay, find_promo};

/// The stay that offers are for.
#[derive(Debug, Clone, Copy)]
pub struct OffersRequest<'a> {
    pub hotel: &'a Hotel,
    pub stay: Stay,
    pub party: &'a Party,
    /// The promotion code that the guest named.
    pub code: Option<&'a PromoCode>,
}

/// A room type with one of its rate plans.
pub type Product = (Arc<RoomType>, Arc<RatePlan>);

/// Whether an offer can be booked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OfferState {
    Available,
    /// Rooms are missing, and some of them are only on hold.
    HeldOut,
    SoldOut,
    /// Closed, without a price, or against a stay restriction.
    Closed,
}

/// One room type with one rate plan for a stay.
#[derive(Debug)]
pub struct Offer {
    pub state: OfferState,
    /// Rooms of the type that are available on every night; 0 if closed.
    pub available: u32,
    /// The rooms with their guests and prices; empty unless available.
    pub priced: Vec<PricedShare>,
    /// Empty if available.
    pub blockers: Vec<Blocker>,
}

impl Reader {
    /// What a hotel offers, by room type, then rate plan, the oldest first.
    #[must_use]
    pub fn products_of(&self, hotel: &Hotel) -> Vec<Product> {
        let room_types = hotel.room_types.iter().filter_map(|ix| self.room_type(*ix));
        let room_types = room_types.filter(|it| self.is_offered(it));
        let products = room_types.flat_map(|room_type| {
            let plans = room_type.rate_plans.iter().filter_map(|ix| self.rate_plan(*ix));
            let plans = plans.filter(|rate_plan| !rate_plan.removed);
            plans.map(|rate_plan| (Arc::clone(&room_type), rate_plan)).collect::<Vec<_>>()
        });
        products.collect()
    }

    /// The offers for a stay that is booked now.
    #[must_use]
    pub fn offers<'a>(&'a self, request: OffersRequest<'a>, now: LogTimeMs) -> Offers<'a> {
        let moment = Moment::new(request.stay, request.hotel, now);
        let mut promo_blockers = Vec::new();
        let promo =
            request.code.and_then(|code| find_promo(self, &moment, code, &mut promo_blockers));
        Offers { reader: self, request, moment, promo, promo_blockers }
    }
}

/// The offers of a hotel for one stay. All of them see the promotion as it was when this was made.
#[derive(Debug)]
pub struct Offers<'a> {
    reader: &'a Reader,
    request: OffersRequest<'a>,
    moment: Moment<'a>,
    promo: Option<Promo>,
    promo_blockers: Vec<Blocker>,
}

impl Offers<'_> {
    /// Prices a product of the hotel, or says why it cannot be booked.
    #[must_use]
    pub fn of(&self, product: &Product) -> Offer {
        let OffersRequest { hotel, stay, party, .. } = self.request;
        let (room_type, rate_plan) = product;
        let discount = self.promo.as_ref().map(|promo| promo.draft.discount);
        let asked = PartyRequest { hotel, stay, party, discount };
        let priced = stay::quote_party(self.reader, asked, room_type, rate_plan);
        let mut blockers = self.blockers(product, priced.is_some());
        let priced = priced.filter(|_| blockers.is_empty()).filter(|priced| {
            match (total_of(priced, |one| one.quote.total), &self.promo) {
                (None, _) => false,
                (Some(_), None) => true,
                (Some(_), Some(promo)) => {
                    blockers = exhaustion(promo, stay, priced);
                    blockers.is_empty()
                }
            }
        });
        let state = match &priced {
            Some(_) => OfferState::Available,
            None => self.state(room_type, &blockers),
        };
        let available = match state {
            OfferState::Closed => 0,
            _ => self.available_throughout(room_type),
        };
        Offer { state, available, priced: priced.unwrap_or_default(), blockers }
    }

    /// All blockers except an exhausted promotion, which only a price shows.
    fn blockers(&self, (room_type, rate_plan): &Product, has_price: bool) -> Vec<Blocker> {
        let OffersRequest { hotel, stay, party, .. } = self.request;
        let mut blockers = Vec::new();
        if hotel.status != HotelStatus::Live {
            let (reason, layer) = (Reason::HotelNotLive, Layer::Hotel);
            blockers.push(Blocker { reason, layer, night: stay.check_in });
        }
        // If no distribution of the party has a price, show the blockers of an even one.
        for share in party.even().iter().filter(|_| !has_price) {
            let party = (share.guests.adults, share.guests.children.as_slice());
            let pricing = stay::Pricing::of(&hotel.draft, &room_type.draft, rate_plan, party);
            let mut found = Vec::new();
            pricing.find_blockers(self.reader, stay, &mut found);
            found.retain(|one| !blockers.contains(one));
            blockers.extend(found);
        }
        blockers.extend_from_slice(&self.promo_blockers);
        stay::find_rate_blockers(self.reader, rate_plan, &self.moment, &mut blockers);
        let wanted = u32::from(party.rooms());
        stay::find_cell_blockers(self.reader, room_type.ix, stay, wanted, &mut blockers);
        blockers
    }

    /// `HeldOut` only if missing rooms are the only reason: an expiring hold does not open a closed night.
    fn state(&self, room_type: &RoomType, blockers: &[Blocker]) -> OfferState {
        let missing = |blocker: &Blocker| matches!(blocker.reason, Reason::Insufficient { .. });
        if blockers.is_empty() || !blockers.iter().all(missing) {
            return OfferState::Closed;
        }
        let OffersRequest { stay, party, .. } = self.request;
        match stay::state(self.reader, room_type, stay, u32::from(party.rooms())) {
            // Rooms became available between the two reads: the first one counts.
            stay::State::HeldOut | stay::State::Available(_) => OfferState::HeldOut,
            stay::State::SoldOut => OfferState::SoldOut,
            stay::State::Closed => OfferState::Closed,
        }
    }

    fn available_throughout(&self, room_type: &RoomType) -> u32 {
        let stay = self.request.stay;
        let cells = self.reader.cells(room_type.ix, stay.check_in, stay.check_out.minus(1));
        cells.iter().map(|(_, cell)| cell.available()).min().unwrap_or(0)
    }
}

/// An amount of all rooms together; `None` where it exceeds 64 bits.
fn total_of(priced: &[PricedShare], part: impl Fn(&PricedShare) -> Amount) -> Option<Amount> {
    priced.iter().try_fold(Amount::ZERO, |sum, one| {
        sum.checked_add(part(one).checked_mul(i64::from(one.share.rooms))?)
    })
}

/// Blockers of a promotion whose uses or budget do not cover the stay.
fn exhaustion(promo: &Promo, stay: Stay, priced: &[PricedShare]) -> Vec<Blocker> {
    let discount = total_of(priced, |one| one.quote.discount).unwrap_or(Amount::MAX);
    promo.find_exhaustion(stay, discount)
}
