//! Names with invisible characters or too many marks: every endpoint that takes a name refuses
//! them, with a code and the field.

use holdfast_server::client::Request;
use http::Method;
use serde_json::{Value, json};

use crate::api::test_server::{
    TestServer, hotel_body, key, problem, rate_plan_body, room_type_body,
};

#[tokio::test]
async fn names_with_invisible_characters_are_refused_at_every_endpoint() {
    let app = TestServer::open().await;
    let (partner, guest) = (app.partner("chain-a"), app.guest("g"));
    let hotel = app.hotel(&partner).await;
    let block = json!({
        "name": "Group", "from": "2027-03-01", "to": "2027-03-03",
        "status": "tentative", "lines": [{"room_type_id": hotel.room_type, "rooms": 1}],
    });
    let hold = json!({
        "hotel_id": hotel.id, "check_in": "2027-03-01", "check_out": "2027-03-03",
        "client_reference": "ref", "lines": [{
            "room_type_id": hotel.room_type, "rate_plan_id": hotel.rate_plan, "adults": 2,
        }],
    });
    let booking = json!({
        "hold_id": "hold_0", "guest": {"name": "Somchai", "email": "somchai@example.com"},
        "payment": {"method": "mock", "token": "tok_ok"}, "requests": "High floor",
    });
    let of_hotel = |path: &str| format!("/v1/hotels/{}/{path}", hotel.id);
    let of_type = format!("/v1/room-types/{}/rate-plans", hotel.room_type);
    for (client, method, path, body, pointers) in [
        (&partner, Method::POST, "/v1/hotels".into(), hotel_body(), &["/name/th", "/name/en"][..]),
        (&partner, Method::PUT, format!("/v1/hotels/{}", hotel.id), hotel_body(), &["/name/en"]),
        (&partner, Method::POST, of_hotel("room-types"), room_type_body(), &["/name/en"]),
        (&partner, Method::POST, of_type, rate_plan_body(), &["/name/th"]),
        (&partner, Method::POST, of_hotel("blocks"), block, &["/name"]),
        (&guest, Method::POST, "/v1/holds".into(), hold, &["/client_reference"]),
        (&guest, Method::POST, "/v1/bookings".into(), booking, &["/guest/name", "/requests"]),
    ] {
        for pointer in pointers {
            for (name, code) in [
                ("\u{200B}\u{3164}".to_owned(), "text.forbidden_character"),
                ("Grand\u{200B}Hotel".to_owned(), "text.forbidden_character"),
                ("Villa \u{E0067}\u{E007F}".to_owned(), "text.forbidden_character"),
                ("\u{301}".to_owned(), "text.invisible"),
                (format!("a{}", "\u{33D}".repeat(20)), "text.too_many_marks"),
            ] {
                let mut body: Value = body.clone();
                *body.pointer_mut(pointer).unwrap() = json!(name);
                let request =
                    Request::new(method.clone(), &path).key(key()).if_match("*").json(&body);
                let reply = client.send(&request).await.unwrap();
                let refused = problem(&reply, 422, code);
                assert_eq!(refused["errors"][0]["pointer"], *pointer, "{path}");
            }
        }
    }
    app.server.shutdown().await;
}
