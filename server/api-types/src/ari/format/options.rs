//! What a sender says about its input, and the limits that apply to it.

use holdfast_engine::money::Currency;

use crate::ari::DateOrder;
use crate::ari::format::inflate::Encoding;
use crate::ari::format::limits;

/// How to read an input. The default is uncompressed NDJSON of a stream.
#[derive(Debug, Clone, Copy, Default)]
pub struct Options {
    pub format: Format,
    pub encoding: Encoding,
    /// The currency of all prices.
    pub currency: Option<Currency>,
    /// The order of dates in CSV that are not ISO 8601.
    pub dates: Option<DateOrder>,
    pub numbering: Numbering,
    pub bounds: Bounds,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Format {
    #[default]
    Ndjson,
    Csv,
    /// One JSON list; each of its items counts as a line.
    JsonArray,
}

/// What keeps a line from being applied twice.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Numbering {
    /// Its `seq`. Only CSV may go without, and then it cannot use `allotment_delta`.
    #[default]
    BySender,
    /// The decoder's caller, so `seq` is optional.
    ByCaller,
}

/// The values of [`limits`]; tests use smaller ones.
#[derive(Debug, Clone, Copy)]
pub struct Bounds {
    pub line_bytes: usize,
    pub blank_lines: u64,
    pub no_line_bytes: u64,
    pub stream_bytes: u64,
    pub inflate_ratio: u64,
    pub inflate_free: u64,
}

impl Default for Bounds {
    fn default() -> Self {
        Self {
            line_bytes: limits::LINE_BYTES_MAX,
            blank_lines: limits::BLANK_LINES_MAX,
            no_line_bytes: limits::NO_LINE_BYTES_MAX,
            stream_bytes: limits::STREAM_BYTES_MAX,
            inflate_ratio: limits::INFLATE_RATIO_MAX,
            inflate_free: limits::INFLATE_FREE_BYTES,
        }
    }
}
