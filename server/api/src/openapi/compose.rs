//! Compositions: an object made of several types is described as one object.
//!
//! No value can satisfy an `allOf` of objects that each refuse unknown fields, and generators
//! handle `allOf` poorly. The merged objects are open: a reply may get more fields later.

use std::collections::BTreeSet;

use serde_json::{Map, Value, json};

use super::{SCHEMAS, each_object, schemas_of};

/// Replaces every `allOf` by the merged object.
pub fn flatten(document: &mut Value) {
    let Some(schemas) = schemas_of(document) else { return };
    let before = schemas.clone();
    for schema in schemas.values_mut() {
        each_object(schema, &mut |object| {
            if object.contains_key("allOf") {
                *object = merged(object, &before);
            }
        });
    }
}

/// Merges a composition into one object, nested ones first.
fn merged(composed: &Map<String, Value>, schemas: &Map<String, Value>) -> Map<String, Value> {
    let mut whole = composed.clone();
    let parts = whole.remove("allOf");
    let mut properties = Map::new();
    let mut required = BTreeSet::new();
    for part in parts.iter().filter_map(Value::as_array).flatten() {
        let (part, optional) = resolved(part, schemas);
        let part = if part.contains_key("allOf") { merged(&part, schemas) } else { part };
        if let Some(Value::Object(fields)) = part.get("properties") {
            properties.extend(fields.clone());
        }
        if !optional {
            let names = part.get("required").and_then(Value::as_array);
            required
                .extend(names.into_iter().flatten().filter_map(Value::as_str).map(str::to_owned));
        }
        if let (false, Some(text)) = (whole.contains_key("description"), part.get("description")) {
            whole.insert("description".to_owned(), text.clone());
        }
    }
    whole.insert("type".to_owned(), json!("object"));
    whole.insert("properties".to_owned(), Value::Object(properties));
    whole.insert("required".to_owned(), json!(required));
    whole
}

/// The object that a part refers to, and whether it may be absent.
fn resolved(part: &Value, schemas: &Map<String, Value>) -> (Map<String, Value>, bool) {
    let target = part.get("$ref").and_then(Value::as_str).and_then(|at| at.strip_prefix(SCHEMAS));
    if let Some(Value::Object(found)) = target.and_then(|name| schemas.get(name)) {
        return (found.clone(), false);
    }
    let choice = part.get("oneOf").or_else(|| part.get("anyOf")).and_then(Value::as_array);
    if let Some(choice) = choice {
        let some = choice.iter().find(|one| one.get("type") != Some(&json!("null")));
        return (some.map(|one| resolved(one, schemas).0).unwrap_or_default(), true);
    }
    let object = part.as_object().cloned().unwrap_or_default();
    let optional = object.get("type").is_some_and(Value::is_array);
    (object, optional)
}

/// Removes schemas that nothing refers to.
pub fn drop_unused(document: &mut Value) {
    loop {
        let mut used = BTreeSet::new();
        each_object(document, &mut |object| {
            let target = object.get("$ref").and_then(Value::as_str);
            used.extend(target.and_then(|at| at.strip_prefix(SCHEMAS)).map(str::to_owned));
        });
        let Some(schemas) = schemas_of(document) else { return };
        let before = schemas.len();
        schemas.retain(|name, _| used.contains(name));
        if schemas.len() == before {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_composition_becomes_one_open_object_and_unused_parts_are_removed() {
        let closed = |name: &str| {
            json!({"type": "object", "properties": {name: {"type": "string"}},
                "required": [name], "additionalProperties": false})
        };
        let mut document = json!({
            "paths": {"/x": {"$ref": "#/components/schemas/Whole"}},
            "components": {"schemas": {
                "Inner": closed("a"), "Own": closed("b"), "Rest": closed("c"),
                "Middle": {"allOf": [{"$ref": "#/components/schemas/Inner"}, closed("d")]},
                "Whole": {"description": "All.", "allOf": [
                    {"$ref": "#/components/schemas/Middle"},
                    {"oneOf": [{"type": "null"}, {"$ref": "#/components/schemas/Own"}]},
                ]},
            }},
        });
        flatten(&mut document);
        drop_unused(&mut document);
        let schemas = schemas_of(&mut document).unwrap();
        let whole = &schemas["Whole"];
        let names: Vec<_> = whole["properties"].as_object().unwrap().keys().collect();
        assert_eq!(names, ["a", "b", "d"]);
        assert_eq!(whole["required"], json!(["a", "d"]));
        assert!(whole.get("additionalProperties").is_none());
        assert_eq!(schemas.len(), 1);
    }
}
