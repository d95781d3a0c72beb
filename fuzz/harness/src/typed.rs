//! One cell or form field, given to every parser of what people type.
//!
//! What has one reading keeps it under a declared order or mark, and is read again from its plain
//! form. A number that Rust reads as a float has that value.

use holdfast_api_types::ari::DateOrder;
use holdfast_api_types::typed::{self, DateEvidence, DecimalMark, MarkEvidence};
use holdfast_engine::money::{Amount, Currency, iso4217};

use crate::target::{MIB, Target};

pub const TARGET: Target = Target { name: "typed", seeds, check, memory_max: 16 * MIB };

fn seeds() -> Vec<Vec<u8>> {
    include_str!("../../seeds/typed.txt").lines().map(Vec::from).collect()
}

fn check(input: &[u8]) -> bool {
    let text = String::from_utf8_lossy(input);
    assert!(!typed::folded(&text).contains(char::is_whitespace));
    let time = typed::time(&text);
    assert!(time.is_none_or(|(hour, minute)| hour < 24 && minute < 60));
    let days = typed::weekdays(&text);
    assert!(days.as_ref().is_none_or(|days| (1..=7).contains(&days.len())));
    let accepted = [
        check_date(&text),
        check_amount(&text),
        time.is_some(),
        days.is_some(),
        typed::percent(&text).is_ok(),
        typed::flag(&text).is_some(),
        typed::currency(&text).is_some(),
    ];
    accepted.contains(&true)
}

fn check_date(text: &str) -> bool {
    let mut evidence = DateEvidence::default();
    evidence.note(1, text);
    let Ok(night) = typed::date(text, None) else { return false };
    for order in [DateOrder::Dmy, DateOrder::Mdy] {
        assert_eq!(typed::date(text, Some(order)).unwrap_or(night), night, "a date was guessed");
    }
    let order = evidence.settle(None).expect("a date with one reading is no conflict");
    assert_eq!(typed::date(text, order), Ok(night));
    assert_eq!(typed::date(&night.to_string(), None), Ok(night));
    true
}

fn check_amount(text: &str) -> bool {
    let read = |text: &str, mark| typed::money(text, Currency::THB, mark);
    let mut evidence = MarkEvidence::default();
    evidence.note(1, text, 2);
    let Ok(minor) = read(text, None) else { return false };
    assert!(typed::is_number(text));
    for mark in [DecimalMark::Point, DecimalMark::Comma] {
        assert_eq!(read(text, Some(mark)).unwrap_or(minor), minor, "a mark was guessed");
    }
    let mark = evidence.settle(None).expect("a number with one reading is no conflict");
    assert_eq!(read(text, mark), Ok(minor));
    assert_eq!(read(&iso4217::text(Amount(minor), Currency::THB), None), Ok(minor));
    // A float has 53 bits.
    if let Ok(float) = text.parse::<f64>()
        && minor.unsigned_abs() < 1 << 48
    {
        assert_eq!((float * 100.0).round() as i64, minor);
    }
    true
}
