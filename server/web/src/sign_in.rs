//! Signing in, registering and signing out.

mod issuer;

use holdfast_api_types::account::{Password, RegisterBody, check_email};
use holdfast_api_types::check::Check;
use holdfast_api_types::principal::Role;
use holdfast_http::pages::ClientNetwork;
use holdfast_marketplace::accounts::oidc::sign_in::CALLBACK_PATH;
use holdfast_marketplace::accounts::sessions::SignedIn;
use http::HeaderMap;

use crate::context::{encoded, local_path};
use crate::layout::lookup_for;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "sign_in.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    is_new: bool,
    /// The page that asked for a user; empty if none did.
    next: &'a str,
}

pub fn router() -> Router {
    Router::new()
        .route("/login", get(|ctx, headers| page(ctx, headers, false)).post(sign_in))
        .route("/register", get(|ctx, headers| page(ctx, headers, true)).post(register))
        .route(CALLBACK_PATH, get(issuer::callback))
        .route("/logout", post(sign_out))
}

async fn page(ctx: PageContext, headers: HeaderMap, is_new: bool) -> Answer {
    if let Some(outside) = ctx.site.issuer() {
        // The issuer's page cannot offer a booking's link to a guest who has no account.
        let of_booking = ctx.param("next").filter(|next| next.starts_with("/bookings/bkg_"));
        if let Some(lookup) = of_booking.and_then(|next| lookup_for(&next))
            && !ctx.can_sign_out()
            && !ctx.state.policy().has_no_visitors
        {
            return ctx.see(lookup);
        }
        return Box::pin(issuer::begin(&ctx, outside, &headers, is_new)).await;
    }
    ctx.may_anyone(Operation::SignIn).await?;
    let next = ctx.param("next").unwrap_or_default();
    ctx.render(&Page { ctx: &ctx, is_new, next: local_path(&next).unwrap_or_default() })
}

impl Page<'_> {
    /// Whether the account has turned out to have a second factor.
    fn asks_for_code(&self) -> bool {
        let has_typed = self.ctx.refused_form().is_some_and(|form| form.flag("/totp"));
        has_typed || self.ctx.problem().is_some_and(|it| it.code == "auth.totp_required")
    }

    /// Where somebody without an account gets to the booking that they have asked for.
    fn lookup(&self) -> Option<String> {
        lookup_for(self.next)
    }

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

async fn sign_in(ctx: PageContext, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    ctx.may_anyone(Operation::SignIn).await?;
    let email = Check::one(|check| check_email(form.text("/email"), check))?;
    let password = Password::new(form.raw("/password"));
    let session = ctx
        .state
        .accounts
        .sign_in(&email, &password, form.optional("/totp"), from, false)
        .await?
        .made;
    Ok(ctx.signed_in(&session, ctx.see(next(&form, &session))?))
}

async fn register(ctx: PageContext, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    ctx.may_anyone(Operation::Register).await?;
    let body: RegisterBody = form.body(json!({
        "email": form.text("/email"),
        "password": form.raw("/password"),
        "name": form.optional("/name"),
    }))?;
    let (profile, password) = body.check(ctx.language)?;
    let session = ctx.state.accounts.register(&profile, &password.only_if_rare(), from).await?.made;
    let welcome = ctx.done(next(&form, &session), ctx.t("Welcome! Your account is ready."))?;
    Ok(ctx.signed_in(&session, welcome))
}

async fn sign_out(ctx: PageContext) -> Answer {
    if let Some(user) = &ctx.user
        && let Some(session) = user.principal.session()
    {
        ctx.may(Operation::SignOut).await?;
        ctx.state.accounts.end_session(&user.principal, session).await?;
    }
    for guest in ctx.visitor.iter().chain(&ctx.linked) {
        // This browser loses its cookies either way.
        let _ = ctx.state.accounts.sign_out_caller(guest).await;
    }
    if let Some(outside) = ctx.site.issuer().filter(|_| ctx.can_sign_out() || !ctx.is_visiting()) {
        return Box::pin(issuer::sign_out(&ctx, outside)).await;
    }
    Ok(ctx.signed_out(ctx.done("/", ctx.t("You have signed out."))?))
}

fn next<'f>(form: &'f Form, session: &SignedIn) -> &'f str {
    local_path(form.text("next")).unwrap_or(home(session.account.user.affiliation.role()))
}

fn home(role: Role) -> &'static str {
    match role {
        Role::Guest | Role::Agent => "/",
        Role::Partner => "/partner",
        Role::Admin => "/admin",
    }
}

impl PageContext {
    /// The page to sign in, which then leads back here.
    pub(crate) fn sign_in_address(&self) -> String {
        match self.path() {
            "/" | CALLBACK_PATH => "/login".to_owned(),
            "/login" | "/register" => self.here().replacen("/register", "/login", 1),
            _ => format!("/login?next={}", encoded(&self.here())),
        }
    }
}
