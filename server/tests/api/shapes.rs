//! Values of the wrong type at every described endpoint: other types, lists instead of objects,
//! unknown parameters. The endpoints come from the served description, so that a new one cannot be
//! left out.

use holdfast_server::client::{Client, Request};
use holdfast_testkit::soak::sized;
use http::Method;
use serde_json::{Value, json};

use crate::api::test_server::{TestServer, key, shown};

/// Words that only a programmer of this server would use.
const OF_THE_IMPLEMENTATION: [&str; 24] = [
    "struct ",
    "enum ",
    "untagged",
    "variant",
    "digit found",
    "serde",
    "invalid type",
    "invalid value",
    "invalid length",
    "a sequence",
    "a map",
    "newtype",
    "usize",
    "tuple",
    "u8",
    "u16",
    "u32",
    "u64",
    "i8",
    "i16",
    "i32",
    "i64",
    "f64",
    "boolean `",
];

/// One value of each JSON type, and numbers too large for any integer.
fn wrong() -> Vec<Value> {
    vec![
        json!(null),
        json!(true),
        json!(-1),
        json!(1.5),
        json!(1e300),
        json!(u64::MAX),
        json!("no such word"),
        json!([]),
        json!([[]]),
        json!([1, "a"]),
        json!({}),
        json!({"no_such_field": 1}),
    ]
}

struct Endpoint {
    method: Method,
    path: String,
    schema: Option<Value>,
    /// Whether the body is one JSON object, not a stream of lines.
    is_object: bool,
    query: Vec<String>,
    client: Client,
}

impl Endpoint {
    fn request(&self, query: &str) -> Request {
        let path = format!("{}{query}", self.path);
        Request::new(self.method.clone(), path).key(key()).if_match("*")
    }
}

/// Every described operation, with a client that may call it, and paths whose ids could exist.
async fn endpoints(app: &TestServer) -> (Value, Vec<Endpoint>) {
    let partner = app.partner("chain-a");
    let hotel = app.hotel(&partner).await;
    let (_, digits) = hotel.id.split_once('_').unwrap();
    let document: Value =
        app.anyone().send(&Request::get("/openapi.json")).await.unwrap().ok().unwrap();
    let mut endpoints = Vec::new();
    for (template, item) in document["paths"].as_object().unwrap() {
        for (method, operation) in item.as_object().unwrap() {
            let Ok(method) = method.to_uppercase().parse::<Method>() else { continue };
            let collection = template.split('/').nth(2).unwrap_or_default();
            let id = match template.as_str() {
                path if path.starts_with("/v1/admin/hotels") => hotel.id.clone(),
                path if path.starts_with("/v1/admin/partners") => format!("ptn_{digits}"),
                path if path.starts_with("/v1/admin/changes") => format!("chg_{digits}"),
                path if path.starts_with("/v1/admin/bookings") => format!("bkg_{digits}"),
                path if path.starts_with("/v1/admin/additions") => format!("rt_{digits}"),
                path if path.contains("/users/") => format!("usr_{digits}"),
                _ => match collection {
                    "hotels" => hotel.id.clone(),
                    "room-types" => hotel.room_type.clone(),
                    "rate-plans" => hotel.rate_plan.clone(),
                    "holds" => format!("hold_{digits}"),
                    "bookings" => format!("bkg_{digits}"),
                    "receipts" => format!("rct_{digits}"),
                    "blocks" => format!("blk_{digits}"),
                    "waitlist" => format!("wait_{digits}"),
                    "photos" => format!("pho_{digits}"),
                    "webhooks" => format!("whk_{digits}"),
                    "imports" => format!("imp_{digits}"),
                    _ => "10".to_owned(),
                },
            };
            let mut path = String::new();
            for part in template.split('/').skip(1) {
                let part = if part.starts_with('{') { &id } else { part };
                path = format!("{path}/{part}");
            }
            let content = operation["requestBody"]["content"].as_object();
            let json = content.and_then(|content| content.get("application/json"));
            let any = content.and_then(|content| content.values().next());
            let query = operation["parameters"].as_array().into_iter().flatten();
            let query = query.filter(|one| one["in"] == "query");
            let query = query.map(|one| one["name"].as_str().unwrap().to_owned()).collect();
            let mut endpoint = Endpoint {
                method,
                path,
                schema: any.map(|media| media["schema"].clone()),
                is_object: json.is_some(),
                query,
                client: app.anyone(),
            };
            let callers = [app.anyone(), app.guest("g"), app.partner("chain-a"), app.admin()];
            for caller in callers {
                // An invalid body shows who may call the operation, without any effect.
                let request = match endpoint.schema {
                    Some(_) => endpoint.request("").bytes("application/json", "\"\""),
                    None => endpoint.request(""),
                };
                let status = caller.send(&request).await.unwrap().status;
                endpoint.client = caller;
                if status != 401 && status != 403 {
                    break;
                }
            }
            endpoints.push(endpoint);
        }
    }
    assert!(endpoints.len() > 50, "{}", endpoints.len());
    (document, endpoints)
}

/// The schema itself, after following `$ref` and the object side of a choice.
fn resolved(document: &Value, schema: &Value) -> Value {
    if let Some(target) = schema["$ref"].as_str() {
        let found = document.pointer(target.trim_start_matches('#')).unwrap();
        return resolved(document, found);
    }
    for choice in ["oneOf", "anyOf", "allOf"] {
        let sides = schema[choice].as_array().into_iter().flatten();
        let sides: Vec<Value> = sides.map(|side| resolved(document, side)).collect();
        let object = sides.iter().find(|side| side["properties"].is_object());
        if let Some(side) = object {
            return side.clone();
        }
    }
    schema.clone()
}

/// A value with the types that a schema asks for; `depth` ends recursive schemas.
fn sample(document: &Value, schema: &Value, depth: usize) -> Value {
    let schema = resolved(document, schema);
    if let Some(fields) = schema["properties"].as_object().filter(|_| depth > 0) {
        let field =
            |(name, schema): (&String, &Value)| (name.clone(), sample(document, schema, depth - 1));
        return Value::Object(fields.iter().map(field).collect());
    }
    if let Some(first) = schema["enum"].as_array().and_then(|words| words.first()) {
        return first.clone();
    }
    let kind = match &schema["type"] {
        Value::Array(kinds) => kinds.iter().find(|kind| *kind != "null").cloned().unwrap(),
        kind => kind.clone(),
    };
    match kind.as_str() {
        Some("integer" | "number") => json!(1),
        Some("boolean") => json!(true),
        Some("array") if depth > 0 => json!([sample(document, &schema["items"], depth - 1)]),
        Some("array") => json!([]),
        Some("object") => json!({}),
        _ => json!("x"),
    }
}

/// All positions in `value`, as JSON pointers.
fn places(value: &Value, at: &str, found: &mut Vec<String>) {
    found.push(at.to_owned());
    match value {
        Value::Object(fields) => {
            fields.iter().for_each(|(name, value)| places(value, &format!("{at}/{name}"), found));
        }
        Value::Array(items) => {
            let items = items.iter().enumerate();
            items.for_each(|(at_item, value)| places(value, &format!("{at}/{at_item}"), found));
        }
        _ => {}
    }
}

/// Fails if an error text says something about the implementation.
#[track_caller]
fn for_people(text: &str, what: &str) {
    let mut said = Vec::new();
    for line in text.lines() {
        let Ok(reply) = serde_json::from_str::<Value>(line) else { continue };
        let errors = reply["errors"].as_array().cloned().unwrap_or_default();
        for one in std::iter::once(&reply).chain(&errors) {
            said.extend(one["detail"].as_str().map(str::to_owned));
        }
    }
    for text in &said {
        for word in OF_THE_IMPLEMENTATION {
            let is_word = |at: usize| {
                let end = text[at + word.len()..].chars().next();
                let start = text[..at].chars().next_back();
                !start.is_some_and(char::is_alphanumeric) && !end.is_some_and(char::is_alphanumeric)
                    || word.len() > 4
            };
            let found = text.match_indices(word).any(|(at, _)| is_word(at));
            assert!(!found, "{what}: `{word}` in: {text}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: takes long"]
async fn refusals_do_not_reveal_the_implementation() {
    let app = TestServer::open().await;
    let (document, endpoints) = endpoints(&app).await;
    let mut sent = 0;
    for endpoint in &endpoints {
        for name in &endpoint.query {
            for value in ["x", "-1", "1.5", "99999999999999999999", "", "%C3%28", "1&a=b"] {
                let request = endpoint.request(&format!("?{name}={value}"));
                let reply = endpoint.client.send(&request).await.unwrap();
                for_people(
                    &shown(&reply),
                    &format!("{} {}?{name}={value}", endpoint.method, endpoint.path),
                );
                sent += 1;
            }
        }
        let Some(schema) = &endpoint.schema else { continue };
        let whole = sample(&document, schema, 4);
        let mut found = Vec::new();
        places(&whole, "", &mut found);
        for place in found {
            // The items of a batch are read as the single bodies are, so one value each is a sample.
            let values =
                if endpoint.path.ends_with("/batch") { sized(1, usize::MAX) } else { usize::MAX };
            for wrong in wrong().into_iter().take(values) {
                let mut body = whole.clone();
                *body.pointer_mut(&place).unwrap() = wrong;
                let kind =
                    if endpoint.is_object { "application/json" } else { "application/x-ndjson" };
                let request = endpoint.request("").bytes(kind, format!("{body}\n"));
                let reply = endpoint.client.send(&request).await.unwrap();
                assert!(
                    reply.status < 500,
                    "{} {}: {}",
                    endpoint.method,
                    endpoint.path,
                    shown(&reply)
                );
                for_people(
                    &shown(&reply),
                    &format!("{} {} {body}", endpoint.method, endpoint.path),
                );
                sent += 1;
            }
        }
    }
    assert!(sent > 1_000, "{sent}");
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_instead_of_an_object_is_refused_at_every_endpoint() {
    let app = TestServer::open().await;
    let (document, endpoints) = endpoints(&app).await;
    let mut endpoints_asked = 0;
    // To an import, a list is a file.
    for endpoint in endpoints
        .iter()
        .filter(|endpoint| endpoint.schema.is_some() && !endpoint.path.ends_with("/import"))
    {
        endpoints_asked += 1;
        let whole = sample(&document, endpoint.schema.as_ref().unwrap(), 4);
        let mut found = Vec::new();
        places(&whole, "", &mut found);
        for place in found {
            let Some(Value::Object(fields)) = whole.pointer(&place) else { continue };
            let list: Vec<Value> = fields.values().cloned().collect();
            let mut body = whole.clone();
            *body.pointer_mut(&place).unwrap() = Value::Array(list);
            let what = format!("{} {} {body}", endpoint.method, endpoint.path);
            if endpoint.is_object {
                let request = endpoint.request("").json(&body);
                let reply = endpoint.client.send(&request).await.unwrap();
                let mut errors: Value = reply.json().unwrap();
                let mut place = place.as_str();
                if let Some(in_item) = place.strip_prefix("/items/0")
                    && endpoint.path.ends_with("/batch")
                {
                    // The fault of an item is in its result.
                    errors = errors["items"][0]["body"].take();
                    assert_eq!((reply.status, &errors["status"]), (200, &json!(422)), "{what}");
                    place = in_item;
                } else {
                    assert_eq!(reply.status, 422, "{what}: {}", shown(&reply));
                }
                let pointer = errors["errors"][0]["pointer"].as_str().unwrap_or_default();
                // Another field may be wrong too, and reported first.
                assert!(pointer == place || !pointer.is_empty(), "{what}: {errors}");
            } else {
                let request =
                    endpoint.request("").bytes("application/x-ndjson", format!("{body}\n"));
                let text = shown(&endpoint.client.send(&request).await.unwrap());
                assert!(text.contains("\"rejected\":1"), "{what}: {text}");
            }
        }
    }
    assert!(endpoints_asked >= 15, "{endpoints_asked}");
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_of_field_values_is_not_accepted_as_a_hold() {
    let app = TestServer::open().await;
    let guest = app.guest("g");
    let lines = json!([["rt_0", "rp_0", 1, 2, []]]);
    let list = json!(["htl_0", "2027-01-10", "2027-01-12", lines]);
    let reply = guest.send(&Request::post("/v1/holds").key(key()).json(&list)).await.unwrap();
    assert_eq!((reply.status, reply.code().as_str()), (422, "field.invalid"));
    assert!(shown(&reply).contains("must be an object"), "{}", shown(&reply));
    let inner = json!({
        "hotel_id": "htl_0", "check_in": "2027-01-10", "check_out": "2027-01-12", "lines": lines,
    });
    let reply = guest.send(&Request::post("/v1/holds").key(key()).json(&inner)).await.unwrap();
    assert_eq!((reply.status, reply.code().as_str()), (422, "field.invalid"));
    let document: Value = reply.json().unwrap();
    assert_eq!(document["errors"][0]["pointer"], "/lines/0");
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_parameter_that_a_call_does_not_know_is_refused_on_every_call() {
    let app = TestServer::open().await;
    let (_, endpoints) = endpoints(&app).await;
    for endpoint in &endpoints {
        let what = format!("{} {}", endpoint.method, endpoint.path);
        let reply = endpoint.client.send(&endpoint.request("?no_such=1")).await.unwrap();
        assert_eq!((reply.status, reply.code().as_str()), (422, "field.unknown"), "{what}");
        let document: Value = reply.json().unwrap();
        assert_eq!(document["errors"][0]["pointer"], "?no_such", "{what}");
        // Every operation accepts a language for the reply.
        let reply = endpoint.client.send(&endpoint.request("?lang=th")).await.unwrap();
        assert_ne!(reply.code(), "field.unknown", "{what}: {}", shown(&reply));
    }
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_call_answers_in_the_requested_language() {
    let app = TestServer::open().await;
    let (_, endpoints) = endpoints(&app).await;
    for endpoint in &endpoints {
        let what = format!("{} {}", endpoint.method, endpoint.path);
        assert!(endpoint.query.iter().any(|name| name == "lang"), "{what}");
        for (query, accepted, language, title) in [
            ("?no_such=1&lang=th", "en", "th", "ไม่รู้จักฟิลด์นี้"),
            ("?no_such=1&lang=en", "th", "en", "Unknown field"),
            ("?no_such=1", "de, th-TH;q=0.5", "th", "ไม่รู้จักฟิลด์นี้"),
            ("?lang=de", "th", "th", "ค่าไม่ถูกต้อง"),
            ("?lang=en&lang=th", "de", "en", "Duplicate field"),
        ] {
            let request = endpoint.request(query).header(http::header::ACCEPT_LANGUAGE, accepted);
            let reply = endpoint.client.send(&request).await.unwrap();
            assert_eq!(reply.field("title").as_deref(), Some(title), "{what}{query}");
            assert_eq!(crate::api::languages::language_of(&reply), Some(language), "{what}{query}");
        }
    }
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn errors_in_a_stream_speak_of_a_line_and_not_of_a_body() {
    let app = TestServer::open().await;
    let partner = app.partner("chain-a");
    let good = r#"{"seq":1,"room_type":"rt_0","from":"2027-01-10","to":"2027-01-10"}"#;
    let lines = format!("{good}\n{good}\n{{\"seq\":3,\n{{\"seq\":4,}}\n[4]\n");
    let request = Request::post("/v1/ari").bytes("application/x-ndjson", lines);
    let reply = partner.send(&request).await.unwrap();
    let text = shown(&reply);
    let results: Vec<Value> =
        text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    for (line, wanted) in [
        (3, "The line is not valid JSON: it ends too early."),
        (4, "The line is not valid JSON from column 10 on."),
        (5, "The line must be an object."),
    ] {
        let result = results.iter().find(|result| result["line"] == line).unwrap();
        assert_eq!(result["detail"], wanted, "{text}");
        assert_eq!(result["status"], "rejected");
        assert!(!text.contains("body"), "{text}");
    }
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_may_call_is_said_with_the_right_article() {
    let app = TestServer::open().await;
    let reply = app.admin().send(&Request::get("/v1/me/nothing")).await.unwrap();
    assert_eq!(reply.status, 404);
    let request = Request::post("/v1/ari").bytes("application/x-ndjson", "{}\n");
    let reply = app.admin().send(&request).await.unwrap();
    assert_eq!(reply.status, 403);
    let detail = reply.json::<Value>().unwrap()["detail"].clone();
    assert_eq!(detail, "This operation is for a partner; the token is an admin's.");
    app.server.shutdown().await;
}
