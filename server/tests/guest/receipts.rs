//! Receipts: what they state, who may void them, and what people read in their three formats.

use std::io::Write;
use std::process::{Command, Stdio};

use holdfast_server::client::Request;
use http::{Method, header};
use serde_json::{Value, json};

use crate::guest::test_node::{Answer, Caller, Hotel, TestNode, booking as order};

const PARTS: [&str; 4] = ["net", "service_charge", "vat", "provincial_fee"];

pub fn company() -> Value {
    json!({"buyer": {
        "name": "บริษัท ปู่ญี่ปุ่น <b> จำกัด", "address": "99 ถนนสีลม กรุงเทพฯ 10500",
        "tax_id": "0105500000003", "branch": "00002",
    }})
}

async fn put(app: &TestNode, path: &str, body: &Value) -> Answer {
    app.admin().send(Request::new(Method::PUT, path).if_match("*").json(body)).await
}

pub async fn name_seller(app: &TestNode, hotel: &Hotel, name: &str) -> Answer {
    let seller = json!({
        "name": {"th": "บริษัท ริมทะเล จำกัด", "en": name},
        "address": {"th": "1 ถนนทวีวงศ์ ภูเก็ต", "en": "1 Thawiwong Road, Phuket"},
        "tax_id": "0835500000007", "branch": "00000",
    });
    put(app, &format!("/v1/hotels/{}/seller", hotel.id), &seller).await
}

pub async fn open(deposit: Option<Value>) -> (TestNode, Hotel) {
    open_in(TestNode::open().await, deposit).await
}

/// 1,234.56 a night before service charge and VAT; cancelling costs a tenth.
pub async fn open_in(app: TestNode, deposit: Option<Value>) -> (TestNode, Hotel) {
    let hotel = app.hotel("Sea", (1, 40), |_| {}).await;
    let kind = &hotel.kinds[0];
    let mut plan = json!({
        "name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": false,
        "cancellation": [{"until_days": 1, "until_time": "18:00", "penalty": {"percent_bp": 1_000}}],
    });
    if let Some(deposit) = deposit {
        plan["deposit"] = deposit;
    }
    put(&app, &format!("/v1/rate-plans/{}", kind.rate_plan), &plan).await.expect(200);
    let line = json!({
        "seq": 1, "room_type": kind.room_type, "rate_plan": kind.rate_plan,
        "from": "2027-01-10", "to": "2027-03-10", "price": 123_456,
    });
    app.ari("prices", &line).await;
    (app, hotel)
}

/// The path of a booking of three nights.
pub async fn book(app: &TestNode, hotel: &Hotel, rooms: u32) -> String {
    let (guest, key) = (app.guest("ann"), key());
    let booked = guest.books(&key, &hotel.hold("2027-02-01", "2027-02-04", rooms)).await;
    format!("/v1/bookings/{}", booked.id())
}

pub fn key() -> String {
    holdfast_server::random::bits().to_string()
}

pub async fn issue(caller: &Caller, booking: &str, body: &Value) -> Answer {
    caller.post(&format!("{booking}/receipts"), &key(), body).await
}

pub async fn void(caller: &Caller, receipt: &Answer, reason: &str) -> Answer {
    let path = format!("/v1/receipts/{}/void", receipt.id());
    caller.post(&path, &key(), &json!({"reason": reason})).await
}

/// Checks that they add up to the total, and the lines to the first.
pub fn parts(receipt: &Answer) -> [i64; 4] {
    let amount = |money: &Value| money["amount"].as_i64().unwrap();
    let parts = PARTS.map(|name| amount(&receipt.body[name]));
    assert_eq!(parts.iter().sum::<i64>(), amount(&receipt.body["total"]));
    let lines = receipt.body["lines"].as_array().unwrap().iter();
    assert_eq!(lines.map(|line| amount(&line["net"])).sum::<i64>(), parts[0]);
    parts
}

/// What pypdf reads: `pages`, `text` without spaces, embedded `fonts`, glyphs `outside` the margins.
pub fn read_pdf(bytes: &[u8]) -> Value {
    let mut command = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/receivers/run.sh"));
    let mut child =
        command.arg("pdf").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(bytes).unwrap();
    serde_json::from_slice(&child.wait_with_output().unwrap().stdout).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_receipt_states_the_bookings_parts_to_the_satang_and_never_changes() {
    let (app, hotel) = open(None).await;
    name_seller(&app, &hotel, "Seaside Ltd").await.expect(200);
    let (booking, guest) = (book(&app, &hotel, 2).await, app.guest("ann"));
    let receipt = issue(&guest, &booking, &company()).await.expect(201);
    assert_eq!(parts(&receipt), [740_736, 74_074, 57_036, 0]);
    assert_eq!(receipt.body["total_in_words"], "แปดพันเจ็ดร้อยสิบแปดบาทสี่สิบหกสตางค์");
    assert!(receipt.body["number"] == 1 && receipt.body["tax_invoice"] == true);
    assert!(receipt.body["purpose"] == "stay" && receipt.body["buyer"] == company()["buyer"]);
    assert!(receipt.body["kind"] == "receipt" && receipt.body["in_baht"].is_null());
    let line = &receipt.body["lines"][0];
    assert!(line["nights"] == 3 && line["unit_price"]["amount"] == 123_456);
    issue(&guest, &booking, &json!({})).await.refuses(409, "receipt.nothing_new");
    let path = receipt.header("location").unwrap();
    let pdf = async || app.guest("ann").get(&format!("{path}?format=pdf")).await.expect(200);
    let before = pdf().await;

    name_seller(&app, &hotel, "Other Ltd").await.expect(200);
    let room = json!({"name": {"th": "ใหม่", "en": "New"}, "max_adults": 2, "max_children": 1, "max_occupancy": 3});
    put(&app, &format!("/v1/room-types/{}", hotel.kinds[0].room_type), &room).await.expect(200);
    guest.delete(&booking).await.expect(200);
    app.wait(1_999 * 86_400);
    assert_eq!(app.guest("ann").get(path).await.expect(200).body, receipt.body);
    assert!(pdf().await.bytes() == before.bytes());
    app.guest("bob").get(path).await.refuses(404, "receipt.not_found");
    app.wait(86_400);
    app.guest("ann").get(path).await.refuses(404, "receipt.not_found");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_deposit_is_stated_as_paid_and_after_a_cancellation_only_the_fee() {
    let (app, hotel) = open(Some(json!({"fixed": 100_000}))).await;
    let (guest, desk, none) = (app.guest("ann"), app.partner("chain"), json!({}));
    let booking = book(&app, &hotel, 1).await;
    let deposit = issue(&guest, &booking, &none).await.expect(201);
    assert_eq!(parts(&deposit), [84_962, 8_496, 6_542, 0]);
    assert!(deposit.body["purpose"] == "part_of_stay" && deposit.body["tax_invoice"] == false);
    assert_eq!(deposit.body["buyer"]["name"], "สมชาย ใจดี");
    guest.delete(&booking).await.expect(200);
    issue(&desk, &booking, &none).await.refuses(409, "receipt.nothing_new");

    void(&guest, &deposit, "amount_changed").await.refuses(403, "auth.forbidden");
    let voided = void(&desk, &deposit, "amount_changed").await.expect(200);
    assert_eq!(void(&desk, &deposit, "wrong_buyer").await.expect(200).body, voided.body);
    issue(&guest, &booking, &none).await.refuses(409, "receipt.voided");
    let fee = issue(&desk, &booking, &none).await.expect(201);
    assert_eq!(parts(&fee).iter().sum::<i64>(), 43_592);
    assert!(fee.body["purpose"] == "cancellation" && fee.body["replaces"] == json!([1]));
    let mut old = deposit.body.clone();
    old["status"] = json!("voided");
    old["voided"] =
        json!({"at": "2027-01-10T10:00:00+07:00", "reason": "amount_changed", "replaced_by": 2});
    assert_eq!(
        guest.get(&format!("{booking}/receipts")).await.body["items"],
        json!([old, fee.body])
    );
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refused_requests_take_no_number_and_a_booking_has_sixteen_receipts_at_most() {
    let (app, hotel) = open(None).await;
    let (booking, desk) = (book(&app, &hotel, 1).await, app.partner("chain"));
    for (field, value, code) in [
        ("tax_id", "0105500000004", "field.invalid"),
        ("branch", "1", "field.invalid"),
        ("tax_id", "0-1055-00000-00-4", "field.invalid"),
        ("address", " ", "text.too_short"),
    ] {
        let mut body = company();
        body["buyer"][field] = json!(value);
        let refused = issue(&desk, &booking, &body).await.expect(422);
        assert_eq!(refused.fields(), [(format!("/buyer/{field}"), code.to_owned())]);
    }
    name_seller(&app, &hotel, "海边").await.refuses(422, "text.forbidden_character");
    for number in 1..=16 {
        let receipt = issue(&desk, &booking, &json!({})).await.expect(201);
        assert_eq!(receipt.body["number"], number);
        void(&desk, &receipt, "issued_in_error").await.expect(200);
    }
    issue(&desk, &booking, &json!({})).await.refuses(409, "receipt.limit");

    let other = app.hotel("Hill", (1, 5), |_| {}).await;
    let first = issue(&desk, &book(&app, &other, 1).await, &json!({})).await.expect(201);
    assert_eq!(first.body["number"], 1);
    let list = format!("/v1/hotels/{}/receipts?after_number=13&limit=2", hotel.id);
    let page = desk.get(&list).await.expect(200).body;
    assert_eq!([&page["items"][0]["number"], &page["items"][1]["number"]], [14, 15]);
    let page = desk.get(&format!("{list}&cursor={}", page["next_cursor"].as_str().unwrap())).await;
    assert!(page.body["items"][0]["number"] == 16 && page.body["items"][1].is_null());
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn html_and_pdf_say_what_the_receipt_says_in_both_languages() {
    let (app, hotel) = open(None).await;
    name_seller(&app, &hotel, "Seaside Office Ltd").await.expect(200);
    let (booking, desk) = (book(&app, &hotel, 1).await, app.partner("chain"));
    let receipt = issue(&desk, &booking, &company()).await.expect(201);
    void(&desk, &receipt, "wrong_buyer").await.expect(200);
    let both =
        ["3,703.68", "370.37", "285.18", "4,359.23", "000001", "1,234.56", "0835500000007", "ปู่ญี่ปุ่น"];
    for (language, texts) in [
        ("th", ["ใบเสร็จรับเงิน", "10/01/2570", "ยกเลิกแล้ว", "ห้าสิบเก้าบาทยี่สิบสามสตางค์"]),
        ("en", ["Tax invoice", "10 January 2027", "VOID", "Seaside Office Ltd"]),
    ] {
        let get = async |accept| {
            let path = format!("/v1/receipts/{}?lang={language}", receipt.id());
            desk.send(Request::get(path).header(header::ACCEPT, accept)).await.expect(200)
        };
        let html = get("text/html,application/pdf;q=0.9,*/*;q=0.8").await;
        assert!(html.varies_by("accept") && html.header("content-language") == Some(language));
        let html = String::from_utf8_lossy(html.bytes());
        let pdf = read_pdf(get("text/html;q=0.1, application/pdf").await.bytes());
        assert_eq!([&pdf["pages"], &pdf["fonts"], &pdf["outside"]], [1, 2, 0]);
        let printed = pdf["text"].as_str().unwrap();
        for text in both.iter().chain(&texts) {
            assert!(html.contains(text), "{text}");
            assert!(printed.contains(&text.replace(' ', "")), "{text} is not in {printed}");
        }
        assert!(!html.contains("<b>") && !printed.contains('\u{FFFD}'), "{printed}");
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replacement_keeps_its_buyer_and_a_tax_id_may_be_grouped() {
    let (app, hotel) = open(None).await;
    let text = json!({"th": "ก", "en": "A"});
    let seller =
        json!({"name": text, "address": text, "tax_id": "0 8355 00000 00 7", "branch": "00000"});
    let named = put(&app, &format!("/v1/hotels/{}/seller", hotel.id), &seller).await.expect(200);
    assert_eq!(named.body["seller"]["tax_id"], "0835500000007");

    let (booking, desk) = (book(&app, &hotel, 1).await, app.partner("chain"));
    let body = json!({"buyer": {"name": "B", "address": "C", "tax_id": "0-1055-00000-00-3"}});
    let first = issue(&app.guest("ann"), &booking, &body).await.expect(201);
    let buyer = json!({"name": "B", "address": "C", "tax_id": "0105500000003", "branch": "00000"});
    assert_eq!(first.body["buyer"], buyer);
    void(&desk, &first, "wrong_seller").await.expect(200);
    let second = issue(&desk, &booking, &json!({})).await.expect(201);
    assert!(second.body["buyer"] == buyer && second.body["tax_invoice"] == true);
    void(&desk, &second, "wrong_buyer").await.expect(200);
    let third = issue(&desk, &booking, &company()).await.expect(201);
    assert_eq!(third.body["buyer"], company()["buyer"]);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_guest_gets_a_receipt_in_any_script_and_the_pdf_says_what_it_has_transliterated() {
    let (app, hotel) = open(None).await;
    let guest = app.guest("ann");
    let hold = guest.holds("k", &hotel.hold("2027-02-01", "2027-02-04", 1)).await;
    let name = "Иван 王伟";
    let mut body = order(&hold, "tok_ok");
    body["guest"]["name"] = json!(name);
    let booked = guest.post("/v1/bookings", "k", &body).await.expect(201);
    let booking = format!("/v1/bookings/{}", booked.id());
    let receipt = issue(&guest, &booking, &json!({})).await.expect(201);
    assert_eq!(receipt.body["buyer"]["name"], name);

    let path = format!("/v1/receipts/{}?lang=en", receipt.id());
    let html = guest.get(&format!("{path}&format=html")).await.expect(200);
    assert!(String::from_utf8_lossy(html.bytes()).contains(name));
    let pdf = read_pdf(guest.get(&format!("{path}&format=pdf")).await.expect(200).bytes());
    let printed = pdf["text"].as_str().unwrap();
    assert!(printed.contains("[Ivan][WangWei]") && printed.contains("transliterated"), "{printed}");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_long_receipt_continues_on_further_pages() {
    let app = TestNode::open().await;
    let (hotel, desk) = (app.hotel("Sea", (16, 1), |_| {}).await, app.partner("chain"));
    let mut hold = hotel.hold("2027-02-01", "2027-02-02", 1);
    let lines = hotel.kinds.iter().map(|kind| {
        json!({"room_type_id": kind.room_type, "rate_plan_id": kind.rate_plan, "quantity": 1, "adults": 2})
    });
    hold["lines"] = lines.collect();
    let booking = format!("/v1/bookings/{}", desk.books("k", &hold).await.id());
    let buyer = json!({"buyer": {"name": "W".repeat(200), "address": "ถนนริมทะเล".repeat(30)}});
    let receipt = issue(&desk, &booking, &buyer).await.expect(201);
    assert_eq!(parts(&receipt).iter().sum::<i64>(), 8_400_000);
    let pdf =
        read_pdf(desk.get(&format!("/v1/receipts/{}?format=pdf", receipt.id())).await.bytes());
    assert_eq!([&pdf["pages"], &pdf["outside"]], [2, 0]);
    for text in [&"W".repeat(200), &"ถนนริมทะเล".repeat(30), "Room15", "84,000.00", "(2/2)"]
    {
        assert!(pdf["text"].as_str().unwrap().contains(text), "{text} is not in {pdf}");
    }
    app.close().await;
}
