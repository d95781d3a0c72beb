//! Refused requests, as `holdfast admin inspect` shows them.
//!
//! **Invariant:** nothing here holds a text that a client chose: only ids, dates, numbers and codes.

use holdfast_engine::ids::{HoldId, HotelId, RatePlanId, RoomTypeId};
use holdfast_engine::stay::Stay;
use serde::{Deserialize, Serialize};

use crate::hold::draft::HoldDraft;
use crate::problem::Problem;

/// What the body of a refused request asked for.
#[derive(Debug, Clone, Default)]
pub struct Sought {
    pub hotel: Option<HotelId>,
    pub hold: Option<HoldId>,
    pub stay: Option<Stay>,
    /// Each with its number of rooms.
    pub lines: Vec<(RoomTypeId, RatePlanId, u16)>,
}

impl Problem {
    /// Notes the stay that was refused.
    #[must_use]
    pub fn of_stay(mut self, draft: &HoldDraft) -> Self {
        let lines = draft.lines.iter();
        let lines =
            lines.filter_map(|it| Some((it.room_type?, it.rate_plan?, it.quantity))).collect();
        self.sought = Sought { hotel: draft.hotel, hold: None, stay: Some(draft.stay), lines };
        self
    }

    /// Notes the hold that could not be booked.
    #[must_use]
    pub fn of_hold(mut self, hold: Option<HoldId>) -> Self {
        self.sought.hold = hold;
        self
    }
}

/// The newest matching refusals of all nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inspection {
    /// Newest first.
    pub items: Vec<RefusalView>,
    /// Whether older refusals match too.
    pub more: bool,
    /// Nodes whose refusals are missing.
    pub unanswered: Vec<Unanswered>,
}

/// A node that gave no answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unanswered {
    pub node: u64,
    pub reason: String,
}

/// One refused request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefusalView {
    /// By the wall clock of its node; RFC 3339 in UTC, so the texts sort by time.
    pub at: String,
    pub node: u64,
    pub trace_id: String,
    /// `None` without a valid token.
    pub principal: Option<CallerView>,
    pub request: RequestView,
    pub status: u16,
    pub code: String,
    pub blockers: Vec<BlockerView>,
    /// Further blockers, which were not kept.
    pub more_blockers: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallerView {
    pub role: String,
    pub id: String,
    pub partner_id: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestView {
    pub method: String,
    /// Without the query, and with a placeholder for each parameter that is not an id.
    pub path: String,
    pub hotel_id: Option<String>,
    pub hold_id: Option<String>,
    pub check_in: Option<String>,
    pub check_out: Option<String>,
    pub lines: Vec<LineView>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineView {
    pub room_type_id: String,
    pub rate_plan_id: String,
    pub quantity: u16,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlockerView {
    pub code: String,
    pub night: Option<String>,
    pub layer: String,
}
