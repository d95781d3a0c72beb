//! Checks every reply in the tests against the served API description.
//!
//! The tests get their clients here, and pass hand-written requests here as well. The operation
//! must declare the status, the media type, all of our headers and, for an error, its code; the
//! body must match the schema and have no undeclared field. The body of a successful request must
//! match its schema too, and every English error text must have its Thai.
//! **Invariant:** a reply that the description does not allow fails the test.

use std::collections::HashMap;
use std::io::Read;
use std::sync::{Arc, LazyLock, Mutex};

use flate2::read::GzDecoder;
use holdfast_api_types::language::{Language, Message};
use holdfast_client::{Client, Limits, Observer, Reply, Request};
use jsonschema::{Draft, Validator};
use serde_json::{Map, Value, json};

static DOCUMENT: LazyLock<Value> = LazyLock::new(holdfast_api::document);
/// The same, with every object closed unless it says otherwise.
static CLOSED: LazyLock<Value> = LazyLock::new(|| {
    let mut components = DOCUMENT["components"].clone();
    close(&mut components);
    components
});
/// Compiled schemas by their text.
static VALIDATORS: LazyLock<Mutex<HashMap<String, Arc<Validator>>>> = LazyLock::new(Mutex::default);

/// Standard HTTP headers.
const PLAIN: [&str; 6] =
    ["connection", "content-length", "content-type", "date", "server", "transfer-encoding"];

/// Prefix of the headers for browsers if other origins are configured. Every reply has them, and
/// the description does not, because it does not depend on the configuration.
const OF_ORIGINS: &str = "access-control-";

/// A request and its reply, whatever client sent it.
pub struct Seen<'a> {
    pub method: &'a str,
    /// With its query.
    pub target: &'a str,
    pub asked: Option<&'a [u8]>,
    pub status: u16,
    /// Names in lower case.
    pub headers: Vec<(&'a str, &'a str)>,
    pub body: &'a [u8],
}

/// A test client whose replies are checked.
#[allow(dead_code, reason = "tests that write their requests by the byte have none")]
pub fn client(url: &str, limits: Limits) -> Client {
    Client::new(url, limits).unwrap().observed(Observer::new(see))
}

/// A client of another program, or of an earlier release, whose replies lack what the description has
/// gained since.
pub fn unchecked_client(url: &str, limits: Limits) -> Client {
    Client::new(url, limits).unwrap()
}

fn see(request: &Request, reply: &Reply) {
    let headers = reply.headers.iter();
    let headers = headers.map(|(name, value)| (name.as_str(), value.to_str().unwrap_or_default()));
    check(&Seen {
        method: request.method().as_str(),
        target: request.path(),
        asked: request.body().map(AsRef::as_ref),
        status: reply.status,
        headers: headers.collect(),
        body: &reply.body,
    });
}

/// Fails if the description does not allow the reply.
pub fn check(seen: &Seen<'_>) {
    // Methods are case-sensitive (RFC 9110, 9.1), so no handler accepts `get`.
    if seen.method.bytes().any(|byte| byte.is_ascii_lowercase()) {
        return;
    }
    let method = seen.method.to_ascii_lowercase();
    let path = seen.target.split('?').next().unwrap_or_default();
    // The description says nothing about unknown operations.
    let Some((place, operation)) = operation(&method, path) else { return };
    let place = format!("{method} {place}");
    let faults = faults(operation, seen);
    assert!(
        faults.is_empty(),
        "{place} answered {} against its description (server/api/src/openapi says how to mend \
         it):\n{}\nasked: {:?}\nbody: {}",
        seen.status,
        faults.join("\n"),
        seen.asked.map(String::from_utf8_lossy),
        String::from_utf8_lossy(seen.body),
    );
}

impl Seen<'_> {
    fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(known, _)| *known == name).map(|(_, value)| *value)
    }

    /// The decompressed body.
    fn plain_body(&self) -> Vec<u8> {
        let mut plain = Vec::new();
        match self.header("content-encoding") {
            Some("gzip") => drop(GzDecoder::new(self.body).read_to_end(&mut plain).unwrap()),
            _ => plain.extend_from_slice(self.body),
        }
        plain
    }
}

/// The operation, and its path in the document. Literal path segments take precedence over
/// parameters.
fn operation(method: &str, path: &str) -> Option<(&'static str, &'static Value)> {
    let paths = DOCUMENT["paths"].as_object()?;
    let fits = |template: &str| {
        let mut wanted = template.split('/');
        let mut found = path.split('/');
        loop {
            match (wanted.next(), found.next()) {
                (None, None) => return true,
                (Some(wanted), Some(found)) if wanted == found => {}
                (Some(wanted), Some(found)) if wanted.starts_with('{') && !found.is_empty() => {}
                _ => return false,
            }
        }
    };
    let matching = paths.iter().filter(|(template, _)| fits(template));
    let (template, item) = matching.min_by_key(|(template, _)| template.matches('{').count())?;
    Some((template, item.get(method)?))
}

fn faults(operation: &'static Value, seen: &Seen<'_>) -> Vec<String> {
    let declared = &operation["responses"][seen.status.to_string()];
    if declared.is_null() {
        return vec![format!("status {} is not declared", seen.status)];
    }
    let shared = declared["$ref"].as_str().map(|target| DOCUMENT.pointer(&target[1..]).unwrap());
    let declared = shared.unwrap_or(declared);
    let mut faults = header_faults(declared, seen);
    if seen.status == 201 && seen.header("preference-applied").is_some() {
        let mut schema = declared["x-minimal"].clone();
        close(&mut schema);
        faults.extend(body_faults(
            &json!({"content": {"application/json": {"schema": schema}}}),
            seen,
        ));
    } else {
        faults.extend(body_faults(declared, seen));
    }
    // A batch is taken even if some of its items are not.
    let refuses_items = seen.target.contains("/batch")
        && String::from_utf8_lossy(&seen.plain_body()).contains("urn:holdfast:problem:");
    if seen.status < 300 && !refuses_items {
        faults.extend(request_faults(operation, seen.asked));
    }
    faults
}

fn header_faults(declared: &Value, seen: &Seen<'_>) -> Vec<String> {
    let named = declared["headers"].as_object();
    let is_named = |name: &str| {
        named.into_iter().flatten().any(|(declared, _)| declared.eq_ignore_ascii_case(name))
    };
    let sent = seen.headers.iter().map(|(name, _)| *name);
    let is_known = |name: &str| PLAIN.contains(&name) || name.starts_with(OF_ORIGINS);
    let unknown = sent.filter(|name| !is_known(name) && !is_named(name));
    unknown.map(|name| format!("header {name} is not declared")).collect()
}

fn body_faults(declared: &Value, seen: &Seen<'_>) -> Vec<String> {
    let Some(content) = declared["content"].as_object() else {
        return if seen.body.is_empty() {
            Vec::new()
        } else {
            vec!["a body is not declared".into()]
        };
    };
    let media = seen.header("content-type").unwrap_or_default();
    let is_file = |kind: &&str| media.starts_with(kind) && content.contains_key(*kind);
    let workbook = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
    if ["text/csv", "text/html", "application/pdf", workbook].iter().any(is_file) {
        return Vec::new();
    }
    let Some(schema) = content.get(media).map(|media| &media["schema"]) else {
        return vec![format!("media type {media} is not declared")];
    };
    // Of a server-sent event, the data is checked.
    let schema = schema.pointer("/properties/data/contentSchema").unwrap_or(schema);
    let body = seen.plain_body();
    let lines = body.split(|byte| *byte == b'\n').filter(|line| !line.is_empty());
    let bodies: Vec<&[u8]> = match media {
        "application/x-ndjson" => lines.collect(),
        "text/event-stream" => lines.filter_map(|line| line.strip_prefix(b"data: ")).collect(),
        _ => vec![&body],
    };
    let mut faults = Vec::new();
    for body in bodies {
        match serde_json::from_slice::<Value>(body) {
            Ok(body) => {
                faults.extend(unsatisfied(schema, &CLOSED, &body));
                faults.extend(undeclared_code(declared, &body));
                if seen.header("content-language") == Some("en") {
                    untranslated(&body, &mut faults);
                }
            }
            Err(error) => faults.push(format!("not JSON: {error}")),
        }
    }
    faults
}

/// Finds details that the catalogue cannot translate. This sees texts as they are put
/// together at run time, which a search of the sources cannot.
fn untranslated(value: &Value, faults: &mut Vec<String>) {
    // A text that was shortened has no row.
    if let Some(detail) = value["detail"].as_str().filter(|detail| !detail.ends_with('…')) {
        let pointer = value["pointer"].as_str().or(value["errors"][0]["pointer"].as_str());
        let text = pointer.and_then(|pointer| detail.strip_prefix(pointer)?.strip_prefix(": "));
        let message = Message::rendered(text.unwrap_or(detail).to_owned());
        if message.translate(Language::Th).is_none() {
            faults.push(format!("\"{detail}\" has no Thai; see docs/guides/languages.md"));
        }
    }
    match value {
        Value::Object(fields) => fields.values().for_each(|field| untranslated(field, faults)),
        Value::Array(items) => items.iter().for_each(|item| untranslated(item, faults)),
        _ => {}
    }
}

/// The code of an error must be one that the operation lists for the status.
fn undeclared_code(declared: &Value, body: &Value) -> Option<String> {
    let codes = declared["x-codes"].as_array()?;
    let code = &body["code"];
    (!codes.contains(code)).then(|| format!("code {code} is not declared for this status"))
}

fn request_faults(operation: &Value, asked: Option<&[u8]>) -> Vec<String> {
    let Some(body) = asked.filter(|body| !body.is_empty()) else { return Vec::new() };
    let schema = &operation["requestBody"]["content"]["application/json"]["schema"];
    match serde_json::from_slice::<Value>(body) {
        // A test may use its own payment provider, which the description does not know.
        Ok(body) if body["payment"]["method"].as_str().is_some_and(|it| it != "mock") => Vec::new(),
        // An import takes any list, and rejects its items later.
        Ok(Value::Array(items)) if !items.iter().all(Value::is_object) => Vec::new(),
        Ok(body) if !schema.is_null() => unsatisfied(schema, &DOCUMENT["components"], &body)
            .into_iter()
            .map(|fault| format!("taken, though the request says: {fault}"))
            .collect(),
        _ => Vec::new(),
    }
}

fn unsatisfied(schema: &Value, components: &Value, body: &Value) -> Vec<String> {
    let key = format!("{}{}", std::ptr::from_ref(components) as usize, schema);
    let validator = {
        let mut validators = VALIDATORS.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        let compiled = validators.entry(key).or_insert_with(|| compiled(schema, components));
        Arc::clone(compiled)
    };
    let errors = validator.iter_errors(body);
    errors.map(|error| format!("{}: {error}", error.instance_path())).collect()
}

fn compiled(schema: &Value, components: &Value) -> Arc<Validator> {
    let mut used = Map::new();
    collect_references(schema, &components["schemas"], &mut used);
    let whole = json!({"components": {"schemas": used}, "allOf": [schema]});
    let options = jsonschema::options().with_draft(Draft::Draft202012);
    Arc::new(options.should_validate_formats(true).build(&whole).unwrap())
}

/// Copies the schemas that `value` refers to. A validator of all schemas takes long to compile.
fn collect_references(value: &Value, schemas: &Value, used: &mut Map<String, Value>) {
    match value {
        Value::String(text) => {
            let path = text.strip_prefix("#/components/schemas/");
            if let Some(name) = path.and_then(|path| path.split('/').next())
                && used.insert(name.to_owned(), schemas[name].clone()).is_none()
            {
                collect_references(&schemas[name], schemas, used);
            }
        }
        Value::Object(fields) => {
            fields.values().for_each(|it| collect_references(it, schemas, used));
        }
        Value::Array(items) => items.iter().for_each(|it| collect_references(it, schemas, used)),
        _ => {}
    }
}

/// Closes every object with fields, so that an undeclared field in a reply is an error.
fn close(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            close_one(fields);
            fields.values_mut().for_each(close);
        }
        Value::Array(items) => items.iter_mut().for_each(close),
        _ => {}
    }
}

fn close_one(fields: &mut Map<String, Value>) {
    let named = fields.get("properties").is_some_and(Value::is_object);
    if named && fields.get("type") == Some(&json!("object")) {
        fields.entry("additionalProperties").or_insert(json!(false));
    }
}
