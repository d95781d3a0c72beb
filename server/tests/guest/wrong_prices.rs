//! A price that is probably a mistake is warned about, however it is written, and can be taken back.

use holdfast_api_types::instant;
use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::api::pages::browser::{Browser, between};
use crate::api::test_server::key;
use crate::guest::tab::Tab;
use crate::guest::test_node::{Answer, Caller, Hotel, TestNode, merged};

const OWNER: &str = "owner@example.com";
/// 200 nights at 15 baht, of which the last 142 had no price.
const SLIP: &str = "Room Type,From,To,Rate\nRoom 0,2027-01-12,2027-07-30,15\n";

/// A hotel with two room types at 1,500 and 2,000 baht until 10 March.
struct Scene {
    app: TestNode,
    hotel: Hotel,
    partner: Caller,
    tab: Tab,
}

impl Scene {
    async fn open() -> Self {
        let mut app = Box::pin(TestNode::open_with_mail_files()).await;
        app.run_imports();
        let hotel = Box::pin(app.hotel("Sea", (2, 5), |_| {})).await;
        let partner = app.partner("chain");
        app.colleague(&partner, OWNER, "owner").await;
        let mut browser = Browser::with(app.client.clone());
        browser.enter("/login", OWNER).await;
        app.wait(1);
        Self { app, hotel, partner, tab: Tab { browser, page: String::new() } }
    }

    async fn write(&self, [from, to]: [&str; 2], values: Value) -> Answer {
        let kind = &self.hotel.kinds[0];
        let line = json!({
            "seq": 1, "room_type": kind.room_type, "rate_plan": kind.rate_plan,
            "from": format!("2027-{from}"), "to": format!("2027-{to}"),
        });
        let request = Request::post(format!("/v1/ari?source={}", key()))
            .bytes("application/x-ndjson", format!("{}\n", merged(&line, &values)));
        self.app.wait(1);
        let answer = self.partner.send(request).await;
        assert!(answer.has("\"status\":\"applied\""), "{answer:?}");
        answer
    }

    async fn import(&self, query: &str, file: &'static str) -> Answer {
        self.app.wait(1);
        let request =
            Request::post(format!("/v1/hotels/{}/inventory/import{query}", self.hotel.id));
        let job = self.partner.send(request.key(key()).bytes("text/csv", file)).await.location();
        until("the job ends", async || self.partner.get(&job).await.has("\"ended_at\":\"")).await;
        self.partner.get(&job).await
    }

    async fn export(&self) -> String {
        let answer = self.partner.get("/v1/ari?format=csv").await.expect(200);
        String::from_utf8_lossy(answer.bytes()).into_owned()
    }

    async fn book(&self, check_in: &str, check_out: &str) -> String {
        self.app.wait(1);
        self.app.guest(&key()).books("k", &self.hotel.hold(check_in, check_out, 1)).await.id()
    }

    /// The links to undo in the owner's mails, once one of them has `part`.
    async fn links(&self, part: &str) -> Vec<String> {
        let links = || {
            let mails = self.app.mails(OWNER);
            let words = mails.iter().filter_map(|it| it.split_once("http://demo.test/partner/"));
            let paths = words.map(|it| format!("/partner/{}", it.1.lines().next().unwrap()));
            paths.filter(|it| it.contains("/undo") || it.contains("/restore")).collect::<Vec<_>>()
        };
        until("the owner is told", async || links().iter().any(|it| it.contains(part))).await;
        links()
    }

    async fn visit(&mut self, path: &str) {
        self.tab.go(&format!("/partner/hotels/{}{path}", self.hotel.id)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_undone_import_leaves_later_edits_and_bookings_and_no_price_where_there_was_none() {
    for query in ["", "?all_or_none=true"] {
        let scene = Scene::open().await;
        for day in 11..=28 {
            for month in ["01", "02"] {
                let night = format!("{month}-{day}");
                scene.write([&night; 2].map(|it| &**it), json!({"price": 150_000 + day})).await;
            }
        }
        scene.book("2027-01-20", "2027-01-21").await;
        let before = scene.export().await;
        let job = scene.import(query, SLIP).await;
        assert_eq!(job.body["warnings"][0]["code"], "price.suspect", "{}", job.body);
        assert_eq!(scene.links(&job.id()).await.len(), 1);
        let cheap = scene.book("2027-01-20", "2027-01-22").await;
        let moved = format!("/v1/bookings/{}", scene.book("2027-01-25", "2027-01-26").await);
        let dates = json!({"check_in": "2027-01-11", "check_out": "2027-01-12"});
        scene.partner.patch(&moved, &dates).await.expect(200);
        scene.write(["03-01"; 2], json!({"price": 170_000})).await;
        scene.book("2027-03-01", "2027-03-02").await;

        let wrong = scene.export().await;
        let undo = format!("/v1/imports/{}/undo", job.id());
        scene.app.partner("rival").post_once(&undo, &json!({})).await.expect(404);
        let scopes = json!({"name": "Rates", "scopes": ["ari:write"]});
        let made = scene.partner.post_once("/v1/partner/api-keys", &scopes).await.expect(201);
        let seen =
            scene.app.bearer(made.text("key")).post_once(&undo, &json!({"dry_run": true})).await;
        assert!(!seen.expect(200).has(&cheap), "the key may not read bookings");
        for (dry_run, changes) in [(true, 199), (false, 199), (false, 0)] {
            let body = scene.partner.post_once(&undo, &json!({"dry_run": dry_run})).await.body;
            let counts = ["changes_total", "edited_since", "bookings_total"].map(|it| &body[it]);
            assert_eq!(json!(counts), json!([changes, 1, 1]), "{body}");
            assert_eq!(body["bookings"][0]["id"], cheap);
            assert_eq!(scene.export().await == wrong, dry_run);
        }
        assert!(scene.export().await.contains("170000"));
        scene.write(["03-01"; 2], json!({"price": 150_000})).await;
        assert_eq!(scene.export().await, before);
        let booking = scene.partner.get(&format!("/v1/bookings/{cheap}")).await;
        assert_eq!(booking.text("status"), "confirmed");
        scene.app.close().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_gives_every_field_back_and_withdraws_no_booking() {
    let scene = Scene::open().await;
    let values = |it: u8| {
        json!({
            "allotment": 2 + it, "overbook": it, "out_of_order": it, "price": 100_000 * u32::from(it),
            "occupancy_prices": [{"adults": 1, "price": 90_000 * u32::from(it)}],
            "min_stay_arrival": 1 + it, "max_stay_through": 9 + it, "min_advance": it,
            "closed_to_arrival": it == 1, "closed": it == 2, "release_days": it,
        })
    };
    scene.write(["02-01", "02-10"], values(1)).await;
    let before = scene.export().await;
    let moment = json!({"as_of": instant::utc(scene.app.state.now_ms())});
    scene.write(["02-05", "04-20"], values(2)).await;
    scene.write(["05-01"; 2], json!({"allotment": 1, "price": 1_500})).await;
    let booking = scene.book("2027-05-01", "2027-05-02").await;
    let closure = json!({"seq": 1, "hotel": scene.hotel.id, "from": "2027-02-02", "to": "2027-02-03", "closed": true});
    scene.app.ari("closure", &closure).await;

    let path = format!("/v1/hotels/{}/calendar/restore", scene.hotel.id);
    let body = scene.partner.post_once(&path, &moment).await.expect(200).body;
    assert_eq!(json!([body["bookings"][0]["id"], body["overbooked_nights"]]), json!([booking, 1]));
    assert_eq!(scene.export().await, before);
    scene.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stream_warns_and_its_one_mail_leads_back_to_the_prices_before() {
    let mut scene = Scene::open().await;
    assert!(!scene.write(["01-20"; 2], json!({"price": 120_000})).await.has("warnings"));
    let before = scene.export().await;
    for (night, price) in [("01-21", 1_500), ("06-01", 0), ("07-01", 1_500)] {
        assert!(scene.write([night; 2], json!({"price": price})).await.has("price.suspect"));
    }
    scene.import("", SLIP).await;
    let mut links = scene.links("/undo").await;
    links.sort();
    assert_eq!(links.len(), 2, "{links:?}");
    scene.tab.go(&links[0]).await;
    // The page has not shown this change, so it shows a new dry run.
    scene.write(["01-11"; 2], json!({"allotment": 0})).await;
    scene.tab.send("Values that would change", &[]).await;
    assert_ne!(scene.export().await, before);
    scene.tab.send("Values that would change", &[]).await;
    assert_eq!(scene.export().await, before);
    scene.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stream_of_text_warns_of_the_remarks_and_footers_that_it_cannot_ask_about() {
    let scene = Scene::open().await;
    let file = "Room Type,From,To,Rate,Notes\nRoom 0,2027-02-01,2027-02-28,1900,extra bed 600\nper person\n";
    let request = Request::post(format!("/v1/ari?hotel={}", scene.hotel.id));
    let answer = scene.partner.send(request.bytes("text/csv", file)).await;
    assert!(answer.has("`extra bed 600`") && answer.has("`per person`"), "{answer:?}");
    scene.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_price_with_a_sign_changes_several_plans_and_the_history_says_who_typed_it() {
    let mut scene = Scene::open().await;
    for (typed, prices) in [("+500", ["200000", "250000"]), ("+20%", ["240000", "300000"])] {
        scene.app.wait(1);
        scene.visit("/calendar").await;
        let night = "2027-01-20";
        let fields = [("rows", "p0 p1"), ("/from", night), ("/to", night), ("/price", typed)];
        scene.tab.send("id=\"range\"", &fields).await;
        let export = scene.export().await;
        let changed: Vec<_> = export.lines().filter(|it| it.contains(night)).collect();
        assert!((0..2).all(|plan| changed[plan].contains(prices[plan])), "{export}");
    }
    scene.visit("/calendar/history").await;
    scene.tab.sees(&["2,400"]);
    assert!(between(&scene.tab.page, "id=\"authors\"", "</table>").contains(OWNER));
    scene.tab.page = scene.tab.page.replace("&amp;", "&");
    scene.tab.follow("Show the calendar before it").await;
    scene.tab.sees(&["2,500"]);
    scene.tab.lacks(&["2,400"]);
    scene.app.close().await;
}
