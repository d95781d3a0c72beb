//! The caller of a request: its bearer token, the check of its operation, and the extractors.
//!
//! The middleware checks the operation's row before the handler runs. A handler with `Partner` in
//! its arguments checks the role again: 401 without a valid token, 403 for the wrong role.

use std::sync::Arc;

use axum::extract::{FromRequestParts, MatchedPath, Request};
use holdfast_api_types::error::Error;
use holdfast_api_types::error::account::{AccountError, TokenRefusal};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::PartnerId;
use holdfast_marketplace::permissions::{Access, Operation};
use http::request::Parts;
use http::{Extensions, HeaderMap, header};

use super::Principal;
use crate::arrival::Arrival;
use crate::state::AppState;

/// A signed-in guest.
#[derive(Debug, Clone)]
pub struct Guest(pub Arc<Principal>);

/// A member of a partner organisation.
#[derive(Debug, Clone)]
pub struct Partner {
    pub principal: Arc<Principal>,
    pub org: PartnerId,
}

/// A hotel manager: a partner, or an admin on its behalf.
#[derive(Debug, Clone)]
pub struct Manager(pub Arc<Principal>);

/// An admin of the marketplace.
#[derive(Debug, Clone)]
pub struct Admin(pub Arc<Principal>);

/// Anyone with a valid token.
#[derive(Debug, Clone)]
pub struct AnyPrincipal(pub Arc<Principal>);

/// Anyone; but a token must be valid if present.
#[derive(Debug, Clone)]
pub struct MaybePrincipal(pub Option<Arc<Principal>>);

/// 401 or 403 if the caller may not use an operation. Otherwise the request has its principal.
pub async fn admit(
    request: &mut Request,
    operation: Operation,
    state: &AppState,
) -> Result<(), Problem> {
    let has_external_issuer = state.outside_issuer.is_some();
    if operation.access() == Access::Open {
        return Ok(operation.check(&state.app, None, has_external_issuer)?);
    }
    let is_settled = match request.extensions().get() {
        Some(Arrival { principal: Some(known), .. }) => {
            !(is_in_doubt(known, operation, state) || has_external_issuer && enrols(operation))
        }
        _ => !request.headers().contains_key(header::AUTHORIZATION),
    };
    if !is_settled && let Some(token) = bearer(request.headers())? {
        // Boxed: few requests come here, and a timer is large.
        let principal = Box::pin(verify_patiently(token, operation, state)).await?;
        if let Some(arrival) = request.extensions_mut().get_mut::<Arrival>() {
            arrival.principal = Some(principal);
        }
    }
    let caller = optional(request.headers(), request.extensions(), state)?;
    operation.admit(&state.app, caller.as_deref(), has_external_issuer).await?;
    Ok(caller
        .map_or(Ok(()), |caller| state.on_behalf_of(&caller).check_recent_sign_in(operation))?)
}

/// The permission of a request that writes for a long time.
pub struct OngoingPermission {
    token: String,
    operation: Operation,
}

impl OngoingPermission {
    pub fn of(request: &Request) -> Result<Self, Problem> {
        let token = bearer(request.headers())?.unwrap_or_default().to_owned();
        let path = request.extensions().get().map_or(request.uri().path(), MatchedPath::as_str);
        let operation = Operation::find(request.method(), path).ok_or_else(Problem::internal)?;
        Ok(Self { token, operation })
    }

    /// Refuses if the token has expired or was revoked, or its organisation is suspended.
    pub async fn check(&self, state: &AppState) -> Result<(), Problem> {
        let principal = verify_patiently(&self.token, self.operation, state).await?;
        Ok(self.operation.check(&state.app, Some(&principal), state.outside_issuer.is_some())?)
    }
}

/// Searching and booking need no account, so they never wait for one to be written.
fn enrols(operation: Operation) -> bool {
    operation.tag() != "guests"
}

/// Whether entries that this node lacks could revoke the principal, or approve its organisation.
fn is_in_doubt(principal: &Principal, operation: Operation, state: &AppState) -> bool {
    state.accounts.is_behind_for(principal)
        || operation.restriction(&state.app, principal).is_some()
}

/// Verifies a token after waiting for what this node may lack: a new key of the external issuer, or
/// log entries with a new session, API key or signing key.
async fn verify_patiently(
    token: &str,
    operation: Operation,
    state: &AppState,
) -> Result<Arc<Principal>, Problem> {
    let mut first = verify(token, state);
    if let Some(issuer) = state.outside_issuer.as_ref().filter(|_| first.is_err()) {
        issuer.learn_key(token).await?;
        first = verify(token, state);
    }
    let issuer = state.outside_issuer.as_ref().filter(|_| enrols(operation));
    if let Some(Ok(person)) = issuer.and_then(|issuer| issuer.verify(token)) {
        // Without an account, the person has what the claims give.
        let _ = state.accounts.enrol(&person).await;
        first = verify(token, state);
        // Another node may have just given the account its role.
        if first.as_ref().is_ok_and(|it| operation.access().check(Some(it)).is_err()) {
            state.app.catch_up().await?;
            first = verify(token, state);
        }
    }
    let may_change = match &first {
        Ok(principal) => is_in_doubt(principal, operation, state),
        Err(problem) => [TokenRefusal::Revoked, TokenRefusal::UnknownKey]
            .iter()
            .any(|it| it.code() == problem.code),
    };
    if !may_change {
        return first;
    }
    state.app.catch_up().await?;
    verify(token, state)
}

/// The principal of a valid token. [`admit`] reports errors of an invalid one.
pub fn known(headers: &HeaderMap, state: &AppState) -> Option<Arc<Principal>> {
    let token = bearer(headers).ok().flatten()?;
    verify(token, state).ok()
}

fn bearer(headers: &HeaderMap) -> Result<Option<&str>, Problem> {
    let mut values = headers.get_all(header::AUTHORIZATION).iter();
    let Some(value) = values.next() else { return Ok(None) };
    if values.next().is_some() {
        return Err(Problem::unauthorized("auth.invalid", "Send one Authorization header."));
    }
    let text = value.to_str().unwrap_or_default();
    match text.split_once(' ') {
        Some((scheme, token)) if scheme.eq_ignore_ascii_case("bearer") => Ok(Some(token.trim())),
        _ => Err(Problem::unauthorized(
            "auth.invalid",
            "The Authorization header must have the form `Bearer <token>`.",
        )),
    }
}

fn optional(
    headers: &HeaderMap,
    extensions: &Extensions,
    state: &AppState,
) -> Result<Option<Arc<Principal>>, Problem> {
    if let Some(Arrival { principal: Some(principal), .. }) = extensions.get() {
        return Ok(Some(Arc::clone(principal)));
    }
    let Some(token) = bearer(headers)? else { return Ok(None) };
    verify(token, state).map(Some)
}

/// The principal of a bearer token, whoever has issued it.
fn verify(token: &str, state: &AppState) -> Result<Arc<Principal>, Problem> {
    if let Some(verified) = state.outside_issuer.as_ref().and_then(|issuer| issuer.verify(token)) {
        return state.accounts.principal_of(&*verified?).map_err(|error| match error {
            Error::Account(AccountError::Disabled) => Problem::unauthorized(
                TokenRefusal::Revoked.code(),
                "This account is locked; contact the marketplace.",
            ),
            error => error.into(),
        });
    }
    Ok(state.accounts.authenticate(token)?)
}

fn required(parts: &Parts, state: &AppState, access: Access) -> Result<Arc<Principal>, Problem> {
    let principal = optional(&parts.headers, &parts.extensions, state)?;
    access.check(principal.as_deref())?;
    principal.ok_or_else(Problem::internal)
}

impl FromRequestParts<AppState> for Guest {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        required(parts, state, Access::Guests).map(Self)
    }
}

impl FromRequestParts<AppState> for Partner {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        let principal = required(parts, state, Access::Partners)?;
        let org = principal
            .org
            .ok_or_else(|| Problem::forbidden("The token has no partner organisation."))?;
        Ok(Self { principal, org })
    }
}

impl FromRequestParts<AppState> for Manager {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        required(parts, state, Access::Managers).map(Self)
    }
}

impl FromRequestParts<AppState> for Admin {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        required(parts, state, Access::Admins).map(Self)
    }
}

impl FromRequestParts<AppState> for AnyPrincipal {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        required(parts, state, Access::SignedIn).map(Self)
    }
}

impl FromRequestParts<AppState> for MaybePrincipal {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        optional(&parts.headers, &parts.extensions, state).map(Self)
    }
}
