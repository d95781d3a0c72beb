//! The order of refusals: the caller's permission is checked before the rest of the request.
//!
//! Covers every operation of the description, so that a new endpoint cannot be left out.

use holdfast_server::client::{Client, Reply, Request};
use http::{HeaderName, Method};
use serde_json::{Value, json};

use crate::api::test_server::{TestServer, problem};

const ROLES: [&str; 3] = ["guest", "partner", "admin"];

/// An operation of the description, with ids that do not exist.
struct Call {
    method: Method,
    path: String,
    security: Value,
}

impl Call {
    /// Whether the description allows this role.
    fn is_for(&self, role: &str) -> bool {
        let choices = self.security.as_array().unwrap();
        let lets_in =
            |choice: &Value| choice["bearer"] == json!([]) || choice["bearer"] == json!([role]);
        choices.iter().any(lets_in)
    }

    /// Whether it needs a token.
    fn is_closed(&self) -> bool {
        let choices = self.security.as_array().unwrap();
        !choices.is_empty() && !choices.contains(&json!({}))
    }

    fn request(&self) -> Request {
        Request::new(self.method.clone(), self.path.clone())
    }

    /// A request with errors in its query, its headers and its body.
    fn broken(&self) -> Request {
        let request = Request::new(self.method.clone(), format!("{}?colour=red", self.path));
        request.header(MIN_ENGINE_INDEX, "soon").bytes("text/plain", "{")
    }
}

const MIN_ENGINE_INDEX: HeaderName = HeaderName::from_static("min-engine-index");

fn calls(document: &Value) -> Vec<Call> {
    let paths = document["paths"].as_object().unwrap();
    let each = paths.iter().flat_map(|(path, item)| {
        let path = path.replace("{id}", "x").replace("{code}", "X").replace("{source}", "x");
        let path = path.replace("{province}", "TH-10").replace("{token}", "x");
        let path = path.replace("{delivery}", "x").replace("{provider}", "x").replace("{n}", "0");
        let path = path.replace("{number}", "1");
        assert!(!path.contains('{'), "{path}");
        item.as_object().unwrap().iter().map(move |(method, operation)| Call {
            method: method.to_ascii_uppercase().parse().unwrap(),
            path: path.clone(),
            security: operation["security"].clone(),
        })
    });
    each.collect()
}

async fn ask(client: &Client, request: &Request) -> Reply {
    client.send(request).await.unwrap()
}

#[tokio::test]
async fn missing_permission_is_reported_before_any_other_error() {
    let app = TestServer::open().await;
    let nobody = app.anyone();
    let damaged = nobody.with_token("no.such.token").unwrap();
    let callers = [app.guest("g"), app.partner("chain-a"), app.admin()];
    let document: Value = ask(&nobody, &Request::get("/openapi.json")).await.ok().unwrap();
    let calls = calls(&document);
    assert!(calls.iter().filter(|call| call.is_closed()).count() > 40);
    for call in &calls {
        let name = format!("{} {}", call.method, call.path);
        let broken = call.broken();
        if !call.is_closed() {
            problem(&ask(&nobody, &broken).await, 400, "engine.position");
            continue;
        }
        problem(&ask(&nobody, &broken).await, 401, "auth.missing");
        problem(&ask(&damaged, &broken).await, 401, "auth.invalid");
        for (role, caller) in ROLES.iter().zip(&callers) {
            let reply = ask(caller, &broken).await;
            if call.is_for(role) {
                problem(&reply, 400, "engine.position");
                // The endpoint itself also accepts this role.
                let reply = ask(caller, &call.request()).await;
                assert!(![401, 403].contains(&reply.status), "{name} {role}: {}", reply.status);
            } else {
                problem(&reply, 403, "auth.forbidden");
            }
        }
    }
    app.server.shutdown().await;
}

#[tokio::test]
async fn an_unknown_route_is_reported_before_an_invalid_position() {
    let app = TestServer::open().await;
    let nobody = app.anyone();
    for (method, path, status, code) in [
        (Method::GET, "/v1/nothing", 404, "route.not_found"),
        (Method::PUT, "/v1/search", 405, "route.method_not_allowed"),
        (Method::DELETE, "/v1/bookings", 405, "route.method_not_allowed"),
        (Method::TRACE, "/v1/bookings", 405, "route.method_not_allowed"),
    ] {
        for position in ["soon", "0.999999999"] {
            let request = Request::new(method.clone(), path).header(MIN_ENGINE_INDEX, position);
            problem(&ask(&nobody, &request).await, status, code);
        }
    }
    app.server.shutdown().await;
}
