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

use axum::extract::Request;
use axum::handler::Handler;
use holdfast_http::routes::DirectHandler;
use http::Method;

/// The handler of a request that need not pass the router (ADR 0029). The router has these handlers
/// too, for their description and for other methods.
pub fn direct_handler(request: &Request) -> Option<DirectHandler> {
    Some(match (request.method(), request.uri().path()) {
        (&Method::POST, "/v1/holds") => |request, state| holds::create.call(request, state),
        (&Method::POST, "/v1/holds/batch") => |request, state| batches::holds.call(request, state),
        (&Method::POST, "/v1/bookings/batch") => {
            |request, state| batches::bookings.call(request, state)
        }
        (&Method::POST, "/v1/bookings") => |request, state| bookings::create.call(request, state),
        (&Method::GET, "/v1/search") => |request, state| search::search.call(request, state),
        (&Method::POST, "/v1/availability") => {
            |request, state| availability::read.call(request, state)
        }
        _ => return None,
    })
}
