//! The bodies of holds, bookings and availability, with the names of the API's reference.
//!
//! A constructor takes what is required; set the other fields afterwards. Dates are `YYYY-MM-DD`.

use serde::Serialize;

use crate::Money;

/// Rooms to hold for a stay.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct HoldRequest {
    pub hotel_id: String,
    pub check_in: String,
    pub check_out: String,
    pub lines: Vec<Line>,
    /// How long the hold lasts, in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ttl_s: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub promo_code: Option<String>,
    /// The call is refused with `price.changed` if the total differs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expected_total: Option<Money>,
    /// Your own reference, which prevents a second booking after the key has expired.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_reference: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub channel: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub block_id: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub complimentary: bool,
}

impl HoldRequest {
    /// Dates are `YYYY-MM-DD`.
    pub fn new(
        hotel_id: impl Into<String>,
        check_in: impl Into<String>,
        check_out: impl Into<String>,
        lines: Vec<Line>,
    ) -> Self {
        Self {
            hotel_id: hotel_id.into(),
            check_in: check_in.into(),
            check_out: check_out.into(),
            lines,
            ttl_s: None,
            promo_code: None,
            expected_total: None,
            client_reference: None,
            channel: None,
            block_id: None,
            complimentary: false,
        }
    }
}

/// Rooms of one type at one rate.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Line {
    pub room_type_id: String,
    pub rate_plan_id: String,
    pub quantity: u16,
    /// Adults per room.
    pub adults: u8,
    /// Ages of the children in each room.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub children_ages: Vec<u8>,
}

impl Line {
    /// One room.
    pub fn new(
        room_type_id: impl Into<String>,
        rate_plan_id: impl Into<String>,
        adults: u8,
    ) -> Self {
        Self {
            room_type_id: room_type_id.into(),
            rate_plan_id: rate_plan_id.into(),
            quantity: 1,
            adults,
            children_ages: Vec::new(),
        }
    }
}

/// A booking of a hold, or of a stay that is not held yet.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct BookingRequest {
    #[serde(skip_serializing_if = "Option::is_none")]
    hold_id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    stay: Option<HoldRequest>,
    pub guest: Guest,
    pub payment: Payment,
    /// The guest's wishes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests: Option<String>,
    /// The call is refused with `price.changed` if the total differs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expected_total: Option<Money>,
}

impl BookingRequest {
    /// Books the rooms of a hold.
    pub fn for_hold(hold_id: impl Into<String>, guest: Guest, payment: Payment) -> Self {
        Self {
            hold_id: Some(hold_id.into()),
            guest,
            payment,
            stay: None,
            requests: None,
            expected_total: None,
        }
    }

    /// Holds and books in one call.
    pub fn for_stay(stay: HoldRequest, guest: Guest, payment: Payment) -> Self {
        Self {
            stay: Some(stay),
            guest,
            payment,
            hold_id: None,
            requests: None,
            expected_total: None,
        }
    }
}

/// Who stays.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Guest {
    pub name: String,
    pub email: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
}

impl Guest {
    pub fn new(name: impl Into<String>, email: impl Into<String>) -> Self {
        Self { name: name.into(), email: email.into(), phone: None }
    }
}

/// How a booking is paid.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Payment {
    pub method: String,
    /// The provider's token for a card.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub return_url: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub later_charges_agreed: bool,
}

impl Payment {
    /// A method without a token, such as `promptpay`.
    pub fn new(method: impl Into<String>) -> Self {
        Self { method: method.into(), token: None, return_url: None, later_charges_agreed: false }
    }

    /// A method with a token, such as `stripe`.
    pub fn with_token(method: impl Into<String>, token: impl Into<String>) -> Self {
        Self {
            method: method.into(),
            token: Some(token.into()),
            return_url: None,
            later_charges_agreed: false,
        }
    }
}

/// A stay to look up in several hotels.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct AvailabilityRequest {
    pub hotel_ids: Vec<String>,
    pub check_in: String,
    pub check_out: String,
    pub adults: u16,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rooms: Option<u16>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub children_ages: Vec<u8>,
}

impl AvailabilityRequest {
    /// Dates are `YYYY-MM-DD`.
    pub fn new(
        hotel_ids: Vec<String>,
        check_in: impl Into<String>,
        check_out: impl Into<String>,
        adults: u16,
    ) -> Self {
        Self {
            hotel_ids,
            check_in: check_in.into(),
            check_out: check_out.into(),
            adults,
            rooms: None,
            children_ages: Vec::new(),
        }
    }
}
