//! Schemas: optional fields may be left out; they are never `null`.

use serde_json::{Value, json};

use super::{each_object, each_operation, schemas_of};
use crate::handlers::availability::EVENT_STREAM;

/// Describes the items of a page by reference.
fn pages(document: &mut Value) {
    let Some(schemas) = schemas_of(document) else { return };
    let known: Vec<String> = schemas.keys().cloned().collect();
    for (name, page) in schemas.iter_mut() {
        let Some(of) = name.strip_prefix("Page_").filter(|of| known.iter().any(|it| it == of))
        else {
            continue;
        };
        if let Some(items) = page.pointer_mut("/properties/items/items") {
            *items = json!({"$ref": format!("#/components/schemas/{of}")});
        }
    }
}

/// Describes a stream of server-sent events by one event; its handler names only the `data`.
fn events(document: &mut Value) {
    each_object(document, &mut |content| {
        let Some(media) = content.get_mut(EVENT_STREAM) else { return };
        media["schema"] = json!({"type": "object", "properties": {
            "id": {"type": "string", "description": "The event's position."},
            "event": {"type": "string", "description": "The event's name."},
            "data": {"type": "string", "description": "One line of JSON.",
                "contentMediaType": "application/json", "contentSchema": media["schema"]},
        }});
    });
}

/// Describes an optional body by its schema when present.
pub fn mend(document: &mut Value) {
    // JSON Schema has a list of examples.
    each_object(document, &mut |object| {
        if object.contains_key("schema") || object.contains_key("in") {
            return;
        }
        if let Some(example) = object.remove("example") {
            object.insert("examples".to_owned(), json!([example]));
        }
    });
    pages(document);
    events(document);
    each_operation(document, |_, described| {
        let Some(body) = described.get_mut("requestBody") else { return };
        let Some(content) = body.get_mut("content").and_then(Value::as_object_mut) else { return };
        let mut optional = false;
        for media in content.values_mut() {
            let choice = media.pointer("/schema/oneOf").and_then(Value::as_array);
            let some = choice.into_iter().flatten().find(|one| one["type"] != json!("null"));
            if let Some(some) = some.cloned() {
                media["schema"] = some;
                optional = true;
            }
        }
        body["required"] = json!(!optional);
    });
}

/// Describes a line of a file as one of the stream that needs no `seq`.
pub fn copy_line(document: &mut Value) {
    let schemas = &mut document["components"]["schemas"];
    let mut line = schemas["AriLine"].clone();
    if let Some(required) = line["required"].as_array_mut() {
        required.retain(|name| name != "seq");
    }
    line["properties"]["seq"]["description"] = json!("Ignored.");
    schemas["ImportLine"] = line;
}
