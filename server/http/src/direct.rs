//! The busiest doors, reached without the router (ADR 0029).
//!
//! They are the same handlers in the same envelope. The router has them too, for their description
//! and for other methods. They are in this crate because it is optimised in every build (ADR 0053).
//! **Invariant:** a client cannot tell which way its request took.

pub mod bookings;
pub mod holds;
pub mod search;

use axum::extract::Request;
use axum::handler::Handler;
use axum::response::Response;
use futures_util::future::BoxFuture;
use http::Method;

use crate::confirmed::Door;
use crate::state::AppState;

/// A door whose path has no parameters.
#[derive(Debug, Clone, Copy)]
pub enum Direct {
    Hold,
    Book,
    Search,
}

impl Direct {
    /// `None` if the request is the router's.
    pub fn of(request: &Request) -> Option<Self> {
        match (request.method(), request.uri().path()) {
            (&Method::POST, "/v1/holds") => Some(Self::Hold),
            (&Method::POST, "/v1/bookings") => Some(Self::Book),
            (&Method::GET, "/v1/search") => Some(Self::Search),
            _ => None,
        }
    }
}

impl Door for Direct {
    fn answer(self, request: Request, state: &AppState) -> BoxFuture<'static, Response> {
        match self {
            Self::Hold => holds::create.call(request, state.clone()),
            Self::Book => bookings::create.call(request, state.clone()),
            Self::Search => search::search.call(request, state.clone()),
        }
    }
}
