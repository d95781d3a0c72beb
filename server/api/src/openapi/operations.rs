//! Operations: a name for each, derived from method and path, and the parameters in paths.
//!
//! **Invariant:** names are unique, and a name changes only with its path.

use holdfast_http::language;
use holdfast_http::operations::name_of;
use serde_json::{Map, Value, json};

use super::{Operation, each_operation};

/// Names every operation.
pub fn name(document: &mut Value) {
    each_operation(document, |operation| {
        let id = name_of(operation.method, operation.path);
        operation.body.insert("operationId".to_owned(), json!(id));
        // Explicitly empty: the operation needs no authentication.
        operation.body.entry("security").or_insert_with(|| json!([]));
        accept_language(operation.body);
        describe_path(operation);
    });
}

/// Every operation accepts `lang`, also if only its errors have texts.
fn accept_language(operation: &mut Map<String, Value>) {
    let parameters = operation.entry("parameters").or_insert_with(|| json!([]));
    if let Some(parameters) = parameters.as_array_mut()
        && !parameters.iter().any(|parameter| parameter["name"] == language::PARAMETER)
    {
        parameters.push(json!({"name": language::PARAMETER, "in": "query", "required": false,
            "schema": {"type": "string", "enum": ["th", "en"]}}));
    }
}

/// Describes the id in a path by the path segment before it.
fn describe_path(operation: Operation<'_>) {
    let before = operation.path.split("/{id}").next().and_then(|head| head.rsplit('/').next());
    let (what, prefix) = match before.unwrap_or_default() {
        "hotels" => ("hotel", "htl"),
        "room-types" => ("room type", "rt"),
        "rate-plans" => ("rate plan", "rp"),
        "holds" => ("hold", "hold"),
        "bookings" => ("booking", "bkg"),
        "receipts" => ("receipt", "rct"),
        "photos" => ("photo", "pho"),
        "blocks" => ("block", "blk"),
        "waitlist" => ("waitlist entry", "wl"),
        "partners" => ("organisation", "ptn"),
        "users" => ("user", "usr"),
        "sessions" => ("session", "ses"),
        "saved-searches" => ("saved search", "sav"),
        "invitations" => ("invitation", "inv"),
        "api-keys" => ("API key", "key"),
        "imports" => ("import", "imp"),
        "webhooks" => ("webhook", "whk"),
        "changes" => ("change", "chg"),
        _ => return,
    };
    let parameters = operation.body.get_mut("parameters").and_then(Value::as_array_mut);
    for parameter in parameters.into_iter().flatten() {
        if parameter.get("in") == Some(&json!("path"))
            && parameter.get("name") == Some(&json!("id"))
        {
            parameter["description"] = json!(format!("The {what}'s id."));
            parameter["schema"] = super::words::id(prefix);
        }
    }
}
