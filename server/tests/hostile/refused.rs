//! Clients that are refused while they still send, and that read only afterwards.

use std::io::Write;
use std::net::TcpStream;

use holdfast_server::http::limits::LINGER_BYTES_MAX;

use crate::hostile::node::{Node, PATIENCE, wait_until};
use crate::hostile::rows::OPEN;
use crate::hostile::slow::{answered, get};
use crate::hostile::wire;

/// More than the buffers of two sockets hold, so sending it succeeds only if the node reads it.
const LARGE_BYTES: usize = 16 * 1024 * 1024;
const JSON: &str = "Content-Type: application/json";

/// The head of a `POST` with these further lines.
fn post(path: &str, token: &str, lines: &str, length: usize) -> Vec<u8> {
    let head = format!(
        "POST {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {token}\r\n\
         Idempotency-Key: refused\r\nContent-Length: {length}\r\n{lines}\r\n\r\n"
    );
    head.into_bytes()
}

fn send_large(socket: &mut TcpStream) -> std::io::Result<()> {
    socket.write_all(&vec![b' '; LARGE_BYTES])
}

#[test]
fn a_client_that_is_still_sending_gets_to_read_its_refusal() {
    let node = Node::start();
    let partner = node.token("partner", "refused");
    let long_line = format!("X-Long: {}", "a".repeat(40_000));
    for (to, path, token, lines, status) in [
        (node.http, "/v1/hotels", partner.as_str(), JSON, 413),
        (node.http, "/v1/hotels", partner.as_str(), "Content-Type: text/plain", 415),
        (node.http, "/v1/hotels", partner.as_str(), long_line.as_str(), 431),
        (node.http, "/v1/holds", "wrong", JSON, 401),
        (node.http, "/v1/ari", "wrong", "Content-Type: application/x-ndjson", 401),
        (node.ops, "/v1/ops/members", "wrong", JSON, 401),
    ] {
        let mut socket = wire::open(to, PATIENCE);
        socket.write_all(&post(path, token, lines, LARGE_BYTES)).unwrap();
        send_large(&mut socket).unwrap_or_else(|error| panic!("{status} of {path}: {error}"));
        let answer = answered(wire::answer(&mut socket));
        assert_eq!((answer.status, answer.header("connection")), (status, Some("close")), "{path}");
        assert!(wire::is_closed(&mut socket));
    }
}

#[test]
fn a_client_whose_head_was_too_slow_can_finish_sending() {
    let node = Node::with("[http.timeouts]\nhead_ms = 2000\n");
    let mut socket = wire::open(node.http, PATIENCE);
    socket.write_all(b"POST /v1/hotels HT").unwrap();
    // The refusal has arrived, and stays unread.
    socket.peek(&mut [0]).unwrap();
    send_large(&mut socket).unwrap();
    assert_eq!(answered(wire::answer(&mut socket)).status, 408);
}

#[test]
fn a_refused_body_that_came_with_its_head_leaves_the_connection_open() {
    let node = Node::start();
    let mut socket = wire::open(node.http, PATIENCE);
    for path in ["/v1/hotels", "/v1/holds"] {
        socket.write_all(&[post(path, "wrong", JSON, 2), b"{}".to_vec()].concat()).unwrap();
        let answer = answered(wire::answer(&mut socket));
        assert_eq!((answer.status, answer.header("connection")), (401, None), "{path}");
    }
    socket.write_all(&get(OPEN)).unwrap();
    assert_eq!(answered(wire::answer(&mut socket)).status, 200);
}

#[test]
#[ignore = "ci: takes long"]
fn a_refused_client_cannot_keep_its_connection() {
    let node = Node::start();
    let refused = || {
        let mut socket = wire::open(node.http, PATIENCE);
        socket.write_all(&post("/v1/hotels", "wrong", JSON, 1 << 40)).unwrap();
        assert_eq!(answered(wire::answer(&mut socket)).status, 401);
        socket
    };
    let mut fast = refused();
    let pieces = LINGER_BYTES_MAX / LARGE_BYTES as u64 + 4;
    assert!((0..pieces).any(|_| send_large(&mut fast).is_err()));

    let _silent = refused();
    let mut slow = refused();
    wait_until("the slow client is cut off", || slow.write_all(b" ").is_err());
    let open = "holdfast_http_connections{listener=\"public\"}";
    wait_until("the silent client is cut off", || node.metric(open) == Some(0.0));
}
