//! Changes of a hotel's name, texts and place that need an admin's approval.

use holdfast_engine::codec::{Decode, Encode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::check::Check;
use crate::limits::REQUESTS_GRAPHEMES_MAX;
use crate::problem::Problem;
use crate::text::{Text, check_line};

/// A proposed listing beside the current one.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct ListingChange {
    #[schema(example = "chg_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub hotel_id: String,
    pub status: ChangeStatus,
    /// Why it was returned.
    pub reason: Option<String>,
    /// What guests see until it is approved.
    pub current: ListingView,
    /// What the partner wants.
    pub proposed: ListingView,
    pub created_at: String,
}

/// The status of a change.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum ChangeStatus {
    Pending,
    Approved,
    Returned,
}

/// A hotel's name, texts and place.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct ListingView {
    pub name: Text,
    pub description: Text,
    pub province: String,
    pub lat: f64,
    pub lon: f64,
}

/// Which state of a hotel is approved.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ApprovalBody {
    /// The hotel's `version` that you have read. If the partner has changed it since, the reply is 412.
    pub version: Option<u32>,
}

/// Why a change is returned.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReturnBody {
    /// One line for the partner: what to correct.
    pub reason: String,
}

impl ReturnBody {
    pub fn check(&self) -> Result<Verdict, Problem> {
        let bounds = 1..=REQUESTS_GRAPHEMES_MAX;
        Check::one(|check| Verdict::Returned {
            reason: check_line("/reason", &self.reason, bounds, check),
        })
    }
}

/// An admin's decision.
#[derive(Debug, Clone, Encode, Decode)]
pub enum Verdict {
    Approved,
    Returned { reason: String },
}
