//! Generates `openapi.json`: what the doors' own types say, and what all doors share.
//!
//! Types and doors are annotated where they are defined. This module adds in one pass what would
//! otherwise be repeated: operation names, errors by operation, headers, number limits, and
//! descriptions of fields that mean the same everywhere. **Invariant:** the finished document is
//! valid OpenAPI 3.1 and describes everything in it.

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

use serde_json::{Map, Value};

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
    // Made of our own types, so this cannot fail; the first test would find such a bug.
    let mut document = serde_json::to_value(document).unwrap_or_default();
    schemas::mend(&mut document);
    compose::flatten(&mut document);
    closed::close(&mut document);
    operations::name(&mut document);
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

/// An operation with its path and method.
struct Operation<'d> {
    method: &'d str,
    path: &'d str,
    body: &'d mut Map<String, Value>,
}

/// Calls `with` for every operation.
fn each_operation(document: &mut Value, mut with: impl FnMut(Operation<'_>)) {
    let paths = document.get_mut("paths").and_then(Value::as_object_mut);
    for (path, item) in paths.into_iter().flatten() {
        for (method, operation) in item.as_object_mut().into_iter().flatten() {
            if let Some(body) = operation.as_object_mut() {
                with(Operation { method, path, body });
            }
        }
    }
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
