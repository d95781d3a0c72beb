//! A hotel's address, phone, e-mail and house rules: how they are set, and where guests read them.

use holdfast_api_types::limits::STREET_ADDRESS_GRAPHEMES_MAX;
use serde_json::{Value, json};

use crate::guest::cards::GUEST;
use crate::guest::mail::{open, says};
use crate::guest::test_node::{TestNode, hotel_body, merged};

const FIELDS: [&str; 4] = ["address", "phone", "email", "house_rules"];

fn contact() -> Value {
    json!({
        "address": {"th": "1 ถนนทวีวงศ์ ภูเก็ต", "en": "1 Thawiwong Road, Phuket"},
        "phone": "076 123 456", "email": "front@example.com",
        "house_rules": {"th": "ห้ามสูบบุหรี่", "en": "No smoking\nNo durian"},
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_contact_stays_if_it_is_left_out_and_goes_with_an_empty_text() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Sea", (1, 1), |body| *body = merged(body, &contact())).await;
    let (desk, path) = (app.partner("chain"), format!("/v1/hotels/{}", hotel.id));
    let plain = hotel_body("Sea");
    desk.post("/v1/hotels", "Sea", &plain).await.refuses(422, "idempotency.key_reused");
    let kept = desk.put(&path, &plain).await.expect(200).body;
    let page = app.nobody().get(&path).await.expect(200).body;
    for field in FIELDS {
        assert_eq!([&kept[field], &page[field]], [&contact()[field]; 2], "{field}");
    }
    let empty =
        json!({"address": {"th": "", "en": ""}, "phone": "", "email": "", "house_rules": {}});
    desk.put(&path, &merged(&plain, &empty)).await.expect(200);
    let page = app.nobody().get(&path).await.expect(200).body;
    assert!(FIELDS.iter().all(|field| page[field].is_null()), "{page}");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wrong_contact_is_refused_with_its_field() {
    let app = TestNode::open().await;
    let (desk, plain) = (app.partner("chain"), hotel_body("Sea"));
    let address = |length: usize| json!({"address": {"en": "a".repeat(length)}});
    let longest = merged(&plain, &address(STREET_ADDRESS_GRAPHEMES_MAX));
    let path = desk.post_once("/v1/hotels", &longest).await.expect(201).location();
    for (wrong, pointer, code) in [
        (address(STREET_ADDRESS_GRAPHEMES_MAX + 1), "/address/en", "text.too_long"),
        (json!({"phone": "call us"}), "/phone", "phone.invalid"),
        (json!({"email": "front@example,com"}), "/email", "email.invalid"),
        (
            json!({"house_rules": {"th": "a\u{202E}b"}}),
            "/house_rules/th",
            "text.forbidden_character",
        ),
    ] {
        let body = merged(&plain, &wrong);
        desk.post_once("/v1/hotels", &body).await.refuses(422, code);
        assert_eq!(desk.put(&path, &body).await.refuses(422, code).fields()[0].0, pointer);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_confirmation_and_its_calendar_file_say_how_to_reach_the_hotel() {
    let (app, mut smtp) = open().await;
    let hotel = app.hotel("Sea", (1, 1), |body| *body = merged(body, &contact())).await;
    let extras = json!({"booker_name": "Malee", "room_guests": ["Niran"], "arrival_time": "21:45"});
    let stay = hotel.hold("2027-01-20", "2027-01-21", 1);
    app.guest("ann").books_with(&stay, &extras).await.expect(201);
    let mail = smtp.mail(GUEST, 1).await;
    let both = ["Sea ไทย 1 ถนนทวีวงศ์ ภูเก็ต", "076 123 456", "front@example.com", "No durian"];
    says(&mail, &both);
    says(&mail, &["1 Thawiwong Road, Phuket", "Malee", "Room 1", "Niran · 1 × Room 0", "21:45"]);
    let unfolded = mail["calendar"][0][1].as_str().unwrap().replace('\r', "").replace("\n ", "");
    assert!(unfolded.contains("\nLOCATION:Sea\\, 1 Thawiwong Road\\, Phuket\n"), "{unfolded}");
    assert!(both.iter().all(|text| unfolded.contains(text)), "{unfolded}");
    app.close().await;
}
