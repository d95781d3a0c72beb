//! The section `[identity]` of the configuration, as written and as checked.
//!
//! **Invariant:** keys are fetched over HTTPS, or from this machine.

use std::net::IpAddr;
use std::time::Duration;

use holdfast_api_types::account::check_email;
use holdfast_api_types::check::Check;
use holdfast_api_types::secret::Secret;
use reqwest::Url;
use serde::Deserialize;

use crate::accounts::oidc::limits::{
    FETCH_PAUSE_S, LEEWAY_S_DEFAULT, LEEWAY_S_MAX, REFRESH_S_DEFAULT, REFRESH_S_MAX,
};
use crate::policy::AccountRole;

/// An external issuer, and how its tokens are read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    /// What `iss` must be, byte for byte.
    pub issuer: String,
    pub source: Source,
    pub algorithms: Vec<Algorithm>,
    /// `audience_claim` must name one of these.
    pub audiences: Vec<String>,
    pub audience_claim: String,
    /// What the claim of this name must be; `None` if it is ignored.
    pub token_use: Option<String>,
    pub role_claim: String,
    pub roles: Roles,
    /// Whether a subject without any of the groups in `roles` is a guest.
    pub everyone_is_guest: bool,
    /// `None`: each partner subject is an organisation of its own.
    pub organisation_claim: Option<String>,
    pub leeway_s: u32,
    /// The time between regular fetches.
    pub refresh: Duration,
    /// The time without a fetch after one that failed or that a token caused.
    pub pause: Duration,
    /// `None`: nobody can sign in on the pages.
    pub client: Option<Client>,
}

/// The pages, as the issuer knows them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Client {
    pub id: String,
    /// `None` for a public client.
    pub secret: Option<Secret>,
    pub scopes: Vec<String>,
    /// The document that names the issuer's endpoints.
    pub discovery: Url,
}

/// Where the keys are.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Source {
    /// The discovery document, which names the key set.
    Discovery(Url),
    KeySet(Url),
}

/// A supported signature algorithm (RFC 7518).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum Algorithm {
    Rs256,
    Es256,
}

impl Algorithm {
    pub fn name(self) -> &'static str {
        match self {
            Self::Rs256 => "RS256",
            Self::Es256 => "ES256",
        }
    }
}

/// The issuer's group for each role. Nobody gets a role that has none.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Roles {
    pub guest: Option<String>,
    pub partner: Option<String>,
    pub admin: Option<String>,
    pub agent: Option<String>,
}

impl Default for Roles {
    fn default() -> Self {
        let [guest, partner, admin] = ["guest", "partner", "admin"].map(|it| Some(it.to_owned()));
        // A group that happens to be called `agent` gives no role unless it is named.
        Self { guest, partner, admin, agent: None }
    }
}

/// The keys of the section; docs/operating/external-issuer.md describes them.
#[derive(Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct File {
    mode: Mode,
    pub require_second_factor: Vec<AccountRole>,
    pub first_admin: Option<String>,
    issuer: Option<String>,
    jwks_url: Option<String>,
    algorithms: Option<Vec<Algorithm>>,
    audience: Option<Audience>,
    audience_claim: Option<String>,
    token_use: Option<String>,
    role_claim: Option<String>,
    roles: Option<Roles>,
    everyone_is_guest: bool,
    organisation_claim: Option<String>,
    leeway_s: Option<u32>,
    refresh_s: Option<u32>,
    client_id: Option<String>,
    client_secret: Option<Secret>,
    scopes: Option<Vec<String>>,
}

#[derive(Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Mode {
    #[default]
    Embedded,
    Oidc,
}

#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(untagged, expecting = "must be a text or a list of texts")]
enum Audience {
    One(String),
    Many(Vec<String>),
}

/// Why the section cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("[identity] has settings of an external issuer; add mode = \"oidc\", or remove them")]
    NotOidc,
    #[error("identity.{0} is missing or empty; mode \"oidc\" needs it")]
    Missing(&'static str),
    #[error("identity.{0} must be an https URL without a password; http is for this machine only")]
    Url(&'static str),
    #[error("identity.leeway_s is {0}; it must be at most {LEEWAY_S_MAX}")]
    Leeway(u32),
    #[error("identity.refresh_s is {0}; it must be {FETCH_PAUSE_S} to {REFRESH_S_MAX}")]
    Refresh(u32),
    #[error(
        "identity.client_id is not in identity.audience, so its tokens would be refused; add it there"
    )]
    ClientAudience,
    #[error("identity.{0} needs identity.client_id")]
    NoClient(&'static str),
    #[error("identity.scopes must be single words, and one of them \"openid\"")]
    Scopes,
    #[error(
        "identity.require_second_factor is for local accounts; require it at the issuer instead"
    )]
    SecondFactor,
    #[error("identity.first_admin must be an e-mail address")]
    FirstAdmin,
}

impl File {
    /// `None` for the embedded identity.
    pub fn check(self) -> Result<Option<Settings>, Error> {
        let is_address = |text| Check::one(|check| check_email(text, check)).is_ok();
        if self.first_admin.as_deref().is_some_and(|it| !is_address(it)) {
            return Err(Error::FirstAdmin);
        }
        if self.mode == Mode::Embedded {
            let others = Self { require_second_factor: Vec::new(), first_admin: None, ..self };
            return if others == Self::default() { Ok(None) } else { Err(Error::NotOidc) };
        }
        if !self.require_second_factor.is_empty() {
            return Err(Error::SecondFactor);
        }
        let issuer = self.issuer.filter(|it| !it.is_empty()).ok_or(Error::Missing("issuer"))?;
        let audiences = match self.audience {
            Some(Audience::One(one)) => vec![one],
            Some(Audience::Many(many)) => many,
            None => Vec::new(),
        };
        if audiences.is_empty() || audiences.iter().any(String::is_empty) {
            return Err(Error::Missing("audience"));
        }
        let algorithms =
            self.algorithms.unwrap_or_else(|| vec![Algorithm::Rs256, Algorithm::Es256]);
        if algorithms.is_empty() {
            return Err(Error::Missing("algorithms"));
        }
        let leeway_s = self.leeway_s.unwrap_or(LEEWAY_S_DEFAULT);
        if leeway_s > LEEWAY_S_MAX {
            return Err(Error::Leeway(leeway_s));
        }
        let refresh_s = self.refresh_s.unwrap_or(REFRESH_S_DEFAULT);
        if !(FETCH_PAUSE_S..=REFRESH_S_MAX).contains(&refresh_s) {
            return Err(Error::Refresh(refresh_s));
        }
        let client = match self.client_id {
            Some(id) if !audiences.contains(&id) => return Err(Error::ClientAudience),
            Some(id) => Some(Client {
                id,
                secret: self.client_secret.filter(|secret| !secret.0.is_empty()),
                scopes: scopes(self.scopes)?,
                discovery: discovery(&issuer)?,
            }),
            None if self.client_secret.is_some() => return Err(Error::NoClient("client_secret")),
            None if self.scopes.is_some() => return Err(Error::NoClient("scopes")),
            None => None,
        };
        let audience_claim = self.audience_claim.unwrap_or_else(|| "aud".to_owned());
        let of_cognito = || (audience_claim == "client_id").then(|| "access".to_owned());
        Ok(Some(Settings {
            source: Source::of(&issuer, self.jwks_url.as_deref())?,
            issuer,
            algorithms,
            audiences,
            token_use: self.token_use.or_else(of_cognito).filter(|it| it != "any"),
            audience_claim,
            role_claim: self.role_claim.unwrap_or_else(|| "cognito:groups".to_owned()),
            roles: self.roles.unwrap_or_default(),
            everyone_is_guest: self.everyone_is_guest,
            organisation_claim: self.organisation_claim,
            leeway_s,
            refresh: Duration::from_secs(refresh_s.into()),
            pause: Duration::from_secs(FETCH_PAUSE_S.into()),
            client,
        }))
    }
}

impl Source {
    fn of(issuer: &str, jwks_url: Option<&str>) -> Result<Self, Error> {
        if let Some(url) = jwks_url {
            return trusted(url).map(Self::KeySet).ok_or(Error::Url("jwks_url"));
        }
        discovery(issuer).map(Self::Discovery)
    }
}

fn discovery(issuer: &str) -> Result<Url, Error> {
    let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
    trusted(&url).ok_or(Error::Url("issuer"))
}

fn scopes(given: Option<Vec<String>>) -> Result<Vec<String>, Error> {
    let scopes = given.unwrap_or_else(|| ["openid", "email", "profile"].map(str::to_owned).into());
    let are_words = scopes.iter().all(|it| !it.is_empty() && !it.contains(char::is_whitespace));
    if are_words && scopes.iter().any(|it| it == "openid") {
        Ok(scopes)
    } else {
        Err(Error::Scopes)
    }
}

/// The URL, if nobody on the network can change what comes from it, and it may be logged.
pub(crate) fn trusted(text: &str) -> Option<Url> {
    let url = Url::parse(text).ok()?;
    let host = url.host_str()?.trim_matches(['[', ']']);
    let is_local = host == "localhost" || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
    let is_safe = url.scheme() == "https" || url.scheme() == "http" && is_local;
    (is_safe && url.password().is_none()).then_some(url)
}

#[cfg(test)]
pub(crate) mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// An object with `changes`; `null` removes a field.
    pub fn changed(mut object: Value, changes: &Value) -> Value {
        let fields = object.as_object_mut().unwrap();
        fields.extend(changes.as_object().unwrap().clone());
        fields.retain(|_, value| !value.is_null());
        object
    }

    pub fn checked(changes: &Value) -> Result<Option<Settings>, Error> {
        let least = json!({"mode": "oidc", "issuer": "https://id.test/", "audience": "app"});
        File::deserialize(changed(least, changes)).unwrap().check()
    }

    #[test]
    fn each_setting_is_accepted_at_its_bound_and_refused_by_name_past_it() {
        for (name, good, bad) in [
            ("mode", json!("oidc"), json!(null)),
            ("issuer", json!("http://localhost:9400"), json!("http://localhost.test")),
            ("issuer", json!("https://id.test"), json!(null)),
            ("jwks_url", json!("http://[::1]/keys"), json!("http://10.0.0.1/keys")),
            ("jwks_url", json!("https://id.test/keys"), json!("https://a:b@id.test/keys")),
            ("audience", json!(["a", "b"]), json!([])),
            ("audience", json!("a"), json!("")),
            ("client_id", json!("app"), json!("other")),
            ("algorithms", json!(["ES256"]), json!([])),
            ("leeway_s", json!(LEEWAY_S_MAX), json!(LEEWAY_S_MAX + 1)),
            ("refresh_s", json!(FETCH_PAUSE_S), json!(FETCH_PAUSE_S - 1)),
            ("refresh_s", json!(REFRESH_S_MAX), json!(REFRESH_S_MAX + 1)),
        ] {
            assert!(checked(&json!({name: good})).unwrap().is_some(), "{name}");
            let error = checked(&json!({name: bad})).unwrap_err().to_string();
            assert!(error.contains(name), "{error}");
        }
    }

    #[test]
    fn a_client_has_an_id_the_scope_openid_and_a_secret_that_is_not_printed() {
        for (changes, named) in [
            (json!({"client_secret": "hush"}), "client_secret needs"),
            (json!({"scopes": ["openid"]}), "scopes needs"),
            (json!({"client_id": "app", "scopes": ["email"]}), "scopes must"),
            (json!({"client_id": "app", "scopes": ["openid", "a b"]}), "scopes must"),
        ] {
            assert!(checked(&changes).unwrap_err().to_string().contains(named), "{changes}");
        }
        let changes =
            json!({"client_id": "app", "client_secret": "hush", "jwks_url": "https://k.test"});
        let client = checked(&changes).unwrap().unwrap().client.unwrap();
        assert_eq!(client.discovery.host_str(), Some("id.test"));
        assert!(client.secret.is_some() && !format!("{client:?}").contains("hush"));
    }

    #[test]
    fn a_slash_at_the_issuers_end_is_not_doubled_for_discovery() {
        let url = "https://id.test/.well-known/openid-configuration".parse().unwrap();
        assert_eq!(checked(&json!({})).unwrap().unwrap().source, Source::Discovery(url));
    }
}
