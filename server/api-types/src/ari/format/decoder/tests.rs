//! Tests of the decoder: which lines it passes on, and where it stops.

use std::io::Write as _;

use flate2::Compression;
use flate2::write::GzEncoder;

use super::*;
use crate::ari::format::limits::{LINE_BYTES_MAX, TURN_BYTES};
use crate::ari::format::{Bounds, Encoding};

const LINE: &str = r#"{"seq":1,"from":"a,]\"}","to":"b","days":["mon"]}"#;

/// What the decoder finds until it needs input or ends, in words.
fn drain(decoder: &mut Decoder) -> Vec<String> {
    let mut found = Vec::new();
    loop {
        match decoder.step() {
            Step::Line(Parsed { number, line: Ok(_), .. }) => found.push(number.to_string()),
            Step::Line(Parsed { number, line: Err(why), .. }) => {
                let column = why.column.map(|it| format!(":{it}")).unwrap_or_default();
                found.push(format!("{number}{column} {}", why.code));
            }
            Step::Pause => {}
            Step::NeedInput | Step::End => return found,
            Step::Broken(why) => return [found, vec![why.code]].concat(),
        }
    }
}

fn in_pieces(options: Options, input: &[u8], bytes: usize) -> Vec<String> {
    let mut decoder = Decoder::new(options);
    let mut found = Vec::new();
    for piece in input.chunks(bytes) {
        decoder.push(piece.to_vec().into());
        found.extend(drain(&mut decoder));
        if matches!(decoder.step(), Step::Broken(_)) {
            return found;
        }
    }
    decoder.finish();
    [found, drain(&mut decoder)].concat()
}

/// Decodes a complete input, and checks that the size of its pieces does not matter.
pub fn decode(options: Options, input: impl AsRef<[u8]>) -> Vec<String> {
    let whole = in_pieces(options, input.as_ref(), usize::MAX);
    for bytes in [1, 7] {
        assert_eq!(in_pieces(options, input.as_ref(), bytes), whole, "pieces of {bytes}");
    }
    whole
}

fn plain(input: impl AsRef<[u8]>) -> Vec<String> {
    decode(Options::default(), input)
}

pub fn compress(encoding: Encoding, text: &str) -> Vec<u8> {
    if encoding == Encoding::Zstd {
        return zstd::encode_all(text.as_bytes(), 3).unwrap();
    }
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

#[test]
fn a_byte_order_mark_blank_lines_and_carriage_returns_are_skipped() {
    assert_eq!(plain(format!("\u{feff}{LINE}\r\n \n{LINE}\n")), ["1", "3"]);
    assert!(plain("").is_empty() && plain("\n").is_empty() && plain("\u{feff}").is_empty());
}

#[test]
fn utf_16_is_named_with_or_without_its_mark() {
    for text in [format!("\u{feff}{LINE}\n"), format!("{LINE}\n")] {
        for order in [u16::to_le_bytes, u16::to_be_bytes] {
            let bytes: Vec<u8> = text.encode_utf16().flat_map(order).collect();
            assert_eq!(plain(bytes), ["text.not_utf8"]);
        }
    }
}

#[test]
fn a_last_line_without_line_feed_counts_only_if_it_and_the_input_are_complete() {
    assert_eq!(plain(LINE), ["1"]);
    assert_eq!(plain(format!("{LINE}\n{{\"seq\":")), ["1", "2 ari.partial_line"]);
    let mut decoder = Decoder::new(Options::default());
    decoder.push(format!("{LINE}\n{LINE}").into());
    assert_eq!(drain(&mut decoder), ["1"]);
    decoder.cut(Refusal::new("request.cut", "", ""));
    assert_eq!(drain(&mut decoder), ["2 ari.partial_line", "request.cut"]);
}

#[test]
fn a_line_that_is_too_long_is_refused_and_the_next_is_read() {
    let fits = " ".repeat(LINE_BYTES_MAX - LINE.len()) + LINE;
    assert_eq!(plain(format!("{fits}\n {fits}\n{LINE}\n")), ["1", "2 ari.line_too_long", "3"]);
}

#[test]
fn input_without_lines_is_limited() {
    let bounds = Bounds { line_bytes: 60, blank_lines: 3, no_line_bytes: 100, ..Bounds::default() };
    let small = |text: String| decode(Options { bounds, ..Options::default() }, text);
    assert_eq!(small(format!("\n \r\n\n{LINE}\n\n\n\n")), ["4"]);
    assert_eq!(small(format!("\n\n\n\n{LINE}\n")), ["ari.blank_lines"]);
    assert_eq!(small("x".repeat(100) + "\n"), ["1 ari.line_too_long"]);
    assert_eq!(small("x".repeat(101) + "\n"), ["ari.no_line"]);
}

#[test]
fn a_compressed_workbook_and_undeclared_compression_are_named() {
    let plain = Options { format: Format::Csv, ..Options::default() };
    for encoding in [Encoding::Gzip, Encoding::Zstd] {
        let sent = compress(encoding, "PK\x03\x04 and the rest");
        for options in [plain, Options { encoding, ..plain }] {
            assert_eq!(decode(options, &sent), ["workbook.unsupported"]);
        }
    }
}

#[test]
fn members_and_frames_form_one_stream_and_a_cut_one_is_noticed() {
    for (encoding, code) in [(Encoding::Gzip, "ari.gzip"), (Encoding::Zstd, "ari.zstd")] {
        let options = Options { encoding, ..Options::default() };
        let parts = [&format!("{LINE}\n{}", &LINE[..9]), "", &LINE[9..]];
        let sent = parts.map(|part| compress(encoding, part)).concat();
        assert_eq!(decode(options, &sent), ["1", "2"]);
        assert_eq!(decode(options, &sent[..sent.len() - 1]), ["1", code]);
        assert_eq!(decode(options, LINE), [code]);
    }
}

#[test]
fn all_lines_that_a_compressor_has_flushed_are_passed_on() {
    for count in [1, 700, 1_500] {
        let text = format!("{LINE}\n").repeat(count);
        let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
        let mut zstd = zstd::Encoder::new(Vec::new(), 3).unwrap();
        gzip.write_all(text.as_bytes()).and_then(|()| gzip.flush()).unwrap();
        zstd.write_all(text.as_bytes()).and_then(|()| zstd.flush()).unwrap();
        for (encoding, sent) in [(Encoding::Gzip, gzip.get_ref()), (Encoding::Zstd, zstd.get_ref())]
        {
            let mut decoder = Decoder::new(Options { encoding, ..Options::default() });
            decoder.push(sent.clone().into());
            assert_eq!(drain(&mut decoder).len(), count, "{encoding:?}");
        }
    }
}

#[test]
fn size_ratio_and_window_are_limited() {
    let text = format!("{LINE}\n").repeat(100);
    for encoding in [Encoding::Gzip, Encoding::Zstd] {
        let last = |bounds| {
            let options = Options { encoding, bounds, ..Options::default() };
            in_pieces(options, &compress(encoding, &text), usize::MAX).pop().unwrap()
        };
        let usual = Bounds::default();
        let bytes = text.len() as u64;
        assert_eq!(last(Bounds { stream_bytes: bytes, ..usual }), "100");
        assert_eq!(last(Bounds { stream_bytes: bytes - 1, ..usual }), "request.too_large");
        assert_eq!(last(Bounds { inflate_free: 0, ..usual }), "100");
        let strict = Bounds { inflate_free: 0, inflate_ratio: 10, ..usual };
        assert_eq!(last(strict), "ari.inflates_too_far");
    }
    for (window_log, wanted) in [(23, "1"), (24, "ari.zstd")] {
        let mut encoder = zstd::Encoder::new(Vec::new(), 1).unwrap();
        encoder.window_log(window_log).and_then(|()| encoder.write_all(LINE.as_bytes())).unwrap();
        let options = Options { encoding: Encoding::Zstd, ..Options::default() };
        assert_eq!(decode(options, encoder.finish().unwrap()), [wanted]);
    }
}

#[test]
fn long_input_is_read_in_turns() {
    let mut decoder = Decoder::new(Options::default());
    decoder.push(format!("{LINE}\n").repeat(TURN_BYTES).into());
    assert!(matches!(decoder.step(), Step::Pause));
    let lines = std::iter::from_fn(|| matches!(decoder.step(), Step::Line(_)).then_some(()));
    assert_eq!(lines.count(), TURN_BYTES / (LINE.len() + 1));
}

#[test]
fn the_items_of_a_json_list_are_lines() {
    let list = |text: &str| {
        decode(Options { format: Format::JsonArray, ..Options::default() }, text.replace('L', LINE))
    };
    assert_eq!(list("\u{feff} [\n L ,\n7, L ]\n"), ["1", "2 field.invalid", "3"]);
    assert!(list("[ ]").is_empty());
    for broken in ["", "L", "[L,]", "[,L]", "[L", "[L]]", "[L}"] {
        assert_eq!(list(broken).last().unwrap(), "request.malformed", "{broken}");
    }
}

#[test]
fn only_a_sender_that_numbers_needs_seq() {
    let text = "{\"from\":\"a\",\"to\":\"b\"}\n{\"seq\":0,\"from\":\"a\",\"to\":\"b\"}";
    assert_eq!(plain(text), ["1 field.missing", "2 field.range"]);
    let of_file = Options { numbering: Numbering::ByCaller, ..Options::default() };
    assert_eq!(decode(of_file, text), ["1", "2"]);
}
