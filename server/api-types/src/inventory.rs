//! The inventory that partners read back.

use holdfast_engine::Night;
use holdfast_engine::inventory::{Cell, Given};
use serde::Serialize;
use utoipa::ToSchema;

/// The inventory of one room type on one night.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct CellView {
    pub room_type_id: String,
    #[schema(example = "2027-04-13", format = Date)]
    pub night: String,
    /// Rooms that the hotel offers, without those that are out of order.
    pub allotment: u32,
    /// Rooms that cannot be let.
    pub out_of_order: u32,
    /// Set aside for groups.
    pub blocked: u32,
    /// Rooms in active holds.
    pub held: u32,
    /// Rooms in bookings.
    pub sold: u32,
    /// Rooms that may be sold beyond the allotment.
    pub overbook: u32,
    pub closed: bool,
    /// `max(0, allotment + overbook - blocked - held - sold)`, 0 when closed.
    pub available: u32,
    /// Use this as `as_of_version` when you write `available`.
    pub version: String,
}

impl CellView {
    pub fn of(
        room_type_id: &str,
        night: Night,
        (cell, given): (Cell, Given),
        version: &str,
    ) -> Self {
        Self {
            room_type_id: room_type_id.to_owned(),
            night: night.to_string(),
            allotment: cell.allotment(),
            out_of_order: given.withdrawn(),
            blocked: cell.blocked(),
            held: cell.held(),
            sold: cell.sold(),
            overbook: cell.overbook(),
            closed: cell.closed(),
            available: cell.available(),
            version: version.to_owned(),
        }
    }
}
