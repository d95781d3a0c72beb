//! Shows that the comparison of OpenAPI documents reports each kind of break, and no addition.

use serde_json::{Value, json};

use super::document_breaks;

const OPERATION: &str = "/paths/~1holds/post";
const REQUEST: &str = "/components/schemas/Request";
const REPLY: &str = "/components/schemas/Reply";

fn document() -> Value {
    let body = |name: &str| json!({"application/json": {"schema": {"$ref": format!("#/components/schemas/{name}")}}});
    let operation = json!({
        "operationId": "hold",
        "security": [{"bearer": ["guest"]}, {"bearer": ["admin"]}],
        "parameters": [{"in": "header", "name": "If-Match", "required": false}],
        "requestBody": {"required": false, "content": body("Request")},
        "responses": {
            "201": {"headers": {"ETag": {}}, "content": body("Reply")},
            "409": {"x-codes": ["sold_out"]},
        },
    });
    let request = json!({"type": "object", "required": [], "properties": {
        "rooms": {"type": "integer", "minimum": 1, "maximum": 9},
        "note": {"type": ["string", "null"]},
        "meals": {"type": "array", "items": {"type": "string", "enum": ["none", "all"]}},
    }});
    let reply = json!({"type": "object", "required": ["at"], "properties": {
        "at": {"type": "string", "format": "date"},
        "next": {"oneOf": [{"type": "null"}, {"$ref": "#/components/schemas/Reply"}]},
    }});
    json!({
        "paths": {"/holds": {"post": operation}},
        "components": {"schemas": {"Request": request, "Reply": reply}},
    })
}

/// The breaks after `key` is set in the object at `pointer`; `null` removes the key.
fn breaks_after(pointer: &str, key: &str, value: Value) -> String {
    let mut changed = document();
    let object = changed.pointer_mut(pointer).unwrap().as_object_mut().unwrap();
    object.insert(key.to_owned(), value);
    object.retain(|_, value| !value.is_null());
    document_breaks(&document(), &changed).join("\n")
}

#[test]
fn what_an_operation_loses_or_newly_requires_is_a_break() {
    assert_eq!(breaks_after("/paths", "/holds", json!(null)), "post /holds: the operation is gone");
    for (place, key, value, expected) in [
        ("", "operationId", json!("other"), "operationId \"hold\" is gone"),
        ("", "security", json!([{"bearer": ["admin"]}]), "no longer open to guest"),
        ("", "parameters", json!([]), "header parameter If-Match is gone"),
        ("/parameters/0", "required", json!(true), "header parameter If-Match is newly required"),
        ("/requestBody", "required", json!(true), "the request body is newly required"),
        ("/requestBody", "content", json!({}), "request application/json is gone"),
        ("/responses", "201", json!(null), "reply 201 is gone"),
        ("/responses/201", "headers", json!({}), "reply 201 header ETag is gone"),
        ("/responses/201", "content", json!({}), "reply 201 application/json is gone"),
        ("/responses/409", "x-codes", json!([]), "reply 409 code \"sold_out\" is gone"),
    ] {
        let breaks = breaks_after(&format!("{OPERATION}{place}"), key, value);
        assert_eq!(breaks, format!("post /holds: {expected}"));
    }
}

#[test]
fn a_request_that_accepts_less_is_a_break() {
    for (place, key, value, expected) in [
        ("", "required", json!(["note"]), "note is newly required"),
        ("/properties", "note", json!(null), "note is gone"),
        ("/properties/note", "type", json!("string"), "note is no longer of type \"null\""),
        ("/properties/note", "pattern", json!("^a"), "note has a new pattern: \"^a\""),
        ("/properties/rooms", "minimum", json!(2), "rooms changed its minimum from 1 to 2"),
        ("/properties/rooms", "maximum", json!(8), "rooms changed its maximum from 9 to 8"),
        ("/properties/meals/items", "enum", json!(["all"]), "meals[] lost the value \"none\""),
    ] {
        let breaks = breaks_after(&format!("{REQUEST}{place}"), key, value);
        assert_eq!(breaks, format!("post /holds: request application/json body.{expected}"));
    }
}

#[test]
fn a_reply_that_promises_less_is_a_break() {
    for (place, key, value, expected) in [
        ("", "required", json!([]), "at may now be absent"),
        ("/properties", "at", json!(null), "at is gone"),
        ("/properties/at", "type", json!(["string", "null"]), "at may now be of type \"null\""),
        ("/properties/at", "format", json!("date-time"), "at lost the format \"date\""),
    ] {
        let breaks = breaks_after(&format!("{REPLY}{place}"), key, value);
        let expected = format!("post /holds: reply 201 application/json body.{expected}");
        assert!(breaks.lines().any(|line| line == expected), "{breaks}");
    }
}

#[test]
fn additions_and_wider_requests_are_no_breaks() {
    for (base, place, key, value) in [
        (OPERATION, "", "security", json!([{"bearer": []}])),
        (OPERATION, "/responses", "202", json!({})),
        (REQUEST, "/properties", "added", json!({"type": "string"})),
        (REQUEST, "/properties/rooms", "type", json!("number")),
        (REQUEST, "/properties/rooms", "maximum", json!(10)),
        (REQUEST, "/properties/meals/items", "enum", json!(["none", "half", "all"])),
        (REPLY, "", "required", json!(["at", "next"])),
        (REPLY, "/properties", "added", json!({"type": "string"})),
        (REPLY, "/properties", "next", json!({"$ref": "#/components/schemas/Reply"})),
    ] {
        assert_eq!(breaks_after(&format!("{base}{place}"), key, value), "");
    }
}
