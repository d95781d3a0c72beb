//! Saved searches, and the mail when their price falls, under a clock that the test moves.

use holdfast_marketplace::accounts::limits::SAVED_SEARCHES_PER_USER_MAX;
use holdfast_marketplace::registry::Table;
use holdfast_marketplace::saved_searches::limits::PRICE_MAIL_PAUSE_MS;
use holdfast_marketplace::saved_searches::{remove_saved_searches, saved_searches_of};
use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use holdfast_testkit::smtp::Smtp;
use serde_json::{Value, json};

use crate::guest::people::{Device, PASSWORD};
use crate::guest::test_node::{Caller, Hotel, TestNode};

const SAVED: &str = "/v1/me/saved-searches";
const SITE: &str = "https://hotels.example.com";

/// A search for the night of 1 February.
fn body(name: &str, mut search: Value) -> Value {
    search["check_in"] = json!("2027-02-01");
    search["check_out"] = json!("2027-02-02");
    json!({"name": name, "search": search, "notify": true})
}

fn phuket() -> Value {
    json!({"destination": "prv_83"})
}

async fn save(user: &Caller, name: &str, search: Value) -> String {
    let key = holdfast_server::random::bits().to_string();
    user.post(SAVED, &key, &body(name, search)).await.expect(201).id()
}

fn count(app: &TestNode, table: Table) -> usize {
    app.state.reader().registry().count(table as u8)
}

#[track_caller]
fn says(mail: &Value, subject: &str, lines: &[&str]) {
    assert_eq!(mail["subject"], subject);
    let text = mail["text"].as_str().unwrap().replace('\u{a0}', " ");
    assert!(lines.iter().all(|line| text.contains(line)), "{lines:?} are not in {text}");
}

/// A node that mails, with a hotel in Phuket at 1,500.00 a night.
struct Market {
    app: TestNode,
    smtp: Smtp,
    hotel: Hotel,
    /// In Chiang Mai, for `settle`.
    far: Hotel,
    settled: i64,
}

impl Market {
    async fn open() -> Self {
        let smtp = Smtp::start(&[]);
        let url = format!("smtp://127.0.0.1:{}", smtp.port);
        let app =
            TestNode::open_with_pages(json!({"from": "desk@example.com", "smtp": url}), SITE).await;
        let hotel = app.hotel("Sea", (1, 5), |_| {}).await;
        let north = |body: &mut Value| {
            for (name, value) in
                [("province", json!("TH-50")), ("lat", json!(18.79)), ("lon", json!(98.98))]
            {
                body[name] = value;
            }
        };
        let far = app.hotel("Hill", (1, 5), north).await;
        Self { app, smtp, hotel, far, settled: 0 }
    }

    /// A user whose address is verified by its first mail.
    async fn user(&mut self, email: &str, language: &str) -> Device {
        let body = json!({"email": email, "password": PASSWORD, "language": language});
        let user = self.app.device(self.app.nobody().auth("register", body).await.expect(201));
        let mail = self.smtp.mail(email, 1).await;
        let token = mail["text"].as_str().unwrap().lines().find(|it| it.starts_with("hfv_"));
        self.app.nobody().auth("email/verify", json!({"token": token})).await.expect(204);
        user
    }

    /// Waits until all earlier changes were checked and their mails sent. The second of two falls
    /// elsewhere is checked in a later round than they.
    async fn settle(&mut self) {
        for _ in 0..2 {
            self.settled += 1;
            let email = format!("witness{}@example.com", self.settled);
            save(&self.user(&email, "en").await.caller, "North", json!({"destination": "prv_50"}))
                .await;
            self.app.price(&self.far, 150_000 - 10_000 * self.settled).await;
            self.smtp.mail(&email, 2).await;
        }
        until("an empty queue", async || count(&self.app, Table::Letters) == 0).await;
    }

    /// Without the one that has verified the address.
    fn mails(&mut self, to: &str) -> usize {
        self.smtp.with("to", to).len() - 1
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_user_keeps_a_bounded_list_of_valid_searches_that_can_be_removed_at_once() {
    let app = TestNode::open().await;
    let (ann, bob) = (app.register("ann@example.com").await, app.guest("bob"));
    let mut asked =
        body("สงกรานต์", json!({"near": "7.88,98.39", "party": ["2-5"], "currency": "USD"}));
    asked["notify"] = json!(false);
    let saved = ann.caller.post(SAVED, "k", &asked).await.expect(201).body;
    assert!(
        ["name", "search", "notify"].iter().all(|field| saved[field] == asked[field]),
        "{saved}"
    );
    assert_eq!(ann.caller.get(SAVED).await.body["items"], json!([saved]));
    assert_eq!(
        (count(&app, Table::PriceWatches), &bob.get(SAVED).await.body["items"]),
        (0, &json!([]))
    );

    for (field, value, code, pointer) in [
        ("near", json!("x"), "field.invalid", "/search/near"),
        ("currency", json!("ZZZ"), "currency.unknown", "/search/currency"),
        ("limit", json!(5), "field.unknown", "/search/limit"),
        ("stars", json!(vec!["5"; 1_024].join(",")), "text.too_long", "/search"),
    ] {
        let mut wrong = asked.clone();
        wrong["search"][field] = value;
        assert_eq!(bob.post(SAVED, "k", &wrong).await.refuses(422, code).fields()[0].0, pointer);
    }
    asked["search"]["check_in"] = json!("2027-01-09");
    bob.post(SAVED, "k", &asked).await.refuses(422, "stay.in_past");

    let mut last = String::new();
    for _ in 1..SAVED_SEARCHES_PER_USER_MAX {
        last = format!("{SAVED}/{}", save(&ann.caller, "More", phuket()).await);
    }
    ann.caller
        .post(SAVED, "full", &body("More", phuket()))
        .await
        .refuses(409, "capacity.share_reached");
    bob.delete(&last).await.refuses(404, "saved_search.not_found");
    ann.caller.delete(&last).await.expect(204);
    ann.caller.delete(&last).await.refuses(404, "saved_search.not_found");
    assert_eq!(count(&app, Table::PriceWatches), SAVED_SEARCHES_PER_USER_MAX - 2);

    save(&bob, "Bob's", phuket()).await;
    let (core, id) = (&app.state.app, ann.user["id"].as_str().unwrap().parse().unwrap());
    assert_eq!(saved_searches_of(core, id).unwrap().len(), SAVED_SEARCHES_PER_USER_MAX - 1);
    core.transact(|transaction| remove_saved_searches(transaction, id)).await.unwrap();
    assert_eq!([Table::SavedSearches, Table::PriceWatches].map(|it| count(&app, it)), [1, 1]);
    app.wait(25 * 86_400);
    until("the watch expires", async || count(&app, Table::PriceWatches) == 0).await;
    assert_eq!(app.guest("bob").get(SAVED).await.body["items"][0]["name"], "Bob's");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_fall_is_mailed_once_a_day_and_only_to_verified_users_who_still_want_it() {
    let mut market = Market::open().await;
    let ann = market.user("ann@example.com", "th").await.caller;
    save(&ann, "ภูเก็ต", phuket()).await;
    save(&market.app.register("unverified@example.com").await.caller, "Mine", phuket()).await;
    let quiet = market.user("quiet@example.com", "en").await.caller;
    quiet.delete(&format!("{SAVED}/{}", save(&quiet, "Gone", phuket()).await)).await.expect(204);
    let mut silent = body("Silent", phuket());
    silent["notify"] = json!(false);
    quiet.post(SAVED, "k", &silent).await.expect(201);

    market.app.price(&market.hotel, 148_501).await;
    market.settle().await;
    assert_eq!(market.mails("ann@example.com"), 0, "less than 1 %");
    market.app.price(&market.hotel, 148_500).await;
    let lines = ["ราคาเดิม: ฿1,500.00", "ราคาปัจจุบัน: ฿1,485.00", "Sea ไทย", "1 กุมภาพันธ์ พ.ศ. 2570"];
    says(&market.smtp.mail("ann@example.com", 2).await, "ราคาลดลง: ภูเก็ต", &lines);

    market.app.price(&market.hotel, 130_000).await;
    market.app.price(&market.hotel, 123_450).await;
    market.app.wait(PRICE_MAIL_PAUSE_MS / 1_000 - 1);
    market.settle().await;
    assert_eq!(market.mails("ann@example.com"), 1, "within the pause");
    market.app.wait(1);
    let lines = ["ราคาเดิม: ฿1,485.00", "ราคาปัจจุบัน: ฿1,234.50"];
    says(&market.smtp.mail("ann@example.com", 3).await, "ราคาลดลง: ภูเก็ต", &lines);

    market.app.wait(PRICE_MAIL_PAUSE_MS / 1_000);
    market.app.price(&market.hotel, 200_000).await;
    market.settle().await;
    market.app.price(&market.hotel, 123_450).await;
    market.settle().await;
    let mails = ["ann", "unverified", "quiet"].map(|it| market.mails(&format!("{it}@example.com")));
    assert_eq!(mails, [2, 0, 0], "back at the price that was mailed");
    market.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn one_click_stops_the_mails_and_keeps_the_searches() {
    let mut market = Market::open().await;
    let ann = market.user("ann@example.com", "en").await.caller;
    let bob = market.user("bob@example.com", "en").await.caller;
    let first = save(&ann, "Phuket", phuket()).await;
    save(&ann, "Again", phuket()).await;
    save(&bob, "Phuket", phuket()).await;
    market.app.price(&market.hotel, 140_000).await;
    let mail = market.smtp.mail("ann@example.com", 2).await;
    market.smtp.mail("bob@example.com", 2).await;
    assert_eq!(mail["unsubscribe"][1], "List-Unsubscribe=One-Click");
    let link = mail["unsubscribe"][0].as_str().unwrap().trim_matches([' ', '<', '>']);
    assert!(["text", "html"].iter().all(|it| mail[*it].as_str().unwrap().contains(link)), "{mail}");

    let (nobody, path) = (market.app.nobody(), link.strip_prefix(SITE).unwrap());
    let click = |path: &str| {
        Request::post(path).bytes("application/x-www-form-urlencoded", "List-Unsubscribe=One-Click")
    };
    let page = nobody.get(&format!("{path}&lang=th")).await.expect(200);
    assert!(String::from_utf8_lossy(page.bytes()).contains("ยกเลิกการรับอีเมล</button>"));
    let mut forged = path.to_owned();
    let at = path.len() - 30;
    forged.replace_range(at..=at, if &path[at..=at] == "A" { "B" } else { "A" });
    nobody.send(click(&forged)).await.expect(422);
    let token = json!({"token": forged.split_once('=').unwrap().1});
    nobody.auth("email/unsubscribe", token).await.refuses(422, "token.invalid");
    assert_eq!(count(&market.app, Table::PriceWatches), 3);

    let parts = "--b\r\nContent-Disposition: form-data; name=\"List-Unsubscribe\"\r\n\r\n\
                 One-Click\r\n--b--\r\n";
    nobody
        .send(Request::post(path).bytes("multipart/form-data; boundary=b", parts))
        .await
        .expect(200);
    let kept = ann.get(SAVED).await.body["items"].clone();
    assert_eq!([&kept[0]["notify"], &kept[1]["notify"]], [&json!(false); 2]);
    ann.delete(&format!("{SAVED}/{first}")).await.expect(204);
    nobody.send(click(path)).await.expect(200);

    market.app.wait(PRICE_MAIL_PAUSE_MS / 1_000);
    market.app.price(&market.hotel, 130_000).await;
    market.smtp.mail("bob@example.com", 3).await;
    market.settle().await;
    assert_eq!(market.mails("ann@example.com"), 1);
    market.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn every_kind_of_place_is_watched_and_new_rates_alone_are_no_fall() {
    let mut market = Market::open().await;
    let rates = |usd: &str| format!("Date, USD, THB, \n08 January 2027, {usd}, 40, \n");
    market.app.load_rates(&rates("1.25")).await.expect(200);
    let places = [
        // Its centre is in the square north-west of the hotel's.
        ("circle", json!({"near": "8.05,97.99", "radius_km": 50})),
        ("box", json!({"bbox": "98.3,7.8,98.4,7.9", "currency": "USD"})),
        ("wide", json!({"bbox": "90,0,110,15"})),
        ("hotel", json!({"destination": market.hotel.id})),
        ("budget", json!({"destination": "prv_83", "max_price": 120_000})),
    ];
    let mut users = Vec::new();
    for (name, search) in &places {
        users.push(market.user(&format!("{name}@example.com"), "en").await.caller);
        save(users.last().unwrap(), name, search.clone()).await;
    }
    save(&users[0], "Second", phuket()).await;
    let mut later = body("Later", phuket());
    later["search"]["check_in"] = json!("2027-02-10");
    later["search"]["check_out"] = json!("2027-02-11");
    users[0].post(SAVED, "k", &later).await.expect(201);
    // The circle's user would also be found by the province.
    let only = market.user("only@example.com", "en").await.caller;
    save(&only, "Circle", places[0].1.clone()).await;

    market.app.load_rates(&rates("1")).await.expect(200);
    market.app.price(&market.hotel, 150_001).await;
    market.settle().await;
    assert_eq!(market.mails("box@example.com"), 0);
    market.app.price(&market.hotel, 120_000).await;
    for (to, subject, line) in [
        ("circle", "Lower price: circle (+1)", "Name: Second"),
        ("only", "Lower price: Circle", "Before: THB 1,500.00"),
        ("box", "Lower price: box", "About: $30.00 (ECB, Fri 8 January 2027)"),
        ("wide", "Lower price: wide", "Hotel: Sea"),
        ("hotel", "Lower price: hotel", "Check-in: Mon 1 February 2027"),
        ("budget", "Lower price: budget", "Before: No offer"),
    ] {
        let mail = market.smtp.mail(&format!("{to}@example.com"), 2).await;
        says(&mail, subject, &[line, "Now: THB 1,200.00"]);
    }
    market.app.close().await;
}
