//! Traces, as a collector receives them.

use std::collections::BTreeSet;
use std::net::TcpListener;

use holdfast_server::client::{Client, Request};
use holdfast_server::clock;
use holdfast_telemetry::limits::SAMPLES_ASKED_PER_S_MAX;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, free_ports, until};
use http::HeaderName;
use opentelemetry_proto::tonic::trace::v1::span::SpanKind;
use serde_json::json;

use crate::api::collector::{Collector, hex};
use crate::api::test_server::Dir;
use crate::api::watched::{Watched, hold, scrape};

const TRACEPARENT: HeaderName = HeaderName::from_static("traceparent");
const CALLER: &str = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
const STAGES: [&str; 5] = ["door", "admission", "log", "apply", "reply"];

/// The `traceparent` of the reply.
async fn send(client: &Client, request: Request, status: u16) -> String {
    let reply = client.send(&request).await.unwrap();
    assert_eq!(reply.status, status);
    reply.header("traceparent").unwrap().to_owned()
}

#[tokio::test]
async fn a_request_has_one_span_whose_stages_add_up_to_its_duration() {
    let (dir, collector) = (Dir::new(), Collector::start());
    let node = Watched::start(&dir, &collector.section(1.0));
    let (hotel, guest) = (node.hotel(3).await, node.client("guest"));
    let held = send(&guest, hold(&hotel, 1).header(TRACEPARENT, CALLER), 201).await;
    let refused = send(&guest, hold(&hotel, 3), 409).await;
    let path = format!("/v1/bookings/{}", hotel.book(&guest, "one", 0).await);
    let read = send(&guest, Request::get(&path), 200).await;
    let behind =
        Request::get(&path).header(HeaderName::from_static("min-engine-index"), "0.9999999");
    let failed = send(&guest, behind, 503).await;

    let [span] = collector.trace(CALLER).await;
    assert_eq!((&*span.otlp.name, span.otlp.kind()), ("POST /v1/holds", SpanKind::Server));
    assert_eq!(held, format!("00-{}-{}-01", hex(&span.otlp.trace_id), hex(&span.otlp.span_id)));
    assert_eq!(hex(&span.otlp.parent_span_id), "00f067aa0ba902b7");
    let expected = json!({
        "service.name": "holdfast", "http.request.method": "POST", "http.route": "/v1/holds",
        "http.response.status_code": 201, "url.scheme": "http", "network.protocol.version": "1.1",
    });
    for (name, value) in expected.as_object().unwrap() {
        assert_eq!(span.attributes.get(name), Some(value), "{name}");
    }
    assert_eq!(span.stages(), STAGES);
    let time = |stage| span.attributes[&format!("holdfast.stage.{stage}.duration")].as_f64();
    let nanos = STAGES.iter().map(|stage| (time(stage).unwrap() * 1e9).round() as u64);
    assert_eq!(nanos.sum::<u64>(), span.otlp.end_time_unix_nano - span.otlp.start_time_unix_nano);

    let [span] = collector.trace(&refused).await;
    assert_eq!(span.stages(), ["door", "admission", "reply"]);
    assert_eq!(span.attributes["holdfast.refusal.code"], "inventory.insufficient");
    assert!(span.otlp.parent_span_id.is_empty() && !span.attributes.contains_key("error.type"));
    let [span] = collector.trace(&read).await;
    assert_eq!((&*span.otlp.name, span.stages()), ("GET /v1/bookings/{id}", vec!["door"]));
    assert_eq!(span.attributes["url.path"], path);
    let [span] = collector.trace(&failed).await;
    assert_eq!(span.attributes["error.type"], "503");
    let spans = collector.spans();
    let booked = spans.iter().find(|span| span.otlp.name == "POST /v1/bookings").unwrap();
    assert_eq!(booked.stages(), ["door", "log", "apply", "door", "log", "apply", "reply"]);

    // Neither the bulk stream nor the replay at a start makes spans of applies.
    assert_eq!(node.server.stop(), Some(0));
    let node = Watched::start(&dir, &collector.section(1.0));
    collector.trace::<1>(&send(&node.client("guest"), Request::get(&path), 200).await).await;
    assert!(collector.spans().iter().all(|span| span.otlp.kind() == SpanKind::Server));
}

#[tokio::test]
#[ignore = "ci: runs a cluster"]
async fn a_trace_continues_on_every_node_that_applies_its_command() {
    let (mut nodes, collector) = (Nodes::new(3), Collector::start());
    nodes.configure(&collector.section(0.0));
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let follower = nodes.follower().await;
    let [partner, admin] = ["partner", "admin"].map(|role| nodes.client(follower, role));
    let hotel = Hotel::open(&partner, &admin, &[1_000], 5).await;
    // A new trace for each attempt, because an election may interrupt one.
    let mut traces = (1..).map(|attempt: u128| format!("00-{attempt:032x}-00f067aa0ba902b7-01"));
    let mut caller = String::new();
    until("a sampled hold succeeds", async || {
        let request = hold(&hotel, 1).header(TRACEPARENT, traces.next().unwrap());
        let reply = partner.send(&request).await.unwrap();
        caller = reply.header("traceparent").unwrap().to_owned();
        reply.status == 201 && caller.ends_with("-01")
    })
    .await;

    let spans @ [request, others @ ..] = &collector.trace::<3>(&caller).await;
    assert_eq!(request.attributes["holdfast.node"], follower);
    assert_eq!(request.stages(), STAGES);
    for span in others {
        assert_eq!((&*span.otlp.name, &span.otlp.parent_span_id), ("apply", &request.otlp.span_id));
        assert_eq!(span.attributes["holdfast.log.index"], request.attributes["holdfast.log.index"]);
    }
    let senders = spans.iter().filter_map(|span| span.attributes["holdfast.node"].as_u64());
    assert_eq!(senders.collect::<BTreeSet<_>>(), [1, 2, 3].into());
    // The requests that opened the hotel, with random trace ids, were sampled nowhere.
    assert!(collector.spans().iter().all(|span| span.otlp.trace_id[..8] == [0; 8]));
}

#[tokio::test]
async fn callers_cannot_force_more_samples_than_the_limit() {
    let (dir, collector) = (Dir::new(), Collector::start());
    let node = Watched::start(&dir, &collector.section(0.0));
    let (guest, began, mut sampled) = (node.client("guest"), clock::instant(), 0);
    for _ in 0..300 {
        let request = Request::get("/v1/bookings").header(TRACEPARENT, CALLER);
        sampled += u64::from(send(&guest, request, 200).await.ends_with("-01"));
    }
    let per_s = u64::from(SAMPLES_ASKED_PER_S_MAX);
    assert!((per_s..=per_s * (began.elapsed().as_secs() + 2)).contains(&sampled), "{sampled}");
    until("they arrive", async || collector.spans().len() as u64 >= sampled).await;
    assert_eq!(node.server.stop(), Some(0));
    assert_eq!(collector.spans().len() as u64, sampled);
}

#[tokio::test]
async fn a_collector_that_is_down_or_silent_stops_neither_requests_nor_a_shutdown() {
    let (dir, address) = (Dir::new(), free_ports(1)[0]);
    let section = format!("[telemetry]\notlp = \"http://{address}\"\nsample_ratio = 1\n");
    let mut node = Watched::start(&dir, &section);
    let hotel = node.hotel(3).await;
    until("the failure is counted and logged", async || {
        scrape(&node.data).await.contains(r#"holdfast_spans_total{result="failed"}"#)
            && node.server.said().contains("the collector does not take spans")
    })
    .await;
    let _silent = TcpListener::bind(address).unwrap();
    send(&node.client("guest"), hold(&hotel, 1), 201).await;
    assert_eq!(node.server.stop(), Some(0));
}
