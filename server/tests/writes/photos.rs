//! The requests of `cases` about photos. None gets its file.

use serde_json::{Value, json};

use crate::writes::cases::{Case, unknown};
use crate::writes::world::{World, partner};

fn body(bytes: u64) -> Value {
    json!({"content_type": "image/jpeg", "bytes": bytes, "alt": {"en": "The pool"}})
}

impl World<'_> {
    pub async fn photo(&self, hotel: &str) -> String {
        let path = format!("/v1/hotels/{hotel}/photos");
        self.posts(&partner(), &path, &body(9)).await.field("id").unwrap()
    }
}

pub async fn of_photos(world: &World<'_>, operation: &str) -> Case {
    let (owner, hotel) = (partner(), world.draft_hotel().await);
    if operation == "POST /v1/hotels/{id}/photos" {
        let case = Case::new(operation, &owner, format!("/v1/hotels/{hotel}/photos"), 201);
        return case.says(body(9)).or(body(10));
    }
    let path = format!("/v1/photos/{}", world.photo(&hotel).await);
    match operation {
        "PATCH /v1/photos/{id}" => {
            let etag = world.etag(&owner, &path).await;
            Case::new(operation, &owner, path, 200).matching(etag).says(json!({"position": 0}))
        }
        "DELETE /v1/photos/{id}" => Case::new(operation, &owner, path, 204),
        _ => unknown(operation),
    }
}
