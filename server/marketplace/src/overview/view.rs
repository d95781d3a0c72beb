//! The parts of the overview, as replies show them.

use holdfast_api_types::overview::{HotelCounts, NodeHealth};
use holdfast_engine::Reader;
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::ids::HotelIx;

use super::inspection::Summary;

pub(super) fn node_health(node: u64, summary: Option<&Summary>, newest: u64) -> NodeHealth {
    NodeHealth {
        node,
        reachable: summary.is_some(),
        leads: summary.is_some_and(|it| it.leads),
        lag_entries: summary.map(|it| newest - it.applied),
        age_ms: summary.and_then(|it| it.age_ms),
    }
}

pub(super) fn hotel_counts(reader: &Reader) -> HotelCounts {
    let mut counts = HotelCounts::default();
    for hotel in (0..reader.hotels_count()).filter_map(|at| reader.hotel(HotelIx(at))) {
        match hotel.status {
            HotelStatus::Draft => counts.draft += 1,
            HotelStatus::Pending => counts.pending += 1,
            HotelStatus::Live => counts.live += 1,
            HotelStatus::Suspended => counts.suspended += 1,
        }
    }
    counts
}
