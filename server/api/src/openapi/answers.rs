//! Replies: each operation lists its statuses and headers, and for errors the codes and their
//! common format.

use std::collections::BTreeMap;

use holdfast_api_hot::ari::NDJSON;
use holdfast_api_types::problem::codes::Known;
use holdfast_marketplace::permissions::Operation;
use http::{Method, StatusCode};
use serde_json::{Map, Value, json};

use super::headers::{self, Facts};
use super::{each_operation, has_parameter, refusals, schemas_of};
use crate::handlers::availability::EVENT_STREAM;

const PROBLEM: &str = "application/problem+json";
/// Operations whose successful replies public caches may keep, although no object in them has a
/// version.
const PUBLIC: &[Operation] =
    &[Operation::GetSigningKeys, Operation::SuggestDestinations, Operation::ListStateLabels];
/// Operations whose successful replies have texts in the requested language.
const SPOKEN: &[Operation] = &[
    Operation::SuggestDestinations,
    Operation::GetHotel,
    Operation::GetCalendar,
    Operation::ExplainStay,
    Operation::GetOffers,
    Operation::CreateHolds,
    Operation::CreateBookings,
    Operation::GetImport,
    Operation::GetReceipt,
    Operation::Search,
    Operation::GetAvailability,
    Operation::ListStateLabels,
    Operation::WriteAri,
];

/// Declares the replies of every operation.
pub fn declare(document: &mut Value) {
    let schemas = schemas_of(document).cloned().unwrap_or_default();
    let mut errors = Map::new();
    each_operation(document, |operation, described| {
        declare_one(operation, described, &schemas, &mut errors);
    });
    document["components"]["responses"] = errors.into();
}

/// Its error replies go to `errors`, where operations share them.
fn declare_one(
    operation: Operation,
    described: &mut Value,
    schemas: &Map<String, Value>,
    errors: &mut Map<String, Value>,
) {
    let facts = facts_of(operation, described, schemas);
    let codes = refusals::codes_of(operation, described);
    let replies = described["responses"].as_object_mut().unwrap();
    for (status, reply) in replies.iter_mut() {
        let number = status.parse().unwrap_or(200);
        if reply["description"].as_str().is_none_or(str::is_empty) {
            reply["description"] = json!(if number == 201 { "Created." } else { "Success." });
        }
        reply["headers"] = headers::of_reply(number, &facts);
        if number == 201
            && let Some(schema) = minimal(operation, schemas)
        {
            reply["x-minimal"] = schema;
        }
    }
    if operation.method() == Method::GET && facts.tagged {
        let headers = headers::of_reply(304, &facts);
        let text = "The version in `If-None-Match` is still current.";
        replies.insert("304".to_owned(), json!({"description": text, "headers": headers}));
    }
    for (status, known) in by_status(&codes) {
        let reply = refusal(status, &known, &facts);
        let name = error_name(status, &reply);
        let reference = json!({"$ref": format!("#/components/responses/{name}")});
        replies.insert(status.to_string(), reference);
        assert_eq!(errors.entry(name).or_insert_with(|| reply.clone()), &reply);
    }
}

/// Such as `Conflict_3fa2c1`. With a running number, a new reply would rename others.
fn error_name(status: u16, reply: &Value) -> String {
    let reason = StatusCode::from_u16(status).unwrap().canonical_reason().unwrap();
    let digest = blake3::hash(format!("{}{}", reply["x-codes"], reply["headers"]).as_bytes());
    format!("{}_{}", reason.replace(' ', ""), &digest.to_hex()[..6])
}

/// The schema of a reply to `Prefer: return=minimal`. It stands beside that of the full reply,
/// because a choice of the two would make the fields of generated clients optional.
fn minimal(operation: Operation, schemas: &Map<String, Value>) -> Option<Value> {
    let part = |name: &str, fields: &[&str]| {
        let field = |it: &&str| ((*it).to_owned(), schemas[name]["properties"][*it].clone());
        let properties: Map<_, _> = fields.iter().map(field).collect();
        json!({"type": "object", "required": fields, "properties": properties})
    };
    match operation {
        Operation::CreateHold => {
            let mut hold = part("HoldView", &["id", "status", "quote", "expires_at"]);
            hold["properties"]["quote"] = part("QuoteView", &["total"]);
            Some(hold)
        }
        Operation::CreateBooking => {
            Some(part("BookingView", &["id", "reference", "status", "total", "version"]))
        }
        _ => None,
    }
}

/// An annotation has only successful replies, and the first one is the usual one.
fn facts_of(operation: Operation, described: &Value, schemas: &Map<String, Value>) -> Facts {
    let reply = described["responses"].as_object().unwrap().values().next().unwrap();
    let content = &reply["content"];
    let reference = content["application/json"]["schema"]["$ref"].as_str();
    let shown = reference.and_then(|reference| schemas.get(reference.rsplit('/').next()?));
    let versioned = shown.is_some_and(|schema| schema.pointer("/properties/version").is_some());
    Facts {
        keyed: has_parameter(described, "Idempotency-Key"),
        shortened: has_parameter(described, "Prefer"),
        download: matches!(
            operation,
            Operation::ListHotelBookings
                | Operation::GetDailyReport
                | Operation::GetPaceReport
                | Operation::GetSummaryReport
                | Operation::GetImportReport
                | Operation::GetReceipt
        ),
        spoken: SPOKEN.contains(&operation),
        // Objects with a version have an `ETag`; so do replies that public caches may keep.
        tagged: versioned || operation == Operation::ListRooms || PUBLIC.contains(&operation),
        live: [EVENT_STREAM, NDJSON].iter().any(|media| content.get(media).is_some()),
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
