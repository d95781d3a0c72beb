//! Paying by card on the pages, with the double of Stripe in the place of its Checkout page.

use holdfast_server::client::{Reply, Request};
use holdfast_server::config::Config;
use holdfast_server::serve;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::stripe::Stripe;
use serde_json::{Value, json};

use super::browser::{Browser, PASSWORD, between};
use crate::api::test_server::{Dir, TestServer, config, key, shown};

const EMAIL: &str = "nok@example.com";

fn location(reply: &Reply) -> String {
    assert_eq!(reply.status, 303, "{}", shown(reply));
    reply.header("location").unwrap().to_owned()
}

/// Posts the form of a hold; returns Stripe's page, and the action that abandons the payment.
async fn go_to_stripe(browser: &mut Browser, fields: &[(&str, &str)]) -> (String, String) {
    let next = location(&browser.submit("/bookings", fields).await);
    let page = browser.get(&next).await;
    let url = page.header("refresh").unwrap().strip_prefix("0; url=").unwrap().to_owned();
    let text = shown(&page);
    assert!(text.contains(&format!("href=\"{url}\"")), "{text}");
    (url, format!("/bookings/{}", between(&text, "action=\"/bookings/", "\"")))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_guest_agrees_to_later_charges_pays_at_stripe_and_comes_back_to_the_booking() {
    let stripe = Stripe::start();
    let dir = Dir::new();
    let section = json!({"providers": ["stripe"], "stripe": stripe.section()});
    let section: holdfast_marketplace::payments::settings::File =
        serde_json::from_value(section).unwrap();
    let config = Config { payments: section.check().unwrap(), ..config(&dir) };
    let app = TestServer { server: serve::start(config, None).await.unwrap(), dir };
    let hotel = Hotel::open(&app.partner("chain"), &app.admin(), &[9], 9).await;
    let mut browser = Browser::of(&app);
    browser.enter("/register", EMAIL).await;
    let login =
        Request::post("/v1/auth/token").json(&json!({"email": EMAIL, "password": PASSWORD}));
    let tokens: Value = app.anyone().send(&login).await.unwrap().ok().unwrap();
    let guest = app.anyone().with_token(tokens["access_token"].as_str().unwrap()).unwrap();
    let hold = Request::post("/v1/holds").key(key()).json(&hotel.stay(0));
    let hold: Value = guest.send(&hold).await.unwrap().ok().unwrap();
    let hold = hold["id"].as_str().unwrap();
    let page = format!("/holds/{hold}");
    assert!(shown(&browser.get(&page).await).contains("I agree that my card is saved"));

    let fields = [
        ("/hold_id", hold),
        ("/guest/name", "Nok Sailom"),
        ("/guest/email", EMAIL),
        ("/payment/method", "stripe"),
        ("/payment/later_charges_agreed", "on"),
    ];
    assert_eq!(browser.submit("/bookings", &fields[..4]).await.status, 422);

    // The guest turns back at Stripe's page, and may pay in another way.
    let (_, abandon) = go_to_stripe(&mut browser, &fields).await;
    assert_eq!(browser.get(&page).await.header("refresh"), None);
    assert_eq!(location(&browser.submit(&abandon, &[]).await), page);
    assert_eq!(stripe.control("books", json!({})).await["pages"], 0);

    let (url, _) = go_to_stripe(&mut browser, &fields).await;
    let visited = stripe.control("visit", json!({"url": url})).await;
    assert_eq!(visited["return_url"], format!("http://{}{page}", app.server.http()));
    let booking = location(&browser.get(&page).await);
    assert!(shown(&browser.get(&booking).await).contains("Nok Sailom"));
    app.server.shutdown().await;
}
