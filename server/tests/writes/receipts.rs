//! The requests of `cases` about receipts.

use serde_json::json;

use crate::writes::cases::{Case, unknown};
use crate::writes::test_cluster::Who;
use crate::writes::world::{World, partner};

impl World<'_> {
    pub async fn receipt(&self, guest: &Who) -> String {
        let path = format!("/v1/bookings/{}/receipts", self.booking(guest, self.nights()).await);
        self.posts(guest, &path, &json!({})).await.field("id").unwrap()
    }
}

pub async fn of_receipts(world: &World<'_>, operation: &str, guest: &Who) -> Case {
    match operation {
        "POST /v1/bookings/{id}/receipts" => {
            let booking = world.booking(guest, world.nights()).await;
            let case = Case::new(operation, guest, format!("/v1/bookings/{booking}/receipts"), 201);
            case.says(json!({})).or(json!({"buyer": {"name": "Somsak"}}))
        }
        "POST /v1/receipts/{id}/void" => {
            let path = format!("/v1/receipts/{}/void", world.receipt(guest).await);
            let case = Case::new(operation, &partner(), path, 200);
            case.says(json!({"reason": "wrong_buyer"})).or(json!({"reason": "wrong_seller"}))
        }
        "PUT /v1/hotels/{id}/seller" => {
            let path = format!("/v1/hotels/{}/seller", world.draft_hotel().await);
            let (etag, text) = (world.etag(&partner(), &path).await, json!({"th": "ก", "en": "A"}));
            let body = json!({"name": text, "address": text, "tax_id": "0835500000007", "branch": "00000"});
            Case::new(operation, &partner(), path, 200).matching(etag).says(body)
        }
        _ => unknown(operation),
    }
}
