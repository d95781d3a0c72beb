//! Signing in, registering and signing out.

mod issuer;

use holdfast_app::principal::Role;
use holdfast_contract::account::{RegisterBody, check_email};
use holdfast_contract::check::Check;
use holdfast_http::pages::ClientNetwork;
use holdfast_identity::Password;
use holdfast_identity::sessions::SignedIn;
use holdfast_oidc::sign_in::CALLBACK_PATH;
use http::HeaderMap;

use crate::prelude::*;
use crate::visit::{encoded, local_path};

#[derive(Template)]
#[template(path = "sign_in.html")]
struct Page<'a> {
    v: &'a Visit,
    is_new: bool,
    /// The page that asked for a user; empty if none did.
    next: &'a str,
}

pub fn router() -> Router {
    Router::new()
        .route("/login", get(|v, headers| page(v, headers, false)).post(sign_in))
        .route("/register", get(|v, headers| page(v, headers, true)).post(register))
        .route(CALLBACK_PATH, get(issuer::callback))
        .route("/logout", post(sign_out))
}

async fn page(v: Visit, headers: HeaderMap, is_new: bool) -> Answer {
    if let Some(outside) = v.frame.issuer() {
        return Box::pin(issuer::begin(&v, outside, &headers, is_new)).await;
    }
    v.may_anyone("post /v1/auth/token").await?;
    let next = v.param("next").unwrap_or_default();
    v.render(&Page { v: &v, is_new, next: local_path(&next).unwrap_or_default() })
}

impl Page<'_> {
    /// The other of the two pages.
    fn other(&self) -> String {
        let path = if self.is_new { "/login" } else { "/register" };
        if self.next.is_empty() {
            path.into()
        } else {
            format!("{path}?next={}", encoded(self.next))
        }
    }
}

async fn sign_in(v: Visit, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    v.may_anyone("post /v1/auth/token").await?;
    let email = Check::one(|check| check_email(form.text("/email"), check))?;
    let password = Password::new(form.raw("/password"));
    let session = v.state.identity().sign_in((&email, &password), from, false).await?.made;
    Ok(v.signed_in(&session, v.see(next(&form, &session))?))
}

async fn register(v: Visit, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    v.may_anyone("post /v1/auth/register").await?;
    let body: RegisterBody = form.body(json!({
        "email": form.text("/email"),
        "password": form.raw("/password"),
        "name": form.optional("/name"),
    }))?;
    let (profile, password) = body.check(v.language)?;
    let session = v.state.identity().register(&profile, &password, from).await?.made;
    let welcome = v.done(next(&form, &session), v.t("Welcome! Your account is ready."))?;
    Ok(v.signed_in(&session, welcome))
}

async fn sign_out(v: Visit) -> Answer {
    if let Some(outside) = v.frame.issuer() {
        return Box::pin(issuer::sign_out(&v, outside)).await;
    }
    if let Some(user) = &v.user
        && let Some(session) = user.principal.session()
    {
        v.may("post /v1/auth/logout").await?;
        v.state.identity().end_session(&user.principal, session).await?;
    }
    Ok(v.signed_out(v.done("/", v.t("You have signed out."))?))
}

fn next<'f>(form: &'f Form, session: &SignedIn) -> &'f str {
    local_path(form.text("next")).unwrap_or(home(session.account.user.standing.role()))
}

fn home(role: Role) -> &'static str {
    match role {
        Role::Guest => "/",
        Role::Partner => "/partner",
        Role::Admin => "/admin",
    }
}

impl Visit {
    /// The page to sign in, which then leads back here.
    pub(crate) fn sign_in_address(&self) -> String {
        match self.path() {
            "/" | CALLBACK_PATH => "/login".to_owned(),
            "/login" | "/register" => self.here().replacen("/register", "/login", 1),
            _ => format!("/login?next={}", encoded(&self.here())),
        }
    }
}
