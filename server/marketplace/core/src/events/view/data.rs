//! The `data` of an event, by what the event is about.
//!
//! **Invariant:** every field is copied by name. None identifies a guest or a payment at its provider,
//! and none is free text in which somebody may have written a name.

use holdfast_api_types::hotel;
use holdfast_replication::feed::What;
use holdfast_replication::feed::record::Written;
use serde::Serialize;
use serde_json::Value;
use utoipa::ToSchema;

use super::payments::PaymentEvent;
use super::stays::{BlockEvent, BookingEvent, HoldEvent, WaitlistEvent};
use crate::audit::values::{days, setting};
use crate::events::feed_view;

/// What an event is about; `object` says which form it has.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[serde(tag = "object", rename_all = "snake_case")]
pub enum EventData {
    /// For `booking.*`.
    Booking(BookingEvent),
    /// For `hold.*`.
    Hold(HoldEvent),
    /// For `waitlist.*`.
    Waitlist(WaitlistEvent),
    /// For `block.*`.
    Block(BlockEvent),
    /// For `inventory.changed`.
    Inventory(InventoryEvent),
    /// For `inventory.oversubscribed`.
    Deficit {
        room_type_id: String,
        night: String,
        /// Rooms that are promised beyond the allotment.
        deficit: u32,
    },
    /// For `hotel.added`, `hotel.changed` and `hotel.status_changed`.
    Hotel { version: u32, status: hotel::Status },
    /// For `room_type.*`.
    RoomType { id: String, version: u32 },
    /// For `rate_plan.*`.
    RatePlan { id: String, room_type_id: String, version: u32 },
    /// For `promo.*`.
    Promo { promo_code: String, version: u32 },
    /// For `moderation.changed`, `hotel.transferred` and `payment.noted`.
    Notice {
        /// The id of the proposed change, the hotel or the booking.
        id: String,
        /// What happened to it, such as `approved`.
        action: String,
    },
    /// For `payment.changed`.
    Payment(PaymentEvent),
}

/// Nights that were written.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct InventoryEvent {
    room_type_id: String,
    /// The rate plan, if one was written.
    rate_plan_id: Option<String>,
    from: String,
    to: String,
    /// The weekdays that were written, `mon` to `sun`.
    #[schema(max_items = 7)]
    days: Vec<&'static str>,
    /// The values that changed on those weekdays.
    edits: Vec<EditView>,
}

/// One field that changed in the same way on some nights.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct EditView {
    from: String,
    to: String,
    /// Such as `allotment` or `price`. `unlisted`: too many different values; read these nights.
    field: String,
    /// The earlier value; `null` if it was not set.
    before: Value,
    /// The new value; `null` if it was cleared.
    after: Value,
}

impl EventData {
    pub(super) fn of(what: &What) -> Option<Self> {
        Some(match what {
            What::BookingConfirmed(it)
            | What::BookingChanged(it)
            | What::BookingCancelled(it)
            | What::BookingCheckedIn(it)
            | What::BookingCheckedOut(it)
            | What::BookingNoShow(it) => Self::Booking((&it.after).into()),
            What::PaymentChanged(it) => Self::Payment(it.into()),
            What::HoldCreated(it) => Self::Hold(it.into()),
            What::HoldExtended(it) | What::HoldReleased(it) | What::HoldExpired(it) => {
                Self::Hold(it.into())
            }
            What::WaitlistJoined(it)
            | What::WaitlistOffered(it)
            | What::WaitlistUsed(it)
            | What::WaitlistLapsed(it)
            | What::WaitlistLeft(it)
            | What::WaitlistClosed(it) => Self::Waitlist(it.into()),
            What::BlockAdded(it) | What::BlockChanged(it) | What::BlockReleased(it) => {
                Self::Block((&it.after).into())
            }
            What::InventoryChanged(it) => {
                Self::Inventory(InventoryEvent::of(it, &feed_view::json(what.show())))
            }
            What::InventoryOversubscribed(it) => Self::Deficit {
                room_type_id: it.room_type.to_string(),
                night: it.night.to_string(),
                deficit: it.deficit,
            },
            What::HotelAdded(it) | What::HotelChanged(it) | What::HotelStatusChanged(it) => {
                Self::Hotel { version: it.after.version, status: it.after.status.into() }
            }
            What::RoomTypeAdded(it) | What::RoomTypeChanged(it) | What::RoomTypeRemoved(it) => {
                Self::RoomType { id: it.after.id.to_string(), version: it.after.version }
            }
            What::RatePlanAdded(it) | What::RatePlanChanged(it) | What::RatePlanRemoved(it) => {
                let id = it.after.id.to_string();
                let room_type_id = it.after.room_type.to_string();
                Self::RatePlan { id, room_type_id, version: it.after.version }
            }
            What::PromoAdded(it) | What::PromoChanged(it) | What::PromoRemoved(it) => {
                Self::Promo { promo_code: it.after.code.clone(), version: it.after.version }
            }
            What::ModerationChanged(it) | What::HotelTransferred(it) | What::PaymentNoted(it) => {
                Self::Notice { id: it.subject.clone(), action: it.action.clone() }
            }
            _ => return None,
        })
    }
}

impl InventoryEvent {
    /// `shown` is the same record by the names of its fields.
    fn of(written: &Written, shown: &Value) -> Self {
        let shown = shown["values"]["edits"].as_array().into_iter().flatten();
        let edits = written.values.edits.iter().zip(shown).map(|(edit, shown)| EditView {
            from: edit.from.to_string(),
            to: edit.to.to_string(),
            field: shown["term"].as_str().unwrap_or_default().to_owned(),
            before: setting(&shown["before"]),
            after: setting(&shown["after"]),
        });
        Self {
            room_type_id: written.room_type.to_string(),
            rate_plan_id: written.rate_plan.map(|id| id.to_string()),
            from: written.from.to_string(),
            to: written.to.to_string(),
            days: days(written.values.days),
            edits: edits.collect(),
        }
    }
}
