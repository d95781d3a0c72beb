//! Crowds: more connections than there are descriptors or places, or than one address may have.

use std::io::Write;
use std::net::TcpStream;

use serde_json::json;

use crate::hostile::frames::{HEADERS, connection, next, no_window, request};
use crate::hostile::node::{Node, PATIENCE, wait_until};
use crate::hostile::rows::OPEN;
use crate::hostile::wire::{self, Answer, Got};

const DESCRIPTORS: usize = 1_024;
/// More than the node has descriptors for.
const CROWD: usize = 1_200;

fn asks(socket: &mut TcpStream, request: &str) -> Answer {
    socket.write_all(request.as_bytes()).unwrap();
    match wire::answer(socket) {
        Got::Answer(answer) => answer,
        other => panic!("no answer but {other:?}"),
    }
}

fn post(token: &str, key: &str, path: &str, body: &serde_json::Value) -> String {
    let body = body.to_string();
    format!(
        "POST {path} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {token}\r\nIdempotency-Key: {key}\r\n\
         Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )
}

/// Opens `count` connections and sends nothing. Connections that the node refuses at once count
/// too.
fn silent(to: std::net::SocketAddr, count: usize) -> Vec<TcpStream> {
    (0..count).map(|_| wire::open(to, PATIENCE)).collect()
}

#[test]
#[ignore = "ci: depends on timing"]
fn silent_connections_past_the_limit_of_descriptors_leave_the_node_and_its_clients_alone() {
    let mut node = Node::with_descriptors(DESCRIPTORS, "");
    let budget = "maximum number of connections, given the limit of open files";
    wait_until("the number of connections is logged", || node.said().contains(budget));
    let partner = node.token("partner", "crowd");
    let mut client = wire::open(node.http, PATIENCE);
    let hotel = json!({
        "name": {"th": "โรงแรม", "en": "Hotel"}, "province": "83", "lat": 7.88, "lon": 98.39, "stars": 4,
        "property_type": "resort", "amenities": [],
    });
    let made = asks(&mut client, &post(&partner, "before", "/v1/hotels", &hotel));
    assert_eq!(made.status, 201, "{}", String::from_utf8_lossy(&made.body));

    let crowd = silent(node.http, CROWD);
    for round in 0..20 {
        // Each write must be synced by the log and by its guard.
        let key = format!("during-{round}");
        let request = post(&partner, &key, "/v1/hotels", &hotel);
        let made = match client.write_all(request.as_bytes()).map(|()| wire::answer(&mut client)) {
            Ok(Got::Answer(answer)) => answer,
            // This connection was idle longest and was closed to make room; a new one is served.
            Ok(_) | Err(_) => {
                client = wire::open(node.http, PATIENCE);
                asks(&mut client, &request)
            }
        };
        assert_eq!(made.status, 201, "{}", String::from_utf8_lossy(&made.body));
        assert_eq!(node.probe("/healthz"), Some(200));
        assert_eq!(node.probe("/readyz"), Some(200));
    }
    let open = node.descriptors();
    println!("{open} of {DESCRIPTORS} descriptors open beside {CROWD} silent connections");
    assert!(open + 100 < DESCRIPTORS, "{open} descriptors leave the log no room");
    assert!(node.runs(), "the node has ended:\n{}", node.said());
    drop(crowd);
    wait_until("descriptors come back", || node.descriptors() < 200);
}

#[test]
#[ignore = "ci: depends on timing"]
fn silent_connections_on_the_operators_listener_do_not_keep_probes_out() {
    let node = Node::start();
    let crowd = silent(node.ops, 3 * holdfast_server::limits::OPS_CONNECTIONS_MAX);
    for _ in 0..10 {
        assert_eq!(node.probe("/healthz"), Some(200));
        assert_eq!(node.probe("/readyz"), Some(200));
        assert_eq!(node.probe("/metrics"), Some(200));
    }
    let places = holdfast_server::limits::OPS_CONNECTIONS_MAX as f64;
    let open = node.metric("holdfast_http_connections{listener=\"ops\"}").unwrap();
    assert!((1.0..=places).contains(&open), "{open}");
    drop(crowd);
}

#[test]
#[ignore = "ci: depends on timing"]
fn answers_that_nobody_reads_do_not_keep_probes_out() {
    // With this timeout, the node closes no connection because of unread answers.
    let node = Node::with("[http.timeouts]\nstall_ms = 3600000\n");
    let probe = [
        (":method", "GET"),
        (":scheme", "http"),
        (":authority", "localhost"),
        (":path", "/healthz"),
    ];
    let asked = connection(&[no_window(), request(1, &probe)]);
    let crowd = (0..holdfast_server::limits::OPS_CONNECTIONS_MAX).map(|_| {
        let mut socket = wire::open(node.ops, PATIENCE);
        socket.write_all(&asked).unwrap();
        // The answer's head needs no flow-control window.
        while !matches!(next(&mut socket).unwrap(), (HEADERS, ..)) {}
        socket
    });
    let crowd: Vec<_> = crowd.collect();
    assert_eq!(node.probe("/healthz"), Some(200));
    assert_eq!(node.probe("/readyz"), Some(200));
    let evicted = "holdfast_http_connections_closed_total{listener=\"ops\",why=\"evicted\"}";
    assert!(node.metric(evicted).is_some_and(|evicted| evicted >= 1.0));
    drop(crowd);
}

#[test]
#[ignore = "ci: depends on timing"]
fn an_address_gets_only_its_share_of_connections_even_on_loopback() {
    let more = "connections_per_address = 100\n";
    let node = Node::with(more);
    let mut held: Vec<_> = (0..100).map(|_| wire::open(node.http, PATIENCE)).collect();
    for socket in &mut held {
        let answer = asks(socket, &format!("GET {OPEN} HTTP/1.1\r\nHost: a\r\n\r\n"));
        assert_eq!(answer.status, 200);
    }
    let mut past = wire::open(node.http, PATIENCE);
    assert!(wire::is_closed(&mut past));
    // This address has more than half of all connections: the alarm is on.
    assert_eq!(node.metric("holdfast_http_address_alarm{listener=\"public\"}"), Some(1.0));
    held.pop();
    wait_until("a place is free", || {
        let mut next = wire::open(node.http, PATIENCE);
        let request = format!("GET {OPEN} HTTP/1.1\r\nHost: a\r\n\r\n");
        let sent = next.write_all(request.as_bytes());
        sent.is_ok()
            && matches!(wire::answer(&mut next), Got::Answer(answer) if answer.status == 200)
    });
    drop(held);
    wait_until("the alarm is over", || {
        node.metric("holdfast_http_address_alarm{listener=\"public\"}") == Some(0.0)
    });
}

#[test]
#[ignore = "ci: depends on timing"]
fn the_alarm_of_one_address_names_the_proxies_to_trust() {
    let mut node = Node::start();
    let _crowd = silent(node.http, holdfast_server::http::limits::ADDRESS_ALARM_CONNECTIONS_MIN);
    wait_until("the alarm is logged", || node.said().contains("http.trusted_proxies"));
}
