//! The import page without scripts: its questions, corrections, and the columns that it remembers.

use holdfast_server::client::{Client, Reply, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use super::browser::{Browser, between};
use super::sessions::{EMAIL, api};
use crate::api::test_server::{TestServer, key, shown};

const QUESTIONS: &str = "Questions about your file";

struct Portal {
    browser: Browser,
    partner: Client,
    /// The address of the import page.
    import: String,
}

impl Portal {
    async fn open(app: &TestServer) -> (Self, Hotel) {
        let mut browser = Browser::of(app);
        browser.enter("/register", EMAIL).await;
        let founder = api(app).await.0;
        let founded = founder.post("/v1/partner", key(), &json!({"name": "Inns"})).await.unwrap();
        let approve = format!("/v1/admin/partners/{}/approve", founded.field("id").unwrap());
        assert_eq!(app.admin().post(approve, key(), &json!({})).await.unwrap().status, 200);
        let partner = api(app).await.0;
        let hotel = Hotel::open(&partner, &app.admin(), &[5], 45).await;
        (Self { browser, partner, import: format!("/partner/hotels/{}/import", hotel.id) }, hotel)
    }

    async fn upload(&mut self, file: &str) -> String {
        let token = self.browser.token().await;
        let body = format!(
            "--cut\r\nContent-Disposition: form-data; name=\"_token\"\r\n\r\n{token}\r\n\
             --cut\r\nContent-Disposition: form-data; name=\"file\"; filename=\"rates\"\r\n\r\n\
             {file}\r\n--cut--\r\n"
        );
        let request = Request::post(format!("{}/upload", self.import));
        let reply =
            self.browser.send(request.bytes("multipart/form-data; boundary=cut", body)).await;
        self.ended(&reply).await
    }

    /// Posts a form of a dry run's `page`.
    async fn submit(&mut self, page: &str, action: &str, fields: &[(&str, &str)]) -> String {
        let hidden = ["file", "job", "seen"].into_iter().filter_map(|name| {
            let start = format!("name=\"{name}\" value=\"");
            page.contains(&start).then(|| (name, between(page, &start, "\"")))
        });
        let fields: Vec<_> = hidden.chain(fields.iter().copied()).collect();
        let reply = self.browser.submit(&format!("{}{action}", self.import), &fields).await;
        if reply.status == 422 { shown(&reply) } else { self.ended(&reply).await }
    }

    /// The page of the job that a reply leads to, in English, once the job has ended.
    async fn ended(&mut self, reply: &Reply) -> String {
        assert_eq!(reply.status, 303, "{}", shown(reply));
        let address = reply.header("location").unwrap();
        let mut page = String::new();
        until("the job has ended", async || {
            let request = Request::get(address).header(http::header::ACCEPT_LANGUAGE, "en");
            page = shown(&self.browser.send(request).await);
            !page.contains("id=\"running\"")
        })
        .await;
        page
    }
}

#[tokio::test]
async fn the_page_asks_once_for_a_column_and_every_time_for_the_order_of_dates() {
    let app = TestServer::open().await;
    let (mut portal, hotel) = Portal::open(&app).await;
    let has_two_readings = |night: &usize| {
        let date = hotel.night(*night);
        date.day() <= 12 && date.day() != date.month()
    };
    let night = (0..45).find(has_two_readings).unwrap();
    let file = |dates: &str, rooms: &str| {
        format!(
            "Room Type,Date,Bucket,Rate\nRoom 0,{},{rooms},99",
            hotel.night(night).strftime(dates)
        )
    };
    let allotment = async |partner: &Client| hotel.inventory(partner).await[&(0, night)].allotment;

    let page = portal.upload(&file("%d/%m/%Y", "8")).await;
    assert!(page.contains("What does the column C (Bucket) mean?"), "{page}");
    let answers = [("dates", "dmy"), ("column:Bucket", "allotment"), ("column:Rate", "ignore")];
    let page = portal.submit(&page, "/check", &answers).await;
    assert!(!page.contains(QUESTIONS) && page.contains("Changes 1 to 1 of 1"), "{page}");
    assert_eq!(allotment(&portal.partner).await, 5);
    assert!(portal.submit(&page, "", &[]).await.contains("The file is imported."));
    assert_eq!(allotment(&portal.partner).await, 8);

    let page = portal.upload(&file("%d/%m/%Y", "9")).await;
    assert!(page.contains(QUESTIONS) && !page.contains("What does the column"), "{page}");

    let faulty = file("%F", "9") + &format!("\nRoom 0,{},many,99", hotel.night(night + 1));
    for (fields, rooms) in [(&[][..], 8), (&[("good_rows", "true")][..], 9)] {
        let page = portal.upload(&faulty).await;
        portal.submit(&page, "", fields).await;
        assert_eq!(allotment(&portal.partner).await, rooms);
    }

    // A file from some days ago.
    let passed = hotel.first.saturating_sub(jiff::Span::new().days(5));
    let last = hotel.night(night);
    let stale =
        format!("Room Type,from,to,Rooms\nRoom 0,{passed},{passed},1\nRoom 0,{passed},{last},6");
    let page = portal.upload(&stale).await;
    assert!(portal.submit(&page, "", &[]).await.contains("The file is imported."));
    assert_eq!(allotment(&portal.partner).await, 6);

    // The columns do not return with a hotel that has changed hands.
    let buyer = app.partner("buyer");
    app.hotel(&buyer).await;
    for owner in [&buyer, &portal.partner] {
        let body = json!({"partner": owner.get("/v1/partner").await.unwrap().field("id")});
        let path = format!("/v1/admin/hotels/{}/transfer", hotel.id);
        app.admin().post(path, key(), &body).await.unwrap().ok::<Value>().unwrap();
    }
    assert!(portal.upload(&file("%F", "7")).await.contains("What does the column"));
    app.server.shutdown().await;
}

#[tokio::test]
async fn the_page_shows_the_sheet_and_asks_about_a_second_table_and_a_steep_drop() {
    let app = TestServer::open().await;
    let (mut portal, hotel) = Portal::open(&app).await;
    let table = |price| format!("Room Type,Date,Rate\nRoom 0,{},{price}\n", hotel.night(3));
    let page = portal.upload(&format!("{}\nExtra bed\n{}", table(15), table(600))).await;
    assert!(page.contains("name=\"column:Extra bed\""), "{page}");
    let page = portal.submit(&page, "/check", &[("column:Extra bed", "skip")]).await;
    assert!(between(&page, "id=\"sheet\"", "</table>").contains("Not used"), "{page}");
    assert!(page.contains("id=\"warnings\""), "{page}");
    for (fields, is_imported) in [(&[][..], false), (&[("anyway", "true")][..], true)] {
        portal.submit(&page, "", fields).await;
        let export = shown(&portal.partner.get("/v1/ari?format=csv").await.unwrap());
        assert_eq!(export.contains(",1500,"), is_imported, "{export}");
    }
    app.server.shutdown().await;
}
