//! Tests of CSV as tables: what was written, and what it means or why it is refused.

use super::*;
use crate::ari::format::decoder::tests::decode;
use crate::ari::format::{Format, Options};
use crate::ari::{DateOrder, Line};

#[test]
fn numbers_are_read_exactly_or_refused() {
    const THOUSANDS: Result<i64, &str> = Err("csv.thousands_separator");
    const NO_NUMBER: Result<i64, &str> = Err("csv.number");
    for (text, decimals, separator, wanted) in [
        ("1500", 2, b',', Ok(150_000)),
        ("1500.5", 2, b',', Ok(150_050)),
        ("1500,05", 2, b';', Ok(150_005)),
        ("1500.05", 2, b'\t', Ok(150_005)),
        ("-0.29", 2, b',', Ok(-29)),
        ("1500.1000", 2, b',', Ok(150_010)),
        ("5000,00", 0, b';', Ok(5_000)),
        ("1.250", 3, b',', Ok(1_250)),
        ("1,250", 3, b';', Ok(1_250)),
        ("1.250", 3, b';', THOUSANDS),
        ("1,250", 3, b'\t', THOUSANDS),
        ("1,500", 2, b';', THOUSANDS),
        ("1.500", 2, b',', THOUSANDS),
        ("1.000", 0, b',', THOUSANDS),
        ("1,500.00", 2, b',', THOUSANDS),
        ("1\u{202f}500,00", 2, b';', THOUSANDS),
        ("1'500", 2, b';', THOUSANDS),
        ("1500,05", 2, b',', NO_NUMBER),
        ("15 00", 2, b';', NO_NUMBER),
        ("1500.0001", 2, b',', NO_NUMBER),
        ("10.5", 0, b',', NO_NUMBER),
        ("1.5E+03", 2, b',', NO_NUMBER),
        ("฿1500", 2, b',', NO_NUMBER),
        ("1500.", 2, b',', NO_NUMBER),
        ("9223372036854775807", 2, b',', Err("field.range")),
        ("99999999999999999999.5", 2, b',', Err("field.range")),
    ] {
        let found = number::scaled(text, decimals, separator).map_err(|it| it.code);
        assert_eq!(found, wanted.map_err(str::to_owned), "{text}");
    }
    assert!(number::minor("1500.00", b',').unwrap_err().detail.contains("major units"));
}

#[test]
fn a_date_needs_one_reading_or_a_declared_order() {
    let dmy = Some(DateOrder::Dmy);
    let mdy = Some(DateOrder::Mdy);
    for (text, order, wanted) in [
        ("2027-04-01", dmy, "2027-04-01"),
        ("2027/4/1", None, "2027-04-01"),
        ("13.04.2027", None, "2027-04-13"),
        ("4/13/2027", None, "2027-04-13"),
        ("4/4/2027", None, "2027-04-04"),
        ("1-Apr-2027", None, "2027-04-01"),
        ("1-Apr-27", mdy, "2027-04-01"),
        ("01.04.27", dmy, "2027-04-01"),
        ("01/04/2027", mdy, "2027-01-04"),
        ("01/04/2027", None, "two ways"),
        ("28/04/27", None, "two ways"),
        ("4/13/2027", dmy, "no such day"),
        ("1/4/2570", None, "write 2027"),
        ("29/2/71", dmy, "write 2028"),
        ("46478", dmy, "expected a date"),
    ] {
        let found = date::iso(text, order).map_or_else(|why| why.detail, |it| it.to_string());
        assert!(found.contains(wanted), "{text}: {found}");
    }
    for (text, wanted) in [("9:00", "09:00"), ("18:00:00", "18:00"), ("12:30:00 AM", "00:30")] {
        assert_eq!(&*date::time(text), wanted);
    }
}

#[test]
fn a_row_means_what_its_json_means() {
    let header = "Room_Type;from;to;days;price;occupancy_prices;closed;min_stay_arrival;\
                  max_advance;release_days;allotment;hotel_name;currency;";
    let row = r#" "rt_1" ;13.4.2027;2027-04-30;"Fri; sat";1500,5;1=12,5|2=15;TRUE;default;none;3;;"a ""b"";";THB;"#;
    let json = r#"{"room_type":"rt_1","from":"2027-04-13","to":"2027-04-30","days":["fri","sat"],
        "price":150050,"occupancy_prices":[{"adults":1,"price":1250},{"adults":2,"price":1500}],
        "closed":true,"clear":["min_stay_arrival"],"max_advance":null,"release_days":3,
        "currency":"THB","hotel_name":"a \"\"b\"\";"}"#;
    let mut found = Line::default();
    Header::read(header, &Options::default()).unwrap().read_row(row, &mut found).unwrap();
    assert_eq!(found, serde_json::from_str::<Line<'_>>(json).unwrap());
}

#[test]
fn every_field_of_a_line_is_a_column() {
    let known = serde_json::from_str::<Line<'_>>(r#"{"?":0}"#).unwrap_err().to_string();
    let fields: Vec<_> = known.split('`').skip(3).step_by(2).collect();
    assert!(fields.len() > 20, "{known}");
    for field in fields {
        assert!(Column::named(field).is_some(), "{field}");
    }
}

#[test]
fn faults_are_named_with_row_and_column() {
    for (text, wanted) in [
        ("", &["1:1 csv.empty", "csv.empty"][..]),
        ("H", &[]),
        ("H,to\nR,1\n", &["1:4 csv.duplicate_header", "csv.duplicate_header"]),
        ("H,prise\n", &["1:4 csv.unknown_header", "csv.unknown_header"]),
        ("hotel,from\n", &["1:3 csv.missing_header", "csv.missing_header"]),
        ("H,price,price_minor\n", &["1:5 csv.price_units", "csv.price_units"]),
        ("H,price\n", &["1:5 csv.currency_required", "csv.currency_required"]),
        ("H,price,currency\nR,1,\nR,,\n", &["2 csv.currency_required", "3"]),
        ("H,overbook\nR\nR,1,5\n,,,\nR,1", &["2:4 csv.ragged_row", "3:5 csv.ragged_row", "5"]),
        ("H,overbook,\nR,1,5\n", &["2:5 csv.ragged_row"]),
        ("H,overbook\nR,\"1\nR,\"1\"5\nR,\"1\"\r\n", &["2:4 csv.quote", "3:4 csv.quote", "4"]),
        ("sep=,\r\nH,overbook\nR", &["3:4 csv.ragged_row"]),
        (&format!("H\n{}R", ",,\n".repeat(2_000)), &["2002"]),
        ("hotel,from,to,room_type_name\nR,a\nR,\n", &["2 ari.room_type_required", "3"]),
        ("hotel,from,to,rate_plan_name\nR,a\n", &["2 ari.room_type_required"]),
        ("H,rate_plan_name,closed\nR,a,yes\nR,a,\n", &["2 ari.rate_plan_required", "3"]),
        ("H,allotment_delta\nR,1\n", &["2 ari.seq_required"]),
        ("H,allotment_delta,seq\nR,1,1\nR,1,\n", &["2", "3 field.missing"]),
    ] {
        let text = text.replace('H', "room_type,from,to").replace('R', "x,2027-04-01,2027-04-01");
        for separator in [",", ";", "\t"] {
            let options = Options { format: Format::Csv, ..Options::default() };
            assert_eq!(decode(options, text.replace(',', separator)), wanted, "{text}");
        }
    }
}

#[test]
fn text_that_looks_like_a_formula_gets_an_apostrophe() {
    for text in ["=1+1", "+66", "-5 %", "@home", " =1"] {
        assert_eq!(inert(text), format!("'{text}"));
    }
    assert_eq!(inert("ห้อง A-1"), "ห้อง A-1");
}
