//! The requests of `cases` about payments.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use holdfast_server::client::Request;
use http::Method;
use serde_json::json;

use crate::api::photos::files::jpeg;
use crate::writes::cases::{Case, unknown};
use crate::writes::test_cluster::Who;
use crate::writes::world::{World, booking_body, partner};

pub async fn of_payments(world: &World<'_>, operation: &str, guest: &Who) -> Case {
    let owner = partner();
    if operation == "PUT /v1/hotels/{id}/payment-settings" {
        let path = format!("/v1/hotels/{}/payment-settings", world.draft_hotel().await);
        let etag = world.etag(&owner, &path).await;
        let case = Case::new(operation, &owner, path, 200);
        return case.matching(etag).says(json!({"balance_days": 7}));
    }
    let night = world.nights();
    let hold = world.hold(guest, night).await;
    let mut order = booking_body(&hold, "Somchai");
    order["payment"] = json!({"method": "promptpay"});
    let id = world.posts(guest, "/v1/bookings", &order).await.field("id").unwrap();
    if operation == "DELETE /v1/holds/{id}/payment" {
        return Case::new(operation, guest, format!("/v1/holds/{hold}/payment"), 200);
    }
    let (booking, action) = (format!("/v1/bookings/{id}"), operation.rsplit('/').next().unwrap());
    // Step 0 is the transfer that the hotel confirms.
    let path = operation.trim_start_matches("POST ").replace("{id}", &id).replace("{n}", "0");
    let case = Case::new(operation, &owner, path, 200);
    let slip = |side| json!({"slip": STANDARD.encode(jpeg(side, side))});
    match action {
        "confirm" => return case.says(json!({})),
        "claim" => {
            let case = Case::new(operation, guest, format!("{booking}/payment/claim"), 200);
            return case.says(slip(8)).or(slip(9));
        }
        "reject" => {
            world.posts(guest, &format!("{booking}/payment/claim"), &slip(8)).await;
            return case.says(json!({}));
        }
        _ => {}
    }
    world.posts(&owner, &format!("{booking}/payment/confirm"), &json!({})).await;
    let opens = match action {
        "reverse" => return case.says(json!({})).or(json!({"reason": "It never came."})),
        "refunds" => return case.says(json!({"amount": 100})).or(json!({"amount": 200})),
        "received" | "write-off" => {
            let longer = json!({"check_out": world.night(night + 3)});
            Request::new(Method::PATCH, &booking).if_match("*").json(&longer)
        }
        "refunded" => Request::delete(&booking),
        _ => unknown(operation),
    };
    world.does(guest, opens).await;
    let amount = |satang| json!({"amount": {"amount": satang, "currency": "THB"}});
    case.says(amount(100)).or(amount(200))
}
