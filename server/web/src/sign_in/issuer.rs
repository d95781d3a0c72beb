//! The pages on the way to the external issuer and back.
//!
//! A browser leaves by `Refresh`, not by a redirect: a form often leads here, and `form-action`
//! forbids its redirects to another site. **Invariant:** nothing that a callback says is shown.

use holdfast_marketplace::accounts::oidc::limits::FETCH_PAUSE_S;
use holdfast_marketplace::accounts::oidc::sign_in::{Attempt, Failure, SignIn};
use holdfast_marketplace::accounts::{AccountError, Error};
use holdfast_marketplace::waits;
use http::{HeaderMap, HeaderValue, StatusCode, header};

use super::home;
use crate::context::{encoded, local_path};
use crate::cookies::Cookie;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "issuer.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    title: &'a str,
    text: &'a str,
    /// Where to go on.
    href: &'a str,
    label: &'a str,
}

pub async fn begin(
    ctx: &PageContext,
    issuer: SignIn<'_>,
    headers: &HeaderMap,
    registers: bool,
) -> Answer {
    let next = ctx.param("next").unwrap_or_default();
    let next = local_path(&next);
    if let Some(role) = ctx.role() {
        return ctx.see(next.unwrap_or(home(role)));
    }
    let next = next.unwrap_or_default();
    match waits::outside(issuer.begin(browser(ctx, headers), next, ctx.lang(), registers)).await {
        Ok(url) => {
            leave(ctx, ctx.t("Sign in"), ctx.t("We are taking you to the sign-in service."), &url)
        }
        Err(failure) => failed(ctx, failure, next, None),
    }
}

pub async fn callback(ctx: PageContext, headers: HeaderMap) -> Answer {
    let issuer = ctx.site.issuer();
    let issuer =
        issuer.ok_or_else(|| Problem::new(StatusCode::NOT_FOUND, "route.not_found", ""))?;
    let attempt =
        ctx.param("state").and_then(|state| issuer.attempt(browser(&ctx, &headers), &state));
    let next = attempt.as_ref().and_then(|it| local_path(&it.next));
    let failure = match Box::pin(finish(&ctx, issuer, attempt.as_ref(), next)).await {
        Ok(answer) => return answer,
        Err(failure) => failure,
    };
    if let (Failure::Expired, Some(role)) = (failure, ctx.role()) {
        // The back button has brought a used code.
        return ctx.see(next.unwrap_or(home(role)));
    }
    // Until they sign out there, the issuer would send the same person back at once.
    let sign_out = match failure {
        Failure::NoRole => waits::outside(Box::pin(issuer.end(None))).await.ok().flatten(),
        _ => None,
    };
    failed(&ctx, failure, next.unwrap_or_default(), sign_out.as_deref())
}

async fn finish(
    ctx: &PageContext,
    issuer: SignIn<'_>,
    attempt: Option<&Attempt>,
    next: Option<&str>,
) -> Result<Answer, Failure> {
    if let Some(error) = ctx.param("error") {
        return Err(Failure::of_callback(&error, attempt));
    }
    let (attempt, code) = attempt.zip(ctx.param("code")).ok_or(Failure::Expired)?;
    let (mut person, session) = waits::outside(Box::pin(issuer.finish(attempt, &code))).await?;
    person.profile.iter_mut().for_each(|profile| profile.language = ctx.language);
    let enrolled = Box::pin(ctx.state.accounts.enrol(&person)).await;
    let next = match ctx.state.accounts.principal_of(&person) {
        Ok(principal) => next.unwrap_or(home(principal.role)),
        Err(error) => return Ok(Err(error.into())),
    };
    let mut answer = match enrolled {
        Ok(()) => ctx.see(next),
        Err(Error::Account(AccountError::EmailTaken)) => ctx.done(
            next,
            ctx.t("Another account here has your e-mail address, so you cannot join a team. Contact the marketplace."),
        ),
        // The person has what the claims give, until their next sign-in.
        Err(_) => ctx.see(next),
    };
    if let Ok(reply) = &mut answer {
        ctx.site.keep_issuer_session(&session, reply.headers_mut())?;
    }
    Ok(answer)
}

/// The browser is signed out here whatever the issuer does.
pub async fn sign_out(ctx: &PageContext, issuer: SignIn<'_>) -> Answer {
    let ended = waits::outside(issuer.end(ctx.issuer_session.as_deref())).await;
    let notice = ctx.t("You have signed out.");
    let mut reply = match ended {
        Ok(Some(url)) => {
            let text = ctx.t("We are signing you out of the sign-in service too.");
            ctx.with_notice(leave(&ctx.as_nobody(), ctx.t("Sign out"), text, &url)?, notice)
        }
        Ok(None) => ctx.done("/", notice)?,
        Err(_) => ctx.done(
            "/",
            ctx.t("You have signed out here. The sign-in service does not answer, and may still know you."),
        )?,
    };
    ctx.site.remove_issuer_session(reply.headers_mut());
    Ok(ctx.signed_out(reply))
}

/// What an attempt is bound to. It stays the same when another tab signs in meanwhile.
fn browser<'a>(ctx: &'a PageContext, headers: &'a HeaderMap) -> &'a str {
    ctx.site.jar.get(headers, Cookie::Browser).filter(|it| !it.is_empty()).unwrap_or(&ctx.secret)
}

fn leave(ctx: &PageContext, title: &str, text: &str, url: &str) -> Answer {
    let mut reply = ctx.render(&Page { ctx, title, text, href: url, label: ctx.t("Continue") })?;
    let refresh =
        HeaderValue::try_from(format!("0; url={url}")).map_err(|_| Problem::internal())?;
    reply.headers_mut().insert(header::REFRESH, refresh);
    reply.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    Ok(reply)
}

fn failed(ctx: &PageContext, failure: Failure, next: &str, sign_out: Option<&str>) -> Answer {
    let (status, text) = match failure {
        Failure::Expired => (
            StatusCode::BAD_REQUEST,
            ctx.t("This sign-in has expired, or began in another browser. Allow cookies, and try again."),
        ),
        Failure::Denied => (StatusCode::FORBIDDEN, ctx.t("The sign-in was cancelled or refused.")),
        Failure::NoRole => (
            StatusCode::FORBIDDEN,
            ctx.t("Your account has no role or no organisation here yet. Contact the marketplace."),
        ),
        Failure::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, ctx.issuer_is_down()),
        Failure::Misconfigured => (
            StatusCode::SERVICE_UNAVAILABLE,
            ctx.t("Signing in is not set up correctly on this site. Contact the marketplace."),
        ),
    };
    let again = format!("/login?next={}", encoded(next));
    let (href, label) = match sign_out {
        Some(url) => (url, ctx.t("Sign out")),
        None => (again.as_str(), ctx.t("Try again")),
    };
    let mut reply =
        ctx.render(&Page { ctx, title: ctx.t("That did not work"), text, href, label })?;
    *reply.status_mut() = status;
    if status == StatusCode::SERVICE_UNAVAILABLE {
        reply.headers_mut().insert(header::RETRY_AFTER, FETCH_PAUSE_S.into());
    }
    Ok(reply)
}

impl PageContext {
    /// Whether people sign in at an external issuer, and so have no password here.
    pub fn uses_issuer(&self) -> bool {
        self.site.issuer().is_some()
    }

    /// Somebody who is signed in at an issuer has one only with a verified address.
    pub fn has_account(&self) -> bool {
        self.user.as_ref().is_some_and(|user| user.principal.account().is_some())
    }

    /// The reply to a form whose session has ended. Signing in leads back to `page`.
    pub(crate) fn sign_in_again(&self, page: &str) -> Answer {
        let ctx = &self.as_nobody();
        let href = format!("/login?next={}", encoded(local_path(page).unwrap_or_default()));
        let title = ctx.t("That did not work");
        let text = ctx.t("Your session has ended. Sign in again.");
        let mut reply =
            ctx.render(&Page { ctx, title, text, href: &href, label: ctx.t("Sign in") })?;
        *reply.status_mut() = StatusCode::UNPROCESSABLE_ENTITY;
        Ok(reply)
    }

    pub(crate) fn issuer_is_down(&self) -> &'static str {
        self.t("The sign-in service does not answer. Try again in a moment.")
    }
}
