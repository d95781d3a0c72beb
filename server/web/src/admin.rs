//! The marketplace's console: approvals, taxes, rates, users, audit and health.
//!
//! Partners' promotions are here too, because admins and partners share their pages. **Invariant:**
//! nothing that only an operator may do can be done here.

mod additions;
mod audit;
mod bookings;
mod fx;
mod health;
mod hotel;
mod hotels;
mod labels;
mod overview;
mod partners;
mod promotions;
mod taxes;
mod users;
mod waiting;

use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
        .route("/admin", get(overview::page))
        .route("/admin/hotels", get(hotels::page))
        .route("/admin/users", get(users::page))
        .route("/admin/users/{id}/lock", post(users::set_locked::<true>))
        .route("/admin/users/{id}/unlock", post(users::set_locked::<false>))
        .route("/admin/bookings", get(bookings::page))
        .route("/admin/audit", get(audit::page))
        .merge(hotel::router())
        .merge(additions::router())
        .merge(partners::router())
        .merge(promotions::router())
        .merge(taxes::router())
        .merge(fx::router())
        .merge(health::router())
}
