//! The pages of a booking's rooms and of the desk's exceptions. Forms are sent as the pages have them.

use serde_json::{Value, json};

use super::DAY_S;
use crate::api::pages::browser::{Browser, PASSWORD, between};
use crate::guest::receipts::name_seller;
use crate::guest::tab::Tab;
use crate::guest::test_node::{Caller, Hotel, TestNode};

const GUEST: &str = "ann@example.com";
const GUESTS_WISH: (&str, &str) = ("/initiated_by", "guest");

/// A hotel with two room types at 1,500 and 2,000 baht, and a guest with an account.
struct Scene {
    app: TestNode,
    hotel: Hotel,
    guest: Caller,
}

impl Scene {
    async fn open(is_upgraded: bool) -> Self {
        let app = Box::pin(TestNode::open_for_browsers(is_upgraded)).await;
        let hotel = Box::pin(app.hotel("Sea", (2, 200), |_| {})).await;
        let guest = app.register(GUEST).await.caller;
        Self { app, hotel, guest }
    }

    async fn tab(&self, email: &str) -> Tab {
        let mut browser = Browser::with(self.app.client.clone());
        browser.enter("/login", email).await;
        Tab { browser, page: String::new() }
    }

    async fn colleague(&self, role: &str) -> Tab {
        let email = format!("{role}@example.com");
        let mut body = json!({"email": email, "role": role});
        if role != "staff" {
            body["hotels"] = json!([self.hotel.id]);
        }
        self.app.partner("chain").post_once("/v1/partner/invitations", &body).await.expect(201);
        let endpoint = format!("invitations/{}/accept", self.app.mailed(&email, "hfi_"));
        self.app.nobody().auth(&endpoint, json!({"password": PASSWORD})).await.expect(200);
        self.tab(&email).await
    }

    /// Books two rooms until 14 January; returns the path of the guest's page.
    async fn book(&self, check_in: &str) -> String {
        let stay = self.hotel.hold(check_in, "2027-01-14", 2);
        let booked = self.guest.books_with(&stay, &json!({"room_guests": ["Anong", "Boon"]})).await;
        format!("/bookings/{}", booked.expect(201).id())
    }

    fn portal(&self, path: &str) -> String {
        format!("/partner/hotels/{}{path}", self.hotel.id)
    }

    async fn read(&self, path: &str) -> Value {
        self.app.partner("chain").get(&format!("/v1{path}")).await.expect(200).body
    }

    async fn only_booking(&self) -> Value {
        self.read(&format!("/hotels/{}/bookings", self.hotel.id)).await["items"][0].clone()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guest_cancels_one_room_for_the_fee_that_was_shown_and_the_other_keeps_its_name() {
    let scene = Scene::open(true).await;
    let path = scene.book("2027-01-13").await;
    let mut guest = scene.tab(GUEST).await;
    guest.go(&path).await;
    guest.follow("Cancel room 1").await;
    guest.sees(&["750", "Nothing has changed yet."]);
    guest.lacks(&["cancelling costs"]);
    assert!(between(&guest.page, "New total", "</dd>").contains("1,500"));
    assert!(between(&guest.page, "Fee for changes", "</dd>").contains("750"));
    guest.confirm(&[("expected_fee", "0")]).await;
    guest.sees(&["The fee has changed."]);
    guest.confirm(&[]).await;
    assert!(between(&guest.page, "id=\"room-1\"", "</article>").contains("750"));
    guest.lacks(&["Change room 1", "Cancel room 1"]);
    guest.sees(&["Besides that, the fee for changes"]);
    assert!(between(&guest.page, "cancelling costs", "</li>").contains("750"));
    guest.lacks(&["Cancellation fee"]);

    guest.follow("Change details or requests").await;
    guest.sees(&["Guest in room 2"]);
    guest.send("Save the details", &[]).await;
    guest.sees(&["Room 2 · Boon"]);
    guest.follow("Change room 2").await;
    guest.lacks(&["agreed_total", "override_restrictions", "initiated_by"]);
    guest.send("Save the name", &[("/guest_name", "Chai")]).await;
    guest.sees(&["Room 2 · Chai"]);
    guest.follow("Cancel room 2").await;
    guest.sees(&["Cancel this booking?"]);

    scene.app.wait(5 * DAY_S);
    guest.go(&path).await;
    guest.sees(&["Room 2 · Chai"]);
    guest.lacks(&["Change booking", "Change room", "Cancel room"]);
    scene.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_desk_moves_a_guest_in_house_and_untouched_forms_change_nothing() {
    let scene = Scene::open(true).await;
    let path = scene.book("2027-01-10").await;
    let suite = scene.hotel.kinds[1].rate_plan.clone();
    let mut desk = scene.colleague("staff").await;
    desk.go(&scene.portal(&path)).await;
    desk.send("/check-in", &[]).await;
    scene.app.wait(DAY_S);
    desk.follow("Change room 2").await;
    desk.lacks(&["name=\"/check_in\"", "A day later", " checked>", "value=\"2027-01-10\""]);
    desk.preview(&[("/rate_plan_id", &suite), ("/from", "2027-01-12")]).await;
    desk.lacks(&["id=\"preview\""]);
    desk.preview(&[("/initiated_by", "hotel")]).await;
    desk.sees(&["The price stays the same"]);
    desk.confirm(&[("/initiated_by", "")]).await;
    desk.sees(&["Choose whose wish it is."]);
    desk.confirm(&[]).await;
    for page in [path.as_str(), "/desk", "/lists?day=2027-01-13"] {
        desk.go(&scene.portal(page)).await;
        desk.sees(&["Room 1 (Tue 12 Jan – Thu 14 Jan)"]);
    }
    desk.lacks(&["(Sun 10 Jan – Tue 12 Jan)"]);
    desk.go(&scene.portal("/desk")).await;
    desk.sees(&["1 × Room 0, 1 × Room 0 (Sun 10 Jan – Tue 12 Jan) → Room 1"]);

    for link in ["Change room 2", "Change dates or rooms"] {
        desk.go(&scene.portal(&path)).await;
        desk.follow(link).await;
        desk.preview(&[GUESTS_WISH]).await;
        desk.sees(&["there is nothing to confirm"]);
    }
    assert_eq!(between(&desk.page, "Price of each night", "</dl>").matches("3,000").count(), 4);

    desk.preview(&[("/lines/0/rate_plan_id", &suite)]).await;
    let preview = desk.page.clone();
    for _click in 0..2 {
        desk.page.clone_from(&preview);
        desk.confirm(&[]).await;
        desk.sees(&["The booking is changed."]);
    }
    assert_eq!(scene.read(&path).await["total"]["amount"], 1_800_000);
    scene.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn today_follows_the_dates_of_each_room() {
    let scene = Scene::open(true).await;
    let path = scene.book("2027-01-10").await;
    let hotel = scene.app.partner("chain");
    let early = json!({"check_out": "2027-01-11"});
    hotel.patch(&format!("/v1{path}/rooms/1"), &early).await.expect(200);
    let late = json!({"check_in": "2027-01-12"});
    hotel.patch(&format!("/v1{path}/rooms/2"), &late).await.expect(200);
    let mut desk = scene.colleague("staff").await;
    desk.go(&scene.portal(&path)).await;
    desk.send("/check-in", &[]).await;
    desk.sees(&["3 nights", "cancel that room first"]);
    desk.lacks(&["/check-out"]);

    // At 10:00 on the 11th and the 12th, and at 01:00 and 06:00 on the 13th.
    for (hours, expected) in [
        (24, [false, true, false]),
        (24, [true, false, true]),
        (15, [true, false, true]),
        (5, [false, false, true]),
    ] {
        scene.app.wait(hours * 3_600);
        desk.go(&scene.portal("/desk")).await;
        let listed = ["arrivals", "departures", "in-house"].map(|id| {
            between(&desk.page, &format!("id=\"{id}\""), "</section>").contains("3 nights")
        });
        assert_eq!(listed, expected, "{}", desk.page);
        desk.lacks(&["/check-out"]);
    }
    scene.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn staff_sell_a_closed_night_at_an_agreed_price_and_limited_roles_get_less() {
    let scene = Scene::open(true).await;
    for kind in &scene.hotel.kinds {
        let line = json!({
            "seq": 2, "room_type": kind.room_type, "rate_plan": kind.rate_plan,
            "from": "2027-01-10", "to": "2027-01-11", "closed": true,
        });
        scene.app.ari(&kind.room_type, &line).await;
    }
    let overrides = ("/override_restrictions", "true");
    let plan = ("/lines/0/rate_plan_id", scene.hotel.kinds[0].rate_plan.as_str());
    let mut desk = scene.colleague("staff").await;
    desk.go(&scene.portal("/bookings/new")).await;
    desk.preview(&[plan, ("/lines/0/agreed_total", "1,200")]).await;
    desk.lacks(&["id=\"preview\""]);
    desk.preview(&[overrides]).await;
    desk.confirm(&[("/guest/name", "Dao")]).await;
    desk.lacks(&["Send the confirmation again"]);
    assert_eq!(scene.only_booking().await["total"]["amount"], 120_000);
    desk.follow("Change room 1").await;
    desk.preview(&[("/check_out", "2027-01-12"), overrides, GUESTS_WISH]).await;
    desk.sees(&["The agreed price does not apply"]);
    desk.preview(&[
        ("/check_out", "2027-01-12"),
        ("/agreed_total", "2,100"),
        overrides,
        GUESTS_WISH,
    ])
    .await;
    desk.lacks(&["The agreed price does not apply"]);
    desk.confirm(&[]).await;
    let booking = scene.only_booking().await;
    assert_eq!(booking["total"]["amount"], 210_000);

    let page = scene.portal(&format!("/bookings/{}", booking["id"].as_str().unwrap()));
    let mut clerk = scene.colleague("front_desk").await;
    clerk.go(&page).await;
    clerk.follow("Change dates or rooms").await;
    clerk.sees(&["override_restrictions", "your role cannot add"]);
    clerk.lacks(&["agreed_total", "Add room"]);
    let mut viewer = scene.colleague("viewer").await;
    viewer.go(&page).await;
    viewer.sees(&["The price was agreed"]);
    viewer.lacks(&["/partner/bookings/", "Cancel room"]);
    scene.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_desk_books_200_rooms_from_a_block_and_reads_them_in_pages() {
    let scene = Scene::open(true).await;
    let body = json!({
        "name": "Wedding", "from": "2027-01-20", "to": "2027-01-22", "status": "definite",
        "lines": [{"room_type_id": scene.hotel.kinds[1].room_type, "rooms": 200}],
    });
    let blocks = format!("/v1/hotels/{}/blocks", scene.hotel.id);
    let block = scene.app.partner("chain").post_once(&blocks, &body).await.expect(201).id();
    let mut desk = scene.colleague("staff").await;
    desk.go(&scene.portal(&format!("/blocks/{block}"))).await;
    desk.follow("Book from this block").await;
    desk.preview(&[("/lines/0/quantity", "200")]).await;
    desk.confirm(&[("/guest/name", "Dao")]).await;
    assert_eq!(scene.only_booking().await["block_id"], block);
    for _ in 0..7 {
        assert_eq!(desk.page.matches("id=\"room-").count(), 25);
        desk.follow("Next rooms").await;
    }
    desk.lacks(&["Next rooms"]);
    desk.follow("Cancel room 200").await;
    desk.preview(&[GUESTS_WISH]).await;
    desk.confirm(&[]).await;
    assert_eq!(scene.only_booking().await["lines"][0]["quantity"], 199);
    scene.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_desk_sends_a_confirmation_again_and_replaces_a_receipt_with_a_tax_invoice() {
    let scene = Scene::open(true).await;
    name_seller(&scene.app, &scene.hotel, "Seaside Ltd").await.expect(200);
    let path = scene.book("2027-01-13").await;
    let mut clerk = scene.colleague("front_desk").await;
    clerk.go(&scene.portal(&path)).await;
    clerk.send("id=\"resend\"", &[]).await;
    clerk.sees(&["The confirmation will be sent again."]);
    clerk.send("Issue the receipt", &[]).await;
    clerk.sees(&["Receipt no. 1"]);
    clerk.lacks(&["Issue the receipt"]);

    let receipts = format!("{path}/receipts");
    let mut desk = scene.colleague("staff").await;
    desk.go(&scene.portal(&path)).await;
    desk.send("/replace", &[("/buyer/address", "1 Silom Road"), ("/buyer/tax_id", "123")]).await;
    assert_eq!(scene.read(&receipts).await["items"][0]["status"], "issued");
    desk.send("/replace", &[("/buyer/tax_id", "0835500000007")]).await;
    desk.sees(&["Replace receipt no. 2", "Tax invoice"]);
    assert_eq!(scene.read(&receipts).await["items"][1]["replaces"], json!([1]));
    scene.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_plan_fixes_the_dates_and_its_guests_read_that() {
    const RULE: &str = "The dates can be moved only while cancelling is free.";
    let scene = Scene::open(true).await;
    let kind = &scene.hotel.kinds[0];
    let mut desk = scene.colleague("staff").await;
    desk.go(&scene.portal(&format!("/rooms/plans/{}", kind.room_type))).await;
    desk.sees(&["value=\"while_free\" selected"]);
    desk.go(&scene.portal(&format!("/rooms/plans/{}", kind.rate_plan))).await;
    desk.sees(&["value=\"always\" selected"]);
    desk.send("id=\"plan\"", &[("/date_changes", "while_free")]).await;

    let mut guest = scene.tab(GUEST).await;
    guest.go(&format!("/hotels/{}?check_in=2027-01-13&check_out=2027-01-14", scene.hotel.id)).await;
    guest.sees(&[RULE]);
    let path = scene.book("2027-01-13").await;
    guest.go(&path).await;
    guest.sees(&[RULE]);
    guest.follow("Change booking").await;
    guest.sees(&["only the hotel can move this stay"]);
    guest.lacks(&["A day later"]);
    scene.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn until_an_upgrade_is_complete_only_the_whole_booking_changes() {
    let scene = Scene::open(false).await;
    let stay = scene.hotel.hold("2027-01-20", "2027-01-22", 2);
    let id = scene.guest.books("stay", &stay).await.id();
    let mut guest = scene.tab(GUEST).await;
    guest.go(&format!("/bookings/{id}")).await;
    guest.lacks(&["Change room", "Cancel room"]);
    guest.follow("Change booking").await;
    guest.preview(&[("/lines/0/quantity", "1")]).await;
    guest.confirm(&[]).await;
    guest.sees(&["Your booking is changed."]);
    scene.app.close().await;
}
