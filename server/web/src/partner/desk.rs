//! A hotel's day: arrivals, bookings, blocks, reports, and the organisation's people and keys.
//!
//! **Invariant:** what belongs to another hotel is not found under this hotel's address.

mod actions;
mod blocks;
mod booking;
mod bookings;
mod history;
mod keys;
mod money;
mod reports;
mod secret;
mod stays;
mod table;
mod today;
mod users;
mod waitlist;
mod webhooks;

use std::str::FromStr;
use std::sync::Arc;

use axum::extract::Path;
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::Hotel;

use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
        .route("/partner/hotels/{id}/reports", get(reports::page))
        .route("/partner/hotels/{id}/desk", get(today::page))
        .route("/partner/hotels/{id}/bookings", get(bookings::page))
        .route("/partner/hotels/{id}/bookings/{booking}", get(booking::page))
        .route("/partner/receipts/{id}/pdf", get(booking::receipt))
        .merge(actions::router())
        .merge(money::router())
        .merge(blocks::router())
        .merge(waitlist::router())
        .merge(users::router())
        .merge(keys::router())
        .merge(webhooks::router())
}

/// The caller's hotel in a path, and the id that follows it.
fn in_hotel<T: FromStr>(
    ctx: &PageContext,
    caller: &Principal,
    Path((hotel, id)): Path<(String, String)>,
) -> Result<(Arc<Hotel>, T), Problem> {
    let (hotel, id) = hotel.parse().ok().zip(id.parse().ok()).ok_or_else(no_page)?;
    Ok((ctx.state.on_behalf_of(caller).own_hotel(hotel)?, id))
}

fn no_page() -> Problem {
    Problem::not_found("route")
}
