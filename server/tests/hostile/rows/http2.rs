//! HTTP/2: invalid frames and heads, and heads that must be refused. The HTTP/2 library reports
//! most violations as `PROTOCOL_ERROR`, even if RFC 9113 has a more precise code, and accepts a
//! client that sends no settings.

use super::OPEN;
use crate::hostile::frames::{
    ACK, CONTINUATION, DATA, END_HEADERS, END_STREAM, FLOW_CONTROL_ERROR, FRAME_SIZE_ERROR,
    HEADERS, PING, PREFACE, PRIORITY, PROTOCOL_ERROR, PUSH_PROMISE, RST_STREAM, SETTINGS,
    WINDOW_UPDATE, block, connection, fields, frame, request,
};
use crate::hostile::table::Expect::{self, Bare, Closed, Fine, GoAway, Problem, Reset};
use crate::hostile::table::{Row, raw};

/// These frames after the preface and settings.
fn frames(name: &str, frames: &[Vec<u8>], expect: Expect) -> Row {
    raw(name, connection(frames), expect).http2()
}

/// One request with these fields and no body.
fn head(name: &str, fields: &[(&str, &str)], expect: Expect) -> Row {
    frames(name, &[request(1, fields)], expect)
}

/// Settings with one value.
fn setting(name: &str, id: u16, value: u32, expect: Expect) -> Row {
    let payload = [&id.to_be_bytes()[..], &value.to_be_bytes()].concat();
    frames(name, &[frame(SETTINGS, 0, 0, &payload)], expect)
}

fn good() -> Vec<u8> {
    request(1, &fields(OPEN, &[]))
}

pub fn rows() -> Vec<Row> {
    let mut rows = of_frames();
    rows.extend(of_heads());
    rows
}

fn of_frames() -> Vec<Row> {
    let whole = END_HEADERS | END_STREAM;
    let block = block(&fields(OPEN, &[]));
    let most = 2_u32.pow(31) - 1;
    vec![
        frames("a request", &[good()], Fine(200)),
        frames("an unknown frame", &[frame(0xfa, 0, 0, b"?"), good()], Fine(200)),
        raw("no settings", [PREFACE, &good()].concat(), Fine(200)).http2(),
        raw("a wrong preface", &b"PRI * HTTP/2.0\r\n\r\nXX\r\n\r\n"[..], Closed).http2(),
        frames("data of no stream", &[frame(DATA, 0, 0, b"x")], GoAway(PROTOCOL_ERROR)),
        frames("data of an idle stream", &[frame(DATA, 0, 1, b"x")], GoAway(PROTOCOL_ERROR)),
        frames("a head of no stream", &[frame(HEADERS, whole, 0, &block)], GoAway(PROTOCOL_ERROR)),
        frames(
            "a head of the server's stream",
            &[frame(HEADERS, whole, 2, &block)],
            GoAway(PROTOCOL_ERROR),
        ),
        frames(
            "a frame past its size",
            &[frame(DATA, 0, 1, &[0; 16_385])],
            GoAway(FRAME_SIZE_ERROR),
        ),
        frames("a ping of seven bytes", &[frame(PING, 0, 0, &[0; 7])], GoAway(PROTOCOL_ERROR)),
        frames("a ping of a stream", &[frame(PING, 0, 1, &[0; 8])], GoAway(PROTOCOL_ERROR)),
        frames("settings of five bytes", &[frame(SETTINGS, 0, 0, &[0; 5])], GoAway(PROTOCOL_ERROR)),
        frames("settings of a stream", &[frame(SETTINGS, 0, 1, &[])], GoAway(PROTOCOL_ERROR)),
        frames(
            "acknowledged settings that say something",
            &[frame(SETTINGS, ACK, 0, &[0, 3, 0, 0, 0, 1])],
            GoAway(PROTOCOL_ERROR),
        ),
        frames(
            "a window opened by nothing",
            &[frame(WINDOW_UPDATE, 0, 0, &[0; 4])],
            GoAway(PROTOCOL_ERROR),
        ),
        frames(
            "a window past the largest",
            &[frame(WINDOW_UPDATE, 0, 0, &most.to_be_bytes())],
            GoAway(FLOW_CONTROL_ERROR),
        ),
        frames(
            "a continuation of nothing",
            &[frame(CONTINUATION, END_HEADERS, 1, &block)],
            GoAway(PROTOCOL_ERROR),
        ),
        frames(
            "a ping within a head",
            &[frame(HEADERS, END_STREAM, 1, &block), frame(PING, 0, 0, &[0; 8])],
            GoAway(PROTOCOL_ERROR),
        ),
        frames(
            "a reset of an idle stream",
            &[frame(RST_STREAM, 0, 1, &[0; 4])],
            GoAway(PROTOCOL_ERROR),
        ),
        frames(
            "a promise of a client",
            &[frame(PUSH_PROMISE, END_HEADERS, 1, &[0, 0, 0, 2])],
            GoAway(PROTOCOL_ERROR),
        ),
        frames(
            "a priority of four bytes",
            &[frame(PRIORITY, 0, 1, &[0; 4])],
            GoAway(PROTOCOL_ERROR),
        ),
        frames(
            "an index of no field",
            &[frame(HEADERS, whole, 1, &[0xff, 0xff, 0x03])],
            GoAway(PROTOCOL_ERROR),
        ),
        frames("the index zero", &[frame(HEADERS, whole, 1, &[0x80])], GoAway(PROTOCOL_ERROR)),
        frames(
            "a table past its size",
            &[frame(HEADERS, whole, 1, &[0x3f, 0xe1, 0xff, 0x03])],
            GoAway(PROTOCOL_ERROR),
        ),
        setting("a window past the largest in settings", 4, 1 << 31, GoAway(PROTOCOL_ERROR)),
        setting("frames of 100 bytes", 5, 100, GoAway(PROTOCOL_ERROR)),
        setting("a push of 2", 2, 2, GoAway(PROTOCOL_ERROR)),
    ]
}

fn of_heads() -> Vec<Row> {
    let with =
        |name: &'static str, more: &[(&str, &str)], expect| head(name, &fields(OPEN, more), expect);
    let many: Vec<_> = (0..900).map(|at| format!("x-{at}")).collect();
    let lines = |count: usize| many.iter().take(count).map(|name| (name.as_str(), "1"));
    let (bound, past): (Vec<_>, Vec<_>) = (lines(64).collect(), lines(65).collect());
    let (more, all): (Vec<_>, Vec<_>) = (lines(700).collect(), lines(900).collect());
    let host = Problem(400, "request.host");
    let many_lines = Problem(431, "request.head_too_large");
    let named = |authority: &'static str| {
        [(":method", "GET"), (":scheme", "http"), (":authority", authority), (":path", OPEN)]
    };
    vec![
        with("64 header lines", &bound, Fine(200)),
        with("65 header lines", &past, many_lines),
        with("700 header lines", &more, many_lines),
        // More bytes than a head may have: it is refused before there is a request.
        with("900 header lines", &all, Bare(431)),
        with("the same host", &[("host", "a.example")], Fine(200)),
        with("another host", &[("host", "b.example")], host),
        with("two hosts", &[("host", "a.example"), ("host", "a.example")], host),
        head("a user in the authority", &named("user@a.example"), host),
        head("a port past the largest", &named("a.example:65536"), host),
        head(
            "no authority and a host",
            &[(":method", "GET"), (":scheme", "http"), (":path", OPEN), ("host", "a.example")],
            Fine(200),
        ),
        head(
            "no authority and no host",
            &[(":method", "GET"), (":scheme", "http"), (":path", OPEN)],
            host,
        ),
        head(
            "no path",
            &[(":method", "GET"), (":scheme", "http"), (":authority", "a.example")],
            Reset(PROTOCOL_ERROR),
        ),
        head(
            "no method",
            &[(":scheme", "http"), (":authority", "a"), (":path", OPEN)],
            Reset(PROTOCOL_ERROR),
        ),
        head(
            "a path of bad encoding",
            &fields("/v1/hotels/%zz", &[]),
            Problem(400, "request.path"),
        ),
        head("nothing there", &fields("/v1/nothing", &[]), Problem(404, "route.not_found")),
        with("an upper-case name", &[("X-A", "1")], GoAway(PROTOCOL_ERROR)),
        with("a connection's field", &[("connection", "close")], Reset(PROTOCOL_ERROR)),
        with("a coding of HTTP/1", &[("transfer-encoding", "chunked")], Reset(PROTOCOL_ERROR)),
        with(
            "a pseudo-field after others",
            &[("x-a", "1"), (":path", OPEN)],
            Reset(PROTOCOL_ERROR),
        ),
        with("a pseudo-field twice", &[(":path", OPEN)], Reset(PROTOCOL_ERROR)),
        with("a reply's pseudo-field", &[(":status", "200")], Reset(PROTOCOL_ERROR)),
        with("a length and no body", &[("content-length", "5")], Reset(PROTOCOL_ERROR)),
    ]
}
