//! Extractors: a door with `Partner` in its arguments accepts only partners.
//!
//! 401 without a valid token, 403 for the wrong role. The same rule is also checked before the door
//! ([`Access`]). Whether a hotel belongs to the caller is checked by the door, which answers 404.

use std::sync::Arc;

use axum::extract::{FromRequestParts, MatchedPath, Request};
use holdfast_api_types::language::Message;
use holdfast_api_types::message;
use holdfast_api_types::organisation::Status;
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::{PartnerId, UserId};
use http::request::Parts;
use http::{Extensions, HeaderMap, header};

use super::permission::{Needs, status};
use super::{Principal, Role};
use crate::arrival::Arrival;
use crate::state::AppState;
use holdfast_api_types::error::account::TokenRefusal;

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

impl Guest {
    pub fn user(&self) -> UserId {
        self.0.user
    }
}

impl Partner {
    pub fn user(&self) -> UserId {
        self.principal.user
    }
}

impl Admin {
    pub fn user(&self) -> UserId {
        self.0.user
    }
}

/// Who may use an operation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Access {
    /// Everyone; tokens are ignored.
    Open,
    /// Everyone; but a token must be valid if present.
    Either,
    /// Callers with a valid token for one of these roles.
    Roles(Vec<Role>),
}

/// 401 or 403 if the caller may not use an operation. Otherwise the request has its principal.
pub async fn admit(
    request: &mut Request,
    access: &Access,
    needs: &Needs,
    state: &AppState,
) -> Result<(), Problem> {
    if *access == Access::Open {
        return needs.check(None, state);
    }
    let is_settled = match request.extensions().get() {
        Some(Arrival { principal: Some(known), .. }) => !is_in_doubt(known, needs, state),
        _ => !request.headers().contains_key(header::AUTHORIZATION),
    };
    if !is_settled && let Some(token) = bearer(request.headers())? {
        // Boxed: few requests come here, and a timer is large.
        let principal = Box::pin(verify_patiently(token, needs, state)).await?;
        if let Some(arrival) = request.extensions_mut().get_mut::<Arrival>() {
            arrival.principal = Some(principal);
        }
    }
    let (headers, extensions) = (request.headers(), request.extensions());
    let caller = match access {
        Access::Roles(roles) => Some(in_role(headers, extensions, state, roles)?),
        Access::Open | Access::Either => optional(headers, extensions, state)?,
    };
    check_needs(caller.as_deref(), needs, state).await
}

/// 403 unless the caller has what an operation needs. Counts the write of a pending organisation.
pub async fn check_needs(
    caller: Option<&Principal>,
    needs: &Needs,
    state: &AppState,
) -> Result<(), Problem> {
    needs.check(caller, state)?;
    let pending = caller.filter(|it| needs.good_standing && status(it, state) == Status::Pending);
    if let Some(org) = pending.and_then(|caller| caller.org) {
        Box::pin(state.app.count_pending_write(org)).await?;
    }
    Ok(())
}

/// The permission of a request that writes for a long time.
pub struct Lasting {
    token: String,
    needs: Needs,
}

impl Lasting {
    pub fn of(request: &Request) -> Result<Self, Problem> {
        let token = bearer(request.headers())?.unwrap_or_default().to_owned();
        let path = request.extensions().get().map_or(request.uri().path(), MatchedPath::as_str);
        Ok(Self { token, needs: Needs::of(request.method(), path) })
    }

    /// Refuses if the token has expired or was revoked, or its organisation is suspended.
    pub async fn check(&self, state: &AppState) -> Result<(), Problem> {
        let principal = verify_patiently(&self.token, &self.needs, state).await?;
        self.needs.check(Some(&principal), state)
    }
}

/// Whether entries that this node lacks could revoke the principal, or approve its organisation.
fn is_in_doubt(principal: &Principal, needs: &Needs, state: &AppState) -> bool {
    state.accounts.is_behind_for(principal)
        || needs.good_standing && status(principal, state) != Status::Approved
}

/// Verifies a token after waiting for what this node may lack: a new key of the external issuer, or
/// log entries with a new session, API key or signing key.
async fn verify_patiently(
    token: &str,
    needs: &Needs,
    state: &AppState,
) -> Result<Arc<Principal>, Problem> {
    let mut first = verify(token, state);
    if let Some(issuer) = state.outside_issuer.as_ref().filter(|_| first.is_err()) {
        issuer.learn_key(token).await?;
        first = verify(token, state);
    }
    let may_change = match &first {
        Ok(principal) => is_in_doubt(principal, needs, state),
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

/// The principal of a valid token. The door reports errors of an invalid one.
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
        return verified;
    }
    Ok(state.accounts.authenticate(token)?)
}

fn in_role(
    headers: &HeaderMap,
    extensions: &Extensions,
    state: &AppState,
    roles: &[Role],
) -> Result<Arc<Principal>, Problem> {
    let principal = optional(headers, extensions, state)?;
    check_role(principal.as_deref(), roles)?;
    principal.ok_or_else(Problem::internal)
}

/// 401 without a principal, 403 if it has none of the roles.
pub fn check_role(principal: Option<&Principal>, roles: &[Role]) -> Result<(), Problem> {
    let principal = principal.ok_or_else(|| {
        Problem::unauthorized(
            "auth.missing",
            "This operation requires `Authorization: Bearer <token>`.",
        )
    })?;
    if roles.contains(&principal.role) {
        return Ok(());
    }
    let names = roles.iter().rev().map(|role| Message::from(role.one()));
    let wanted = names.reduce(|others, role| message!("{@role} or {@others}", role, others));
    let detail = message!(
        "This operation is for {@wanted}; the token is {@found}'s.",
        wanted = wanted.unwrap_or_else(|| "".into()),
        found = Message::from(principal.role.one())
    );
    Err(Problem::forbidden(detail))
}

impl FromRequestParts<AppState> for Guest {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        in_role(&parts.headers, &parts.extensions, state, &[Role::Guest]).map(Self)
    }
}

impl FromRequestParts<AppState> for Partner {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        let principal = in_role(&parts.headers, &parts.extensions, state, &[Role::Partner])?;
        let org = principal
            .org
            .ok_or_else(|| Problem::forbidden("The token has no partner organisation."))?;
        Ok(Self { principal, org })
    }
}

impl FromRequestParts<AppState> for Manager {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        let roles = [Role::Partner, Role::Admin];
        in_role(&parts.headers, &parts.extensions, state, &roles).map(Self)
    }
}

impl FromRequestParts<AppState> for Admin {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        in_role(&parts.headers, &parts.extensions, state, &[Role::Admin]).map(Self)
    }
}

impl FromRequestParts<AppState> for AnyPrincipal {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        in_role(&parts.headers, &parts.extensions, state, &Role::ALL).map(Self)
    }
}

impl FromRequestParts<AppState> for MaybePrincipal {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        optional(&parts.headers, &parts.extensions, state).map(Self)
    }
}
