//! ARI lines as CSV. The input is a file, whose length chooses what `?dates=` says. An input
//! without a line feed is one price, because mutations of a whole file seldom hit one.
//!
//! A price is what another parser of CSV and of numbers finds in its cell. Declaring the order of
//! dates may refuse a row that needed no declaration, but never gives it another meaning.

use holdfast_api_types::ari::DateOrder;
use holdfast_api_types::ari::format::csv::is_separator_hint;
use holdfast_api_types::ari::format::{Format, Options};
use holdfast_engine::money::Currency;

use crate::ari::{self, BOUNDS, check_round_trip, text_lines};
use crate::target::{MIB, Target};

pub const TARGET: Target = Target { name: "csv", seeds, check, memory_max: 32 * MIB };

fn seeds() -> Vec<Vec<u8>> {
    let prices = ["1500", "1500.50", "990,00"].map(Vec::from);
    [ari::seeds(include_str!("../../seeds/csv.txt")), prices.into()].concat()
}

fn check(input: &[u8]) -> bool {
    if input.contains(&b'\n') {
        return check_file(input);
    }
    let before = "room_type;rate_plan;from;to;price\nROOM_TYPE;RATE_PLAN;2026-12-01;2026-12-01;";
    check_file(&[ari::with_ids(before).as_bytes(), input].concat())
}

fn check_file(input: &[u8]) -> bool {
    let currency = Some(Currency(*b"THB"));
    let options = Options { format: Format::Csv, currency, bounds: BOUNDS, ..Options::default() };
    let decoded = ari::decode(options, input);
    let dates = Some([DateOrder::Dmy, DateOrder::Mdy][input.len() % 2]);
    let declared = ari::decode_pieces(Options { dates, ..options }, [input]);
    let texts: Vec<_> = text_lines(input).into_iter().map(String::from_utf8_lossy).collect();
    let header = texts.iter().find(|text| {
        text.contains(char::is_alphabetic) && !is_separator_hint(text.trim_end_matches('\r'))
    });
    for (row, declared) in decoded.rows.iter().zip(declared.rows) {
        let Ok(line) = row.resolved else { continue };
        assert_eq!(declared.resolved.unwrap_or(line), line, "a date was guessed");
        let (header, text) = (header.expect("rows follow a header"), &texts[row.number - 1]);
        // The other parser sees no quote behind a space, and a float has 53 bits.
        let price = line.change.price.map(|price| price.0);
        let is_exact = price.unwrap_or(0).unsigned_abs() < 1 << 48;
        if is_exact && !header.contains(" \"") && !text.contains(" \"") {
            assert_eq!(price, price_in(header, text), "{text}");
        }
    }
    check_round_trip(&decoded.lines());
    decoded.is_accepted()
}

/// The price of an accepted row, in satang.
fn price_in(header: &str, row: &str) -> Option<i64> {
    let text = format!("{header}\n{row}");
    let mut reader = csv::ReaderBuilder::new()
        .delimiter(header.bytes().find(|byte| b",;\t".contains(byte))?)
        .terminator(csv::Terminator::Any(b'\n'))
        .trim(csv::Trim::All)
        .from_reader(text.as_bytes());
    let cells = reader.records().next()?.expect("as many cells as columns");
    reader.headers().ok()?.iter().zip(&cells).find_map(|(name, cell)| {
        let unit = match name.to_ascii_lowercase().as_str() {
            "price" => 100.0,
            "price_minor" => 1.0,
            _ => return None,
        };
        let cell = cell.replace(',', ".");
        assert_ne!(cell.split('.').nth(1).map(str::len), Some(3), "thousands, or decimals?");
        Some((cell.parse::<f64>().ok()? * unit).round() as i64)
    })
}
