//! Searches by summary: reads the calendars only of hotels that may be on the page.
//!
//! One pass over the area reads a summary for each hotel and night. It leaves out hotels without
//! rooms, and ranks those that certainly have some by a lower bound of their sort key. Then the
//! calendars are read in this order, until no further hotel can be on the page. **Invariant**: the
//! result is that of reading the calendars of every hotel.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::{Ahead, Candidate, SearchRequest};
use crate::catalogue::{Guests, Offering};
use crate::money::Amount;
use crate::quote;
use crate::search::page::Best;
use crate::search::places::{Chunk, Entry};
use crate::search::summary::NightSummaries;
use crate::state::Reader;

/// Room for the hotels of most cities, so that their lists are not copied as they grow.
const RANKED: usize = 512;

impl Reader {
    /// The summaries of the stay's nights, if they help.
    pub(super) fn summaries_for(&self, asked: &SearchRequest<'_>) -> Option<NightSummaries<'_>> {
        let filters = &asked.query.filters;
        let any_offering = filters.meal_plan.is_none() && !filters.free_cancellation;
        // A summary only says whether there is one room.
        if !any_offering || asked.rooms > 1 {
            return None;
        }
        let stay = asked.query.stay;
        self.shared.summaries.over(self.shared.cells.span(stay.check_in, stay.nights()))
    }

    /// The best hotels of the chunks, which were read after the summaries were taken. `None` if the
    /// catalogue has changed since.
    pub(super) fn look_by_rank(
        &self,
        asked: &SearchRequest<'_>,
        chunks: &[&Chunk],
        nights: &NightSummaries<'_>,
    ) -> Option<Best> {
        let (mut best, mut ahead) = (Best::of(asked.query), Ahead::default());
        let adults = asked.same?.adults;
        let mut candidates = Vec::with_capacity(RANKED);
        for chunk in chunks {
            for (entry, offerings) in chunk.hotels() {
                let Some(distance_m) = asked.admits(entry) else { continue };
                if self.is_ahead(asked, entry, &mut best) {
                    nights.prefetch(entry.hotel, adults);
                    candidates.push(Candidate { entry, offerings, distance_m, cheapest: None });
                }
            }
        }
        let mut ranks = Vec::with_capacity(candidates.len());
        for (at, candidate) in candidates.iter_mut().enumerate() {
            match self.rank(asked, candidate, nights) {
                Rank::Nothing => {}
                Rank::Unknown => self.look_ahead(asked, *candidate, &mut ahead, &mut best),
                Rank::AtLeast(key) => ranks.push(Reverse((key, candidate.entry.id, at))),
            }
        }
        if !nights.are_current() {
            return None;
        }
        let mut ranks = BinaryHeap::from(ranks);
        while let Some(Reverse((key, id, at))) = ranks.pop() {
            if best.is_behind_page((key, id)) {
                best.count(1 + ranks.len());
                break;
            }
            if let Some(candidate) = candidates.get(at) {
                self.look_ahead(asked, *candidate, &mut ahead, &mut best);
            }
        }
        self.look_at_rest(asked, ahead, &mut best);
        Some(best)
    }

    /// Also notes the hotel's cheapest offering, if its summary knows it.
    #[inline]
    pub(super) fn rank(
        &self,
        asked: &SearchRequest<'_>,
        candidate: &mut Candidate<'_>,
        nights: &NightSummaries<'_>,
    ) -> Rank {
        let Candidate { entry, offerings, .. } = *candidate;
        let counted = asked.same.and_then(|one| self.counted(one, entry));
        let Some((guests, is_by_age)) = counted else { return Rank::Unknown };
        let Guests { adults, children } = guests;
        let summary = nights.get(entry.hotel, adults, || self.summarise(asked, *candidate, adults));
        let Some(summary) = summary else { return Rank::Unknown };
        let Some(sum) = summary.least() else { return Rank::Nothing };
        // A summary is of all offerings for the adults. Children can only add to their prices.
        let takes = |it: &Offering| children == 0 || it.takes(adults, children);
        let suits = |at: &usize| {
            offerings.get(*at).is_some_and(|it| takes(it) && (asked.payable)(entry, it))
        };
        let cheapest = summary.cheapest().filter(suits);
        if cheapest.is_none() && !summary.sure().any(|at| suits(&at)) {
            return Rank::Unknown;
        }
        candidate.cheapest = cheapest.filter(|_| !is_by_age).map(|at| (at, sum));
        let least = if summary.adds_taxes() { asked.with_taxes(entry, sum) } else { sum };
        asked.least_key(candidate, (1, least)).map_or(Rank::Unknown, Rank::AtLeast)
    }
}

/// What the summaries say about a hotel.
pub(super) enum Rank {
    /// It has nothing for the stay.
    Nothing,
    /// Only its calendars tell.
    Unknown,
    /// It is a result, with this sort key or a greater one.
    AtLeast(i64),
}

impl SearchRequest<'_> {
    /// The total for this sum of listed prices, to which taxes are added.
    fn with_taxes(&self, entry: &Entry, sum: Amount) -> Amount {
        let taxes = self.taxes.now(entry.province, self.query.stay.check_in);
        let parts = quote::parts(sum, false, taxes.under(entry.tax_profile));
        parts.map_or(sum, |parts| parts.total)
    }
}
