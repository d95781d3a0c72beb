//! Clients that are slow, silent, or do not read. Most nodes here have short timeouts.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use holdfast_server::clock;

use crate::hostile::floods::{unread_in_http1, unread_in_http2};
use crate::hostile::frames::{
    ACK, DATA, END_HEADERS, END_STREAM, GOAWAY, HEADERS, PING, PREFACE, RST_STREAM, SETTINGS,
    WINDOW_UPDATE, block, connection, fields, frame, next, no_window, request,
};
use crate::hostile::node::{Node, PATIENCE, wait_until};
use crate::hostile::rows::OPEN;
use crate::hostile::wire::{self, Answer, Got};

/// Half a second for a head or a body, one second without a request, and one second for an answer
/// that is not read.
pub const SHORT: &str =
    "[http.timeouts]\nhead_ms = 500\nbody_ms = 500\nidle_ms = 1000\nstall_ms = 1000\n";
/// Pause between two bytes of a slow client.
pub const DRIP: Duration = Duration::from_millis(50);

/// Sends a byte now and then until the node answers or closes the connection.
fn drip(socket: &mut TcpStream, byte: u8) -> Got {
    let give_up = clock::instant() + PATIENCE;
    socket.set_read_timeout(Some(DRIP)).unwrap();
    while clock::instant() < give_up {
        let _ = socket.write_all(&[byte]);
        match wire::answer(socket) {
            Got::Nothing => {}
            told => return told,
        }
    }
    Got::Nothing
}

pub fn answered(got: Got) -> Answer {
    match got {
        Got::Answer(answer) => answer,
        other => panic!("no answer but {other:?}"),
    }
}

pub fn get(path: &str) -> Vec<u8> {
    format!("GET {path} HTTP/1.1\r\nHost: a.example\r\n\r\n").into_bytes()
}

/// A frame that opens a stream's window by this many bytes.
fn window(stream: u32, bytes: u32) -> Vec<u8> {
    frame(WINDOW_UPDATE, 0, stream, &bytes.to_be_bytes())
}

/// Reads the rest of a stream's body.
fn rest(socket: &mut TcpStream) -> Vec<u8> {
    let mut body = Vec::new();
    loop {
        let (kind, flags, payload) = next(socket).unwrap();
        assert!(!matches!(kind, GOAWAY | RST_STREAM), "ended after {} bytes", body.len());
        if kind == DATA {
            body.extend(payload);
        }
        if matches!(kind, HEADERS | DATA) && flags & END_STREAM != 0 {
            return body;
        }
    }
}

#[test]
#[ignore = "ci: depends on timing"]
fn a_connection_that_sends_nothing_or_a_part_of_a_preface_is_closed() {
    let node = Node::with(SHORT);
    for sent in [&b""[..], b"P", b"PRI * HTTP/2.0\r\n", PREFACE, &connection(&[])] {
        for to in [node.http, node.ops] {
            let mut socket = wire::open(to, PATIENCE);
            socket.write_all(sent).unwrap();
            assert!(wire::is_closed(&mut socket), "{:?}", String::from_utf8_lossy(sent));
        }
    }
}

#[test]
#[ignore = "ci: depends on timing"]
fn a_head_that_is_not_whole_in_time_is_answered_408() {
    let node = Node::with(SHORT);
    for to in [node.http, node.ops] {
        let half = format!("GET {OPEN} HTTP/1.1\r\nHost: localhost\r\nX-Slow: ");
        let mut socket = wire::open(to, PATIENCE);
        socket.write_all(half.as_bytes()).unwrap();
        let answer = answered(wire::answer(&mut socket));
        assert_eq!((answer.status, answer.code().as_deref()), (408, Some("request.head_timeout")));
        assert!(wire::is_closed(&mut socket));
        let mut socket = wire::open(to, PATIENCE);
        socket.write_all(half.as_bytes()).unwrap();
        assert_eq!(answered(drip(&mut socket, b'a')).status, 408);
    }
    // The time limit for a connection's second head starts with its first byte.
    let mut socket = wire::open(node.http, PATIENCE);
    socket.write_all(&get(OPEN)).unwrap();
    assert_eq!(answered(wire::answer(&mut socket)).status, 200);
    socket.write_all(b"GET / HT").unwrap();
    assert_eq!(answered(wire::answer(&mut socket)).status, 408);
}

#[test]
#[ignore = "ci: depends on timing"]
fn a_connection_with_an_unfinished_http2_head_is_closed() {
    let node = Node::with(SHORT);
    let open = frame(HEADERS, END_STREAM, 1, &block(&fields(OPEN, &[])));
    let mut socket = wire::open(node.http, PATIENCE);
    socket.write_all(&connection(&[open])).unwrap();
    assert!(wire::is_closed(&mut socket));
}

#[test]
#[ignore = "ci: depends on timing"]
fn a_later_unfinished_http2_head_is_closed_as_soon_as_the_first() {
    let node = Node::with("[http.timeouts]\nhead_ms = 500\n");
    let mut socket = wire::open(node.http, PATIENCE);
    socket.write_all(&connection(&[request(1, &fields(OPEN, &[]))])).unwrap();
    assert!(!rest(&mut socket).is_empty());
    let open = frame(HEADERS, END_STREAM, 3, &block(&fields(OPEN, &[])));
    socket.write_all(&open).unwrap();
    assert!(wire::is_closed(&mut socket));
    // It was closed for this reason, not because it was idle or did not answer a ping.
    let closed = "holdfast_http_connections_closed_total{listener=\"public\",why=\"head\"}";
    wait_until("it is counted", || node.metric(closed) == Some(1.0));
}

#[test]
#[ignore = "ci: depends on timing"]
fn a_body_that_is_not_whole_in_time_is_answered_408_and_not_504() {
    let node = Node::with(SHORT);
    let (partner, data) = (node.token("partner", "slow"), node.dir().join("data"));
    let (_, operator) = holdfast_server::data_dir::peek_operator(&data).unwrap();
    for (to, path, token) in
        [(node.http, "/v1/hotels", &partner), (node.ops, "/v1/ops/members", &operator)]
    {
        let head = format!(
            "POST {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {token}\r\n\
             Idempotency-Key: slow\r\nContent-Type: application/json\r\nContent-Length: 4000\r\n\r\n"
        );
        let mut socket = wire::open(to, PATIENCE);
        socket.write_all(head.as_bytes()).unwrap();
        let answer = answered(drip(&mut socket, b' '));
        assert_eq!((answer.status, answer.code().as_deref()), (408, Some("request.body_timeout")));
    }
}

#[test]
#[ignore = "ci: depends on timing"]
fn a_stream_without_its_first_byte_times_out_like_a_body() {
    let node = Node::with(SHORT);
    let partner = node.token("partner", "expects");
    let head = format!(
        "POST /v1/ari HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {partner}\r\n\
         Content-Type: application/x-ndjson\r\nContent-Length: 4000\r\nExpect: 100-continue\r\n\r\n"
    );
    let answer = answered(wire::exchange(node.http, head.as_bytes(), PATIENCE));
    assert_eq!((answer.status, answer.code().as_deref()), (408, Some("request.body_timeout")));
}

#[test]
#[ignore = "ci: depends on timing"]
fn rejected_lines_do_not_keep_a_stream_open() {
    let node = Node::with("[http.timeouts]\nline_ms = 500\n");
    let partner = node.token("partner", "drips");
    let head = format!(
        "POST /v1/ari HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {partner}\r\n\
         Content-Type: application/x-ndjson\r\nTransfer-Encoding: chunked\r\n\r\n"
    );
    let mut socket = wire::open(node.http, PATIENCE);
    socket.write_all(head.as_bytes()).unwrap();
    socket.set_read_timeout(Some(DRIP)).unwrap();
    let (begun, mut told) = (clock::instant(), String::new());
    while !told.contains("\"code\":\"ari.idle\"") {
        assert!(begun.elapsed() < PATIENCE, "it is still open: {told}");
        let _ = socket.write_all(b"2\r\nx\n\r\n");
        let mut piece = [0; 4096];
        if let Ok(count) = socket.read(&mut piece) {
            told.push_str(&String::from_utf8_lossy(&piece[..count]));
        }
    }
}

#[test]
#[ignore = "ci: depends on timing"]
fn a_body_announced_past_the_limit_is_refused_at_once() {
    // This node has the usual timeouts, so an earlier answer was immediate.
    let node = Node::start();
    let partner = node.token("partner", "large");
    let head = format!(
        "POST /v1/hotels HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {partner}\r\n\
         Idempotency-Key: large\r\nContent-Type: application/json\r\nContent-Length: 262145\r\n\r\n"
    );
    let asked = clock::instant();
    let answer = answered(wire::exchange(node.http, head.as_bytes(), PATIENCE));
    assert_eq!((answer.status, answer.code().as_deref()), (413, Some("request.too_large")));
    assert!(asked.elapsed() < holdfast_server::http::limits::BODY_READ_TIMEOUT);
}

#[test]
#[ignore = "ci: depends on timing"]
fn a_connection_without_requests_is_closed_even_if_it_answers_pings() {
    let node = Node::with(SHORT);
    let mut socket = wire::open(node.http, PATIENCE);
    socket.write_all(&get(OPEN)).unwrap();
    assert_eq!(answered(wire::answer(&mut socket)).status, 200);
    assert!(wire::is_closed(&mut socket));

    let mut socket = wire::open(node.http, PATIENCE);
    socket.write_all(&connection(&[request(1, &fields(OPEN, &[]))])).unwrap();
    let (begun, mut served) = (clock::instant(), false);
    socket.set_read_timeout(Some(DRIP)).unwrap();
    loop {
        assert!(begun.elapsed() < PATIENCE, "it is still open");
        // Send a ping, and answer what the node asks.
        if socket.write_all(&frame(PING, 0, 0, &[7; 8])).is_err() {
            break;
        }
        match next(&mut socket) {
            Ok((SETTINGS, 0, _)) => socket.write_all(&frame(SETTINGS, ACK, 0, &[])).unwrap(),
            Ok((PING, 0, payload)) => drop(socket.write_all(&frame(PING, ACK, 0, &payload))),
            Ok((HEADERS, ..)) => served = true,
            Ok((GOAWAY, ..)) | Err(crate::hostile::frames::Told::Closed) => break,
            Ok(_) | Err(_) => {}
        }
    }
    assert!(served, "its request was not answered");
}

#[test]
#[ignore = "ci: depends on timing"]
fn an_old_connection_ends_after_its_answer() {
    let node = Node::with("[http.timeouts]\nage_ms = 1000\n");
    let mut socket = wire::open(node.http, PATIENCE);
    let begun = clock::instant();
    let mut answers = 0;
    while begun.elapsed() < PATIENCE {
        if socket.write_all(&get(OPEN)).is_err() {
            break;
        }
        match wire::answer(&mut socket) {
            Got::Answer(answer) => assert_eq!(answer.status, 200),
            Got::Closed => break,
            Got::Nothing => panic!("a request of an old connection is not answered"),
        }
        answers += 1;
        std::thread::park_timeout(DRIP);
    }
    assert!(answers > 0 && begun.elapsed() < PATIENCE, "{answers} answers");
}

#[test]
#[ignore = "ci: depends on timing"]
fn clients_that_never_read_are_disconnected_and_use_bounded_memory() {
    let node = Node::with(SHORT);
    let counted = |name: &str| node.metric(name).unwrap_or(0.0);
    let closed = "holdfast_http_connections_closed_total{listener=\"public\",why=\"stalled\"}";
    let before = node.memory_kib();
    let mut unread: Vec<_> = (0..4).map(|_| unread_in_http1(node.http)).collect();
    wait_until("those in HTTP/1.1 are closed", || counted(closed) >= 4.0);
    unread.extend((0..20).map(|_| unread_in_http2(node.http)));
    let mut most = 0;
    wait_until("streams of HTTP/2 are reset and others take their room", || {
        most = most.max(node.memory_kib());
        counted("holdfast_http_streams_reset_total") >= 400.0
    });
    println!("memory: {before} KiB before, {most} KiB at most");
    // What 20 connections may have waiting, and as much again for everything else.
    let bound = 2 * 20 * holdfast_server::http::limits::HTTP2_REPLIES_BYTES_MAX as u64 / 1024;
    assert!(most.saturating_sub(before) < bound, "{before} KiB, then {most} KiB");
}

#[test]
#[ignore = "ci: depends on timing"]
fn an_unread_answer_ends_only_its_own_stream() {
    let node = Node::with("[http.timeouts]\nstall_ms = 500\n");
    let mut socket = wire::open(node.http, PATIENCE);
    let asked = [no_window(), request(1, &fields("/openapi.json", &[]))];
    socket.write_all(&connection(&asked)).unwrap();
    loop {
        match next(&mut socket).unwrap() {
            (RST_STREAM, ..) => break,
            (kind, ..) => assert_ne!(kind, GOAWAY),
        }
    }
    let asked = [request(3, &fields(OPEN, &[])), window(3, 1 << 20)];
    socket.write_all(&asked.concat()).unwrap();
    assert!(!rest(&mut socket).is_empty());
}

#[test]
#[ignore = "ci: depends on timing"]
fn an_answer_that_is_read_slowly_arrives_complete() {
    let node = Node::with(SHORT);
    let whole = answered(wire::exchange(node.http, &get("/openapi.json"), PATIENCE)).body;
    // Open the window for one piece after the other.
    let mut socket = wire::open(node.http, PATIENCE);
    let small = frame(SETTINGS, 0, 0, &[0, 4, 0, 0, 0x40, 0]);
    socket.write_all(&connection(&[small, request(1, &fields("/openapi.json", &[]))])).unwrap();
    let mut body = Vec::new();
    loop {
        let (kind, flags, payload) = next(&mut socket).unwrap();
        assert!(!matches!(kind, GOAWAY | RST_STREAM), "ended after {} bytes", body.len());
        if kind != DATA {
            continue;
        }
        let size = u32::try_from(payload.len()).unwrap();
        body.extend(payload);
        if flags & END_STREAM != 0 {
            break;
        }
        for stream in [0, 1] {
            socket.write_all(&window(stream, size)).unwrap();
        }
    }
    assert_eq!(body.len(), whole.len());
    assert!(body == whole);
}

#[test]
#[ignore = "ci: depends on timing"]
fn a_client_that_reads_only_after_sending_gets_its_answer() {
    let node = Node::with("[http.timeouts]\nstall_ms = 300\n");
    let token = format!("Bearer {}", node.token("partner", "later"));
    let head = block(&[
        (":method", "POST"),
        (":scheme", "http"),
        (":authority", "a.example"),
        (":path", "/v1/ari"),
        ("authorization", &token),
        ("content-type", "application/x-ndjson"),
    ]);
    let mut socket = wire::open(node.http, PATIENCE);
    let asked = [no_window(), frame(HEADERS, END_HEADERS, 1, &head)];
    socket.write_all(&connection(&asked)).unwrap();
    // Send for several times as long as an answer may wait unread; each line has an answer.
    let (begun, mut lines) = (clock::instant(), 0);
    while begun.elapsed() < Duration::from_millis(1_500) {
        socket.write_all(&frame(DATA, 0, 1, b"{}\n")).unwrap();
        lines += 1;
        std::thread::park_timeout(DRIP);
    }
    let end = [frame(DATA, END_STREAM, 1, &[]), window(1, 1 << 20)];
    socket.write_all(&end.concat()).unwrap();
    let body = String::from_utf8(rest(&mut socket)).unwrap();
    assert_eq!(body.lines().count(), lines + 1, "{body}");
    assert!(body.contains("\"complete\":true"), "{body}");
}
