//! Bodies that are not a JSON object, and the header fields that go with them.

use crate::hostile::table::Expect::{self, Problem};
use crate::hostile::table::{Row, post, raw};

const HOTELS: (&str, &str) = ("partner", "/v1/hotels");

fn body(name: &str, body: impl AsRef<[u8]>, expect: Expect) -> Row {
    post(format!("body: {name}"), HOTELS, body, expect)
}

/// An empty object, with these header lines instead of the usual ones.
fn with(name: &str, lines: &[&str], expect: Expect) -> Row {
    let text = format!(
        "POST /v1/hotels HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n{}\r\n\r\n{{}}",
        lines.join("\r\n")
    );
    raw(name, text, expect)
}

pub fn rows() -> Vec<Row> {
    let malformed = Problem(400, "request.malformed");
    let media = Problem(415, "request.media_type");
    let coding = Problem(415, "request.content_encoding");
    let (token, key) = ("Authorization: Bearer {partner}", "Idempotency-Key: bodies");
    let json = "Content-Type: application/json";
    vec![
        body("nothing", "", malformed),
        body("blanks", "   ", malformed),
        body("a cut object", "{\"name\":", malformed),
        body("a comma too many", "{\"stars\":4,}", malformed),
        body("not a number", "{\"lat\":NaN}", malformed),
        body("a number past any", "{\"lat\":1e999}", Problem(422, "field.invalid")),
        body("single quotes", "{'stars':4}", malformed),
        body("a comment", "{/* */}", malformed),
        body("a byte order mark", b"\xef\xbb\xbf{}", malformed),
        body("not UTF-8", b"{\"property_type\":\"\xff\"}", malformed),
        body(
            "half a surrogate pair",
            "{\"property_type\":\"\\ud800\"}",
            Problem(422, "field.invalid"),
        ),
        body("a bare control character", "{\"property_type\":\"\u{1}\"}", malformed),
        body("two objects", "{}{}", malformed),
        body("brackets 200 deep", "[".repeat(200), malformed),
        body("an unknown field", "{\"colour\":1}", Problem(422, "field.unknown")),
        body(
            "a field of 100,000 letters",
            format!("{{\"{}\":1}}", "a".repeat(100_000)),
            Problem(422, "field.unknown"),
        ),
        with("no token", &[key, json], Problem(401, "auth.missing")),
        with("no key", &[token, json], Problem(400, "idempotency.missing")),
        with(
            "an empty key",
            &[token, json, "Idempotency-Key:"],
            Problem(400, "idempotency.invalid"),
        ),
        with(
            "a key of 256",
            &[token, json, &format!("Idempotency-Key: {}", "k".repeat(256))],
            Problem(400, "idempotency.invalid"),
        ),
        with("no media type", &[token, key], media),
        with("plain text", &[token, key, "Content-Type: text/plain"], media),
        with("a form", &[token, key, "Content-Type: application/x-www-form-urlencoded"], media),
        with("two media types", &[token, key, "Content-Type: application/json, text/plain"], media),
        with("a compressed object", &[token, key, json, "Content-Encoding: gzip"], coding),
        with("an unknown coding", &[token, key, json, "Content-Encoding: x"], coding),
    ]
}
