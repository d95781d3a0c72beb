//! A property of the parsers of what people type: a value reads back from every way of writing it.

use holdfast_api_types::ari::DateOrder;
use holdfast_api_types::language::Language;
use holdfast_api_types::typed::{self, DecimalMark};
use holdfast_engine::Night;
use holdfast_engine::money::{Amount, Currency, iso4217};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::{Config, RngSeed};

fn in_thai_digits(text: &str) -> String {
    let thai = |symbol: char| symbol.to_digit(10).and_then(|digit| char::from_u32(0xE50 + digit));
    text.chars().map(|symbol| thai(symbol).unwrap_or(symbol)).collect()
}

proptest! {
    #![proptest_config(Config {
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..Config::default()
    })]

    #[test]
    fn a_date_reads_back_from_every_form(
        night in (0..65_000_u16).prop_map(Night),
        language in select(vec![Language::En, Language::Th]),
        era_years in select(vec![0_i16, 543]),
        time in select(vec!["", " 0:00", "T00:00:00Z", " 12:00:00 AM"]),
    ) {
        let date = night.date();
        let year = date.year() + era_years;
        let month = date.month();
        let day = date.day();
        let weekday = language.weekday(date.weekday().to_monday_one_offset());
        for (text, order) in [
            (format!("{year}-{month:02}-{day:02}"), None),
            (format!("{year}{month:02}{day:02}"), None),
            (format!("{weekday} {day} {} {year}", language.short_month(date)), None),
            (format!("{} {day}, {year}", language.month(date)), None),
            (format!("{day:02}.{month:02}.{year}"), Some(DateOrder::Dmy)),
            (format!("{month}/{day}/{year}"), Some(DateOrder::Mdy)),
        ] {
            let text = text + time;
            prop_assert_eq!(typed::date(&text, order), Ok(night), "{}", text);
            prop_assert_eq!(typed::date(&in_thai_digits(&text), order), Ok(night), "{}", text);
        }
    }

    #[test]
    fn an_amount_reads_back_from_every_form(
        minor in prop_oneof![0..2_000_i64, 0..2_000_000_i64, 0..4_000_000_000_i64],
        currency in select(vec![Currency::THB, Currency(*b"JPY"), Currency(*b"KWD")]),
        grouping in select(vec!["", " ", "\u{a0}", "'"]),
    ) {
        let usual = iso4217::text(Amount(minor), currency);
        let german = usual.replace(',', "_").replace('.', ",").replace('_', ".");
        let decimals = iso4217::exponent(currency).unwrap();
        for (text, mark) in [
            (usual.replace(',', grouping), DecimalMark::Point),
            (german.replace('.', grouping), DecimalMark::Comma),
            (in_thai_digits(&usual), DecimalMark::Point),
            (format!("{minor}E-{decimals}"), DecimalMark::Comma),
            (usual, DecimalMark::Point),
            (german, DecimalMark::Comma),
        ] {
            prop_assert_eq!(typed::money(&text, currency, Some(mark)), Ok(minor), "{}", text);
        }
    }
}
