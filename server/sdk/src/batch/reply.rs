//! Reads the reply to a batch in one pass.

use std::fmt;
use std::marker::PhantomData;

use serde::de::{self, DeserializeOwned, IgnoredAny, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use crate::ErrorKind;
use crate::retry::Failure;

/// The results of a batch of `count` items, in their order.
pub fn parse<T: DeserializeOwned>(
    json: &[u8],
    count: usize,
) -> Result<impl Iterator<Item = Result<T, Failure>> + use<T>, Failure> {
    let unreadable = |reason: String| Failure::permanent(ErrorKind::OutcomeUnknown, reason);
    // One check of the whole is faster than one of each string.
    let json = str::from_utf8(json).map_err(|error| unreadable(error.to_string()))?;
    let reply: Reply<T> = serde_json::from_str(json)
        .map_err(|error| unreadable(format!("the reply is not the JSON expected: {error}")))?;
    if reply.items.len() != count {
        return Err(unreadable(format!("{} results for {count} items", reply.items.len())));
    }
    Ok(reply.items.into_iter().map(|item| item.0))
}

#[derive(Deserialize)]
#[serde(bound = "T: DeserializeOwned")]
struct Reply<T> {
    items: Vec<ItemResult<T>>,
}

/// `{status, body}`, where the status says which type the body has.
struct ItemResult<T>(Result<T, Failure>);

impl<'de, T: DeserializeOwned> Deserialize<'de> for ItemResult<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(ItemVisitor(PhantomData))
    }
}

#[derive(Deserialize)]
#[serde(field_identifier, rename_all = "lowercase")]
enum Field {
    Status,
    Body,
    #[serde(other)]
    Other,
}

struct ItemVisitor<T>(PhantomData<T>);

impl<'de, T: DeserializeOwned> Visitor<'de> for ItemVisitor<T> {
    type Value = ItemResult<T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a status and a body")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut status: Option<u16> = None;
        let mut success: Option<T> = None;
        // A problem, or a body that comes before its status.
        let mut untyped = Value::Null;
        while let Some(field) = map.next_key::<Field>()? {
            match (field, status) {
                (Field::Status, _) => status = Some(map.next_value()?),
                (Field::Body, Some(200..300)) => success = Some(map.next_value()?),
                (Field::Body, _) => untyped = map.next_value()?,
                (Field::Other, _) => {
                    map.next_value::<IgnoredAny>()?;
                }
            }
        }
        let result = match (success, status) {
            (Some(success), _) => Ok(Ok(success)),
            (None, Some(200..300)) => serde_json::from_value(untyped).map(Ok),
            (None, _) => serde_json::from_value(untyped).map(Failure::from_problem).map(Err),
        };
        result.map(ItemResult).map_err(de::Error::custom)
    }
}
