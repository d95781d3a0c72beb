//! The main fields of holds, bookings and offers. [`Client::send`](crate::Client::send) reads all.
//!
//! Statuses are texts, because later servers may add some. Instants are RFC 3339.

use serde::{Deserialize, Serialize};

use crate::Line;

/// An amount in the currency's minor unit, such as satang.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Money {
    pub amount: i64,
    pub currency: String,
}

/// The price of a stay.
#[derive(Clone, Debug, Deserialize)]
#[non_exhaustive]
pub struct Quote {
    pub total: Money,
}

/// Rooms that are held.
#[derive(Clone, Debug, Deserialize)]
#[non_exhaustive]
pub struct Hold {
    pub id: String,
    pub status: String,
    pub expires_at: String,
    pub quote: Quote,
    pub booking_id: Option<String>,
}

/// A booking.
#[derive(Clone, Debug, Deserialize)]
#[non_exhaustive]
pub struct Booking {
    pub id: String,
    pub status: String,
    pub reference: String,
    pub total: Money,
    /// The version to send as `If-Match` with a change.
    pub version: u32,
    /// `None` in a minimal reply. A booking that waits for a transfer always has it.
    pub payment: Option<PaymentState>,
}

/// How far the payment of a booking is.
#[derive(Clone, Debug, Deserialize)]
#[non_exhaustive]
pub struct PaymentState {
    pub status: String,
    /// Until when the rooms wait for a transfer.
    pub expires_at: Option<String>,
    /// While `awaiting_payment`: the text of the PromptPay code.
    pub qr_payload: Option<String>,
    /// The same code as an SVG document.
    pub qr_svg: Option<String>,
}

/// What one hotel offers for a stay.
#[derive(Clone, Debug, Deserialize)]
#[non_exhaustive]
pub struct Availability {
    pub hotel_id: String,
    /// `None` if the hotel has nothing for this stay.
    pub offer: Option<Offer>,
}

/// A room type at a rate.
#[derive(Clone, Debug, Deserialize)]
#[non_exhaustive]
pub struct Offer {
    pub room_type_id: String,
    pub rate_plan_id: String,
    /// Rooms that are left.
    pub available: u32,
    pub total: Money,
    pub free_cancellation_until: Option<String>,
    party: Vec<Rooms>,
}

/// Rooms with the same guests.
#[derive(Clone, Debug, Deserialize)]
struct Rooms {
    quantity: u16,
    adults: u8,
    #[serde(default)]
    children_ages: Vec<u8>,
}

impl Offer {
    /// The lines of a hold that costs `total`.
    pub fn lines(&self) -> Vec<Line> {
        let line = |rooms: &Rooms| Line {
            room_type_id: self.room_type_id.clone(),
            rate_plan_id: self.rate_plan_id.clone(),
            quantity: rooms.quantity,
            adults: rooms.adults,
            children_ages: rooms.children_ages.clone(),
        };
        self.party.iter().map(line).collect()
    }
}
