//! The calls that put a batch of events into an SQS queue or on an EventBridge bus.
//!
//! Both services answer 200 although single entries have failed. **Invariant:** an event counts as
//! published only if the answer says so about this very event.

use holdfast_blobs::aws::Client;
use serde_json::{Value, json};

use super::event::{Event, SOURCE};
use crate::outbound::Service;
use crate::publishing::limits::PUBLISH_TIMEOUT;

const SQS: &str = "sqs";
const EVENTBRIDGE: &str = "eventbridge";
pub const NAMES: [&str; 2] = [SQS, EVENTBRIDGE];

/// The errors that an event itself causes. Any other may be a wrong setting or permission, for
/// which every event would be dropped.
const FAULTS_OF_AN_EVENT: [&str; 2] = ["InvalidMessageContents", "MalformedDetail"];

pub enum Target {
    Queue { client: Client, url: String },
    Bus { client: Client, name: String },
}

/// What became of one event of a batch. The texts say why.
pub enum Fate {
    Published,
    /// It may succeed later.
    Failed(String),
    Dropped(String),
}

impl Fate {
    fn of_error(code: &Value, message: &Value) -> Self {
        let code = code.as_str().unwrap_or("no result");
        let cause = format!("{code}: {}", message.as_str().unwrap_or_default());
        if FAULTS_OF_AN_EVENT.contains(&code) { Self::Dropped(cause) } else { Self::Failed(cause) }
    }
}

impl Target {
    /// Its name as a reader of the change feed, and in metrics.
    pub(super) fn name(&self) -> &'static str {
        match self {
            Self::Queue { .. } => SQS,
            Self::Bus { .. } => EVENTBRIDGE,
        }
    }

    /// EventBridge accepts and discards the events for a bus that does not exist.
    pub(super) async fn check(&self) -> anyhow::Result<()> {
        if let Self::Bus { name, .. } = self {
            self.call("DescribeEventBus", json!({"Name": name})).await?;
        }
        Ok(())
    }

    /// Returns one fate for each event.
    pub(super) async fn send(&self, events: &[Event]) -> anyhow::Result<Vec<Fate>> {
        match self {
            Self::Queue { url, .. } => {
                let input = json!({"QueueUrl": url, "Entries": messages(url, events)});
                let output = self.call("SendMessageBatch", input).await?;
                Ok((0..events.len()).map(|number| fate_in_queue(&output, number)).collect())
            }
            Self::Bus { name, .. } => {
                let input = json!({"Entries": bus_entries(name, events)});
                let output = self.call("PutEvents", input).await?;
                Ok((0..events.len()).map(|number| fate_on_bus(&output, number)).collect())
            }
        }
    }

    async fn call(&self, action: &str, input: Value) -> anyhow::Result<Value> {
        let (Self::Queue { client, .. } | Self::Bus { client, .. }) = self;
        let call = async { client.call(action, &input).await.map_err(anyhow::Error::from) };
        Service { name: self.name(), timeout: PUBLISH_TIMEOUT }.call(Box::pin(call)).await
    }
}

fn messages(url: &str, events: &[Event]) -> Vec<Value> {
    let message = |(number, event): (usize, &Event)| {
        let mut message = json!({"Id": number.to_string(), "MessageBody": event.body});
        if url.ends_with(".fifo") {
            message["MessageGroupId"] = json!(event.group);
            message["MessageDeduplicationId"] = json!(event.id);
        }
        message
    };
    events.iter().enumerate().map(message).collect()
}

fn fate_in_queue(output: &Value, number: usize) -> Fate {
    let id = number.to_string();
    let find = |list: &str| output[list].as_array()?.iter().find(|entry| entry["Id"] == id);
    let failed = find("Failed").unwrap_or(&Value::Null);
    match find("Successful") {
        Some(_) => Fate::Published,
        None => Fate::of_error(&failed["Code"], &failed["Message"]),
    }
}

fn bus_entries(bus: &str, events: &[Event]) -> Vec<Value> {
    let entry = |event: &Event| {
        json!({
            "EventBusName": bus,
            "Source": SOURCE,
            "DetailType": event.kind,
            "Time": event.at_ms.0 / 1_000,
            "Detail": event.body,
        })
    };
    events.iter().map(entry).collect()
}

/// The results have the order of the entries.
fn fate_on_bus(output: &Value, number: usize) -> Fate {
    let entry = &output["Entries"][number];
    if entry["EventId"].is_string() && entry["ErrorCode"].is_null() {
        return Fate::Published;
    }
    Fate::of_error(&entry["ErrorCode"], &entry["ErrorMessage"])
}
