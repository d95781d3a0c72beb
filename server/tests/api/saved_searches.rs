//! Saved searches and reference rates in a cluster of real processes that loses its leader.

use holdfast_server::client::Request;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use holdfast_testkit::smtp::Smtp;
use serde_json::{Value, json};

use crate::api::webhooks::is_in_a_file;

const SAVED: &str = "/v1/me/saved-searches";
const NAME: &str = "Honeymoon with Malee";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_next_leader_mails_a_fall_from_before_its_time_and_no_file_has_the_name() {
    let (mut smtp, mut nodes) = (Smtp::start(&[]), Nodes::new(3));
    let port = smtp.port;
    nodes.configure(&format!(
        "[mail]\nfrom = \"a@example.com\"\nsmtp = \"smtp://127.0.0.1:{port}\"\n"
    ));
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let (leader, follower) = (nodes.leader().await, nodes.follower().await);
    let (partner, admin) = (nodes.client(follower, "partner"), nodes.client(follower, "admin"));
    let hotel = Hotel::open(&partner, &admin, &[9], 5).await;
    let file = "Date, USD, THB, \n30 October 2026, 1.25, 40, \n";
    let rates = Request::put("/v1/admin/fx").if_match("*").bytes("text/csv", file);
    assert_eq!(admin.send(&rates).await.unwrap().status, 200);

    let account = json!({"email": "ann@example.com", "password": "mango and sticky rice"});
    let registered = admin.send(&Request::post("/v1/auth/register").json(&account)).await.unwrap();
    let token: String = registered.field("access_token").unwrap();
    let ann = nodes.client(follower, "guest").with_token(&token).unwrap();
    let search = json!({"destination": "prv_83", "currency": "USD",
        "check_in": hotel.night(1), "check_out": hotel.night(2)});
    let body = json!({"name": NAME, "search": search, "notify": true});
    let saved: Value = ann.post(SAVED, "k", &body).await.unwrap().ok().unwrap();
    let kind = &hotel.room_types[0];
    let line = json!({"seq": 1, "room_type": kind.id, "rate_plan": kind.rate_plan,
        "from": hotel.night(1), "to": hotel.night(1), "price": 100_000});
    let fall = Request::post("/v1/ari").bytes("application/x-ndjson", format!("{line}\n"));
    assert_eq!(partner.send(&fall).await.unwrap().status, 200);

    // No change of a price follows, so the new leader finds the fall by checking all watches.
    let mail = smtp.mail("ann@example.com", 1).await;
    let token = mail["text"].as_str().unwrap().lines().find(|it| it.starts_with("hfv_"));
    let verify = Request::post("/v1/auth/email/verify").json(&json!({"token": token}));
    assert_eq!(ann.send(&verify).await.unwrap().status, 204);
    nodes.up.remove(&leader).unwrap().kill();

    let subject = format!("Lower price: {NAME}");
    until(&subject, async || !smtp.with("subject", &*subject).is_empty()).await;
    let text = smtp.with("subject", &*subject)[0]["text"].as_str().unwrap().replace('\u{a0}', " ");
    for line in
        ["Before: THB 1,765.50", "Now: THB 1,177.00", "About: $36.78 (ECB, Fri 30 October 2026)"]
    {
        assert!(text.contains(line), "{line} is not in {text}");
    }
    nodes.leader().await;
    assert_eq!(ann.get(SAVED).await.unwrap().ok::<Value>().unwrap()["items"], json!([saved]));
    assert!((1..=3).all(|node| !is_in_a_file(&nodes.data(node), NAME)));
}
