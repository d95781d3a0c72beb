//! Attacks of more than one request: compression bombs, unread answers and slow clients. A probe
//! beside each attack must be answered soon.

use std::io::Write;
use std::net::{SocketAddr, TcpStream};
use std::thread;
use std::time::Duration;

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::hostile::frames::{connection, fields, no_window, request};
use crate::hostile::node::{Node, PATIENCE};
use crate::hostile::probe::{self, Answered, Probes};
use crate::hostile::slow::{DRIP, SHORT, get};
use crate::hostile::wire;

/// An attack that runs until the probe beside it has been answered often enough.
type Flood = fn(&Node, &Answered);

/// How long to wait for the end of a stream before sending the next one.
const SENT_AGAIN: Duration = Duration::from_secs(5);
/// A large reply that anybody can request.
const LARGE: &str = "/openapi.json";

/// Requests more than the sockets' buffers hold, and reads none of it.
pub fn unread_in_http1(to: SocketAddr) -> TcpStream {
    let mut socket = wire::open(to, PATIENCE);
    socket.set_write_timeout(Some(DRIP)).unwrap();
    while socket.write_all(&get(LARGE).repeat(16)).is_ok() {}
    socket
}

/// Sends requests on a hundred streams, none of which has a flow-control window for its answer.
pub fn unread_in_http2(to: SocketAddr) -> TcpStream {
    let streams = (0..100).map(|at| request(at * 2 + 1, &fields(LARGE, &[])));
    let asked: Vec<_> = std::iter::once(no_window()).chain(streams).collect();
    let mut socket = wire::open(to, PATIENCE);
    let _ = socket.write_all(&connection(&asked));
    socket
}

/// The head of a bulk stream; its connection closes at the end.
fn stream(node: &Node, more: &str) -> Vec<u8> {
    let token = node.token("partner", "flood");
    let head = format!(
        "POST /v1/ari HTTP/1.1\r\nHost: a.example\r\nAuthorization: Bearer {token}\r\n\
         Content-Type: application/x-ndjson\r\nConnection: close\r\n{more}\r\n\r\n"
    );
    head.into_bytes()
}

/// A gigabyte of this byte, compressed to about a thousandth of that.
fn packed(byte: u8) -> Vec<u8> {
    let mut member = GzEncoder::new(Vec::new(), Compression::best());
    member.write_all(&vec![byte; 1 << 20]).unwrap();
    member.finish().unwrap().repeat(1 << 10)
}

/// Sends four streams at a time, each of which would inflate to a gigabyte if the node read all of
/// it.
fn inflating(node: &Node, answered: &Answered, byte: u8) {
    let body = packed(byte);
    let lines = format!("Content-Encoding: gzip\r\nContent-Length: {}", body.len());
    let (to, sent) = (node.http, [stream(node, &lines), body].concat());
    while !answered.enough() {
        thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| {
                    let mut socket = wire::open(to, SENT_AGAIN);
                    // The node may stop reading before everything is sent; the tests of streams
                    // check that it does.
                    let _ = socket.write_all(&sent);
                    wire::is_closed(&mut socket);
                });
            }
        });
    }
}

fn line_feeds(node: &Node, answered: &Answered) {
    inflating(node, answered, b'\n');
}

fn one_long_line(node: &Node, answered: &Answered) {
    inflating(node, answered, b'x');
}

/// Sends six streams of invalid lines, and reads none of the refusals.
fn unread_results(node: &Node, answered: &Answered) {
    let head = stream(node, "Content-Length: 1000000000");
    let lines = b"{}\n".repeat(10_000);
    let open = (0..6).map(|_| {
        let mut socket = wire::open(node.http, PATIENCE);
        socket.set_write_timeout(Some(DRIP)).unwrap();
        socket.write_all(&head).unwrap();
        while socket.write_all(&lines).is_ok() {}
        socket
    });
    let open: Vec<_> = open.collect();
    answered.wait();
    drop(open);
}

fn unread_answers(node: &Node, answered: &Answered) {
    let mut open: Vec<_> = (0..4).map(|_| unread_in_http1(node.http)).collect();
    open.extend((0..20).map(|_| unread_in_http2(node.http)));
    answered.wait();
}

/// Request heads that arrive byte by byte, on many connections.
fn dripping_heads(node: &Node, answered: &Answered) {
    while !answered.enough() {
        let open = || {
            let mut socket = wire::open(node.http, PATIENCE);
            let _ = socket.write_all(b"GET / HTTP/1.1\r\nX-Slow: ");
            socket
        };
        let mut sockets: Vec<_> = (0..200).map(|_| open()).collect();
        // Until the node has closed all of them.
        while !sockets.is_empty() {
            sockets.retain_mut(|socket| socket.write_all(b"a").is_ok());
            thread::park_timeout(DRIP);
        }
    }
}

fn silent_connections(node: &Node, answered: &Answered) {
    let open: Vec<_> = (0..500).map(|_| wire::open(node.http, PATIENCE)).collect();
    answered.wait();
    drop(open);
}

#[test]
#[ignore = "ci: depends on timing"]
fn a_probe_beside_each_flood_is_answered_soon() {
    let mut node = Node::with(SHORT);
    let floods: [(_, Flood); 6] = [
        ("compressed line feeds", line_feeds),
        ("a compressed line", one_long_line),
        ("unread results of streams", unread_results),
        ("unread answers", unread_answers),
        ("dripping heads", dripping_heads),
        ("silent connections", silent_connections),
    ];
    let probes = floods.map(|(name, flood)| {
        let mut probes = Probes::of(name);
        probes.beside(node.http, |answered| flood(&node, answered));
        probes
    });
    assert!(node.runs(), "the node has ended:\n{}", node.said());
    probe::judge(&probes);
}
