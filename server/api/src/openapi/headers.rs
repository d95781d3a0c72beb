//! The headers of all requests and replies, described once.

use holdfast_http::limits::IDEMPOTENCY_KEY_CHARS_MAX;
use holdfast_marketplace::permissions::Operation;
use http::Method;
use serde_json::{Map, Value, json};

use super::{each_operation, parameters_of, words};

/// Headers that every request may have: component name, header, description, schema.
fn request_headers() -> [(&'static str, &'static str, &'static str, Value); 5] {
    [
        (
            "AcceptLanguage",
            "Accept-Language",
            "The preferred languages; `lang` takes precedence.",
            json!({"type": "string", "pattern": ANY_LINE}),
        ),
        (
            "MinEngineIndex",
            "Min-Engine-Index",
            "An `Engine-Index` of an earlier reply: this reply will reflect that state or a later \
             one. A node that does not have it yet waits up to 2 seconds, then answers 503 \
             `engine.behind`.",
            json!({"type": "string", "pattern": words::POSITION}),
        ),
        (
            "MaxEngineAge",
            "Max-Engine-Age",
            "The maximum age of the state that the reply reflects, in milliseconds.",
            json!({"type": "integer", "format": "int64", "minimum": 0, "maximum": i64::MAX}),
        ),
        (
            "EngineRead",
            "Engine-Read",
            "`linearizable`: the reply reflects everything that any node acknowledged before the \
             request arrived.",
            json!({"type": "string", "enum": ["linearizable"]}),
        ),
        (
            "Traceparent",
            "traceparent",
            "A W3C trace context to continue. An invalid one starts a new trace.",
            json!({"type": "string", "pattern": ANY_LINE,
                "examples": ["00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"]}),
        ),
    ]
}

/// For headers that never cause an error; invalid values are ignored.
const ANY_LINE: &str = "^.*$";

/// Headers of replies: name, description, schema.
fn reply_headers() -> [(&'static str, &'static str, Value); 18] {
    let text = || json!({"type": "string"});
    let seconds = json!({"type": "integer", "format": "int32", "minimum": 0, "maximum": i32::MAX});
    let millis = json!({"type": "integer", "format": "int64", "minimum": 0, "maximum": i64::MAX});
    [
        ("Cache-Control", "Whether, where and how long the reply may be cached.", text()),
        ("Content-Language", "The language of texts for people.", json!({"enum": ["th", "en"]})),
        (
            "ETag",
            "Identifies this version and representation. Send it as `If-Match` to change \
             the object, or as `If-None-Match` to read it only if it has changed.",
            json!({"type": "string", "pattern": "^\"[ -!#-~]*\"$"}),
        ),
        (
            "Engine-Age",
            "The maximum age of the state that the reply reflects, in milliseconds: it contains \
             everything committed earlier. Absent until the node's state has been confirmed after \
             its start.",
            millis,
        ),
        (
            "Engine-Index",
            "The position that the reply reflects, for `Min-Engine-Index` of later requests. Of \
             two values the longer one is the later, and at equal length the one that sorts \
             last. Otherwise it is opaque.",
            json!({"type": "string", "pattern": words::POSITION}),
        ),
        (
            "Idempotent-Replayed",
            "`true` if this repeats the reply to the first request with this key.",
            json!({"type": "string", "enum": ["true"]}),
        ),
        (
            "Location",
            "The path of the created object.",
            json!({"type": "string", "format": "uri-reference"}),
        ),
        (
            "Preference-Applied",
            "`return=minimal` if the reply has only the fields that `Prefer` names.",
            json!({"type": "string", "enum": ["return=minimal"]}),
        ),
        (
            "RateLimit",
            "The remaining quotas, as a structured list: `\"name\";r=REMAINING;t=SECONDS`. \
             Parsers of plain numbers cannot read it.",
            text(),
        ),
        (
            "RateLimit-Policy",
            "The quotas, as a structured list: `\"name\";q=QUOTA;w=SECONDS`.",
            text(),
        ),
        ("Retry-After", "Seconds to wait before a retry.", seconds),
        (
            "traceparent",
            "The trace of this request; problems contain its id as `trace_id`.",
            json!({"type": "string", "pattern": "^[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$"}),
        ),
        ("Vary", "The request headers that the reply depends on.", text()),
        ("WWW-Authenticate", "The required authentication scheme.", text()),
        (
            "X-Accel-Buffering",
            "`no`: a proxy should pass each piece of a stream on at once.",
            text(),
        ),
        ("X-Content-Type-Options", "`nosniff`: the body has the type in `Content-Type`.", text()),
        ("Content-Disposition", "The name under which to save the body.", text()),
        ("Content-Encoding", "The compression of the body.", text()),
    ]
}

/// Declares the headers as components, and adds the request headers to every operation.
pub fn declare(document: &mut Value) {
    let reply: Map<_, _> = reply_headers()
        .into_iter()
        .map(|(name, text, schema)| {
            (name.to_owned(), json!({"description": text, "schema": schema}))
        })
        .collect();
    document["components"]["headers"] = Value::Object(reply);
    let request: Map<_, _> = request_headers()
        .into_iter()
        .map(|(key, name, text, schema)| {
            let parameter = json!({"name": name, "in": "header", "description": text,
                "required": false, "schema": schema});
            (key.to_owned(), parameter)
        })
        .collect();
    document["components"]["parameters"] = Value::Object(request);
    each_operation(document, add_request_headers);
}

fn add_request_headers(operation: Operation, described: &mut Value) {
    let parameters = parameters_of(described);
    for parameter in parameters.iter_mut() {
        if parameter["in"] != json!("header") {
            continue;
        }
        let pattern = match parameter["name"].as_str() {
            Some("Idempotency-Key") => json!({"type": "string", "minLength": 1,
                "maxLength": IDEMPOTENCY_KEY_CHARS_MAX, "pattern": "^[ -~]+$"}),
            Some("If-Match") => json!({"type": "string", "maxLength": 256, "pattern": "^[ -~]*$"}),
            Some("Prefer") => json!({"type": "string", "pattern": ANY_LINE}),
            _ => continue,
        };
        parameter["schema"] = pattern;
    }
    if operation.method() == Method::GET {
        parameters.push(json!({"name": "If-None-Match", "in": "header", "required": false,
            "description": "An `ETag`; the reply is 304 without a body if nothing has changed.",
            "schema": {"type": "string", "pattern": ANY_LINE}}));
    }
    for (key, ..) in request_headers() {
        parameters.push(json!({"$ref": format!("#/components/parameters/{key}")}));
    }
}

/// The headers of one reply of an operation.
pub fn of_reply(status: u16, facts: &Facts) -> Value {
    let mut names = vec!["Cache-Control", "Engine-Age", "Engine-Index", "Vary", "traceparent"];
    names.extend(["RateLimit", "RateLimit-Policy", "X-Content-Type-Options", "Content-Encoding"]);
    if status >= 400 || facts.spoken {
        names.push("Content-Language");
    }
    if status < 400 && facts.tagged {
        names.push("ETag");
    }
    if status < 400 && facts.shortened {
        names.push("Preference-Applied");
    }
    if facts.keyed && status != 400 && status != 401 && status != 403 {
        names.push("Idempotent-Replayed");
    }
    match status {
        200 if facts.live => names.push("X-Accel-Buffering"),
        200 if facts.download => names.push("Content-Disposition"),
        201 | 202 => names.push("Location"),
        401 => names.push("WWW-Authenticate"),
        409 | 429 | 503 | 504 => names.push("Retry-After"),
        _ => {}
    }
    let entry =
        |name: &str| (name.to_owned(), json!({"$ref": format!("#/components/headers/{name}")}));
    Value::Object(names.into_iter().map(entry).collect())
}

/// The properties of an operation that determine its headers.
#[derive(Debug, Clone, Copy)]
pub struct Facts {
    /// It accepts an `Idempotency-Key`.
    pub keyed: bool,
    /// Its successful reply depends on the language.
    pub spoken: bool,
    /// It accepts `Prefer: return=minimal`.
    pub shortened: bool,
    /// Its successful reply is a file.
    pub download: bool,
    /// Its successful reply has an `ETag`.
    pub tagged: bool,
    /// Its successful reply can be a stream of events or lines.
    pub live: bool,
}
