//! The parts of the overview, as replies show them.

use holdfast_api_types::overview::{HotelCounts, NodeHealth};
use holdfast_engine::Reader;
use holdfast_engine::catalogue::HotelStatus;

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
    let count = |status| reader.count_hotels(status).try_into().unwrap_or_default();
    HotelCounts {
        draft: count(HotelStatus::Draft),
        pending: count(HotelStatus::Pending),
        live: count(HotelStatus::Live),
        suspended: count(HotelStatus::Suspended),
    }
}
