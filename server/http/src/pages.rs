//! What pages need from the listener: a place in its middleware, and the checks of its operations.
//!
//! The pages themselves are in `holdfast-web`. **Invariant:** a page may do only what an operation
//! of the API allows the same caller.

use axum::Router;
use axum::extract::Request;
use axum::response::Response;
use holdfast_api_types::problem::Problem;
use holdfast_marketplace::origin;
use holdfast_marketplace::permissions::{Access, Operation};
use http::{HeaderMap, Uri, header};

pub use crate::arrival::ClientNetwork;
use crate::auth::Principal;
pub use crate::body::read as read_body;
pub use crate::idempotency::IdempotencyKey;
use crate::lanes::Class;
pub use crate::query::{Id, IdKind, Query, parse_query};
use crate::state::AppState;

/// Pages, to be served beside the API.
pub struct Site {
    pub router: Router<AppState>,
    /// Shows a problem that a browser's request has met outside the router.
    pub refusal: Refusal,
}

pub type Refusal = Box<dyn Fn(&Uri, &HeaderMap, Problem) -> Response + Send + Sync>;

/// In the extensions of a reply with an error status: it is a page, and stays one.
#[derive(Debug, Clone, Copy)]
pub struct Rendered;

/// 401 or 403 unless the caller may use `operation`. What the request writes from here on has this
/// operation in the audit trail.
pub async fn admit(
    operation: Operation,
    caller: Option<&Principal>,
    state: &AppState,
) -> Result<(), Problem> {
    let caller = caller.filter(|_| operation.access() != Access::Open);
    origin::name(operation.code(), caller.map_or(0, |caller| caller.user.0));
    Ok(operation.admit(&state.app, caller, state.outside_issuer.is_some()).await?)
}

/// 429 if a page's user is over their rate limit. The middleware knows only their address.
pub fn within_rate(request: &Request, user: &Principal, state: &AppState) -> Result<(), Problem> {
    let class = Class::of(request.method(), request.uri().path());
    state.rates.admit(class, None, || user.into()).1.map_or(Ok(()), Err)
}

/// Whether a browser navigates to something outside the API.
pub(crate) fn is_navigation(request: &Request) -> bool {
    let accepted = request.headers().get(header::ACCEPT).and_then(|it| it.to_str().ok());
    !request.uri().path().starts_with("/v1") && accepted.is_some_and(|it| it.contains("text/html"))
}

/// Whether the form that is posted to this path has a file.
pub fn takes_file(path: &str) -> bool {
    path.ends_with("/upload")
}
