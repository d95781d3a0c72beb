//! Nothing that a node records about its work contains personal data or secrets.

use std::fs;

use holdfast_server::client::{Client, Limits, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::until;
use http::{HeaderName, Method};
use serde_json::json;

use crate::api::collector::Collector;
use crate::api::described;
use crate::api::test_server::{Dir, key, shown};
use crate::api::watched::{Watched, hold, inspect, scrape};

/// Parts of one guest's data that occur nowhere else, in lower case.
const GUEST: [&str; 5] = ["kanokwan", "zetterlund", "กนกวรรณ", "66812345699", "wheelchair"];
const EMAIL: &str = "kanokwan.z@example.com";

#[tokio::test]
async fn personal_data_reaches_no_log_metric_trace_or_refusal() {
    let (dir, collector) = (Dir::new(), Collector::start());
    let sections = collector.section(1.0) + "[log]\nfilter = \"debug,holdfast=trace\"\n";
    let mut node = Watched::start(&dir, &sections);
    let token = node.server.token("guest", EMAIL);
    let guest = described::client(&node.server.url(), Limits::default());
    let guest = guest.with_token(&token).unwrap();
    book_and_cancel(&guest, &node.client("partner"), &node.hotel(3).await).await;
    send_names_in_wrong_places(&guest).await;
    for (endpoint, password, status) in [
        ("register", "Zetterlund 1", 201),
        ("token", "Zetterlund 1", 200),
        ("token", "Zetterlund 2", 401),
    ] {
        let body = json!({"email": EMAIL, "password": password});
        let reply = guest.send(&Request::post(format!("/v1/auth/{endpoint}")).json(&body)).await;
        assert_eq!(reply.unwrap().status, status);
    }
    let audit = node.client("admin").get("/v1/admin/audit?limit=200").await.unwrap();

    // Once the last request is recorded, all earlier ones are too.
    let last = guest.get("/v1/admin/overview").await.unwrap().field("trace_id").unwrap();
    collector.trace::<1>(&last).await;
    until("the last request is logged", async || node.server.said().contains(&last)).await;
    let mut records = vec![
        ("logs", node.server.said().into_bytes()),
        ("metrics", scrape(&node.data).await.into_bytes()),
        ("audit records", audit.body.to_vec()),
        ("traces", collector.bytes()),
        ("refusals", inspect(&node.data, &["--limit", "1000"]).1.to_string().into_bytes()),
    ];
    assert_eq!(node.server.stop(), Some(0));
    let files = fs::read_dir(node.data.join("refusals")).unwrap();
    let files = files.flat_map(|file| fs::read(file.unwrap().path()).unwrap());
    records.push(("files of refusals", files.collect()));

    let secrets = [token.rsplit('.').next().unwrap(), "tok_ok", "hfr_", "hfv_"];
    for (name, bytes) in records {
        let text = String::from_utf8_lossy(&bytes).to_lowercase();
        assert!(text.contains("bookings"), "the {name} have nothing about these requests");
        for piece in GUEST.iter().chain(&secrets).map(|piece| piece.to_lowercase()) {
            let line = text.lines().find(|line| line.contains(&piece));
            assert_eq!(line, None, "the {name} contain `{piece}`");
        }
    }
}

async fn book_and_cancel(guest: &Client, partner: &Client, hotel: &Hotel) {
    let body = json!({
        "hold_id": guest.send(&hold(hotel, 1)).await.unwrap().field("id").unwrap(),
        "guest": {"name": "Kanokwan กนกวรรณ Zetterlund", "email": EMAIL, "phone": "+66812345699"},
        "requests": "wheelchair", "payment": {"method": "mock", "token": "tok_ok"},
        "booker_name": "Nils Zetterlund", "room_guests": ["Kanokwan"],
    });
    // Error texts tend to repeat what was wrong.
    for (name, wrong) in [
        ("guest", json!("Kanokwan")),
        ("Zetterlund", json!(1)),
        ("hold_id", json!("hold_zetterlund")),
        ("payment", json!({"method": "Zetterlund", "token": "tok_ok"})),
        ("payment", json!({"method": "mock", "token": "tok_declined"})),
    ] {
        let mut refused = body.clone();
        refused[name] = wrong;
        assert!(guest.post("/v1/bookings", key(), &refused).await.unwrap().status >= 400, "{name}");
    }
    let booked = guest.post("/v1/bookings", "Zetterlund", &body).await.unwrap();
    let path = format!("/v1/bookings/{}", booked.field("id").unwrap());
    let read = shown(&guest.get(&path).await.unwrap()).to_lowercase();
    assert!(GUEST.iter().all(|piece| read.contains(piece)), "{read}");
    partner.get(format!("/v1/hotels/{}/bookings", hotel.id)).await.unwrap();
    assert_eq!(guest.settle(&Request::delete(&path)).await.unwrap().reply.status, 200);
}

async fn send_names_in_wrong_places(guest: &Client) {
    for mut request in [
        Request::get("/v1/Zetterlund"),
        Request::get("/v1/bookings/Zetterlund"),
        Request::get("/v1/promo-codes/Zetterlund"),
        Request::get(format!("/v1/bookings?Zetterlund={EMAIL}")),
        Request::get(format!("/v1/admin/users?email={EMAIL}")),
        Request::get(format!("/v1/admin/bookings?q={EMAIL}")),
        Request::post("/v1/bookings/lookup")
            .json(&json!({"reference": "Kanokwan", "email": EMAIL})),
        Request::get("/v1/destinations?q=Zetterlund"),
        Request::post("/v1/auth/invitations/Zetterlund/accept").json(&json!({"name": "Kanokwan"})),
        Request::new(Method::from_bytes(b"ZETTERLUND").unwrap(), "/v1/bookings"),
    ] {
        for name in ["user-agent", "cookie", "traceparent", "tracestate", "baggage"] {
            request = request.header(HeaderName::from_static(name), "guest=Zetterlund");
        }
        guest.send(&request).await.unwrap();
    }
}
