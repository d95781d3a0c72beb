//! What is known about a request besides its head and body.
//!
//! It is one value in the request's extensions, because each of those costs an allocation.

use std::sync::Arc;

use holdfast_app::principal::Principal;
use http::Extensions;

use crate::address::ClientAddress;
use crate::pace::Pace;

/// Every listener adds it to every request.
#[derive(Debug, Clone)]
pub struct Arrival {
    pub address: ClientAddress,
    /// The timeouts of the listener.
    pub pace: Pace,
    /// Set by the envelope if the token is valid, so that it is checked only once.
    pub principal: Option<Arc<Principal>>,
}

/// The timeouts of a request's listener.
pub fn pace_of(request: &Extensions) -> Pace {
    request.get::<Arrival>().map(|arrival| arrival.pace).unwrap_or_default()
}
