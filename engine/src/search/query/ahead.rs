//! Reads calendars a few hotels after it has prefetched them: a search mostly waits for memory.

use std::collections::VecDeque;

use super::{Candidate, SearchRequest};
use crate::inventory::{Row, Span, Word};
use crate::search::page::Best;
use crate::state::Reader;

/// Hotels whose calendars are prefetched before their turn: enough to hide the latency of memory,
/// few enough that the lines are still in the cache.
const HOTELS_AHEAD: usize = 4;

/// Hotels whose calendars are being prefetched.
pub(super) type Ahead<'a> = VecDeque<Candidate<'a>>;

impl Reader {
    /// Prefetches a hotel's calendars, and reads those of the one that has waited longest: a search
    /// mostly waits for memory.
    pub(super) fn look_ahead<'a>(
        &self,
        asked: &SearchRequest<'_>,
        candidate: Candidate<'a>,
        ahead: &mut Ahead<'a>,
        best: &mut Best,
    ) {
        self.prefetch_for(asked, candidate);
        if ahead.len() == HOTELS_AHEAD {
            ahead.pop_front().into_iter().for_each(|next| self.look_at(asked, &next, best));
        }
        ahead.push_back(candidate);
    }

    pub(super) fn look_at_rest(
        &self,
        asked: &SearchRequest<'_>,
        ahead: Ahead<'_>,
        best: &mut Best,
    ) {
        ahead.iter().for_each(|next| self.look_at(asked, next, best));
    }

    /// Prefetches the calendars that will be read, those of each room type once.
    pub(super) fn prefetch_for(&self, asked: &SearchRequest<'_>, candidate: Candidate<'_>) {
        let span = asked.span;
        if let Some(offering) = candidate.cheapest_offering() {
            prefetch_for(self.shared.cells.row_for(offering.room_type.0, span), span);
            return;
        }
        let mut known = None;
        let adults = asked.same.map_or(0, |guests| guests.adults);
        for offering in candidate.offerings.iter().filter(|it| it.takes(adults, 0)) {
            if known != Some(offering.room_type) {
                prefetch_for(self.shared.cells.row_for(offering.room_type.0, span), span);
                known = Some(offering.room_type);
            }
            prefetch_for(self.shared.rates.row_for(offering.rate_plan.0, span), span);
        }
    }
}

fn prefetch_for(row: Option<Row<'_, impl Word>>, span: &Span) {
    if let Some(row) = row {
        row.prefetch_over(span);
    }
}
