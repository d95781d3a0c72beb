//! What a sender says about its input, and the limits that apply to it.

use holdfast_engine::money::Currency;

use crate::ari::DateOrder;
use crate::ari::format::charset::Charset;
use crate::ari::format::inflate::Encoding;
use crate::ari::format::limits;
use crate::typed::DecimalMark;

/// How to read an input. The default is uncompressed NDJSON of a stream.
#[derive(Debug, Clone, Copy, Default)]
pub struct Options {
    pub format: Format,
    pub encoding: Encoding,
    /// The currency of all prices.
    pub currency: Option<Currency>,
    /// The order of dates in CSV that are not ISO 8601.
    pub dates: Option<DateOrder>,
    /// The decimal mark of numbers in CSV.
    pub decimal: Option<DecimalMark>,
    /// The encoding of CSV. JSON is always UTF-8.
    pub charset: Option<Charset>,
    /// The CSV was made of a workbook: each sheet begins with a line of a form feed and its name.
    pub is_workbook: bool,
    /// Each line of text below the header makes exactly one line, as in the released builds: none
    /// is skipped, joined or multiplied. A job resumes by counting lines, so it must set this if
    /// such a build has begun it, or may take it over.
    pub is_line_by_line: bool,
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
