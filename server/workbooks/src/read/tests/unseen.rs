//! What a workbook has and does not show: hidden cells, and quirks that spreadsheets overlook.

use holdfast_api_types::ari::format::csv::{HIDDEN_MARK, UNSEEN_ZERO};
use rust_xlsxwriter::Format;

use super::{ODS, text, xlsx, zipped};
use crate::read::xls::compound_file;

/// The second row and the second column are hidden, the last number is struck through, and the
/// zero is not shown.
const MARKED: &str = "\x0CS\n-,~1,2\n~3,~4,~5\n6,~7,~8\n";

fn marked(workbook: &[u8]) -> String {
    text(workbook).replace(HIDDEN_MARK, "~").replace(UNSEEN_ZERO, "-")
}

fn record(kind: u16, words: &[u16], rest: &[u8]) -> Vec<u8> {
    let length = (2 * words.len() + rest.len()) as u16;
    let words = [kind, length].into_iter().chain(words.iter().copied());
    words.flat_map(u16::to_le_bytes).chain(rest.iter().copied()).collect()
}

/// An `.xls` of Excel 95 with one sheet.
fn xls(globals: &[Vec<u8>], sheet: &[Vec<u8>]) -> Vec<u8> {
    let (begin, end) = (|kind| record(0x0809, &[0x0500, kind, 0, 0], &[]), record(0x0A, &[], &[]));
    let globals = [begin(5), globals.concat()].concat();
    let listed = record(0x85, &[globals.len() as u16 + 16, 0, 0], b"\x01S");
    let stream = [globals, listed, end.clone(), begin(0x10), sheet.concat(), end].concat();
    compound_file(&stream).unwrap().into_inner()
}

#[test]
fn an_xlsx_marks_hidden_and_struck_cells() {
    let workbook = xlsx(|sheet| {
        sheet.write_row_matrix(0, 0, [[0, 1, 2], [3, 4, 5], [6, 7, 8]]).unwrap();
        sheet.set_cell_format(0, 0, &Format::new().set_num_format_index(43)).unwrap();
        sheet.set_cell_format(2, 2, &Format::new().set_font_strikethrough()).unwrap();
        sheet.set_row_hidden(1).unwrap().set_column_hidden(1).unwrap();
    });
    assert_eq!(marked(&workbook), MARKED);
}

#[test]
fn an_xls_marks_hidden_and_struck_cells() {
    let mut globals = [0, 0, 0, 0, 8].map(|flags| record(0x31, &[200, flags], &[0; 12])).to_vec();
    globals.extend([0, 5].map(|font| record(0xE0, &[font, 0], &[0; 12])));
    let mut sheet = vec![
        record(0x007D, &[1, 1, 2_000, 0, 1, 0], &[]),
        record(0x0208, &[1, 0, 3, 255, 0, 0, 0x120, 0], &[]),
        record(0x023E, &[0x06A6, 0, 0, 0, 0], &[]),
    ];
    let number = |it: u16| record(0x203, &[it / 3, it % 3, it / 8], &f64::from(it).to_le_bytes());
    sheet.extend((0..9).map(number));
    assert_eq!(marked(&xls(&globals, &sheet)), MARKED);
}

#[test]
fn an_ods_marks_hidden_and_struck_cells() {
    let cell = |it| {
        let style = if it == 8 { "" } else { r#"table:style-name="plain""# };
        let shown = if it == 0 { "-" } else { "1" };
        format!(
            r#"<table:table-cell {style} office:value-type="float" office:value="{it}">
            <text:p>{shown}</text:p></table:table-cell>"#
        )
    };
    let rows = [(0, "visible"), (3, "filter"), (6, "visible")].map(|(first, visibility)| {
        let cells: String = (first..first + 3).map(cell).collect();
        format!(r#"<table:table-row table:visibility="{visibility}">{cells}</table:table-row>"#)
    });
    let content = format!(
        r#"<d><style:style style:name="s">
        <style:text-properties style:text-line-through-style="solid"/></style:style>
        <table:table table:name="S"><table:table-column/>
        <table:table-column table:visibility="collapse"/>
        <table:table-column table:default-cell-style-name="s"/>{}</table:table></d>"#,
        rows.concat()
    );
    assert_eq!(marked(&zipped(&[ODS, ("content.xml", &content)])), MARKED);
}

#[test]
fn an_archive_may_give_a_part_two_times_of_change() {
    let mut workbook = xlsx(|sheet| {
        sheet.write(0, 0, 1_500).unwrap();
    });
    workbook[10] ^= 1;
    assert_eq!(text(&workbook), "\x0CS\n1500\n");
}

#[test]
fn the_code_pages_of_early_versions_of_excel_are_known() {
    for (code_page, word) in [(0x8001, b"Caf\xE9"), (0x8000, b"Caf\x8E")] {
        let workbook =
            xls(&[record(0x42, &[code_page], &[])], &[record(0x204, &[0, 0, 0, 4], word)]);
        assert_eq!(text(&workbook), "\x0CS\nCafé\n");
    }
}
