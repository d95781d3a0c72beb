//! Bounds of decoding.

/// Pixels of an uploaded photo.
pub const PIXELS_MAX: u64 = 51_000_000;

/// Pixels of its longer side.
pub const SIDE_MAX: u32 = 16_384;

/// Memory for decoding it, as estimated from its header, in bytes.
pub const DECODE_BYTES_MAX: u64 = 96 * 1024 * 1024;

/// Memory for the text, the colour profile and the buffers of a PNG, in bytes.
pub const PNG_EXTRA_BYTES_MAX: u64 = 16 * 1024 * 1024;

/// Scans of a progressive JPEG; each is a pass over all pixels.
pub const JPEG_SCANS_MAX: usize = 64;
