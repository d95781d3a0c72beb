//! Request bodies: unknown fields are not allowed, because no handler accepts them; and a new
//! promotion requires its code.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::{SCHEMAS, each_object, each_operation, schemas_of};

/// Closes every object that a request body is or contains.
pub fn close(document: &mut Value) {
    new_promo(document);
    let mut referenced = BTreeSet::new();
    each_operation(document, |_, described| {
        if let Some(body) = described.get_mut("requestBody") {
            close_within(body, &mut referenced);
        }
    });
    let Some(schemas) = schemas_of(document) else { return };
    let mut seen = BTreeSet::new();
    while let Some(name) = referenced.pop_first() {
        if let (true, Some(schema)) = (seen.insert(name.clone()), schemas.get_mut(&name)) {
            close_within(schema, &mut referenced);
        }
    }
}

/// Closes the objects written here; collects the names of referenced ones.
fn close_within(value: &mut Value, named: &mut BTreeSet<String>) {
    each_object(value, &mut |object| {
        if object.get("properties").is_some_and(Value::is_object) {
            object.entry("additionalProperties").or_insert(json!(false));
        }
        let target = object.get("$ref").and_then(Value::as_str);
        named.extend(target.and_then(|at| at.strip_prefix(SCHEMAS)).map(str::to_owned));
    });
}

/// A new promotion requires a code; an update may leave it out.
fn new_promo(document: &mut Value) {
    let Some(schemas) = schemas_of(document) else { return };
    let Some(mut body) = schemas.get("PromoBody").cloned() else { return };
    if let Some(required) = body.get_mut("required").and_then(Value::as_array_mut) {
        required.push(json!("code"));
    }
    body["description"] = json!("A new promotion.");
    body["properties"]["code"]["type"] = json!("string");
    schemas.insert("NewPromoBody".to_owned(), body);
    let of = "/paths/~1v1~1promo-codes/post/requestBody/content/application~1json/schema";
    if let Some(schema) = document.pointer_mut(of) {
        *schema = json!({"$ref": format!("{SCHEMAS}NewPromoBody")});
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::document;

    #[test]
    fn request_schemas_are_closed_and_reply_schemas_are_open() {
        let object = |of: &str| json!({"type": "object", "properties": {"it": {"$ref": of}}});
        let body = json!({"schema": {"$ref": "#/components/schemas/Outer"}});
        let mut document = json!({
            "paths": {"/v1/holds": {"post": {"requestBody": {"content": {"application/json": body}}}}},
            "components": {"schemas": {
                "Outer": {"oneOf": [object("#/components/schemas/Inner"), {"type": "string"}]},
                "Inner": object("#/components/schemas/Outer"),
                "Reply": object("#/components/schemas/Inner"),
            }},
        });
        close(&mut document);
        let schemas = schemas_of(&mut document).unwrap();
        assert_eq!(schemas["Outer"]["oneOf"][0]["additionalProperties"], json!(false));
        assert_eq!(schemas["Inner"]["additionalProperties"], json!(false));
        assert!(schemas["Reply"].get("additionalProperties").is_none());
    }

    #[test]
    fn a_new_promotion_needs_its_code() {
        let document = document();
        let at = |method: &str, path: &str| {
            let body = &document["paths"][path][method]["requestBody"]["content"];
            let name = body["application/json"]["schema"]["$ref"].as_str().unwrap();
            let schema = document.pointer(name.trim_start_matches('#')).unwrap();
            schema["required"].as_array().unwrap().contains(&json!("code"))
        };
        assert!(at("post", "/v1/promo-codes"));
        assert!(!at("put", "/v1/promo-codes/{code}"));
    }
}
