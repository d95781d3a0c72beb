//! Recognises a workbook by its content, and turns it into text.
//!
//! The text is UTF-8. Each visible sheet is a line of a form feed and its name, and then one CSV
//! record for each of its rows. **Invariant:** a cell that shows something is never empty there,
//! and one that is hidden or struck through begins with a mark.

mod archive;
mod hidden;
mod ods;
mod refusals;
mod sheets;
mod style;
mod value;
mod xls;
mod xlsx;

use std::panic::catch_unwind;

use holdfast_api_types::ari::Refusal;

use self::refusals::{Limit, damaged, encrypted, unsupported};
use self::sheets::Sheets;
pub(crate) use self::value::EPOCH_1900;

/// The first bytes of a file that [`is_workbook`] needs.
pub const SIGNATURE_BYTES: usize = 8;

enum Container {
    Zip,
    /// Microsoft's Compound File Binary format.
    Compound,
    Pdf,
    /// HTML or XML, which some programs save under the name `.xls`.
    Markup,
}

fn container(start: &[u8]) -> Option<Container> {
    let begins = |tag: &[u8]| start.get(..tag.len()).is_some_and(|it| it.eq_ignore_ascii_case(tag));
    Some(match start {
        [b'P', b'K', 3, 4, ..] | [b'P', b'K', 5, 6, ..] => Container::Zip,
        [0xD0, 0xCF, 0x11, 0xE0, ..] => Container::Compound,
        _ if begins(b"%PDF-") => Container::Pdf,
        _ if begins(b"<?xml") || begins(b"<html") || begins(b"<!doc") || begins(b"<table") => {
            Container::Markup
        }
        _ => return None,
    })
}

/// Whether a file that begins like this belongs to [`to_text`]. That includes documents which it
/// only refuses by name, such as PDF.
pub fn is_workbook(start: &[u8]) -> bool {
    container(start).is_some()
}

/// The visible sheets of a workbook, as text. Blocks, also while another workbook has its turn.
pub fn to_text(bytes: &[u8]) -> Result<Vec<u8>, Refusal> {
    Limit::File.check(bytes.len())?;
    let _turn = crate::TURN.lock();
    // calamine indexes into the records of a damaged `.xls` without checking their length.
    catch_unwind(|| read(bytes)).unwrap_or_else(|_panic| Err(damaged()))
}

fn read(bytes: &[u8]) -> Result<Vec<u8>, Refusal> {
    let mut sheets = Sheets::default();
    match container(bytes) {
        Some(Container::Zip) => read_archive(&archive::with_equal_times(bytes), &mut sheets)?,
        Some(Container::Compound) => xls::read(bytes, &mut sheets)?,
        Some(Container::Pdf) => return Err(unsupported("PDF")),
        Some(Container::Markup) if ods::is_flat(bytes) => ods::read_content(bytes, &mut sheets)?,
        Some(Container::Markup) => return Err(unsupported("HTML/XML")),
        None => return Err(damaged()),
    }
    Ok(sheets.into_text())
}

fn read_archive(bytes: &[u8], sheets: &mut Sheets) -> Result<(), Refusal> {
    let mut archive = archive::open(bytes)?;
    let has = |name: &str| archive.index_for_name(name).is_some();
    let others = [
        ("Index/Document.iwa", "Apple Numbers"),
        ("Index.zip", "Apple Numbers"),
        ("word/document.xml", "Word"),
        ("ppt/presentation.xml", "PowerPoint"),
        ("xl/workbook.bin", ".xlsb"),
    ];
    if let Some((_, kind)) = others.into_iter().find(|(part, _)| has(part)) {
        Err(unsupported(kind))
    } else if has("encrypted-package") {
        Err(encrypted())
    } else if has("mimetype") && has("content.xml") {
        ods::read(&mut archive, sheets)
    } else if has("[Content_Types].xml") || has("_rels/.rels") {
        xlsx::read(bytes, &mut archive, sheets)
    } else {
        Err(unsupported("ZIP"))
    }
}

#[cfg(test)]
mod tests;
