//! Numbers at and beyond the limits of a field, of machine integers and of JSON.

use crate::hostile::table::Expect::{self, Problem};
use crate::hostile::table::{Row, asked, post, shown};

const RANGE: Expect = Problem(422, "field.range");
const INVALID: Expect = Problem(422, "field.invalid");
const MALFORMED: Expect = Problem(400, "request.malformed");
/// The reply to a valid number: the hotel does not exist.
const NO_HOTEL: Expect = Problem(404, "hotel.not_found");

const HOLD: &str = r#"{"hotel_id": "htl_00000000000000000000000000", "check_in": "2100-01-01",
    "check_out": "2100-01-02", "lines": [{"room_type_id": "rt_00000000000000000000000000",
    "rate_plan_id": "rp_00000000000000000000000000", "quantity": 1, "adults": 2, "children_ages": [5]}],
    "ttl_s": 900, "expected_total": {"amount": 1, "currency": "THB"}}"#;

/// A hold with `number` instead of the usual value of a field.
fn held(field: &str, usual: &str, number: &str, expect: Expect) -> Row {
    let (from, to) = (format!("\"{field}\": {usual}"), format!("\"{field}\": {number}"));
    assert!(HOLD.contains(&from), "{from}");
    let name = format!("number: {field} {}", shown(number));
    post(name, ("guest", "/v1/holds"), HOLD.replace(&from, &to), expect)
}

fn amount(number: &str, expect: Expect) -> Row {
    held("amount", "1", number, expect)
}

/// A search with this parameter.
fn search(query: &str, expect: Expect) -> Row {
    let stay = "destination=prv_83&check_in=2100-01-01&check_out=2100-01-02";
    asked(format!("number: ?{query}"), &format!("/v1/search?{stay}&{query}"), expect)
}

pub fn rows() -> Vec<Row> {
    vec![
        amount("0", NO_HOTEL),
        amount("1.0", NO_HOTEL),
        amount("1e3", NO_HOTEL),
        amount("9007199254740991", NO_HOTEL),
        amount("9007199254740992", RANGE),
        amount("9223372036854775807", RANGE),
        amount("-9223372036854775808", RANGE),
        amount("-1", RANGE),
        amount("9223372036854775808", INVALID),
        amount("18446744073709551616", INVALID),
        amount("-9223372036854775809", INVALID),
        amount("1e19", INVALID),
        amount("1e400", INVALID),
        amount("1.5", INVALID),
        // As a 64-bit number it is equal to 0.
        amount("1e-400", NO_HOTEL),
        amount("\"1\"", INVALID),
        amount("true", INVALID),
        amount("null", INVALID),
        amount("[1]", INVALID),
        amount(&"9".repeat(10_000), INVALID),
        amount("01", MALFORMED),
        amount("+1", MALFORMED),
        amount(".5", MALFORMED),
        amount("1.", MALFORMED),
        amount("0x10", MALFORMED),
        amount("1_000", MALFORMED),
        amount("Infinity", MALFORMED),
        amount("๑", MALFORMED),
        held("quantity", "1", "0", RANGE),
        held("quantity", "1", "1001", RANGE),
        held("quantity", "1", "65536", INVALID),
        held("quantity", "1", "-1", INVALID),
        held("adults", "2", "0", RANGE),
        held("adults", "2", "256", INVALID),
        held("children_ages", "[5]", "[18]", RANGE),
        held("children_ages", "[5]", "[-1]", INVALID),
        held(
            "children_ages",
            "[5]",
            &format!("[{}]", ["5"; 17].join(",")),
            Problem(422, "list.too_long"),
        ),
        held("ttl_s", "900", "0", RANGE),
        held("ttl_s", "900", "901", RANGE),
        held("ttl_s", "900", "4294967296", INVALID),
        search("limit=0", RANGE),
        search("limit=201", RANGE),
        search("limit=18446744073709551616", INVALID),
        search("limit=-1", INVALID),
        search("limit=1e2", INVALID),
        search("rooms=0", RANGE),
        search("rooms=65536", INVALID),
        search("min_price=-1", RANGE),
        search("min_price=9223372036854775808", INVALID),
        search("stars=6", RANGE),
    ]
}
