//! Reads the body of a batch: in one pass if all items are well formed, and else item by item.

use std::fmt;
use std::marker::PhantomData;

use compact_str::CompactString;
use serde::de::value::{MapAccessDeserializer, StrDeserializer};
use serde::de::{
    DeserializeOwned, DeserializeSeed, Error, IgnoredAny, MapAccess, SeqAccess, Visitor,
};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::json::{Read, parse, parse_text};
use crate::limits::BATCH_ITEMS_MAX;
use crate::message;
use crate::problem::Problem;

/// The field that an item has in addition to those of a single request.
const KEY: &str = "idempotency_key";

/// The body of a single request, and its key, which is not checked yet.
#[derive(Debug)]
pub struct Item<T> {
    pub key: Option<String>,
    pub body: T,
}

/// The items of a batch, or their problems. Fails as a whole only if the body is not a batch.
pub fn parse_batch<T: DeserializeOwned>(
    bytes: &[u8],
) -> Result<Vec<Result<Item<T>, Problem>>, Problem> {
    let problem = match parse::<Batch<Item<T>>>(bytes) {
        Ok(batch) => return Ok(batch.check()?.into_iter().map(Ok).collect()),
        Err(problem) => problem,
    };
    let Ok(text) = str::from_utf8(bytes) else { return Err(problem) };
    let items = parse_text::<Batch<&RawValue>>(text, Read::Body)?.check()?;
    Ok(items.into_iter().map(|item| parse_text(item.get(), Read::Body)).collect())
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Batch<T> {
    items: Items<T>,
}

impl<T> Batch<T> {
    fn check(self) -> Result<Vec<T>, Problem> {
        if (1..=BATCH_ITEMS_MAX).contains(&self.items.0.len()) {
            return Ok(self.items.0);
        }
        let detail = message!("must have 1 to {most} items", most = BATCH_ITEMS_MAX);
        Err(Problem::field("/items", "list.length", detail).of_request())
    }
}

/// Keeps at most one item more than a batch may have.
struct Items<T>(Vec<T>);

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Items<T> {
    fn deserialize<D: Deserializer<'de>>(reader: D) -> Result<Self, D::Error> {
        reader.deserialize_seq(ItemsVisitor(PhantomData))
    }
}

struct ItemsVisitor<T>(PhantomData<T>);

impl<'de, T: Deserialize<'de>> Visitor<'de> for ItemsVisitor<T> {
    type Value = Items<T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Items<T>, A::Error> {
        let mut items = Vec::with_capacity(BATCH_ITEMS_MAX);
        while let Some(item) = list.next_element::<T>()? {
            items.push(item);
            if items.len() > BATCH_ITEMS_MAX {
                while list.next_element::<IgnoredAny>()?.is_some() {}
                break;
            }
        }
        Ok(Items(items))
    }
}

/// By hand, because `serde(flatten)` would copy every value and let unknown fields pass.
impl<'de, T: Deserialize<'de>> Deserialize<'de> for Item<T> {
    fn deserialize<D: Deserializer<'de>>(reader: D) -> Result<Self, D::Error> {
        reader.deserialize_map(ItemVisitor(PhantomData))
    }
}

struct ItemVisitor<T>(PhantomData<T>);

impl<'de, T: Deserialize<'de>> Visitor<'de> for ItemVisitor<T> {
    type Value = Item<T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<Item<T>, A::Error> {
        let mut key = None;
        let body =
            T::deserialize(MapAccessDeserializer::new(WithoutKey { fields, key: &mut key }))?;
        Ok(Item { key, body })
    }
}

/// The fields of an item, with its key set aside.
struct WithoutKey<'k, A> {
    fields: A,
    key: &'k mut Option<String>,
}

impl<'de, A: MapAccess<'de>> MapAccess<'de> for WithoutKey<'_, A> {
    type Error = A::Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, A::Error> {
        while let Some(name) = self.fields.next_key::<CompactString>()? {
            if name.as_str() != KEY {
                return seed.deserialize(StrDeserializer::<A::Error>::new(&name)).map(Some);
            }
            if self.key.replace(self.fields.next_value::<String>()?).is_some() {
                return Err(A::Error::duplicate_field(KEY));
            }
        }
        Ok(None)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, A::Error> {
        self.fields.next_value_seed(seed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::hold::ExtendBody;

    /// For each item its key and value, or its code and pointer.
    fn read(body: &str) -> Result<Vec<String>, String> {
        let fault = |problem: Problem| {
            let pointer = problem.errors.first().map_or("", |error| error.pointer.as_str());
            format!("{} {pointer}", problem.code)
        };
        let items = parse_batch::<ExtendBody>(body.as_bytes()).map_err(fault)?;
        let shown = |item: Item<ExtendBody>| format!("{:?} {:?}", item.key, item.body.ttl_s);
        Ok(items.into_iter().map(|item| item.map_or_else(fault, shown)).collect())
    }

    #[test]
    fn a_misshapen_item_fails_alone() {
        let good = r#"{"ttl_s": 5, "idempotency_key": "a"}"#;
        for (item, expected) in [
            ("{}", "None None"),
            (r#"{"ttl": 5}"#, "field.unknown /ttl"),
            (r#"{"ttl_s": "5"}"#, "field.invalid /ttl_s"),
            (r#"{"idempotency_key": 5}"#, "field.invalid /idempotency_key"),
            (
                r#"{"idempotency_key": "a", "idempotency_key": "b"}"#,
                "field.duplicate /idempotency_key",
            ),
            ("[5]", "field.invalid "),
            ("null", "field.invalid "),
        ] {
            let items = read(&format!(r#"{{"items": [{item}, {good}]}}"#)).unwrap();
            assert_eq!(items, [expected, r#"Some("a") Some(5)"#]);
        }
    }

    #[test]
    fn what_is_no_batch_fails_as_a_whole() {
        let of = |count| format!(r#"{{"items": [{}]}}"#, vec!["{}"; count].join(","));
        assert_eq!(read(&of(BATCH_ITEMS_MAX)).unwrap().len(), BATCH_ITEMS_MAX);
        for (body, expected) in [
            (of(0), "list.length /items"),
            (of(BATCH_ITEMS_MAX + 1), "list.length /items"),
            (of(BATCH_ITEMS_MAX + 9), "list.length /items"),
            (r#"{"items": [{}], "more": 1}"#.to_owned(), "field.unknown /more"),
            (r#"{"items": [{}"#.to_owned(), "request.malformed "),
        ] {
            assert_eq!(read(&body).unwrap_err(), expected);
        }
    }
}
