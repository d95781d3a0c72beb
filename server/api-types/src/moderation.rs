//! What admins review of a hotel: changes of its name, texts and place, and new photos and room types.

use std::fmt;
use std::str::FromStr;

use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::RoomTypeId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::check::Check;
use crate::limits::REQUESTS_GRAPHEMES_MAX;
use crate::photo::{Photo, PhotoId};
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

/// Why something is returned or taken down.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReturnBody {
    /// One line for the partner: what to correct.
    pub reason: String,
}

impl ReturnBody {
    pub fn reason(&self) -> Result<String, Problem> {
        Check::one(|check| check_line("/reason", &self.reason, 1..=REQUESTS_GRAPHEMES_MAX, check))
    }

    pub fn check(&self) -> Result<Verdict, Problem> {
        Ok(Verdict::Returned { reason: self.reason()? })
    }
}

/// A photo or a room type. The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum AdditionId {
    Photo(u128),
    RoomType(RoomTypeId),
}

impl AdditionId {
    pub const fn bits(self) -> u128 {
        let (Self::Photo(bits) | Self::RoomType(RoomTypeId(bits))) = self;
        bits
    }
}

impl FromStr for AdditionId {
    type Err = <RoomTypeId as FromStr>::Err;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        text.parse()
            .map(|PhotoId(id)| Self::Photo(id))
            .or_else(|_| text.parse().map(Self::RoomType))
    }
}

impl fmt::Display for AdditionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Photo(id) => PhotoId(id).fmt(f),
            Self::RoomType(id) => id.fmt(f),
        }
    }
}

/// What admins make of a photo or a room type.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Review {
    /// Whether it waits in the admins' queue.
    pub waiting: bool,
    /// Whether it is kept from guests.
    pub withheld: bool,
    /// Why it was taken down.
    pub reason: Option<String>,
}

/// A photo or a room type that a hotel has added after its approval.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct AdditionView {
    /// The id of the photo or of the room type.
    pub id: String,
    pub hotel_id: String,
    /// The room type's name, or the photo's description.
    pub name: Text,
    /// The photo; `null` for a room type.
    pub photo: Option<Photo>,
    /// `null` once it is approved.
    pub review: Option<Review>,
}

/// An admin's decision.
#[derive(Debug, Clone, Encode, Decode)]
pub enum Verdict {
    Approved,
    Returned { reason: String },
}
