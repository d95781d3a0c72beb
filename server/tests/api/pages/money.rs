//! The forms that decide who pays or correct a ledger, and what the guest then reads.

use holdfast_server::client::{Client, Reply, Request};
use holdfast_testkit::hotel::{Hotel, settled};
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use super::browser::{Browser, between};
use super::sessions::{EMAIL, api, as_operator};
use crate::api::test_server::{TestServer, shown};

/// A booking that cannot be cancelled for free, and a browser of its guest, who is an admin too.
struct Stay {
    app: TestServer,
    browser: Browser,
    partner: Client,
    hotel: Hotel,
    id: String,
}

impl Stay {
    /// `deposit_bp` of its total are paid by card.
    async fn book(deposit_bp: u32) -> Self {
        let app = TestServer::open().await;
        let partner = app.partner("chain");
        let hotel = Hotel::open(&partner, &app.admin(), &[1], 10).await;
        let plan = json!({
            "name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": true,
            "deposit": {"percent_bp": deposit_bp},
            "cancellation": [
                {"until_days": 1, "until_time": "18:00", "penalty": {"percent_bp": 10_000}},
            ],
        });
        let path = format!("/v1/rate-plans/{}", hotel.room_types[0].rate_plan);
        let replaced = partner.send(&Request::put(path).json(&plan).if_match("*")).await;
        replaced.unwrap().ok::<Value>().unwrap();

        let mut browser = Browser::of(&app);
        browser.enter("/register", EMAIL).await;
        let (guest, user) = api(&app).await;
        let id = hotel.book(&guest, "stay", 5).await;
        let role = Request::put(format!("/v1/ops/users/{user}/role"));
        as_operator(&app, role.json(&json!({"role": "admin"}))).await;
        browser.enter("/login", EMAIL).await;
        Self { app, browser, partner, hotel, id }
    }

    async fn stored(&self) -> Value {
        settled(&self.partner, &self.id).await;
        self.partner.get(format!("/v1/bookings/{}", self.id)).await.unwrap().ok().unwrap()
    }

    fn portal(&self) -> String {
        format!("/partner/hotels/{}/bookings/{}", self.hotel.id, self.id)
    }

    fn own(&self) -> String {
        format!("/bookings/{}", self.id)
    }

    async fn page(&mut self, path: String) -> String {
        let reply = self.browser.get(&path).await;
        assert_eq!(reply.status, 200, "{}", shown(&reply));
        shown(&reply)
    }

    /// Posts a form of the hotel's booking page.
    async fn act(&mut self, step: &str, fields: &[(&str, &str)]) -> Reply {
        let action = format!("/partner/bookings/{}/{step}", self.id);
        let page = self.portal();
        let version = self.stored().await["version"].to_string();
        let mut all = vec![("_page", page.as_str()), ("version", version.as_str())];
        all.extend_from_slice(fields);
        self.browser.submit(&action, &all).await
    }
}

#[track_caller]
fn assert_refused(reply: &Reply, text: &str) {
    assert_eq!(reply.status, 422, "{}", shown(reply));
    assert!(shown(reply).contains(text), "no {text} in {}", shown(reply));
}

#[tokio::test]
async fn the_portal_asks_who_cancels_and_the_guest_reads_who_did_and_why() {
    let mut stay = Stay::book(1_000).await;
    let page = stay.page(stay.portal()).await;
    let choices = between(&page, "Who wants to cancel?", "</fieldset>");
    assert_eq!(choices.matches("type=\"radio\"").count(), 3, "{choices}");
    assert!(!choices.contains("checked"), "{choices}");

    assert_refused(&stay.act("cancel", &[]).await, "Choose who wants to cancel.");
    let stale = [("/initiated_by", "guest"), ("expected_fee", "1")];
    assert_refused(&stay.act("cancel", &stale).await, "The fee has changed.");
    let raised = [("/initiated_by", "hotel"), ("/fee", "1")];
    assert_refused(&stay.act("cancel", &raised).await, "A fee can only be lowered");
    assert_eq!(stay.stored().await["status"], "confirmed");

    let fields = [("/initiated_by", "hotel"), ("/reason", "A <b>flood</b>")];
    assert_eq!(stay.act("cancel", &fields).await.status, 303);
    let booking = stay.stored().await;
    assert_eq!(booking["cancellation"]["fee"]["amount"], 0);
    assert_eq!(booking["payment"]["refunded"], booking["payment"]["amount"]);
    let page = stay.page(stay.own()).await;
    assert!(page.contains("Cancelled by the hotel.") && page.contains("flood"), "{page}");
    assert!(!page.contains("<b>flood"), "{page}");
    stay.app.server.shutdown().await;
}

#[tokio::test]
async fn staff_lower_the_fee_of_a_cancellation_that_the_guest_wants() {
    let mut stay = Stay::book(1_000).await;
    let fields = [("/initiated_by", "guest"), ("/fee", "100.50")];
    assert_eq!(stay.act("cancel", &fields).await.status, 303);
    let booking = stay.stored().await;
    assert_eq!(booking["cancellation"]["fee"]["amount"], 10_050);
    assert_eq!(booking["cancellation"]["initiated_by"], "guest");
    let page = stay.page(stay.portal()).await;
    let history = between(&page, "id=\"history\"", "</section>");
    assert!(history.contains("Asked for by: The guest"), "{history}");
    assert!(stay.page(stay.own()).await.contains("of the fee was waived."));
    stay.app.server.shutdown().await;
}

#[tokio::test]
async fn a_guest_cancels_only_for_the_fee_that_was_shown() {
    let mut stay = Stay::book(1_000).await;
    let action = format!("{}/cancel", stay.own());
    let page = stay.page(action.clone()).await;
    let fee = between(&page, "name=\"expected_fee\" value=\"", "\"");
    let version = between(&page, "name=\"version\" value=\"", "\"");
    let mut fields = [("_page", action.as_str()), ("version", version), ("expected_fee", "0")];
    assert_refused(&stay.browser.submit(&action, &fields).await, "The fee has changed.");
    fields[2].1 = fee;
    assert_eq!(stay.browser.submit(&action, &fields).await.status, 303);
    let booking = stay.stored().await;
    assert_eq!(booking["cancellation"]["fee"], booking["total"]);
    stay.app.server.shutdown().await;
}

#[tokio::test]
async fn staff_reverse_a_wrong_entry_refund_as_goodwill_and_write_off() {
    let mut stay = Stay::book(1_000).await;
    assert_eq!(stay.act("received", &[("/amount", "2,500")]).await.status, 303);
    assert!(stay.page(stay.portal()).await.contains("name=\"step\" value=\"1\""));
    assert_eq!(stay.act("reverse", &[("step", "0")]).await.status, 409, "the card's own payment");
    let wrong = [("step", "1"), ("/reason", "A typing error")];
    assert_eq!(stay.act("reverse", &wrong).await.status, 303);
    let too_much = [("/amount", "2,500")];
    assert_refused(&stay.act("goodwill", &too_much).await, "Enter an amount above zero");
    let noise = [("/amount", "50"), ("/reason", "Building works")];
    assert_eq!(stay.act("goodwill", &noise).await.status, 303);
    assert_eq!(stay.act("write-off", &[("/amount", "20")]).await.status, 303);

    let booking = stay.stored().await;
    let payment = &booking["payment"];
    assert_eq!(payment["captured"], payment["amount"]);
    assert_eq!(payment["refunded"]["amount"], 5_000);
    assert_eq!(payment["written_off"]["amount"], 2_000);
    for path in [stay.portal(), stay.own()] {
        let page = stay.page(path).await;
        for text in ["(reversed)", "A typing error", "Building works", "Written off"] {
            assert!(page.contains(text), "no {text} in {page}");
        }
    }
    let page = stay.page(stay.portal()).await;
    let history = between(&page, "id=\"history\"", "</section>");
    for text in ["Reversal", "2,500", "Reason: A typing error", "Goodwill", "Written off"] {
        assert!(history.contains(text), "no {text} in {history}");
    }
    stay.app.server.shutdown().await;
}

#[tokio::test]
async fn a_card_that_only_guarantees_a_stay_has_not_paid() {
    let mut stay = Stay::book(0).await;
    let page = stay.page(stay.portal()).await;
    assert!(page.contains("Payment method") && !page.contains("Paid with"), "{page}");
    stay.app.server.shutdown().await;
}

#[tokio::test]
async fn the_report_shows_a_fee_as_earned_and_not_as_room_revenue() {
    let mut stay = Stay::book(1_000).await;
    let fields = [("/initiated_by", "guest"), ("/fee", "100.50")];
    assert_eq!(stay.act("cancel", &fields).await.status, 303);
    assert_eq!(stay.stored().await["status"], "cancelled");
    let night = stay.hotel.night(5);
    let path = format!("/partner/hotels/{}/reports?from={night}&to={night}", stay.hotel.id);
    let page = stay.page(path).await;
    let table = between(&page, "<table id=\"earnings\">", "</table>");
    for (line, has_fee) in [("Room revenue", false), ("Cancellation fees", true), ("Earned", true)]
    {
        assert_eq!(between(table, line, "</tr>").contains("100.50"), has_fee, "{line} in {table}");
    }
    stay.app.server.shutdown().await;
}

#[tokio::test]
async fn the_hotel_and_the_guest_find_a_receipt_and_its_credit_note_on_their_pages() {
    let mut stay = Stay::book(1_000).await;
    let path = format!("/v1/bookings/{}/receipts", stay.id);
    assert_eq!(stay.partner.post(path, "receipt", &json!({})).await.unwrap().status, 201);
    assert_eq!(stay.act("goodwill", &[("/amount", "50")]).await.status, 303);
    for path in [stay.portal(), stay.own()] {
        until("the credit note", async || {
            let page = stay.page(path.clone()).await;
            page.contains("Receipt no. 1") && page.contains("Credit note no. 2")
        })
        .await;
    }
    stay.app.server.shutdown().await;
}
