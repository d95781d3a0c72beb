//! Requests to join a waitlist, and its entries in replies.

use holdfast_engine::ids::{RatePlanId, RoomTypeId};
use holdfast_engine::limits::{HOLD_TTL_S_MIN, WAITLIST_OFFER_S_MAX};
use holdfast_engine::waitlist::Status;
use serde::Serialize;
use utoipa::ToSchema;

use crate::check::Check;
use crate::hold::draft::HoldDraft;
use crate::hold::{HoldBody, LineBody};
use crate::money::MoneyBody;
use crate::problem::Problem;
use crate::shown::Shown;

/// A waitlist entry: the rooms, as in a hold, and how long an offer remains valid.
#[derive(ToSchema)]
#[schema(as = WaitlistBody)]
#[expect(dead_code, reason = "the form of a `HoldBody` that is waited for")]
pub struct WaitBody {
    hotel_id: String,
    #[schema(example = "2027-04-13", format = Date)]
    check_in: String,
    #[schema(example = "2027-04-15", format = Date)]
    check_out: String,
    /// The rooms, in 1 to 16 lines.
    #[schema(min_items = 1, max_items = 16)]
    lines: Vec<LineBody>,
    /// Duration of an offer in seconds. Default and maximum: 2 hours.
    #[schema(minimum = 1, maximum = 7_200)]
    ttl_s: Option<u32>,
    /// A promotion code of the hotel's partner; case does not matter.
    promo_code: Option<String>,
    /// The total that you have agreed to pay.
    expected_total: Option<MoneyBody>,
    client_reference: Option<String>,
    channel: Option<String>,
    #[schema(required = false)]
    complimentary: bool,
}

impl HoldBody {
    /// Checks it as a [`WaitBody`]. Returns the rooms, and the duration of an offer in seconds.
    pub fn check_for_waitlist(mut self) -> Result<(HoldDraft, u32), Problem> {
        let ttl_s = self.ttl_s.take().unwrap_or(WAITLIST_OFFER_S_MAX);
        let draft = self.check()?;
        let mut check = Check::new();
        let ttl_s = check.range("/ttl_s", ttl_s, HOLD_TTL_S_MIN..=WAITLIST_OFFER_S_MAX);
        if self.block_id.is_some() {
            check.fault("/block_id", "field.unknown", "rooms of a block have no waitlist");
        }
        check.finish()?;
        Ok((draft, ttl_s))
    }
}

/// An entry in a hotel's waitlist.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct WaitlistView {
    #[schema(example = "wl_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub status: WaitlistStatus,
    /// The offer: a normal hold, to be booked before it expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hold_id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub booking_id: Option<String>,
    pub hotel_id: String,
    #[schema(format = Date)]
    pub check_in: String,
    #[schema(format = Date)]
    pub check_out: String,
    /// The requested rooms.
    pub lines: Vec<WaitlistLine>,
    /// How long an offer will be valid, in seconds.
    pub ttl_s: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_reference: Option<String>,
    #[schema(format = DateTime)]
    pub created_at: String,
}

/// The status of a waitlist entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum WaitlistStatus {
    Waiting,
    /// Rooms are on hold for the guest; see `hold_id`.
    Offered,
    /// The offer was booked; see `booking_id`.
    Used,
    /// The offer expired.
    Lapsed,
    /// The guest has left the waitlist.
    Cancelled,
    /// Sales for these dates have ended; there will be no offer.
    Closed,
}

/// A number of requested rooms; their price is set with the offer.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct WaitlistLine {
    #[schema(value_type = String)]
    pub room_type_id: Option<Shown<RoomTypeId>>,
    #[schema(value_type = String)]
    pub rate_plan_id: Option<Shown<RatePlanId>>,
    pub quantity: u16,
    /// Per room.
    pub adults: u8,
    /// Years, per room.
    pub children_ages: Vec<u8>,
}

impl From<Status> for WaitlistStatus {
    fn from(status: Status) -> Self {
        match status {
            Status::Waiting => Self::Waiting,
            Status::Offered(_) => Self::Offered,
            Status::Used(_) => Self::Used,
            Status::Lapsed => Self::Lapsed,
            Status::Cancelled => Self::Cancelled,
            Status::Closed => Self::Closed,
        }
    }
}
