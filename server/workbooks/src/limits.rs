//! The bounds of workbooks.
//!
//! Beside the file itself, reading holds the shared strings, the values of one sheet and the text
//! that it returns, each within [`WORKBOOK_TEXT_BYTES_MAX`], and about 40 bytes for each cell. That
//! is about 300 MiB for an ordinary workbook at these limits. One that is made to reach all of them
//! at once, with the longest styles, stays below 1 GiB.

/// Size of a workbook's file.
pub const WORKBOOK_BYTES_MAX: usize = 32 * 1024 * 1024;

/// Size of all parts of a zip archive, inflated. They are never in memory at once.
pub const WORKBOOK_EXPANDED_BYTES_MAX: usize = 384 * 1024 * 1024;

/// Cells with a value, in all sheets; also shared strings.
pub const WORKBOOK_CELLS_MAX: usize = 2_000_000;

/// Size of the strings in a workbook, of the values of its cells, and of the text that it becomes.
pub const WORKBOOK_TEXT_BYTES_MAX: usize = 64 * 1024 * 1024;

/// Sheets, including hidden ones.
pub const WORKBOOK_SHEETS_MAX: usize = 256;

/// Rows of a workbook that is written. Its cells stay within [`WORKBOOK_CELLS_MAX`], so that it can
/// be read again.
pub const WORKBOOK_ROWS_WRITTEN_MAX: usize = 50_000;

/// Merged ranges, in all sheets.
pub(crate) const MERGED_RANGES_MAX: usize = 200_000;

/// Styles, fonts, fills, borders, defined names and relationships, together.
pub(crate) const DEFINITIONS_MAX: usize = 200_000;

/// Size of the tag of a number format or a font's name, which is copied into each style.
pub(crate) const STYLE_TAG_BYTES_MAX: usize = 768;

/// Size of the tag of a relationship, which is copied into each sheet.
pub(crate) const RELATIONSHIP_TAG_BYTES_MAX: usize = 32 * 1024;

/// Files in a zip archive.
pub(crate) const PARTS_MAX: usize = 4_096;

/// How often one place of an archive is read. Sheets that share a part would multiply the work.
pub(crate) const READS_OF_A_PLACE_MAX: usize = 12;

/// Size of one tag or one run of text in XML.
pub(crate) const XML_EVENT_BYTES_MAX: usize = 4 * 1024 * 1024;

/// Nesting of XML elements.
pub(crate) const XML_DEPTH_MAX: usize = 256;

/// Size of the name of an XML element.
pub(crate) const XML_NAME_BYTES_MAX: usize = 1_024;

/// Records that continue one record of an `.xls` file.
pub(crate) const CONTINUATIONS_MAX: usize = 8_192;

/// Rows of a sheet, as in Excel.
pub(crate) const SHEET_ROWS_MAX: usize = 1_048_576;

/// Columns of a sheet, as in Excel.
pub(crate) const SHEET_COLUMNS_MAX: usize = 16_384;

/// Characters of a sheet's name that are kept.
pub(crate) const SHEET_NAME_CHARS_MAX: usize = 128;

/// Columns to which a short row is padded, so that one stray cell cannot widen every row.
pub(crate) const PADDED_COLUMNS_MAX: u32 = 256;
