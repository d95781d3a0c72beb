//! Decodes a file that anybody may have made. Its format is told by its content alone.
//!
//! **Invariant:** no pixel is decoded before the header has shown that all of them fit in
//! [`DECODE_BYTES_MAX`]. The limits of `image` alone do not see to that.

pub mod webp_groups;

use std::io::Cursor;

use holdfast_api_types::limits::PHOTO_SIDES;
use holdfast_api_types::photo::Refusal;
use image::codecs::png::PngDecoder;
use image::codecs::webp::WebPDecoder;
use image::metadata::Orientation;
use image::{ColorType, ImageDecoder, ImageError, Limits, RgbImage};
use memchr::{memchr_iter, memmem};
use zune_jpeg::zune_core::bytestream::ZCursor;
use zune_jpeg::zune_core::colorspace::ColorSpace;
use zune_jpeg::zune_core::options::DecoderOptions;
use zune_jpeg::{JpegDecoder, JpegScale};

use crate::pixels::limits::{
    BASELINE_JPEG_PIXELS_MAX, DECODE_BYTES_MAX, JPEG_SCANS_MAX, PIXELS_MAX, PNG_EXTRA_BYTES_MAX,
    SIDE_MAX, WEBP_GROUP_BYTES_MAX,
};

/// How other kinds of files begin. Each is too long to occur in compressed pixels by chance.
const OTHER_KINDS: [&[u8]; 4] = [b"%PDF-1.", b"%PDF-2.", b"Rar!\x1a\x07", b"7z\xbc\xaf\x27\x1c"];
/// The same for pages and scripts, in any case.
const MARKUP: [&[u8]; 6] = [b"<script", b"<iframe", b"<html>", b"<html ", b"<?php ", b"<?php\n"];
/// The document types that a browser runs. Others are data: Photoshop writes a `plist`.
const PAGE_TYPES: [&[u8]; 2] = [b"html", b"svg"];
/// Begins the last record of a ZIP archive, whose 22 bytes end with the length of a comment.
const ZIP_END: &[u8] = b"PK\x05\x06";

/// The pixels, perhaps reduced but not below the largest size, and how they must be turned.
pub fn decode(file: Vec<u8>) -> Result<(RgbImage, Orientation), Refusal> {
    let is_webp = file.starts_with(b"RIFF") && file.get(8..12) == Some(b"WEBP");
    let decode = match file[..] {
        [0xff, 0xd8, 0xff, ..] => jpeg,
        [0x89, b'P', b'N', b'G', ..] => png,
        _ if is_webp => webp,
        _ => return Err(Refusal::Format),
    };
    if is_polyglot(&file) { Err(Refusal::Polyglot) } else { decode(&file) }
}

/// Other bytes after the pixels are fine: phones put a video or a second picture there.
fn is_polyglot(file: &[u8]) -> bool {
    let is_markup = |at: usize| {
        let text = file.get(at..).unwrap_or_default();
        let begins = |text: &[u8], any: &[&[u8]]| any.iter().any(|it| after(text, it).is_some());
        begins(text, &MARKUP)
            || after(text, b"<!doctype")
                .is_some_and(|it| begins(it.trim_ascii_start(), &PAGE_TYPES))
    };
    let ends_zip = |at: usize| match file.get(at + 20..) {
        Some([low, high, rest @ ..]) => {
            usize::from(u16::from_le_bytes([*low, *high])) == rest.len()
        }
        _ => false,
    };
    OTHER_KINDS.iter().any(|start| memmem::find(file, start).is_some())
        || memchr_iter(b'<', file).any(is_markup)
        || memmem::find_iter(file, ZIP_END).any(ends_zip)
}

/// The rest of `text`, if it begins with `start` in any case.
fn after<'a>(text: &'a [u8], start: &[u8]) -> Option<&'a [u8]> {
    let (found, rest) = text.split_at_checked(start.len())?;
    found.eq_ignore_ascii_case(start).then_some(rest)
}

/// Checks the sides, and the memory that the decoder needs for so many pixels.
fn check_fits(
    width: u32,
    height: u32,
    pixels_max: u64,
    bytes: impl Fn(u64) -> u64,
) -> Result<(), Refusal> {
    let pixels = u64::from(width) * u64::from(height);
    if pixels == 0 {
        return Err(Refusal::Damaged);
    }
    let fits = width.max(height) <= SIDE_MAX && pixels <= pixels_max;
    if fits && bytes(pixels) <= DECODE_BYTES_MAX { Ok(()) } else { Err(Refusal::TooLarge) }
}

fn jpeg(file: &[u8]) -> Result<(RgbImage, Orientation), Refusal> {
    // Not strict: many cameras bend the standard.
    let options = DecoderOptions::default()
        .set_strict_mode(false)
        .set_max_width(usize::MAX)
        .set_max_height(usize::MAX)
        .jpeg_set_max_scans(JPEG_SCANS_MAX)
        .jpeg_set_out_colorspace(ColorSpace::RGB);
    let mut decoder = JpegDecoder::new_with_options(ZCursor::new(file), options);
    decoder.decode_headers().or(Err(Refusal::Damaged))?;
    let info = decoder.info().ok_or(Refusal::Damaged)?;
    let sides = (u32::from(info.width), u32::from(info.height));
    let enough = PHOTO_SIDES.into_iter().max().unwrap_or(SIDE_MAX);
    let scales = [(8, JpegScale::Eighth), (4, JpegScale::Quarter), (2, JpegScale::Half)];
    let scale = scales.into_iter().find(|(by, _)| sides.0.max(sides.1) >= enough * by);
    let by = scale.map_or(1, |it| u64::from(it.0));
    let planes = u64::from(info.components);
    let layout = decoder.raw_output().layout().ok_or(Refusal::Damaged)?;
    // Fewer than pixels times planes where the colour is subsampled.
    let coefficients: u64 = layout.iter().map(|plane| plane.byte_size as u64).sum();
    // A progressive file has them all in memory: two bytes each, and eight for each block of 64.
    let (pixels_max, kept) = match decoder.buffers_all_coefficients() {
        Some(false) => (BASELINE_JPEG_PIXELS_MAX, 0),
        _ => (PIXELS_MAX, 2 * coefficients + coefficients / 8),
    };
    // The reduced planes have two bytes a sample.
    let bytes = |pixels: u64| kept + pixels / (by * by) * (2 * planes + 3);
    check_fits(sides.0, sides.1, pixels_max, bytes)?;
    // The decoder would fill the rest of a truncated file with grey. A block takes a bit at least.
    let at = decoder.inner_reader().position().ok().and_then(|at| usize::try_from(at).ok());
    let scans = at.and_then(|at| file.get(at..)).ok_or(Refusal::Damaged)?;
    if 8 * (scans.len() as u64) < coefficients / 64 || memmem::find(scans, b"\xff\xd9").is_none() {
        return Err(Refusal::Damaged);
    }
    let orientation = decoder.exif().and_then(|exif| Orientation::from_exif_chunk(exif));
    decoder.set_options(decoder.options().jpeg_set_scale(scale.map(|it| it.1)));
    let samples = decoder.decode().or(Err(Refusal::Damaged))?;
    let (width, height) = decoder.output_dimensions().ok_or(Refusal::Damaged)?;
    let sides = u32::try_from(width).ok().zip(u32::try_from(height).ok());
    let image = sides.and_then(|(width, height)| RgbImage::from_raw(width, height, samples));
    Ok((image.ok_or(Refusal::Damaged)?, orientation.unwrap_or(Orientation::NoTransforms)))
}

fn png(file: &[u8]) -> Result<(RgbImage, Orientation), Refusal> {
    let mut limits = Limits::no_limits();
    (limits.max_image_width, limits.max_image_height) = (Some(SIDE_MAX), Some(SIDE_MAX));
    limits.max_alloc = Some(PNG_EXTRA_BYTES_MAX);
    let decoder = PngDecoder::with_limits(Cursor::new(file), limits).map_err(refusal)?;
    on_white(decoder, PNG_EXTRA_BYTES_MAX)
}

/// One still frame, lossy or lossless.
fn webp(file: &[u8]) -> Result<(RgbImage, Orientation), Refusal> {
    // What follows the container is no part of the picture.
    let size = file.get(4..).and_then(<[u8]>::first_chunk::<4>).ok_or(Refusal::Damaged)?;
    let file = file.get(..u32::from_le_bytes(*size) as usize + 8).unwrap_or(file);
    let mut rest = file.get(12..).unwrap_or_default();
    let mut frame = None;
    let mut alpha = None;
    while let Some((&[a, b, c, d, length @ ..], after)) = rest.split_first_chunk::<8>() {
        let length = u32::from_le_bytes(length) as usize;
        let chunk = after.get(..length).ok_or(Refusal::Damaged)?;
        match &[a, b, c, d] {
            b"ANIM" | b"ANMF" => return Err(Refusal::Format),
            b"VP8 " | b"VP8L" if frame.is_some() => return Err(Refusal::Damaged),
            b"VP8 " | b"VP8L" => frame = Some((chunk, d == b'L')),
            b"ALPH" => alpha = alpha.or(Some(chunk)),
            _ => {}
        }
        rest = after.get(length.next_multiple_of(2)..).unwrap_or_default();
    }
    let (frame, is_lossless) = frame.ok_or(Refusal::Damaged)?;
    let decoder = WebPDecoder::new(Cursor::new(file)).map_err(refusal)?;
    let (width, height) = decoder.dimensions();
    check_fits(width, height, PIXELS_MAX, |_| 0)?;
    let pixels = u64::from(width) * u64::from(height);
    let tables = |stream: Option<&[u8]>| {
        let groups = stream.and_then(|stream| webp_groups::count(stream, width, height));
        groups.map(|groups| u64::from(groups) * WEBP_GROUP_BYTES_MAX).ok_or(Refusal::Damaged)
    };
    if is_lossless {
        // It decodes to four bytes a pixel, and its transforms take nearly one more.
        return on_white(decoder, 2 * pixels + tables(frame.get(5..))?);
    }
    // The frame has sides of its own, of 14 bits each, whatever the container says (RFC 6386, 9.1).
    let Some(&[a, b, c, d]) = frame.get(6..10) else { return Err(Refusal::Damaged) };
    let side = |low, high| u32::from(u16::from_le_bytes([low, high]) & 0x3fff);
    if (width, height) != (side(a, b), side(c, d)) {
        return Err(Refusal::Damaged);
    }
    // Its transparency may be a lossless picture of its own.
    let for_alpha = match alpha {
        Some([method, stream @ ..]) if method & 3 == 1 => 5 * pixels + tables(Some(stream))?,
        _ => 0,
    };
    // The decoder copies the frame into a growing buffer, and from there once more.
    on_white(decoder, for_alpha + 3 * frame.len() as u64)
}

/// Decodes to three bytes a pixel, with white behind what is transparent.
///
/// The decoder may use `extra_bytes` besides its output and another three bytes a pixel, which
/// afterwards serve for converting and resizing.
fn on_white(
    mut decoder: impl ImageDecoder,
    extra_bytes: u64,
) -> Result<(RgbImage, Orientation), Refusal> {
    let (width, height) = decoder.dimensions();
    let colour = decoder.color_type();
    let bytes = |pixels: u64| pixels * (u64::from(colour.bytes_per_pixel()) + 3) + extra_bytes;
    check_fits(width, height, PIXELS_MAX, bytes)?;
    let exif = decoder.exif_metadata().ok().flatten().unwrap_or_default();
    // Some programs keep the prefix that Exif has in a JPEG.
    let orientation = Orientation::from_exif_chunk(exif.strip_prefix(b"Exif\0\0").unwrap_or(&exif));
    let orientation = orientation.unwrap_or(Orientation::NoTransforms);
    drop(exif);
    let mut samples = vec![0; usize::try_from(decoder.total_bytes()).or(Err(Refusal::TooLarge))?];
    decoder.read_image(&mut samples).map_err(refusal)?;
    if colour == ColorType::Rgb8 {
        let image = RgbImage::from_raw(width, height, samples).ok_or(Refusal::Damaged)?;
        return Ok((image, orientation));
    }
    let step = usize::from(colour.bytes_per_pixel());
    let channels = usize::from(colour.channel_count());
    let mut image = RgbImage::new(width, height);
    for (to, from) in image.pixels_mut().zip(samples.chunks_exact(step)) {
        let sample = |channel: usize| match from {
            _ if step == channels => u16::from(from[channel]),
            wide => u16::from_ne_bytes([wide[2 * channel], wide[2 * channel + 1]]) >> 8,
        };
        let alpha = if colour.has_alpha() { sample(channels - 1) } else { 255 };
        let blended = |channel| ((sample(channel) * alpha + 255 * (255 - alpha)) / 255) as u8;
        to.0 = if colour.has_color() { [0, 1, 2].map(blended) } else { [blended(0); 3] };
    }
    Ok((image, orientation))
}

fn refusal(error: ImageError) -> Refusal {
    match error {
        ImageError::Limits(_) => Refusal::TooLarge,
        ImageError::Unsupported(_) => Refusal::Format,
        _ => Refusal::Damaged,
    }
}
