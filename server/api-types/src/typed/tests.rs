//! Tests of the parsers as tables: what was typed, and what it means or why it is refused.

use holdfast_engine::money::Currency;

use super::*;
use crate::ari::{DateOrder, Day, Refusal};

const DMY: Option<DateOrder> = Some(DateOrder::Dmy);
const MDY: Option<DateOrder> = Some(DateOrder::Mdy);
const POINT: Option<DecimalMark> = Some(DecimalMark::Point);
const COMMA: Option<DecimalMark> = Some(DecimalMark::Comma);
const THOUSANDS: &str = "csv.thousands_separator";

#[track_caller]
fn assert_read<T: PartialEq + std::fmt::Debug>(
    text: &str,
    found: Result<T, Refusal>,
    wanted: Result<T, &str>,
) {
    assert_eq!(found.map_err(|it| it.code), wanted.map_err(str::to_owned), "{text}");
}

#[test]
fn a_date_with_one_reading_needs_no_order_and_ignores_one() {
    let texts = "2027-08-03|2570-08-03|2027/8/3|2027. 8. 3.|20270803|25700803|2027-Aug-03|\
        3 August 2027|3-Aug-27|03AUG2027|3 Aug '27|Aug 3, 2027|Aug. 3rd, 27|the 3rd of August, 2027|\
        Tuesday, August 3, 2027|Tue 3/8/2027|3 Aug 2027 (Tue)|3 Aug 2570 BE|3 Aug A.D. 2027|\
        3 ส.ค. 2570|3 ส. ค. 70|3สค2570|๓ สิงหาคม ๒๕๗๐|อ. 3 ส.ค. 2570|3 สิงหา ค.ศ. 27|\
        วันอังคารที่ 3 สิงหาคม พ.ศ. 2570|Di, 3. August 2027|'2027-08-03|=\"2027-08-03\"|\
        \u{200e}2027\u{2011}08\u{2011}03\u{a0}|2027-08-03 00:00:00|2027-08-03T00:00:00.000Z|\
        2027-08-03T00:00+07:00|3 Aug 2027, 12:00:00\u{202f}AM|Aug 3, 2027 at 12 am|2027/8/3 0:00|\
        3 ส.ค. 2570 เวลา 00.00 น.|Tue Aug 03 2027 00:00:00 GMT+0700 (Indochina Time)";
    for text in texts.split('|') {
        assert!(is_date(text), "{text}");
        let orders = if text.contains("3/8/") { [None, DMY, DMY] } else { [None, DMY, MDY] };
        for order in orders {
            assert_read(text, date(text, order), Ok("2027-08-03".parse().unwrap()));
        }
    }
}

#[test]
fn other_dates_need_an_order_or_are_refused() {
    for (text, order, wanted) in [
        ("2/4/2570", DMY, Ok("2027-04-02")),
        ("2/4/2570", MDY, Ok("2027-02-04")),
        ("01.04.27", DMY, Ok("2027-04-01")),
        ("29/2/71", None, Ok("2028-02-29")),
        ("4/13/27", None, Ok("2027-04-13")),
        ("4/4/2027", None, Ok("2027-04-04")),
        ("Tue Sep 7 2027", None, Ok("2027-09-07")),
        ("46478", None, Ok("2027-04-01")),
        ("2/4/2570", None, Err("date.ambiguous")),
        ("28/04/27", None, Err("date.ambiguous")),
        ("27/04/27", None, Err("date.ambiguous")),
    ] {
        assert_read(text, date(text, order), wanted.map(|it| it.parse().unwrap()));
    }
    let invalid = "|soon|4/13/2027|29/2/2570|Mon 3 Aug 2027|3 Aug|Aug 2027|Aug 3-27|1-3 Aug 27|\
        3 Aug - 15 Aug|2027-08-02T17:00:00Z|2027-08-03 12:00 PM|2027-08-03 2027-08-04|1,2,27|\
        3 ส.ค. พ.ศ. 2027|3 Aug 2570 AD|03082027|50127|1500|1,500.00";
    for text in invalid.split('|') {
        assert_read(text, date(text, DMY), Err("date.invalid"));
    }
    assert!(!is_date("46478") && !is_date("1 500.00") && is_date("4/13/2027"));
}

#[test]
fn the_dates_of_a_file_settle_their_order() {
    for (texts, declared, wanted) in [
        ("2027-04-02|2 Apr 27", None, Ok(None)),
        ("2/4/2570|13/4/2570", None, Ok(DMY)),
        ("2/4/70|13/4/70", None, Ok(DMY)),
        ("4/2/27|4/13/27 0:00", None, Ok(MDY)),
        ("2/4/2027", MDY, Ok(MDY)),
        ("2/4/2027|2027-04-13", None, Err("date.ambiguous")),
        ("02/04/27|28/04/27", None, Err("date.ambiguous")),
        ("13/4/2027|4/13/2027", None, Err("date.order_conflict")),
        ("28/04/27", MDY, Err("date.order_conflict")),
    ] {
        let mut evidence = DateEvidence::default();
        for (row, text) in (2..).zip(texts.split('|')) {
            evidence.note(row, text);
        }
        assert_read(texts, evidence.settle(declared), wanted);
    }
}

#[test]
fn an_amount_is_the_same_in_every_style() {
    let texts = "1500|+1500|1500.|1500.00|1500,00|1500.000|1,500|1,500.00|1.500,00|1 500,00|\
        1\u{202f}500|1'500|1’500.00|1,500.-|1.500,-|1,500/-|฿1,500| ฿ 1,500.00 |1,500 บาท|\
        1,500.- บาท/คืน|1500บ.|THB 1,500|1500 thb|1,500 Baht|๑,๕๐๐.๐๐|１５００|'1500|1.5E+03|15e2|\
        1500.0000000000002|1499.9999999999998|14999999999999998E-13";
    for text in texts.split('|') {
        assert!(is_number(text), "{text}");
        assert_read(text, money(text, Currency::THB, None), Ok(150_000));
    }
    for (text, wanted) in [
        ("1,50,000.50", Ok(15_000_050)),
        ("(฿1,500.00)", Ok(-150_000)),
        ("-฿0.29", Ok(-29)),
        ("฿ -", Ok(0)),
        (".07", Ok(7)),
        ("$1,500", Err("currency.mismatch")),
        ("1500 USD", Err("currency.mismatch")),
    ] {
        assert_read(text, money(text, Currency::THB, None), wanted);
    }
    assert_eq!(money("Rs.500", Currency(*b"INR"), None), Ok(50_000));
    assert_eq!(money("1.500.000 ₫", Currency(*b"VND"), None), Ok(1_500_000));
    assert_eq!([percent("7.5 %"), percent("๗,๕")], [Ok(750), Ok(750)]);
}

#[test]
fn a_number_is_exact_or_refused() {
    for (text, decimals, mark, wanted) in [
        ("18905E-1", 2, COMMA, Ok(189_050)),
        ("1500.1000", 2, POINT, Ok(150_010)),
        ("5000,00", 0, None, Ok(5_000)),
        ("1.500", 2, COMMA, Ok(150_000)),
        ("1.250", 3, POINT, Ok(1_250)),
        ("1.250", 3, COMMA, Ok(1_250_000)),
        ("0.250", 3, None, Ok(250)),
        ("1.250", 3, None, Err(THOUSANDS)),
        ("1,250", 3, None, Err(THOUSANDS)),
        ("1.500", 2, None, Err(THOUSANDS)),
        ("1.500", 2, POINT, Err(THOUSANDS)),
        ("1,500", 2, COMMA, Err(THOUSANDS)),
        ("1,50,0", 2, None, Err(THOUSANDS)),
        ("1500,000.00", 2, None, Err(THOUSANDS)),
        ("1,500 000.00", 2, None, Err(THOUSANDS)),
        ("1500,05", 2, POINT, Err("csv.number")),
        ("9223372036854775807", 2, None, Err("field.range")),
        ("99999999999999999999.5", 2, None, Err("field.range")),
    ] {
        assert_read(text, number(text, decimals, mark), wanted);
    }
    let invalid = "|-|.|15 00|1500.0001|1499.9999|1500-|1500++|(1500|--5|1.-5|10%|฿1500|1.79E+11|\
        1e999|1500-1800|2 rooms";
    for text in invalid.split('|') {
        assert_read(text, number(text, 2, None), Err("csv.number"));
    }
}

#[test]
fn the_numbers_of_a_file_settle_their_mark() {
    for (texts, decimals, separator, declared, wanted) in [
        ("1500|18905E-1|1 500|none", 2, b',', None, Ok(None)),
        ("950|1,500", 2, b';', None, Ok(POINT)),
        ("1.500|950,00", 2, b'\t', None, Ok(COMMA)),
        ("1.500", 2, b';', None, Ok(COMMA)),
        ("98.125|950.00", 2, b',', None, Ok(POINT)),
        ("1.250", 3, b',', None, Ok(POINT)),
        ("1,250", 3, b';', None, Ok(COMMA)),
        ("1.250|12.5", 3, b';', None, Ok(POINT)),
        ("1,250", 3, b'\t', COMMA, Ok(COMMA)),
        ("1.500", 2, b',', None, Err(THOUSANDS)),
        ("1.250", 3, b';', None, Err(THOUSANDS)),
        ("1,250", 3, b'\t', None, Err(THOUSANDS)),
        ("1.500|950.00", 2, b',', None, Err("csv.decimal_conflict")),
        ("950,00|950.00", 2, b';', None, Err("csv.decimal_conflict")),
        ("950.00", 2, b',', COMMA, Err("csv.decimal_conflict")),
    ] {
        let mut evidence = MarkEvidence::with_separator(separator);
        for (row, text) in (2..).zip(texts.split('|')) {
            evidence.note(row, text, decimals);
        }
        assert_read(texts, evidence.settle(declared), wanted);
    }
    let implied = [b',', b';', b'\t'].map(|separator| DecimalMark::implied(separator, "1.250", 3));
    assert_eq!(implied, [POINT, None, None]);
}

#[test]
fn times_are_read_on_both_clocks() {
    for (texts, wanted) in [
        ("18:30|18:30:00|6:30 PM|06:30:00pm|6.30 p.m.|๑๘.๓๐ น.|18h30|1830", Some((18, 30))),
        ("0:00|12 AM|12:00:00 a.m.|midnight|เที่ยงคืน", Some((0, 0))),
        ("12:00|12pm|Noon", Some((12, 0))),
        ("|18|18.3|0.25|24:00|9:60|9:30:15|13:00 AM|soon", None),
    ] {
        for text in texts.split('|') {
            assert_eq!(time(text), wanted, "{text}");
        }
    }
}

#[test]
fn words_are_read_in_english_and_thai() {
    for (texts, wanted) in [
        ("TRUE|Yes|y|1|ใช่|จริง|✓|✔\u{fe0f}|WAHR", Some(true)),
        ("False|NO|N|๐|ไม่|ไม่ใช่|เท็จ", Some(false)),
        ("|x|✗|closed|2", None),
    ] {
        for text in texts.split('|') {
            assert_eq!(flag(text), wanted, "{text}");
        }
    }
    let long_weekend = "fri sat,sun|Friday; Saturday & Sunday|Fri-Sun|Fri – Sun|fri to sun|\
        Fr./Sa./So.|ศ. ส. อา.|ศ.-อา.|วันศุกร์ถึงวันอาทิตย์|ศุกร์ เสาร์ และอาทิตย์";
    for text in long_weekend.split('|') {
        assert_eq!(weekdays(text), Some(vec![Day::Fri, Day::Sat, Day::Sun]), "{text}");
    }
    assert_eq!(weekdays("Sun-Tue|พฤ."), Some(vec![Day::Sun, Day::Mon, Day::Tue, Day::Thu]));
    assert_eq!(weekdays("ทุกวัน"), weekdays("Mon-Sun"));
    for text in ["", ",", "weekend", "Fri-", "Mon-Wed-Fri", "friend", "5"] {
        assert_eq!(weekdays(text), None, "{text}");
    }
    for text in ["THB", "thb", "฿", " บาท"] {
        assert_eq!(currency(text), Some(Currency::THB), "{text}");
    }
    assert_eq!([currency("$"), currency("ZZZ"), currency("")], [None; 3]);
}

#[test]
fn names_that_look_the_same_are_folded_alike() {
    for (typed, wanted) in [
        (" Garden\u{a0} VILLA\u{200b} ๒", "gardenvilla2"),
        ("น\u{e4d}\u{e49}าตก", "น้ำตก"),
        ("น้ำตก", "น้ำตก"),
        ("เเฝด", "แฝด"),
        ("ค\u{e48}\u{e39}\u{e39}", "คู่"),
    ] {
        assert_eq!(folded(typed), wanted);
    }
}
