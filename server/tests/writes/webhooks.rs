//! The requests of `cases` about webhooks. These nodes send nothing.

use serde_json::{Value, json};

use crate::writes::cases::{Case, unknown};
use crate::writes::test_cluster::Who;
use crate::writes::world::{World, partner, unique};

fn body(kind: &str) -> Value {
    json!({"url": "https://pms.example/holdfast", "types": [kind]})
}

impl World<'_> {
    pub async fn webhook(&self) -> String {
        self.posts(&partner(), "/v1/webhooks", &body("booking.*")).await.field("id").unwrap()
    }
}

pub async fn of_webhooks(world: &World<'_>, operation: &str) -> Case {
    let (owner, id) = (partner(), world.webhook().await);
    let path = operation.split(' ').nth(1).unwrap().replace("{id}", &id);
    let own = |status| Case::new(operation, &owner, &path, status);
    let mut case = match operation.trim_start_matches("POST /v1/webhooks/{id}/") {
        "POST /v1/webhooks" => own(201).says(body("hold.*")).or(body("block.*")),
        "PATCH /v1/webhooks/{id}" => {
            own(200).matching(world.etag(&owner, &path).await).says(body("hold.*"))
        }
        "DELETE /v1/webhooks/{id}" => own(204),
        "rotate-secret" => own(200),
        "test" => own(202),
        "deliveries/{delivery}/redeliver" => {
            let test = world.posts(&owner, &format!("/v1/webhooks/{id}/test"), &json!({})).await;
            Case::new(
                operation,
                &owner,
                path.replace("{delivery}", &test.field("id").unwrap()),
                202,
            )
        }
        _ => unknown(operation),
    };
    case.other = Who(owner.0, unique("other"));
    case
}
