//! What pages need from the listener: a place in its envelope, and the rules of its operations.
//!
//! The pages themselves are in `holdfast-web`. **Invariant:** a page may do only what an operation
//! of the API allows the same caller.

use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::response::Response;
use holdfast_api_types::problem::Problem;
use holdfast_marketplace::origin;
use http::{HeaderMap, Method, Uri, header};

pub use crate::arrival::ClientNetwork;
use crate::auth::{Access, Principal, extract};
pub use crate::body::read as read_body;
pub use crate::idempotency::IdempotencyKey;
use crate::lanes::Class;
use crate::operations::Operations;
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

/// Who may use which operation.
#[derive(Clone)]
pub struct Rules(pub(crate) Arc<Operations>);

impl Rules {
    /// 401 or 403 unless the caller may use `operation`, such as `post /v1/holds`; 500 if there is
    /// no such operation. What the request writes from here on has this door in the audit trail.
    pub async fn admit(
        &self,
        operation: &str,
        caller: Option<&Principal>,
        state: &AppState,
    ) -> Result<(), Problem> {
        let (method, path) = operation.split_once(' ').unwrap_or_default();
        let method = Method::from_bytes(method.to_ascii_uppercase().as_bytes()).ok();
        let found = method.and_then(|method| self.0.of_call(&method, path));
        let found = found.ok_or_else(Problem::internal)?;
        let caller = caller.filter(|_| found.access != Access::Open);
        if let Access::Roles(roles) = &found.access {
            extract::check_role(caller, roles)?;
        }
        origin::name(found.door, caller.map_or(0, |caller| caller.user.0));
        extract::check_needs(caller, &found.needs, state).await
    }
}

/// 429 if a page's user is over their rate limit. The envelope knows only their address.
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
