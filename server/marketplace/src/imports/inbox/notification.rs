//! The body of a message in which S3 reports new objects.

use serde_json::{Value, json};

/// What the inbox adds to a notification that it sends again.
const DELAYS: &str = "holdfastDelays";

pub struct Notification {
    records: Vec<Value>,
    /// How often its files have had to wait.
    pub delays: u64,
}

/// One version of an object.
pub struct Object {
    /// The same in every notification about this version.
    pub id: u128,
    /// `s3://bucket/key`
    pub url: String,
    pub version: Option<String>,
    pub e_tag: Option<String>,
}

impl Notification {
    /// `None` if it is something else.
    pub fn parse(body: &str) -> Option<Self> {
        let body: Value = body.parse().ok()?;
        let is_test = body["Event"] == "s3:TestEvent";
        let records = if is_test { Vec::new() } else { body["Records"].as_array()?.clone() };
        let is_of_s3 = |record: &Value| record["s3"]["object"]["key"].is_string();
        let delays = body[DELAYS].as_u64().unwrap_or(0);
        records.iter().all(is_of_s3).then_some(Self { records, delays })
    }

    /// The new files, each with its record.
    pub fn created(&self) -> Vec<(&Value, Object)> {
        self.records.iter().filter_map(|record| Some((record, Object::of(record)?))).collect()
    }

    /// The body of a new message with some of its records.
    pub fn again(&self, records: &[&Value]) -> String {
        json!({"Records": records, DELAYS: self.delays + 1}).to_string()
    }
}

impl Object {
    /// `None` for another kind of event, and for the empty object that marks a folder.
    fn of(record: &Value) -> Option<Self> {
        let object = &record["s3"]["object"];
        let key = decode(object["key"].as_str()?);
        if !record["eventName"].as_str()?.contains("ObjectCreated:") || key.ends_with('/') {
            return None;
        }
        let url = format!("s3://{}/{key}", record["s3"]["bucket"]["name"].as_str()?);
        let text = |name: &str| object[name].as_str().map(str::to_owned);
        // While versioning is suspended, each object replaces the version `null`.
        let version = text("versionId").filter(|id| !id.is_empty() && id != "null");
        let e_tag = text("eTag");
        // Without versions, only the sequencer tells two uploads of the same bytes apart.
        let identity = match &version {
            Some(version) => json!([url, version]),
            None => json!([url, e_tag, object["sequencer"]]),
        };
        let hash = blake3::hash(identity.to_string().as_bytes());
        // The last 16 bits of an id are its Raft group.
        let id = u128::from_be_bytes(*hash.as_bytes().first_chunk::<16>()?) << 16;
        Some(Self { id, url, version, e_tag })
    }
}

/// A key is encoded like a value in a form.
fn decode(key: &str) -> String {
    let field = format!("={}", key.replace('&', "%26"));
    form_urlencoded::parse(field.as_bytes()).map(|(_, value)| value.into_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn created(event: &str, object: Value) -> Option<Object> {
        Object::of(&json!({"eventName": event, "s3": {"bucket": {"name": "b"}, "object": object}}))
    }

    #[test]
    fn only_new_files_count_and_their_keys_are_decoded() {
        let url = |event: &str, key: &str| created(event, json!({"key": key})).map(|it| it.url);
        let found = url("ObjectCreated:Copy", "a%3Db/c=d/e+f%2B%E0%B8%81&.csv");
        assert_eq!(found.as_deref(), Some("s3://b/a=b/c=d/e f+ก&.csv"));
        assert_eq!(url("ObjectCreated:Put", "folder/"), None);
        assert_eq!(url("ObjectRemoved:Delete", "a.csv"), None);
    }

    #[test]
    fn each_version_and_without_versions_each_upload_has_its_own_id() {
        let id = |version: &str, sequencer: &str| {
            let object =
                json!({"key": "a", "eTag": "e", "versionId": version, "sequencer": sequencer});
            created("ObjectCreated:Put", object).unwrap().id
        };
        assert_eq!(id("v1", "01"), id("v1", "02"));
        assert_ne!(id("v1", "01"), id("v2", "01"));
        assert_ne!(id("null", "01"), id("null", "02"));
    }
}
