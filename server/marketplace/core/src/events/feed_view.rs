//! The change feed as an operator sees it.

use holdfast_api_types::instant;
use holdfast_engine::civil::LogTimeMs;
use holdfast_replication::feed::{self, Change, FeedStatus, Value};
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

/// Something that happened.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ChangeView {
    /// Send it as `after` to read what follows.
    pub position: String,
    /// `booking.confirmed`, `hold.created`, …
    #[serde(rename = "type")]
    pub kind: String,
    /// Log time, RFC 3339.
    pub at: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub hotel_id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub partner_id: Option<String>,
    pub by: ByView,
    pub data: Json,
}

/// Who did it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ByView {
    /// `system`, `guest`, `partner`, `admin` or `agent`.
    pub role: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub principal: Option<String>,
    /// The request's trace id.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub trace: Option<String>,
}

/// Some changes, in order.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Changes {
    pub items: Vec<ChangeView>,
    /// Send it as `after` to read the next ones.
    pub next_after: String,
    /// There were no later changes yet.
    pub is_newest: bool,
}

/// What a node keeps of the change feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Feed {
    pub changes: u64,
    pub bytes: u64,
    /// All changes after it are kept.
    pub oldest: String,
    /// RFC 3339, of the oldest change.
    pub oldest_at: Option<String>,
    pub newest: String,
    pub readers: Vec<FeedReader>,
}

/// A registered reader, for which changes are kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedReader {
    pub name: String,
    /// It has processed everything up to this position.
    pub confirmed: String,
    /// Log entries between this position and the newest change.
    pub behind_entries: u64,
}

impl From<&Change> for ChangeView {
    fn from(change: &Change) -> Self {
        let by = &change.by;
        Self {
            position: change.position.to_string(),
            kind: change.what.kind().name().to_owned(),
            at: instant::utc(change.at_ms),
            hotel_id: change.hotel.map(|hotel| hotel.to_string()),
            partner_id: change.partner.map(|partner| partner.to_string()),
            by: ByView {
                role: by.role.name().to_owned(),
                principal: (by.principal != 0).then(|| format!("{:032x}", by.principal)),
                trace: by
                    .trace
                    .iter()
                    .any(|byte| *byte != 0)
                    .then(|| by.trace.iter().map(|byte| format!("{byte:02x}")).collect()),
            },
            data: json(change.what.show()),
        }
    }
}

impl From<&FeedStatus> for Feed {
    fn from(status: &FeedStatus) -> Self {
        let reader = |reader: &feed::FeedReader| FeedReader {
            name: reader.name.clone(),
            confirmed: reader.confirmed.to_string(),
            behind_entries: status.newest.index.saturating_sub(reader.confirmed.index),
        };
        Self {
            changes: status.changes,
            bytes: status.bytes,
            oldest: status.oldest.to_string(),
            oldest_at: status.oldest_ms.map(|at| instant::utc(LogTimeMs(at))),
            newest: status.newest.to_string(),
            readers: status.readers.iter().map(reader).collect(),
        }
    }
}

pub(crate) fn json(value: Value) -> Json {
    match value {
        Value::Nothing => Json::Null,
        Value::Flag(flag) => flag.into(),
        Value::Count(count) => count.into(),
        Value::Amount(amount) => amount.into(),
        Value::Text(text) => text.into(),
        Value::List(items) => items.into_iter().map(json).collect(),
        Value::Record(fields) => {
            let fields = fields.into_iter().map(|(name, value)| (name.to_owned(), json(value)));
            Json::Object(fields.collect())
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_replication::feed::{By, Position, What};

    use super::*;

    #[test]
    fn a_change_is_shown_by_the_names_of_its_fields() {
        let change = Change {
            position: Position { index: 255, ordinal: 1 },
            at_ms: LogTimeMs(1_000),
            by: By { trace: [0xAB; 16], ..By::SYSTEM },
            hotel: None,
            partner: None,
            what: What::TaxesChanged(feed::record::Taxes { version: 2 }),
        };
        let shown = serde_json::to_value(ChangeView::from(&change)).unwrap();
        let expected = serde_json::json!({
            "position": "00000000000000ff00000001",
            "type": "taxes.changed",
            "at": "1970-01-01T00:00:01+00:00",
            "by": { "role": "system", "trace": "ab".repeat(16) },
            "data": { "version": 2 },
        });
        assert_eq!(shown, expected);
    }
}
