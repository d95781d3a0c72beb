//! One search: the cheapest offer of every hotel that can take the stay, sorted, one page at a
//! time.

mod ahead;
mod budget;
mod compare;
mod named;
mod question;
mod ranked;
mod split;
mod summarise;

use std::cell::OnceCell;
use std::sync::atomic::Ordering;

use ahead::Ahead;
pub use compare::Comparison;
use compare::Scale;
pub use named::Named;
pub use question::{Filters, Found, Query, Sort};

use super::Area;
use super::page::{Best, Page};
use super::places::{Chunk, Entry, Sale, count_hotels};
use crate::catalogue::{Guests, Hotel, Offering};
use crate::ids::RoomTypeIx;
use crate::inventory::{Cell, Span};
use crate::money::Amount;
use crate::party::{self as room, Share};
use crate::quote;
use crate::quote::tax::Table;
use crate::rates::RateWord;
use crate::state::Reader;
use crate::stay::{self, Moment, Open, Rooms, is_barred_by_clock};

/// Whether a guest has a way to pay for an offering of a hotel. A search leaves out the others.
pub type Payable<'a> = &'a dyn Fn(&Entry, &Offering) -> bool;

impl Reader {
    /// Answers a search from the current cells and rate words. Hotels that are not live, or where
    /// nothing can be booked, are left out. Prices are compared in baht, without reference rates.
    #[must_use]
    pub fn search(&self, query: &Query) -> Page {
        self.search_by(query, Comparison::BAHT, &|_, _| true, usize::MAX)
    }

    /// As [`Self::search`], with prices compared in a currency of the caller's choice. It reads the
    /// calendars of about `most` hotels at most.
    #[must_use]
    pub fn search_by(
        &self,
        query: &Query,
        comparison: Comparison<'_>,
        payable: Payable<'_>,
        most: usize,
    ) -> Page {
        self.answer(query, comparison, payable, |asked| {
            let nights = self.summaries_for(asked);
            let lists = self.shared.places.for_budget(query.area, most);
            let (chunks, is_partial) = asked.within_budget(&lists, most);
            let ranked = nights.and_then(|nights| self.look_by_rank(asked, &chunks, &nights));
            let page = ranked.unwrap_or_else(|| self.look_at_all(asked, &chunks)).page(is_partial);
            self.shared.prefetch_found(&page.items);
            page
        })
        .unwrap_or_default()
    }

    /// Whether the area may have more than this many hotels.
    #[must_use]
    pub fn has_more_hotels(&self, area: Area, than: usize) -> bool {
        self.hotels_count() as usize > than && count_hotels(&self.places.near(area)) > than
    }

    /// Gives `look` the query with the data that it needs. `None` for a stay outside the window.
    fn answer<T>(
        &self,
        query: &Query,
        comparison: Comparison<'_>,
        payable: Payable<'_>,
        look: impl FnOnce(&SearchRequest<'_>) -> T,
    ) -> Option<T> {
        // Outside the window, the slots of a calendar belong to other nights.
        let within = |(first, end)| first <= query.stay.check_in && query.stay.check_out <= end;
        if !self.window().is_some_and(within) {
            return None;
        }
        let taxes = self.shared.taxes();
        // The nights and the date of departure.
        let span = self.shared.rates.span(query.stay.check_in, query.stay.nights() + 1);
        let asked = SearchRequest {
            query,
            payable,
            taxes: &taxes,
            span: &span,
            home_is_past: OnceCell::new(),
            scale: Scale::new(self, query, comparison),
            rooms: query.party.rooms(),
            same: query.party.same_guests(),
        };
        Some(look(&asked))
    }

    /// Reads the calendars of all hotels, in order.
    fn look_at_all(&self, asked: &SearchRequest<'_>, chunks: &[&Chunk]) -> Best {
        let (mut best, mut ahead) = (Best::of(asked.query), Ahead::default());
        for chunk in chunks {
            for (entry, offerings) in chunk.hotels() {
                let Some(distance_m) = asked.admits(entry) else { continue };
                if self.is_ahead(asked, entry, &mut best) {
                    let candidate = Candidate { entry, offerings, distance_m, cheapest: None };
                    self.look_ahead(asked, candidate, &mut ahead, &mut best);
                }
            }
        }
        self.look_at_rest(asked, ahead, &mut best);
        best
    }

    /// Whether the check-in is today or later at a hotel. Notes it for the page.
    fn is_ahead(&self, asked: &SearchRequest<'_>, entry: &Entry, best: &mut Best) -> bool {
        let is_past = self.is_past(asked, entry);
        best.see(is_past);
        !is_past
    }

    /// Whether the check-in lies before the hotel's today.
    fn is_past(&self, asked: &SearchRequest<'_>, entry: &Entry) -> bool {
        let Query { stay, now, .. } = *asked.query;
        if stay.check_in >= now.saturating_add(EASTMOST_MS).night() {
            return false;
        }
        let hotel = || self.hotel(entry.hotel);
        let ask = || hotel().is_none_or(|hotel| stay.check_in < hotel.zone.night_at(now));
        // All hotels of the default zone have the same today: compute it once.
        if entry.sale == Sale::Home { *asked.home_is_past.get_or_init(ask) } else { ask() }
    }

    #[inline]
    fn sums(&self, asked: &SearchRequest<'_>, candidate: &Candidate<'_>) -> Looked {
        match (self.known_sums(asked, candidate), asked.same) {
            (Some(sums), _) => Looked::Sums(sums),
            (None, Some(guests)) => self.least_sums(asked, guests, candidate),
            (None, None) => Looked::ToBeSplit,
        }
    }

    fn look_at(&self, asked: &SearchRequest<'_>, candidate: &Candidate<'_>, best: &mut Best) {
        let sums = match self.sums(asked, candidate) {
            Looked::Nothing => return,
            Looked::ToBeSplit => {
                self.split_offer(asked, candidate).into_iter().for_each(|found| best.add(found));
                return;
            }
            Looked::Sums(sums) => sums,
        };
        let least = sums.iter().flatten().map(|least| least.sum).min();
        let may_count = least.and_then(|sum| asked.least_key(candidate, (asked.rooms, sum)));
        if may_count.is_some_and(|key| best.is_behind_page((key, candidate.entry.id))) {
            best.count(1);
        } else if let Some(found) = offer(asked, candidate, sums) {
            best.add(found);
        }
    }

    /// The same as [`Self::least_sums`] by the hotel's summary, if its rooms are still available.
    fn known_sums(&self, asked: &SearchRequest<'_>, candidate: &Candidate<'_>) -> Option<Sums> {
        let (at, sum) = candidate.cheapest?;
        let rooms = self.rooms_left(asked, *candidate.cheapest_offering()?);
        (rooms >= u32::from(asked.rooms)).then_some([Some(Least { at, rooms, sum }), None])
    }

    /// The cheapest offerings that can be booked, by the sum of their listed prices: one with
    /// exclusive prices and one with inclusive prices, the first of equal ones. Among offerings of
    /// the same kind, the least sum also gives the least total.
    fn least_sums(
        &self,
        asked: &SearchRequest<'_>,
        one: &room::Guests,
        candidate: &Candidate<'_>,
    ) -> Looked {
        let query = asked.query;
        let mut best: Sums = [None, None];
        let hotel = OnceCell::new();
        // The hotel's record is only needed for the few offerings with special rules.
        let hotel = || hotel.get_or_init(|| self.hotel(candidate.entry.hotel)).as_deref();
        let Some((guests, is_by_age)) = self.counted(one, candidate.entry) else {
            return Looked::Nothing;
        };
        let mut room_type = None;
        for (at, offering) in candidate.offerings.iter().enumerate() {
            if !offering.takes(guests.adults, guests.children) || !query.admits(offering) {
                continue;
            }
            let rooms = self.rooms_once(asked, offering, &mut room_type);
            if rooms < u32::from(asked.rooms) {
                continue;
            }
            let Some((sum, overlaid)) = self.open(asked, offering, hotel) else { continue };
            let simple = offering.flat && !overlaid;
            if !simple && query.party.is_open() {
                return Looked::ToBeSplit;
            }
            // Usually the price is the same for every party, and `open` has already summed it up.
            let sum = if !simple || is_by_age {
                hotel().and_then(|hotel| self.list_sum(query, hotel, offering, one))
            } else {
                Some(sum)
            };
            let Some(sum) = sum else { continue };
            let [exclusive, inclusive] = &mut best;
            let best = if offering.tax_inclusive { inclusive } else { exclusive };
            if best.is_none_or(|best| sum < best.sum)
                && (!query.filters.free_cancellation || self.is_free_still(query, hotel, offering))
                && (asked.payable)(candidate.entry, offering)
            {
                *best = Some(Least { at, rooms, sum });
            }
        }
        if best.iter().any(Option::is_some) { Looked::Sums(best) } else { Looked::Nothing }
    }

    /// The guests of a room as a hotel counts them, and whether it may charge for the children.
    #[inline]
    fn counted(&self, one: &room::Guests, entry: &Entry) -> Option<(Guests, bool)> {
        if one.children.is_empty() || !entry.has_age_bands {
            return Some((Guests { adults: one.adults, children: one.children.len() }, false));
        }
        let hotel = self.shared.hotels.get(entry.hotel.0)?;
        Some((hotel.as_ref()?.draft.age_bands.count(one.adults, &one.children), true))
    }

    /// Available rooms of the offering's type. Offerings are sorted by room type, so its cells are
    /// read once.
    fn rooms_once(
        &self,
        asked: &SearchRequest<'_>,
        offering: &Offering,
        known: &mut Option<(RoomTypeIx, u32)>,
    ) -> u32 {
        match *known {
            Some((room_type, rooms)) if room_type == offering.room_type => rooms,
            _ => {
                let rooms = self.rooms_left(asked, *offering);
                *known = Some((offering.room_type, rooms));
                rooms
            }
        }
    }

    /// The listed price of the stay for a room with these guests.
    fn list_sum(
        &self,
        query: &Query,
        hotel: &Hotel,
        offering: &Offering,
        guests: &room::Guests,
    ) -> Option<Amount> {
        let (adults, children) = (guests.adults, guests.children.as_slice());
        let stay = query.stay;
        let asked = stay::RoomRequest { stay, adults, children, discount: None, quoted: None };
        stay::list_sum(&self.shared, hotel, offering.rate_plan, asked)
    }

    /// Available rooms of the type on every night of the stay; 0 if a night is closed.
    fn rooms_left(&self, asked: &SearchRequest<'_>, offering: Offering) -> u32 {
        let Some(row) = self.shared.cells.row_for(offering.room_type.0, asked.span) else {
            return 0;
        };
        // The span also contains the date of departure, which is not a night of the stay.
        let mut nights = usize::from(asked.query.stay.nights());
        let mut rooms = Rooms::EMPTY;
        for part in row.over(asked.span) {
            for slot in part.iter().take(nights) {
                // Acquire: pairs with the writer's Release, so that a night is seen whole.
                rooms = rooms.with(Cell(slot.load(Ordering::Acquire)));
            }
            nights = nights.saturating_sub(part.len());
        }
        rooms.available()
    }

    /// Whether a booking made now could still be cancelled free of charge.
    fn is_free_still<'a>(
        &self,
        query: &Query,
        hotel: impl Fn() -> Option<&'a Hotel>,
        offering: &Offering,
    ) -> bool {
        let plan = self.shared.rate_plans.get(offering.rate_plan.0);
        let plan = plan.as_ref().and_then(|plan| plan.as_ref());
        plan.zip(hotel()).is_some_and(|(plan, hotel)| {
            let check_in = query.stay.check_in;
            plan.draft.policy.free_until(check_in, &hotel.zone, query.now).is_some()
        })
    }

    /// If the plan's rules allow the stay: the sum of its listed prices, and whether a night has an
    /// entry in the overlay.
    fn open<'a>(
        &self,
        asked: &SearchRequest<'_>,
        offering: &Offering,
        hotel: impl Fn() -> Option<&'a Hotel>,
    ) -> Option<(Amount, bool)> {
        let query = asked.query;
        let row = self.shared.rates.row_for(offering.rate_plan.0, asked.span)?;
        let words = row.words_over(asked.span);
        let words = words.map(|word| RateWord(word).over(offering.limits));
        let Open { sum, overlaid } = stay::fold(query.stay.nights(), words)?;
        if overlaid || offering.watches_clock {
            let moment = Moment::new(query.stay, hotel()?, query.now);
            if is_barred_by_clock(&self.shared, offering.rate_plan, &moment) {
                return None;
            }
        }
        Some((sum, overlaid))
    }
}

/// No time zone is further ahead of UTC: 14 hours, and a margin.
const EASTMOST_MS: u64 = 16 * 3_600_000;

/// A search with the data that it needs.
struct SearchRequest<'a> {
    query: &'a Query,
    payable: Payable<'a>,
    taxes: &'a Table,
    /// The nights and the date of departure.
    span: &'a Span,

    /// Whether the check-in is in the past in the default zone.
    home_is_past: OnceCell<bool>,
    scale: Scale<'a>,
    rooms: u16,
    /// The guests of every room, if all rooms are alike.
    same: Option<&'a room::Guests>,
}

/// A hotel that may have an offer.
#[derive(Clone, Copy)]
struct Candidate<'a> {
    entry: &'a Entry,
    offerings: &'a [Offering],
    distance_m: Option<u32>,
    /// The position of its cheapest offering and the sum of its listed prices, if a summary has
    /// them. Only its rooms must still be counted.
    cheapest: Option<(usize, Amount)>,
}

/// An offering that can be booked, with the sum of its listed prices.
#[derive(Clone, Copy)]
struct Least {
    /// Its index among the hotel's offerings.
    at: usize,
    rooms: u32,
    sum: Amount,
}

/// The result of reading a hotel's offerings.
enum Looked {
    /// None can be booked.
    Nothing,
    Sums(Sums),
    /// The price depends on how the party is split.
    ToBeSplit,
}

/// The cheapest offering with exclusive prices, and the one with inclusive prices.
type Sums = [Option<Least>; 2];

impl<'a> Candidate<'a> {
    fn cheapest_offering(&self) -> Option<&'a Offering> {
        self.offerings.get(self.cheapest?.0)
    }
}

impl SearchRequest<'_> {
    /// `None` if the catalogue excludes the hotel from the results. Otherwise its distance from the
    /// centre, if the area has one.
    #[inline]
    fn admits(&self, entry: &Entry) -> Option<Option<u32>> {
        let Self { query, .. } = self;
        let may = entry.sale != Sale::Off
            && query.filters.admits(entry)
            && query.stay.nights() <= entry.max_stay;
        if !may {
            return None;
        }
        query.area.contains(entry.province, entry.lat_e6, entry.lon_e6)
    }
}

/// The hotel's cheapest offering with taxes, the first of equal ones. `None` if the filters exclude
/// its price.
fn offer(asked: &SearchRequest<'_>, candidate: &Candidate<'_>, sums: Sums) -> Option<Found> {
    let SearchRequest { query, taxes, .. } = asked;
    let entry = candidate.entry;
    let shares = taxes.now(entry.province, query.stay.check_in).under(entry.tax_profile);
    let offers = sums.into_iter().flatten().filter_map(|Least { at, rooms, sum }| {
        let offering = *candidate.offerings.get(at)?;
        let parts = quote::parts(sum, offering.tax_inclusive, shares)?;
        Some((at, offering, rooms, parts))
    });
    let cheapest = offers.min_by_key(|(at, _, _, parts)| (parts.total, *at));
    let (_, offering, available, parts) = cheapest?;
    let total = parts.total.checked_mul(i64::from(asked.rooms))?;
    found(asked, candidate, (offering, available), (total, None))
}

/// The hotel as a search result. `None` if the filters exclude its price.
fn found(
    asked: &SearchRequest<'_>,
    candidate: &Candidate<'_>,
    (offering, available): (Offering, u32),
    (total, split): (Amount, Option<Vec<Share>>),
) -> Option<Found> {
    let Entry { hotel, id, .. } = *candidate.entry;
    let (distance_m, key) = (candidate.distance_m, asked.key(candidate, total)?);
    Some(Found { hotel, id, offering, available, split, total, distance_m, key })
}

impl Query {
    fn admits(&self, offering: &Offering) -> bool {
        self.filters.meal_plan.is_none_or(|plan| plan == offering.meal_plan)
            && (!self.filters.free_cancellation || offering.free_cancellation)
    }
}

impl Filters {
    /// The property type of test hotels, which a search finds only if it asks for that type.
    pub const TEST_HOTEL: u8 = 12;

    #[inline]
    fn admits(&self, entry: &Entry) -> bool {
        (self.stars == 0 || self.stars & (1 << entry.stars) != 0)
            && entry.amenities & self.amenities == self.amenities
            && match self.property_type {
                Some(wanted) => entry.property_type == wanted,
                None => entry.property_type != Self::TEST_HOTEL,
            }
    }
}
