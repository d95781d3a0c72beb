//! One sequence: its node and bookings, and what is compared after each action.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_engine::booking::ledger::Kind;
use holdfast_engine::ids::BookingId;
use holdfast_marketplace::App;
use holdfast_marketplace::payments::Payments;
use holdfast_marketplace::payments::plan::{self, Next};
use holdfast_marketplace::payments::promptpay::PromptPay;
use holdfast_marketplace::registry::Table;
use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::model::{Entry, Model, Status, Sums};
use super::provider::Provider;
use crate::guest::test_node::{Answer, Caller, Hotel, TestNode, booking};

/// By rate plan.
const DEPOSIT_PERCENTS: [i64; 3] = [100, 25, 0];

/// A booking.
pub struct Stay {
    pub id: BookingId,
    pub email: String,
    pub model: Model,
    /// All sums that it has had.
    pub history: Vec<Sums>,
    /// The length of the product's ledger.
    pub steps: usize,
    /// What the hotel has to refund, and to collect.
    pub open: (i64, i64),
}

/// The actions so far, which a failing test prints.
struct Trace {
    seed: u64,
    lines: Vec<String>,
}

impl Drop for Trace {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}\nHOLDFAST_MONEY_SEED={}", self.lines.join("\n"), self.seed);
        }
    }
}

pub struct Run {
    pub app: TestNode,
    pub hotel: Hotel,
    pub provider: Provider,
    /// Has the directory `outbox`.
    pub mail_dir: TempDir,
    pub rng: StdRng,
    pub today: i64,
    pub stays: Vec<Stay>,
    pub reached: BTreeSet<String>,
    trace: Trace,
}

pub fn satang(money: &Value) -> i64 {
    money["amount"].as_i64().unwrap_or_else(|| panic!("{money} is no amount"))
}

pub fn date(day: i64) -> String {
    format!("2027-01-{day}")
}

/// The sums of a payment or a report, which differ in their word for what was received.
pub fn sums_of(view: &Value, received: &str) -> Sums {
    Sums {
        received: satang(&view[received]),
        refunded: satang(&view["refunded"]),
        charged_back: satang(&view["charged_back"]),
        goodwill: satang(&view["goodwill"]),
        written_off: satang(&view["written_off"]),
        owed_to_guest: satang(&view["owed_to_guest"]),
        owed_by_guest: satang(&view["owed_by_guest"]),
    }
}

/// With a new idempotency key.
pub async fn post(caller: &Caller, path: &str, body: &Value) -> Answer {
    caller.post(path, &holdfast_server::random::bits().to_string(), body).await
}

async fn put(app: &TestNode, path: String, body: &Value) {
    app.partner("chain").send(Request::put(path).if_match("*").json(body)).await.expect(200);
}

/// Whether the worker has nothing to do. This only decides how long the test waits.
fn is_idle(app: &App, id: BookingId) -> bool {
    let booking = app.reader().booking(id).unwrap();
    let hotel = app.hotel_of(&booking.terms).unwrap();
    let today = booking.terms.zone(&hotel).night_at(app.now_ms());
    let listed = app.open_payment(&booking).unwrap().map_or(0, |open| open.overpaid.0);
    matches!(plan::next(&booking, today), Next::Wait(_) | Next::Nothing)
        && listed == app.overpaid(&booking).0
}

impl Run {
    pub async fn start(seed: u64) -> Self {
        let trace = Trace { seed, lines: Vec::new() };
        let provider = Provider::default();
        let promptpay = PromptPay { payee: "+66812345678".parse().ok(), window_s: 900 };
        let payments =
            Payments::new(vec![Box::new(provider.clone())]).with_promptpay(Some(promptpay));
        let mail_dir = tempfile::tempdir().unwrap();
        let outbox = mail_dir.path().join("outbox");
        std::fs::create_dir(&outbox).unwrap();
        let mail = json!({"from": "desk@example.com", "dir": outbox});
        let app = Box::pin(TestNode::open_paying_with(payments, mail)).await;
        let followers = || app.state.reader().registry().count(Table::LettersFollowed as u8);
        until("mail follows the feed", async || followers() == 1).await;
        let hotel = app.hotel("Andaman Pearl", (DEPOSIT_PERCENTS.len(), 40), |_| {}).await;
        for (kind, percent) in hotel.kinds.iter().zip(DEPOSIT_PERCENTS) {
            let mut plan = json!({
                "name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": true,
                "cancellation": [
                    {"until_days": 3, "until_time": "18:00", "penalty": {"percent_bp": 0}},
                    {"until_days": 1, "until_time": "18:00", "penalty": {"percent_bp": 5000}},
                ],
            });
            if percent < 100 {
                plan["deposit"] = json!({"percent_bp": percent * 100});
            }
            put(&app, format!("/v1/rate-plans/{}", kind.rate_plan), &plan).await;
        }
        Self {
            app,
            hotel,
            provider,
            mail_dir,
            rng: StdRng::seed_from_u64(seed),
            today: 10,
            stays: Vec::new(),
            reached: BTreeSet::new(),
            trace,
        }
    }

    /// Adds a line about a booking to the trace.
    pub fn note(&mut self, at: usize, text: &str) {
        self.trace.lines.push(format!("{} booking {at}: {text}", date(self.today)));
    }

    pub fn reach(&mut self, name: &str, is_reached: bool) {
        if is_reached {
            self.reached.insert(name.to_owned());
        }
    }

    pub fn path(&self, at: usize, rest: &str) -> String {
        format!("/v1/bookings/{}{rest}", self.stays[at].id)
    }

    pub fn guest(&self, at: usize) -> Caller {
        self.app.guest(&format!("guest{at}"))
    }

    pub fn desk(&self) -> Caller {
        self.app.partner("chain")
    }

    pub async fn book_at_random(&mut self) {
        let has_card = self.rng.random_bool(0.8);
        // A stay without a deposit needs a card.
        let plans: usize = if has_card { 3 } else { 2 };
        let plan = self.rng.random_range(0..plans);
        let days = self.rng.random_range(0..=2i64);
        let has_date = has_card && plan > 0 && self.rng.random_bool(0.6);
        let check_in = self.today + self.rng.random_range(0..=4i64);
        let check_out = check_in + self.rng.random_range(1..=3i64);
        self.book(has_card, plan, has_date.then_some(days), check_in, check_out).await;
    }

    /// Returns the booking's position in `stays`.
    pub async fn book(
        &mut self,
        has_card: bool,
        plan: usize,
        balance_days: Option<i64>,
        check_in: i64,
        check_out: i64,
    ) -> usize {
        let at = self.stays.len();
        let mut model = Model {
            has_card,
            nightly: [150_000, 200_000, 250_000][plan],
            deposit_percent: DEPOSIT_PERCENTS[plan],
            balance_on: balance_days.map(|days| check_in - days),
            check_in,
            check_out,
            ..Model::default()
        };
        self.note(at, &format!("{model:?}"));
        let kind = match (has_card, balance_days.is_some(), plan) {
            (false, _, _) => "PromptPay",
            (true, true, _) => "card with a balance date",
            (true, false, 0) => "card in full",
            (true, false, _) => "card with a deposit",
        };
        self.reach(kind, true);

        let settings = format!("/v1/hotels/{}/payment-settings", self.hotel.id);
        put(&self.app, settings, &json!({"balance_days": balance_days})).await;
        let email = format!("guest{at}@example.com");
        let caller = self.guest(at);
        let mut hold = self.hotel.hold(&date(check_in), &date(check_out), 1);
        hold["lines"][0]["room_type_id"] = json!(self.hotel.kinds[plan].room_type);
        hold["lines"][0]["rate_plan_id"] = json!(self.hotel.kinds[plan].rate_plan);
        let mut order = booking(&caller.holds("hold", &hold).await, "tok_ok");
        order["guest"]["email"] = json!(email);
        if !has_card {
            order["payment"] = json!({"method": "promptpay"});
        }
        let booked = post(&caller, "/v1/bookings?lang=en", &order).await;
        let id = booked.expect(if has_card { 201 } else { 202 }).id();
        if !has_card {
            let confirm = format!("/v1/bookings/{id}/payment/confirm");
            post(&self.desk(), &confirm, &json!({})).await.expect(200);
            model.entries.push(Entry::by_staff(Kind::Capture, model.deposit(), 0));
        }
        let id = id.parse().unwrap();
        self.stays.push(Stay { id, email, model, history: Vec::new(), steps: 0, open: (0, 0) });
        self.compare_booking(at).await;
        self.compare_lists().await;
        at
    }

    pub async fn pass_a_day(&mut self) {
        self.app.wait(86_400);
        self.today += 1;
        self.trace.lines.push(format!("{} begins", date(self.today)));
        for at in 0..self.stays.len() {
            let before = self.stays[at].model.entries.len();
            self.compare_booking(at).await;
            self.reach("balance on its date", self.stays[at].model.entries.len() > before);
        }
        self.compare_lists().await;
    }

    /// Brings what is new in the provider's books into the model.
    pub fn follow_provider(&mut self, at: usize) {
        let sums = self.stays[at].model.sums();
        self.stays[at].history.push(sums);
        for entry in self.provider.card(self.stays[at].id.0).entries {
            let is_same = |it: &Entry| it.kind == entry.kind && it.reference == entry.reference;
            let entries = &self.stays[at].model.entries;
            let known = entries.iter().position(is_same);
            if known.is_some_and(|known| entries[known].state == entry.state) {
                continue;
            }
            self.note(at, &format!("  at the provider: {entry:?}"));
            self.reach(&format!("{:?} {:?}", entry.kind, entry.state), true);
            let stay = &mut self.stays[at];
            match known {
                Some(known) => stay.model.entries[known].state = entry.state,
                None => stay.model.take(entry, self.today),
            }
            stay.history.push(stay.model.sums());
        }
    }

    pub async fn wait_until_idle(&self, at: usize) {
        let id = self.stays[at].id;
        until("the worker is idle", async || is_idle(&self.app.state.app, id)).await;
    }

    /// Waits for the worker, and compares the API's booking with the model and the provider.
    pub async fn compare_booking(&mut self, at: usize) {
        let id = self.stays[at].id;
        self.wait_until_idle(at).await;
        self.follow_provider(at);
        let view = self.guest(at).get(&self.path(at, "")).await.expect(200).body;
        let payment = &view["payment"];
        let sums = sums_of(payment, "captured");
        let [to_refund, due] = ["to_refund", "due"].map(|name| payment.get(name).map_or(0, satang));
        self.note(at, &format!("  {sums:?}, to refund {to_refund}, due {due}"));

        let model = &self.stays[at].model;
        assert_eq!(sums, model.sums(), "{payment}");
        assert_eq!(satang(&view["total"]), model.total());
        if let Some(ended) = view.get("cancellation").or(view.get("no_show")) {
            assert_eq!(satang(&ended["fee"]), model.price());
        }
        assert_eq!(sums.earned(), model.price() - sums.goodwill - sums.written_off, "it adds up");
        let at_provider: i64 = self.provider.card(id.0).entries.iter().map(Entry::moved).sum();
        let in_hand: i64 =
            model.entries.iter().filter(|entry| entry.is_by_staff()).map(Entry::moved).sum();
        assert_eq!(sums.kept(), at_provider + in_hand, "the provider's books");
        model.check_open(to_refund, due, self.today);

        // After the departure, the list does not wait for a check-out.
        let is_overdue = self.today > model.check_out && to_refund == 0;
        let due = if is_overdue { model.expected().owed_by_guest } else { due };
        let has_left = model.status == Status::CheckedOut;
        self.reach("listed to refund", to_refund > 0);
        self.reach("listed as due", due > 0);
        self.reach("due after check-out", due > 0 && has_left);
        self.stays[at].steps = payment["steps"].as_array().unwrap().len();
        self.stays[at].open = (to_refund, due);
    }

    /// The hotel's list has all that is open, and the admin's list all that is to be refunded.
    pub async fn compare_lists(&self) {
        let open = self.stays.iter().filter(|stay| stay.open != (0, 0));
        let mut open: BTreeMap<_, _> = open.map(|stay| (stay.id.to_string(), stay.open)).collect();
        let path = format!("/v1/hotels/{}/payments", self.hotel.id);
        assert_eq!(list(&self.desk(), &path).await, open, "the hotel's list");
        open.retain(|_, (to_refund, _)| *to_refund > 0);
        assert_eq!(list(&self.app.admin(), "/v1/admin/refunds").await, open, "the admin's list");
    }
}

async fn list(caller: &Caller, path: &str) -> BTreeMap<String, (i64, i64)> {
    let page = caller.get(path).await.expect(200).body;
    let row = |item: &Value| {
        let id = item["booking_id"].as_str().unwrap().to_owned();
        (id, (satang(&item["to_refund"]), satang(&item["due"])))
    };
    page["items"].as_array().unwrap().iter().map(row).collect()
}
