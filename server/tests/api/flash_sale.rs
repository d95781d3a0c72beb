//! Many requests for few rooms at the same moment.

use futures_util::future::join_all;
use serde_json::json;

use crate::api::test_server::{Dir, key, problem};
use crate::api::watched::{Watched, commands, hold};

const ROOMS: usize = 5;
const REQUESTS: usize = 128;

#[tokio::test]
async fn a_flash_sale_costs_about_as_many_commands_as_there_are_rooms() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let hotel = node.hotel(ROOMS as u32).await;
    let partner = node.client("partner");
    // Opens the connections, so that the holds arrive together.
    join_all((0..REQUESTS).map(|_| partner.get("/v1/holds/x"))).await;
    let requests: Vec<_> = (0..REQUESTS).map(|_| hold(&hotel, 1)).collect();

    let before = commands(&node.data).await;
    let replies = join_all(requests.iter().map(|request| partner.send(request))).await;
    let written = commands(&node.data).await - before;
    let (held, refused): (Vec<_>, Vec<_>) =
        replies.into_iter().map(Result::unwrap).partition(|reply| reply.status == 201);
    assert_eq!(held.len(), ROOMS);
    // The margin is for the log's own ticks and sweeps.
    assert!((ROOMS..=ROOMS + 20).contains(&written), "{written} commands");
    for reply in &refused {
        let told = problem(reply, 409, "inventory.insufficient");
        assert_eq!(told["nearest"][0]["check_in"], json!(hotel.night(2)));
    }

    // Refusals share their search for other stays only while nothing changes.
    let kind = &hotel.room_types[0];
    let the_rest = json!({
        "hotel_id": hotel.id, "check_in": hotel.night(2), "check_out": hotel.night(5),
        "lines": [{
            "room_type_id": kind.id, "rate_plan_id": kind.rate_plan, "quantity": ROOMS, "adults": 2,
        }],
    });
    assert_eq!(partner.post("/v1/holds", key(), &the_rest).await.unwrap().status, 201);
    let reply = partner.send(&hold(&hotel, 1)).await.unwrap();
    assert_eq!(problem(&reply, 409, "inventory.insufficient")["nearest"], json!([]));
}
