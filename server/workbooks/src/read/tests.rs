//! Workbooks as programs write them, and as nobody should.

mod hostile;
mod round_trip;
mod unseen;

use std::io::{Cursor, Write};

use holdfast_api_types::ari::format::csv::UNSEEN_ZERO;
use rust_xlsxwriter::{Format, Formula, Workbook, Worksheet};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use super::{is_workbook, to_text};

/// Made-up rates, written by the Python package xlwt.
const XLS: &[u8] = include_bytes!("tests/rates.xls");

fn text(workbook: &[u8]) -> String {
    assert!(is_workbook(workbook));
    String::from_utf8(to_text(workbook).unwrap()).unwrap()
}

fn code(workbook: &[u8]) -> String {
    to_text(workbook).map_or_else(|refusal| refusal.code, |_| "read".to_owned())
}

fn xlsx(fill: impl FnOnce(&mut Worksheet)) -> Vec<u8> {
    let mut workbook = Workbook::new();
    fill(workbook.add_worksheet().set_name("S").unwrap());
    workbook.add_worksheet().set_hidden(true).write_string(0, 0, "hidden").unwrap();
    workbook.save_to_buffer().unwrap()
}

fn zipped(parts: &[(&str, &str)]) -> Vec<u8> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Deflated);
    for (name, content) in parts {
        archive.start_file(*name, options.compression_level(Some(1))).unwrap();
        archive.write_all(content.as_bytes()).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

const ODS: (&str, &str) = ("mimetype", "application/vnd.oasis.opendocument.spreadsheet");

/// `<r>` stands for a row, and `<c>` for a cell.
fn ods(rows: &str) -> Vec<u8> {
    let rows = rows.replace("<r", "<table:table-row").replace("</r>", "</table:table-row>");
    let rows = rows.replace("<c", "<table:table-cell").replace("</c>", "</table:table-cell>");
    let content = format!(
        r#"<d><style:style style:name="h"><style:table-properties table:display="false"/>
        </style:style><table:table table:name="S">{rows}</table:table>
        <table:table table:name="H" table:style-name="h">{rows}</table:table></d>"#
    );
    zipped(&[ODS, ("content.xml", &content)])
}

/// An `.xlsx` of one sheet's XML, with more XML in the workbook's own part.
fn handmade(workbook: &str, sheet: &str, styles: &str) -> Vec<u8> {
    let relationship = |kind: &str, target: &str| {
        format!(
            r#"<Relationships><Relationship Id="1" Type="/relationships/{kind}" Target="{target}"/></Relationships>"#
        )
    };
    zipped(&[
        ("_rels/.rels", &relationship("officeDocument", "xl/workbook.xml")),
        ("xl/_rels/workbook.xml.rels", &relationship("worksheet", "s.xml")),
        ("xl/workbook.xml", &format!(r#"<workbook><sheet name="S" id="1"/>{workbook}</workbook>"#)),
        ("xl/s.xml", &format!("<worksheet><sheetData>{sheet}</sheetData></worksheet>")),
        ("xl/styles.xml", &format!("<styleSheet>{styles}</styleSheet>")),
    ])
}

#[test]
fn a_number_keeps_the_meaning_that_its_format_gives_it() {
    let cases = [
        (1500.0, "#,##0.00", "1500"),
        (1890.5 + 1e-12, "0.00", "18905E-1"),
        (1500.0 - 1e-12, "0", "1500"),
        (-0.25, "0.00", "-25E-2"),
        (0.15, "0%", "15%"),
        (15.0, "0\"%\"", "15"),
        (40.0, "[$€-407]#,##0", "40 €"),
        (40.0, "[$-409]#,##0", "40"),
        (40.0, "[$CNY] #,##0", "40 CNY"),
        (40.0, "#,##0\"元\"", "40 元"),
        (40.0, "\\R\\M\\ 0", "40 RM"),
        (40.0, "0\" บาท/คืน\"", "40 บาท"),
        (40.0, "\"USD $\"0", "40 USD"),
        (40.0, "0\" per person\"", "40 per person"),
        (40.0, "+#,##0;-#,##0", "+40"),
        (0.0, "#,##0;(#,##0)", "0"),
        (0.0, "_-* #,##0_-;-* #,##0_-;_-* \"-\"??_-;_-@_-", UNSEEN_ZERO),
        (0.0, "#,###", UNSEEN_ZERO),
        (46_479.0, "d/m/yyyy", "2027-04-02"),
        (46_479.0, "[$-107041E]d mmm yyyy", "2027-04-02"),
        (244_806.0, "d/m/yyyy", "2570-04-02"),
        (46_479.5, "d/m/yyyy h:mm", "2027-04-02 12:00"),
        (46_478.0, "mmm-yy", "2027-04"),
        (0.75, "h:mm", "18:00"),
        (1e300, "d/m/yyyy", "#NUM!"),
    ];
    let workbook = xlsx(|sheet| {
        for (row, (value, format, _)) in (0..).zip(cases) {
            let format = Format::new().set_num_format(format);
            sheet.write_number_with_format(row, 0, value, &format).unwrap();
        }
    });
    assert_eq!(text(&workbook).lines().skip(1).collect::<Vec<_>>(), cases.map(|case| case.2));
}

#[test]
fn dates_count_from_1904_where_the_workbook_says_so_also_in_the_formats_of_thai_excel() {
    let styles = r#"<cellXfs><xf numFmtId="14"/><xf numFmtId="71"/></cellXfs>"#;
    let cells = r#"<row><c s="0"><v>45017</v></c><c s="1"><v>45017</v></c></row>"#;
    let workbook = handmade(r#"<workbookPr date1904="1"/>"#, cells, styles);
    assert_eq!(text(&workbook), "\x0CS\n2027-04-02,2027-04-02\n");
}

#[test]
fn a_formula_gives_its_value_and_is_never_empty_for_lack_of_one() {
    let cells = r#"<row><c><f>1+1</f><v>2</v></c><c><f>1+1</f><v/></c><c><f>1-1</f><v>0</v></c>
        <c t="e"><f>A0</f><v>#REF!</v></c><c t="str"><f>""</f><v/></c></row>"#;
    assert_eq!(text(&handmade("", cells, "")), "\x0CS\n2,#UNCALCULATED!,0,#REF!\n");
    let by_a_library = xlsx(|sheet| {
        sheet.write_formula(0, 0, "=1+1").unwrap();
        sheet.write_formula(0, 1, Formula::new("=1+1").set_result("2")).unwrap();
    });
    assert_eq!(text(&by_a_library), "\x0CS\n#UNCALCULATED!,2\n");
}

#[test]
fn merged_values_fill_their_range_but_titles_and_labels_do_not() {
    let workbook = xlsx(|sheet| {
        let plain = Format::new();
        sheet.merge_range(0, 0, 1, 3, "Price", &plain).unwrap();
        for (column, heading) in (0..).zip(["Room", "a", "b", "c"]) {
            sheet.write_string(2, column, heading).unwrap();
        }
        sheet.merge_range(3, 0, 4, 0, "Deluxe", &plain).unwrap();
        sheet.merge_range(3, 1, 3, 3, "Closed", &plain).unwrap();
        sheet.merge_range(4, 1, 4, 2, "", &plain).unwrap().write_number(4, 1, 900).unwrap();
        sheet.merge_range(5, 0, 5, 2, "Total", &plain).unwrap().write_number(5, 3, 9).unwrap();
    });
    assert_eq!(
        text(&workbook),
        "\x0CS\nPrice,,,\n\nRoom,a,b,c\nDeluxe,Closed,Closed,Closed\nDeluxe,900,900,\nTotal,,,9\n"
    );
}

#[test]
fn empty_formatted_rows_are_dropped_and_rows_keep_their_numbers() {
    let empty = r#"<row><c s="1"/></row>"#.repeat(65_000);
    let cells = format!(r#"<row r="3"><c r="B3"><v>1</v></c></row>{empty}"#);
    assert_eq!(text(&handmade("", &cells, "")), "\x0CS\n\n\n,1\n");
}

#[test]
fn an_xls_gives_the_same_kinds_of_values() {
    assert_eq!(
        text(XLS),
        "\x0Cราคา\nRates,,,\nRoom,From,Price,Off\nดีลักซ์,2570-04-02,18905E-1,15%\n\
         ดีลักซ์,2027-04-03,#UNCALCULATED!,#REF!\n"
    );
}

#[test]
fn an_ods_gives_the_same_kinds_of_values() {
    let workbook = ods(r#"
        <r><c table:number-rows-spanned="2"><office:annotation><text:p>no</text:p></office:annotation>
            <text:p>A<text:s text:c="999999999"/>&amp;</text:p><text:p>B</text:p></c>
          <c office:value-type="date" office:date-value="2570-04-02T00:00:00"/>
          <c office:value-type="float" office:value="1890.5" table:number-columns-repeated="2"/>
          <c office:value-type="percentage" office:value="0.15"/>
          <c office:value-type="date" office:date-value="2027-04-01"><text:p>Apr-27</text:p></c></r>
        <r><table:covered-table-cell><text:p>no</text:p></table:covered-table-cell>
          <c office:value-type="time" office:time-value="PT18H00M00S"/>
          <c table:formula="of:=1+1"/>
          <c office:value-type="float" office:value="0" calcext:value-type="error"><text:p>#REF!</text:p></c>
          <c office:value-type="currency" office:currency="USD" office:value="40"/>
          <c office:value-type="boolean" office:boolean-value="true"/></r>
        <r table:number-rows-repeated="1048574"><c table:number-columns-repeated="16384"/></r>"#);
    assert_eq!(
        text(&workbook),
        "\x0CS\n\"A &\nB\",2570-04-02,18905E-1,18905E-1,15%,2027-04\n\
         \"A &\nB\",18:00,#UNCALCULATED!,#REF!,40 USD,true\n"
    );
}

#[test]
fn a_flat_ods_is_read_without_an_archive() {
    let flat = r#"<?xml version="1.0"?>
        <office:document office:mimetype="application/vnd.oasis.opendocument.spreadsheet">
        <table:table table:name="S"><table:table-row>
          <table:table-cell office:value-type="float" office:value="7"/>
        </table:table-row></table:table></office:document>"#;
    assert_eq!(text(flat.as_bytes()), "\x0CS\n7\n");
}

#[test]
fn other_files_are_refused_by_what_they_are() {
    let mut locked = cfb::CompoundFile::create(Cursor::new(Vec::new())).unwrap();
    drop(locked.create_stream("EncryptedPackage").unwrap());
    let manifest = ("META-INF/manifest.xml", "<m><manifest:encryption-data/></m>");
    let whole = xlsx(|_| {});
    let cases = [
        (locked.into_inner().into_inner(), "workbook.encrypted", "password"),
        (zipped(&[ODS, ("content.xml", ""), manifest]), "workbook.encrypted", "password"),
        (zipped(&[("Index/Document.iwa", "")]), "workbook.unsupported", "Numbers"),
        (zipped(&[("word/document.xml", "")]), "workbook.unsupported", "Word"),
        (zipped(&[("rates.csv", "a,b")]), "workbook.unsupported", "ZIP"),
        (b"%PDF-1.7".to_vec(), "workbook.unsupported", "PDF"),
        (b"<HTML><table>".to_vec(), "workbook.unsupported", "HTML"),
        (whole[..whole.len() / 2].to_vec(), "workbook.damaged", "incomplete"),
        (XLS[..XLS.len() / 2].to_vec(), "workbook.damaged", "incomplete"),
        (zipped(&[ODS, ("content.xml", "<d><table:table>")]), "workbook.damaged", "incomplete"),
    ];
    for (file, code, word) in cases {
        assert!(is_workbook(&file), "{word}");
        let refusal = to_text(&file).unwrap_err();
        assert!(refusal.code == code && refusal.detail.contains(word), "{word}: {refusal:?}");
    }
    assert!(!is_workbook(b"PK,from,to") && !is_workbook(b""));
}
