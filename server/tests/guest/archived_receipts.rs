//! The documents of an archived booking leave memory, and clients notice nothing.

use holdfast_marketplace::registry::Table;
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::guest::archive::wait_until_archived;
use crate::guest::credit_notes::{document, documents, paying, refund};
use crate::guest::people::PASSWORD;
use crate::guest::receipts::{company, issue, key, open_in, void};
use crate::guest::test_node::{Answer, Caller, Hotel, TestNode};

const DAY_S: u64 = 86_400;
/// After these days, the early stay is archived and the late one is not.
const DAYS: u64 = 36;
const EARLY: [&str; 2] = ["2027-01-12", "2027-01-13"];
const LATE: [&str; 2] = ["2027-03-01", "2027-03-02"];

/// The path of a booking whose payment is captured, and its receipt.
async fn with_receipt(guest: &Caller, hotel: &Hotel, stay: [&str; 2]) -> (String, Answer) {
    let booked = guest.books(&key(), &hotel.hold(stay[0], stay[1], 1)).await;
    let booking = format!("/v1/bookings/{}", booked.id());
    until("it is paid", async || guest.get(&booking).await.body["payment"]["status"] == "captured")
        .await;
    let receipt = issue(guest, &booking, &company()).await.expect(201);
    (booking, receipt)
}

/// Waits until all documents are on disk, except the single receipts of `left` bookings.
async fn wait_until_moved(app: &TestNode, left: usize) {
    let reader = app.state.reader();
    let tables = [Table::Receipts, Table::ReceiptLists, Table::ReceiptSupplements];
    until("the documents have left memory", async || {
        tables.map(|table| reader.registry().count(table as u8)) == [left, left, 0]
            && reader.leaving_records().is_empty()
    })
    .await;
}

async fn archive(app: &TestNode, receipt: &Answer, left: usize) {
    wait_until_archived(app, DAYS * 24, receipt.text("booking_id")).await;
    wait_until_moved(app, left).await;
}

/// The hotel's list after a number, read in pages of one.
async fn paged(app: &TestNode, hotel: &Hotel, after_number: usize) -> Vec<Value> {
    let first = format!("/v1/hotels/{}/receipts?limit=1&after_number={after_number}", hotel.id);
    let mut next = Some(first.clone());
    let mut all = Vec::new();
    while let Some(path) = next {
        let page = app.partner("chain").get(&path).await.expect(200).body;
        all.extend_from_slice(page["items"].as_array().unwrap());
        next = page["next_cursor"].as_str().map(|cursor| format!("{first}&cursor={cursor}"));
    }
    all
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn archived_documents_are_read_unchanged_until_they_expire() {
    let (app, hotel) = open_in(paying().await, None).await;
    let guest = app.guest("ann");
    let (booking, receipt) = with_receipt(&guest, &hotel, EARLY).await;
    refund(&app.partner("chain"), &booking, 7_000).await;
    let note = document(&guest, &booking, 2).await;
    let mut all = vec![receipt.body.clone(), note.body];
    for stay in [LATE, EARLY, LATE] {
        all.push(with_receipt(&guest, &hotel, stay).await.1.body);
    }
    let exported = guest.get("/v1/me/export").await.expect(200).body["receipts"].clone();
    assert_eq!(exported.as_array().unwrap().len(), 5);

    archive(&app, &receipt, 2).await;
    let guest = app.guest("ann");
    let path = receipt.location();
    assert_eq!(guest.get(&path).await.expect(200).body, receipt.body);
    app.guest("bob").get(&path).await.refuses(404, "receipt.not_found");
    assert_eq!(documents(&guest, &booking).await, &all[..2]);
    assert_eq!(guest.get("/v1/me/export").await.expect(200).body["receipts"], exported);
    issue(&guest, &booking, &json!({})).await.refuses(409, "receipt.nothing_new");
    for _ in 0..2 {
        all.push(with_receipt(&guest, &hotel, LATE).await.1.body);
    }
    for after_number in [0, 3, 7] {
        assert_eq!(paged(&app, &hotel, after_number).await, &all[after_number..]);
    }

    app.wait((1_999 - DAYS) * DAY_S);
    assert_eq!(paged(&app, &hotel, 0).await, all);
    app.wait(DAY_S);
    app.guest("ann").get(&path).await.refuses(404, "receipt.not_found");
    assert!(documents(&app.guest("ann"), &booking).await.is_empty());
    assert_eq!(paged(&app, &hotel, 0).await, &all[5..]);
    app.wait((DAYS + 1) * DAY_S);
    assert!(paged(&app, &hotel, 0).await.is_empty());
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn archived_documents_are_voided_replaced_and_archived_again() {
    let (app, hotel) = open_in(paying().await, None).await;
    let (booking, receipt) = with_receipt(&app.guest("ann"), &hotel, EARLY).await;
    refund(&app.partner("chain"), &booking, 7_000).await;
    let note = document(&app.guest("ann"), &booking, 2).await;
    archive(&app, &receipt, 0).await;

    let desk = app.partner("chain");
    void(&desk, &note, "issued_in_error").await.expect(200);
    assert_eq!(document(&desk, &booking, 3).await.body["total"], note.body["total"]);
    wait_until_moved(&app, 0).await;
    let voided = void(&desk, &receipt, "wrong_seller").await.expect(200);
    wait_until_moved(&app, 0).await;
    assert_eq!(desk.get(&receipt.location()).await.body, voided.body);
    let next = issue(&desk, &booking, &json!({})).await.expect(201);
    assert!(next.body["replaces"] == json!([1]) && next.body["buyer"] == company()["buyer"]);
    wait_until_moved(&app, 0).await;

    issue(&desk, &booking, &json!({})).await.refuses(409, "receipt.nothing_new");
    let all = documents(&desk, &booking).await;
    let states: Value =
        all.iter().map(|it| json!([it["status"], it["voided"]["replaced_by"]])).collect();
    assert_eq!(states, json!([["voided", 4], ["voided", 3], ["voided", null], ["issued", null]]));
    assert_eq!(all[3], next.body);
    assert_eq!(paged(&app, &hotel, 0).await, all);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_erasure_takes_the_buyer_from_an_archived_receipt() {
    // The address under which the tests book.
    const EMAIL: &str = "somchai@example.com";
    let (app, hotel) = open_in(paying().await, None).await;
    let guest = app.register(EMAIL).await.caller;
    app.verify(EMAIL).await;
    let (_, mut receipt) = with_receipt(&guest, &hotel, EARLY).await;
    archive(&app, &receipt, 0).await;

    app.device(app.sign_in(EMAIL, PASSWORD).await).caller.delete("/v1/me").await.expect(204);
    assert_eq!(receipt.body["buyer"].take(), company()["buyer"]);
    assert_eq!(app.admin().get(&receipt.location()).await.expect(200).body, receipt.body);
    app.close().await;
}
