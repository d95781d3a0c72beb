//! Extractors: a door with `Partner` in its arguments accepts only partners.
//!
//! 401 without a valid token, 403 for the wrong role. The same rule is also checked before the door
//! ([`Access`]). Whether a hotel belongs to the caller is checked by the door, which answers 404.

use std::sync::Arc;

use axum::extract::{FromRequestParts, Request};
use holdfast_contract::problem::Problem;
use holdfast_engine::ids::{PartnerId, UserId};
use http::request::Parts;
use http::{Extensions, HeaderMap, header};

use super::{Principal, Role};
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

impl Access {
    /// 401 or 403 if the caller may not use the operation.
    pub fn admit(
        &self,
        headers: &HeaderMap,
        extensions: &Extensions,
        state: &AppState,
    ) -> Result<(), Problem> {
        match self {
            Self::Open => Ok(()),
            Self::Either => optional(headers, extensions, state).map(drop),
            Self::Roles(roles) => in_role(headers, extensions, state, roles).map(drop),
        }
    }
}

/// The principal of a valid token. The door reports errors of an invalid one.
pub fn known(headers: &HeaderMap, state: &AppState) -> Option<Arc<Principal>> {
    let token = bearer(headers).ok().flatten()?;
    verify(token, state).ok()
}

/// Gives a token that was not [`known`] a second chance: the external issuer may have a new key.
pub async fn await_key(request: &mut Request, state: &AppState) -> Result<(), Problem> {
    if let Some(issuer) = state.outside_issuer()
        && let Some(Arrival { principal: None, .. }) = request.extensions().get()
        && let Some(token) = bearer(request.headers())?
    {
        // Boxed: few requests come here, and a timer is large.
        Box::pin(issuer.learn_key(token)).await?;
        let principal = known(request.headers(), state);
        if let Some(arrival) = request.extensions_mut().get_mut::<Arrival>() {
            arrival.principal = principal;
        }
    }
    Ok(())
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
    if let Some(verified) = state.outside_issuer().and_then(|issuer| issuer.verify(token)) {
        return verified;
    }
    state
        .keys()
        .verify(token)
        .map_err(|refused| Problem::unauthorized(refused.code(), refused.to_string()))
}

fn in_role(
    headers: &HeaderMap,
    extensions: &Extensions,
    state: &AppState,
    roles: &[Role],
) -> Result<Arc<Principal>, Problem> {
    let principal = optional(headers, extensions, state)?.ok_or_else(|| {
        Problem::unauthorized(
            "auth.missing",
            "This operation requires `Authorization: Bearer <token>`.",
        )
    })?;
    if roles.contains(&principal.role) {
        return Ok(principal);
    }
    let wanted: Vec<_> = roles.iter().map(|role| role.one()).collect();
    let (wanted, found) = (wanted.join(" or "), principal.role.one());
    Err(Problem::forbidden(format!("This operation is for {wanted}; the token is {found}'s.")))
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
