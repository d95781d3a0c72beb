//! Loads rooms that are out of order, and the history that reports read.

use super::{LoadError, Part, Record};
use crate::inventory::OutOfOrder;
use crate::limits::ROOMS_PER_CELL_MAX;
use crate::state::Shared;

pub(super) fn put(shared: &Shared, from: &Record<'_>) -> Result<usize, LoadError> {
    let history = &shared.history;
    match from.part {
        Part::OutOfOrder => from.put(|(of, nights): (_, OutOfOrder)| {
            let fits = |rooms: u32| rooms <= ROOMS_PER_CELL_MAX;
            nights.nights().iter().all(|(_, it)| fits(it.rooms) && fits(it.out_of_order))
                && shared.out_of_order.insert(of, nights).is_none()
        }),
        Part::PastNights => from.put(|(of, past)| history.nights.insert(of, past).is_none()),
        Part::Revisions => from.put(|(of, all)| history.revisions.insert(of, all).is_none()),
        Part::ArchivedUntil => from.put(|night| {
            history.raise_archived_until(night);
            true
        }),
        // The callers handle all other parts.
        part => Err(LoadError::Misfit { part }),
    }
}
