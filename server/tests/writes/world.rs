//! A live hotel, and resources in it for single requests, all created through one node.

use std::sync::atomic::{AtomicUsize, Ordering};

use holdfast_server::auth::Role;
use holdfast_server::client::{Reply, Request};
use holdfast_server::clock;
use http::Method;
use jiff::civil::Date;
use jiff::{Timestamp, ToSpan, tz};
use serde_json::{Value, json};

use crate::writes::test_cluster::{NOW_MS, TestCluster, Who};

/// Nights that the hotel sells, from today on.
const NIGHTS: usize = 400;

pub struct World<'a> {
    pub app: &'a TestCluster,
    pub node: u64,
    pub hotel: String,
    /// A room type that is never full, and its rate plan.
    pub large: (String, String),
    /// A room type with a single room, and its rate plan.
    pub single: (String, String),
    today: Date,
    next: AtomicUsize,
}

/// A new key.
pub fn unique(what: &str) -> String {
    static NEXT: AtomicUsize = AtomicUsize::new(0);
    // Relaxed: each number only has to be unique.
    format!("{what}-{}", NEXT.fetch_add(1, Ordering::Relaxed))
}

pub fn partner() -> Who {
    Who(Role::Partner, "chain".to_owned())
}

pub fn admin() -> Who {
    Who(Role::Admin, "root".to_owned())
}

pub fn hotel_body(stars: u8) -> Value {
    json!({
        "name": {"th": "โรงแรมทดสอบ", "en": "Test Hotel"}, "province": "TH-83",
        "lat": 7.8804, "lon": 98.3923, "stars": stars, "property_type": "resort",
        "check_in_time": "14:00", "check_out_time": "12:00",
    })
}

pub fn room_type_body(size_m2: u16) -> Value {
    json!({
        "name": {"th": "ห้องดีลักซ์", "en": "Deluxe"}, "max_adults": 2, "max_children": 1,
        "max_occupancy": 3, "size_m2": size_m2,
    })
}

pub fn rate_plan_body(meals: &str) -> Value {
    json!({"name": {"th": "ราคา", "en": "Rate"}, "meal_plan": meals, "tax_inclusive": true})
}

pub fn booking_body(hold: &str, name: &str) -> Value {
    json!({
        "hold_id": hold, "guest": {"name": name, "email": "somchai@example.com"},
        "payment": {"method": "mock", "token": "tok_ok"}, "requests": "high floor",
    })
}

impl<'a> World<'a> {
    /// Creates the hotel through `node`.
    pub async fn open(app: &'a TestCluster, node: u64) -> Self {
        let now_ms = if app.time.is_some() { NOW_MS } else { clock::wall_clock_ms() };
        let now = Timestamp::from_millisecond(i64::try_from(now_ms).unwrap()).unwrap();
        let today = now.to_zoned(tz::offset(7).to_time_zone()).date();
        let none = || (String::new(), String::new());
        let (hotel, next) = (String::new(), AtomicUsize::new(0));
        let mut world = Self { app, node, hotel, large: none(), single: none(), today, next };
        world.hotel = world.draft_hotel().await;
        world.large = world.product().await;
        world.single = world.product().await;
        for ((room_type, rate_plan), rooms) in [(&world.large, 500), (&world.single, 1)] {
            let line = json!({
                "seq": 1, "room_type": room_type, "rate_plan": rate_plan, "allotment": rooms,
                "from": world.night(0), "to": world.night(NIGHTS), "price": 150_000,
            });
            world.line(&line).await;
        }
        world.submit(&world.hotel).await;
        world.approve(&world.hotel).await;
        world
    }

    pub fn night(&self, night: usize) -> Date {
        self.today.saturating_add(i64::try_from(night).unwrap().days())
    }

    /// The first of two nights that no other request uses.
    pub fn nights(&self) -> usize {
        // Relaxed: each number only has to be unique.
        20 + 3 * self.next.fetch_add(1, Ordering::Relaxed)
    }

    /// Sends a request that must succeed.
    pub async fn does(&self, who: &Who, request: Request) -> Reply {
        let mut reply = self.app.send(self.node, who, &request).await;
        // A busy machine can cause an election, during which a request waits.
        for _ in 0..5 {
            if reply.status == 503 {
                reply = self.app.send(self.node, who, &request).await;
            }
        }
        let text = String::from_utf8_lossy(&reply.body);
        assert!(reply.is_success(), "{request:?}: {} {text}", reply.status);
        reply
    }

    pub async fn posts(&self, who: &Who, path: &str, body: &Value) -> Reply {
        self.does(who, Request::post(path).key(unique("world")).json(body)).await
    }

    async fn makes(&self, who: &Who, path: &str, body: &Value) -> String {
        self.posts(who, path, body).await.field("id").unwrap()
    }

    pub fn line_request(&self, line: &Value) -> Request {
        Request::post(format!("/v1/ari?source={}", unique("source")))
            .bytes("application/x-ndjson", format!("{line}\n"))
    }

    /// A source of the partner that has received a line.
    pub async fn source(&self) -> String {
        let (name, night) = (unique("source"), self.night(310));
        let line = json!({"seq": 7, "room_type": self.large.0, "from": night, "to": night, "allotment": 500});
        let request = Request::post(format!("/v1/ari?source={name}"));
        self.does(&partner(), request.bytes("application/x-ndjson", format!("{line}\n"))).await;
        name
    }

    async fn line(&self, line: &Value) {
        let reply = self.does(&partner(), self.line_request(line)).await;
        let text = String::from_utf8_lossy(&reply.body).into_owned();
        assert!(text.contains("\"applied\""), "{text}");
    }

    pub async fn draft_hotel(&self) -> String {
        self.makes(&partner(), "/v1/hotels", &hotel_body(3)).await
    }

    /// A hotel that can be submitted.
    pub async fn whole_hotel(&self) -> String {
        let hotel = self.draft_hotel().await;
        let room_type = self.room_type(&hotel).await;
        self.rate_plan(&room_type).await;
        hotel
    }

    pub async fn room_type(&self, hotel: &str) -> String {
        let path = format!("/v1/hotels/{hotel}/room-types");
        self.makes(&partner(), &path, &room_type_body(30)).await
    }

    pub async fn rate_plan(&self, room_type: &str) -> String {
        let path = format!("/v1/room-types/{room_type}/rate-plans");
        self.makes(&partner(), &path, &rate_plan_body("breakfast")).await
    }

    async fn product(&self) -> (String, String) {
        let room_type = self.room_type(&self.hotel).await;
        let rate_plan = self.rate_plan(&room_type).await;
        (room_type, rate_plan)
    }

    pub async fn submit(&self, hotel: &str) {
        self.posts(&partner(), &format!("/v1/hotels/{hotel}/submit"), &json!({})).await;
    }

    pub async fn approve(&self, hotel: &str) {
        self.posts(&admin(), &format!("/v1/admin/hotels/{hotel}/approve"), &json!({})).await;
    }

    /// A hold of rooms for two nights from `night` on.
    pub fn hold_body(
        &self,
        (room_type, rate_plan): &(String, String),
        night: usize,
        rooms: u16,
    ) -> Value {
        json!({
            "hotel_id": self.hotel, "check_in": self.night(night),
            "check_out": self.night(night + 2),
            "lines": [{"room_type_id": room_type, "rate_plan_id": rate_plan, "quantity": rooms,
                "adults": 2, "children_ages": []}],
        })
    }

    pub async fn hold(&self, who: &Who, night: usize) -> String {
        self.makes(who, "/v1/holds", &self.hold_body(&self.large, night, 1)).await
    }

    /// A stay that a guest can wait for, because somebody else holds its room.
    pub async fn awaited(&self) -> Value {
        let body = self.hold_body(&self.single, self.nights(), 1);
        self.posts(&partner(), "/v1/holds", &body).await;
        body
    }

    pub async fn booking(&self, who: &Who, night: usize) -> String {
        let hold = self.hold(who, night).await;
        self.makes(who, "/v1/bookings", &booking_body(&hold, "Somchai")).await
    }

    /// A booking that was checked in today.
    pub async fn arrived(&self, who: &Who) -> String {
        let booking = self.booking(who, 0).await;
        let path = format!("/v1/bookings/{booking}/check-in");
        self.posts(&partner(), &path, &json!({})).await;
        booking
    }

    pub fn block_body(&self, name: &str) -> Value {
        let (from, to) = (self.night(300), self.night(302));
        json!({
            "name": name, "from": from, "to": to, "status": "definite",
            "lines": [{"room_type_id": self.large.0, "rooms": 1}],
        })
    }

    pub async fn block(&self) -> String {
        let path = format!("/v1/hotels/{}/blocks", self.hotel);
        self.makes(&partner(), &path, &self.block_body("Wedding")).await
    }

    /// The current `ETag` of a resource.
    pub async fn etag(&self, who: &Who, path: &str) -> String {
        let read = self.does(who, Request::new(Method::GET, path)).await;
        read.header("etag").unwrap().to_owned()
    }
}
