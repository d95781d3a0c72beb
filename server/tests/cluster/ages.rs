//! The age of a node's state: replies report it, and a read can limit it.

use http::HeaderName;
use serde_json::Value;

use super::nodes::until;
use super::{Client, Hotel, Request, hold, three};
use holdfast_server::client::Reply;
use holdfast_server::clock;

/// Reads the inventory. `most` limits the age of the state in milliseconds.
async fn read(client: &Client, hotel: &Hotel, most: Option<u64>) -> Reply {
    let night = hotel.night(0);
    let path = format!("/v1/hotels/{}/inventory?from={night}&to={night}", hotel.id);
    let mut request = Request::get(path);
    if let Some(most) = most {
        let name = HeaderName::from_static("max-engine-age");
        request = request.header(name, most.to_string());
    }
    client.send(&request).await.unwrap()
}

fn held(reply: &Reply) -> u64 {
    let body: Value = reply.ok().unwrap();
    body["items"][0]["held"].as_u64().unwrap()
}

fn age_ms(reply: &Reply) -> Option<u128> {
    reply.header("engine-age").map(|age| age.parse().unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn a_nodes_state_is_never_older_than_reported_or_requested() {
    let mut nodes = three().await;
    let leader = nodes.leader().await;
    let writer = nodes.client(leader, "partner");
    let hotel = Hotel::open(&writer, &nodes.client(leader, "admin"), &[9], 5).await;
    let follower = nodes.follower().await;
    let reader = nodes.client(follower, "partner");
    for round in 1..=6 {
        // Freeze the follower while others write, so that it receives these entries only
        // afterwards.
        nodes.up[&follower].signal("STOP");
        let key = format!("missed {round}");
        writer.settle(&hold(&hotel, &key)).await.unwrap().reply.ok::<Value>().unwrap();
        let told = clock::instant();
        nodes.up[&follower].signal("CONT");
        if round % 2 == 0 {
            assert_eq!(held(&read(&reader, &hotel, Some(0)).await), round);
        }
        loop {
            let asked = told.elapsed().as_millis();
            let reply = read(&reader, &hotel, None).await;
            let age = age_ms(&reply).unwrap();
            if held(&reply) == round {
                break;
            }
            assert!(age >= asked, "{age} ms old, and lacks what was told {asked} ms before");
        }
    }

    // A node without a quorum reports a growing age, and refuses reads that need a fresher state.
    // The leader is killed last, or the other two would replace it at once.
    for other in [*nodes.up.keys().find(|id| ![leader, follower].contains(*id)).unwrap(), leader] {
        nodes.up.remove(&other).unwrap().kill();
    }
    until("a node alone says so", async || nodes.readyz(follower).await.0 == 503).await;
    let reply = read(&reader, &hotel, None).await;
    assert!(held(&reply) == 6 && age_ms(&reply).unwrap() >= 1_000, "{reply:?}");
    let refused = read(&reader, &hotel, Some(500)).await;
    assert_eq!((refused.status, refused.code()), (503, "engine.behind".into()));
    assert_eq!(held(&read(&reader, &hotel, Some(3_600_000)).await), 6);

    // After a restart the node knows no age: it answers only reads without a limit, and is not
    // ready.
    nodes.up.remove(&follower).unwrap().kill();
    nodes.start(follower);
    let reader = nodes.client(follower, "partner");
    let reply = read(&reader, &hotel, None).await;
    assert_eq!((held(&reply), age_ms(&reply)), (6, None));
    let refused = read(&reader, &hotel, Some(3_600_000)).await;
    assert_eq!((refused.status, refused.code()), (503, "engine.behind".into()));
    let (status, says) = nodes.readyz(follower).await;
    assert!(status == 503 && says.starts_with("starting"), "{status} {says}");
    nodes.start(leader);
    nodes.ready(follower).await;
    assert!(age_ms(&read(&reader, &hotel, Some(0)).await).is_some());
}
