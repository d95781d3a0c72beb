//! Tests that the finished document is complete: everything in it has a name, a description and
//! limits.

use std::collections::BTreeMap;

use holdfast_marketplace::permissions::Operation;
use serde_json::{Map, Value};

use crate::document;

/// Every operation of the document.
fn operations(document: &Value) -> Vec<(String, &Map<String, Value>)> {
    let paths = document["paths"].as_object().unwrap();
    let each = paths.iter().flat_map(|(path, item)| {
        let operations = item.as_object().unwrap().iter();
        operations
            .map(move |(method, body)| (format!("{method} {path}"), body.as_object().unwrap()))
    });
    each.collect()
}

fn has_text(value: &Value) -> bool {
    value["description"].as_str().is_some_and(|text| !text.trim().is_empty())
}

/// Every property of every schema in the document, with its path.
fn properties<'d>(at: &str, value: &'d Value, found: &mut Vec<(String, &'d Value)>) {
    match value {
        Value::Object(fields) => {
            if let Some(Value::Object(inner)) = fields.get("properties") {
                found.extend(
                    inner.iter().map(|(name, property)| (format!("{at}.{name}"), property)),
                );
            }
            for (name, value) in fields {
                properties(&format!("{at}.{name}"), value, found);
            }
        }
        Value::Array(items) => items.iter().for_each(|item| properties(at, item, found)),
        _ => {}
    }
}

/// Every schema of a number or text.
fn leaves<'d>(at: &str, value: &'d Value, found: &mut Vec<(String, &'d Map<String, Value>)>) {
    match value {
        Value::Object(fields) => {
            if fields.contains_key("type") {
                found.push((at.to_owned(), fields));
            }
            for (name, value) in fields {
                leaves(&format!("{at}.{name}"), value, found);
            }
        }
        Value::Array(items) => items.iter().for_each(|item| leaves(at, item, found)),
        _ => {}
    }
}

#[test]
fn every_route_has_one_row_and_every_row_a_route() {
    let annotations = serde_json::to_value(crate::all().into_openapi()).unwrap();
    let mut routes: Vec<_> = operations(&annotations).into_iter().map(|(name, _)| name).collect();
    let name = |row: &Operation| format!("{} {}", row.method().as_str().to_lowercase(), row.path());
    let mut rows: Vec<_> = Operation::ALL.iter().map(name).collect();
    routes.sort();
    rows.sort();
    assert_eq!(routes, rows);
}

#[test]
fn names_of_operations_are_unique() {
    let document = document();
    let mut seen: BTreeMap<&str, String> = BTreeMap::new();
    for (place, operation) in operations(&document) {
        let name = operation["operationId"].as_str().unwrap();
        if let Some(other) = seen.insert(name, place.clone()) {
            panic!("{place} and {other} are both {name}");
        }
    }
    assert!(seen.len() >= 50);
}

#[test]
fn every_operation_parameter_reply_and_property_is_described() {
    let document = document();
    let mut without = Vec::new();
    for (place, operation) in operations(&document) {
        if !has_text(&Value::Object(operation.clone())) {
            without.push(place.clone());
        }
        for parameter in operation["parameters"].as_array().unwrap() {
            if parameter.get("$ref").is_none() && !has_text(parameter) {
                without.push(format!("{place} ?{}", parameter["name"]));
            }
        }
        for (status, reply) in operation["responses"].as_object().unwrap() {
            if !has_text(resolved(&document, reply)) {
                without.push(format!("{place} -> {status}"));
            }
        }
    }
    let schemas = &document["components"]["schemas"];
    for (name, schema) in schemas.as_object().unwrap() {
        if !has_text(schema) && !name.starts_with("Page_") {
            without.push(name.clone());
        }
    }
    let mut found = Vec::new();
    properties("", schemas, &mut found);
    without.extend(found.iter().filter(|it| !has_text(it.1)).map(|it| it.0.clone()));
    assert!(without.is_empty(), "{} without a text:\n{}", without.len(), without.join("\n"));
}

#[test]
fn every_number_has_limits_and_every_request_text_a_format() {
    let document = document();
    let mut found = Vec::new();
    leaves("", &document, &mut found);
    let is = |schema: &Map<String, Value>, kind: &str| super::is_of(schema, kind);
    let unbounded = found.iter().filter(|(_, schema)| {
        is(schema, "integer") && !(schema.contains_key("minimum") && schema.contains_key("maximum"))
    });
    let unbounded: Vec<_> = unbounded.map(|it| &it.0).collect();
    assert!(unbounded.is_empty(), "numbers without bounds: {unbounded:#?}");
    let mut asked = Vec::new();
    for (place, operation) in operations(&document) {
        leaves(&place, &operation["parameters"], &mut asked);
    }
    let schemas = document["components"]["schemas"].as_object().unwrap();
    for (name, schema) in schemas {
        if schema.get("additionalProperties") == Some(&Value::Bool(false)) {
            leaves(name, schema, &mut asked);
        }
    }
    let formless = asked.iter().filter(|(_, schema)| {
        let form = ["enum", "pattern", "format", "maxLength"];
        is(schema, "string") && !form.iter().any(|key| schema.contains_key(*key))
    });
    let formless: Vec<_> = formless.map(|it| &it.0).collect();
    assert!(formless.is_empty(), "texts without a form: {formless:#?}");
}

/// The schema that a reference points to, or the value itself.
fn resolved<'d>(document: &'d Value, schema: &'d Value) -> &'d Value {
    let target = schema["$ref"].as_str().and_then(|at| at.strip_prefix('#'));
    target.map_or(schema, |place| document.pointer(place).unwrap())
}

/// Paths of unlimited lists in a schema: they have neither a maximum length nor a count of further
/// items.
fn endless(document: &Value, at: &str, schema: &Value, found: &mut Vec<String>) {
    let schema = resolved(document, schema);
    // Types are not recursive, so this ends.
    for part in ["oneOf", "anyOf"].iter().filter_map(|name| schema[*name].as_array()).flatten() {
        endless(document, at, part, found);
    }
    if let Some(items) = schema.get("items") {
        endless(document, &format!("{at}[]"), items, found);
    }
    let fields = schema["properties"].as_object();
    for (name, field) in fields.into_iter().flatten() {
        let place = if at.is_empty() { name.clone() } else { format!("{at}.{name}") };
        let list = resolved(document, field).as_object().filter(|it| super::is_of(it, "array"));
        let counted = fields.is_some_and(|all| all.contains_key(&format!("more_{name}")));
        if list.is_some_and(|list| !counted && !list.contains_key("maxItems")) {
            found.push(place.clone());
        }
        endless(document, &place, field, found);
    }
}

#[test]
fn every_list_is_paginated_or_limited() {
    let document = document();
    let mut pages = 0;
    let mut faults = Vec::new();
    for (place, operation) in operations(&document) {
        let replies = operation["responses"].as_object().unwrap().iter();
        let good = replies.filter(|(status, _)| status.starts_with('2'));
        for schema in good.filter_map(|(_, it)| it.pointer("/content/application~1json/schema")) {
            let shown = resolved(&document, schema);
            if shown["type"] == "array" {
                faults.push(format!("{place} replies a bare list"));
            }
            let mut lists = Vec::new();
            endless(&document, "", schema, &mut lists);
            let paged = shown["properties"].get("next_cursor").is_some();
            // The list that the page is about.
            let own = lists.iter().position(|list| paged && !list.contains('.'));
            own.map(|own| lists.remove(own));
            faults.extend(lists.iter().map(|list| format!("{place} replies all of `{list}`")));
            if !paged {
                continue;
            }
            pages += 1;
            for name in ["limit", "cursor"].iter().filter(|_| place.starts_with("get ")) {
                let parameters = operation["parameters"].as_array().unwrap();
                if !parameters.iter().any(|it| it["name"] == *name && it["in"] == "query") {
                    faults.push(format!("{place} takes no {name}"));
                }
            }
        }
    }
    assert!(pages >= 14, "only {pages} replies are pages");
    assert!(faults.is_empty(), "{faults:#?}");
}
