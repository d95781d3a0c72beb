//! Invalid dates, dates of other calendars, and impossible stays.

use crate::hostile::table::Expect::{self, Problem};
use crate::hostile::table::{Row, asked, post};

const DATE: Expect = Problem(422, "date.invalid");
/// The reply to a valid date: the hotel does not exist.
const NO_HOTEL: Expect = Problem(404, "hotel.not_found");
const HOTEL: &str = "htl_00000000000000000000000000";

/// A query with this check-in date.
fn first(date: &str, expect: Expect) -> Row {
    let stay = format!("check_in={date}&check_out=2148-12-31");
    asked(format!("date: check_in={date}"), &format!("/v1/hotels/{HOTEL}/offers?{stay}"), expect)
}

/// A search with these dates.
fn stay(check_in: &str, check_out: &str, code: &'static str) -> Row {
    let stay = format!("check_in={check_in}&check_out={check_out}");
    let target = format!("/v1/search?destination=prv_83&{stay}");
    asked(format!("stay: {stay}"), &target, Problem(422, code))
}

/// A promotion with this start date, which is written as JSON.
fn said(date: &str, expect: Expect) -> Row {
    let body = format!(
        r#"{{"code": "DATES", "discount": {{"percent_bp": 1}}, "stay_from": {date},
            "hotel_ids": ["{HOTEL}"]}}"#
    );
    post(format!("date: {date}"), ("partner", "/v1/promo-codes"), body, expect)
}

pub fn rows() -> Vec<Row> {
    let mut rows: Vec<Row> = [
        "2027-02-29",
        "2100-02-29",
        "2027-02-30",
        "2027-04-31",
        "2027-13-01",
        "2027-00-10",
        "2027-01-00",
        "2027-01-32",
        "0000-00-00",
        "0000-01-01",
        "0001-01-01",
        "1969-12-31",
        "2149-01-01",
        "2569-01-10",
        "2570-02-29",
        "9999-12-31",
        "12027-01-10",
        "-2027-01-10",
        "%2B2027-01-10",
        "27-01-10",
        "2027-1-1",
        "2027-010",
        "2027-W02-1",
        "20270110",
        "2027/01/10",
        "10-01-2027",
        "2027-01-10T00:00:00Z",
        "2027-01-10%20",
        "%E0%B9%92%E0%B9%90%E0%B9%92%E0%B9%97-01-10",
        "today",
        "1799550000",
        "",
    ]
    .into_iter()
    .map(|date| first(date, DATE))
    .collect();
    rows.extend([
        first("2028-02-29", NO_HOTEL),
        first("2000-02-29", NO_HOTEL),
        first("1970-01-01", NO_HOTEL),
        stay("2100-01-02", "2100-01-02", "stay.too_short"),
        stay("2100-01-02", "2100-01-01", "stay.too_short"),
        stay("2100-01-01", "2101-01-02", "stay.too_long"),
        stay("1970-01-01", "2148-12-31", "stay.too_long"),
        stay("2148-12-30", "2148-12-31", "stay.beyond_horizon"),
        stay("1970-01-01", "1970-01-02", "stay.in_past"),
        said(r#""2027-02-29""#, DATE),
        said(r#""2569-04-13""#, DATE),
        said(r#""0000-04-13""#, DATE),
        said(r#""2027-04-13\u0000""#, DATE),
        said(r#""2028-02-29""#, NO_HOTEL),
        said("20270413", Problem(422, "field.invalid")),
        said("[2027, 4, 13]", Problem(422, "field.invalid")),
        said("false", Problem(422, "field.invalid")),
    ]);
    rows
}
