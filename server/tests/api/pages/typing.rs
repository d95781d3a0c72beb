//! Forms take dates and numbers as people type them.

use holdfast_server::client::Request;
use serde_json::{Value, json};

use super::browser::Browser;
use super::sessions::{EMAIL, api, as_operator};
use crate::api::test_server::{TestServer, shown};

fn search(fields: &[(&str, &str)]) -> String {
    let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
    format!("/search?typed=1&destination=prv_83&{query}")
}

#[tokio::test]
async fn dates_and_numbers_are_read_as_typed_unless_they_have_two_readings() {
    let app = TestServer::open().await;
    let mut browser = Browser::of(&app);
    let fields = [
        ("check_in", "2 เม.ย. 2570"),
        ("check_out", "2570-04-05"),
        ("adults", "๓"),
        ("price_from", "฿1,500"),
        ("price_to", "2.500,50"),
    ];
    let reply = browser.get(&search(&fields)).await;
    let tidy = reply.header("location").unwrap_or_else(|| panic!("{}", shown(&reply)));
    for wanted in
        ["check_in=2027-04-02&check_out=2027-04-05&adults=3", "min_price=150000&max_price=250050"]
    {
        assert!(tidy.contains(wanted), "{tidy}");
    }
    for (field, wanted) in [
        (("check_in", "2/4/2570"), "two ways"),
        (("price_to", "$50"), "another currency"),
        (("price_to", "1,50,0"), "without commas"),
    ] {
        let page = shown(&browser.get(&search(&[field])).await);
        assert!(page.contains(wanted), "{page}");
    }

    browser.enter("/register", EMAIL).await;
    let (_, user) = api(&app).await;
    let role = Request::put(format!("/v1/ops/users/{user}/role"));
    as_operator(&app, role.json(&json!({"role": "admin"}))).await;
    browser.enter("/login", EMAIL).await;
    let fields = [
        ("version", "0"),
        ("/date", "13/4/2563"),
        ("/source", "Bank"),
        ("/base", "eur"),
        ("/new/0/currency", "idr"),
        ("/new/0/rate", "20.275,17"),
    ];
    let reply = browser.submit("/admin/fx", &fields).await;
    assert_eq!(reply.status, 303, "{}", shown(&reply));
    let stored: Value = app.admin().get("/v1/admin/fx").await.unwrap().ok().unwrap();
    assert_eq!([&stored["date"], &stored["rates"][0]["rate"]], ["2020-04-13", "20275.17"]);
    app.server.shutdown().await;
}
