//! One request for each operation that writes, with everything it needs created before.

use holdfast_server::auth::Role;
use holdfast_server::client::Request;
use http::Method;
use serde_json::{Value, json};

use crate::writes::accounts::{of_organisations, of_oversight, of_users};
use crate::writes::payments::of_payments;
use crate::writes::photos::of_photos;
use crate::writes::receipts::of_receipts;
use crate::writes::test_cluster::Who;
use crate::writes::totp::of_totp;
use crate::writes::webhooks::of_webhooks;
use crate::writes::world::{
    World, admin, booking_body, hotel_body, partner, rate_plan_body, room_type_body, unique,
};

/// How operations without an `Idempotency-Key` begin: a source and its `seq` replace it, their
/// answer must not be stored, a retry changes nothing, or each item has a key.
pub const KEYLESS_POSTS: [&str; 9] = [
    "POST /v1/ari",
    "POST /v1/auth/",
    "POST /v1/hotels/{id}/calendar/",
    "POST /v1/imports/{id}/undo",
    "POST /v1/holds/batch",
    "POST /v1/bookings/batch",
    "POST /v1/bookings/lookup",
    "POST /v1/me/totp",
    "POST /v1/me/email",
];

/// It stores nothing, so a lagging node answers it at once.
pub const BEGIN_VISIT: &str = "POST /v1/auth/guest";

/// A request that succeeds with `status`.
#[derive(Clone, Debug)]
pub struct Case {
    pub operation: String,
    pub who: Who,
    /// Another principal who may use this endpoint.
    pub other: Who,
    method: Method,
    pub path: String,
    body: Option<Value>,
    /// Another valid body for this endpoint, if there is one.
    other_body: Option<Value>,
    pub if_match: Option<String>,
    pub status: u16,
}

/// The described operations with these methods.
pub fn operations(methods: &[&str]) -> Vec<String> {
    let document = serde_json::to_value(holdfast_api::document()).unwrap();
    let paths = document["paths"].as_object().unwrap();
    let all = paths.iter().flat_map(|(path, item)| {
        let item = item.as_object().unwrap();
        item.keys().map(move |method| format!("{} {path}", method.to_uppercase()))
    });
    let of_those = |operation: &String| methods.contains(&operation.split(' ').next().unwrap());
    let mut found: Vec<_> = all.filter(of_those).collect();
    // It has a signature instead of a caller and a key; the tests of payments try it.
    found.retain(|operation| !operation.contains("/v1/payments/webhooks/"));
    // It writes nothing and is open to all; `guest::availability` tries it.
    found.retain(|operation| operation != "POST /v1/availability");
    // It needs a provider that has lost a payment; `guest::stripe` tries it.
    found.retain(|operation| !operation.ends_with("/payment/end"));
    found.sort();
    found
}

impl Case {
    pub fn new(operation: &str, who: &Who, path: impl Into<String>, status: u16) -> Self {
        let other = match who.0 {
            Role::Guest | Role::Agent => partner(),
            Role::Partner => admin(),
            Role::Admin => Who(Role::Admin, "second".to_owned()),
        };
        Self {
            operation: operation.to_owned(),
            who: who.clone(),
            other,
            method: operation.split(' ').next().unwrap().parse().unwrap(),
            path: path.into(),
            body: None,
            other_body: None,
            if_match: None,
            status,
        }
    }

    pub fn says(self, body: Value) -> Self {
        Self { body: Some(body), ..self }
    }

    pub fn or(self, other: Value) -> Self {
        Self { other_body: Some(other), ..self }
    }

    pub fn matching(self, etag: String) -> Self {
        Self { if_match: Some(etag), ..self }
    }

    fn with(&self, body: Option<&Value>) -> Request {
        let mut request = Request::new(self.method.clone(), &self.path);
        if let Some(etag) = &self.if_match {
            request = request.if_match(etag);
        }
        match body {
            Some(line) if self.is_stream() => {
                request.bytes("application/x-ndjson", format!("{line}\n"))
            }
            Some(body) => request.json(body),
            None => request,
        }
    }

    fn is_stream(&self) -> bool {
        self.path.starts_with("/v1/ari")
    }

    pub fn request(&self) -> Request {
        self.with(self.body.as_ref())
    }

    /// The resource in its path or body; `None` if the request only creates something.
    pub fn thing(&self) -> Option<String> {
        let (_, template) = self.operation.split_once(' ')?;
        let mut parts = template.split('/').zip(self.path.split(['/', '?']));
        let named = parts.find(|(template, _)| template.starts_with('{')).map(|(_, name)| name);
        let held = || self.body.as_ref()?["hold_id"].as_str();
        named.or_else(held).map(str::to_owned)
    }

    /// The same request about another resource.
    pub fn about(&self, thing: &str, other: &str) -> Self {
        let renamed = |body: &Value| body.to_string().replace(thing, other).parse().unwrap();
        let (path, body) = (self.path.replace(thing, other), self.body.as_ref().map(renamed));
        Self { path, body, ..self.clone() }
    }

    /// The same request with the other body.
    pub fn other_request(&self) -> Option<Request> {
        self.other_body.as_ref().map(|body| self.with(Some(body)))
    }
}

/// The request for `operation`; what it needs is created through the world's node.
pub async fn case(world: &World<'_>, operation: &str) -> Case {
    let guest = Who(Role::Guest, unique("guest"));
    let path = operation.split(' ').nth(1).unwrap();
    match path.split('/').nth(2).unwrap() {
        _ if path.contains("/payment") || path.ends_with("/refunds") => {
            of_payments(world, operation, &guest).await
        }
        _ if path.contains("/receipts") || path.ends_with("/seller") => {
            of_receipts(world, operation, &guest).await
        }
        _ if path.contains("/photos") => of_photos(world, operation).await,
        _ if path.contains("/totp") => of_totp(world, operation).await,
        _ if operation == BEGIN_VISIT => Case::new(operation, &guest, path, 200),
        "holds" => of_holds(world, operation, &guest).await,
        "waitlist" => of_waitlist(world, operation, &guest).await,
        "bookings" if path.contains("/rooms/") => of_rooms(world, operation, &guest).await,
        "bookings" => of_bookings(world, operation, &guest).await,
        "imports" if path.ends_with("/undo") => of_hotels(world, operation).await,
        "imports" | "uploads" => of_uploads(world, operation).await,
        "hotels" => of_hotels(world, operation).await,
        "room-types" | "rate-plans" => of_products(world, operation).await,
        "blocks" | "promo-codes" => of_groups(world, operation).await,
        "auth" | "me" => of_users(world, operation).await,
        "partner" => of_organisations(world, operation).await,
        "admin" => of_admins(world, operation).await,
        "webhooks" => of_webhooks(world, operation).await,
        _ if operation == "POST /v1/ari" => {
            let line = json!({
                "seq": 1, "room_type": world.large.0, "from": world.night(310),
                "to": world.night(311), "allotment": 400,
            });
            let path = format!("/v1/ari?source={}", unique("source"));
            Case::new(operation, &partner(), path, 200).says(line)
        }
        _ => unknown(operation),
    }
}

pub fn unknown(operation: &str) -> ! {
    panic!("{operation} writes: add a request for it here")
}

fn batch(mut items: [Value; 2]) -> Value {
    for item in &mut items {
        item["idempotency_key"] = json!(unique("item"));
    }
    json!({"items": items})
}

async fn of_holds(world: &World<'_>, operation: &str, guest: &Who) -> Case {
    let night = world.nights();
    let new = |path: String, status| Case::new(operation, guest, path, status);
    match operation {
        "POST /v1/holds" => {
            let body = |rooms| world.hold_body(&world.large, night, rooms);
            new("/v1/holds".to_owned(), 201).says(body(1)).or(body(2))
        }
        "POST /v1/holds/batch" => {
            let body = batch([(); 2].map(|()| world.hold_body(&world.large, night, 1)));
            new("/v1/holds/batch".to_owned(), 200).says(body)
        }
        "DELETE /v1/holds/{id}" => {
            new(format!("/v1/holds/{}", world.hold(guest, night).await), 200)
        }
        "POST /v1/holds/{id}/extend" => {
            let path = format!("/v1/holds/{}/extend", world.hold(guest, night).await);
            new(path, 200).says(json!({"ttl_s": 900})).or(json!({"ttl_s": 800}))
        }
        _ => unknown(operation),
    }
}

async fn of_waitlist(world: &World<'_>, operation: &str, guest: &Who) -> Case {
    let wish = world.awaited().await;
    match operation {
        "POST /v1/waitlist" => {
            let mut other = wish.clone();
            other["lines"][0]["adults"] = json!(1);
            Case::new(operation, guest, "/v1/waitlist", 201).says(wish).or(other)
        }
        "DELETE /v1/waitlist/{id}" => {
            let entry = world.posts(guest, "/v1/waitlist", &wish).await.field("id").unwrap();
            Case::new(operation, guest, format!("/v1/waitlist/{entry}"), 200)
        }
        _ => unknown(operation),
    }
}

async fn of_bookings(world: &World<'_>, operation: &str, guest: &Who) -> Case {
    let night = world.nights();
    let none = || json!({});
    match operation {
        "POST /v1/bookings" => {
            let hold = world.hold(guest, night).await;
            let case = Case::new(operation, guest, "/v1/bookings", 201);
            case.says(booking_body(&hold, "Somchai")).or(booking_body(&hold, "Somsak"))
        }
        "POST /v1/bookings/batch" => {
            let of_hold = booking_body(&world.hold(guest, night).await, "Somchai");
            let mut of_stay = of_hold.clone();
            of_stay.as_object_mut().unwrap().remove("hold_id");
            of_stay["stay"] = world.hold_body(&world.large, night, 1);
            Case::new(operation, guest, "/v1/bookings/batch", 200).says(batch([of_hold, of_stay]))
        }
        "PATCH /v1/bookings/{id}" => {
            let path = format!("/v1/bookings/{}", world.booking(guest, night).await);
            let etag = world.etag(guest, &path).await;
            let case = Case::new(operation, guest, path, 200).matching(etag);
            case.says(json!({"requests": "late arrival"})).or(json!({"requests": "early"}))
        }
        "DELETE /v1/bookings/{id}" => {
            let booking = world.booking(guest, night).await;
            Case::new(operation, guest, format!("/v1/bookings/{booking}"), 200)
        }
        "POST /v1/bookings/{id}/check-in" => {
            let path = format!("/v1/bookings/{}/check-in", world.booking(guest, 0).await);
            Case::new(operation, &partner(), path, 200).says(none())
        }
        "POST /v1/bookings/{id}/check-out" => {
            let path = format!("/v1/bookings/{}/check-out", world.arrived(guest).await);
            Case::new(operation, &partner(), path, 200).says(none())
        }
        "POST /v1/bookings/{id}/undo" => {
            let path = format!("/v1/bookings/{}/undo", world.arrived(guest).await);
            Case::new(operation, &partner(), path, 200).says(none())
        }
        "POST /v1/bookings/{id}/confirmation" => {
            let path = format!("/v1/bookings/{}/confirmation", world.booking(guest, night).await);
            Case::new(operation, &partner(), path, 204).says(none())
        }
        "POST /v1/bookings/lookup" => {
            let body = json!({"reference": "7K2M9Q4TXB", "email": "nobody@example.com"});
            Case::new(operation, guest, "/v1/bookings/lookup", 202).says(body)
        }
        "DELETE /v1/bookings/{id}/guest" => {
            let hold = world.hold(&partner(), 0).await;
            let body = json!({
                "hold_id": hold, "guest": {"name": "Somchai"}, "payment": {"method": "at_hotel"},
            });
            let id = world.posts(&partner(), "/v1/bookings", &body).await.field("id").unwrap();
            world
                .posts(&partner(), &format!("/v1/bookings/{id}/no-show"), &json!({"fee": 0}))
                .await;
            Case::new(operation, &partner(), format!("/v1/bookings/{id}/guest"), 204)
        }
        "POST /v1/bookings/{id}/no-show" => {
            let path = format!("/v1/bookings/{}/no-show", world.booking(guest, 0).await);
            Case::new(operation, &partner(), path, 200).says(none()).or(json!({"fee": 0}))
        }
        _ => unknown(operation),
    }
}

async fn of_rooms(world: &World<'_>, operation: &str, guest: &Who) -> Case {
    let stay = world.hold_body(&world.large, world.nights(), 2);
    let hold = world.posts(guest, "/v1/holds", &stay).await.field("id").unwrap();
    let booked = world.posts(guest, "/v1/bookings", &booking_body(&hold, "Somchai")).await;
    let booking = format!("/v1/bookings/{}", booked.field("id").unwrap());
    let etag = world.etag(guest, &booking).await;
    let case = Case::new(operation, guest, format!("{booking}/rooms/2"), 200);
    match operation {
        "PATCH /v1/bookings/{id}/rooms/{number}" => {
            case.matching(etag).says(json!({"adults": 1})).or(json!({"guest_name": "Somsak"}))
        }
        "DELETE /v1/bookings/{id}/rooms/{number}" => case,
        _ => unknown(operation),
    }
}

async fn of_hotels(world: &World<'_>, operation: &str) -> Case {
    let owner = partner();
    match operation {
        "POST /v1/hotels" => {
            let newcomer = Who(Role::Partner, unique("newcomer"));
            let case = Case::new(operation, &newcomer, "/v1/hotels", 201);
            Case { other: owner, ..case.says(hotel_body(3)).or(hotel_body(4)) }
        }
        "PUT /v1/hotels/{id}" => {
            let path = format!("/v1/hotels/{}", world.draft_hotel().await);
            let etag = world.etag(&owner, &path).await;
            Case::new(operation, &owner, path, 200).matching(etag).says(hotel_body(4))
        }
        "DELETE /v1/hotels/{id}/change" => {
            let hotel = world.whole_hotel().await;
            world.submit(&hotel).await;
            world.approve(&hotel).await;
            let mut body = hotel_body(3);
            body["name"]["en"] = json!("Renamed");
            let path = format!("/v1/hotels/{hotel}");
            world.does(&owner, Request::put(&path).if_match("*").json(&body)).await;
            Case::new(operation, &owner, format!("{path}/change"), 200)
        }
        "POST /v1/hotels/{id}/submit" => {
            let path = format!("/v1/hotels/{}/submit", world.whole_hotel().await);
            Case::new(operation, &owner, path, 200).says(json!({}))
        }
        "POST /v1/hotels/{id}/room-types" => {
            let path = format!("/v1/hotels/{}/room-types", world.draft_hotel().await);
            let case = Case::new(operation, &owner, path, 201);
            case.says(room_type_body(30)).or(room_type_body(31))
        }
        "POST /v1/hotels/{id}/inventory/import" => {
            let (hotel, night) = (world.draft_hotel().await, world.night(5));
            let file =
                |closed| json!([{"hotel": hotel, "from": night, "to": night, "closed": closed}]);
            let path = format!("/v1/hotels/{hotel}/inventory/import");
            Case::new(operation, &owner, path, 202).says(file(true)).or(file(false))
        }
        "POST /v1/hotels/{id}/calendar/edit" | "POST /v1/hotels/{id}/calendar/undo" => {
            let hotel = world.whole_hotel().await;
            let night = world.night(5);
            let edit = json!({"rows": [hotel], "from": night, "to": night, "closed": true});
            let path = format!("/v1/hotels/{hotel}/calendar/edit");
            if operation.ends_with("/edit") {
                return Case::new(operation, &owner, path, 200).says(edit);
            }
            let undo = world.posts(&owner, &path, &edit).await.field("undo").unwrap();
            let path = format!("/v1/hotels/{hotel}/calendar/undo");
            Case::new(operation, &owner, path, 200).says(json!({"undo": undo}))
        }
        "POST /v1/hotels/{id}/calendar/restore" | "POST /v1/imports/{id}/undo" => {
            taking_back(world, operation, &owner).await
        }
        "POST /v1/hotels/{id}/blocks" => {
            let case =
                Case::new(operation, &owner, format!("/v1/hotels/{}/blocks", world.hotel), 201);
            case.says(world.block_body("Wedding")).or(world.block_body("Fair"))
        }
        _ => unknown(operation),
    }
}

async fn taking_back(world: &World<'_>, operation: &str, owner: &Who) -> Case {
    let (hotel, night) = (world.whole_hotel().await, world.night(5));
    let now = jiff::Timestamp::try_from(holdfast_server::clock::wall_clock()).unwrap();
    let before = json!({"as_of": now});
    let file = json!([{"hotel": hotel, "from": night, "to": night, "closed": true}]);
    let begun = world.posts(owner, &format!("/v1/hotels/{hotel}/inventory/import"), &file).await;
    let job = begun.header("location").unwrap();
    let has_ended = async || world.does(owner, Request::get(job)).await.field("ended_at").is_some();
    holdfast_testkit::nodes::until("the import has ended", has_ended).await;
    if operation.ends_with("/undo") {
        return Case::new(operation, owner, format!("{job}/undo"), 200).says(json!({}));
    }
    Case::new(operation, owner, format!("/v1/hotels/{hotel}/calendar/restore"), 200).says(before)
}

async fn of_uploads(world: &World<'_>, operation: &str) -> Case {
    let (who, path) = (Who(Role::Partner, unique("uploader")), "/v1/imports/uploads");
    let file = |bytes| json!({"content_type": "application/json", "bytes": bytes});
    if operation.starts_with("POST") {
        let case = Case::new(operation, &who, path, 201).says(file(2)).or(file(3));
        return Case { other: partner(), ..case };
    }
    let opened: Value = world.posts(&who, path, &file(2)).await.ok().unwrap();
    let url: http::Uri = opened["upload"]["url"].as_str().unwrap().parse().unwrap();
    Case::new(operation, &who, url.path(), 204).says(json!([]))
}

async fn of_products(world: &World<'_>, operation: &str) -> Case {
    let owner = partner();
    let hotel = world.draft_hotel().await;
    let room_type = world.room_type(&hotel).await;
    let path = match operation.contains("/rate-plans/{id}") {
        true => format!("/v1/rate-plans/{}", world.rate_plan(&room_type).await),
        false => format!("/v1/room-types/{room_type}"),
    };
    let case = |path: &str, status| Case::new(operation, &owner, path, status);
    match operation {
        "PUT /v1/room-types/{id}" => {
            let etag = world.etag(&owner, &path).await;
            case(&path, 200).matching(etag).says(room_type_body(31))
        }
        "PUT /v1/rate-plans/{id}" => {
            let etag = world.etag(&owner, &path).await;
            case(&path, 200).matching(etag).says(rate_plan_body("half_board"))
        }
        "DELETE /v1/room-types/{id}" | "DELETE /v1/rate-plans/{id}" => case(&path, 200),
        "POST /v1/room-types/{id}/rate-plans" => {
            // Its body names another rate plan of the hotel.
            let parent = world.rate_plan(&world.room_type(&hotel).await).await;
            let derived = |percent| {
                let from = json!({"rate_plan": parent, "percent_bp": percent});
                let mut body = rate_plan_body("breakfast");
                body["derived_from"] = from;
                body
            };
            case(&format!("{path}/rate-plans"), 201).says(derived(-1_000)).or(derived(-2_000))
        }
        _ => unknown(operation),
    }
}

async fn of_groups(world: &World<'_>, operation: &str) -> Case {
    let owner = partner();
    let promo = |code: &str, percent| json!({"code": code, "discount": {"percent_bp": percent}});
    let code = unique("CODE").to_uppercase();
    match operation {
        "PATCH /v1/blocks/{id}" => {
            let path = format!("/v1/blocks/{}", world.block().await);
            let etag = world.etag(&owner, &path).await;
            Case::new(operation, &owner, path, 200).matching(etag).says(json!({"name": "Fair"}))
        }
        "DELETE /v1/blocks/{id}" => {
            Case::new(operation, &owner, format!("/v1/blocks/{}", world.block().await), 200)
        }
        "POST /v1/promo-codes" => Case::new(operation, &owner, "/v1/promo-codes", 201)
            .says(promo(&code, 1_000))
            .or(promo(&code, 2_000)),
        _ => {
            world.posts(&owner, "/v1/promo-codes", &promo(&code, 1_000)).await;
            let path = format!("/v1/promo-codes/{code}");
            let case = Case::new(operation, &owner, &path, 200);
            match operation {
                "PUT /v1/promo-codes/{code}" => {
                    let etag = world.etag(&owner, &path).await;
                    case.matching(etag).says(promo(&code, 2_000))
                }
                "DELETE /v1/promo-codes/{code}" => case,
                _ => unknown(operation),
            }
        }
    }
}

async fn of_admins(world: &World<'_>, operation: &str) -> Case {
    match operation {
        "POST /v1/admin/hotels/{id}/approve" | "POST /v1/admin/hotels/{id}/suspend" => {
            let hotel = world.whole_hotel().await;
            world.submit(&hotel).await;
            if operation.ends_with("suspend") {
                world.approve(&hotel).await;
            }
            let verb = operation.rsplit('/').next().unwrap();
            let path = format!("/v1/admin/hotels/{hotel}/{verb}");
            Case::new(operation, &admin(), path, 200).says(json!({}))
        }
        "PUT /v1/admin/taxes/{province}" => {
            let path = "/v1/admin/taxes/TH-20";
            let etag = world.etag(&admin(), path).await;
            let body = json!({"from": world.night(350), "fee_bp": 200});
            Case::new(operation, &admin(), path, 200).matching(etag).says(body)
        }
        "PUT /v1/admin/fx" => {
            let etag = world.etag(&admin(), "/v1/admin/fx").await;
            let body = json!({"date": "2020-01-02", "source": "ECB", "base": "EUR", "rates": []});
            Case::new(operation, &admin(), "/v1/admin/fx", 200).matching(etag).says(body)
        }
        "POST /v1/admin/agent-keys" => {
            let case = Case::new(operation, &admin(), "/v1/admin/agent-keys", 201);
            case.says(json!({"agent": "one"})).or(json!({"agent": "two"}))
        }
        "DELETE /v1/admin/agent-keys/{id}" => {
            let body = json!({"agent": "one"});
            let id =
                world.posts(&admin(), "/v1/admin/agent-keys", &body).await.field("id").unwrap();
            Case::new(operation, &admin(), format!("/v1/admin/agent-keys/{id}"), 204)
        }
        "POST /v1/admin/dead-letters/retry" => {
            Case::new(operation, &admin(), "/v1/admin/dead-letters/retry", 200)
        }
        _ => of_oversight(world, operation).await,
    }
}
