//! Operations: a name for each, derived from method and path, and the parameters in paths.
//!
//! **Invariant:** names are unique, and a name changes only with its path.

use serde_json::{Map, Value, json};

use super::{Operation, each_operation};
use crate::language;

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

/// `GET /v1/hotels/{id}/offers` is `get_hotels_by_id_offers`.
pub fn name_of(method: &str, path: &str) -> String {
    let parts = path.split('/').filter(|part| !part.is_empty() && *part != "v1");
    let words = parts.map(|part| match part.strip_prefix('{') {
        Some(name) => format!("by_{}", name.trim_end_matches('}')),
        None => part.trim_start_matches('.').to_owned(),
    });
    let words: Vec<_> = words.collect();
    let name = format!("{}_{}", method.to_ascii_lowercase(), words.join("_"));
    name.replace(|symbol: char| !symbol.is_ascii_alphanumeric(), "_")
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operation_names_come_from_method_and_path() {
        assert_eq!(name_of("get", "/v1/hotels/{id}/offers"), "get_hotels_by_id_offers");
        assert_eq!(name_of("post", "/v1/bookings/{id}/check-in"), "post_bookings_by_id_check_in");
        assert_eq!(name_of("get", "/.well-known/jwks.json"), "get_well_known_jwks_json");
    }
}
