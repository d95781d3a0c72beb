//! A partner's events and a hotel's availability stream, from the real binary.

mod failures;
mod listener;
mod partners;
mod streams;

use holdfast_server::client::{Client, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::api::test_server::{key, shown};
use crate::api::watched::{Watched, scrape};

const FIRST: &str = "000000000000000000000000";
const BEYOND_THE_LOG: &str = "000000ffffffffff00000000";

async fn done(client: &Client, request: Request) -> Value {
    client.settle(&request).await.unwrap().reply.ok().unwrap()
}

async fn events(client: &Client, query: &str) -> Value {
    done(client, Request::get(format!("/v1/events?{query}"))).await
}

/// The query that continues after a page.
fn after(page: &Value) -> String {
    format!("after={}", page["next_after"].as_str().unwrap())
}

fn types(page: &Value) -> Vec<&str> {
    page["items"].as_array().unwrap().iter().map(|it| it["type"].as_str().unwrap()).collect()
}

/// Writes each of `changes` to a range of nights of the first room type.
async fn write(partner: &Client, hotel: &Hotel, [from, to]: [usize; 2], changes: &[Value]) {
    let lines = changes.iter().cloned().zip(1..).map(|(mut line, seq)| {
        (line["seq"], line["room_type"]) = (json!(seq), json!(hotel.room_types[0].id));
        (line["from"], line["to"]) = (json!(hotel.night(from)), json!(hotel.night(to)));
        format!("{line}\n")
    });
    let request = Request::post(format!("/v1/ari?source={}", key()));
    let request = request.bytes("application/x-ndjson", lines.collect::<String>());
    let results = shown(&partner.send(&request).await.unwrap());
    assert_eq!(results.matches(r#""status":"applied""#).count(), changes.len(), "{results:.500}");
}

/// Waits until a gauge has a value.
async fn gauge(node: &Watched, name: &str, value: usize) {
    let line = format!("\nholdfast_{name} {value}\n");
    until(&line, async || scrape(&node.data).await.contains(&line)).await;
}
