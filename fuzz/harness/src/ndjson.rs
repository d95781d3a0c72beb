//! ARI lines as JSON. The input is read as NDJSON, and as one JSON list.
//!
//! Whichever way the decoder takes, it finds the lines that serde finds, and reads or refuses each
//! as serde does.

use holdfast_api_types::ari::Line;
use holdfast_api_types::ari::format::{Format, Numbering, Options};
use holdfast_api_types::json::{Read, parse_text};
use serde_json::value::RawValue;

use crate::ari::{self, BOUNDS, Decoded, check_round_trip, text_lines, without_byte_order_mark};
use crate::target::{MIB, Target};

pub const TARGET: Target = Target { name: "ndjson", seeds, check, memory_max: 32 * MIB };

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    ari::seeds(include_str!("../../seeds/ndjson.txt"))
}

fn check(input: &[u8]) -> bool {
    let options = Options { numbering: Numbering::ByCaller, bounds: BOUNDS, ..Options::default() };
    let stream = ari::decode(options, input);
    compare(&stream, &text_lines(input));
    check_round_trip(&stream.lines());
    let list = ari::decode(Options { format: Format::JsonArray, ..options }, input);
    match serde_json::from_slice::<Vec<&RawValue>>(without_byte_order_mark(input)) {
        // In a longer list, the space around an item may take it past the limit.
        Ok(_) if input.len() > BOUNDS.line_bytes => {}
        Ok(items) => {
            assert_eq!(list.broken, None);
            compare(&list, &items.iter().map(|item| item.get().as_bytes()).collect::<Vec<_>>());
        }
        Err(error) => assert!(!list.is_accepted(), "no JSON list: {error}"),
    }
    stream.is_accepted() || list.is_accepted()
}

fn compare(decoded: &Decoded, texts: &[&[u8]]) {
    let is_line = |text: &[u8]| text.len() > BOUNDS.line_bytes || !text.trim_ascii().is_empty();
    let lines = (1..).zip(texts).filter(|(_, text)| is_line(text));
    let mut expected: Vec<_> = lines.map(|(number, text)| (number, by_serde(text))).collect();
    if decoded.broken.is_some() {
        expected.truncate(decoded.rows.len());
    }
    let found = decoded.rows.iter().map(|row| (row.number, row.parsed.clone().ok()));
    assert_eq!(found.collect::<Vec<_>>(), expected);
}

fn by_serde(text: &[u8]) -> Option<String> {
    let text = str::from_utf8(text).ok().filter(|text| text.len() <= BOUNDS.line_bytes)?;
    serde_json::to_string(&parse_text::<Line<'_>>(text, Read::Line).ok()?).ok()
}
