//! Signing a browser in and out: the authorization code flow with PKCE (ADR 0062).
//!
//! A node remembers nothing. An attempt travels encrypted in `state`, and a session in the browser.
//! **Invariant:** a code counts only in the browser that began its attempt, and a session's
//! principal is always that of a token which the API would accept.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use holdfast_api_types::principal::Role;
use ring::digest::{SHA256, digest};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::accounts::oidc::endpoints::Endpoints;
use crate::accounts::oidc::grant::{self, Tokens};
use crate::accounts::oidc::limits::{RETURN_PATH_BYTES_MAX, SIGN_IN_S_MAX};
use crate::accounts::oidc::settings::Client;
use crate::accounts::oidc::{Issuer, Person, Refused, Token};
use crate::seal::Sealer;
use crate::{clock, random};

/// Where the issuer sends the browser back to.
pub const CALLBACK_PATH: &str = "/sign-in/callback";

/// The client of one site at its issuer.
#[derive(Clone, Copy)]
pub struct SignIn<'a> {
    issuer: &'a Issuer,
    client: &'a Client,
    sealer: &'a Sealer,
    /// The scheme and host of the pages.
    site: &'a str,
}

/// Why somebody is not signed in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Failure {
    /// The attempt, its code or the session is over, used, or another browser's.
    Expired,
    /// The person or the issuer has said no.
    Denied,
    /// The person has no role here, or is a partner without an organisation.
    NoRole,
    /// The issuer does not answer. A session may still be valid.
    Unavailable,
    /// The issuer and the settings do not fit. The log says how.
    Misconfigured,
}

/// A sign-in that has begun.
#[derive(Serialize, Deserialize)]
pub struct Attempt {
    /// The page that the person wanted; empty if none.
    pub next: String,
    verifier: String,
    nonce: String,
    began_s: u64,
}

/// What a browser keeps, encrypted.
#[derive(Clone, Serialize, Deserialize)]
pub struct Session {
    /// Random, and the same after a renewal.
    pub id: String,
    /// The access token if the API accepts it, and otherwise the ID token.
    pub token: String,
    is_id_token: bool,
    refresh_token: Option<String>,
    /// From the ID token, like `email`. They only fill in forms, and prove nothing.
    pub name: Option<String>,
    pub email: Option<String>,
}

impl Failure {
    /// Logs the cause.
    pub fn misconfigured(cause: &str) -> Self {
        tracing::warn!(
            cause,
            "a sign-in on the pages has failed, and others probably will. Compare [identity] and \
             pages.url with the client's settings at the issuer"
        );
        Self::Misconfigured
    }

    /// Of the parameter `error` of a callback. Anybody can send one, so only that of a genuine
    /// attempt is logged.
    pub fn of_callback(error: &str, attempt: Option<&Attempt>) -> Self {
        match error {
            "server_error" | "temporarily_unavailable" => Self::Unavailable,
            "invalid_request"
            | "invalid_scope"
            | "unauthorized_client"
            | "unsupported_response_type"
                if attempt.is_some() =>
            {
                Self::misconfigured(error)
            }
            _ => Self::Denied,
        }
    }

    fn of_token(refused: Refused) -> Self {
        match refused {
            Refused::Unavailable => Self::Unavailable,
            Refused::NoRole | Refused::NoOrganisation => Self::NoRole,
            other => Self::misconfigured(&other.to_string()),
        }
    }
}

impl Attempt {
    fn new(next: &str, now_s: u64) -> Self {
        let next = if next.len() <= RETURN_PATH_BYTES_MAX { next } else { "" };
        Self { next: next.to_owned(), verifier: secret(), nonce: secret(), began_s: now_s }
    }

    fn has_expired(&self, now_s: u64) -> bool {
        now_s.saturating_sub(self.began_s) > SIGN_IN_S_MAX
    }
}

impl<'a> SignIn<'a> {
    /// `None` without `identity.client_id`.
    pub fn new(issuer: &'a Issuer, sealer: &'a Sealer, site: &'a str) -> Option<Self> {
        Some(Self { issuer, client: issuer.settings().client.as_ref()?, sealer, site })
    }

    /// The address of the issuer's page. `browser` is a secret that only this browser sends.
    pub async fn begin(
        self,
        browser: &str,
        next: &str,
        language: &str,
        registers: bool,
    ) -> Result<String, Failure> {
        let endpoints = self.endpoints().await?;
        let attempt = Attempt::new(next, clock::wall_clock_s());
        let mut url = endpoints.authorization.clone();
        url.query_pairs_mut()
            .append_pair("response_type", "code")
            .append_pair("client_id", &self.client.id)
            .append_pair("redirect_uri", &self.redirect_uri())
            .append_pair("scope", &self.client.scopes.join(" "))
            .append_pair("state", &self.seal(&format!("attempt {browser}"), &attempt))
            .append_pair("nonce", &attempt.nonce)
            .append_pair("code_challenge", &challenge(&attempt.verifier))
            .append_pair("code_challenge_method", "S256")
            .append_pair("ui_locales", language);
        if registers && endpoints.can_register {
            url.query_pairs_mut().append_pair("prompt", "create");
        }
        Ok(url.into())
    }

    /// The attempt in a callback's `state`, if this browser began it. It may have expired.
    pub fn attempt(self, browser: &str, state: &str) -> Option<Attempt> {
        self.open(&format!("attempt {browser}"), state)
    }

    /// Exchanges a callback's code.
    pub async fn finish(self, attempt: &Attempt, code: &str) -> Result<(Person, Session), Failure> {
        if attempt.has_expired(clock::wall_clock_s()) {
            return Err(Failure::Expired);
        }
        let endpoints = self.endpoints().await?;
        let redirect_uri = self.redirect_uri();
        let fields = [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", redirect_uri.as_str()),
            ("code_verifier", attempt.verifier.as_str()),
        ];
        let tokens = grant::tokens(self.client, &endpoints.token, &fields).await?;
        let id_token = tokens.id_token.as_deref().and_then(Token::parse);
        let id_token = id_token.ok_or_else(|| Failure::misconfigured("there is no ID token"))?;
        let claims = self.issuer.claims(&id_token).await.map_err(Failure::of_token)?;
        claims
            .check_id_token(self.issuer.settings(), &self.client.id, clock::wall_clock_s())
            .map_err(Failure::of_token)?;
        if claims.name("nonce") != Some(attempt.nonce.as_str()) {
            return Err(Failure::Expired);
        }
        let (person, token) = self.accepted(&tokens).await?;
        let session = Session {
            id: secret(),
            is_id_token: token != tokens.access_token,
            token,
            refresh_token: tokens.refresh_token.clone(),
            name: claims.name("name").map(str::to_owned),
            email: claims.name("email").map(str::to_owned),
        };
        Ok((Person { profile: claims.profile(), ..person }, session))
    }

    /// The person of a session, and the renewed session if its token no longer counted.
    pub async fn resume(self, session: &Session) -> Result<(Person, Option<Session>), Failure> {
        match self.verify(&session.token).await {
            Ok(person) => return Ok((person, None)),
            Err(Refused::Unavailable) => return Err(Failure::Unavailable),
            Err(_) => {}
        }
        let refresh_token = session.refresh_token.as_deref().ok_or(Failure::Expired)?;
        let endpoints = self.endpoints().await?;
        let fields = [("grant_type", "refresh_token"), ("refresh_token", refresh_token)];
        let tokens = grant::tokens(self.client, &endpoints.token, &fields).await?;
        // An issuer need not renew ID tokens.
        if session.is_id_token && tokens.id_token.is_none() {
            return Err(Failure::Expired);
        }
        let (person, token) = self.accepted(&tokens).await?;
        let renewed = Session {
            is_id_token: token != tokens.access_token,
            token,
            // Only an issuer that rotates refresh tokens sends one.
            refresh_token: tokens.refresh_token.or_else(|| session.refresh_token.clone()),
            ..session.clone()
        };
        Ok((person, Some(renewed)))
    }

    /// Revokes the session's refresh token, and returns the address that signs the browser out at
    /// the issuer, if it has one.
    pub async fn end(self, session: Option<&Session>) -> Result<Option<String>, Failure> {
        let endpoints = self.endpoints().await?;
        if let Some(url) = &endpoints.revocation
            && let Some(token) = session.and_then(|it| it.refresh_token.as_deref())
        {
            grant::revoke(self.client, url, token).await;
        }
        let Some(mut url) = endpoints.end_session.clone() else { return Ok(None) };
        let home = format!("{}/", self.site);
        url.query_pairs_mut()
            .append_pair("client_id", &self.client.id)
            .append_pair("post_logout_redirect_uri", &home)
            // Cognito's name for the same.
            .append_pair("logout_uri", &home);
        if let Some(session) = session.filter(|it| it.is_id_token) {
            url.query_pairs_mut().append_pair("id_token_hint", &session.token);
        }
        Ok(Some(url.into()))
    }

    /// The text for the browser's cookies.
    pub fn seal_session(self, session: &Session) -> String {
        self.seal("session", session)
    }

    pub fn open_session(self, sealed: &str) -> Option<Session> {
        self.open("session", sealed)
    }

    /// The first of the access token and the ID token that the API accepts.
    async fn accepted(self, tokens: &Tokens) -> Result<(Person, String), Failure> {
        let first = match self.verify(&tokens.access_token).await {
            Ok(person) => return Ok((person, tokens.access_token.clone())),
            Err(refused) => refused,
        };
        let Some(id_token) = &tokens.id_token else { return Err(Failure::of_token(first)) };
        match self.verify(id_token).await {
            Ok(person) => Ok((person, id_token.clone())),
            // The settings ask for access tokens, so the first refusal is the one that matters.
            Err(Refused::Use | Refused::Audience) => Err(Failure::of_token(first)),
            Err(refused) => Err(Failure::of_token(refused)),
        }
    }

    async fn verify(self, token: &str) -> Result<Person, Refused> {
        let token = Token::parse(token).ok_or(Refused::Invalid)?;
        let person = self.issuer.verify_or_fetch(&token).await?;
        // An agent has no role on the pages.
        if person.principal.role == Role::Agent { Err(Refused::NoRole) } else { Ok(person) }
    }

    async fn endpoints(self) -> Result<Arc<Endpoints>, Failure> {
        let found = self.issuer.endpoints().get(&self.client.discovery, self.issuer.settings());
        found.await.ok_or(Failure::Unavailable)
    }

    fn redirect_uri(self) -> String {
        format!("{}{CALLBACK_PATH}", self.site)
    }

    fn seal(self, purpose: &str, value: &impl Serialize) -> String {
        // Texts and numbers always serialise.
        let plain = serde_json::to_vec(value).unwrap_or_default();
        URL_SAFE_NO_PAD.encode(self.sealer.seal_for_browser(&self.context(purpose), &plain))
    }

    fn open<T: DeserializeOwned>(self, purpose: &str, sealed: &str) -> Option<T> {
        let sealed = URL_SAFE_NO_PAD.decode(sealed).ok()?;
        let plain = self.sealer.open_from_browser(&self.context(purpose), &sealed).ok()?;
        serde_json::from_slice(&plain).ok()
    }

    /// After a change of the settings, one issuer's tokens are never sent to another.
    fn context(self, purpose: &str) -> String {
        format!("{}\n{}\n{purpose}", self.issuer.settings().issuer, self.client.id)
    }
}

/// 256 random bits, in the 43 characters that RFC 7636 asks of a verifier.
fn secret() -> String {
    let mut bytes = [0u8; 32];
    random::fill(&mut bytes);
    URL_SAFE_NO_PAD.encode(bytes)
}

fn challenge(verifier: &str) -> String {
    URL_SAFE_NO_PAD.encode(digest(&SHA256, verifier.as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_challenge_is_that_of_the_example_in_rfc_7636() {
        assert_eq!(
            challenge("dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk"),
            "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM"
        );
    }

    #[test]
    fn an_attempt_keeps_its_time_and_its_page_up_to_their_limits() {
        let attempt = Attempt::new(&"/".repeat(RETURN_PATH_BYTES_MAX), 100);
        assert_eq!(attempt.next.len(), RETURN_PATH_BYTES_MAX);
        assert!(!attempt.has_expired(100 + SIGN_IN_S_MAX));
        assert!(attempt.has_expired(101 + SIGN_IN_S_MAX));
        assert_eq!(Attempt::new(&"/".repeat(RETURN_PATH_BYTES_MAX + 1), 100).next, "");
    }
}
