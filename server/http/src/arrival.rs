//! What is known about a request besides its head and body.
//!
//! It is one value in the request's extensions, because each of those costs an allocation.

use std::sync::Arc;

use axum::extract::FromRequestParts;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::problem::Problem;
use holdfast_marketplace::accounts::Network;
use http::Extensions;
use http::request::Parts;

use crate::address::ClientAddress;
use crate::pace::Pace;
use crate::state::AppState;

/// Every listener adds it to every request.
#[derive(Debug, Clone)]
pub struct Arrival {
    pub address: ClientAddress,
    /// The timeouts of the listener.
    pub pace: Pace,
    /// Set by the middleware if the token is valid, so that it is checked only once.
    pub principal: Option<Arc<Principal>>,
}

/// The timeouts of a request's listener.
pub fn pace_of(request: &Extensions) -> Pace {
    request.get::<Arrival>().map(|arrival| arrival.pace).unwrap_or_default()
}

/// Where a request comes from, as the limits on passwords count it.
pub struct ClientNetwork(pub Network);

impl FromRequestParts<AppState> for ClientNetwork {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        let arrival = parts.extensions.get::<Arrival>().ok_or_else(Problem::internal)?;
        Ok(Self(state.accounts.network(arrival.address.subscriber())))
    }
}
