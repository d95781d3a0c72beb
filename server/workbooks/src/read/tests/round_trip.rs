//! A table gives the same text from `.xlsx` and from `.ods`, and that text has its values.

use holdfast_api_types::typed;
use jiff::ToSpan;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use quick_xml::escape::escape;
use rust_xlsxwriter::Format;

use super::{ods, text, xlsx};
use crate::read::EPOCH_1900;

proptest! {
    #![proptest_config(Config {
        cases: 24,
        rng_seed: RngSeed::Fixed(2570),
        failure_persistence: None,
        ..Config::default()
    })]

    #[test]
    fn a_table_reads_back_the_same(
        rows in vec(("[=a-zก-ฮ][a-zก-ฮ ,;\"<&\n]{0,8}[a-z]", 40_000..250_000_i32, 0..10_000_000_000_i64), 1..12)
    ) {
        let day = |serial: i32| EPOCH_1900.checked_add(serial.days()).unwrap().to_string();
        let from_excel = text(&xlsx(|sheet| {
            let date = Format::new().set_num_format("m/d/yy");
            for (row, (name, serial, cents)) in (0..).zip(&rows) {
                sheet.write_string(row, 0, name).unwrap();
                sheet.write_number_with_format(row, 1, *serial, &date).unwrap();
                sheet.write_number(row, 2, *cents as f64 * 0.01).unwrap();
            }
        }));
        let xml = rows.iter().map(|(name, serial, cents)| {
            format!(
                r#"<r><c><text:p>{}</text:p></c><c office:value-type="date" office:date-value="{}"/>
                <c office:value-type="float" office:value="{}"/></r>"#,
                escape(name.as_str()), day(*serial), *cents as f64 / 100.0
            )
        });
        assert_eq!(from_excel, text(&ods(&xml.collect::<Vec<_>>().concat())));

        let table = from_excel.strip_prefix("\x0CS\n").unwrap();
        let mut reader = csv::ReaderBuilder::new().has_headers(false).from_reader(table.as_bytes());
        let read: Vec<_> = reader.records().map(Result::unwrap).collect();
        assert_eq!(read.len(), rows.len());
        for (record, (name, serial, cents)) in read.iter().zip(&rows) {
            assert_eq!(&record[0], name.as_str());
            assert_eq!(&record[1], day(*serial).as_str());
            assert_eq!(typed::number(&record[2], 2, None), Ok(*cents));
        }
    }
}
