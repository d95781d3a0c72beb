//! The length of bodies: impossible lengths and chunks, and incomplete bodies.

use crate::hostile::table::Expect::{self, Bare, Problem};
use crate::hostile::table::{Row, raw};

/// A `POST` of JSON with these framing lines and this body.
fn framed(name: &str, lines: &str, body: &str, expect: Expect) -> Row {
    let key: String = name.chars().filter(char::is_ascii_alphanumeric).collect();
    let text = format!(
        "POST /v1/hotels HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {{partner}}\r\n\
         Idempotency-Key: framing-{key}\r\nContent-Type: application/json\r\n{lines}\r\n\r\n{body}"
    );
    raw(name, text, expect)
}

fn length(value: &str, expect: Expect) -> Row {
    framed(&format!("length `{value}`"), &format!("Content-Length: {value}"), "{}", expect)
}

fn coding(value: &str, expect: Expect) -> Row {
    let lines = format!("Transfer-Encoding: {value}");
    framed(&format!("coding `{value}`"), &lines, "2\r\n{}\r\n0\r\n\r\n", expect)
}

fn chunks(name: &str, body: &str, expect: Expect) -> Row {
    framed(name, "Transfer-Encoding: chunked", body, expect)
}

pub fn rows() -> Vec<Row> {
    let missing = Problem(422, "field.missing");
    let cut = Problem(400, "request.malformed");
    let large = Problem(413, "request.too_large");
    vec![
        length("2", missing),
        length("+2", Bare(400)),
        length("-2", Bare(400)),
        length("0x2", Bare(400)),
        length("2.0", Bare(400)),
        length("2, 3", Bare(400)),
        length("two", Bare(400)),
        length("", Bare(400)),
        length("18446744073709551616", Bare(400)),
        length("262145", large),
        length("1000000000000000000", large),
        framed(
            "two lengths that differ",
            "Content-Length: 2\r\nContent-Length: 3",
            "{}",
            Bare(400),
        ),
        framed(
            "a length past the limit, and asking first",
            "Content-Length: 262145\r\nExpect: 100-continue",
            "",
            large,
        ),
        framed("no length", "X-None: 1", "", cut),
        framed("fewer bytes than announced", "Content-Length: 20", "{}", cut).half_closed(),
        coding("chunked", missing),
        coding("identity", Bare(400)),
        coding("gzip", Bare(400)),
        coding("chunked, identity", Bare(400)),
        coding("xchunked", Bare(400)),
        coding("chunked, chunked", Problem(400, "request.framing")),
        coding("gzip, chunked", Problem(400, "request.framing")),
        coding("CHUNKED", missing),
        framed(
            "a coding twice",
            "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked",
            "2\r\n{}\r\n0\r\n\r\n",
            Problem(400, "request.framing"),
        ),
        framed(
            "a coding and a length",
            "Content-Length: 2\r\nTransfer-Encoding: chunked",
            "2\r\n{}\r\n0\r\n\r\n",
            missing,
        ),
        chunks("chunks that end in time", "1\r\n{\r\n1\r\n}\r\n0\r\n\r\n", missing),
        chunks("an extension of a chunk", "2;a=b\r\n{}\r\n0\r\n\r\n", missing),
        chunks("a chunk without its end", "2\r\n{}0\r\n\r\n", cut),
        chunks("a chunk of no number", "zz\r\n{}\r\n0\r\n\r\n", cut),
        chunks("a chunk of a negative length", "-2\r\n{}\r\n0\r\n\r\n", cut),
        chunks("a chunk longer than can be counted", "fffffffffffffffff\r\n{}\r\n0\r\n\r\n", cut),
        chunks("a chunk cut short", "20\r\n{}", cut).half_closed(),
        chunks("no last chunk", "2\r\n{}\r\n", cut).half_closed(),
        chunks(
            "chunks past the limit",
            &format!("{:x}\r\n{}\r\n0\r\n\r\n", 262_145, " ".repeat(262_145)),
            large,
        ),
    ]
}
