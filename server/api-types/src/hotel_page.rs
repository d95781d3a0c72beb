//! A hotel's page for guests, with its room types and rate plans.

use serde::Serialize;
use utoipa::ToSchema;

use super::hotel::{HotelBody, Status};
use super::moderation::ListingChange;
use super::photo::Photo;
use super::rate_plan::RatePlanBody;
use super::room_type::RoomTypeBody;
use super::text::Text;

/// A rate plan of a room type.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct RatePlanPage {
    pub id: String,
    /// The name in the requested language.
    pub display_name: String,
    /// Without the price limits that the partner has set.
    #[serde(flatten)]
    pub body: RatePlanBody,
}

/// A room type.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct RoomTypePage {
    pub id: String,
    /// The name in the requested language.
    pub display_name: String,
    #[serde(flatten)]
    pub body: RoomTypeBody,
    pub rate_plans: Vec<RatePlanPage>,
    pub photos: Vec<Photo>,
}

/// A hotel.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct HotelPage {
    #[schema(example = "htl_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub status: Status,
    /// The name in the requested language.
    pub display_name: String,
    pub province_name: Text,
    #[serde(flatten)]
    pub body: HotelBody,
    pub room_types: Vec<RoomTypePage>,
    /// Without those of its room types.
    pub photos: Vec<Photo>,
    /// Present for the hotel's partner and admins.
    #[serde(flatten, skip_serializing_if = "Option::is_none")]
    #[schema(inline)]
    pub own: Option<HotelOwn>,
}

/// Additional data for the hotel's partner and admins.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct HotelOwn {
    pub partner_id: String,
    /// Increases with every change; the same as the `ETag`.
    pub version: u32,
    #[schema(format = DateTime)]
    pub created_at: String,
    /// A change of name, texts or place that waits for an admin, or that an admin has returned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub change: Option<ListingChange>,
    /// Why an admin has returned this draft.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 16_000)]
    pub return_reason: Option<String>,
}
