//! Workbooks. The first byte says what the rest is: a whole file, or the part with the cells of an
//! `.ods`, an `.xlsx` or an `.xls`, which is packed here so that its checksums are right.
//!
//! Whatever is accepted is UTF-8 in which only sheets begin with a form feed, and quotes are paired.

use std::io::{Cursor, Read, Write};

use cfb::CompoundFile;
use holdfast_workbooks::limits::WORKBOOK_SHEETS_MAX;
use holdfast_workbooks::to_text;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use crate::target::{MIB, Target};

pub const TARGET: Target = Target { name: "workbook", seeds, check, memory_max: 512 * MIB };

const FILE: u8 = 0;
const ODS: u8 = 1;
const XLSX: u8 = 2;
const XLS: u8 = 3;

const XLS_FILE: &[u8] = include_bytes!("../../../server/workbooks/src/read/tests/rates.xls");

const ODS_CONTENT: &str = r#"<d><table:table table:name="S"><table:table-row table:number-rows-repeated="2">
<table:table-cell table:number-columns-spanned="2"><text:p>a<text:s/>&amp;"</text:p></table:table-cell>
<table:covered-table-cell/><table:table-cell office:value-type="float" office:value="1890.5"/>
<table:table-cell office:value-type="time" office:time-value="PT18H00M00S"/>
<table:table-cell office:value-type="date" office:date-value="2570-04-01"><text:p>4/70</text:p></table:table-cell>
</table:table-row></table:table></d>"#;

const XLSX_SHEET: &str = r#"<worksheet><sheetData><row r="2"><c r="A2" t="str"><v>a,"</v></c>
<c s="1"><v>46479.5</v></c><c><f>A2</f></c><c s="0"><v>0.15</v></c></row><row><c r="D3"><v>1</v></c></row>
</sheetData><mergeCells><mergeCell ref="A2:A3"/><mergeCell ref="B2:C3"/></mergeCells></worksheet>"#;

fn seeds() -> Vec<Vec<u8>> {
    let mut records = vec![XLS];
    let mut file = CompoundFile::open(Cursor::new(XLS_FILE)).expect("a compound file");
    file.open_stream("Workbook").and_then(|mut it| it.read_to_end(&mut records)).expect("records");
    let seed = |mode: u8, rest: &[u8]| [&[mode][..], rest].concat();
    vec![
        seed(FILE, XLS_FILE),
        seed(FILE, &pack(XLSX, XLSX_SHEET.as_bytes())),
        seed(ODS, ODS_CONTENT.as_bytes()),
        seed(XLSX, XLSX_SHEET.as_bytes()),
        records,
    ]
}

fn check(input: &[u8]) -> bool {
    let Some((mode, rest)) = input.split_first() else { return false };
    let Ok(text) = to_text(&pack(mode % 4, rest)) else { return false };
    let text = String::from_utf8(text).expect("the text is UTF-8");
    let mut sheets = text.split('\x0C');
    assert_eq!(sheets.next(), Some(""), "text before the first sheet");
    for (number, sheet) in sheets.enumerate() {
        let (_name, rows) = sheet.split_once('\n').expect("a line with the name");
        assert!(number < WORKBOOK_SHEETS_MAX && sheet.ends_with('\n'));
        assert!(rows.matches('"').count().is_multiple_of(2), "a quote stays open");
    }
    true
}

fn pack(mode: u8, cells: &[u8]) -> Vec<u8> {
    match mode {
        ODS => zipped(
            &[("mimetype", "application/vnd.oasis.opendocument.spreadsheet")],
            "content.xml",
            cells,
        ),
        XLSX => zipped(&XLSX_PARTS, "s.xml", cells),
        XLS => {
            let mut file = CompoundFile::create(Cursor::new(Vec::new())).expect("created");
            file.create_stream("Workbook").and_then(|mut it| it.write_all(cells)).expect("written");
            file.into_inner().into_inner()
        }
        _ => cells.to_vec(),
    }
}

#[rustfmt::skip]
const XLSX_PARTS: [(&str, &str); 4] = [
    ("_rels/.rels", r#"<Relationships><Relationship Type="/relationships/officeDocument" Target="w.xml"/></Relationships>"#),
    ("_rels/w.xml.rels", r#"<Relationships><Relationship Id="1" Type="/worksheet" Target="s.xml"/></Relationships>"#),
    ("w.xml", r#"<workbook><sheet name="S" id="1"/></workbook>"#),
    ("styles.xml", r#"<styleSheet><cellXfs><xf numFmtId="9"/><xf numFmtId="14"/></cellXfs></styleSheet>"#),
];

fn zipped(parts: &[(&str, &str)], name: &str, cells: &[u8]) -> Vec<u8> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    let parts = parts.iter().map(|(name, content)| (*name, content.as_bytes()));
    for (name, content) in parts.chain([(name, cells)]) {
        archive.start_file(name, options).expect("a part begins");
        archive.write_all(content).expect("a part is written");
    }
    archive.finish().expect("the archive ends").into_inner()
}
