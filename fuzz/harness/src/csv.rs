//! ARI lines as CSV. The input is a file, whose length chooses what `?dates=` says. An input
//! without a line feed is one price, because mutations of a whole file seldom hit one.
//!
//! A price is what another parser of CSV and of numbers finds in its cell. Declaring the order of
//! dates may refuse a row that needed no declaration, but never gives it another meaning.
//!
//! The input is read as a stream, and as a job reads it: with a survey and the hotel's names. One
//! that begins with a form feed is the text of a workbook. A survey lets no file break halfway.

use holdfast_api_types::ari::DateOrder;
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
    for (at, (row, declared)) in decoded.rows.iter().zip(declared.rows).enumerate() {
        let Ok(line) = row.resolved else { continue };
        assert_eq!(declared.resolved.unwrap_or(line), line, "a date was guessed");
        // The other parser knows no titles, grids or other encodings, and sees no quote behind a
        // space.
        let is_plain =
            |text: &str| !text.trim_end().contains(['\r', '\0']) && !text.contains(" \"");
        if let Some([header, .., text]) = texts.get(..row.number)
            && row.number == at + 2
            && !header.contains(char::is_numeric)
            && texts[..row.number].iter().all(|it| is_plain(it) && it.matches('"').count() % 2 == 0)
            && let Some(price) = price_in(header, text)
        {
            assert_eq!(line.change.price.map(|price| price.0), Some(price), "{text}");
        }
    }
    let imported = ari::import(
        Options {
            is_workbook: ari::without_byte_order_mark(input).starts_with(b"\x0c"),
            ..options
        },
        input,
    );
    // Other bytes are read in the likeliest encoding so far, until the survey has ended.
    if imported.broken.is_some() && input.is_ascii() {
        assert!(imported.lines().is_empty(), "refused after its first line");
    }
    check_round_trip(&imported.lines());
    decoded.is_accepted() || imported.is_accepted()
}

/// The price of an accepted row in satang, if it is written with digits and at most one mark.
fn price_in(header: &str, row: &str) -> Option<i64> {
    let text = format!("{header}\n{row}");
    let mut reader = csv::ReaderBuilder::new()
        .delimiter(header.bytes().find(|byte| b",;\t".contains(byte))?)
        .terminator(csv::Terminator::Any(b'\n'))
        .trim(csv::Trim::All)
        .flexible(true)
        .from_reader(text.as_bytes());
    let cells = reader.records().next()?.ok()?;
    reader.headers().ok()?.iter().zip(&cells).find_map(|(name, cell)| {
        let unit = match name.to_ascii_lowercase().as_str() {
            "price" => 100.0,
            "price_minor" => 1.0,
            _ => return None,
        };
        // Before three digits, a comma can only group thousands, and a point has two readings.
        let is_grouped = cell.split(',').nth(1).is_some_and(|digits| digits.len() == 3);
        let is_grouped = is_grouped && !cell.starts_with(['0', ',']) && cell.len() <= 7;
        let cell = cell.replace(',', if is_grouped { "" } else { "." });
        // A float has 53 bits.
        let is_plain = cell.len() <= 12 && cell.bytes().all(|it| it.is_ascii_digit() || it == b'.');
        Some((cell.parse::<f64>().ok().filter(|_| is_plain)? * unit).round() as i64)
    })
}
