//! Bounds of decoding.

/// Pixels of an uploaded photo that is decoded as a whole.
pub const PIXELS_MAX: u64 = 70_000_000;

/// Pixels of a baseline JPEG, which is reduced row by row as it is decoded.
pub const BASELINE_JPEG_PIXELS_MAX: u64 = 201_000_000;

/// Pixels of a photo's longer side.
pub const SIDE_MAX: u32 = 32_768;

/// Memory for decoding it, as estimated from its header, in bytes. Its file comes on top.
pub const DECODE_BYTES_MAX: u64 = 448 * 1024 * 1024;

/// Memory for the text, the colour profile and the buffers of a PNG, in bytes.
pub const PNG_EXTRA_BYTES_MAX: u64 = 16 * 1024 * 1024;

/// Memory for the tables of one group of prefix codes in a lossless WebP, in bytes.
pub const WEBP_GROUP_BYTES_MAX: u64 = 40 * 1024;

/// Scans of a progressive JPEG; each is a pass over all pixels.
pub const JPEG_SCANS_MAX: usize = 64;
