//! Generates `openapi.json`: what the handlers and their types say, and what all operations share.
//!
//! Types and handlers are annotated where they are defined. This module adds what would otherwise
//! be repeated: an operation's name, tag, roles, path parameters, errors and headers, the limits of
//! numbers, and descriptions of fields that mean the same everywhere.
//! **Invariant:** the finished document is valid OpenAPI 3.1 and describes everything in it.

mod answers;
mod bounds;
mod closed;
mod compose;
mod examples;
mod headers;
mod meanings;
mod operations;
mod refusals;
mod schemas;
mod table;
mod words;

use holdfast_marketplace::permissions::Operation;
use serde_json::{Map, Value, json};

use crate::docs::dates::each_object;

/// The path of schemas in the document.
const SCHEMAS: &str = "#/components/schemas/";

/// `./dev fix` sets this, so that the test writes the file instead of comparing it.
const WRITE: &str = "HOLDFAST_WRITE_OPENAPI";

#[test]
fn the_checked_in_description_is_the_one_that_the_code_gives() {
    let generated = format!("{:#}\n", finish(&crate::all().into_openapi()));
    if std::env::var_os(WRITE).is_some() {
        std::fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/openapi.json"), generated).unwrap();
    } else {
        assert!(generated == crate::DESCRIPTION, "openapi.json is outdated; run ./dev fix");
    }
}

fn finish(document: &utoipa::openapi::OpenApi) -> Value {
    let mut document = serde_json::to_value(document).unwrap();
    schemas::mend(&mut document);
    compose::flatten(&mut document);
    closed::close(&mut document);
    operations::describe(&mut document);
    words::describe(&mut document);
    bounds::limit(&mut document);
    bounds::limit_lists(&mut document);
    schemas::copy_line(&mut document);
    headers::declare(&mut document);
    answers::declare(&mut document);
    examples::give(&mut document);
    compose::drop_unused(&mut document);
    document
}

/// Calls `with` for every operation and its description.
fn each_operation(document: &mut Value, mut with: impl FnMut(Operation, &mut Value)) {
    for operation in Operation::ALL {
        let method = operation.method().as_str().to_ascii_lowercase();
        let item = document["paths"].get_mut(operation.path());
        if let Some(described) = item.and_then(|item| item.get_mut(&method)) {
            with(*operation, described);
        }
    }
}

/// The parameters of an operation.
fn parameters_of(described: &mut Value) -> &mut Vec<Value> {
    let fields = described.as_object_mut().unwrap();
    fields.entry("parameters").or_insert(json!([])).as_array_mut().unwrap()
}

fn has_parameter(described: &Value, name: &str) -> bool {
    described["parameters"].as_array().into_iter().flatten().any(|it| it["name"] == name)
}

/// The schemas of the document, by name.
fn schemas_of(document: &mut Value) -> Option<&mut Map<String, Value>> {
    document.pointer_mut("/components/schemas").and_then(Value::as_object_mut)
}

/// Whether a schema's type is, or includes, `kind`.
fn is_of(schema: &Map<String, Value>, kind: &str) -> bool {
    match schema.get("type") {
        Some(Value::String(found)) => found == kind,
        Some(Value::Array(kinds)) => kinds.iter().any(|found| found == kind),
        _ => false,
    }
}

#[cfg(test)]
mod tests;
