//! A guest's own: holds, payment, bookings, waitlists, saved searches and the profile.

use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
}
