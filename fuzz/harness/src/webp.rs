//! The content of a WebP's lossless chunk, whose groups of prefix codes we count before decoding.
//!
//! Whatever the decoder accepts can be counted.

use std::io::Cursor;

use holdfast_images::pixels::count_webp_groups;
use image::ImageDecoder;
use image::codecs::webp::WebPDecoder;
use xxhash_rust::xxh3::xxh3_64;

use crate::target::{MIB, Target};

pub const TARGET: Target = Target { name: "webp", seeds, check, memory_max: 512 * MIB };

/// Larger pictures only take longer.
const PIXELS_MAX: u32 = 1 << 16;
/// The bytes of a file before the content of its first chunk.
const HEADERS_BYTES: usize = 20;

/// Pictures with and without a palette, whose halves differ.
fn seeds() -> Vec<Vec<u8>> {
    let seed = |(side, colours): (u32, u8)| {
        let pixel = |at: u32| {
            let [a, b, c, ..] = xxh3_64(&at.to_le_bytes()).to_le_bytes().map(|it| it % colours);
            match colours {
                ..=16 => [a * 15; 3],
                _ if at < side * side / 2 => [a, b, c],
                _ => [(at % side) as u8, (at / side) as u8, a % 2],
            }
        };
        let pixels: Vec<u8> = (0..side * side).flat_map(pixel).collect();
        webp::Encoder::from_rgb(&pixels, side, side).encode_lossless()[HEADERS_BYTES..].to_vec()
    };
    [(16, 2), (16, 16), (24, 255), (96, 255)].map(seed).into()
}

fn check(input: &[u8]) -> bool {
    let Some((&[_, header @ ..], stream)) = input.split_first_chunk::<5>() else { return false };
    let [width, height] = [0, 14].map(|at| ((u32::from_le_bytes(header) >> at) & 0x3FFF) + 1);
    if width * height > PIXELS_MAX {
        return false;
    }
    let groups = count_webp_groups(stream, width, height);
    assert!(groups.is_some() || !is_decoded(input), "a picture is refused that can be decoded");
    groups.is_some()
}

fn is_decoded(chunk: &[u8]) -> bool {
    let [outer, inner] = [12, 0].map(|more| (chunk.len() as u32 + more).to_le_bytes());
    let parts: [&[u8]; 5] = [b"RIFF", &outer, b"WEBPVP8L", &inner, chunk];
    WebPDecoder::new(Cursor::new(parts.concat())).is_ok_and(|decoder| {
        let mut samples = vec![0; decoder.total_bytes() as usize];
        decoder.read_image(&mut samples).is_ok()
    })
}
