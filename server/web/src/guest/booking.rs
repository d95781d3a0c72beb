//! A guest's own: holds, payment, bookings, waitlists, saved searches and the profile.
//!
//! **Invariant:** a form that binds a guest names the amount that its page has shown, and is refused
//! if that has changed.

mod bookings;
mod cancel;
pub mod change;
mod claim;
mod codes;
pub mod guest_fields;
mod hold;
pub mod line_fields;
mod lookup;
mod pay;
mod profile;
pub mod receipts;
mod reserve;
pub mod rooms;
mod searches;
pub mod stay_fields;
pub mod summary;
mod totp;
pub mod unsubscribe;
mod waitlist;

pub use self::summary::party;
use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
        .route("/holds", post(reserve::reserve))
        .route("/holds/new", get(reserve::page))
        .route("/holds/{id}", get(hold::page))
        .route("/holds/{id}/extend", post(hold::extend))
        .route("/holds/{id}/release", post(hold::release))
        .route("/bookings", get(bookings::list).post(pay::book))
        .route("/bookings/{id}", get(bookings::page))
        .route("/bookings/{id}/abandon", post(pay::abandon))
        .route("/bookings/{id}/claim/upload", post(claim::claim))
        .route("/bookings/{id}/change", get(change::page).post(change::stay))
        .route("/bookings/{id}/guest", get(change::guest_page).post(change::guest))
        .route("/bookings/{id}/cancel", get(cancel::page).post(cancel::cancel))
        .route("/bookings/{id}/receipts", post(receipts::issue))
        .route("/receipts/{id}", get(receipts::html))
        .route("/receipts/{id}/pdf", get(receipts::pdf))
        .route("/waitlist", get(waitlist::list).post(waitlist::join))
        .route("/waitlist/{id}/leave", post(waitlist::leave))
        .route("/saved-searches", get(searches::list).post(searches::save))
        .route("/saved-searches/{id}/delete", post(searches::delete))
        .route(unsubscribe::PATH, get(unsubscribe::page).post(unsubscribe::stop))
        .merge(profile::router())
        .merge(codes::router())
        .merge(lookup::router())
        .merge(totp::router())
}
