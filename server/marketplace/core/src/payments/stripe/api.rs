//! Requests to Stripe's API: their pace, their retries, and what their statuses mean.
//!
//! **Invariant:** an error has Stripe's type, code and parameter but never its message, which may quote the key.

use std::sync::Arc;

use holdfast_api_types::secret::Secret;
use holdfast_engine::civil::LogTimeMs;
use holdfast_http_client::{BodyError, LazyClient, read_body};
use reqwest::{Method, Url};
use serde_json::Value;
use tokio::time::sleep;

use super::pace::{Pace, Priority};
use super::refusal::{Cause, Refusal};
use crate::jobs::Backoff;
use crate::payments::Unanswered;
use crate::payments::limits::{
    STRIPE_ANSWER_BYTES_MAX, STRIPE_ATTEMPTS_MAX, STRIPE_PAGES_MAX, STRIPE_PAUSE_FIRST_MS,
    STRIPE_PAUSE_MAX_MS,
};

/// Whatever the account's default is. The next version does not take `payment_method_types`.
const VERSION: &str = "2026-08-26.dahlia";

/// The section `[payments.stripe]`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Account {
    pub(crate) secret_key: Secret,
    pub(crate) webhook_secret: Secret,
    pub(crate) is_live: bool,
    /// The account that the operator has moved to.
    pub(crate) id: Option<String>,
    pub(crate) api: Url,
    pub(crate) requests_per_second: u32,
}

#[derive(Clone)]
pub struct Api {
    pub(super) account: Account,
    client: Arc<LazyClient>,
    pace: Arc<Pace>,
    priority: Priority,
}

type Form<'a> = [(&'a str, String)];

/// A definite answer.
pub type Posted = Result<Value, Refusal>;

struct Reply {
    status: u16,
    /// The header `Stripe-Should-Retry`.
    should_retry: Option<bool>,
    /// By which Stripe's dashboard and its support find the request.
    request_id: Option<String>,
    body: Value,
}

impl Api {
    /// For background work, which repeats its own calls.
    pub fn new(account: Account) -> Self {
        let pace = Arc::new(Pace::new(account.requests_per_second));
        let client = Arc::new(LazyClient::new(None));
        Self { account, client, pace, priority: Priority::Background }
    }

    /// The same connections and pace, for calls that a guest waits for.
    pub fn for_guests(&self) -> Self {
        Self { priority: Priority::Guest, ..self.clone() }
    }

    /// `path` follows `/v1/`. An empty `key` is none.
    pub async fn post(&self, path: &str, key: &str, form: &Form<'_>) -> Result<Posted, Unanswered> {
        judge(self.send(&Method::POST, path, key, form).await?)
    }

    pub async fn get(&self, path: &str, query: &Form<'_>) -> Result<Value, Unanswered> {
        Ok(judge(self.send(&Method::GET, path, "", query).await?)??)
    }

    /// `None` if the key's account and mode have no such object.
    pub async fn find(&self, path: &str) -> Result<Option<Value>, Unanswered> {
        let reply = self.send(&Method::GET, path, "", &[]).await?;
        if reply.body["error"]["code"] == "resource_missing" {
            return Ok(None);
        }
        Ok(Some(judge(reply)??))
    }

    /// `None` if a restricted key may not read it.
    pub async fn account_id(&self) -> Result<Option<String>, Unanswered> {
        let reply = self.send(&Method::GET, "account", "", &[]).await?;
        if reply.status == 403 {
            return Ok(None);
        }
        Ok(Some(text(&judge(reply)??, "id")?.to_owned()))
    }

    /// Succeeds also if the object is already gone.
    pub async fn delete(&self, path: &str) -> Result<(), Unanswered> {
        let reply = self.send(&Method::DELETE, path, "", &[]).await?;
        if reply.status != 404 {
            judge(reply)??;
        }
        Ok(())
    }

    /// All objects whose field has a value. Unlike a search, a list has everything that was made
    /// before it.
    pub async fn list(
        &self,
        path: &str,
        field: &str,
        value: &str,
    ) -> Result<Vec<Value>, Unanswered> {
        let mut all: Vec<Value> = Vec::new();
        for _ in 0..STRIPE_PAGES_MAX {
            let (page, has_more) =
                self.page(path, &[(field, value.to_owned())], all.last()).await?;
            all.extend(page);
            if !has_more {
                return Ok(all);
            }
        }
        Err(Unanswered::Unclear("a list is too long".to_owned()))
    }

    /// The objects of a list that follow one, newest first, and whether there are more.
    pub async fn page(
        &self,
        path: &str,
        filters: &Form<'_>,
        after: Option<&Value>,
    ) -> Result<(Vec<Value>, bool), Unanswered> {
        let mut query = [filters, &[("limit", "100".to_owned())]].concat();
        if let Some(last) = after {
            query.push(("starting_after", text(last, "id")?.to_owned()));
        }
        let mut page = self.get(path, &query).await?;
        let objects = std::mem::take(page["data"].as_array_mut().ok_or_else(|| lacks("data"))?);
        let has_more = page["has_more"] != false && !objects.is_empty();
        Ok((objects, has_more))
    }

    /// Repeats a guest's call while Stripe says that this may help.
    async fn send(
        &self,
        method: &Method,
        path: &str,
        key: &str,
        form: &Form<'_>,
    ) -> Result<Reply, Unanswered> {
        let mut backoff = Backoff::new(STRIPE_PAUSE_FIRST_MS, STRIPE_PAUSE_MAX_MS);
        let mut attempts = 0;
        loop {
            self.pace.wait_for_turn(self.priority).await;
            let reply = self.send_once(method, path, key, form).await?;
            // 409: the same request is still running. 429: the rate limit, or a locked object.
            let should_retry = reply.should_retry.unwrap_or(matches!(reply.status, 409 | 429));
            attempts += 1;
            let is_last = self.priority == Priority::Background || attempts >= STRIPE_ATTEMPTS_MAX;
            if reply.status == 200 || !should_retry || is_last {
                return Ok(reply);
            }
            sleep(backoff.record_failure(LogTimeMs(0))).await;
        }
    }

    async fn send_once(
        &self,
        method: &Method,
        path: &str,
        key: &str,
        form: &Form<'_>,
    ) -> Result<Reply, Unanswered> {
        if !path.split('/').all(is_id) {
            return Err(Unanswered::Unclear("an id has not the form of Stripe's".to_owned()));
        }
        let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(form).finish();
        let client = self.client.for_url(&self.account.api).await.map_err(failed)?;
        let mut url = self.account.api.clone();
        url.set_path(&format!("/v1/{path}"));
        let mut request = if *method == Method::POST {
            client.post(url).header("content-type", "application/x-www-form-urlencoded").body(form)
        } else {
            url.set_query(Some(&form));
            client.request(method.clone(), url)
        };
        if !key.is_empty() {
            request = request.header("idempotency-key", key);
        }
        let request = request.bearer_auth(&self.account.secret_key.0);
        let mut response =
            request.header("stripe-version", VERSION).send().await.map_err(failed)?;
        let body = match read_body(&mut response, STRIPE_ANSWER_BYTES_MAX).await {
            Ok(body) => body,
            Err(BodyError::Broken(error)) => return Err(failed(error)),
            Err(BodyError::TooLarge(_)) => {
                return Err(Unanswered::Unclear("it is too large".to_owned()));
            }
        };
        let header = |name| response.headers().get(name)?.to_str().ok();
        Ok(Reply {
            status: response.status().as_u16(),
            should_retry: header("stripe-should-retry").and_then(|value| value.parse().ok()),
            request_id: header("request-id").filter(|id| is_id(id)).map(str::to_owned),
            body: serde_json::from_slice(&body).unwrap_or_default(),
        })
    }
}

fn judge(Reply { status, body, request_id, .. }: Reply) -> Result<Posted, Unanswered> {
    if status == 200 && body.is_object() {
        return Ok(Ok(body));
    }
    let error = &body["error"];
    let word = |name| text(error, name).unwrap_or("none");
    let parameter = error["param"].as_str().filter(|name| is_id(&name.replace(['[', ']'], "")));
    let why = format!(
        "status {status}, type {}, code {}, parameter {}, request {}",
        word("type"),
        word("code"),
        parameter.unwrap_or("none"),
        request_id.as_deref().unwrap_or("none"),
    );
    match Cause::of(status, error) {
        Some(cause) => {
            let refusal = Refusal { cause, why };
            refusal.report();
            Ok(Err(refusal))
        }
        None if matches!(status, 502..=504) => Err(Unanswered::Unreachable(why)),
        // Also a 429: Stripe answers, so the calls for other bookings need not stop.
        None => Err(Unanswered::Unclear(why)),
    }
}

fn failed(error: impl Into<anyhow::Error>) -> Unanswered {
    let error: anyhow::Error = error.into();
    Unanswered::Unreachable(error.root_cause().to_string())
}

/// The path of a Checkout Session, a SetupIntent, a refund or a PaymentIntent.
pub fn path_of(id: &str) -> String {
    let kind = match id.split('_').next() {
        Some("cs") => "checkout/sessions",
        Some("seti") => "setup_intents",
        // Refunds of other means than cards have the second prefix.
        Some("re" | "pyr") => "refunds",
        _ => "payment_intents",
    };
    format!("{kind}/{id}")
}

/// A field that is an id or a word.
pub fn text<'v>(object: &'v Value, name: &str) -> Result<&'v str, Unanswered> {
    object[name].as_str().filter(|text| is_id(text)).ok_or_else(|| lacks(name))
}

pub fn lacks(name: &str) -> Unanswered {
    Unanswered::Unclear(format!("it has no {name}"))
}

/// Stripe's ids have at most 255 characters.
pub fn is_id(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
    (1..=255).contains(&text.len()) && text.bytes().all(is_plain)
}
