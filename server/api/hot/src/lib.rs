//! The busiest handlers: search, availability, holds, bookings and the bulk stream.
//!
//! They are a crate of their own because it is optimised in every build (ADR 0053).

pub mod ari;
pub mod availability;
pub mod batches;
pub mod bookings;
pub mod holds;
pub mod limits;
pub mod search;

use holdfast_http::state::AppState;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

/// The routes of these handlers. A handler is compiled in the crate that routes to it.
pub fn router() -> OpenApiRouter<AppState> {
    ari::router()
        .routes(routes!(search::search))
        .routes(routes!(availability::read))
        .routes(routes!(holds::create))
        .routes(routes!(batches::holds))
        .routes(routes!(bookings::create))
        .routes(routes!(batches::bookings))
}
