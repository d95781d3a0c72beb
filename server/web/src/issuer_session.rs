//! The session of somebody who has signed in at the external issuer: its cookies, and its user.
//!
//! `holdfast_marketplace::accounts::oidc::sign_in` has the protocol. **Invariant:** an issuer that does not answer ends no
//! session.

use std::sync::Arc;

use holdfast_api_types::principal::Role;
use holdfast_marketplace::accounts::oidc::Person;
use holdfast_marketplace::accounts::oidc::sign_in::{Failure, Session, SignIn};
use holdfast_marketplace::waits;
use http::{HeaderMap, header};

use crate::context::User;
use crate::cookies::{Cookie, TOKEN_PARTS};
use crate::limits::{COOKIE_PART_BYTES_MAX, ISSUER_SESSION_S_KEPT};
use crate::middleware::SiteState;

/// What a request's cookies say.
#[derive(Default)]
pub struct Resumed {
    pub session: Option<Arc<Session>>,
    /// With a session, `None` means that it cannot be renewed at the moment.
    pub user: Option<User>,
    /// Whether the session was renewed or has ended, so that its cookies must change.
    has_changed: bool,
}

impl SiteState {
    /// A locked account ends its session.
    fn resumed(&self, person: &Person, session: Arc<Session>, has_changed: bool) -> Resumed {
        let Ok(principal) = self.state.accounts.principal_of(person) else {
            return Resumed { has_changed: true, ..Resumed::default() };
        };
        let user = User {
            is_verified: principal.account().is_some(),
            principal,
            name: session.name.clone(),
            email: session.email.clone().unwrap_or_default(),
        };
        Resumed { session: Some(session), user: Some(user), has_changed }
    }

    /// `None` unless people sign in at an external issuer.
    pub fn issuer(&self) -> Option<SignIn<'_>> {
        let issuer = self.state.outside_issuer.as_ref()?.issuer();
        SignIn::new(issuer, self.state.sealer(), self.settings.url.as_deref()?)
    }

    /// The session, as far as it is known without asking the issuer.
    pub fn issuer_session(&self, headers: &HeaderMap) -> Resumed {
        let Some(issuer) = self.issuer() else { return Resumed::default() };
        let sealed: String =
            TOKEN_PARTS.into_iter().map_while(|part| self.jar.get(headers, part)).collect();
        let Some(session) = issuer.open_session(&sealed) else {
            return Resumed { has_changed: !sealed.is_empty(), ..Resumed::default() };
        };
        let verified = self.state.outside_issuer.as_ref().and_then(|it| it.verify(&session.token));
        match verified.and_then(Result::ok).filter(|it| it.principal.role != Role::Agent) {
            Some(person) => self.resumed(&person, Arc::new(session), false),
            None => Resumed { session: Some(Arc::new(session)), ..Resumed::default() },
        }
    }

    /// The same, renewed if its token has expired.
    pub async fn resume_issuer_session(&self, headers: &HeaderMap) -> Resumed {
        let known = self.issuer_session(headers);
        let (Some(issuer), Some(session), None) =
            (self.issuer(), known.session.clone(), &known.user)
        else {
            return known;
        };
        let resumed = waits::outside(Box::pin(issuer.resume(&session))).await;
        match resumed {
            Ok((person, renewed)) => {
                // The new token may have another role. If that is not stored, the next one tries again.
                let _ = Box::pin(self.state.accounts.enrol(&person)).await;
                let has_changed = renewed.is_some();
                self.resumed(&person, renewed.map_or(session, Arc::new), has_changed)
            }
            Err(Failure::Unavailable) => known,
            Err(_) => Resumed { has_changed: true, ..Resumed::default() },
        }
    }

    /// Passes a renewal or an end on to the browser, unless the page itself has signed in or out.
    pub fn update_issuer_session(&self, resumed: &Resumed, reply: &mut HeaderMap) {
        if !resumed.has_changed || self.jar.is_set(reply, Cookie::Tokens1) {
            return;
        }
        let kept = resumed.session.as_ref().map(|session| self.keep_issuer_session(session, reply));
        if kept != Some(Ok(())) {
            self.remove_issuer_session(reply);
        }
        // No shared cache may keep these cookies. Without the header, a reply becomes private.
        if reply.get(header::CACHE_CONTROL).is_some_and(|it| it != "no-store") {
            reply.remove(header::CACHE_CONTROL);
        }
    }

    /// Cognito's tokens together are larger than a cookie may be, so a session has several.
    pub fn keep_issuer_session(
        &self,
        session: &Session,
        reply: &mut HeaderMap,
    ) -> Result<(), Failure> {
        let sealed = self.issuer().map(|issuer| issuer.seal_session(session)).unwrap_or_default();
        let parts = split(&sealed).ok_or_else(|| {
            Failure::misconfigured("the tokens are too large for cookies; they need fewer claims")
        })?;
        for (cookie, part) in TOKEN_PARTS.into_iter().zip(parts) {
            let kept_s = if part.is_empty() { 0 } else { ISSUER_SESSION_S_KEPT };
            self.jar.set(reply, cookie, part, kept_s);
        }
        Ok(())
    }

    pub fn remove_issuer_session(&self, reply: &mut HeaderMap) {
        for cookie in TOKEN_PARTS {
            self.jar.remove(reply, cookie);
        }
    }
}

/// The value of each cookie; the last ones may be empty. `None` if the text is too long.
fn split(sealed: &str) -> Option<[&str; 3]> {
    let (first, rest) = sealed.split_at_checked(COOKIE_PART_BYTES_MAX).unwrap_or((sealed, ""));
    let (second, third) = rest.split_at_checked(COOKIE_PART_BYTES_MAX).unwrap_or((rest, ""));
    (third.len() <= COOKIE_PART_BYTES_MAX).then_some([first, second, third])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_session_fills_three_cookies_and_no_more() {
        let full = "a".repeat(3 * COOKIE_PART_BYTES_MAX);
        assert_eq!(split(&full).unwrap().map(str::len), [COOKIE_PART_BYTES_MAX; 3]);
        assert_eq!(split("abc"), Some(["abc", "", ""]));
        assert_eq!(split(&format!("{full}a")), None);
    }
}
