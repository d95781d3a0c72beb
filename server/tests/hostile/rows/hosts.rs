//! `Host` lines: missing, doubled, malformed, or not for this listener.

use super::OPEN;
use crate::hostile::table::Expect::{Bare, Fine, Problem};
use crate::hostile::table::{Row, head, raw, shown};

const HOST: crate::hostile::table::Expect = Problem(400, "request.host");
const MISDIRECTED: crate::hostile::table::Expect = Problem(421, "request.misdirected");

/// A request with this `Host` line.
fn host(value: &str, expect: crate::hostile::table::Expect) -> Row {
    let line = format!("Host: {value}");
    head(format!("host `{}`", shown(value)), &[&format!("GET {OPEN} HTTP/1.1"), &line], expect)
}

/// The same on the operations listener.
fn ops(path: &str, value: &str, expect: crate::hostile::table::Expect) -> Row {
    let line = format!("GET {path} HTTP/1.1");
    head(format!("{path} as `{value}`"), &[&line, &format!("Host: {value}")], expect).ops()
}

pub fn rows() -> Vec<Row> {
    let get = format!("GET {OPEN} HTTP/1.1");
    let absolute = format!("GET http://a.example{OPEN} HTTP/1.1");
    let mut rows = vec![
        host("a.example", Fine(200)),
        host("A.EXAMPLE.:8080", Fine(200)),
        host("127.0.0.1:8080", Fine(200)),
        host("[::1]:8080", Fine(200)),
        host("a.example:", Fine(200)),
        host("", HOST),
        host(":8080", HOST),
        host("a b", HOST),
        host("a.example:http", HOST),
        host("a.example:65536", HOST),
        host("a.example:-1", HOST),
        host("a.example:80:80", HOST),
        host("user@a.example", HOST),
        host("a.example/path", HOST),
        host("a.example?query", HOST),
        host("http://a.example", HOST),
        host("a.example,b.example", HOST),
        host("a%2eexample", HOST),
        host("[::1", HOST),
        host("::1", HOST),
        host("[localhost]", HOST),
        host("[::1]x", HOST),
        host("โรงแรม.example", HOST),
        host(&"a".repeat(259), Fine(200)),
        host(&"a".repeat(260), HOST),
        head("no host", &[&get], HOST),
        head("no host, in HTTP/1.0", &[&format!("GET {OPEN} HTTP/1.0")], Fine(200)),
        head("two hosts", &[&get, "Host: a.example", "Host: b.example"], HOST),
        head("one host twice", &[&get, "Host: a.example", "Host: a.example"], HOST),
        head("a target with its host", &[&absolute, "Host: a.example"], Fine(200)),
        head("a target with another host", &[&absolute, "Host: b.example"], HOST),
        head("a target with a host, and no Host", &[&absolute], HOST),
        head("a blank before the colon", &[&get, "Host : a.example"], Bare(400)),
        raw("a NUL in the host", format!("{get}\r\nHost: a\0b\r\n\r\n"), Bare(400)),
    ];
    for path in ["/healthz", "/readyz", "/metrics", "/v1/ops/status"] {
        rows.push(ops(path, "rebound.example", MISDIRECTED));
        rows.push(ops(path, "localhost.example", MISDIRECTED));
    }
    rows.extend([
        ops("/healthz", "localhost:9090", Fine(200)),
        ops("/healthz", "node.localhost", Fine(200)),
        ops("/healthz", "10.0.0.1", Fine(200)),
        ops("/healthz", "[fd00::1]:9090", Fine(200)),
        ops("/healthz", "127.0.0.1.example", MISDIRECTED),
        ops("/healthz", "user@localhost", HOST),
        ops("/v1/ops/status", "localhost", Problem(401, "auth.invalid")),
        ops("/v1/hotels", "localhost", Problem(404, "route.not_found")),
        head("no host", &["GET /healthz HTTP/1.1"], HOST).ops(),
        head("two hosts", &["GET /healthz HTTP/1.1", "Host: ::1", "Host: localhost"], HOST).ops(),
    ]);
    rows
}
