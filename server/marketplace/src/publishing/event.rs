//! A partner's event as a CloudEvent 1.0 in the JSON format.
//!
//! **Invariant:** an event has the same id and body on every node and in every attempt.

use holdfast_api_types::instant;
use holdfast_engine::civil::LogTimeMs;
use holdfast_replication::feed::{Change, Kind, Position};
use serde_json::{Value, json};

use crate::events::Access;
use crate::events::view::EventView;

pub const SOURCE: &str = "holdfast";

pub struct Event {
    pub id: String,
    pub kind: &'static str,
    /// The id of its hotel, or else of its partner. A FIFO queue keeps the order within it.
    pub group: String,
    pub at_ms: LogTimeMs,
    pub body: String,
}

impl Event {
    pub fn is_published(kind: Kind) -> bool {
        Access::of(kind).is_some()
    }

    /// `None` if the change is not for partners.
    pub fn of(change: &Change) -> Option<Self> {
        let view = EventView::of(change)?;
        let partner = change.partner.map(|id| id.to_string());
        let group = view.hotel_id.as_deref().or(partner.as_deref()).unwrap_or(SOURCE).to_owned();
        let fields = json!({"hotelid": view.hotel_id, "partnerid": partner, "data": view.data});
        Some(Self::new(view.kind, change.position, change.at_ms, group, fields))
    }

    /// The news that the events between two positions are lost.
    pub fn gap(after: Position, upto: Position, now: LogTimeMs) -> Self {
        let data = json!({"object": "gap", "after": after.to_string(), "upto": upto.to_string()});
        Self::new("feed.gap", upto, now, SOURCE.to_owned(), json!({"data": data}))
    }

    fn new(
        kind: &'static str,
        position: Position,
        at_ms: LogTimeMs,
        group: String,
        fields: Value,
    ) -> Self {
        // The time tells events apart that have the same position before and after a restore.
        let id = format!("{position}-{}", at_ms.0);
        let mut body = json!({
            "specversion": "1.0",
            "id": id,
            "source": SOURCE,
            "type": kind,
            "time": instant::utc(at_ms),
            "datacontenttype": "application/json",
            "sequence": position.to_string(),
        });
        if let (Some(body), Value::Object(fields)) = (body.as_object_mut(), fields) {
            body.extend(fields.into_iter().filter(|(_, value)| !value.is_null()));
        }
        // Of the characters that SQS refuses, JSON leaves only these two unescaped.
        let body = body.to_string().replace('\u{fffe}', "\\ufffe").replace('\u{ffff}', "\\uffff");
        Self { id, kind, group, at_ms, body }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_has_no_empty_attribute_and_only_characters_that_sqs_takes() {
        let text = "\0\u{b}\u{fffe}\\\u{ffff}";
        let fields = json!({"hotelid": null, "data": text});
        let event = Event::new("a.b", Position::START, LogTimeMs(1), String::new(), fields);
        assert!(event.body.chars().all(|it| (' '..='~').contains(&it)), "{}", event.body);
        let body: Value = event.body.parse().unwrap();
        assert_eq!((body["data"].as_str(), body.get("hotelid")), (Some(text), None));
    }
}
