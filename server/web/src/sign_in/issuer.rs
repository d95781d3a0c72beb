//! The pages on the way to the external issuer and back.
//!
//! A browser leaves by `Refresh`, not by a redirect: a form often leads here, and `form-action`
//! forbids its redirects to another site. **Invariant:** nothing that a callback says is shown.

use holdfast_app::waits;
use holdfast_oidc::limits::FETCH_PAUSE_S;
use holdfast_oidc::sign_in::{Attempt, Failure, SignIn};
use http::{HeaderMap, HeaderValue, StatusCode, header};

use super::home;
use crate::cookies::Cookie;
use crate::prelude::*;
use crate::visit::{encoded, local_path};

#[derive(Template)]
#[template(path = "issuer.html")]
struct Page<'a> {
    v: &'a Visit,
    title: &'a str,
    text: &'a str,
    /// Where to go on.
    href: &'a str,
    label: &'a str,
}

pub async fn begin(v: &Visit, issuer: SignIn<'_>, headers: &HeaderMap, registers: bool) -> Answer {
    let next = v.param("next").unwrap_or_default();
    let next = local_path(&next);
    if let Some(role) = v.role() {
        return v.see(next.unwrap_or(home(role)));
    }
    let next = next.unwrap_or_default();
    match waits::outside(issuer.begin(browser(v, headers), next, v.lang(), registers)).await {
        Ok(url) => leave(v, v.t("Sign in"), v.t("We are taking you to the sign-in service."), &url),
        Err(failure) => failed(v, failure, next, None),
    }
}

pub async fn callback(v: Visit, headers: HeaderMap) -> Answer {
    let issuer = v.frame.issuer();
    let issuer =
        issuer.ok_or_else(|| Problem::new(StatusCode::NOT_FOUND, "route.not_found", ""))?;
    let attempt = v.param("state").and_then(|state| issuer.attempt(browser(&v, &headers), &state));
    let next = attempt.as_ref().and_then(|it| local_path(&it.next));
    let failure = match Box::pin(finish(&v, issuer, attempt.as_ref(), next)).await {
        Ok(answer) => return answer,
        Err(failure) => failure,
    };
    if let (Failure::Expired, Some(role)) = (failure, v.role()) {
        // The back button has brought a used code.
        return v.see(next.unwrap_or(home(role)));
    }
    // Until they sign out there, the issuer would send the same person back at once.
    let sign_out = match failure {
        Failure::NoRole => waits::outside(Box::pin(issuer.end(None))).await.ok().flatten(),
        _ => None,
    };
    failed(&v, failure, next.unwrap_or_default(), sign_out.as_deref())
}

async fn finish(
    v: &Visit,
    issuer: SignIn<'_>,
    attempt: Option<&Attempt>,
    next: Option<&str>,
) -> Result<Answer, Failure> {
    if let Some(error) = v.param("error") {
        return Err(Failure::of_callback(&error, attempt));
    }
    let (attempt, code) = attempt.zip(v.param("code")).ok_or(Failure::Expired)?;
    let (principal, session) = waits::outside(Box::pin(issuer.finish(attempt, &code))).await?;
    let mut answer = v.see(next.unwrap_or(home(principal.role)));
    if let Ok(reply) = &mut answer {
        v.frame.keep_issuer_session(&session, reply.headers_mut())?;
    }
    Ok(answer)
}

/// The browser is signed out here whatever the issuer does.
pub async fn sign_out(v: &Visit, issuer: SignIn<'_>) -> Answer {
    let ended = waits::outside(issuer.end(v.issuer_session.as_deref())).await;
    let notice = v.t("You have signed out.");
    let mut reply = match ended {
        Ok(Some(url)) => {
            let text = v.t("We are signing you out of the sign-in service too.");
            v.with_notice(leave(&v.as_nobody(), v.t("Sign out"), text, &url)?, notice)
        }
        Ok(None) => v.done("/", notice)?,
        Err(_) => v.done(
            "/",
            v.t("You have signed out here. The sign-in service does not answer, and may still know you."),
        )?,
    };
    v.frame.remove_issuer_session(reply.headers_mut());
    Ok(v.signed_out(reply))
}

/// What an attempt is bound to. It stays the same when another tab signs in meanwhile.
fn browser<'a>(v: &'a Visit, headers: &'a HeaderMap) -> &'a str {
    v.frame.jar.get(headers, Cookie::Browser).filter(|it| !it.is_empty()).unwrap_or(&v.secret)
}

fn leave(v: &Visit, title: &str, text: &str, url: &str) -> Answer {
    let mut reply = v.render(&Page { v, title, text, href: url, label: v.t("Continue") })?;
    let refresh =
        HeaderValue::try_from(format!("0; url={url}")).map_err(|_| Problem::internal())?;
    reply.headers_mut().insert(header::REFRESH, refresh);
    reply.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    Ok(reply)
}

fn failed(v: &Visit, failure: Failure, next: &str, sign_out: Option<&str>) -> Answer {
    let (status, text) = match failure {
        Failure::Expired => (
            StatusCode::BAD_REQUEST,
            v.t("This sign-in has expired, or began in another browser. Allow cookies, and try again."),
        ),
        Failure::Denied => (StatusCode::FORBIDDEN, v.t("The sign-in was cancelled or refused.")),
        Failure::NoRole => (
            StatusCode::FORBIDDEN,
            v.t("Your account has no role or no organisation here yet. Contact the marketplace."),
        ),
        Failure::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, v.issuer_is_down()),
        Failure::Misconfigured => (
            StatusCode::SERVICE_UNAVAILABLE,
            v.t("Signing in is not set up correctly on this site. Contact the marketplace."),
        ),
    };
    let again = format!("/login?next={}", encoded(next));
    let (href, label) = match sign_out {
        Some(url) => (url, v.t("Sign out")),
        None => (again.as_str(), v.t("Try again")),
    };
    let mut reply = v.render(&Page { v, title: v.t("That did not work"), text, href, label })?;
    *reply.status_mut() = status;
    if status == StatusCode::SERVICE_UNAVAILABLE {
        reply.headers_mut().insert(header::RETRY_AFTER, FETCH_PAUSE_S.into());
    }
    Ok(reply)
}

impl Visit {
    /// Whether people sign in at an external issuer, and so have no account here.
    pub fn uses_issuer(&self) -> bool {
        self.frame.issuer().is_some()
    }

    /// The reply to a form whose session has ended. Signing in leads back to `page`.
    pub(crate) fn sign_in_again(&self, page: &str) -> Answer {
        let v = &self.as_nobody();
        let href = format!("/login?next={}", encoded(local_path(page).unwrap_or_default()));
        let (title, text) =
            (v.t("That did not work"), v.t("Your session has ended. Sign in again."));
        let mut reply = v.render(&Page { v, title, text, href: &href, label: v.t("Sign in") })?;
        *reply.status_mut() = StatusCode::UNPROCESSABLE_ENTITY;
        Ok(reply)
    }

    pub(crate) fn issuer_is_down(&self) -> &'static str {
        self.t("The sign-in service does not answer. Try again in a moment.")
    }
}
