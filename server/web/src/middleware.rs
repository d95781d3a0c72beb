//! What happens around every page: who is visiting, whether a form is theirs, and where an error is
//! shown.
//!
//! **Invariant:** an action runs only with a token that was made for this browser, and in a cluster
//! only on a state that a leader has confirmed. Unsubscribing takes a mail's token instead.

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use axum::body::Body;
use axum::extract::{Request, State};
use axum::middleware::Next;
use holdfast_api_types::problem::Unrendered;
use holdfast_http::limits::FRESH_WAIT;
use holdfast_http::pages::within_rate;
use holdfast_http::state::AppState;
use holdfast_marketplace::waits;
use http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header};
use parking_lot::Mutex;
use tokio::sync::{Mutex as Turn, OwnedMutexGuard};
use tower::ServiceExt;

use crate::Settings;
use crate::context::{User, local_path};
use crate::cookies::{Cookie, Jar};
use crate::guest::booking::unsubscribe;
use crate::limits::{COOKIE_S_KEPT, WRITE_S_REMEMBERED};
use crate::prelude::*;
use crate::settings::is_host;

/// What all pages share.
pub struct SiteState {
    pub state: AppState,
    pub settings: Settings,
    pub jar: Jar,
    /// The content security policy.
    policy: HeaderValue,
    /// The pages without this middleware.
    pages: axum::Router,
    /// The forms that are being handled, by their key.
    posting: Mutex<HashMap<u128, Weak<Turn<()>>>>,
}

pub async fn around(State(site): State<Arc<SiteState>>, request: Request, next: Next) -> Response {
    let is_action = request.method() == Method::POST;
    let user = Box::pin(site.current_user(request.headers(), is_action)).await;
    let has_ended =
        matches!(user, Ok(None)) && site.jar.get(request.headers(), Cookie::Session).is_some();
    let outside = Box::pin(site.resume_issuer_session(request.headers())).await;
    let user = user.map(|own| own.or_else(|| outside.user.clone()));
    let known = user.as_ref().ok().cloned().flatten();
    let ctx =
        PageContext::new(&site, request.uri(), request.headers(), known, outside.session.clone());
    let admitted = user.and_then(|user| {
        user.map_or(Ok(()), |user| within_rate(&request, &user.principal, &site.state))
    });
    let mut response = match admitted {
        Err(problem) => ctx.refusal(problem),
        Ok(()) if is_action && ctx.path() != unsubscribe::PATH => {
            Box::pin(site.act(&ctx, request, next)).await
        }
        Ok(()) => {
            let mut request = request;
            request.extensions_mut().insert(ctx.clone());
            let mut response = next.run(request).await;
            match response.extensions_mut().remove() {
                Some(Unrendered(problem)) => ctx.refusal(problem),
                None => response,
            }
        }
    };
    // Otherwise every later page would ask the leader about it. An action may have begun a new one.
    if has_ended && !is_action {
        site.jar.remove(response.headers_mut(), Cookie::Session);
    }
    site.update_issuer_session(&outside, response.headers_mut());
    site.finish(&ctx, &mut response);
    response
}

impl SiteState {
    pub fn new(state: AppState, settings: Settings, pages: Router) -> Self {
        let has_tls = state.settings.transport.tls.is_some();
        let is_secure = settings.url.as_ref().map_or(has_tls, |url| url.starts_with("https:"));
        let pages = pages.with_state(state.clone());
        let policy = policy(state.settings.media_url.as_deref());
        Self { state, settings, jar: Jar { is_secure }, policy, pages, posting: Mutex::default() }
    }

    /// The page for a problem outside the pages, such as an unknown path or overload.
    pub fn refusal(self: &Arc<Self>, uri: &Uri, headers: &HeaderMap, problem: Problem) -> Response {
        let outside = self.issuer_session(headers);
        let user = self.user(headers).ok().flatten().or(outside.user);
        let ctx = PageContext::new(self, uri, headers, user, outside.session);
        let mut response = ctx.refusal(problem);
        self.finish(&ctx, &mut response);
        response
    }

    /// The user, after what this node may lack: the browser's last write, a new session, or its end.
    async fn current_user(
        &self,
        headers: &HeaderMap,
        is_action: bool,
    ) -> Result<Option<User>, Problem> {
        let node = self.state.node();
        if !node.in_cluster() {
            return self.user(headers);
        }
        if let Some(index) = self.jar.get(headers, Cookie::Written).and_then(|it| it.parse().ok()) {
            // Anybody can name a position that never comes, so the wait must not occupy a place.
            let freshness = node.freshness();
            if !waits::outside(waits::in_turn(freshness.wait_applied(index, FRESH_WAIT))).await {
                return Err(Problem::behind());
            }
        }
        if !is_action {
            let own = self.user(headers)?;
            let outside = self.issuer_session(headers);
            match own.as_ref().or(outside.user.as_ref()) {
                Some(user) if !self.state.accounts.is_behind_for(&user.principal) => {
                    return Ok(own);
                }
                None if outside.session.is_none()
                    && self.jar.get(headers, Cookie::Session).is_none() =>
                {
                    return Ok(None);
                }
                _ => {}
            }
        }
        self.state.app.confirmed().await?;
        self.user(headers)
    }

    fn user(&self, headers: &HeaderMap) -> Result<Option<User>, Problem> {
        let token = self.jar.get(headers, Cookie::Session);
        let Some(token) = token.filter(|_| self.state.outside_issuer.as_ref().is_none()) else {
            return Ok(None);
        };
        let resumed = self.state.accounts.resume(token)?;
        Ok(resumed.map(|(principal, account)| User {
            principal: Arc::new(principal),
            is_verified: self.state.ownership(account.user.id).is_ok_and(|it| it.is_proved()),
            name: account.profile.name,
            email: account.profile.email,
        }))
    }

    async fn act(&self, ctx: &PageContext, request: Request, next: Next) -> Response {
        let (head, body) = request.into_parts();
        let form = match Form::read(ctx, Request::from_parts(head.clone(), body)).await {
            Ok(form) => form,
            Err(problem) => return ctx.refusal(problem),
        };
        let fetch_site = head.headers.get("sec-fetch-site").map(HeaderValue::as_bytes);
        let is_foreign = fetch_site.is_some_and(|site| site != b"same-origin" && site != b"none");
        if is_foreign || !form.is_genuine() {
            if !is_foreign && ctx.uses_issuer() && !ctx.can_sign_out() {
                return ctx.sign_in_again(form.page()).into_response();
            }
            // Nothing that was sent is shown: it may be another site's.
            let detail =
                ctx.t("This form has expired. Open the page again, and allow its cookies.");
            return ctx.refusal_leading_to(ctx.own_problem(detail), form.page());
        }
        // The second of two clicks waits for the first, and then gets its stored answer.
        let _turn = waits::outside(self.turn(form.nonce())).await;
        let mut request = Request::from_parts(head, Body::empty());
        request.extensions_mut().insert(ctx.clone());
        request.extensions_mut().insert(form.clone());
        let mut response = next.run(request).await;
        if let Some(Unrendered(problem)) = response.extensions_mut().remove() {
            response = Box::pin(self.show_again(ctx, form, problem)).await;
        }
        if self.state.node().in_cluster() {
            let index = self.state.reader().applied_index().to_string();
            self.jar.set(response.headers_mut(), Cookie::Written, &index, WRITE_S_REMEMBERED);
        }
        response
    }

    /// Waits until no other request of this node has the same key.
    pub async fn turn(&self, key: u128) -> OwnedMutexGuard<()> {
        let turn = {
            let mut posting = self.posting.lock();
            posting.retain(|_, turn| turn.strong_count() > 0);
            let turn = posting.get(&key).and_then(Weak::upgrade).unwrap_or_default();
            posting.insert(key, Arc::downgrade(&turn));
            turn
        };
        turn.lock_owned().await
    }

    /// The page that the form was on, with what was typed and what is wrong with it.
    async fn show_again(&self, ctx: &PageContext, form: Form, problem: Problem) -> Response {
        let page = form.page().to_owned();
        let uri = local_path(&page).and_then(|page| page.parse::<Uri>().ok());
        let Some(uri) = uri.filter(|_| problem.code != "auth.missing") else {
            return ctx.refusal_leading_to(problem, &page);
        };
        let mut request = Request::new(Body::empty());
        request.extensions_mut().insert(ctx.failed(uri.clone(), Some(form), problem.clone()));
        *request.uri_mut() = uri;
        let Ok(response) = self.pages.clone().oneshot(request).await;
        let is_shown = response.status() == problem.status
            && response.extensions().get::<Unrendered>().is_none()
            && response.headers().contains_key(header::CONTENT_LANGUAGE);
        if is_shown { response } else { ctx.refusal_leading_to(problem, &page) }
    }

    fn finish(&self, ctx: &PageContext, response: &mut Response) {
        let is_page = response.status() != StatusCode::SEE_OTHER;
        let headers = response.headers_mut();
        headers.entry(header::CONTENT_SECURITY_POLICY).or_insert_with(|| self.policy.clone());
        // Browsers may keep a page for their history, so that its forms keep their keys.
        for (name, value) in [
            (header::X_FRAME_OPTIONS, "DENY"),
            (header::REFERRER_POLICY, "same-origin"),
            (header::CACHE_CONTROL, "private, no-cache"),
        ] {
            headers.entry(name).or_insert(HeaderValue::from_static(value));
        }
        for (cookie, value) in &ctx.cookies {
            self.jar.set(headers, *cookie, value, COOKIE_S_KEPT);
        }
        if is_page && ctx.notice.is_some() {
            self.jar.remove(headers, Cookie::Notice);
        }
    }
}

/// Scripts, styles and fonts come from this server alone. Photos may come from the CDN at `media_url`.
fn policy(media_url: Option<&str>) -> HeaderValue {
    let cdn = media_url.and_then(|url| {
        let url: Uri = url.parse().ok()?;
        Some(format!(" {}://{}", url.scheme()?, url.authority().filter(|it| is_host(it.as_str()))?))
    });
    let policy = format!(
        "default-src 'self'; img-src 'self' data:{}; object-src 'none'; base-uri 'none'; \
         form-action 'self'; frame-ancestors 'none'",
        cdn.unwrap_or_default()
    );
    HeaderValue::try_from(policy).unwrap_or(HeaderValue::from_static("default-src 'none'"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn photos_may_come_from_the_configured_origin_and_no_other() {
        for (url, allowed) in [(None, ""), (Some("http://cdn.lan:81/a/b"), " http://cdn.lan:81")] {
            let wanted = format!("img-src 'self' data:{allowed};");
            assert!(policy(url).to_str().unwrap().contains(&wanted), "{url:?}");
        }
    }
}
