//! Tests of CSV as tables: what was written, and what it means or why it is refused.

mod files;
mod forms;
mod layouts;
mod random_layouts;

use super::*;
use crate::ari::Line;
use crate::ari::format::decoder::tests::decode;
use crate::ari::format::{Decoder, Format, Options, Step};

#[test]
fn a_row_means_what_its_json_means() {
    let header = "Room_Type;from;to;days;price;occupancy_prices;closed;min_stay_arrival;\
                  max_advance;release_days;allotment;hotel_name;currency;";
    let row = r#" "rt_1" ;13.4.2027;2027-04-30;"Fri; sat";1500,5;1=12,5|2=15;TRUE;default;none;3;;"a ""b"";";THB;"#;
    let json = r#"{"room_type":"rt_1","from":"2027-04-13","to":"2027-04-30","days":["fri","sat"],
        "price":150050,"occupancy_prices":[{"adults":1,"price":1250},{"adults":2,"price":1500}],
        "closed":true,"clear":["min_stay_arrival"],"max_advance":null,"release_days":3,
        "currency":"THB","hotel_name":"a \"\"b\"\";"}"#;
    let mut decoder = Decoder::new(Options { format: Format::Csv, ..Options::default() });
    decoder.push(format!("{header}\n{row}\n").into());
    assert!(matches!(decoder.step(), Step::Pause));
    let Step::Line(parsed) = decoder.step() else { panic!("no line") };
    assert_eq!(parsed.line.unwrap(), serde_json::from_str::<Line<'_>>(json).unwrap());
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
        ("H,overbook\nR\nR,1,5\n,,,\nR,1", &["2", "3:5 csv.ragged_row", "5"]),
        ("H,overbook,\nR,1,5\n", &["2:5 csv.ragged_row"]),
        ("H,overbook\nR,\"1\nR,\"1\"5\nR,\"1\"\r\n", &["2:4 csv.quote", "3:4 csv.quote", "4"]),
        ("sep=,\r\nH,overbook\nR", &["3:4 csv.ragged_row"]),
        (&format!("H\n{}R", ",,\n".repeat(2_000)), &["2002"]),
        ("H,notes\nR,\"a\n\nb,\n\"\nR,\"\"\n\"\",\"\"\rR", &["2", "3", "5"]),
        ("H,notes\nR,\"a\nR,b\nR,5\"\n", &["2:4 csv.quote", "3", "4"]),
        ("H,notes\nR,\"a\nR,b", &["2:4 csv.quote", "3"]),
        ("a title\n# a comment\nH\nR\nH\nR\ntotal,,2\nthe end", &["4", "6"]),
        ("H,available rooms\n", &["1:4 csv.ambiguous_header", "csv.ambiguous_header"]),
        ("room_type,start,stop,rooms\nR,1\n", &["1:3 csv.unknown_header", "csv.unknown_header"]),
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
    for (text, written) in
        [("ห้อง A-1; B", "ห้อง A-1; B"), ("a;=1+1;", "a;'=1+1;"), ("\t=1\n\"@a", "\t'=1\n'\"@a")]
    {
        assert_eq!((&*inert(text), &*original(written)), (written, text));
    }
}
