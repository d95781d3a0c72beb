//! Request heads: too many lines, too long, malformed, and header fields with invalid values.

use super::OPEN;
use crate::hostile::table::Expect::{self, Bare, Fine, Problem};
use crate::hostile::table::{Row, head, raw, shown};

/// A head with `Host` and this line.
fn with(line: &str, expect: Expect) -> Row {
    head(
        format!("line `{}`", shown(line)),
        &[&format!("GET {OPEN} HTTP/1.1"), "Host: a", line],
        expect,
    )
}

/// A head with `count` lines, `Host` included.
fn lines(count: usize, expect: Expect) -> Row {
    let more: String = (1..count).map(|at| format!("x-{at}: 1\r\n")).collect();
    let text = format!("GET {OPEN} HTTP/1.1\r\nHost: a\r\n{more}\r\n");
    raw(format!("{count} header lines"), text, expect)
}

/// A request line with this version.
fn version(version: &str, expect: Expect) -> Row {
    let line = format!("GET {OPEN} {version}");
    head(format!("version `{version}`"), &[&line, "Host: a"], expect)
}

pub fn rows() -> Vec<Row> {
    let get = format!("GET {OPEN} HTTP/1.1\r\nHost: a\r\n");
    vec![
        lines(64, Fine(200)),
        lines(65, Problem(431, "request.head_too_large")),
        lines(128, Problem(431, "request.head_too_large")),
        lines(129, Bare(431)),
        lines(900, Bare(431)),
        with(&format!("X-Long: {}", "a".repeat(20_000)), Fine(200)),
        with(&format!("X-Long: {}", "a".repeat(40_000)), Bare(431)),
        with("X Y: 1", Bare(400)),
        with("X-No-Colon", Bare(400)),
        with(": nameless", Bare(400)),
        with("X-Thai-ก: 1", Bare(400)),
        with("X-Latin: caf\u{e9}", Fine(200)),
        raw("a folded line", format!("{get}X-A: 1\r\n folded\r\n\r\n"), Bare(400)),
        raw("a NUL in a value", format!("{get}X-A: 1\02\r\n\r\n"), Bare(400)),
        raw("a bare CR in a value", format!("{get}X-A: 1\r2\r\n\r\n"), Bare(400)),
        raw("an escape in a value", format!("{get}X-A: \u{1b}[2J\r\n\r\n"), Bare(400)),
        raw("line feeds alone", format!("GET {OPEN} HTTP/1.1\nHost: a\n\n"), Fine(200)),
        raw("empty lines before", format!("\r\n\r\n{get}\r\n"), Fine(200)),
        raw("no version", format!("GET {OPEN}\r\n\r\n"), Bare(400)),
        raw("noise", vec![0xf5; 64], Bare(400)),
        raw("the hello of TLS", b"\x16\x03\x01\x00\x05\x01\x00\x00\x01\x03".to_vec(), Bare(400)),
        raw("another protocol", "SSH-2.0-client\r\n\r\n", Bare(400)),
        raw("half a head, and no more", get.clone(), Expect::Closed).half_closed(),
        raw("nothing, and no more", "", Expect::Closed).half_closed(),
        version("HTTP/0.9", Bare(400)),
        version("HTTP/1.2", Bare(400)),
        version("HTTP/2.0", Bare(400)),
        version("HTTP/11", Bare(400)),
        version("http/1.1", Bare(400)),
        version("HTTP/1.1 x", Bare(400)),
        with("Min-Engine-Index: 5", Problem(400, "engine.position")),
        with("Min-Engine-Index: 1.5", Problem(400, "engine.position")),
        with("Min-Engine-Index: 0.-5", Problem(400, "engine.position")),
        with("Min-Engine-Index: 0.18446744073709551616", Problem(400, "engine.position")),
        with("Min-Engine-Index: 0.18446744073709551615", Problem(503, "engine.behind")),
        with("Max-Engine-Age: -1", Problem(400, "engine.age")),
        with("Max-Engine-Age: 1.5", Problem(400, "engine.age")),
        with("Max-Engine-Age: +5", Problem(400, "engine.age")),
        with("Max-Engine-Age: 9223372036854775807", Fine(200)),
        with("Max-Engine-Age: 9223372036854775808", Problem(400, "engine.age")),
        with("Engine-Read: stale", Problem(400, "engine.read")),
        with("traceparent: 00-xyz", Fine(200)),
        with("Connection: host", Fine(200)),
        with("Upgrade: h2c", Fine(200)),
        with("X-Forwarded-For: 192.0.2.1", Fine(200)),
        with("Expect: 200-ok", Fine(200)),
    ]
}
