//! The origin of a request, made from what its listener knows.
//!
//! An operation's number follows from its method and path, so a new one needs no entry here.

use axum::extract::{MatchedPath, Request};
use holdfast_marketplace::origin::{AddressClass, OperationCode, Origin};
use holdfast_marketplace::permissions::operation_id;

use crate::arrival::Arrival;
use crate::auth::Principal;
use crate::trace::Trace;

/// The origin of a request whose token was checked.
pub fn of(request: &Request, operation: Option<OperationCode>, trace: &Trace) -> Origin {
    let arrival = request.extensions().get::<Arrival>();
    let principal = arrival.and_then(|arrival| arrival.principal.as_deref());
    Origin {
        door: operation.map_or(0, |code| code.0),
        address: arrival.map_or(0, |arrival| AddressClass::of(arrival.address.0) as u8),
        trace: trace.trace_id.to_be_bytes(),
        span: if trace.sampled { trace.span_id } else { 0 },
        actor: principal.map_or(0, Principal::actor),
    }
}

/// The origin of a request to the operations listener.
pub fn of_operator(request: &Request, trace: &Trace) -> Origin {
    let path = request.extensions().get::<MatchedPath>();
    let name = path.map(|path| operation_id(request.method().as_str(), path.as_str()));
    of(request, name.as_deref().map(OperationCode::operator), trace)
}
