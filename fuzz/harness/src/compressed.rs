//! Compressed ARI input. The first byte says whether the rest is gzip or zstd, or text that is
//! compressed here, so that its checksums are right.
//!
//! The decoder finds the lines of the text that the library's own reader returns. Damaged input, and
//! input that inflates too far, never ends as a success.

use std::io::{self, Read};

use flate2::Compression;
use flate2::bufread::{GzEncoder, MultiGzDecoder};
use holdfast_api_types::ari::format::limits::ZSTD_WINDOW_LOG_MAX;
use holdfast_api_types::ari::format::{Encoding, Options};

use crate::ari::{BOUNDS, decode_pieces};
use crate::input::pieces;
use crate::ndjson;
use crate::target::{MIB, Target};

/// Most of the memory is for the rows that are compared.
pub const TARGET: Target = Target { name: "compressed", seeds, check, memory_max: 256 * MIB };

/// Bits of the first byte. The others say how often a text is repeated.
const ZSTD: u8 = 1;
const TEXT: u8 = 2;

fn seeds() -> Vec<Vec<u8>> {
    let text = ndjson::seeds().remove(1);
    let both =
        |mode| [[&[mode], &*compress(mode, &text)].concat(), [&[mode | TEXT], &*text].concat()];
    [0, ZSTD].into_iter().flat_map(both).collect()
}

fn check(input: &[u8]) -> bool {
    let Some((&mode, rest)) = input.split_first() else { return false };
    if mode & TEXT == 0 {
        return check_body(mode, rest);
    }
    let times = (1 + usize::from(mode >> 2)).pow(2).min(MIB / input.len());
    check_body(mode, &compress(mode, &rest.repeat(times)))
}

fn check_body(mode: u8, body: &[u8]) -> bool {
    let plain = Options { bounds: BOUNDS, ..Options::default() };
    let encoding = if mode & ZSTD == 0 { Encoding::Gzip } else { Encoding::Zstd };
    let options = Options { encoding, ..plain };
    let found = [decode_pieces(options, [body]), decode_pieces(options, pieces(body))];
    let most = BOUNDS.inflate_free + BOUNDS.inflate_ratio * body.len() as u64;
    let Ok(text) = inflate(mode, body, most.min(BOUNDS.stream_bytes)) else {
        assert!(found.iter().all(|it| it.broken.is_some()), "damage or a bomb is accepted");
        return false;
    };
    let expected = decode_pieces(plain, [&text[..]]);
    for found in found {
        // The ratio applies to every beginning of the input, too.
        if found.broken.as_ref().is_some_and(|why| why.code == "ari.inflates_too_far") {
            assert!(text.len() as u64 > BOUNDS.inflate_free);
            assert!(expected.rows.starts_with(&found.rows));
        } else {
            assert_eq!(found, expected);
        }
    }
    true
}

/// Three members or frames, which end anywhere in a line. The second is empty.
fn compress(mode: u8, text: &[u8]) -> Vec<u8> {
    let (first, last) = text.split_at(text.len() / 3);
    let mut body = Vec::new();
    for part in [first, &[], last] {
        if mode & ZSTD == 0 {
            GzEncoder::new(part, Compression::fast()).read_to_end(&mut body).expect("compressed");
        } else {
            body.extend(zstd::bulk::compress(part, 1).expect("compressed"));
        }
    }
    body
}

/// The text of a body; an error if it has more than `most` bytes.
fn inflate(mode: u8, body: &[u8], most: u64) -> io::Result<Vec<u8>> {
    let reader: Box<dyn Read> = if mode & ZSTD == 0 {
        Box::new(MultiGzDecoder::new(body))
    } else {
        let mut decoder = zstd::Decoder::with_buffer(body)?;
        decoder.window_log_max(ZSTD_WINDOW_LOG_MAX)?;
        Box::new(decoder)
    };
    let mut text = Vec::new();
    let length = reader.take(most + 1).read_to_end(&mut text)?;
    if length as u64 > most { Err(io::ErrorKind::FileTooLarge.into()) } else { Ok(text) }
}
