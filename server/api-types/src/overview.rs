//! The overview for admins: hotels, today's business, and the health of the nodes.

use std::collections::BTreeMap;

use serde::Serialize;
use utoipa::ToSchema;

/// The deployment at a glance.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct Overview {
    /// The number of hotels in each status.
    pub hotels: HotelCounts,
    /// Holds that keep rooms now.
    pub live_holds: u64,
    /// What happened since midnight in Thailand.
    pub today: Today,
    /// The members of the cluster.
    pub nodes: Vec<NodeHealth>,
    /// Age of the newest entry in the backup, in seconds; absent if there is no backup.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backup_age_s: Option<u64>,
}

/// The number of hotels in each status.
#[derive(Debug, Clone, Default, Serialize, ToSchema)]
pub struct HotelCounts {
    /// In preparation.
    pub draft: u32,
    /// Waiting for approval.
    pub pending: u32,
    /// On sale.
    pub live: u32,
    /// Taken off sale by an admin.
    pub suspended: u32,
}

/// What happened since midnight in Thailand.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct Today {
    /// Today in Thailand.
    #[schema(format = Date)]
    pub date: String,
    /// Holds that were created.
    pub holds: u64,
    /// Bookings that were confirmed.
    pub bookings: u64,
    /// Bookings that were cancelled.
    pub cancellations: u64,
    /// False if this node's change feed does not reach back to midnight; the numbers of holds,
    /// bookings and cancellations may then be too low.
    pub complete: bool,
    /// Refused requests by error code, as far as the nodes that answered have kept them.
    pub refusals: BTreeMap<String, u64>,
}

/// One member of the cluster.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct NodeHealth {
    /// The node's id.
    pub node: u64,
    /// Whether it answered.
    pub reachable: bool,
    /// Whether it answered that it is the leader.
    pub leads: bool,
    /// Log entries by which it is behind the most advanced node; absent if it did not answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lag_entries: Option<u64>,
    /// The maximum age of its state, in milliseconds; absent if that is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub age_ms: Option<u64>,
}
