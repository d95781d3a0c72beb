//! Searches by summary: reads the calendars only of hotels that may be on the page.
//!
//! One pass over the area reads a summary for each hotel and night. It leaves out hotels without
//! rooms, and ranks those that certainly have some by a lower bound of their sort key. Then the
//! calendars are read in this order, until no further hotel can be on the page. **Invariant**: the
//! result is that of reading the calendars of every hotel.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::{Ahead, Candidate, SearchRequest, summarise};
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
        let covered = any_offering && summarise::covers(&asked.query.party);
        if !covered {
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
        let (mut candidates, mut ranks) = (Vec::with_capacity(RANKED), Vec::with_capacity(RANKED));
        for chunk in chunks {
            for (entry, offerings) in chunk.hotels() {
                let Some(distance_m) = asked.admits(entry) else { continue };
                if !self.is_ahead(asked, entry, &mut best) {
                    continue;
                }
                let candidate = Candidate { entry, offerings, distance_m, cheapest: None };
                match self.rank(asked, candidate, nights) {
                    Rank::Nothing => {}
                    Rank::Unknown(candidate) => {
                        self.look_ahead(asked, candidate, &mut ahead, &mut best);
                    }
                    Rank::AtLeast(key, candidate) => {
                        ranks.push(Reverse((key, candidate.entry.id, candidates.len())));
                        candidates.push(candidate);
                    }
                }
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

    #[inline]
    pub(super) fn rank<'a>(
        &self,
        asked: &SearchRequest<'_>,
        candidate: Candidate<'a>,
        nights: &NightSummaries<'_>,
    ) -> Rank<'a> {
        let summary = nights.get(candidate.entry.hotel, || self.summarise(asked, candidate));
        let Some(summary) = summary else { return Rank::Unknown(candidate) };
        let Some(sum) = summary.least() else { return Rank::Nothing };
        // A summary only says whether there is one room.
        if asked.rooms > 1 || !summary.is_sure() {
            return Rank::Unknown(candidate);
        }
        let cheapest = summary.cheapest().map(|at| (at, sum));
        // A summary is of all offerings, so it holds only if the one that it rests on can be paid.
        let is_payable = |offering| (asked.payable)(candidate.entry, offering);
        let holds = match cheapest.and_then(|(at, _)| candidate.offerings.get(at)) {
            Some(offering) => is_payable(offering),
            None => candidate.offerings.iter().all(is_payable),
        };
        if !holds {
            return Rank::Unknown(candidate);
        }
        let candidate = Candidate { cheapest, ..candidate };
        let least = if summary.adds_taxes() { asked.with_taxes(candidate.entry, sum) } else { sum };
        match asked.least_key(&candidate, (1, least)) {
            Some(key) => Rank::AtLeast(key, candidate),
            None => Rank::Unknown(candidate),
        }
    }
}

/// What the summaries say about a hotel.
pub(super) enum Rank<'a> {
    /// It has nothing for the stay.
    Nothing,
    /// Only its calendars tell.
    Unknown(Candidate<'a>),
    /// It is a result, with this sort key or a greater one.
    AtLeast(i64, Candidate<'a>),
}

impl SearchRequest<'_> {
    /// The total for this sum of listed prices, to which taxes are added.
    fn with_taxes(&self, entry: &Entry, sum: Amount) -> Amount {
        let taxes = self.taxes.now(entry.province, self.query.stay.check_in);
        let parts = quote::parts(sum, false, taxes.under(entry.tax_profile));
        parts.map_or(sum, |parts| parts.total)
    }
}
