//! What is sent: an event, a test, or the news that events are lost; and its signed request.
//!
//! ```text
//! id of an event   00 | log index 62 | ordinal 32 | the last 32 bits of its log time
//! id of a gap      01 | log index 62 | ordinal 32 | 0
//! id of a test     1  | 127 random bits
//! ```
//!
//! The time tells events apart that have the same position before and after a restore.
//! **Invariant:** an event has the same id and body on every node and in every attempt.

use bytes::Bytes;
use holdfast_api_types::instant;
use holdfast_api_types::webhook::{DeliveryId, Url, WebhookId};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::HotelId;
use holdfast_replication::feed::{Change, Position};
use http::{Request, header};
use http_body_util::Full;
use serde_json::json;

use super::secret::Secret;
use crate::events::view::EventView;
use crate::{clock, random};

pub const TEST: &str = "webhook.test";
const GAP: &str = "webhook.gap";
const TEST_BIT: u128 = 1 << 127;
const GAP_BIT: u128 = 1 << 126;

/// What the id of a message says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subject {
    Event(Position),
    /// Events up to this position may be lost.
    Gap(Position),
    Test,
}

impl Subject {
    pub fn of(id: u128) -> Self {
        let index = ((id & !GAP_BIT) >> 64) as u64;
        let position = Position { index, ordinal: (id >> 32) as u32 };
        match (id & TEST_BIT, id & GAP_BIT) {
            (0, 0) => Self::Event(position),
            (0, _) => Self::Gap(position),
            _ => Self::Test,
        }
    }

    pub const fn position(self) -> Option<Position> {
        match self {
            Self::Event(position) | Self::Gap(position) => Some(position),
            Self::Test => None,
        }
    }
}

fn bits(position: Position) -> u128 {
    u128::from(position.index) << 64 | u128::from(position.ordinal) << 32
}

pub fn new_test_id() -> u128 {
    TEST_BIT | random::bits()
}

pub struct Message {
    pub id: u128,
    pub kind: &'static str,
    pub hotel: Option<HotelId>,
    pub at_ms: LogTimeMs,
    pub body: Bytes,
}

impl Message {
    /// `None` if the change is not for partners.
    pub fn event(change: &Change) -> Option<Self> {
        let view = EventView::of(change)?;
        let id = bits(change.position) | u128::from(change.at_ms.0 as u32);
        let body = serde_json::to_vec(&view).ok()?.into();
        Some(Self { id, kind: view.kind, hotel: change.hotel, at_ms: change.at_ms, body })
    }

    pub fn gap(webhook: u128, oldest: Position, now: LogTimeMs) -> Self {
        Self::notice(GAP_BIT | bits(oldest), GAP, webhook, now)
    }

    pub fn test(webhook: u128, id: u128, now: LogTimeMs) -> Self {
        Self::notice(id, TEST, webhook, now)
    }

    fn notice(id: u128, kind: &'static str, webhook: u128, at_ms: LogTimeMs) -> Self {
        let body = json!({
            "position": Subject::of(id).position().map(|it| it.to_string()),
            "type": kind,
            "at": instant::utc(at_ms),
            "hotel_id": null,
            "data": {"object": "webhook", "id": WebhookId(webhook).to_string()},
        });
        Self { id, kind, hotel: None, at_ms, body: body.to_string().into() }
    }

    /// The start of the feed for a test.
    pub fn position(&self) -> Position {
        Subject::of(self.id).position().unwrap_or_default()
    }

    /// Signed now, by the wall clock, which is what receivers compare the timestamp with.
    pub fn request(&self, url: &Url, secrets: &[Secret]) -> http::Result<Request<Full<Bytes>>> {
        let id = DeliveryId(self.id).to_string();
        let now_s = clock::wall_clock_s();
        let signatures: Vec<_> = secrets.iter().map(|it| it.sign(&id, now_s, &self.body)).collect();
        Request::post(&url.target)
            .header(header::HOST, &url.authority)
            .header(header::USER_AGENT, concat!("holdfast/", env!("CARGO_PKG_VERSION")))
            .header(header::CONTENT_TYPE, "application/json")
            .header("webhook-id", id)
            .header("webhook-timestamp", now_s)
            .header("webhook-signature", signatures.join(" "))
            .body(Full::new(self.body.clone()))
    }
}
