//! Who may call each described endpoint, and what others learn about a resource that is not theirs.

use holdfast_server::auth::Role;
use holdfast_server::client::{Reply, Request};
use serde_json::{Value, json};

use crate::writes::cases::{Case, case, operations};
use crate::writes::test_cluster::{TestCluster, Who};
use crate::writes::world::{World, partner, unique};

/// Another partner's source looks like an unused one, which is answered with 200.
const SOURCE: &str = "GET /v1/ari/sources/{source}";

/// Who may call an operation, according to the description; `None` is a client without a token.
fn callers(operation: &Value) -> Vec<Option<Role>> {
    let choices = operation["security"].as_array().unwrap();
    let is_open = choices.is_empty() || choices.contains(&json!({}));
    let is_for = |role: &Role| {
        let named = [json!({"bearer": []}), json!({"bearer": [role]})];
        is_open || choices.iter().any(|choice| named.contains(choice))
    };
    let roles = Role::ALL.into_iter().filter(is_for).map(Some);
    roles.chain(is_open.then_some(None)).collect()
}

/// A request for an operation that reads; what it reads is created through the world's node.
async fn reading(world: &World<'_>, operation: &str, described: &Value) -> Case {
    let (owner, guest) = (partner(), Who(Role::Guest, unique("guest")));
    let path = operation.split(' ').nth(1).unwrap();
    let hotel = world.draft_hotel().await;
    let thing = match path.split('/').nth(2).unwrap() {
        "hotels" => hotel,
        "room-types" => world.room_type(&hotel).await,
        "rate-plans" => world.rate_plan(&world.room_type(&hotel).await).await,
        "holds" => world.hold(&guest, world.nights()).await,
        "bookings" => world.booking(&guest, world.nights()).await,
        "receipts" => world.receipt(&guest).await,
        "photos" => world.photo(&hotel).await,
        "imports" => {
            let path = format!("/v1/hotels/{hotel}/inventory/import");
            world.posts(&owner, &path, &json!([])).await.field("id").unwrap()
        }
        "blocks" => world.block().await,
        "webhooks" => world.webhook().await,
        "waitlist" => {
            let wish = world.awaited().await;
            world.posts(&guest, "/v1/waitlist", &wish).await.field("id").unwrap()
        }
        // Its path names nothing.
        "events" => String::new(),
        "promo-codes" => {
            let code = unique("CODE");
            let body = json!({"code": code, "discount": {"percent_bp": 1_000}});
            world.posts(&owner, "/v1/promo-codes", &body).await;
            code
        }
        "ari" => world.source().await,
        // These read nothing that belongs to anybody.
        "admin" => "TH-20".to_owned(),
        "me" | "states" | "partner" | "search" | "destinations" | "jwks.json" => String::new(),
        _ => panic!("{operation} reads: add here what it reads"),
    };
    let needed = described["parameters"].as_array().unwrap().iter();
    let needed = needed.filter(|it| it["in"] == "query" && it["required"] == true);
    let query = needed.map(|parameter| {
        let name = parameter["name"].as_str().unwrap();
        let first = ["from", "check_in"].contains(&name);
        format!("{name}={}", world.night(if first { 20 } else { 22 }))
    });
    let query = query.collect::<Vec<_>>().join("&");
    let named = path.split('/').map(|part| if part.starts_with('{') { &thing } else { part });
    let path = named.collect::<Vec<_>>().join("/");
    Case::new(operation, &guest, format!("{path}?{query}"), 200)
}

/// What a client sees of a reply, with `thing` renamed to `other`.
fn seen(reply: &Reply, thing: &str, other: &str) -> (u16, Value) {
    let text = String::from_utf8_lossy(&reply.body).replace(thing, other);
    let mut body: Value = text.parse().unwrap();
    // Each request has its own trace.
    body.as_object_mut().unwrap().remove("trace_id");
    (reply.status, body)
}

/// An id of the same kind that does not exist.
fn nobodys(thing: &str) -> String {
    match thing.split_once('_') {
        Some((kind, id)) => format!("{kind}_{}", "0".repeat(id.len())),
        None => "NOBODYS".to_owned(),
    }
}

fn keyed(case: &Case) -> Request {
    let request = case.request();
    if case.operation.starts_with("POST") { request.key(unique("caller")) } else { request }
}

async fn ask(app: &TestCluster, caller: Option<Role>, case: &Case) -> Reply {
    match caller {
        Some(role) => app.send(1, &Who(role, "stranger".to_owned()), &keyed(case)).await,
        None => app.send_with(1, None, &keyed(case)).await,
    }
}

/// A request for each described operation, and who may call it.
async fn every_case(world: &World<'_>) -> Vec<(Case, Vec<Option<Role>>)> {
    let document = holdfast_api::document();
    let mut cases = Vec::new();
    for operation in operations(&["GET", "POST", "PUT", "PATCH", "DELETE"]) {
        let (method, path) = operation.split_once(' ').unwrap();
        let described = &document["paths"][path][method.to_lowercase()];
        let case = match method {
            "GET" => reading(world, &operation, described).await,
            _ => case(world, &operation).await,
        };
        cases.push((case, callers(described)));
    }
    cases
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_door_refuses_callers_without_permission() {
    let app = TestCluster::alone().await;
    for (case, may) in every_case(&World::open(&app, 1).await).await {
        let operation = &case.operation;
        for caller in Role::ALL.map(Some).into_iter().chain([None]) {
            let reply = ask(&app, caller, &case).await;
            if may.contains(&caller) {
                // A refresh token works once.
                let is_spent = ["auth.refresh_reused", "auth.revoked"].contains(&&*reply.code());
                assert!(is_spent || ![401, 403].contains(&reply.status), "{operation} {caller:?}");
                continue;
            }
            let wanted = match caller {
                Some(_) => (403, "auth.forbidden"),
                None => (401, "auth.missing"),
            };
            let code = reply.code();
            assert_eq!((reply.status, code.as_str()), wanted, "{operation} {caller:?}");
            if caller.is_none() {
                assert!(reply.header("www-authenticate").is_some(), "{operation}");
                let damaged = app.send_with(1, Some("a.b.c"), &keyed(&case)).await;
                assert_eq!((damaged.status, damaged.code()), (401, "auth.invalid".into()));
            }
        }
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn at_every_door_resources_of_others_look_like_missing_ones() {
    let app = TestCluster::alone().await;
    let world = World::open(&app, 1).await;
    let visit = app.send_with(1, None, &Request::post("/v1/auth/guest")).await;
    let limited = [
        ("visitor", Who(Role::Guest, visit.field("access_token").unwrap())),
        ("clerk", world.limited_user("front_desk").await),
        ("viewer", world.limited_user("viewer").await),
    ];
    let mut asked = 0;
    for (case, may) in every_case(&world).await {
        // Whoever has the token of an invitation or an upload is no stranger.
        let Some(thing) = case.thing().filter(|it| !it.starts_with("hf")) else { continue };
        let nobodys = nobodys(&thing);
        let about_nobodys = case.about(&thing, &nobodys);
        for (name, who) in &limited {
            let theirs = seen(&app.send(1, who, &keyed(&case)).await, &thing, &nobodys);
            let none = seen(&app.send(1, who, &keyed(&about_nobodys)).await, &thing, &nobodys);
            assert_eq!(theirs, none, "{} {name}", case.operation);
            assert!([403, 404].contains(&theirs.0), "{} {name}: {theirs:?}", case.operation);
        }
        // Admins see everything.
        for stranger in may.into_iter().filter(|caller| *caller != Some(Role::Admin)) {
            let [theirs, none] = [&case, &about_nobodys].map(|case| ask(&app, stranger, case));
            let theirs = seen(&theirs.await, &thing, &nobodys);
            let none = seen(&none.await, &thing, &nobodys);
            assert_eq!(theirs, none, "{} {stranger:?}", case.operation);
            assert!(theirs.0 == 404 || case.operation == SOURCE, "{}: {theirs:?}", case.operation);
            asked += 1;
        }
    }
    assert!(asked >= 50, "only {asked} questions about another's");
    app.close().await;
}
