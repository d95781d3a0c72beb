//! A node in this process behind its HTTP API, with a clock that moves only when a test moves it,
//! and hotels created through the partners' API.
//!
//! Owns the set-up of the tests in this folder.

use std::sync::Arc;
use std::time::Duration;

use holdfast_engine::command::Genesis;
use holdfast_engine::command::genesis::Quota;
use holdfast_engine::limits::HORIZON_NIGHTS_DEFAULT;
use holdfast_engine::{Command, Verb};
use holdfast_marketplace::audit::{Audit, Options as AuditOptions};
use holdfast_marketplace::jobs::{Job, Runner};
use holdfast_marketplace::payments::worker::Worker;
use holdfast_marketplace::receipts::CreditNotes;
use holdfast_marketplace::registry::Table;
use holdfast_replication::limits::FEED_BYTES_DEFAULT;
use holdfast_replication::{DrivenTime, Node, Options};
use holdfast_server::App;
use holdfast_server::auth::Role;
use holdfast_server::client::{Client, Download, Limits, Reply, Request, Upload};
use holdfast_server::config::{Config, Shares};
use holdfast_server::data_dir::DataDir;
use holdfast_server::http::listen::Listener;
use holdfast_server::payments::Payments;
use holdfast_server::payments::lapsed::Lapsed;
use holdfast_server::state::AppState;
use holdfast_testkit::nodes::until;
use http::Method;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::guest::described;

/// 2027-01-10, ten in the morning in Bangkok.
pub const NOW_MS: u64 = 1_799_550_000_000;

/// A node with this site writes its mails as the demo does.
const DEMO_SITE: &str = "http://demo.test";

pub struct TestNode {
    pub state: AppState,
    pub time: Arc<DrivenTime>,
    pub client: Client,
    runner: Runner,
    dir: Option<TempDir>,
}

/// A client with a token, or without one.
#[derive(Clone)]
pub struct Caller(Client);

/// A reply, and its body as JSON.
#[derive(Debug, Clone)]
pub struct Answer {
    pub status: u16,
    pub body: Value,
    reply: Reply,
}

/// One room type with one rate plan.
#[derive(Debug, Clone)]
pub struct Kind {
    pub room_type: String,
    pub rate_plan: String,
}

#[derive(Debug, Clone)]
pub struct Hotel {
    pub id: String,
    pub kinds: Vec<Kind>,
}

impl TestNode {
    pub async fn open() -> Self {
        Self::open_with(|_| Payments::mock()).await
    }

    /// With payment providers that use this node's clock.
    pub async fn open_with(payments: impl FnOnce(&Arc<DrivenTime>) -> Payments) -> Self {
        Self::open_under(Quota::default(), payments, None, None, true, None).await
    }

    /// With limits on what one guest may hold.
    pub async fn open_capped(quota: Quota) -> Self {
        Self::open_under(quota, |_| Payments::mock(), None, None, true, None).await
    }

    /// It sends webhooks, also to this machine, and keeps only a short change feed.
    pub async fn open_sending() -> Self {
        Self::open_mailing(json!({})).await
    }

    /// The same with a section `[mail]`.
    pub async fn open_mailing(section: Value) -> Self {
        let section = serde_json::from_value(section).unwrap();
        Self::open_under(Quota::default(), |_| Payments::mock(), Some(section), None, true, None)
            .await
    }

    /// The same with pages, which the mails name by `site`.
    pub async fn open_with_pages(section: Value, site: &str) -> Self {
        let mail = Some(serde_json::from_value(section).unwrap());
        Self::open_under(Quota::default(), |_| Payments::mock(), mail, None, true, Some(site)).await
    }

    /// With pages, and with all mails as readable files, as the demo writes them.
    pub async fn open_with_mail_files() -> Self {
        let app = Self::open_with_pages(json!({"from": "demo@example.com"}), DEMO_SITE).await;
        let registry = app.state.reader().registry();
        until("the feed is followed", async || registry.count(Table::LettersFollowed as u8) == 1)
            .await;
        app
    }

    /// With pages, and without a mail server.
    pub async fn open_for_browsers(is_upgraded: bool) -> Self {
        let site = Some("http://localhost");
        Self::open_under(Quota::default(), |_| Payments::mock(), None, None, is_upgraded, site)
            .await
    }

    /// Like [`TestNode::open_sending`], under the first rules until the test raises the versions or
    /// moves the clock.
    pub async fn open_upgrading() -> Self {
        let section = serde_json::from_value(json!({})).unwrap();
        Self::open_under(Quota::default(), |_| Payments::mock(), Some(section), None, false, None)
            .await
    }

    /// With the sections `[payments]` and `[mail]`. Only this one captures, charges, refunds and
    /// issues credit notes.
    pub async fn open_paying(payments: Value, mail: Value) -> Self {
        let section: holdfast_marketplace::payments::settings::File =
            serde_json::from_value(payments).unwrap();
        let (settings, mail) = (section.check().unwrap(), serde_json::from_value(mail).unwrap());
        Self::open_under(
            Quota::default(),
            |_| settings.open(),
            Some(mail),
            Some(settings.clone()),
            true,
            None,
        )
        .await
    }

    /// The same with pages, and with all mails as readable files.
    pub async fn open_paying_with_pages(payments: Value) -> Self {
        let section: holdfast_marketplace::payments::settings::File =
            serde_json::from_value(payments).unwrap();
        let paying = section.check().unwrap();
        let payments = paying.open();
        let mail = serde_json::from_value(json!({"from": "desk@example.com"})).unwrap();
        let site = Some(DEMO_SITE);
        Self::open_under(Quota::default(), |_| payments, Some(mail), Some(paying), true, site).await
    }

    /// The same with the test's own providers.
    pub async fn open_paying_with(payments: Payments, mail: Value) -> Self {
        let mail = serde_json::from_value(mail).unwrap();
        let paying = holdfast_marketplace::payments::settings::Settings::default();
        Self::open_under(Quota::default(), |_| payments, Some(mail), Some(paying), true, None).await
    }

    async fn open_under(
        quota: Quota,
        payments: impl FnOnce(&Arc<DrivenTime>) -> Payments,
        mail: Option<holdfast_marketplace::mail::settings::File>,
        paying: Option<holdfast_marketplace::payments::settings::Settings>,
        is_upgraded: bool,
        site: Option<&str>,
    ) -> Self {
        let (worker, pays) = (Worker::default(), paying.is_some());
        let sends = mail.is_some();
        let dir = tempfile::tempdir().unwrap();
        let data_dir = DataDir::open(dir.path()).unwrap();
        let time = Arc::new(DrivenTime::new(NOW_MS));
        let lapsed = Lapsed::default();
        let credit_notes = CreditNotes::default();
        let options = Options {
            time: time.clone(),
            follower: Some(credit_notes.follower(worker.follower(lapsed.follower()))),
            feed_bytes_max: Some(if sends { 16 << 20 } else { FEED_BYTES_DEFAULT }),
            ..Options::alone(data_dir.log_dir())
        };
        let node = Node::open(options).await.unwrap();
        let genesis = Genesis { horizon_nights: HORIZON_NIGHTS_DEFAULT, quota };
        node.submit(Command::plain(Verb::Genesis(genesis)), None).await.unwrap();
        if is_upgraded {
            node.raise_versions().await;
        }
        let pages = site
            .map(|url| holdfast_web::Settings { url: Some(url.to_owned()), ..Default::default() });
        let config = Config {
            data_dir: dir.path().to_owned(),
            limits: Shares::LOAD,
            webhooks_allow_private: sends,
            mail: mail.and_then(|section| section.check().unwrap()).map(|mut mail| {
                mail.is_demo = site == Some(DEMO_SITE);
                mail
            }),
            pages: pages.clone(),
            payments: paying.unwrap_or_default(),
            ..Config::default()
        };
        let secrets = data_dir.secrets();
        let audit = Audit::open(&node, &AuditOptions::in_dir(data_dir.log_dir())).unwrap();
        let app = App::new(node, &secrets.deployment_key, payments(&time));
        let state =
            holdfast_server::serve::services::app_state(app, audit, &config, &data_dir).unwrap();
        let listener = Listener::bind(([127, 0, 0, 1], 0).into(), 1_000).await.unwrap();
        let url = format!("http://{}", listener.address());
        let client = described::client(&url, Limits::default());
        let routes = holdfast_api::with_pages(
            state.clone(),
            pages.clone().map(|settings| holdfast_web::site(state.clone(), settings)),
        );
        let mut runner = Runner::new(state.node().clone());
        runner.spawn(Job::graceful("listener", listener.run(routes, runner.stopping())));
        runner.spawn(lapsed.job(state.app.clone()));
        if sends {
            runner.spawn(state.mailer.clone().job());
            runner.spawn(state.webhooks.clone().job(64));
        }
        if pays {
            runner.spawn(worker.job(state.app.clone()));
            runner.spawn(credit_notes.job(state.app.clone()));
            state.app.stripe_job().into_iter().for_each(|job| runner.spawn(job));
        }
        Self { state, time, client, runner, dir: Some(dir) }
    }

    /// Stops in order. The directory of a test that panics before is kept, because the node still
    /// writes to it.
    pub async fn close(mut self) {
        let dir = self.dir.take();
        assert!(self.runner.stop().await);
        self.state.node().shutdown().await;
        drop(dir);
    }

    pub fn run_imports(&mut self) {
        self.runner.spawn(self.state.imports.clone().runner_job());
    }

    /// Moves the node's clock on.
    pub fn wait(&self, seconds: u64) {
        self.time.advance(Duration::from_secs(seconds));
    }

    pub fn nobody(&self) -> Caller {
        Caller(self.client.clone())
    }

    pub fn guest(&self, subject: &str) -> Caller {
        self.caller(Role::Guest, subject)
    }

    pub fn partner(&self, subject: &str) -> Caller {
        self.caller(Role::Partner, subject)
    }

    pub fn agent(&self, subject: &str) -> Caller {
        self.caller(Role::Agent, subject)
    }

    pub fn admin(&self) -> Caller {
        self.caller(Role::Admin, "root")
    }

    fn caller(&self, role: Role, subject: &str) -> Caller {
        self.bearer(&self.state.accounts.keys().mint(role, subject, 3_600).unwrap())
    }

    pub fn bearer(&self, token: &str) -> Caller {
        Caller(self.client.with_token(token).unwrap())
    }

    /// A live hotel of partner `chain` with `kinds` room types of `rooms` rooms at 1,500.00 a night
    /// (and 500.00 more for each further type), from today for 60 nights. `change` edits the
    /// partner's description of the hotel.
    pub async fn hotel(
        &self,
        name: &str,
        (kinds, rooms): (usize, u32),
        change: impl FnOnce(&mut Value),
    ) -> Hotel {
        let partner = self.partner("chain");
        let hotel = self.draft_hotel(name, (kinds, rooms), change).await;
        let path = format!("/v1/hotels/{}", hotel.id);
        partner.post(&format!("{path}/submit"), "submit", &json!({})).await.expect(200);
        let path = format!("/v1/admin/hotels/{}/approve", hotel.id);
        self.admin().post(&path, "approve", &json!({})).await.expect(200);
        hotel
    }

    /// Like [`TestNode::hotel`], but not submitted yet.
    pub async fn draft_hotel(
        &self,
        name: &str,
        (kinds, rooms): (usize, u32),
        change: impl FnOnce(&mut Value),
    ) -> Hotel {
        let partner = self.partner("chain");
        let mut body = hotel_body(name);
        change(&mut body);
        let id = partner.post("/v1/hotels", name, &body).await.expect(201).id();
        let mut hotel = Hotel { id, kinds: Vec::new() };
        for at in 0..kinds {
            let body = json!({
                "name": {"th": format!("ห้อง {at}"), "en": format!("Room {at}")},
                "max_adults": 2, "max_children": 1, "max_occupancy": 3,
            });
            let path = format!("/v1/hotels/{}/room-types", hotel.id);
            let key = format!("type-{at}");
            let room_type = partner.post(&path, &key, &body).await.expect(201).id();
            let body = json!({
                "name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": true,
                "cancellation": [
                    {"until_days": 7, "until_time": "18:00", "penalty": {"percent_bp": 0}},
                    {"until_days": 1, "until_time": "18:00", "penalty": {"percent_bp": 5000}},
                ],
            });
            let path = format!("/v1/room-types/{room_type}/rate-plans");
            let rate_plan = partner.post(&path, &key, &body).await.expect(201).id();
            hotel.kinds.push(Kind { room_type, rate_plan });
        }
        for (at, kind) in hotel.kinds.iter().enumerate() {
            let line = json!({
                "seq": 1, "room_type": kind.room_type, "rate_plan": kind.rate_plan,
                "from": "2027-01-10", "to": "2027-03-10", "allotment": rooms,
                "price": 150_000 + 50_000 * at,
            });
            self.ari(&kind.room_type, &line).await;
        }
        hotel
    }

    /// Writes one line of the bulk stream as `source`.
    pub async fn ari(&self, source: &str, line: &Value) {
        let request = Request::post(format!("/v1/ari?source={source}"))
            .bytes("application/x-ndjson", format!("{line}\n"));
        let answer = self.partner("chain").send(request).await;
        let text = String::from_utf8_lossy(&answer.reply.body).into_owned();
        assert!(answer.status == 200 && text.contains("\"applied\""), "{text}");
    }
}

impl Drop for TestNode {
    fn drop(&mut self) {
        if let Some(dir) = self.dir.take() {
            let _ = dir.keep();
            // Otherwise RocksDB closes while the process destroys its static mutexes, and may abort.
            assert!(std::thread::panicking(), "a test must end with `TestNode::close`");
        }
    }
}

impl Hotel {
    /// A hold of `quantity` rooms of the first type for two adults.
    pub fn hold(&self, check_in: &str, check_out: &str, quantity: u32) -> Value {
        let Kind { room_type, rate_plan } = &self.kinds[0];
        json!({
            "hotel_id": self.id, "check_in": check_in, "check_out": check_out,
            "lines": [{
                "room_type_id": room_type, "rate_plan_id": rate_plan,
                "quantity": quantity, "adults": 2,
            }],
        })
    }
}

/// A partner's description of a hotel in Phuket.
pub fn hotel_body(name: &str) -> Value {
    json!({
        "name": {"th": format!("{name} ไทย"), "en": name}, "province": "TH-83",
        "lat": 7.88, "lon": 98.39, "stars": 3, "check_in_time": "14:00",
    })
}

/// A body in which these fields are added or replaced.
pub fn merged(body: &Value, fields: &Value) -> Value {
    [body, fields].into_iter().flat_map(|it| it.as_object().unwrap().clone()).collect()
}

/// A booking of a hold with the mock provider's `token`.
pub fn booking(hold: &str, token: &str) -> Value {
    json!({
        "hold_id": hold,
        "guest": {"name": "สมชาย ใจดี", "email": "somchai@example.com", "phone": "+66 81 234 5678"},
        "payment": {"method": "mock", "token": token},
        "requests": "ชั้นสูง / high floor",
    })
}

impl Caller {
    pub async fn send(&self, request: Request) -> Answer {
        let reply = self.0.send(&request).await.unwrap();
        let body = serde_json::from_slice(&reply.body).unwrap_or(Value::Null);
        Answer { status: reply.status, body, reply }
    }

    /// A request whose body is sent in pieces.
    pub async fn slowly(&self, request: Request) -> (Upload, Download) {
        self.0.stream(request).await.unwrap()
    }

    pub async fn get(&self, path: &str) -> Answer {
        self.send(Request::get(path)).await
    }

    pub async fn post(&self, path: &str, key: &str, body: &Value) -> Answer {
        self.send(Request::post(path).key(key).json(body)).await
    }

    /// With a new idempotency key.
    pub async fn post_once(&self, path: &str, body: &Value) -> Answer {
        self.post(path, &holdfast_server::random::bits().to_string(), body).await
    }

    /// Replaces any version.
    pub async fn put(&self, path: &str, body: &Value) -> Answer {
        self.send(Request::put(path).if_match("*").json(body)).await
    }

    /// Changes any version.
    pub async fn patch(&self, path: &str, body: &Value) -> Answer {
        self.send(Request::new(Method::PATCH, path).if_match("*").json(body)).await
    }

    pub async fn delete(&self, path: &str) -> Answer {
        self.send(Request::delete(path)).await
    }

    /// Creates a hold, which must succeed; returns its id.
    pub async fn holds(&self, key: &str, body: &Value) -> String {
        self.post("/v1/holds", key, body).await.expect(201).id()
    }

    /// Creates a hold and books it; returns the booking.
    pub async fn books(&self, key: &str, hold: &Value) -> Answer {
        let hold = self.holds(key, hold).await;
        self.post("/v1/bookings", key, &booking(&hold, "tok_ok")).await.expect(201)
    }

    /// The same with other fields in the booking, which may be refused.
    pub async fn books_with(&self, hold: &Value, fields: &Value) -> Answer {
        let hold = self.post_once("/v1/holds", hold).await.expect(201).id();
        self.post_once("/v1/bookings", &merged(&booking(&hold, "tok_ok"), fields)).await
    }
}

impl Answer {
    #[track_caller]
    pub fn expect(self, status: u16) -> Self {
        assert_eq!(self.status, status, "{}", self.body);
        self
    }

    /// Checks that the reply is a complete problem document with this status and code.
    #[track_caller]
    pub fn refuses(self, status: u16, code: &str) -> Self {
        let answer = self.expect(status);
        assert_eq!(answer.body["code"], code, "{}", answer.body);
        assert_eq!(answer.body["status"], status);
        assert_eq!(answer.header("content-type"), Some("application/problem+json"));
        for field in ["type", "title", "detail", "trace_id"] {
            let text = answer.body[field].as_str().unwrap_or_default();
            assert!(!text.is_empty(), "{field} in {}", answer.body);
        }
        answer
    }

    pub fn id(&self) -> String {
        self.body["id"].as_str().unwrap().to_owned()
    }

    /// The ids of a page's items.
    pub fn ids(&self) -> Vec<String> {
        let items = self.body["items"].as_array().unwrap_or_else(|| panic!("{}", self.body));
        items.iter().map(|item| item["id"].as_str().unwrap().to_owned()).collect()
    }

    pub fn text(&self, field: &str) -> &str {
        self.body[field].as_str().unwrap_or_else(|| panic!("{field} in {}", self.body))
    }

    /// Whether this text is anywhere in the body.
    pub fn has(&self, text: &str) -> bool {
        String::from_utf8_lossy(self.bytes()).contains(text)
    }

    pub fn location(&self) -> String {
        self.header("location").unwrap().to_owned()
    }

    pub fn header(&self, name: &str) -> Option<&str> {
        self.reply.header(name)
    }

    pub fn bytes(&self) -> &[u8] {
        &self.reply.body
    }

    /// Whether the reply's `Vary` header names this request header.
    pub fn varies_by(&self, name: &str) -> bool {
        let listed = self.reply.headers.get_all("vary").iter();
        listed
            .filter_map(|value| value.to_str().ok())
            .any(|value| value.split(',').any(|listed| listed.trim().eq_ignore_ascii_case(name)))
    }

    pub fn is_replayed(&self) -> bool {
        self.header("idempotent-replayed") == Some("true")
    }

    /// The codes and pointers of all wrong fields.
    pub fn fields(&self) -> Vec<(String, String)> {
        let text = |value: &Value| value.as_str().unwrap().to_owned();
        let errors = self.body["errors"].as_array().cloned().unwrap_or_default();
        errors.iter().map(|error| (text(&error["pointer"]), text(&error["code"]))).collect()
    }

    /// The nights that a refusal names, with their codes.
    pub fn nights(&self) -> Vec<(String, String)> {
        let text = |value: &Value| value.as_str().unwrap().to_owned();
        let blockers = self.body["blockers"].as_array().cloned().unwrap_or_default();
        blockers.iter().map(|one| (text(&one["night"]), text(&one["code"]))).collect()
    }
}
