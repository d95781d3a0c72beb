//! What is stored of a webhook as its owner has set it up.
//!
//! **Invariant:** its URL, which may contain a token, is stored only encrypted and is never in a
//! note or a log line.

use bincode::{Decode, Encode};
use holdfast_api_types::instant;
use holdfast_api_types::webhook::{Status, WebhookId, WebhookView};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::PartnerId;
use holdfast_engine::registry::{Note, Topic};
use holdfast_replication::feed::Position;

use super::secret::Secret;
use crate::Error;
use crate::accounts::Sealed;
use crate::outbound::Breaker;
use crate::registry::{Row, Table};
use crate::seal::Sealer;

/// How the actions of notes about webhooks begin.
pub const ACTION: &str = "webhook_";

#[derive(Debug, Clone, Encode, Decode)]
pub struct Endpoint {
    pub id: u128,
    pub partner: PartnerId,
    pub version: u32,
    pub url: Sealed,
    pub types: Vec<String>,
    pub disabled: Option<Reason>,
    /// Increases when earlier failures no longer count: it is enabled, or has another URL.
    pub epoch: u32,
    pub salt: u128,
    /// The salt from before the last rotation, and until when it signs.
    pub previous: Option<(u128, LogTimeMs)>,
    pub created_ms: LogTimeMs,
    /// It gets the events after this one.
    pub created_after: Position,
    /// Oldest first: all that wait, and perhaps some that were sent.
    pub requests: Vec<Request>,
}

/// Why a webhook is disabled. The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Reason {
    Requested,
    Failing,
    Gone,
}

/// A test or a redelivery.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Request {
    /// From 1.
    pub number: u64,
    pub delivery: u128,
    pub kind: String,
}

/// The webhooks of an organisation, by id; stored by its id.
#[derive(Default, Encode, Decode)]
pub struct Listed(pub Vec<u128>);

impl Row for Endpoint {
    type Id = WebhookId;
    const TABLE: Table = Table::Webhooks;
}

impl Row for Listed {
    type Id = PartnerId;
    const TABLE: Table = Table::WebhookLists;
}

impl Reason {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Requested => "requested",
            Self::Failing => "failing",
            Self::Gone => "gone",
        }
    }
}

impl Endpoint {
    /// For the audit trail, and for the leader, which learns of every change from the feed.
    pub fn note(&self, action: &str) -> Note {
        let note = Note::new(Topic::Partner, &self.partner, &[ACTION, action].concat());
        Note { after: Some(WebhookId(self.id).to_string()), ..note.of(self.partner) }
    }

    /// Those that sign now, newest first.
    pub fn secrets(&self, sealer: &Sealer, now: LogTimeMs) -> Vec<Secret> {
        let previous = self.previous.filter(|(_, until)| now < *until).map(|(salt, _)| salt);
        let salts = [self.salt].into_iter().chain(previous);
        salts.map(|salt| Secret::of(sealer, self.id, salt)).collect()
    }

    pub fn view(&self, sealer: &Sealer, breaker: Option<Breaker>) -> Result<WebhookView, Error> {
        let retried = breaker.filter(|_| self.disabled.is_none());
        Ok(WebhookView {
            id: WebhookId(self.id).to_string(),
            version: self.version,
            url: self.url.open(sealer, self.id)?,
            types: self.types.clone(),
            status: if self.disabled.is_some() { Status::Disabled } else { Status::Active },
            disabled_reason: self.disabled.map(Reason::name),
            secret: None,
            previous_secret_expires_at: self.previous.map(|(_, until)| instant::utc(until)),
            failing_since: breaker.map(|it| instant::utc(it.since_ms)),
            next_attempt_at: retried.map(|it| instant::utc(it.retry_ms)),
            created_at: instant::utc(self.created_ms),
        })
    }
}
