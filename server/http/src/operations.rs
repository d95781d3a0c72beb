//! The operations of the public listener, by path and method: who may use them, which overload
//! class they have, and their metrics.
//!
//! The API description (`security`, with one alternative per role) is the single source for clients
//! and for this check. Doors check again, to get the principal. **Invariant:** a caller who may not
//! use an operation learns only that, and no other error in the request.

use std::collections::HashMap;
use std::sync::OnceLock;
use std::time::Duration;

use holdfast_marketplace::origin::DoorCode;
use holdfast_telemetry::recorder;
use http::{Method, StatusCode};
use metrics::{Counter, Histogram};
use parking_lot::RwLock;
use serde::Deserialize;
use serde_json::{Value, json};

use super::lanes::Class;
use crate::auth::permission::Needs;
use crate::auth::{Access, Role};
use crate::limits::{FILE_REQUEST_TIMEOUT, REQUEST_TIMEOUT};

/// What a node needs of the description at its start. The rest, some megabytes, is skipped.
#[derive(Deserialize)]
pub struct Outline {
    /// By path and method.
    paths: HashMap<String, HashMap<String, Described>>,
}

#[derive(Deserialize)]
struct Described {
    #[serde(default)]
    security: Value,
}

impl Outline {
    pub fn of(description: &str) -> serde_json::Result<Self> {
        serde_json::from_str(description)
    }

    /// The `operationId` of every operation.
    pub fn names(&self) -> impl Iterator<Item = String> {
        self.paths.iter().flat_map(|(path, item)| item.keys().map(|method| name_of(method, path)))
    }
}

/// Every described operation.
#[derive(Default)]
pub struct Operations(HashMap<String, Vec<Operation>>);

/// One described operation.
pub struct Operation {
    method: Method,
    /// With placeholders, as in the description.
    pub path: String,
    pub access: Access,
    pub needs: Needs,
    pub class: Class,
    pub door: DoorCode,
    pub timeout: Duration,
    meters: Meters,
}

/// The metrics of an operation. Their handles are kept, because looking them up by their labels
/// costs as much as reading a request.
#[derive(Default)]
struct Meters {
    /// `holdfast_http_requests_total` by status; there are only a few.
    requests: RwLock<Vec<(StatusCode, Counter)>>,
    seconds: OnceLock<Histogram>,
}

impl Operations {
    pub fn of(outline: &Outline) -> Self {
        // Handles that are created before the recorder would record nothing.
        recorder::metrics();
        let paths = outline.paths.iter();
        Self(paths.map(|(path, item)| (path.clone(), operations(path, item))).collect())
    }

    /// The operation of a path as the description has it; `None` for pages without state.
    pub fn of_call(&self, method: &Method, path: &str) -> Option<&Operation> {
        // The router answers HEAD if it answers GET.
        let method = if *method == Method::HEAD { &Method::GET } else { method };
        self.0.get(path)?.iter().find(|operation| operation.method == *method)
    }
}

impl Operation {
    /// Counts a request that was answered with `status` after `elapsed`.
    pub fn record(&self, method: &Method, status: StatusCode, elapsed: Duration) {
        if *method != self.method {
            record(&self.path, method, status, elapsed);
            return;
        }
        let seconds = self.meters.seconds.get_or_init(|| seconds(&self.path, method));
        seconds.record(elapsed);
        let known = |requests: &[(StatusCode, Counter)]| {
            let known = requests.iter().find(|(one, _)| *one == status);
            known.map(|(_, counter)| counter.increment(1)).is_some()
        };
        if known(&self.meters.requests.read()) {
            return;
        }
        let mut requests = self.meters.requests.write();
        if !known(&requests) {
            let counter = requests_total(&self.path, method, status);
            counter.increment(1);
            requests.push((status, counter));
        }
    }
}

/// Counts a request to `door`, a path template, or `none`.
pub fn record(door: &str, method: &Method, status: StatusCode, elapsed: Duration) {
    seconds(door, method).record(elapsed);
    requests_total(door, method, status).increment(1);
}

fn seconds(door: &str, method: &Method) -> Histogram {
    let method = method_label(method);
    metrics::histogram!("holdfast_http_request_seconds", "door" => door.to_owned(), "method" => method)
}

fn requests_total(door: &str, method: &Method, status: StatusCode) -> Counter {
    let labels = [
        ("door", door.to_owned()),
        ("method", method_label(method).to_owned()),
        ("status", status.as_str().to_owned()),
    ];
    metrics::counter!("holdfast_http_requests_total", &labels)
}

/// A label with few values, whatever clients send.
pub fn method_label(method: &Method) -> &'static str {
    known_method(method).unwrap_or("other")
}

/// The name of a method that the API uses.
pub fn known_method(method: &Method) -> Option<&'static str> {
    Some(match *method {
        Method::GET => "GET",
        Method::POST => "POST",
        Method::PUT => "PUT",
        Method::PATCH => "PATCH",
        Method::DELETE => "DELETE",
        Method::HEAD => "HEAD",
        Method::OPTIONS => "OPTIONS",
        _ => return None,
    })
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

/// Whether the body of this door is a file.
pub fn takes_file(path: &str) -> bool {
    matches!(path, "/v1/hotels/{id}/inventory/import" | "/v1/uploads/{token}")
}

fn operations(path: &str, item: &HashMap<String, Described>) -> Vec<Operation> {
    let each = item.iter().filter_map(|(method, operation)| {
        let door = DoorCode::public(&name_of(method, path));
        let method = method.to_ascii_uppercase().parse().ok()?;
        Some(Operation {
            class: Class::of(&method, path),
            needs: Needs::of(&method, path),
            access: access(&operation.security),
            timeout: if takes_file(path) { FILE_REQUEST_TIMEOUT } else { REQUEST_TIMEOUT },
            meters: Meters::default(),
            path: path.to_owned(),
            method,
            door,
        })
    });
    each.collect()
}

fn access(security: &Value) -> Access {
    let choices: Vec<&Value> = security.as_array().into_iter().flatten().collect();
    if choices.is_empty() {
        return Access::Open;
    }
    if choices.iter().any(|choice| **choice == json!({})) {
        return Access::Either;
    }
    // An alternative without a role allows all roles.
    let is_for = |role: &Role| {
        let named =
            |choice: &Value| choice["bearer"] == json!([]) || choice["bearer"] == json!([role]);
        choices.iter().any(|choice| named(choice))
    };
    Access::Roles(Role::ALL.into_iter().filter(is_for).collect())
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

    #[test]
    fn an_alternative_admits_its_role_and_without_one_all_roles() {
        for (security, wanted) in [
            (json!([]), Access::Open),
            (json!([{}, {"bearer": []}]), Access::Either),
            (json!([{"bearer": []}]), Access::Roles(Role::ALL.to_vec())),
            (json!([{"bearer": ["admin"]}]), Access::Roles(vec![Role::Admin])),
            (
                json!([{"bearer": ["partner"]}, {"bearer": ["admin"]}]),
                Access::Roles(vec![Role::Partner, Role::Admin]),
            ),
            // A role that does not exist allows nobody.
            (json!([{"bearer": ["auditor"]}]), Access::Roles(vec![])),
        ] {
            assert_eq!(access(&security), wanted, "{security}");
        }
    }

    #[test]
    fn every_status_and_method_of_an_operation_is_counted_apart() {
        let security = json!([]);
        let document = json!({"paths": {"/counted/{id}": {"get": {"security": security}}}});
        let operations = Operations::of(&Outline::of(&document.to_string()).unwrap());
        let operation = &operations.0["/counted/{id}"][0];
        for (method, status) in [("GET", 200), ("GET", 200), ("GET", 404), ("HEAD", 200)] {
            let status = StatusCode::from_u16(status).unwrap();
            operation.record(&method.parse().unwrap(), status, Duration::from_micros(1));
        }
        let shown = recorder::metrics().render();
        let count = |method: &str, status: u16| {
            let line = format!(
                "holdfast_http_requests_total{{door=\"/counted/{{id}}\",method=\"{method}\",\
                 status=\"{status}\"}} "
            );
            let found = shown.lines().find_map(|it| it.strip_prefix(&line).map(str::to_owned));
            found.unwrap_or_default()
        };
        assert_eq!([count("GET", 200), count("GET", 404), count("HEAD", 200)], ["2", "1", "1"]);
        assert!(shown.contains(r#"_request_seconds_count{door="/counted/{id}",method="GET"} 3"#));
    }
}
