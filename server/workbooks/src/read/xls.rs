//! Reads `.xls`, the binary format of Excel 95 to 2003, with calamine.
//!
//! calamine reads all sheets at once, into dense tables. **Invariant:** it gets only a stream of
//! records that was counted, and from which everything that it would expand is gone.

mod records;

use std::io::{Cursor, Read, Write};

use calamine::{Reader, SheetType, SheetVisible, Xls, XlsError, XlsOptions};
use cfb::CompoundFile;
use holdfast_api_types::ari::Refusal;

use super::refusals::{Limit, damaged, encrypted, unsupported};
use super::sheets::Sheets;
use super::style::Style;
use super::value::{self, UNCALCULATED};
use crate::limits::WORKBOOK_CELLS_MAX;

pub fn read(bytes: &[u8], sheets: &mut Sheets) -> Result<(), Refusal> {
    let mut stream = workbook_stream(bytes)?;
    let (styles, notes) = records::check(&mut stream)?;
    let file = compound_file(&stream).map_err(|_| damaged())?;
    drop(stream);
    let mut options = XlsOptions::default();
    options.max_cells = WORKBOOK_CELLS_MAX;
    let mut workbook = Xls::new_with_options(file, options).map_err(|error| match error {
        XlsError::CellLimitExceeded { requested, .. } => {
            Limit::Cells.check(requested).err().unwrap_or_else(damaged)
        }
        _ => damaged(),
    })?;
    let is_1904 = workbook.has_1904_epoch();
    let listed = workbook.sheets_metadata().to_vec();
    let plain = Style::default();
    for (sheet, notes) in listed.into_iter().zip(notes) {
        if sheet.typ != SheetType::WorkSheet || sheet.visible != SheetVisible::Visible {
            continue;
        }
        let range = workbook.worksheet_range(&sheet.name).map_err(|_| damaged())?;
        let (first_row, first_column) = range.start().unwrap_or_default();
        for (row, column, data) in range.used_cells() {
            let position = (first_row + row as u32, first_column + column as u32);
            let style = notes.styles.get(&position).map_or(&plain, |style| &styles[*style]);
            sheets.set(position, &value::text(data, style, is_1904))?;
            if style.is_struck {
                sheets.strike(position);
            }
        }
        for position in notes.uncalculated {
            sheets.set(position, UNCALCULATED)?;
        }
        for range in workbook.merge_cells_by_sheet_name(&sheet.name).map_err(|_| damaged())? {
            sheets.merge(range.start, range.end)?;
        }
        sheets.end_sheet(&sheet.name, notes.hidden)?;
    }
    Ok(())
}

fn workbook_stream(bytes: &[u8]) -> Result<Vec<u8>, Refusal> {
    let mut file = CompoundFile::open(Cursor::new(bytes)).map_err(|_| damaged())?;
    let Some(name) = ["Workbook", "Book"].into_iter().find(|name| file.is_stream(name)) else {
        // An `.xlsx` with a password is a compound file too.
        let is_encrypted = file.exists("EncryptedPackage");
        return Err(if is_encrypted { encrypted() } else { unsupported("Microsoft Office") });
    };
    let mut stream = Vec::new();
    let source = file.open_stream(name).map_err(|_| damaged())?;
    source.take(bytes.len() as u64).read_to_end(&mut stream).map_err(|_| damaged())?;
    Ok(stream)
}

/// A file with only this stream of records.
pub(super) fn compound_file(stream: &[u8]) -> std::io::Result<Cursor<Vec<u8>>> {
    let mut file = CompoundFile::create(Cursor::new(Vec::new()))?;
    let mut target = file.create_stream("Workbook")?;
    target.write_all(stream)?;
    target.flush()?;
    drop(target);
    Ok(file.into_inner())
}
