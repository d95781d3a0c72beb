//! Workbooks: turns `.xlsx`, `.xls` and `.ods` into text for the one reader of tables, and writes
//! `.xlsx` (`docs/guides/spreadsheets.md`).
//!
//! Reading and writing block, and do no I/O. **Invariant:** a process works on one workbook at a
//! time, within [`limits`], so no file can exhaust its memory.

pub mod limits;
mod read;
mod write;

use parking_lot::Mutex;

pub use self::read::{SIGNATURE_BYTES, is_workbook, to_text};
pub use self::write::{export, report, sheet_as_csv, sheet_as_xlsx, template};

/// The media type of `.xlsx`.
pub const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";

/// Held while a workbook is read or written.
static TURN: Mutex<()> = Mutex::new(());
