//! The classes of requests, in the order in which an overloaded node sheds them.

use std::time::Duration;

use http::Method;

use crate::limits::{LAG_BOOKINGS_MAX, LAG_HOLDS_MAX, LAG_READS_MAX};

/// The class of a request; the first is shed first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Class {
    /// Searches, offers and everything else that changes nothing.
    Read,
    /// Holds, and changes by partners and admins.
    Hold,
    /// Confirming, changing or cancelling a booking.
    Booking,
}

impl Class {
    pub(super) const ALL: [Self; 3] = [Self::Read, Self::Hold, Self::Booking];

    /// The class by method and path.
    pub fn of(method: &Method, route: &str) -> Self {
        if matches!(*method, Method::GET | Method::HEAD | Method::OPTIONS) {
            Self::Read
        } else if route.strip_prefix("/v1").unwrap_or(route).split('/').nth(1) == Some("bookings") {
            Self::Booking
        } else {
            Self::Hold
        }
    }

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Hold => "hold",
            Self::Booking => "booking",
        }
    }

    /// The lag above which this class is shed.
    pub(super) fn lag_max(self) -> Duration {
        match self {
            Self::Read => LAG_READS_MAX,
            Self::Hold => LAG_HOLDS_MAX,
            Self::Booking => LAG_BOOKINGS_MAX,
        }
    }
}
