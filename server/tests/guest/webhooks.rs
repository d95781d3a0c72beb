//! Webhooks under a clock that the test moves: order, retries, giving up, secrets and the log.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use holdfast_engine::command::Transact;
use holdfast_engine::limits::TEXT_BYTES_MAX;
use holdfast_engine::registry::{Note, Topic};
use holdfast_engine::{Command, Verb};
use holdfast_marketplace::registry::Table;
use holdfast_marketplace::webhooks::limits::{
    DELIVERY_PATIENCE_MS, LOG_PAGE_ATTEMPTS, LOG_PAGES, SECRET_OVERLAP_MS, SECRET_REPLAY_MS,
    WEBHOOK_REQUESTS_MAX, WEBHOOKS_LOOK_EVERY, WEBHOOKS_PER_PARTNER_MAX,
};
use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use holdfast_testkit::receiver::{Call, Message, Receiver};
use http::Method;
use ring::hmac;
use serde_json::{Value, json};
use tokio::time::timeout;

use crate::guest::test_node::{Answer, Caller, Hotel, TestNode};

const WEBHOOKS: &str = "/v1/webhooks";

/// A webhook of the partner `chain` for new holds, and its receiver.
struct Hook {
    receiver: Receiver,
    owner: Caller,
    path: String,
    secret: String,
}

fn key() -> String {
    holdfast_server::random::bits().to_string()
}

fn body(url: &str) -> Value {
    json!({"url": url, "types": ["hold.created"]})
}

/// Returns the hold's id.
async fn hold(app: &TestNode, hotel: &Hotel) -> String {
    app.partner("chain").holds(&key(), &hotel.hold("2027-02-01", "2027-02-02", 1)).await
}

fn held(message: &Message) -> String {
    message.json()["data"]["id"].as_str().unwrap().to_owned()
}

fn is_signed_with(message: &Message, secret: &str) -> bool {
    let secret = STANDARD.decode(secret.strip_prefix("whsec_").unwrap()).unwrap();
    let text = [message.id(), &message.headers["webhook-timestamp"], &message.body].join(".");
    let signature = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &secret), text.as_bytes());
    message.headers["webhook-signature"].contains(&format!("v1,{}", STANDARD.encode(signature)))
}

fn ms(instant: &Value) -> u64 {
    instant.as_str().unwrap().parse::<jiff::Timestamp>().unwrap().as_millisecond().unsigned_abs()
}

impl Hook {
    async fn of(owner: Caller) -> Self {
        let receiver = Receiver::start().await;
        let made = owner.post(WEBHOOKS, &key(), &body(&receiver.url)).await.expect(201);
        let secret = made.body["secret"].as_str().unwrap().to_owned();
        Self { receiver, owner, path: format!("{WEBHOOKS}/{}", made.id()), secret }
    }

    async fn post(&self, endpoint: &str) -> Answer {
        self.owner.post(&format!("{}/{endpoint}", self.path), &key(), &json!({})).await
    }

    async fn patch(&self, change: Value) -> Answer {
        self.owner.send(Request::new(Method::PATCH, &self.path).if_match("*").json(&change)).await
    }

    async fn view(&self) -> Value {
        self.owner.get(&self.path).await.expect(200).body
    }

    async fn answer(&mut self, status: u16) -> Message {
        self.receiver.next().await.answer(status)
    }

    /// The next request, however much time has to pass for it.
    async fn in_time(&mut self, app: &TestNode) -> Call {
        let mut call = None;
        until("a retry", async || {
            app.wait(1);
            call = self.receiver.waiting();
            call.is_some()
        })
        .await;
        call.unwrap()
    }

    async fn log(&self) -> Vec<Value> {
        let page = self.owner.get(&format!("{}/deliveries?limit=200", self.path)).await;
        page.body["items"].as_array().unwrap().clone()
    }

    /// The log once it has this many attempts.
    async fn logged(&self, attempts: usize) -> Vec<Value> {
        until("the attempts are logged", async || self.log().await.len() == attempts).await;
        self.log().await
    }

    async fn is_disabled_as(&self, reason: &str) {
        until(reason, async || self.view().await["disabled_reason"] == reason).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hotels_events_arrive_in_order_beside_those_of_another_and_as_they_are_pulled() {
    let app = TestNode::open_sending().await;
    let hotels = [app.hotel("A", (1, 9), |_| {}).await, app.hotel("B", (1, 9), |_| {}).await];
    let too_early = hold(&app, &hotels[0]).await;
    let mut hook = Hook::of(app.partner("chain")).await;
    let mut rival = Hook::of(app.partner("rival")).await;
    hold(&app, &hotels[0]).await;
    let first = hook.receiver.next().await;
    let mut holds = [Vec::new(), Vec::new()];
    for at in [0, 1, 0, 1, 0, 1] {
        holds[at].push(hold(&app, &hotels[at]).await);
    }
    hook.owner.delete(&format!("/v1/holds/{too_early}")).await.expect(200);
    let pulled = hook.owner.get("/v1/events?type=hold.created").await.body;
    let pulled = pulled["items"].as_array().unwrap();
    assert_eq!(first.answer(200).json(), pulled[1]);

    // Both hotels are called before either is answered; the first one fails once.
    let mut arrived = Vec::new();
    for call in [hook.receiver.next().await, hook.receiver.next().await] {
        let status = if held(&call.message) == holds[0][0] { 500 } else { 200 };
        arrived.push(call.answer(status));
    }
    while arrived.len() < 7 {
        arrived.push(hook.in_time(&app).await.answer(200));
    }
    let again = holds[0][0].clone();
    holds[0].insert(0, again);
    for (hotel, holds) in hotels.iter().zip(holds) {
        let own = arrived.iter().filter(|message| message.json()["hotel_id"] == hotel.id);
        assert_eq!(own.map(held).collect::<Vec<_>>(), holds);
    }
    for message in &arrived {
        assert!(pulled.contains(&message.json()) && is_signed_with(message, &hook.secret));
    }
    // Nothing else was waiting.
    let last = hold(&app, &hotels[1]).await;
    assert_eq!(held(&hook.answer(200).await), last);
    rival.post("test").await.expect(202);
    assert_eq!(rival.answer(200).await.json()["type"], "webhook.test");
    assert_eq!(rival.logged(1).await[0]["type"], "webhook.test");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_webhook_that_fails_for_three_days_is_disabled_with_a_mail_and_later_continues() {
    let app = TestNode::open_sending().await;
    let hotel = app.hotel("Sea", (1, 9), |_| {}).await;
    let mut hook = Hook::of(app.partner("chain")).await;
    app.colleague(&hook.owner, "o@example.com", "owner").await;
    app.colleague(&hook.owner, "s@example.com", "staff").await;
    hold(&app, &hotel).await;
    let (began, mut first) = (app.state.now_ms().0, None);
    for (failures, status) in [(1, 500), (2, 307), (3, 404)] {
        let message = hook.answer(status).await;
        assert_eq!(message.target, "/in");
        assert_eq!(first.get_or_insert(message.clone()).id(), message.id());
        assert_eq!(hook.logged(failures).await[0]["response_status"], status);
        let (view, whole) = (hook.view().await, 500 << failures);
        let pause = ms(&view["next_attempt_at"]) - app.state.now_ms().0;
        assert!((whole / 2..=whole).contains(&pause) && ms(&view["failing_since"]) == began);
        // Neither an event nor a change of its types ends the pause.
        hook.patch(json!({"types": ["hold.created"]})).await.expect(200);
        hook.post("deliveries/x/redeliver").await.refuses(404, "delivery.not_found");
        assert!(hook.receiver.waiting().is_none());
        let rest = (began + DELIVERY_PATIENCE_MS - app.state.now_ms().0) / 1_000;
        app.wait(if failures < 3 { whole / 1_000 } else { rest - 1 });
    }
    hook.answer(500).await;
    hook.logged(4).await;
    assert_eq!(hook.view().await["status"], "active");
    app.wait(8);
    hook.answer(500).await;
    hook.is_disabled_as("failing").await;
    let id = hook.path.rsplit('/').next().unwrap().to_owned();
    let is_told = |to| app.mails(to).iter().any(|mail| mail.contains(&id));
    until("the owner has a mail", async || is_told("o@example.com")).await;

    let meanwhile = hold(&app, &hotel).await;
    app.wait(3_600);
    hook.post("test").await.expect(202);
    assert_eq!(hook.answer(200).await.json()["type"], "webhook.test");
    assert_eq!(hook.logged(6).await[0]["requested"], true);
    assert!(hook.receiver.waiting().is_none() && !is_told("s@example.com"));
    assert_eq!(hook.patch(json!({"status": "active"})).await.body["failing_since"], Value::Null);
    assert_eq!(hook.answer(200).await.body, first.unwrap().body);
    assert_eq!(held(&hook.answer(200).await), meanwhile);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_event_is_skipped_if_sending_begins_while_the_feed_lags() {
    let app = TestNode::open_sending().await;
    let hotel = app.hotel("Sea", (1, 9), |_| {}).await;
    let stalled = app.state.node().change_feed().stall();
    let mut hook = Hook::of(app.partner("chain")).await;
    let first = hold(&app, &hotel).await;
    // The sender gets time to begin, and to take the end of the feed for the last event.
    assert!(timeout(10 * WEBHOOKS_LOOK_EVERY, hook.receiver.next()).await.is_err());
    drop(stalled);
    let second = hold(&app, &hotel).await;
    assert_eq!(held(&hook.answer(200).await), first);
    assert_eq!(held(&hook.answer(200).await), second);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_webhook_is_told_of_events_that_are_no_longer_kept() {
    let app = TestNode::open_sending().await;
    let hotel = app.hotel("Sea", (1, 9), |_| {}).await;
    let mut hook = Hook::of(app.partner("chain")).await;
    let mut current = Hook::of(app.partner("chain")).await;
    hold(&app, &hotel).await;
    let lost = hook.answer(410).await;
    current.answer(200).await;
    hook.is_disabled_as("gone").await;
    hook.logged(1).await;
    current.logged(1).await;
    let mut pacer = Hook::of(app.partner("rival")).await;
    let (node, position) = (app.state.node(), lost.json()["position"].clone());
    // Only the partner's own changes push its events out.
    let partner = app.state.all_hotels().next().unwrap().partner;
    let notes =
        vec![Note::new(Topic::Session, &"x".repeat(TEXT_BYTES_MAX), "filled").of(partner); 16];
    let filler = Command::plain(Verb::Transact(Transact { notes, ..Transact::default() }.into()));
    while node.change_feed().status().oldest <= position.as_str().unwrap().parse().unwrap() {
        for _ in 0..32 {
            node.submit(filler.clone(), None).await.unwrap();
        }
        // The sender learns of a test from the feed, so it has followed up to here.
        pacer.post("test").await.expect(202);
        pacer.answer(200).await;
    }
    let kept = hold(&app, &hotel).await;
    // One that was up to date has lost nothing, however old its last event is.
    assert_eq!(held(&current.answer(200).await), kept);
    hook.post(&format!("deliveries/{}/redeliver", lost.id())).await.expect(202);
    assert_eq!(hook.logged(2).await[0]["error"], "event_gone");
    hook.patch(json!({"status": "active"})).await.expect(200);
    let gap = hook.answer(200).await.json();
    assert!(gap["type"] == "webhook.gap" && gap["position"].as_str() > position.as_str(), "{gap}");
    assert_eq!(held(&hook.answer(200).await), kept);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_a_rotation_both_secrets_sign_for_a_day_and_neither_is_shown_again() {
    let app = TestNode::open_sending().await;
    let mut hook = Hook::of(app.partner("chain")).await;
    let (owner, path) = (hook.owner.clone(), format!("{}/rotate-secret", hook.path));
    let rotate = async |key| owner.post(&path, key, &json!({})).await.expect(200).body;
    let secret = |view: Value| view["secret"].as_str().map(str::to_owned);
    let secrets = [Some(hook.secret.clone()), secret(rotate("a").await), secret(rotate("b").await)];
    app.wait(SECRET_REPLAY_MS / 1_000 - 1);
    assert_eq!(secret(rotate("b").await), secrets[2]);
    app.wait(1);
    assert_eq!([secret(rotate("b").await), secret(hook.view().await)], [None, None]);
    let rest_s = (SECRET_OVERLAP_MS - SECRET_REPLAY_MS) / 1_000;
    for (seconds, signs) in [(rest_s - 1, [false, true, true]), (1, [false, false, true])] {
        app.wait(seconds);
        hook.post("test").await.expect(202);
        let message = hook.answer(204).await;
        assert_eq!(secrets.clone().map(|it| is_signed_with(&message, &it.unwrap())), signs);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_log_keeps_the_newest_attempts_which_can_be_sent_again() {
    let app = TestNode::open_sending().await;
    let hotel = app.hotel("Sea", (1, 200), |_| {}).await;
    let mut hook = Hook::of(app.partner("chain")).await;
    hook.patch(json!({"status": "disabled"})).await.expect(200);
    let (most, mut sent) = ((LOG_PAGES * LOG_PAGE_ATTEMPTS) as usize, Vec::new());
    let mut holds = Vec::new();
    for _ in 0..most {
        holds.push(hold(&app, &hotel).await);
    }
    hook.patch(json!({"status": "active"})).await.expect(200);
    for hold in holds {
        sent.push(hook.answer(200).await);
        assert_eq!(held(sent.last().unwrap()), hold);
    }
    let log = hook.logged(most).await;
    assert!(log.iter().rev().map(|it| &it["id"]).eq(sent.iter().map(Message::id)));
    let page = hook.owner.get(&format!("{}/deliveries", hook.path)).await.body;
    let next = format!("{}/deliveries?cursor={}", hook.path, page["next_cursor"].as_str().unwrap());
    assert_eq!(hook.owner.get(&next).await.body["items"][0], log[50]);

    let again = format!("deliveries/{}/redeliver", sent[1].id());
    assert_eq!(hook.post(&again).await.expect(202).id(), sent[1].id());
    let message = hook.answer(500).await;
    assert_eq!((message.id(), &message.body), (sent[1].id(), &sent[1].body));
    let log = hook.logged(most + 1 - LOG_PAGE_ATTEMPTS as usize).await;
    assert_eq!([&log[0]["status"], &log[1]["status"]], ["failed", "delivered"]);
    assert_eq!(log[0]["position"], message.json()["position"]);
    assert_eq!(hook.view().await["failing_since"], Value::Null);
    let dropped = format!("deliveries/{}/redeliver", sent[0].id());
    hook.post(&dropped).await.refuses(404, "delivery.not_found");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_silent_receiver_delays_no_other_and_the_last_webhook_leaves_nothing_behind() {
    let app = TestNode::open_sending().await;
    let hotel = app.hotel("Sea", (1, 9), |_| {}).await;
    let mut silent = Hook::of(app.partner("chain")).await;
    let mut other = Hook::of(app.partner("chain")).await;
    hold(&app, &hotel).await;
    let _unanswered = silent.receiver.next().await;
    other.answer(200).await;
    hold(&app, &hotel).await;
    other.answer(200).await;
    assert!(silent.log().await.is_empty());
    assert_eq!(silent.logged(1).await[0]["error"], "timeout");

    let registry = app.state.reader().registry();
    let tables = || Table::Webhooks as u8..=Table::WebhookFloor as u8;
    let records = || tables().map(|table| registry.count(table)).sum::<usize>();
    assert_eq!(app.state.node().change_feed().status().readers.len(), 1);
    for hook in [silent, other] {
        hook.owner.delete(&hook.path).await.expect(204);
    }
    until("no record is left", async || records() == 0).await;
    app.state.node().change_feed().flush().unwrap();
    assert!(app.state.node().change_feed().status().readers.is_empty());
    let mut new = Hook::of(app.partner("chain")).await;
    let id = hold(&app, &hotel).await;
    assert_eq!(held(&new.answer(200).await), id);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_owners_manage_webhooks_to_public_hosts_and_within_bounds() {
    let app = TestNode::open().await;
    let owner = app.partner("chain");
    let hosts = ["127.0.0.1", "10.0.0.1", "[::1]", "localhost", "a.localhost", "intranet"];
    let urls = hosts.map(|host| format!("https://{host}/in"));
    let made = owner.post(WEBHOOKS, "k", &body("https://pms.example/in")).await.expect(201);
    let path = format!("{WEBHOOKS}/{}", made.id());
    for url in urls.iter().map(String::as_str).chain(["http://pms.example/in"]) {
        owner.post(WEBHOOKS, &key(), &body(url)).await.refuses(422, "url.forbidden");
        let patch = Request::new(Method::PATCH, &path).if_match("*").json(&body(url));
        owner.send(patch).await.refuses(422, "url.forbidden");
    }
    owner.post(WEBHOOKS, &key(), &body("pms.example")).await.refuses(422, "url.invalid");
    let stale = Request::new(Method::PATCH, &path).if_match("\"2\"").json(&json!({}));
    owner.send(stale).await.refuses(412, "precondition.failed");

    let staff = app.colleague(&owner, "s@example.com", "staff").await.caller;
    let scopes = json!({"scopes": ["bookings:read", "bookings:write", "catalogue:write"]});
    let api_key = owner.post("/v1/partner/api-keys", "k", &scopes).await.body;
    for caller in [staff, app.bearer(api_key["key"].as_str().unwrap())] {
        caller.get(&path).await.refuses(403, "auth.forbidden");
        caller.post(WEBHOOKS, "k", &json!({})).await.refuses(403, "auth.forbidden");
    }

    let test = async || owner.post(&format!("{path}/test"), &key(), &json!({})).await;
    for _ in 0..WEBHOOK_REQUESTS_MAX {
        test().await.expect(202);
    }
    test().await.refuses(429, "webhook.busy");
    let add = async || owner.post(WEBHOOKS, &key(), &body("https://pms.example")).await;
    for _ in 1..WEBHOOKS_PER_PARTNER_MAX {
        add().await.expect(201);
    }
    add().await.refuses(409, "capacity.share_reached");
    let listed = owner.get(WEBHOOKS).await.body;
    assert_eq!(listed["items"].as_array().unwrap().len(), WEBHOOKS_PER_PARTNER_MAX);
    owner.delete(&path).await.expect(204);
    add().await.expect(201);
    app.close().await;
}
