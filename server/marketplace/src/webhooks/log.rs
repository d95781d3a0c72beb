//! The delivery log: the newest attempts of a webhook, in a ring of small records.
//!
//! An attempt costs the Raft log one such record, not the whole ring. **Invariant:** it has nothing
//! of an answer but its status.

use bincode::{Decode, Encode};
use holdfast_api_types::instant;
use holdfast_api_types::webhook::{DeliveryId, DeliveryView};
use holdfast_engine::civil::LogTimeMs;

use super::message::Subject;
use crate::registry::{Row, Table, Transaction};
use crate::webhooks::dial::Failure;
use crate::webhooks::limits::{LOG_PAGE_ATTEMPTS, LOG_PAGES};
use crate::{App, Error};

#[derive(Debug, Clone, Encode, Decode)]
pub struct Attempt {
    /// From 0, for each webhook.
    pub number: u64,
    pub delivery: u128,
    pub kind: String,
    pub is_requested: bool,
    pub at_ms: LogTimeMs,
    pub duration_ms: u32,
    /// The status of a 2xx answer.
    pub result: Result<u16, Failure>,
}

#[derive(Default, Encode, Decode)]
pub struct Page(pub Vec<Attempt>);

impl Row for Page {
    type Id = u128;
    const TABLE: Table = Table::WebhookAttempts;
}

/// The last bits of an id name its Raft group, so no two webhooks differ only in them.
fn key(webhook: u128, page: u64) -> u128 {
    webhook ^ u128::from(page % LOG_PAGES)
}

/// Newest first.
pub fn read(app: &App, webhook: u128) -> Result<Vec<Attempt>, Error> {
    let mut attempts = Vec::new();
    for page in 0..LOG_PAGES {
        attempts.extend(app.row::<Page>(key(webhook, page))?.unwrap_or_default().0);
    }
    attempts.sort_unstable_by_key(|attempt| std::cmp::Reverse(attempt.number));
    Ok(attempts)
}

/// Adds attempts, oldest first. Doing it twice changes nothing.
pub fn append(
    transaction: &mut Transaction<'_>,
    webhook: u128,
    attempts: &[Attempt],
) -> Result<(), Error> {
    for new in attempts.chunk_by(|one, next| one.page() == next.page()) {
        let first = &new[0];
        let key = key(webhook, new[0].page());
        let mut page = transaction.get::<Page>(key)?.unwrap_or_default();
        page.0.retain(|old| old.page() == first.page() && old.number < first.number);
        page.0.extend_from_slice(new);
        transaction.put(key, &page);
    }
    Ok(())
}

/// Drops the attempts, oldest first, for which the ring has no room.
pub fn trim(attempts: &mut Vec<Attempt>) {
    let newest = attempts.last().map_or(0, Attempt::page);
    attempts.retain(|attempt| attempt.page() + LOG_PAGES > newest);
}

pub fn remove(transaction: &mut Transaction<'_>, webhook: u128) {
    (0..LOG_PAGES).for_each(|page| transaction.remove::<Page>(key(webhook, page)));
}

impl Attempt {
    const fn page(&self) -> u64 {
        self.number / LOG_PAGE_ATTEMPTS
    }

    pub fn view(self) -> DeliveryView {
        let (response_status, error) = match self.result {
            Ok(status) => (Some(status), None),
            Err(Failure::Status { status, .. }) => (Some(status), Some("status")),
            Err(Failure::Timeout) => (None, Some("timeout")),
            Err(Failure::Dns) => (None, Some("dns")),
            Err(Failure::Forbidden) => (None, Some("address_forbidden")),
            Err(Failure::Connection) => (None, Some("connection")),
            Err(Failure::Tls) => (None, Some("tls")),
            Err(Failure::Protocol) => (None, Some("protocol")),
            Err(Failure::EventGone) => (None, Some("event_gone")),
        };
        DeliveryView {
            id: DeliveryId(self.delivery).to_string(),
            kind: self.kind,
            position: Subject::of(self.delivery).position().map(|it| it.to_string()),
            at: instant::utc(self.at_ms),
            requested: self.is_requested,
            status: if error.is_some() { "failed" } else { "delivered" },
            response_status,
            error,
            duration_ms: self.duration_ms,
        }
    }
}
