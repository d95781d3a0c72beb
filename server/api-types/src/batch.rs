//! Batches of holds and of bookings, and the short replies of `Prefer: return=minimal`.
//!
//! **Invariant:** an item is read as strictly as the body of a single request, and its faults are
//! its own.

mod read;

use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::hold::Terms;
use holdfast_engine::ids::{BookingId, HoldId};
use serde::Serialize;
use utoipa::ToSchema;

pub use self::read::{Item, parse_batch};
use crate::booking::{BookingBody, BookingStatus};
use crate::hold::{HoldBody, HoldStatus};
use crate::instant::Local;
use crate::money::Money;
use crate::shown::Shown;

/// Holds, each of which is decided alone.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct HoldBatchBody {
    /// 1 to 256 holds.
    #[schema(min_items = 1, max_items = 256)]
    pub items: Vec<HoldItem>,
}

/// The body of `POST /v1/holds`, with its key.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct HoldItem {
    /// What a single request has as its `Idempotency-Key`.
    #[schema(min_length = 1, max_length = 255, pattern = "^[ -~]+$")]
    pub idempotency_key: String,
    #[serde(flatten)]
    pub hold: HoldBody,
}

/// Bookings, each of which is decided alone.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BookingBatchBody {
    /// 1 to 256 bookings.
    #[schema(min_items = 1, max_items = 256)]
    pub items: Vec<BookingItem>,
}

/// The body of `POST /v1/bookings`, with its key.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BookingItem {
    /// What a single request has as its `Idempotency-Key`.
    #[schema(min_length = 1, max_length = 255, pattern = "^[ -~]+$")]
    pub idempotency_key: String,
    #[serde(flatten)]
    pub booking: BookingBody,
}

/// The results of a batch.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BatchView {
    /// One result for each item, in the order of the request.
    #[schema(max_items = 256)]
    pub items: Vec<ItemView>,
}

/// What a single request would have been answered.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct ItemView {
    /// The HTTP status code of this item.
    #[schema(minimum = 200, maximum = 599)]
    pub status: u16,
    /// Whether this repeats the answer to the first request with this key.
    pub replayed: bool,
    /// The hold or the booking; a problem document if `status` is 400 or more.
    #[schema(value_type = Object)]
    pub body: serde_json::Value,
}

/// A reply in the form that the caller prefers.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub enum Preferred<Full, Minimal> {
    Full(Full),
    Minimal(Minimal),
}

/// The fields of a new hold that a minimal reply has.
#[derive(Debug, Serialize)]
pub struct MinimalHold {
    pub(crate) id: Shown<HoldId>,
    pub(crate) status: HoldStatus,
    pub(crate) quote: MinimalQuote,
    pub(crate) expires_at: Shown<Local>,
}

#[derive(Debug, Serialize)]
pub(crate) struct MinimalQuote {
    pub(crate) total: Money,
}

impl MinimalHold {
    pub fn new(terms: &Terms, expires_ms: LogTimeMs, hotel: &Hotel) -> Self {
        Self {
            id: Shown(terms.id),
            status: HoldStatus::Active,
            quote: MinimalQuote { total: Money::new(terms.total, terms.currency) },
            expires_at: Shown(Local::of(expires_ms, &terms.zone(hotel))),
        }
    }
}

/// The fields of a new booking that a minimal reply has.
#[derive(Debug, Serialize)]
pub struct MinimalBooking {
    id: Shown<BookingId>,
    reference: String,
    status: BookingStatus,
    total: Money,
    version: u32,
}

impl MinimalBooking {
    pub fn new(booking: &Booking) -> Self {
        Self {
            id: Shown(booking.id),
            reference: booking.id.reference(),
            status: booking.status.into(),
            total: Money::new(booking.terms.total, booking.terms.currency),
            version: booking.version,
        }
    }
}
