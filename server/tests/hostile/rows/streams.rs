//! Bulk streams: media types, encodings, sources and callers that are refused. Errors in lines are
//! reported line by line with status 200; the tests of the bulk stream cover them.

use crate::hostile::table::Expect::{self, Problem};
use crate::hostile::table::{Row, raw};

/// A stream of one blank line, with these header lines.
fn stream(name: &str, query: &str, lines: &[&str], expect: Expect) -> Row {
    let text = format!(
        "POST /v1/ari{query} HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n{}\r\n\r\n\n",
        lines.join("\r\n")
    );
    raw(format!("stream: {name}"), text, expect)
}

pub fn rows() -> Vec<Row> {
    let (token, ndjson) = ("Authorization: Bearer {partner}", "Content-Type: application/x-ndjson");
    let coded = |name: &str, coding: &str, expect| {
        stream(name, "", &[token, ndjson, &format!("Content-Encoding: {coding}")], expect)
    };
    let (coding, media) =
        (Problem(415, "request.content_encoding"), Problem(415, "request.media_type"));
    let source = |name: &str, query: &str| {
        stream(name, query, &[token, ndjson], Problem(422, "field.invalid"))
    };
    vec![
        stream("no token", "", &[ndjson], Problem(401, "auth.missing")),
        stream(
            "of a guest",
            "",
            &["Authorization: Bearer {guest}", ndjson],
            Problem(403, "auth.forbidden"),
        ),
        stream("no type", "", &[token], media),
        stream("JSON", "", &[token, "Content-Type: application/json"], media),
        stream("HTML", "", &[token, "Content-Type: text/html"], media),
        coded("brotli", "br", coding),
        coded("deflate", "deflate", coding),
        coded("zstd in gzip", "zstd, gzip", coding),
        coded("gzip twice", "gzip, gzip", coding),
        coded("a coding without a name", "", coding),
        source("an empty source", "?source="),
        source("a source with a blank", "?source=a%20b"),
        source("a source of 65 letters", &format!("?source={}", "s".repeat(65))),
    ]
}
