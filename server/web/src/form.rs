//! A posted form, and how its texts become the API's bodies.
//!
//! A field is named by the JSON pointer of its value, so the API's errors find it. The names
//! that begin with `_` are the middleware's.

use std::sync::Arc;

use axum::extract::{FromRequestParts, Request};
use holdfast_api_types::json::parse;
use holdfast_api_types::principal::Principal;
use holdfast_engine::Idempotency;
use holdfast_engine::codec::{Encode, encode};
use holdfast_engine::money::Currency;
use holdfast_http::pages::{IdempotencyKey, read_body, takes_file};
use http::request::Parts;
use parking_lot::Mutex;
use serde::de::DeserializeOwned;

use crate::input::{clock_time, whole};
use crate::limits::FORM_FIELDS_MAX;
use crate::prelude::*;
use crate::upload;
pub use crate::upload::Upload;

/// Cheap to clone.
#[derive(Clone)]
pub struct Form(Arc<Posted>);

struct Posted {
    ctx: PageContext,
    fields: Vec<(String, String)>,
    file: Mutex<Option<Upload>>,
}

impl<S: Sync> FromRequestParts<S> for Form {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        parts.extensions.get().cloned().ok_or_else(Problem::internal)
    }
}

/// The token of one form: its idempotency key, and the proof that it was made for this browser. No
/// two are alike, so the size of a compressed page tells nothing about the next.
pub(crate) fn token(ctx: &PageContext, nonce: u128) -> String {
    let proof = ctx.state.sealer().digest(&encode(&("form", &ctx.secret, nonce)));
    format!("{nonce:032x}{proof:032x}")
}

impl Form {
    pub(crate) async fn read(ctx: &PageContext, request: Request) -> Result<Self, Problem> {
        let (mut fields, file) = if takes_file(ctx.path()) {
            upload::read(ctx, request).await?
        } else {
            let body = read_body(request).await?;
            (form_urlencoded::parse(&body).into_owned().take(FORM_FIELDS_MAX + 1).collect(), None)
        };
        if fields.len() > FORM_FIELDS_MAX {
            return Err(ctx.own_problem(ctx.t("This form is too large.")));
        }
        for (_, value) in fields.iter_mut().filter(|(_, value)| value.contains('\r')) {
            *value = value.replace("\r\n", "\n");
        }
        Ok(Self(Arc::new(Posted { ctx: ctx.clone(), fields, file: Mutex::new(file) })))
    }

    pub(crate) fn nonce(&self) -> u128 {
        self.raw("_token").get(..32).and_then(|it| u128::from_str_radix(it, 16).ok()).unwrap_or(0)
    }

    /// Hashes are compared in constant time.
    pub(crate) fn is_genuine(&self) -> bool {
        let ours = token(&self.0.ctx, self.nonce());
        blake3::hash(ours.as_bytes()) == blake3::hash(self.raw("_token").as_bytes())
    }

    /// The path and query of the page that it was on. Not checked: `PageContext::see` does that.
    pub fn page(&self) -> &str {
        self.raw("_page")
    }

    /// The path that it was posted to.
    pub fn action(&self) -> &str {
        self.0.ctx.path()
    }

    /// All fields, in the order of the page.
    pub fn fields(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.fields.iter().map(|(name, value)| (name.as_str(), value.as_str()))
    }

    /// The values of all fields with this name, such as ticked boxes.
    pub fn all(&self, name: &str) -> Vec<&str> {
        self.fields().filter(|(key, _)| *key == name).map(|(_, value)| value).collect()
    }

    /// As it was typed; empty if it is missing. For passwords.
    pub fn raw(&self, name: &str) -> &str {
        self.fields().find(|(key, _)| *key == name).map_or("", |(_, value)| value)
    }

    /// Without spaces around it; empty if it is missing.
    pub fn text(&self, name: &str) -> &str {
        self.raw(name).trim()
    }

    /// `None` if it is empty.
    pub fn optional(&self, name: &str) -> Option<&str> {
        Some(self.text(name)).filter(|text| !text.is_empty())
    }

    /// Whether a box is ticked, or this button was pressed.
    pub fn flag(&self, name: &str) -> bool {
        self.optional(name).is_some()
    }

    /// The version of the record that its page has shown.
    pub fn version(&self) -> Result<u32, Problem> {
        self.text("version").parse().map_err(|_| Problem::version_mismatch())
    }

    /// A whole number; `None` if it is empty.
    pub fn number(&self, name: &str) -> Result<Option<i64>, Problem> {
        let ctx = &self.0.ctx;
        let fault = || ctx.own_fault(name, ctx.t("Enter a whole number."));
        self.optional(name).map(|text| whole(text).ok_or_else(fault)).transpose()
    }

    /// A percentage in basis points; `None` if it is empty.
    pub fn percent(&self, name: &str) -> Result<Option<i64>, Problem> {
        self.optional(name).map(|text| self.0.ctx.read_percent(name, text)).transpose()
    }

    /// An amount that is typed in major units, in minor units; `None` if it is empty.
    pub fn amount(&self, name: &str, currency: Currency) -> Result<Option<i64>, Problem> {
        self.optional(name).map(|text| self.0.ctx.read_amount(name, text, currency)).transpose()
    }

    /// A date as the API takes it; `None` if it is empty.
    pub fn date(&self, name: &str) -> Result<Option<String>, Problem> {
        let night = self.optional(name).map(|text| self.0.ctx.read_date(name, text)).transpose()?;
        Ok(night.map(|night| night.to_string()))
    }

    /// A time as the API takes it; `None` if it is empty. Any other text stays, for the API's check.
    pub fn time(&self, name: &str) -> Option<String> {
        self.optional(name).map(|text| clock_time(text).unwrap_or_else(|| text.to_owned()))
    }

    /// Reads a request body as strictly as the API does. Members that are `null` are left out.
    pub fn body<T: DeserializeOwned>(&self, mut body: Value) -> Result<T, Problem> {
        drop_nulls(&mut body);
        parse(body.to_string().as_bytes())
    }

    /// The same form with the same `meaning` takes effect once; with another, it is a new request.
    pub fn key(&self, caller: &Principal, meaning: &impl Encode) -> Result<Idempotency, Problem> {
        let sealer = self.0.ctx.state.sealer();
        let key = sealer.digest(&encode(&(self.nonce(), meaning)));
        Ok(IdempotencyKey::of_form(key, self.0.ctx.uri.clone())?.bind(sealer, caller, meaning))
    }

    /// The first file of a form whose action ends with `/upload`, once.
    pub fn file(&self) -> Result<Upload, Problem> {
        let ctx = &self.0.ctx;
        self.0.file.lock().take().ok_or_else(|| ctx.own_fault("file", ctx.t("Choose a file.")))
    }
}

fn drop_nulls(value: &mut Value) {
    match value {
        Value::Object(members) => {
            members.retain(|_, member| !member.is_null());
            members.values_mut().for_each(drop_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(drop_nulls),
        _ => {}
    }
}
