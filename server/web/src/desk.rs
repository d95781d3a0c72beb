//! A hotel's day: arrivals, bookings, blocks, reports, and the organisation's people and keys.

use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
}
