//! A booking of a `stay` that is interrupted between its two rounds.

use holdfast_server::auth::Role;
use holdfast_server::client::Request;

use crate::writes::test_cluster::{TestCluster, Who};
use crate::writes::world::{World, booking_body};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stay_continues_with_its_hold_after_a_restart_between_its_rounds() {
    let mut app = TestCluster::alone().await;
    let guest = Who(Role::Guest, "ann".to_owned());
    let mut body = booking_body("", "Somchai");
    body.as_object_mut().unwrap().remove("hold_id");
    body["payment"]["token"] = "tok_lost".into();
    // There is one room, so a second hold would be refused.
    body["stay"] = {
        let world = World::open(&app, 1).await;
        world.hold_body(&world.single, world.nights(), 1)
    };
    let request = Request::post("/v1/bookings").key("stay").json(&body);
    assert_eq!(app.send(1, &guest, &request).await.code(), "payment.unknown");
    app.stop(1).await;
    app.start(1).await;
    // The provider of the new process loses its first answer too.
    assert_eq!(app.send(1, &guest, &request).await.code(), "payment.unknown");
    let booked = app.send(1, &guest, &request).await;
    let again = app.send(1, &guest, &request).await;
    assert_eq!([booked.status, again.status], [201, 201]);
    assert_eq!(again.header("idempotent-replayed"), Some("true"));
    assert_eq!(again.field("id"), booked.field("id"));
    app.close().await;
}
