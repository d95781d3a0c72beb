//! Agents: what they may do and see, their quota, and their keys.

use holdfast_api_types::principal::{Principal, Role, user_of};
use holdfast_marketplace::privacy::Named;
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::guest::test_node::{TestNode, booking};
use crate::guest::who_pays::cancel;

const KEYS: &str = "/v1/admin/agent-keys";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_agent_books_for_its_customers_with_the_powers_of_a_guest() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Resold", (1, 50), |_| {}).await;
    let agent = app.agent("siam");
    let stay = hotel.hold("2027-01-12", "2027-01-14", 1);
    let mut ids = Vec::new();
    for email in ["ann@example.com", "bob@example.com"] {
        let mut body = booking(&agent.holds(email, &stay).await, "tok_ok");
        body["guest"]["email"] = json!(email);
        let booked = agent.post("/v1/bookings", email, &body).await.expect(201);
        assert_eq!(booked.body["channel"], "agent");
        ids.push(booked.id());
    }
    let [anns, bobs] = [&ids[0], &ids[1]].map(|id| format!("/v1/bookings/{id}"));
    for stranger in [app.agent("other"), app.guest("siam")] {
        stranger.get(&anns).await.refuses(404, "booking.not_found");
        assert_eq!(stranger.get("/v1/bookings").await.body["items"], json!([]));
    }
    assert_eq!(agent.get("/v1/bookings").await.body["items"].as_array().unwrap().len(), 2);
    app.partner("chain").get(&anns).await.expect(200);

    // What only the hotel may do.
    for (field, value) in [("complimentary", json!(true)), ("channel", json!("walk_in"))] {
        let mut body = stay.clone();
        body[field] = value;
        agent.post("/v1/holds", field, &body).await.refuses(403, "auth.forbidden");
    }
    for query in ["fee=0", "initiated_by=hotel"] {
        cancel(&agent, &ids[0], query).await.refuses(403, "auth.forbidden");
    }
    let draft = app.draft_hotel("Hidden", (1, 5), |_| {}).await;
    let hidden = draft.hold("2027-01-12", "2027-01-14", 1);
    assert_eq!(agent.post("/v1/holds", "hidden", &hidden).await.body["code"], "hotel.not_found");
    let cancelled = cancel(&agent, &ids[0], "reason=Ill").await.expect(200).body;
    assert_eq!(cancelled["cancellation"]["fee"]["amount"], 150_000);

    // One customer is erased, and the other is not.
    let ann = Named::Address("ann@example.com");
    app.state.privacy.erase(&Principal::operator(), ann, true).await.unwrap();
    assert_eq!(agent.get(&anns).await.expect(200).body["guest"], Value::Null);
    assert_eq!(agent.get(&bobs).await.body["guest"]["email"], "bob@example.com");

    // More than a guest may hold, up to the agent's own quota.
    app.state.set_agent_quota(30).await.unwrap();
    agent.holds("many", &hotel.hold("2027-01-20", "2027-01-21", 30)).await;
    for (key, rooms, waiting_helps) in [("one more", 1, true), ("too many", 31, false)] {
        let body = hotel.hold("2027-01-22", "2027-01-23", rooms);
        let refused = agent.post("/v1/holds", key, &body).await;
        let refused = refused.refuses(429, "hold.quota_exceeded");
        assert_eq!(refused.body["cap"], "agent_room_nights");
        assert_eq!(refused.body["limit"], 30);
        assert_eq!(refused.header("retry-after").is_some(), waiting_helps);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn agents_wait_for_the_second_rules_and_a_key_acts_for_its_agent_until_it_is_revoked() {
    let app = TestNode::open_upgrading().await;
    let hotel = app.hotel("Keyed", (1, 5), |_| {}).await;
    let (admin, agent) = (app.admin(), app.agent("siam"));
    let stay = hotel.hold("2027-01-12", "2027-01-14", 1);
    let new = json!({"agent": "siam", "name": "Site"});
    agent.post("/v1/holds", "k", &stay).await.refuses(503, "engine.upgrading");
    for path in ["/v1/holds/batch", "/v1/bookings/batch"] {
        agent.post(path, "k", &json!({"items": [{}]})).await.refuses(503, "engine.upgrading");
    }
    admin.post(KEYS, "k", &new).await.refuses(503, "engine.upgrading");
    agent.get("/v1/bookings").await.expect(200);
    app.state.node().raise_versions().await;

    let made = admin.post(KEYS, "k", &new).await.expect(201);
    let agent_id = user_of(Role::Agent, "siam").to_string();
    assert_eq!(made.body["agent_id"], agent_id.as_str());
    let text = made.body["key"].as_str().unwrap();
    let key = app.bearer(text);
    let hold = format!("/v1/holds/{}", key.holds("k", &stay).await);
    agent.get(&hold).await.expect(200);
    key.get("/v1/me/export").await.refuses(403, "auth.forbidden");
    let (start, last) = text.split_at(text.len() - 1);
    let mistyped = app.bearer(&format!("{start}{}", if last == "0" { "1" } else { "0" }));
    mistyped.get(&hold).await.refuses(401, "auth.revoked");

    let listed = admin.get(KEYS).await.expect(200).body["items"][0].clone();
    assert!(listed["key"].is_null() && listed["last_used_at"].is_string(), "{listed}");
    let audit = async || admin.get("/v1/admin/audit?type=hold.created").await.body["items"].clone();
    until("the audit", async || audit().await[0].is_object()).await;
    let record = audit().await[0].clone();
    let by = json!([record["role"], record["principal"], record["actor"]]);
    assert_eq!(by, json!(["agent", agent_id, made.id()]));

    let path = format!("{KEYS}/{}", made.id());
    admin.delete(&path).await.expect(204);
    key.get(&hold).await.refuses(401, "auth.revoked");
    admin.delete(&path).await.refuses(404, "api_key.not_found");
    agent.get(&hold).await.expect(200);

    let brief = json!({"agent": "siam", "expires_at": "2027-01-10T03:01:00Z"});
    let brief = admin.post(KEYS, "brief", &brief).await.expect(201);
    let key = app.bearer(brief.body["key"].as_str().unwrap());
    key.get(&hold).await.expect(200);
    app.wait(61);
    key.get(&hold).await.refuses(401, "auth.expired");
    app.close().await;
}
