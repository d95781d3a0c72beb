//! The cheapest offers of hotels that are named by their ids.
//!
//! **Invariant**: a hotel's offer is the one that a search of its area finds.

use std::sync::Arc;

use super::ranked::Rank;
use super::{Candidate, Comparison, Found, Looked, Query, SearchRequest, offer};
use crate::catalogue::Hotel;
use crate::ids::HotelId;
use crate::search::places::{Entry, Sale};
use crate::search::summary::NightSummaries;
use crate::state::Reader;

/// The offers of named hotels.
#[derive(Debug, Default)]
pub struct Named {
    /// One for each id, in order; `None` if the hotel is unknown, not live, or has nothing to book.
    pub items: Vec<Option<(Arc<Hotel>, Found)>>,
    /// For at least one hotel considered, the check-in is today or later.
    pub ahead: bool,
    /// For at least one, the check-in is in the past. Such hotels have no offer.
    pub past: bool,
}

impl Reader {
    /// The cheapest offer of each of these hotels. The query's area, its page and its filters on
    /// hotels do not apply.
    #[must_use]
    pub fn search_named(
        &self,
        query: &Query,
        payable: super::Payable<'_>,
        ids: &[HotelId],
    ) -> Named {
        let named = self.answer(query, Comparison::BAHT, payable, |asked| {
            let nights = self.summaries_for(asked);
            let named = self.look_at_named(asked, ids, nights.as_ref());
            if nights.is_none_or(|nights| nights.are_current()) {
                return named;
            }
            self.look_at_named(asked, ids, None)
        });
        named.unwrap_or_else(|| Named { items: vec![None; ids.len()], ..Named::default() })
    }

    /// Takes each step for all hotels before the next, so that their waits for memory overlap.
    fn look_at_named(
        &self,
        asked: &SearchRequest<'_>,
        ids: &[HotelId],
        nights: Option<&NightSummaries<'_>>,
    ) -> Named {
        let (mut ahead, mut past) = (false, false);
        let mut admit = |id: HotelId| {
            let hotel = self.hotel_by_id(id)?;
            let entry = Entry::of(&hotel);
            if entry.sale == Sale::Off || asked.query.stay.nights() > entry.max_stay {
                return None;
            }
            let is_past = self.is_past(asked, &entry);
            past |= is_past;
            ahead |= !is_past;
            (!is_past).then_some((hotel, entry))
        };
        let hotels: Vec<_> = ids.iter().map(|id| admit(*id)).collect();
        let candidates = hotels.iter().map(|hotel| {
            let (hotel, entry) = hotel.as_ref()?;
            let mut candidate =
                Candidate { entry, offerings: &hotel.offerings, distance_m: None, cheapest: None };
            if let Some(Rank::Nothing) = nights.map(|it| self.rank(asked, &mut candidate, it)) {
                return None;
            }
            self.prefetch_for(asked, candidate);
            Some((hotel, candidate))
        });
        let candidates: Vec<_> = candidates.collect();
        let items = candidates.into_iter().map(|candidate| {
            let (hotel, candidate) = candidate?;
            let found = match self.sums(asked, &candidate) {
                Looked::Nothing => None,
                Looked::ToBeSplit => self.split_offer(asked, &candidate),
                Looked::Sums(sums) => offer(asked, &candidate, sums),
            }?;
            Some((Arc::clone(hotel), found))
        });
        Named { items: items.collect(), ahead, past }
    }
}
