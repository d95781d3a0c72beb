//! Sales in a cluster: a flash sale through the followers, and a booking that outlives its leader.

use futures_util::future::join_all;
use holdfast_server::client::{Client, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use serde_json::{Value, json};

use crate::api::watched::commands;

/// The first night of the booked stay, and that of the flash sale. Both last two nights.
const STAY_NIGHT: usize = 2;
const SALE_NIGHT: usize = 4;
const REQUESTS: usize = 96;

/// The followers sell every room once, and refuse most requests without the log.
pub async fn flash_sale_through_followers(nodes: &Nodes, leader: u64, hotel: &Hotel) {
    let followers = nodes.up.keys().filter(|node| **node != leader);
    let clients: Vec<Client> = followers.map(|node| nodes.client(*node, "partner")).collect();
    let stay = hotel.stay(SALE_NIGHT);
    let hold = |number: usize| Request::post("/v1/holds").key(format!("sale-{number}")).json(&stay);
    let requests: Vec<Request> = (0..REQUESTS).map(hold).collect();

    let before = commands(&nodes.data(leader)).await;
    let calls = clients.iter().cycle().zip(&requests);
    let settled = join_all(calls.map(|(client, request)| client.settle(request))).await;
    let written = commands(&nodes.data(leader)).await - before;

    let replies = settled.into_iter().map(|settled| settled.unwrap().reply);
    let (held, refused): (Vec<_>, Vec<_>) = replies.partition(|reply| reply.status == 201);
    assert_eq!(held.len(), hotel.room_types[0].rooms as usize);
    assert!(refused.iter().all(|reply| reply.code() == "inventory.insufficient"), "{refused:?}");
    // The margin is for the last room, which both followers ask for, and for the log's own ticks.
    assert!(written <= held.len() + 30, "{written} commands");
}

/// Leaves a booking between its two entries: the provider's first answer to each node is lost.
pub async fn begin_booking(client: &Client, hotel: &Hotel) {
    let request = booking(hotel);
    let is_unknown = async || client.send(&request).await.unwrap().code() == "payment.unknown";
    until("the payment has begun", is_unknown).await;
    assert_eq!(held_and_sold(client, hotel).await, [1, 0]);
}

/// The same request to another node books the room that the first one has held.
pub async fn finish_booking(client: &Client, hotel: &Hotel) {
    client.settle(&booking(hotel)).await.unwrap().reply.ok::<Value>().unwrap();
    assert_eq!(held_and_sold(client, hotel).await, [0, 1]);
}

fn booking(hotel: &Hotel) -> Request {
    Request::post("/v1/bookings").key("stay").json(&json!({
        "stay": hotel.stay(STAY_NIGHT),
        "guest": {"name": "Test Guest", "email": "guest@test.invalid"},
        "payment": {"method": "mock", "token": "tok_lost"},
    }))
}

async fn held_and_sold(client: &Client, hotel: &Hotel) -> [u32; 2] {
    let cells = hotel.inventory(client).await;
    let cell = &cells[&(0, STAY_NIGHT)];
    [cell.held, cell.sold]
}
