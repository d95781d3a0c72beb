//! Replies: each operation lists its statuses and headers, and for errors the codes and their
//! common format.

use std::collections::BTreeMap;

use holdfast_api_hot::ari::NDJSON;
use holdfast_api_types::problem::codes::{self, Known};
use serde_json::{Map, Value, json};

use super::headers::{self, Facts};
use super::{Operation, each_operation, refusals, schemas_of};
use crate::handlers::availability::EVENT_STREAM;

const PROBLEM: &str = "application/problem+json";
/// Operations whose successful replies public caches may keep, although no object in them has a
/// version.
const PUBLIC: [&str; 3] = ["/.well-known/jwks.json", "/v1/destinations", "/v1/states"];
/// Operations whose successful replies have texts in the requested language.
const SPOKEN: [(&str, &str); 10] = [
    ("get", "/v1/destinations"),
    ("get", "/v1/hotels/{id}"),
    ("get", "/v1/hotels/{id}/calendar"),
    ("get", "/v1/hotels/{id}/explain"),
    ("get", "/v1/hotels/{id}/offers"),
    ("get", "/v1/imports/{id}"),
    ("get", "/v1/receipts/{id}"),
    ("get", "/v1/search"),
    ("get", "/v1/states"),
    ("post", "/v1/ari"),
];

/// Declares the replies of every operation.
pub fn declare(document: &mut Value) {
    let schemas = schemas_of(document).cloned().unwrap_or_default();
    each_operation(document, |operation| declare_one(operation, &schemas));
}

fn declare_one(operation: Operation<'_>, schemas: &Map<String, Value>) {
    let facts = facts_of(&operation, schemas);
    let codes = refusals::codes_of(operation.method, operation.path, operation.body);
    let replies = operation.body.get("responses").and_then(Value::as_object);
    let good = replies.into_iter().flatten().filter(|(status, _)| status.starts_with('2'));
    let mut replies: Map<String, Value> =
        good.map(|(status, reply)| (status.clone(), reply.clone())).collect();
    for (status, reply) in &mut replies {
        let number = status.parse().unwrap_or(200);
        if reply["description"].as_str().is_none_or(str::is_empty) {
            reply["description"] = json!(if number == 201 { "Created." } else { "Success." });
        }
        reply["headers"] = headers::of_reply(number, &facts);
    }
    if operation.method == "get" && facts.tagged {
        let headers = headers::of_reply(304, &facts);
        let text = "The version in `If-None-Match` is still current.";
        replies.insert("304".to_owned(), json!({"description": text, "headers": headers}));
    }
    for (status, known) in by_status(&codes) {
        replies.insert(status.to_string(), refusal(status, &known, &facts));
    }
    operation.body.insert("responses".to_owned(), Value::Object(replies));
}

fn facts_of(operation: &Operation<'_>, schemas: &Map<String, Value>) -> Facts {
    let named = |name: &str| {
        let parameters = operation.body.get("parameters").and_then(Value::as_array);
        parameters.into_iter().flatten().any(|parameter| parameter["name"] == json!(name))
    };
    let replies = operation.body.get("responses").and_then(Value::as_object);
    let good = replies.into_iter().flatten().find(|(status, _)| status.starts_with('2'));
    let shown = good.and_then(|(_, reply)| {
        reply.pointer("/content/application~1json/schema/$ref")?.as_str()?.rsplit('/').next()
    });
    let shown = shown.and_then(|name| schemas.get(name));
    let versioned = shown.is_some_and(|schema| schema.pointer("/properties/version").is_some());
    Facts {
        keyed: named("Idempotency-Key"),
        download: ["/v1/imports/{id}/report", "/v1/receipts/{id}"].contains(&operation.path),
        spoken: SPOKEN.contains(&(operation.method, operation.path)),
        // Objects with a version have an `ETag`; so do replies that public caches may keep.
        tagged: versioned || PUBLIC.contains(&operation.path),
        live: good.is_some_and(|(_, reply)| {
            [EVENT_STREAM, NDJSON].iter().any(|media| reply["content"].get(media).is_some())
        }),
    }
}

fn by_status(codes: &[&'static Known]) -> BTreeMap<u16, Vec<&'static Known>> {
    let mut found: BTreeMap<u16, Vec<_>> = BTreeMap::new();
    for known in codes {
        for status in known.statuses {
            found.entry(*status).or_default().push(*known);
        }
    }
    found
}

fn refusal(status: u16, known: &[&'static Known], facts: &Facts) -> Value {
    let lines: Vec<_> = known.iter().map(|it| format!("- `{}`: {}", it.code, it.title)).collect();
    let codes: Vec<_> = known.iter().map(|it| it.code).collect();
    json!({
        "description": lines.join("\n"),
        "headers": headers::of_reply(status, facts),
        "content": {PROBLEM: {"schema": {"$ref": "#/components/schemas/Problem"}}},
        "x-codes": codes,
    })
}

/// The table row of a code that an operation lists.
pub fn known(code: &str) -> Option<&'static Known> {
    codes::problem(code)
}
