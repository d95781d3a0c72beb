//! Credit notes: a booking's valid documents add up to the money that its hotel has.

use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::command::RecordStep;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_marketplace::Error;
use holdfast_marketplace::jobs::Runner;
use holdfast_marketplace::payments::by_hand::record;
use holdfast_marketplace::receipts::CreditNotes;
use holdfast_marketplace::receipts::limits::VOID_CREDIT_NOTES_MAX;
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::guest::receipts::{
    book, company, issue, key, name_seller, open, open_in, parts, read_pdf, void,
};
use crate::guest::test_node::{Answer, Caller, TestNode};

/// One room for three nights.
const TOTAL: i64 = 435_923;

pub async fn paying() -> TestNode {
    TestNode::open_paying(json!({"providers": ["mock"]}), json!({})).await
}

async fn post(desk: &Caller, path: &str, body: &Value) {
    let answer = desk.post(path, &key(), body).await;
    assert!(answer.status < 300, "{}", answer.body);
}

pub async fn refund(desk: &Caller, booking: &str, amount: i64) {
    post(desk, &format!("{booking}/refunds"), &json!({"amount": amount})).await;
}

async fn wait_for_payment(desk: &Caller, booking: &str, field: &str, amount: i64) {
    until(field, async || desk.get(booking).await.body["payment"][field]["amount"] == amount).await;
}

pub async fn documents(caller: &Caller, of: &str) -> Vec<Value> {
    let page = caller.get(&format!("{of}/receipts")).await.expect(200);
    page.body["items"].as_array().unwrap().clone()
}

/// Waits for the booking's document with this number, in a hotel without other bookings.
pub async fn document(caller: &Caller, booking: &str, number: usize) -> Answer {
    until("it is issued", async || documents(caller, booking).await.len() >= number).await;
    let all = documents(caller, booking).await;
    assert_eq!(all[number - 1]["number"], number);
    caller.get(&format!("/v1/receipts/{}", all[number - 1]["id"].as_str().unwrap())).await
}

/// The sum of an amount over the valid documents.
async fn stated(caller: &Caller, of: &str, pointer: &str) -> i64 {
    let all = documents(caller, of).await;
    let valid = all.iter().filter(|it| it["status"] == "issued");
    valid.map(|it| it.pointer(pointer).unwrap()["amount"].as_i64().unwrap()).sum()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn refunds_issue_credit_notes_that_name_the_tax_invoice_and_add_up_to_it() {
    let (app, hotel) = open_in(paying().await, None).await;
    name_seller(&app, &hotel, "Seaside Ltd").await.expect(200);
    let booking = book(&app, &hotel, 1).await;
    let guest = app.guest("ann");
    let desk = app.partner("chain");
    let invoice = issue(&guest, &booking, &company()).await.expect(201);
    name_seller(&app, &hotel, "Other Ltd").await.expect(200);

    refund(&desk, &booking, 100_000).await;
    let note = document(&guest, &booking, 2).await;
    assert!(note.body["kind"] == "credit_note" && note.body["tax_invoice"] == true);
    assert_eq!(parts(&note), [-84_962, -8_496, -6_542, 0]);
    let corrects = json!({
        "id": invoice.id(), "number": 1, "issued_at": invoice.body["issued_at"], "reason": "refund",
        "value_before": {"amount": 407_405, "currency": "THB"},
        "value_after": {"amount": 313_947, "currency": "THB"},
    });
    assert_eq!(note.body["corrects"], corrects);
    for party in ["buyer", "seller"] {
        assert_eq!(note.body[party], invoice.body[party]);
    }
    let pdf = guest.get(&format!("/v1/receipts/{}?format=pdf&lang=th", note.id())).await;
    let pdf = read_pdf(pdf.bytes());
    assert_eq!([&pdf["pages"], &pdf["outside"]], [1, 0]);
    for text in ["ใบลดหนี้", "000001", "000002", "4,074.05", "3,139.47", "934.58", "1,000.00"]
    {
        assert!(pdf["text"].as_str().unwrap().contains(text), "{text} is not in {pdf}");
    }

    desk.delete(&booking).await.expect(200);
    assert_eq!(document(&guest, &booking, 3).await.body["total"]["amount"], 100_000 - TOTAL);
    for part in ["/net", "/service_charge", "/vat", "/total"] {
        assert_eq!(stated(&desk, &format!("/v1/hotels/{}", hotel.id), part).await, 0);
    }
    assert_eq!(document(&guest, &booking, 1).await.body, invoice.body);
    issue(&desk, &booking, &json!({})).await.refuses(409, "receipt.nothing_new");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_void_receipt_takes_its_credit_notes_along_and_the_next_states_what_is_left() {
    let (app, hotel) = open_in(paying().await, None).await;
    let booking = book(&app, &hotel, 1).await;
    let desk = app.partner("chain");
    refund(&desk, &booking, 5_000).await;
    wait_for_payment(&desk, &booking, "refunded", 5_000).await;
    let receipt = issue(&desk, &booking, &json!({})).await.expect(201);
    assert!(receipt.body["total"]["amount"] == TOTAL - 5_000 && receipt.body["purpose"] == "stay");

    refund(&desk, &booking, 7_000).await;
    assert_eq!(document(&desk, &booking, 2).await.body["total"]["amount"], -7_000);
    void(&desk, &receipt, "wrong_buyer").await.expect(200);
    assert_eq!(document(&desk, &booking, 2).await.body["status"], "voided");
    let next = issue(&desk, &booking, &company()).await.expect(201);
    assert!(next.body["number"] == 3 && next.body["replaces"] == json!([1]));
    assert_eq!(stated(&desk, &booking, "/total").await, TOTAL - 12_000);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_credit_note_that_is_voided_alone_is_issued_again_up_to_a_limit() {
    let (app, hotel) = open_in(paying().await, None).await;
    let booking = book(&app, &hotel, 1).await;
    let desk = app.partner("chain");
    issue(&desk, &booking, &json!({})).await.expect(201);
    refund(&desk, &booking, 7_000).await;
    let mut note = document(&desk, &booking, 2).await;
    for number in 2..2 + VOID_CREDIT_NOTES_MAX {
        void(&desk, &note, "issued_in_error").await.expect(200);
        note = document(&desk, &booking, number + 1).await;
        assert_eq!(note.body["replaces"], json!([number]));
    }
    void(&desk, &note, "issued_in_error").await.refuses(409, "receipt.limit");
    assert_eq!(stated(&desk, &booking, "/total").await, TOTAL - 7_000);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn money_that_was_recorded_by_mistake_is_credited_when_it_is_reversed() {
    let (app, hotel) = open_in(paying().await, Some(json!({"fixed": 100_000}))).await;
    let booking = book(&app, &hotel, 1).await;
    let desk = app.partner("chain");
    wait_for_payment(&desk, &booking, "captured", 100_000).await;
    issue(&desk, &booking, &json!({})).await.expect(201);
    let received = json!({"amount": {"amount": 250_000, "currency": "THB"}});
    post(&desk, &format!("{booking}/payment/received"), &received).await;
    issue(&desk, &booking, &json!({})).await.expect(201);

    post(&desk, &format!("{booking}/payment/steps/1/reverse"), &json!({})).await;
    let note = document(&desk, &booking, 3).await.body;
    assert!(note["corrects"]["number"] == 2 && note["corrects"]["reason"] == "not_received");
    assert_eq!(stated(&desk, &booking, "/total").await, 100_000);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_leader_credits_a_chargeback_that_nobody_has_followed() {
    let (app, hotel) = open(None).await;
    let booking = book(&app, &hotel, 1).await;
    let desk = app.partner("chain");
    issue(&desk, &booking, &json!({})).await.expect(201);
    let core = &app.state.app;
    let id: BookingId = booking.trim_start_matches("/v1/bookings/").parse().unwrap();
    for (kind, amount) in [(Kind::Capture, TOTAL), (Kind::Dispute, 50_000)] {
        let recorded = core.transact(|transaction| {
            let step = Step::new(kind, State::Done, Amount(amount));
            record(transaction, RecordStep::next(&core.reader().booking(id).unwrap(), step));
            Ok::<_, Error>(())
        });
        recorded.await.unwrap();
    }
    assert_eq!(documents(&desk, &booking).await.len(), 1);

    let mut runner = Runner::new(core.node().clone());
    runner.spawn(CreditNotes::default().job(core.clone()));
    let note = document(&desk, &booking, 2).await.body;
    assert!(note["total"]["amount"] == -50_000 && note["corrects"]["reason"] == "chargeback");
    assert!(runner.stop().await);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_tax_invoice_in_dollars_shows_baht_and_its_credit_notes_keep_its_rate() {
    let app = paying().await;
    let hotel = app.hotel("Sea", (1, 5), |hotel| hotel["currency"] = json!("USD")).await;
    name_seller(&app, &hotel, "Seaside Ltd").await.expect(200);
    let booking = book(&app, &hotel, 1).await;
    let desk = app.partner("chain");
    issue(&desk, &booking, &company()).await.refuses(409, "receipt.no_rate");
    app.load_rates("Date, USD, THB, \n08 January 2027, 1.25, 40.5, \n").await.expect(200);
    let invoice = issue(&desk, &booking, &company()).await.expect(201);
    let baht = &invoice.body["in_baht"];
    assert_eq!(baht["fx"], json!({"rate": "32.4", "date": "2027-01-08", "source": "ECB"}));
    assert_eq!(baht["total"], json!({"amount": 14_580_000, "currency": "THB"}));
    let html = desk.get(&format!("/v1/receipts/{}?format=html&lang=en", invoice.id())).await;
    let html = String::from_utf8_lossy(html.bytes());
    assert!(html.contains("1 USD = 32.4 THB") && html.contains("145,800.00 THB"));

    app.load_rates("Date, USD, THB, \n09 January 2027, 1.25, 50, \n").await.expect(200);
    refund(&desk, &booking, 10_001).await;
    let note = document(&desk, &booking, 2).await.body;
    assert!(note["in_baht"]["fx"] == baht["fx"] && note["in_baht"]["total"]["amount"] == -324_032);
    desk.delete(&booking).await.expect(200);
    document(&desk, &booking, 3).await;
    for part in ["/in_baht/total", "/in_baht/vat"] {
        assert_eq!(stated(&desk, &booking, part).await, 0);
    }
    app.close().await;
}
