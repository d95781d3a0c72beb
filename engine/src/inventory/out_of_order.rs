//! Rooms that are out of order: few nights have any, so they lie beside the cells.
//!
//! A cell's allotment is without them, so admission, search and holds need not know of them.
//! **Invariant**: where a night has an entry, its cell's allotment is [`Given::in_order`].

use std::sync::Arc;

use super::Cell;
use crate::civil::Night;
use crate::codec::{Decode, Encode};

/// The rooms of one type on one night, as the partner wrote them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct Given {
    /// All rooms, 0–4,095.
    pub rooms: u32,
    /// 0–4,095. May exceed `rooms`, because writing one never changes the other.
    pub out_of_order: u32,
}

/// By how many the rooms out of order exceed all rooms.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Excess(pub u32);

impl Given {
    /// The rooms that can be let.
    #[must_use]
    pub const fn in_order(self) -> u32 {
        self.rooms.saturating_sub(self.out_of_order)
    }

    /// The rooms that cannot be let, at most all of them.
    #[must_use]
    pub const fn withdrawn(self) -> u32 {
        self.rooms - self.in_order()
    }

    #[must_use]
    pub const fn excess(self) -> Excess {
        Excess(self.out_of_order - self.withdrawn())
    }
}

/// The nights on which a room type has rooms out of order, in order. Cheap to clone.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct OutOfOrder(Option<Arc<[(Night, Given)]>>);

impl OutOfOrder {
    /// What the partner wrote for a night that has this cell.
    #[must_use]
    pub fn given(&self, night: Night, cell: Cell) -> Given {
        let found = self.nights().binary_search_by_key(&night, |entry| entry.0).ok();
        let found = found.and_then(|at| self.nights().get(at));
        found.map_or(Given { rooms: cell.allotment(), out_of_order: 0 }, |entry| entry.1)
    }

    #[must_use]
    pub fn nights(&self) -> &[(Night, Given)] {
        self.0.as_deref().unwrap_or_default()
    }

    /// With these nights in place of its own, and without those that have all rooms in order.
    pub(crate) fn with(&self, changed: &[(Night, Given)]) -> Self {
        let mut all = [changed, self.nights()].concat();
        // Stable, so the changed night comes first and stays.
        all.sort_by_key(|entry| entry.0);
        all.dedup_by_key(|entry| entry.0);
        all.retain(|entry| entry.1.out_of_order > 0);
        Self::of(&all)
    }

    /// Without the nights before `first`.
    pub(crate) fn since(&self, first: Night) -> Self {
        let past = self.nights().partition_point(|entry| entry.0 < first);
        Self::of(self.nights().get(past..).unwrap_or_default())
    }

    fn of(nights: &[(Night, Given)]) -> Self {
        Self((!nights.is_empty()).then(|| nights.into()))
    }
}
