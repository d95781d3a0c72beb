//! The examples of the served description are accepted when they are sent in order with real ids.

use std::collections::BTreeMap;

use holdfast_engine::Night;
use holdfast_engine::civil::DAY_MS;
use holdfast_server::client::Request;
use serde_json::{Map, Value, json};

use crate::guest::second_factor::code;
use crate::guest::test_node::{Answer, Caller, TestNode, merged};

/// The description, and the newest id of each kind from the replies so far, by prefix.
struct Walk {
    document: Value,
    ids: BTreeMap<String, String>,
    keys: u32,
}

impl Walk {
    fn example(&self, method: &str, path: &str) -> Value {
        let content = &self.document["paths"][path][method]["requestBody"]["content"];
        let media = content.as_object().and_then(|content| content.values().next());
        let mut example = media.unwrap_or(&Value::Null)["example"].clone();
        assert!(example.is_object(), "{method} {path} has no example");
        self.make_real(&mut example);
        example
    }

    fn make_real(&self, value: &mut Value) {
        match value {
            Value::String(text) => {
                let real = text.split_once('_').and_then(|(prefix, _)| self.ids.get(prefix));
                if let Some(real) = real.filter(|_| text.len() > 26) {
                    real.clone_into(text);
                }
            }
            Value::Array(items) => items.iter_mut().for_each(|item| self.make_real(item)),
            Value::Object(fields) => fields.values_mut().for_each(|field| self.make_real(field)),
            _ => {}
        }
    }

    /// Sends the example of an operation, with the newest id of the kind `prefix` in its path.
    async fn send(&mut self, caller: &Caller, method: &str, path: &str, prefix: &str) -> Answer {
        let id = self.ids.get(prefix).cloned().unwrap_or_else(|| prefix.to_owned());
        let example = self.example(method, path);
        let place = path.replace("{id}", &id).replace("{code}", &id).replace("{province}", &id);
        let place = place.replace("{number}", "1");
        let method: http::Method = method.to_ascii_uppercase().parse().unwrap();
        self.keys += 1;
        let mut request = Request::new(method.clone(), place).json(&example);
        request = match method.as_str() {
            "POST" => request.key(format!("example-{}", self.keys)),
            _ => request.if_match("*"),
        };
        let answer = caller.send(request).await;
        assert!((200..300).contains(&answer.status), "{method} {path}: {}", answer.body);
        if let Some(id) = answer.body["id"].as_str() {
            let prefix = id.split('_').next().unwrap().to_owned();
            self.ids.insert(prefix, id.to_owned());
        }
        answer
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_examples_work_from_creating_a_hotel_to_a_booking() {
    let app = TestNode::open().await;
    let document = app.nobody().get("/openapi.json").await.expect(200).body;
    let mut walk = Walk { document, ids: BTreeMap::new(), keys: 0 };
    let (partner, admin, guest) = (app.partner("chain"), app.admin(), app.guest("ann"));
    for (caller, method, path, about) in [
        (&partner, "post", "/v1/hotels", ""),
        (&partner, "put", "/v1/hotels/{id}", "htl"),
        (&partner, "post", "/v1/hotels/{id}/room-types", "htl"),
        (&partner, "put", "/v1/room-types/{id}", "rt"),
        (&partner, "post", "/v1/room-types/{id}/rate-plans", "rt"),
        (&partner, "put", "/v1/rate-plans/{id}", "rp"),
        (&partner, "post", "/v1/hotels/{id}/submit", "htl"),
        (&admin, "post", "/v1/admin/hotels/{id}/return", "htl"),
        (&partner, "post", "/v1/hotels/{id}/submit", "htl"),
        (&admin, "post", "/v1/admin/hotels/{id}/approve", "htl"),
        (&admin, "put", "/v1/admin/taxes/{province}", "TH-83"),
        (&admin, "put", "/v1/admin/fx", ""),
        (&guest, "post", "/v1/me/saved-searches", ""),
        (&partner, "post", "/v1/promo-codes", ""),
        (&partner, "put", "/v1/promo-codes/{code}", "SONGKRAN"),
        (&partner, "post", "/v1/hotels/{id}/photos", "htl"),
        (&partner, "patch", "/v1/photos/{id}", "pho"),
        (&partner, "post", "/v1/webhooks", ""),
        (&partner, "patch", "/v1/webhooks/{id}", "whk"),
    ] {
        walk.send(caller, method, path, about).await;
    }
    let line = walk.example("post", "/v1/ari");
    app.ari("examples", &line).await;
    let nobody = app.nobody();
    for (caller, method, path, about) in [
        (&guest, "post", "/v1/availability", ""),
        (&guest, "post", "/v1/holds", ""),
        (&guest, "post", "/v1/holds/{id}/extend", "hold"),
        (&guest, "post", "/v1/bookings", ""),
        (&guest, "patch", "/v1/bookings/{id}", "bkg"),
        (&guest, "patch", "/v1/bookings/{id}/rooms/{number}", "bkg"),
        (&partner, "post", "/v1/bookings/{id}/confirmation", "bkg"),
        (&partner, "post", "/v1/hotels/{id}/calendar/edit", "htl"),
        (&partner, "post", "/v1/hotels/{id}/calendar/restore", "htl"),
        (&partner, "post", "/v1/hotels/{id}/blocks", "htl"),
        (&partner, "patch", "/v1/blocks/{id}", "blk"),
        (&admin, "post", "/v1/admin/additions/{id}/take-down", "rt"),
        (&admin, "post", "/v1/admin/additions/{id}/approve", "rt"),
        (&nobody, "post", "/v1/auth/guest", ""),
        (&nobody, "post", "/v1/bookings/lookup", ""),
        (&admin, "post", "/v1/admin/hotels/{id}/suspend", "htl"),
        (&admin, "post", "/v1/admin/hotels/{id}/approve", "htl"),
    ] {
        walk.send(caller, method, path, about).await;
    }
    // A guest can wait only for rooms that are not available.
    let mut gone = json!({"allotment": 1, "seq": 2});
    for name in ["room_type", "from", "to"] {
        gone[name] = line[name].clone();
    }
    app.ari("examples", &gone).await;
    walk.send(&guest, "post", "/v1/waitlist", "").await;

    let staff = app.colleague(&partner, "malee@example.com", "staff").await;
    walk.send(&staff.caller, "post", "/v1/me/email", "").await;
    let begun = walk.send(&staff.caller, "post", "/v1/me/totp", "").await;
    for path in ["/v1/me/totp/enable", "/v1/me/totp/disable"] {
        // Like an id, the example's code stands for a real one.
        let body = merged(&walk.example("post", path), &code(&app, begun.text("totp_secret")));
        staff.caller.post_once(path, &body).await.expect(204);
        app.wait(30);
    }
    let user = staff.user["id"].as_str().unwrap();
    walk.send(&partner, "patch", "/v1/partner/users/{id}", user).await;
    walk.send(&admin, "post", "/v1/admin/users/{id}/lock", user).await;
    walk.send(&admin, "post", "/v1/admin/users/{id}/unlock", user).await;
    app.close().await;
}

/// A new operation with a body needs an example in `describe/examples.rs` and a place in the test
/// above, or in `clients/world.py`.
#[test]
fn every_operation_with_a_body_has_an_example() {
    let document = holdfast_api::document();
    let mut bodies = 0;
    for (path, item) in document["paths"].as_object().unwrap() {
        for (method, operation) in item.as_object().unwrap() {
            for media in operation["requestBody"]["content"].as_object().into_iter().flatten() {
                assert!(!media.1["example"].is_null(), "{method} {path}");
                bodies += 1;
            }
        }
    }
    assert!(bodies >= 20);
}

/// Every example in a part of the document, with its place and its schema.
fn examples(at: &str, part: &Value, found: &mut Vec<(String, Value, Value)>) {
    match part {
        Value::Object(fields) => {
            if let Some(example) = fields.get("example") {
                // The example of a body or a parameter.
                found.push((at.to_owned(), part["schema"].clone(), example.clone()));
            }
            for example in fields.get("examples").and_then(Value::as_array).into_iter().flatten() {
                found.push((at.to_owned(), part.clone(), example.clone()));
            }
            for (name, field) in fields.iter().filter(|(name, _)| !name.starts_with("example")) {
                examples(&format!("{at}.{name}"), field, found);
            }
        }
        Value::Array(items) => items.iter().for_each(|item| examples(at, item, found)),
        _ => {}
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_example_matches_its_schema() {
    let app = TestNode::open().await;
    let document = app.nobody().get("/openapi.json").await.expect(200).body;
    let mut found = Vec::new();
    examples("", &document, &mut found);
    assert!(found.len() > 100, "{}", found.len());
    // Combine them into one schema and one value, so that the document is read once.
    let (mut schemas, mut values) = (Map::new(), Map::new());
    for (at, (place, schema, example)) in found.into_iter().enumerate() {
        schemas.insert(format!("{at}{place}"), schema);
        values.insert(format!("{at}{place}"), example);
    }
    let whole = json!({"components": document["components"], "properties": schemas});
    let options = jsonschema::options().with_draft(jsonschema::Draft::Draft202012);
    let whole = options.should_validate_formats(true).build(&whole).unwrap();
    let values = Value::Object(values);
    let wrong: Vec<_> =
        whole.iter_errors(&values).map(|it| format!("{}: {it}", it.instance_path())).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn examples_have_future_dates_however_long_a_node_runs() {
    let app = TestNode::open().await;
    for _ in 0..3 {
        let document = app.nobody().get("/openapi.json").await.expect(200).body;
        let hold = &document["paths"]["/v1/holds"]["post"]["requestBody"]["content"];
        let hold = &hold["application/json"]["example"];
        let check_in: Night = hold["check_in"].as_str().unwrap().parse().unwrap();
        let today = app.state.now_ms().night();
        assert!(today < check_in && check_in < today.plus(90), "{check_in} seen on {today}");
        app.wait(150 * DAY_MS / 1_000);
    }
    app.close().await;
}
