//! Mail to a real SMTP server, under a clock that the test moves: what it says, and what becomes of
//! it when the server fails.

use holdfast_engine::command::Transact;
use holdfast_engine::registry::Key;
use holdfast_engine::{Command, Verb};
use holdfast_marketplace::accounts::limits::MAILS_PER_HOUR_MAX;
use holdfast_marketplace::mail::limits::{
    DEAD_LETTERS_MAX, DEAD_LETTERS_RETRIED_MAX, MAIL_PATIENCE_MS, MAILED_CHANGES_MAX,
};
use holdfast_marketplace::registry::Table;
use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use holdfast_testkit::smtp::Smtp;
use http::Method;
use serde_json::{Value, json};

use crate::guest::room_records::book_and_change;
use crate::guest::test_node::{Answer, Hotel, TestNode, booking};
use crate::guest::walk_ins::walk_in;

const DEAD: &str = "/v1/admin/dead-letters";

pub async fn open() -> (TestNode, Smtp) {
    open_with(Smtp::start(&[])).await
}

async fn open_with(smtp: Smtp) -> (TestNode, Smtp) {
    let section = json!({"from": "Holdfast <desk@example.com>", "smtp": format!("smtp://127.0.0.1:{}", smtp.port)});
    let app = TestNode::open_mailing(section).await;
    let registry = app.state.reader().registry();
    until("the feed is followed", async || registry.count(Table::LettersFollowed as u8) == 1).await;
    (app, smtp)
}

/// Gives the partner `chain` an owner, whose first mail is the invitation.
pub async fn add_owner(app: &TestNode, smtp: &mut Smtp, email: &str) {
    let invited = json!({"email": email, "role": "owner"});
    app.partner("chain").post("/v1/partner/invitations", "k", &invited).await.expect(201);
    let invitation = smtp.mail(email, 1).await;
    let token = invitation["text"].as_str().unwrap().lines().find(|it| it.starts_with("hfi_"));
    let endpoint = format!("invitations/{}/accept", token.unwrap());
    app.nobody().auth(&endpoint, json!({"password": "mango and sticky rice"})).await.expect(200);
}

async fn book(app: &TestNode, hotel: &Hotel, email: &str, language: &str) -> Answer {
    let (guest, key) = (app.guest("ann"), holdfast_server::random::bits().to_string());
    let hold = guest.holds(&key, &hotel.hold("2027-02-01", "2027-02-04", 1)).await;
    let mut body = booking(&hold, "tok_ok");
    body["guest"] = json!({"name": "Ann <b>&", "email": email});
    guest.post(&format!("/v1/bookings?lang={language}"), &key, &body).await.expect(201)
}

fn waiting(app: &TestNode) -> usize {
    app.state.reader().registry().count(Table::Letters as u8)
}

#[track_caller]
pub fn says(mail: &Value, texts: &[&str]) {
    for (part, text) in
        ["text", "html"].iter().flat_map(|it| texts.iter().map(move |text| (it, text)))
    {
        assert!(mail[part].as_str().unwrap().contains(text), "{text} is not in {}", mail[part]);
    }
}

async fn dead_letters(app: &TestNode, count: usize) -> Vec<Value> {
    let all = async || app.admin().get(DEAD).await.body["items"].as_array().unwrap().clone();
    until("dead letters", async || all().await.len() == count).await;
    all().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn guest_and_owner_are_told_of_a_booking_its_change_and_its_end_in_their_languages() {
    let (app, mut smtp) = open().await;
    add_owner(&app, &mut smtp, "o@example.com").await;
    let name = "ทะเลสวยน้ำใสหาดทรายขาวรีสอร์ต; Sea, Sun";
    let hotel = app.hotel("Sea", (1, 5), |body| body["name"]["th"] = json!(name)).await;
    says(&smtp.mail("o@example.com", 2).await, &["Hotel approved"]);

    let booked = book(&app, &hotel, "สมชาย@example.com", "th").await;
    let (reference, path) =
        (booked.body["reference"].as_str().unwrap(), booked.header("location").unwrap());
    let mail = smtp.mail("สมชาย@example.com", 1).await;
    assert_eq!(mail["subject"], format!("ยืนยันการจอง: {name} ({reference})"));
    says(&mail, &["฿4,500.00", "฿2,250.00", "25 มกราคม พ.ศ. 2570 เวลา 18:00 น. (UTC+07:00)"]);
    let stay = |end, status| json!(vec![["2027-02-01", end, status, name]; 2]);
    assert_eq!(mail["stays"], stay("2027-02-04", "CONFIRMED"));
    let has_markup = |part: &str| mail[part].as_str().unwrap().contains("Ann <b>&");
    assert!(has_markup("text") && !has_markup("html"));
    let mail = smtp.mail("o@example.com", 3).await;
    assert_eq!(mail["subject"], format!("New booking: Sea ({reference})"));
    says(&mail, &["Mon 1 February 2027, 14:00", "1 × Room 0 (Rate)", "VAT", "Service charge"]);
    says(&mail, &["Requests", "high floor"]);

    let change = json!({"check_out": "2027-02-03", "requests": "a cot"});
    let change = Request::new(Method::PATCH, path).if_match("*").json(&change);
    app.guest("ann").send(change).await.expect(200);
    let mail = smtp.mail("สมชาย@example.com", 2).await;
    says(&mail, &["แก้ไขการจอง", "฿3,000.00"]);
    assert_eq!(mail["stays"], stay("2027-02-03", "CONFIRMED"));
    says(&smtp.mail("o@example.com", 4).await, &["Booking changed"]);

    // Before the hour of the pre-arrival mail.
    app.wait(20 * 86_400 - 3 * 3_600);
    let ended = app.guest("ann").delete(path).await.expect(200).body["cancellation"].clone();
    assert_eq!([&ended["fee"]["amount"], &ended["refund"]["amount"]], [150_000, 300_000]);
    assert_eq!(smtp.mail("สมชาย@example.com", 3).await["stays"], stay("2027-02-03", "CANCELLED"));
    let text = smtp.mail("o@example.com", 5).await["text"].as_str().unwrap().replace('\r', "");
    assert!(text.contains("Asked for by: the guest\n  Fee: THB\u{a0}1,500.00\n"), "{text}");
    // This node captures nothing.
    assert!(text.contains("Being charged to the card: THB\u{a0}4,500.00"), "{text}");
    assert!(text.contains("Being refunded to the card: THB\u{a0}3,000.00"), "{text}");
    assert!(!text.contains("Paid"), "{text}");
    for (number, method) in [(1, "PUBLISH"), (2, "PUBLISH"), (3, "CANCEL")] {
        let calendar = smtp.mail("สมชาย@example.com", number).await["calendar"][0].take();
        assert_eq!(calendar[0], method);
        let lines: Vec<_> = calendar[1].as_str().unwrap().lines().collect();
        assert!(lines.contains(&format!("METHOD:{method}").as_str()), "{lines:?}");
        assert!(lines.contains(&"ORGANIZER:mailto:desk@example.com"), "{lines:?}");
    }
    assert!(app.mails("o@example.com").is_empty());
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn an_international_domain_is_mailed_in_punycode_and_an_agents_customer_is_mailed() {
    let (app, mut smtp) = open().await;
    let hotel = app.hotel("Sea", (1, 1), |_| {}).await;
    let agent = app.agent("siam");
    let hold = agent.holds("k", &hotel.hold("2027-01-20", "2027-01-21", 1)).await;
    let mut body = booking(&hold, "tok_ok");
    body["guest"]["email"] = json!("customer@example.com");
    let resold = agent.post("/v1/bookings", "k", &body).await.expect(201);
    let mail = smtp.mail("customer@example.com", 1).await;
    assert!(mail["subject"].as_str().unwrap().contains(resold.body["reference"].as_str().unwrap()));

    let booked = book(&app, &hotel, "anna@münchen.example", "en").await;
    assert_eq!(booked.body["guest"]["email"], "anna@münchen.example");
    let reference = booked.body["reference"].as_str().unwrap();
    let mail = smtp.mail("anna@xn--mnchen-3ya.example", 1).await;
    assert!(mail["subject"].as_str().unwrap().contains(reference));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_guest_with_an_account_is_told_of_an_offer_and_its_expiry() {
    let (app, mut smtp) = open().await;
    let hotel = app.hotel("Sea", (1, 1), |_| {}).await;
    let (bob, mut stay) =
        (app.register("bob@example.com").await, hotel.hold("2027-02-01", "2027-02-02", 1));
    says(&smtp.mail("bob@example.com", 1).await, &["hfv_"]);
    let hold = app.guest("ann").holds("k", &stay).await;
    stay["ttl_s"] = json!(7_200);
    let entry = bob.caller.post("/v1/waitlist", "k", &stay).await.expect(201).id();
    app.guest("ann").delete(&format!("/v1/holds/{hold}")).await.expect(200);
    let mail = smtp.mail("bob@example.com", 2).await;
    let offer = bob.caller.get(&format!("/v1/waitlist/{entry}")).await.body["hold_id"].clone();
    says(&mail, &[offer.as_str().unwrap(), "Sun 10 January 2027, 12:00 (UTC+07:00)"]);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn every_mail_arrives_after_an_outage_and_only_one_without_an_answer_twice() {
    let (app, mut smtp) = open().await;
    let hotel = app.hotel("Sea", (1, 20), |_| {}).await;
    smtp.set("down").await;
    let addresses = ["a", "grey", "b", "cut", "c", "d"].map(|name| format!("{name}@example.com"));
    for address in &addresses {
        book(&app, &hotel, address, "en").await;
    }
    let cancelled = book(&app, &hotel, "gone@example.com", "en").await;
    app.guest("ann").delete(cancelled.header("location").unwrap()).await.expect(200);
    let refusals = |smtp: &mut Smtp| smtp.with("refused", true).len();
    for _ in 0..3 {
        let before = refusals(&mut smtp);
        until("it is tried again", async || {
            app.wait(200);
            refusals(&mut smtp) > before
        })
        .await;
    }
    smtp.set("up").await;
    until("all are sent", async || {
        app.wait(1);
        waiting(&app) == 0 && !smtp.with("to", "gone@example.com").is_empty()
    })
    .await;
    // It prints in order, so all mails have been read after this.
    smtp.set("up").await;
    let mails = addresses.map(|address| smtp.with("to", address));
    assert_eq!(mails.each_ref().map(Vec::len), [1, 1, 1, 2, 1, 1]);
    assert!(mails[1][0]["tries"] == 2 && mails[3][0]["id"] == mails[3][1]["id"]);
    let [only] = &smtp.with("to", "gone@example.com")[..] else { panic!("it was confirmed") };
    says(only, &["Booking cancelled"]);
    dead_letters(&app, 0).await;
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_refusal_of_the_account_makes_no_dead_letter() {
    let (app, mut smtp) = open().await;
    let hotel = app.hotel("Sea", (1, 20), |_| {}).await;
    smtp.set("throttled").await;
    let addresses = ["a", "b", "c"].map(|name| format!("{name}@example.com"));
    for address in &addresses {
        book(&app, &hotel, address, "en").await;
    }
    for (status, next) in [("454", "denied"), ("554", "up")] {
        for _ in 0..2 {
            let before = smtp.with("account", status).len();
            until("it is tried again", async || {
                app.wait(200);
                smtp.with("account", status).len() > before
            })
            .await;
        }
        smtp.set(next).await;
    }
    until("all are sent", async || {
        app.wait(30);
        waiting(&app) == 0
    })
    .await;
    dead_letters(&app, 0).await;
    for address in &addresses {
        smtp.mail(address, 1).await;
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_mail_that_is_refused_or_put_off_for_three_days_is_a_dead_letter_until_it_is_retried() {
    // Like Amazon SES, this server lacks SMTPUTF8.
    let (app, mut smtp) = open_with(Smtp::start(&["ascii"])).await;
    let hotel = app.hotel("Sea", (1, 20), |_| {}).await;
    let refused = book(&app, &hotel, "unknown@example.com", "en").await;
    for address in ["never@example.com", "สมชาย@example.com", "a@example.com"] {
        book(&app, &hotel, address, "en").await;
    }
    smtp.mail("a@example.com", 1).await;
    let mut dead = dead_letters(&app, 2).await;
    dead.sort_by_key(|it| it["reason"].to_string());
    assert_eq!([&dead[0]["reason"], &dead[0]["recipient"]], ["address", "สมชาย@example.com"]);
    assert!(dead[1]["smtp_status"] == 550 && dead[1]["booking_id"] == refused.id());
    // Its first attempt is stored with or before that of a later mail.
    book(&app, &hotel, "b@example.com", "en").await;
    smtp.mail("b@example.com", 1).await;
    until("one is left", async || waiting(&app) == 1).await;
    app.wait(MAIL_PATIENCE_MS / 1_000);
    let dead = dead_letters(&app, 3).await;
    assert!(dead.iter().any(|it| it["smtp_status"] == 451 && it["attempts"] == 2), "{dead:?}");

    smtp.set("up").await;
    let retried = app.admin().post(&format!("{DEAD}/retry"), "k", &json!({})).await;
    assert_eq!(retried.expect(200).body["queued"], 3);
    says(&smtp.mail("unknown@example.com", 1).await, &["Booking confirmed"]);
    assert_eq!(dead_letters(&app, 1).await[0]["reason"], "address");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_dead_letter_beyond_the_bound_replaces_the_oldest() {
    let (app, _smtp) = open().await;
    let hotel = app.hotel("Sea", (1, 20), |_| {}).await;
    book(&app, &hotel, "unknown@example.com", "en").await;
    dead_letters(&app, 1).await;
    let (registry, table) = (app.state.reader().registry(), Table::DeadLetters as u8);
    let key = |id| Key { table, id };
    let value = registry.get(key(registry.ids(table, None, 1)[0])).unwrap().value.clone();
    let copies: Vec<_> =
        (2..DEAD_LETTERS_MAX as u128).map(|id| (key(id), Some(value.clone()))).collect();
    for some in copies.chunks(1_000) {
        let write = Transact { writes: some.to_vec(), ..Transact::default() };
        app.state.node().submit(Command::plain(Verb::Transact(write.into())), None).await.unwrap();
    }
    for oldest in [2, 3] {
        let newest = || registry.ids(table, Some(DEAD_LETTERS_MAX as u128), 9).len();
        let before = newest();
        book(&app, &hotel, "unknown@example.com", "en").await;
        until("it is refused", async || newest() > before).await;
        assert_eq!(
            (registry.count(table), registry.ids(table, None, 1)[0]),
            (DEAD_LETTERS_MAX, oldest)
        );
    }
    let retried = app.admin().post(&format!("{DEAD}/retry"), "k", &json!({})).await;
    assert_eq!(retried.body["queued"], DEAD_LETTERS_RETRIED_MAX);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_server_mails_are_files() {
    let app = TestNode::open_mailing(json!({"from": "desk@example.com"})).await;
    app.register("bob@example.com").await;
    until("it is written", async || !app.mails("bob@example.com").is_empty()).await;
    assert!(app.mails("bob@example.com")[0].contains("Content-Type: text/html"));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn neither_changes_nor_retries_send_any_number_of_mails_to_an_address() {
    let (app, mut smtp) = open().await;
    let hotel = app.hotel("Sea", (1, 5), |_| {}).await;
    let booked = book(&app, &hotel, "ann@example.com", "en").await;
    let path = booked.header("location").unwrap();
    let mails = 1 + MAILED_CHANGES_MAX as usize;
    for count in 1..=mails {
        smtp.mail("ann@example.com", count).await;
        let change = json!({"requests": format!("{count} cots")});
        let change = Request::new(Method::PATCH, path).if_match("*").json(&change);
        app.guest("ann").send(change).await.expect(200);
    }
    // The feed is mailed in order, so a mail about the last change would come before this one.
    book(&app, &hotel, "bob@example.com", "en").await;
    smtp.mail("bob@example.com", 1).await;
    until("all is sent", async || waiting(&app) == 0).await;
    app.guest("ann").delete(path).await.expect(200);
    let last = smtp.mail("ann@example.com", mails + 1).await;
    assert!(last["subject"].as_str().unwrap().contains("cancelled"), "{}", last["subject"]);

    let (owner, invited) =
        (app.partner("chain"), json!({"email": "o@example.com", "role": "staff"}));
    for count in 1..=usize::from(MAILS_PER_HOUR_MAX) {
        owner.post("/v1/partner/invitations", "k", &invited).await.expect(201);
        smtp.mail("o@example.com", count).await;
        until("all is sent", async || waiting(&app) == 0).await;
    }
    // Without a server, a mail would wait.
    drop(smtp);
    owner.post("/v1/partner/invitations", "k", &invited).await.expect(201);
    assert_eq!(waiting(&app), 0);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_owner_is_told_of_a_free_upgrade_with_each_room_that_is_left() {
    let (app, mut smtp) = open().await;
    add_owner(&app, &mut smtp, "o@example.com").await;
    let hotel = app.hotel("Sea", (2, 5), |_| {}).await;
    book_and_change(&app, &hotel).await;
    // The invitation, the approval, the booking and three changes, in any order.
    smtp.mail("o@example.com", 6).await;
    let mails = smtp.with("to", "o@example.com");
    let mail = mails.iter().find(|it| it["subject"].as_str().unwrap().starts_with("Free upgrade"));
    let text = mail.unwrap()["text"].as_str().unwrap();
    for row in [
        "history shows who",
        "Room 1: Cancelled · Fee for changes: ",
        "Room 2: Boon · 1 × Room 0 (Rate) · 2 adults per room · Room only",
        "Room 3: Chai · 1 × Room 1 (Rate)",
        "Wed 3 February 2027 – Thu 4 February 2027",
    ] {
        assert!(text.contains(row), "{row} is not in {text}");
    }
    assert!(!text.contains("Anong"), "{text}");

    let desk = app.partner("chain");
    let tonight = hotel.hold("2027-01-10", "2027-01-11", 1);
    let path = app.guest("ann").books_with(&tonight, &json!({})).await.expect(201).location();
    desk.post_once(&format!("{path}/check-in"), &json!({})).await.expect(200);
    let upgrade = json!({"room_type_id": hotel.kinds[1].room_type, "initiated_by": "hotel"});
    desk.patch(&format!("{path}/rooms/1"), &upgrade).await.expect(200);
    smtp.mail("o@example.com", 8).await;
    let mails = smtp.with("to", "o@example.com");
    let subjects = mails.iter().map(|it| it["subject"].as_str().unwrap());
    assert_eq!(subjects.filter(|it| it.starts_with("Free upgrade")).count(), 2, "also in house");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn staff_send_the_confirmation_of_an_active_booking_again_a_few_times_an_hour() {
    let (app, mut smtp) = open().await;
    let hotel = app.hotel("Sea", (1, 5), |_| {}).await;
    let booked = book(&app, &hotel, "ann@example.com", "en").await.location();
    let path = format!("{booked}/confirmation");
    let desk = app.partner("chain");
    let empty = json!({});
    app.partner("rival").post_once(&path, &empty).await.refuses(404, "booking.not_found");
    for count in 1..=usize::from(MAILS_PER_HOUR_MAX) {
        desk.post(&path, &count.to_string(), &empty).await.expect(204);
        says(&smtp.mail("ann@example.com", 1 + count).await, &["Booking confirmed"]);
    }
    assert!(desk.post(&path, "1", &empty).await.expect(204).is_replayed());
    desk.post_once(&path, &empty).await.refuses(429, "auth.too_often");
    app.guest("ann").delete(&booked).await.expect(200);
    desk.post_once(&path, &empty).await.refuses(409, "booking.state");

    let stay = hotel.hold("2027-01-10", "2027-01-11", 1);
    let without_address = desk.books_with(&stay, &walk_in("Bob")).await.expect(201).location();
    desk.post_once(&format!("{without_address}/confirmation"), &empty).await.expect(422);
    app.close().await;
}
