//! Small files that ask for much memory or time.

use super::{code, handmade, ods, text, zipped};
use crate::limits::{
    STYLE_TAG_BYTES_MAX, WORKBOOK_BYTES_MAX, WORKBOOK_CELLS_MAX, WORKBOOK_EXPANDED_BYTES_MAX,
    WORKBOOK_SHEETS_MAX, WORKBOOK_TEXT_BYTES_MAX, XML_DEPTH_MAX, XML_EVENT_BYTES_MAX,
};
use crate::read::refusals::Limit;
use crate::read::xls::compound_file;

const TOO_LARGE: &str = "workbook.too_large";

fn record(kind: u16, data: &[u8]) -> Vec<u8> {
    [&kind.to_le_bytes()[..], &(data.len() as u16).to_le_bytes()[..], data].concat()
}

/// An `.xls` that lists its one sheet `times` times.
fn xls(globals: &[u8], times: usize, cells: &[u8]) -> Vec<u8> {
    let beginning = record(0x0809, &[0, 6, 0, 0]);
    let end = record(0x000A, &[]);
    let offset = (beginning.len() + globals.len() + 13 * times + end.len()) as u32;
    let sheets =
        record(0x0085, &[&offset.to_le_bytes()[..], b"\0\0\x01\0S"].concat()).repeat(times);
    let stream = [&beginning[..], globals, &sheets, &end, &beginning, cells, &end].concat();
    compound_file(&stream).unwrap().into_inner()
}

#[test]
fn each_limit_allows_its_value_and_no_more() {
    for (limit, most) in [
        (Limit::File, WORKBOOK_BYTES_MAX),
        (Limit::Expanded, WORKBOOK_EXPANDED_BYTES_MAX),
        (Limit::Cells, WORKBOOK_CELLS_MAX),
        (Limit::Text, WORKBOOK_TEXT_BYTES_MAX),
        (Limit::Sheets, WORKBOOK_SHEETS_MAX),
    ] {
        assert!(limit.check(most).is_ok() && limit.check(most + 1).is_err(), "{most}");
    }
}

#[test]
fn the_distance_between_two_cells_costs_only_separators() {
    let cells = r#"<row><c r="A1"><v>1</v></c><c r="XFD1048576"><v>2</v></c></row>"#;
    let text = text(&handmade("", cells, ""));
    assert_eq!(text.lines().count(), 1 + 1_048_576);
    assert!(text.ends_with(&format!("\n{}2\n", ",".repeat(16_383))));
}

#[test]
fn what_would_multiply_is_refused() {
    let value = r#"office:value-type="float" office:value="1""#;
    let long = "x".repeat(30_000);
    let code_of_format = "0".repeat(STYLE_TAG_BYTES_MAX);
    let sheet = r#"<sheet name="S" id="1"/>"#;
    let strings = [&[0; 8][..], &30_000_u16.to_le_bytes(), &[0], long.as_bytes()].concat();
    let number = |row: u8, column: u8| record(0x027E, &[row, row, column, 0, 0, 0, 6, 0, 0, 0]);
    let cases = [
        ods(&format!(r#"<r><c {value} table:number-columns-repeated="4000000000"/></r>"#)),
        ods(&format!(r#"<r table:number-rows-repeated="4294967295"/><r><c {value}/></r>"#)),
        ods(&format!(r#"<r table:number-rows-repeated="9999"><c><text:p>{long}</text:p></c></r>"#)),
        handmade(&sheet.repeat(WORKBOOK_SHEETS_MAX), "", ""),
        handmade("", "", &format!(r#"<numFmt formatCode="{code_of_format}"/>"#)),
        handmade("", &"<a>".repeat(XML_DEPTH_MAX), ""),
        handmade("", &" ".repeat(XML_EVENT_BYTES_MAX + 1), ""),
        xls(&record(0x00FC, &strings), 1, &record(0x00FD, &[0; 10]).repeat(1_000)),
        xls(&[], 1, &[number(0, 0), number(255, 255)].concat()),
    ];
    for (case, workbook) in cases.iter().enumerate() {
        assert_eq!(code(workbook), TOO_LARGE, "case {case}");
    }
    assert_eq!(text(&xls(&[], 1, &number(0, 0))), "\x0CS\n1\n");
    assert_eq!(code(&xls(&[], 2, &number(0, 0))), "workbook.damaged");
    assert_eq!(code(&handmade(&sheet.repeat(100), "", "")), "workbook.damaged");
}

#[test]
fn a_shared_string_may_go_on_in_the_next_record_with_another_width() {
    let strings = record(0x00FC, b"\0\0\0\0\0\0\0\0\x02\0\0a");
    let rest = record(0x003C, b"\x01\x01\x0E\x01\0\0b");
    let cells = [0, 1].map(|at| record(0x00FD, &[0, 0, at, 0, 0, 0, at, 0, 0, 0])).concat();
    assert_eq!(text(&xls(&[strings, rest].concat(), 1, &cells)), "\x0CS\naก,b\n");
}

#[test]
fn an_archive_is_measured_by_inflating_it() {
    let spaces = " ".repeat(WORKBOOK_EXPANDED_BYTES_MAX / 128 + 1);
    let one = zipped(&[("part", &spaces)]);
    let mut one = zip::ZipArchive::new(std::io::Cursor::new(one)).unwrap();
    let mut bomb = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    for name in 0..128 {
        bomb.raw_copy_file_rename(one.by_index_raw(0).unwrap(), name.to_string()).unwrap();
    }
    assert_eq!(code(&bomb.finish().unwrap().into_inner()), TOO_LARGE);
}
