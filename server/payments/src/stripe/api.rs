//! Requests to Stripe's API, and what its statuses mean.
//!
//! **Invariant:** an error has Stripe's type and code but never its message, which may quote the key.

use holdfast_app::payment::Unanswered;
use reqwest::redirect::Policy;
use reqwest::{Client, Method, Url};
use serde_json::Value;
use tokio::sync::OnceCell;
use tokio::task::spawn_blocking;

use crate::limits::{STRIPE_ANSWER_BYTES_MAX, STRIPE_PAGES_MAX};
use crate::settings::Secret;

/// Whatever the account's default is.
const VERSION: &str = "2024-06-20";

/// The section `[payments.stripe]`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Account {
    pub(crate) secret_key: Secret<String>,
    pub(crate) webhook_secret: Secret<String>,
    pub(crate) api: Url,
}

pub struct Api {
    account: Account,
    client: OnceCell<Client>,
}

type Form<'a> = [(&'a str, String)];

/// A definite answer.
pub enum Posted {
    Made(Value),
    /// Nothing has moved: the card was declined, or the request cannot be carried out.
    Refused(String),
}

impl Posted {
    pub fn made(self) -> Result<Value, Unanswered> {
        match self {
            Self::Made(made) => Ok(made),
            Self::Refused(why) => Err(Unanswered::Unclear(why)),
        }
    }
}

impl Api {
    pub fn new(account: Account) -> Self {
        Self { account, client: OnceCell::new() }
    }

    /// `path` follows `/v1/`. An empty `key` is none.
    pub async fn post(&self, path: &str, key: &str, form: &Form<'_>) -> Result<Posted, Unanswered> {
        self.send(Method::POST, path, key, form).await
    }

    pub async fn get(&self, path: &str, query: &Form<'_>) -> Result<Value, Unanswered> {
        self.send(Method::GET, path, "", query).await?.made()
    }

    /// All objects with a value. Unlike a search, a list has everything that was made before it.
    pub async fn list(&self, path: &str, with: (&str, &str)) -> Result<Vec<Value>, Unanswered> {
        let mut all: Vec<Value> = Vec::new();
        for _ in 0..STRIPE_PAGES_MAX {
            let mut query = vec![(with.0, with.1.to_owned()), ("limit", "100".to_owned())];
            if let Some(last) = all.last() {
                query.push(("starting_after", text(last, "id")?.to_owned()));
            }
            let mut page = self.get(path, &query).await?;
            all.append(page["data"].as_array_mut().ok_or_else(|| lacks("data"))?);
            if page["has_more"] == false {
                return Ok(all);
            }
        }
        Err(Unanswered::Unclear("a list is too long".to_owned()))
    }

    async fn send(
        &self,
        method: Method,
        path: &str,
        key: &str,
        form: &Form<'_>,
    ) -> Result<Posted, Unanswered> {
        if !path.split('/').all(is_id) {
            return Err(Unanswered::Unclear("an id has not the form of Stripe's".to_owned()));
        }
        let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(form).finish();
        let (mut url, client) = (self.account.api.clone(), self.client().await?);
        url.set_path(&format!("/v1/{path}"));
        let mut request = if method == Method::GET {
            url.set_query(Some(&form));
            client.get(url)
        } else {
            client.post(url).header("content-type", "application/x-www-form-urlencoded").body(form)
        };
        if !key.is_empty() {
            request = request.header("idempotency-key", key);
        }
        let request = request.bearer_auth(&self.account.secret_key.0);
        let mut response =
            request.header("stripe-version", VERSION).send().await.map_err(failed)?;
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(failed)? {
            body.extend_from_slice(&chunk);
            if body.len() > STRIPE_ANSWER_BYTES_MAX {
                return Err(Unanswered::Unclear("it is too large".to_owned()));
            }
        }
        judge(response.status().as_u16(), serde_json::from_slice(&body).unwrap_or_default())
    }

    async fn client(&self) -> Result<&Client, Unanswered> {
        let build = || async {
            // Fails if the process already has a provider, which is fine.
            let _ = tokio_rustls::rustls::crypto::ring::default_provider().install_default();
            let mut builder = Client::builder()
                .redirect(Policy::none())
                .user_agent(concat!("holdfast/", env!("CARGO_PKG_VERSION")));
            if self.account.api.scheme() == "http" {
                // Plain text must not leave this machine.
                builder = builder.no_proxy().tls_certs_only([]);
            }
            // It reads the root certificates from disk.
            let built = spawn_blocking(|| builder.build()).await;
            built.map_err(|error| Unanswered::Unreachable(error.to_string()))?.map_err(failed)
        };
        self.client.get_or_try_init(build).await
    }
}

fn judge(status: u16, body: Value) -> Result<Posted, Unanswered> {
    let word = |name| text(&body["error"], name).unwrap_or("none");
    let why = format!("status {status}, type {}, code {}", word("type"), word("code"));
    match (status, word("type")) {
        (200, _) if body.is_object() => Ok(Posted::Made(body)),
        (402, "card_error") => Ok(Posted::Refused(why)),
        (400 | 402 | 404, "invalid_request_error") => {
            tracing::info!(why, "Stripe has refused a request");
            Ok(Posted::Refused(why))
        }
        (401 | 403 | 429 | 502..=504, _) => Err(Unanswered::Unreachable(why)),
        _ => Err(Unanswered::Unclear(why)),
    }
}

fn failed(error: reqwest::Error) -> Unanswered {
    let mut cause: &dyn std::error::Error = &error;
    while let Some(source) = cause.source() {
        cause = source;
    }
    Unanswered::Unreachable(cause.to_string())
}

/// A field that is an id or a word.
pub fn text<'v>(object: &'v Value, name: &str) -> Result<&'v str, Unanswered> {
    object[name].as_str().filter(|text| is_id(text)).ok_or_else(|| lacks(name))
}

fn lacks(name: &str) -> Unanswered {
    Unanswered::Unclear(format!("it has no {name}"))
}

/// Stripe's ids have at most 255 characters.
pub fn is_id(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
    (1..=255).contains(&text.len()) && text.bytes().all(is_plain)
}
