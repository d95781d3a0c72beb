//! The table of rooms that are out of order, by room type.
//!
//! **Invariant**: a room type without any has no record.

use super::Shared;
use crate::ids::RoomTypeIx;
use crate::inventory::OutOfOrder;

impl Shared {
    /// The nights on which a room type has rooms out of order, also those that reports still cover.
    #[must_use]
    pub fn out_of_order(&self, room_type: RoomTypeIx) -> OutOfOrder {
        self.out_of_order.get(&room_type).unwrap_or_default()
    }

    /// Writer only.
    pub(crate) fn set_out_of_order(&self, room_type: RoomTypeIx, nights: OutOfOrder) {
        if nights.nights().is_empty() {
            self.out_of_order.remove(&room_type);
        } else {
            self.out_of_order.insert(room_type, nights);
        }
    }
}
