//! Webhooks: a partner's endpoints, and the log of what was sent to them (docs/guides/webhooks.md).
//!
//! It checks the form of a URL. Which addresses may be called is the service layer's decision.

pub(crate) mod ids;
mod url;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub use self::ids::{DeliveryId, WebhookId};
pub use self::url::Url;
use crate::check::Check;
use crate::limits::WEBHOOK_TYPES_MAX;
use crate::message;
use crate::problem::Problem;

/// A new webhook.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WebhookBody {
    pub url: String,
    #[schema(min_items = 1)]
    pub types: Vec<String>,
}

/// A change of a webhook. What is left out stays.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WebhookPatch {
    pub url: Option<String>,
    #[schema(min_items = 1)]
    pub types: Option<Vec<String>>,
    /// `active` continues with the first event that was not delivered.
    pub status: Option<Status>,
}

/// Whether events are sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = WebhookStatus)]
pub enum Status {
    Active,
    Disabled,
}

/// A checked [`WebhookBody`].
#[derive(Debug)]
pub struct Draft {
    pub url: Url,
    /// Sorted, each once.
    pub types: Vec<String>,
}

/// A checked [`WebhookPatch`].
#[derive(Debug)]
pub struct Amendment {
    pub url: Option<Url>,
    pub types: Option<Vec<String>>,
    pub status: Option<Status>,
}

/// An endpoint to which your events are sent.
#[derive(Debug, Serialize, ToSchema)]
pub struct WebhookView {
    #[schema(example = "whk_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub version: u32,
    pub url: String,
    pub types: Vec<String>,
    pub status: Status,
    /// Why it is disabled: `requested`, `failing` (for three days) or `gone` (it answered 410).
    pub disabled_reason: Option<&'static str>,
    /// The signing secret, `whsec_…`. Only the reply that makes it has it, and retries within an
    /// hour.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// Until when messages are also signed with the secret from before the last rotation.
    #[schema(format = DateTime)]
    pub previous_secret_expires_at: Option<String>,
    /// Since when no event could be delivered; `null` while all is well.
    #[schema(format = DateTime)]
    pub failing_since: Option<String>,
    /// When the next attempt is due, while it is failing.
    #[schema(format = DateTime)]
    pub next_attempt_at: Option<String>,
    pub created_at: String,
}

/// One attempt to deliver a message.
#[derive(Debug, Serialize, ToSchema)]
pub struct DeliveryView {
    /// The message's `webhook-id`; the same in all its attempts.
    #[schema(example = "dlv_0000000000006hr0000002v8zq")]
    pub id: String,
    /// The type of its event.
    #[serde(rename = "type")]
    pub kind: String,
    /// The event's position, as in `GET /v1/events`; `null` for a test.
    pub position: Option<String>,
    /// When the attempt began.
    #[schema(format = DateTime)]
    pub at: String,
    /// Whether you asked for it, as a test or a redelivery.
    pub requested: bool,
    /// `delivered` or `failed`.
    pub status: &'static str,
    /// The HTTP status of your answer; `null` without one.
    pub response_status: Option<u16>,
    /// Why it failed: `status`, `timeout`, `dns`, `address_forbidden`, `connection`, `tls`,
    /// `protocol` or `event_gone`.
    pub error: Option<&'static str>,
    /// How long it took.
    pub duration_ms: u32,
}

/// A message that will be sent once. The delivery log will show the result.
#[derive(Debug, Serialize, ToSchema)]
pub struct QueuedView {
    /// The message's `webhook-id`.
    pub id: String,
}

impl WebhookBody {
    pub fn check(&self, is_event_type: fn(&str) -> bool) -> Result<Draft, Problem> {
        Check::one(|check| Draft {
            url: Url::check(&self.url, check),
            types: check_types(&self.types, is_event_type, check),
        })
    }
}

impl Draft {
    /// What makes two requests the same.
    pub fn meaning(&self) -> (&str, &[String]) {
        (&self.url.text, &self.types)
    }
}

impl WebhookPatch {
    pub fn check(&self, is_event_type: fn(&str) -> bool) -> Result<Amendment, Problem> {
        Check::one(|check| Amendment {
            url: self.url.as_deref().map(|url| Url::check(url, check)),
            types: self.types.as_deref().map(|types| check_types(types, is_event_type, check)),
            status: self.status,
        })
    }
}

fn check_types(
    types: &[String],
    is_event_type: fn(&str) -> bool,
    check: &mut Check,
) -> Vec<String> {
    if !(1..=WEBHOOK_TYPES_MAX).contains(&types.len()) {
        check.fault(
            "/types",
            "list.length",
            message!("must name 1 to {most} types", most = WEBHOOK_TYPES_MAX),
        );
        return Vec::new();
    }
    for (at, name) in types.iter().enumerate() {
        if !is_event_type(name) {
            let detail = "must be a type of change, such as `hold.created`";
            check.fault(&format!("/types/{at}"), "word.unknown", detail);
        }
    }
    let mut types = types.to_vec();
    types.sort_unstable();
    types.dedup();
    types
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn types_are_known_and_bounded() {
        let is_known = |name: &str| name == "hold.*";
        let code = |name: &str, count| {
            let checked =
                Check::one(|check| check_types(&vec![name.to_owned(); count], is_known, check));
            checked.err().map(|problem| problem.code.clone())
        };
        assert_eq!(code("hold.*", WEBHOOK_TYPES_MAX), None);
        for count in [0, WEBHOOK_TYPES_MAX + 1] {
            assert_eq!(code("hold.*", count).unwrap(), "list.length");
        }
        assert_eq!(code("user.*", 1).unwrap(), "word.unknown");
    }
}
