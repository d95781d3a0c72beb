//! Bookings, holds, waitlist entries and blocks as events show them: rooms, nights and amounts.

use holdfast_api_types::booking::BookingStatus;
use holdfast_api_types::cause::Initiator;
use holdfast_api_types::instant;
use holdfast_api_types::money::Money;
use holdfast_engine::ids::RoomTypeId;
use holdfast_replication::feed::record::{self, Block, Booking, Held, Hold, Waiting};
use serde::Serialize;
use utoipa::ToSchema;

/// A booking. Read the booking itself for its guest.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BookingEvent {
    id: String,
    reference: String,
    version: u32,
    status: BookingStatus,
    hold_id: String,
    check_in: String,
    check_out: String,
    lines: Vec<BookedRooms>,
    total: Money,
    channel: String,
    complimentary: bool,
    /// The fee of a cancellation or a no-show.
    fee: Option<Money>,
    refund: Option<Money>,
    /// Whose wish a change, a cancellation or a no-show was; otherwise, or if it is not known, `null`.
    initiated_by: Option<Initiator>,
}

/// Booked rooms of one type and rate plan.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BookedRooms {
    room_type_id: String,
    rate_plan_id: String,
    quantity: u16,
    total: Money,
    /// With `check_out`, only if the dates of these rooms differ from the booking's.
    #[serde(skip_serializing_if = "Option::is_none")]
    check_in: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    check_out: Option<String>,
    /// Left out while the booking's rooms count from 1 in the order of its lines. A room whose
    /// guests move is on several lines.
    #[serde(skip_serializing_if = "Option::is_none")]
    room_numbers: Option<Vec<u16>>,
}

/// A hold.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct HoldEvent {
    id: String,
    check_in: String,
    check_out: String,
    /// The rooms.
    lines: Vec<RoomCount>,
    expires_at: String,
}

/// An entry of the waitlist.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct WaitlistEvent {
    id: String,
    check_in: String,
    check_out: String,
    /// The rooms.
    lines: Vec<RoomCount>,
    /// The offer, for `waitlist.offered`.
    hold_id: Option<String>,
    /// The booking, for `waitlist.used`.
    booking_id: Option<String>,
}

/// A block.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BlockEvent {
    id: String,
    version: u32,
    check_in: String,
    check_out: String,
    /// The rooms.
    lines: Vec<RoomCount>,
}

/// Rooms of one type.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct RoomCount {
    room_type_id: String,
    quantity: u16,
}

fn count(room_type: RoomTypeId, quantity: u16) -> RoomCount {
    RoomCount { room_type_id: room_type.to_string(), quantity }
}

impl From<&Booking> for BookingEvent {
    fn from(booking: &Booking) -> Self {
        let terms = &booking.terms;
        let money = |amount| Money::new(amount, terms.currency);
        let (status, settled) = match &booking.status {
            record::BookingStatus::Confirmed => (BookingStatus::Confirmed, None),
            record::BookingStatus::CheckedIn => (BookingStatus::CheckedIn, None),
            record::BookingStatus::CheckedOut(_) => (BookingStatus::CheckedOut, None),
            record::BookingStatus::Cancelled(left) => (BookingStatus::Cancelled, Some(left)),
            record::BookingStatus::NoShow(left) => (BookingStatus::NoShow, Some(left)),
        };
        let lines = terms.lines.iter().map(|line| BookedRooms {
            room_type_id: line.room_type.to_string(),
            rate_plan_id: line.rate_plan.to_string(),
            quantity: line.rooms,
            total: money(line.total),
            check_in: line.check_in.map(|night| night.to_string()),
            check_out: line.check_out.map(|night| night.to_string()),
            room_numbers: (!line.room_numbers.is_empty()).then(|| line.room_numbers.clone()),
        });
        Self {
            id: booking.id.to_string(),
            reference: booking.id.reference(),
            version: booking.version,
            status,
            hold_id: terms.hold.to_string(),
            check_in: terms.check_in.to_string(),
            check_out: terms.check_out.to_string(),
            lines: lines.collect(),
            total: money(terms.total),
            channel: terms.channel().to_owned(),
            complimentary: terms.is_complimentary(),
            fee: settled.map(|left| money(left.fee)),
            refund: settled.map(|left| money(left.refund)),
            initiated_by: booking.decision.as_ref().map(|decision| decision.initiator.into()),
        }
    }
}

impl From<&Held> for HoldEvent {
    fn from(Held { terms, expires_ms }: &Held) -> Self {
        Self {
            id: terms.hold.to_string(),
            check_in: terms.check_in.to_string(),
            check_out: terms.check_out.to_string(),
            lines: terms.lines.iter().map(|line| count(line.room_type, line.rooms)).collect(),
            expires_at: instant::utc(*expires_ms),
        }
    }
}

impl From<&Hold> for HoldEvent {
    fn from(hold: &Hold) -> Self {
        Self {
            id: hold.id.to_string(),
            check_in: hold.check_in.to_string(),
            check_out: hold.check_out.to_string(),
            lines: hold.rooms.iter().map(|line| count(line.room_type, line.rooms)).collect(),
            expires_at: instant::utc(hold.expires_ms),
        }
    }
}

impl From<&Waiting> for WaitlistEvent {
    fn from(entry: &Waiting) -> Self {
        Self {
            id: entry.id.to_string(),
            check_in: entry.check_in.to_string(),
            check_out: entry.check_out.to_string(),
            lines: entry.lines.iter().map(|line| count(line.room_type, line.rooms)).collect(),
            hold_id: entry.offer.map(|id| id.to_string()),
            booking_id: entry.booking.map(|id| id.to_string()),
        }
    }
}

impl From<&Block> for BlockEvent {
    fn from(block: &Block) -> Self {
        Self {
            id: block.id.to_string(),
            version: block.version,
            check_in: block.check_in.to_string(),
            check_out: block.check_out.to_string(),
            lines: block.lines.iter().map(|line| count(line.room_type, line.rooms)).collect(),
        }
    }
}
