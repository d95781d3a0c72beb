//! The operations of the public listener, by path and method, with their overload class, their
//! timeout and their metrics.
//!
//! **Invariant:** a route of the API is served only if it has a row in the table of operations.

use std::collections::HashMap;
use std::sync::OnceLock;
use std::time::Duration;

use foldhash::fast::RandomState;
use holdfast_marketplace::origin::OperationCode;
use holdfast_marketplace::permissions::Operation;
use holdfast_telemetry::recorder;
use http::{Method, StatusCode};
use metrics::{Counter, Histogram};
use parking_lot::RwLock;

use super::lanes::Class;
use crate::limits::{FILE_REQUEST_TIMEOUT, REQUEST_TIMEOUT};
use crate::query::known::Known;

/// Every operation, by its path.
pub struct Operations(HashMap<&'static str, Vec<ServedOperation>, RandomState>);

/// An operation with what the middleware needs of it for every request.
pub struct ServedOperation {
    pub name: Operation,
    method: Method,
    /// With placeholders.
    pub path: &'static str,
    pub class: Class,
    pub code: OperationCode,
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
    /// # Panics
    ///
    /// If one of the `routes` has no row, because it would be open to everybody.
    pub fn new(routes: &Known) -> Self {
        // Handles that are created before the recorder would record nothing.
        recorder::metrics();
        let mut all = Self(HashMap::default());
        for operation in Operation::ALL {
            all.0.entry(operation.path()).or_default().push(ServedOperation::new(*operation));
        }
        for (method, path) in routes.routes() {
            assert!(all.of_call(method, path).is_some(), "{method} {path} lacks its `Operation`");
        }
        all
    }

    /// The operation of a path with placeholders; `None` for pages.
    pub fn of_call(&self, method: &Method, path: &str) -> Option<&ServedOperation> {
        // The router answers HEAD if it answers GET.
        let method = if *method == Method::HEAD { &Method::GET } else { method };
        self.0.get(path)?.iter().find(|operation| operation.method == *method)
    }
}

impl ServedOperation {
    fn new(name: Operation) -> Self {
        let path = name.path();
        Self {
            name,
            method: name.method(),
            path,
            class: if name.is_read() { Class::Read } else { Class::of(&name.method(), path) },
            code: name.code(),
            timeout: if takes_file(path) { FILE_REQUEST_TIMEOUT } else { REQUEST_TIMEOUT },
            meters: Meters::default(),
        }
    }

    /// Whether it is one of the reads that make most of the traffic, and take well under a millisecond.
    /// The search of a large area moves to another thread by itself.
    pub fn is_short(&self) -> bool {
        matches!(self.name, Operation::Search | Operation::GetOffers)
    }

    /// Counts a request that was answered with `status` after `elapsed`.
    pub fn record(&self, method: &Method, status: StatusCode, elapsed: Duration) {
        if *method != self.method {
            record(self.path, method, status, elapsed);
            return;
        }
        let seconds = self.meters.seconds.get_or_init(|| seconds(self.path, method));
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
            let counter = requests_total(self.path, method, status);
            counter.increment(1);
            requests.push((status, counter));
        }
    }
}

/// Counts a request to `route`, a path template, or `none`.
pub fn record(route: &str, method: &Method, status: StatusCode, elapsed: Duration) {
    seconds(route, method).record(elapsed);
    requests_total(route, method, status).increment(1);
}

fn seconds(route: &str, method: &Method) -> Histogram {
    let method = method_label(method);
    metrics::histogram!("holdfast_http_request_seconds", "door" => route.to_owned(), "method" => method)
}

fn requests_total(route: &str, method: &Method, status: StatusCode) -> Counter {
    let labels = [
        ("door", route.to_owned()),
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

/// Whether the body of a request to this route is a file.
pub fn takes_file(path: &str) -> bool {
    matches!(path, "/v1/hotels/{id}/inventory/import" | "/v1/uploads/{token}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic(expected = "PUT /v1/holds lacks its `Operation`")]
    fn a_route_without_a_row_is_not_served() {
        Operations::new(&Known::of_calls(&[("/v1/holds", Method::PUT, &[])]));
    }

    #[test]
    fn a_question_in_a_body_is_a_read() {
        assert_eq!(ServedOperation::new(Operation::GetAvailability).class, Class::Read);
        assert!(!Operation::GetAvailability.needs_approval());
    }

    #[test]
    fn every_status_and_method_of_an_operation_is_counted_apart() {
        recorder::metrics();
        let operation =
            ServedOperation { path: "/counted/{id}", ..ServedOperation::new(Operation::GetHold) };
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
