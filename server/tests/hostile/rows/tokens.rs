//! Malformed tokens, and tokens whose header is not acceptable. The unit tests of `auth` cover
//! correctly signed tokens that must be refused.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

use crate::hostile::table::Expect::{self, Problem};
use crate::hostile::table::{Row, raw};

/// A request with these header lines to an endpoint that needs a token.
fn asked(name: &str, lines: &str, expect: Expect) -> Row {
    raw(
        format!("token: {name}"),
        format!("GET /v1/bookings HTTP/1.1\r\nHost: a\r\n{lines}\r\n"),
        expect,
    )
}

fn bearer(name: &str, head: &str, rest: &str, code: &'static str) -> Row {
    let token = format!("{}{rest}", URL_SAFE_NO_PAD.encode(head));
    asked(name, &format!("Authorization: Bearer {token}\r\n"), Problem(401, code))
}

pub fn rows() -> Vec<Row> {
    let signed = format!(".{}.{}", URL_SAFE_NO_PAD.encode("{}"), "A".repeat(86));
    let invalid = Problem(401, "auth.invalid");
    let long = format!("Authorization: Bearer {}\r\n", "a".repeat(4_097));
    vec![
        asked("none", "", Problem(401, "auth.missing")),
        asked("nothing after the scheme", "Authorization: Bearer\r\n", invalid),
        asked("another scheme", "Authorization: Basic YTpi\r\n", invalid),
        asked("no parts", "Authorization: Bearer abc\r\n", invalid),
        asked("one byte too long", &long, invalid),
        asked(
            "two of them",
            "Authorization: Bearer {guest}\r\nAuthorization: Bearer {guest}\r\n",
            invalid,
        ),
        asked("of a guest, changed", "Authorization: Bearer {guest}x\r\n", invalid),
        bearer("two parts", r#"{"alg":"EdDSA"}"#, ".e30", "auth.invalid"),
        bearer("no algorithm", "{}", &signed, "auth.invalid"),
        bearer("another algorithm", r#"{"alg":"HS256","kid":"0"}"#, &signed, "auth.invalid"),
        bearer("other letters", r#"{"alg":"EDDSA","kid":"0"}"#, &signed, "auth.invalid"),
        bearer(
            "the algorithm twice",
            r#"{"alg":"EdDSA","alg":"EdDSA","kid":"0"}"#,
            &signed,
            "auth.invalid",
        ),
        bearer("no key id", r#"{"alg":"EdDSA"}"#, &signed, "auth.invalid"),
        bearer("another key", r#"{"alg":"EdDSA","kid":"0"}"#, &signed, "auth.unknown_key"),
        bearer(
            "a critical extension",
            r#"{"alg":"EdDSA","kid":"0","crit":["b64"],"b64":false}"#,
            &signed,
            "auth.critical",
        ),
        bearer(
            "an empty critical list",
            r#"{"alg":"EdDSA","kid":"0","crit":[]}"#,
            &signed,
            "auth.critical",
        ),
        bearer("a head that is no object", "[]", &signed, "auth.invalid"),
    ]
}
