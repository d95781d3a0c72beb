//! Compares the operations of two OpenAPI documents: callers, parameters, bodies and replies.

mod schemas;
mod tests;

use std::collections::BTreeMap;

use serde_json::{Value, json};

use self::schemas::{Direction, Schemas, entries, items, resolve};
use super::assert_no_breaks;

#[test]
fn every_released_operation_accepts_and_returns_what_it_did() {
    let current = holdfast_api::document();
    assert_no_breaks("openapi.json", |frozen| {
        document_breaks(&serde_json::from_str(frozen).unwrap(), &current)
    });
}

fn document_breaks(old_document: &Value, new_document: &Value) -> Vec<String> {
    let mut requests = Schemas::new(old_document, new_document, Direction::Request);
    let mut replies = Schemas::new(old_document, new_document, Direction::Reply);
    let mut breaks = Vec::new();
    for (path, operations) in entries(&old_document["paths"]) {
        for (method, old) in entries(operations) {
            let new = &new_document["paths"][path][method];
            if new.is_null() {
                breaks.push(format!("{method} {path}: the operation is gone"));
                continue;
            }
            let mut found = request_breaks(&mut requests, old, new);
            found.extend(reply_breaks(&mut replies, old, new));
            breaks.extend(found.iter().map(|line| format!("{method} {path}: {line}")));
        }
    }
    breaks
}

fn request_breaks(schemas: &mut Schemas<'_>, old: &Value, new: &Value) -> Vec<String> {
    let mut breaks = Vec::new();
    // Generated clients name their functions after it.
    if old["operationId"] != new["operationId"] {
        breaks.push(format!("operationId {} is gone", old["operationId"]));
    }
    let refused = callers(old).into_iter().filter(|caller| !admits(new, caller));
    breaks.extend(refused.map(|caller| format!("no longer open to {caller}")));

    let old_parameters = parameters(schemas.old_document, old);
    let new_parameters = parameters(schemas.new_document, new);
    for (name, before) in &old_parameters {
        match new_parameters.get(name) {
            Some(after) => breaks.extend(schemas.breaks(name, &before["schema"], &after["schema"])),
            None => breaks.push(format!("{name} is gone")),
        }
    }
    for (name, after) in &new_parameters {
        if is_required(after) && !old_parameters.get(name).copied().is_some_and(is_required) {
            breaks.push(format!("{name} is newly required"));
        }
    }
    if is_required(&new["requestBody"]) && !is_required(&old["requestBody"]) {
        breaks.push("the request body is newly required".to_owned());
    }
    breaks.extend(body_breaks(schemas, "request", &old["requestBody"], &new["requestBody"]));
    breaks
}

fn reply_breaks(schemas: &mut Schemas<'_>, old: &Value, new: &Value) -> Vec<String> {
    let mut breaks = Vec::new();
    for (status, before) in entries(&old["responses"]) {
        let before = resolve(schemas.old_document, before);
        let after = resolve(schemas.new_document, &new["responses"][status]);
        if after.is_null() {
            breaks.push(format!("reply {status} is gone"));
            continue;
        }
        for (header, _) in entries(&before["headers"]) {
            if after["headers"][header].is_null() {
                breaks.push(format!("reply {status} header {header} is gone"));
            }
        }
        for code in items(&before["x-codes"]) {
            if !items(&after["x-codes"]).contains(code) {
                breaks.push(format!("reply {status} code {code} is gone"));
            }
        }
        breaks.extend(body_breaks(schemas, &format!("reply {status}"), before, after));
    }
    breaks
}

fn body_breaks(schemas: &mut Schemas<'_>, place: &str, old: &Value, new: &Value) -> Vec<String> {
    let mut breaks = Vec::new();
    for (media_type, before) in entries(&old["content"]) {
        let after = &new["content"][media_type];
        if after.is_null() {
            breaks.push(format!("{place} {media_type} is gone"));
        } else {
            let body = format!("{place} {media_type} body");
            breaks.extend(schemas.breaks(&body, &before["schema"], &after["schema"]));
        }
    }
    breaks
}

/// An operation's parameters, by names such as `query parameter limit`.
fn parameters<'a>(document: &'a Value, operation: &'a Value) -> BTreeMap<String, &'a Value> {
    let mut by_name = BTreeMap::new();
    for parameter in items(&operation["parameters"]) {
        let parameter = resolve(document, parameter);
        let location = parameter["in"].as_str().unwrap();
        let name = parameter["name"].as_str().unwrap();
        by_name.insert(format!("{location} parameter {name}"), parameter);
    }
    by_name
}

fn is_required(parameter_or_body: &Value) -> bool {
    parameter_or_body["required"].as_bool().unwrap_or(false)
}

const ANYBODY: &str = "anybody";
const EVERY_ROLE: &str = "every role";

/// Who may call an operation: anybody, every role, or some roles by name.
fn callers(operation: &Value) -> Vec<&str> {
    let choices = items(&operation["security"]);
    if choices.is_empty() || choices.contains(&json!({})) {
        return vec![ANYBODY];
    }
    let roles = choices.iter().flat_map(|choice| items(&choice["bearer"]));
    let roles: Vec<_> = roles.filter_map(Value::as_str).collect();
    if roles.is_empty() { vec![EVERY_ROLE] } else { roles }
}

fn admits(operation: &Value, caller: &str) -> bool {
    let admitted = callers(operation);
    admitted.contains(&caller)
        || admitted.contains(&ANYBODY)
        || (admitted.contains(&EVERY_ROLE) && caller != ANYBODY)
}
