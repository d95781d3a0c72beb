//! Events: what the commands of a log entry did. The change feed is made from them.
//!
//! A position is the log index of the entry and the ordinal of the event within it.

mod position;
mod replaced;

use std::sync::Arc;

use crate::archive::OldRecord;
use crate::block::Block;
use crate::booking::Booking;
use crate::catalogue::{Hotel, Partner, RatePlan, RoomType};
use crate::civil::{LogTimeMs, Night, Weekdays};
use crate::command::Principal;
use crate::hold::{Hold, Terms};
use crate::ids::{HoldId, PartnerId, RatePlanIx, RoomTypeIx};
use crate::promo::Promo;
use crate::registry::Note;
use crate::waitlist::Entry;

pub use position::{Position, PositionError};
pub(crate) use replaced::Runs;
pub use replaced::{Replaced, Run};

/// One thing that happened.
#[derive(Debug, Clone)]
pub enum Event {
    PartnerAdded(Arc<Partner>),
    HotelChanged(Arc<Hotel>),
    RoomTypeChanged(Arc<RoomType>),
    RatePlanChanged(Arc<RatePlan>),
    /// Cells or rate words of these nights were written by the partner; `to` inclusive.
    AriChanged {
        partner: PartnerId,
        room_type: RoomTypeIx,
        rate_plan: Option<RatePlanIx>,
        from: Night,
        to: Night,
        days: Weekdays,
        /// The values before and after.
        runs: Vec<Run>,
    },
    /// The partner reduced the allotment below what is promised.
    InventoryOversubscribed {
        room_type: RoomTypeIx,
        night: Night,
        deficit: u32,
    },
    /// With the log time at which the hold expires.
    Held(Arc<Terms>, LogTimeMs),
    /// Extended, released, expired, or a payment began or failed.
    HoldChanged(Arc<Hold>),
    Booked(Arc<Booking>),
    BookingCancelled(Arc<Booking>),
    NightsRetired {
        first: Night,
    },
    /// The last values of retired nights. This and the next two need
    /// [`crate::Feature::CalendarHistory`].
    NightsEnded {
        room_type: RoomTypeIx,
        rate_plan: Option<RatePlanIx>,
        runs: Vec<Run>,
    },
    /// A block took or returned rooms.
    RoomsBlocked {
        room_type: RoomTypeIx,
        runs: Vec<Run>,
    },
    /// Earlier events lack some of the values that calendars have lost.
    HistoryBegun {
        first: Night,
    },
    /// The hold expired while its payment was in flight. What the provider reserved for the intent
    /// must be released.
    PaymentLapsed {
        hold: HoldId,
        principal: Principal,
        intent: u128,
    },
    /// The step with this number was recorded in the booking's ledger.
    Paid {
        booking: Arc<Booking>,
        step: u8,
    },
    /// Checked in, checked out, or marked as a no-show.
    BookingChanged(Arc<Booking>),
    /// New quotes use this version of the tax table.
    TaxesChanged {
        version: u32,
    },
    /// Added, changed or released. Rooms that are picked up appear in the holds and bookings.
    BlockChanged(Arc<Block>),
    /// Joined, offered, ended. The offer itself is a hold and has its events.
    WaitlistChanged(Arc<Entry>),
    /// The stay is long over. The booking has moved from memory to the archive, unchanged.
    BookingArchived(Arc<Booking>),
    /// The same for a record of the registry.
    RecordArchived(Arc<OldRecord>),
    /// Added, changed or removed. What is used of it appears in the holds and bookings.
    PromoChanged(Arc<Promo>),
    /// A reader of the change feed has processed everything up to a position, or was removed.
    FeedConfirmed {
        reader: Arc<str>,
        upto: Option<Position>,
    },
    /// What a transaction on the registry did.
    Noted(Arc<Note>),
    /// The previous version of what the next event describes.
    Before(Before),
}

/// The previous version of something that a partner or guest has changed.
#[derive(Debug, Clone)]
pub enum Before {
    Hotel(Arc<Hotel>),
    RoomType(Arc<RoomType>),
    RatePlan(Arc<RatePlan>),
    Promo(Arc<Promo>),
    Block(Arc<Block>),
    Booking(Arc<Booking>),
}
