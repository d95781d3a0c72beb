//! Walks the records of an `.xls` file (MS-XLS) before calamine does.
//!
//! It counts cells and the strings that they would copy, notes what calamine does not tell, and
//! erases formulas and names, of which calamine would build texts of any length. **Invariant:** no
//! record belongs to two sheets, and a sheet ends with the record that says so.

use std::collections::HashMap;
use std::ops::Range;

use holdfast_api_types::ari::Refusal;
use memchr::memmem;

use crate::limits::{CONTINUATIONS_MAX, DEFINITIONS_MAX, MERGED_RANGES_MAX};
use crate::read::hidden::Hidden;
use crate::read::refusals::{Limit, damaged, encrypted};
use crate::read::sheets::Position;
use crate::read::style::Style;

const FORMULA: usize = 0x0006;
const END: usize = 0x000A;
const EXTERNAL_SHEETS: usize = 0x0017;
const NAME: usize = 0x0018;
const PASSWORD: usize = 0x002F;
const FONT: usize = 0x0031;
const CONTINUATION: usize = 0x003C;
const CODE_PAGE: usize = 0x0042;
const COLUMNS: usize = 0x007D;
const SHEET: usize = 0x0085;
const SHORT_NUMBERS: usize = 0x00BD;
const RICH_LABEL: usize = 0x00D6;
const STYLE: usize = 0x00E0;
const MERGED_RANGES: usize = 0x00E5;
const SHARED_STRINGS: usize = 0x00FC;
const SHARED_LABEL: usize = 0x00FD;
const NUMBER: usize = 0x0203;
const LABEL: usize = 0x0204;
const FLAG_OR_ERROR: usize = 0x0205;
const FORMULA_STRING: usize = 0x0207;
const ROW: usize = 0x0208;
const ARRAY_FORMULA: usize = 0x0221;
const WINDOW: usize = 0x023E;
const SHORT_NUMBER: usize = 0x027E;
const FORMAT: usize = 0x041E;
const SHARED_FORMULA: usize = 0x04BC;
const BEGINNING: usize = 0x0809;

/// The version in [`BEGINNING`] before strings were Unicode.
const EXCEL_95: usize = 0x0500;
/// Where a formula's record has the length of its tokens.
const TOKENS_AT: usize = 20;
/// The tokens of `""`.
const EMPTY_STRING: [u8; 2] = [0x17, 0];

/// What calamine does not tell about a sheet.
#[derive(Default)]
pub struct Notes {
    /// The style of each cell that has no plain one.
    pub styles: HashMap<Position, usize>,
    pub hidden: Hidden,
    pub uncalculated: Vec<Position>,
    /// Formulas whose stored result is an empty string.
    empty_results: Vec<Position>,
}

#[derive(Default)]
struct Workbook {
    is_excel_95: bool,
    sheet_offsets: Vec<usize>,
    formats: HashMap<usize, Style>,
    /// Whether each font strikes through.
    fonts: Vec<bool>,
    /// The font and the format of each style.
    style_parts: Vec<(usize, usize)>,
    styles: Vec<Style>,
    /// In characters.
    string_lengths: Vec<u16>,
    cells: usize,
    text_bytes: usize,
    merged: usize,
    /// Some formula has a result other than an empty string.
    has_results: bool,
    /// Some formula gives an empty string although it contains none.
    has_unlikely_result: bool,
}

struct Record {
    kind: usize,
    data: Range<usize>,
    continuations: Vec<Range<usize>>,
}

/// The styles, and the notes of each sheet in the order in which the workbook lists them.
pub fn check(stream: &mut [u8]) -> Result<(Vec<Style>, Vec<Notes>), Refusal> {
    let mut workbook = Workbook::default();
    let mut end = workbook.read_globals(stream)?;
    workbook.styles = workbook.style_parts.iter().map(|parts| workbook.style(*parts)).collect();
    let mut offsets: Vec<_> = workbook.sheet_offsets.iter().copied().zip(0_usize..).collect();
    offsets.sort_unstable();
    let mut sheets = Vec::new();
    for (offset, index) in offsets {
        if offset < end {
            return Err(damaged());
        }
        let mut notes = Notes::default();
        end = workbook.read_sheet(stream, offset, &mut notes)?;
        sheets.push((index, notes));
    }
    sheets.sort_unstable_by_key(|(index, _)| *index);
    // Libraries that cannot calculate store an empty string for every formula.
    if !workbook.has_results && workbook.has_unlikely_result {
        for (_, notes) in &mut sheets {
            notes.uncalculated.append(&mut notes.empty_results);
        }
    }
    Ok((workbook.styles, sheets.into_iter().map(|(_, notes)| notes).collect()))
}

impl Workbook {
    /// Returns where the records end that precede all sheets.
    fn read_globals(&mut self, stream: &mut [u8]) -> Result<usize, Refusal> {
        let mut at = 0;
        loop {
            let record = next_record(stream, &mut at)?;
            let data = &stream[record.data.clone()];
            match record.kind {
                END => return Ok(at),
                PASSWORD => return Err(encrypted()),
                BEGINNING => self.is_excel_95 = word(data, 0)? == EXCEL_95,
                SHEET => {
                    self.sheet_offsets.push(double_word(data, 0)?);
                    Limit::Sheets.check(self.sheet_offsets.len())?;
                }
                STYLE => {
                    self.style_parts.push((word(data, 0)?, word(data, 2)?));
                    Limit::Structure(DEFINITIONS_MAX).check(self.style_parts.len())?;
                }
                FORMAT => {
                    let id = word(data, 0)?;
                    let code = self.format_code(data);
                    self.formats.insert(id, Style::of_format(id as u32, &code));
                }
                FONT => self.fonts.push(word(data, 2)? & 0x08 != 0),
                // Early versions have numbers of their own for Mac Roman and Windows-1252.
                CODE_PAGE if matches!(word(data, 0)?, 0x8000 | 0x8001) => {
                    let usual: u16 = if word(data, 0)? == 0x8000 { 10_000 } else { 1_252 };
                    stream[record.data.start..][..2].copy_from_slice(&usual.to_le_bytes());
                }
                SHARED_STRINGS => self.string_lengths = string_lengths(stream, &record)?,
                NAME | EXTERNAL_SHEETS => erase(stream, &record),
                _ => {}
            }
        }
    }

    fn style(&self, (font, format): (usize, usize)) -> Style {
        // No font has the number 4.
        let is_struck = self.fonts.get(font - usize::from(font > 4)) == Some(&true);
        let of_format = self.formats.get(&format).cloned();
        Style { is_struck, ..of_format.unwrap_or_else(|| Style::of_format(format as u32, "")) }
    }

    fn format_code(&self, data: &[u8]) -> String {
        let text = data.get(if self.is_excel_95 { 3 } else { 5 }..).unwrap_or_default();
        if !self.is_excel_95 && data.get(4).is_some_and(|flags| flags & 1 != 0) {
            let units = text.as_chunks::<2>().0.iter().map(|unit| u16::from_le_bytes(*unit));
            char::decode_utf16(units).flatten().collect()
        } else if self.is_excel_95 {
            // Other characters depend on a code page.
            text.iter().copied().filter(u8::is_ascii).map(char::from).collect()
        } else {
            text.iter().copied().map(char::from).collect()
        }
    }

    /// Returns where the sheet ends. Charts are nested in it, with a beginning and an end each.
    fn read_sheet(
        &mut self,
        stream: &mut [u8],
        mut at: usize,
        notes: &mut Notes,
    ) -> Result<usize, Refusal> {
        if next_record(stream, &mut at)?.kind != BEGINNING {
            return Err(damaged());
        }
        let mut depth = 0_usize;
        let mut awaits_string = false;
        loop {
            let record = next_record(stream, &mut at)?;
            let data = &stream[record.data.clone()];
            match record.kind {
                BEGINNING => depth += 1,
                END if depth == 0 => return Ok(at),
                END => depth -= 1,
                _ if depth > 0 => {}
                NUMBER | SHORT_NUMBER => self.note_cell(position(data)?, word(data, 4)?, notes)?,
                SHORT_NUMBERS => {
                    let (row, first) = position(data)?;
                    let cells = data[4..].as_chunks::<6>().0;
                    let last = word(data, data.len() - 2)?;
                    if cells.is_empty() || last + 1 != first as usize + cells.len() {
                        return Err(damaged());
                    }
                    for (column, cell) in (first..).zip(cells) {
                        self.note_cell((row, column), word(cell, 0)?, notes)?;
                    }
                }
                SHARED_LABEL => {
                    let length = self.string_lengths.get(double_word(data, 6)?);
                    self.count_text(usize::from(*length.ok_or_else(damaged)?))?;
                    self.note_style(position(data)?, word(data, 4)?, notes);
                }
                LABEL | RICH_LABEL => {
                    self.count_text(word(data, 6)?)?;
                    self.note_style(position(data)?, word(data, 4)?, notes);
                }
                ROW | COLUMNS | WINDOW => note_hidden(record.kind, data, &mut notes.hidden)?,
                FLAG_OR_ERROR => self.count_text(0)?,
                FORMULA_STRING => {
                    self.count_text(word(data, 0)?)?;
                    if std::mem::take(&mut awaits_string) {
                        notes.uncalculated.pop();
                    }
                }
                FORMULA => {
                    awaits_string = self.note_formula(data, notes)?;
                    stream[record.data.start + TOKENS_AT..][..2].fill(0);
                }
                SHARED_FORMULA | ARRAY_FORMULA => erase(stream, &record),
                MERGED_RANGES => {
                    let count = word(data, 0)?;
                    if data.len() < 2 + 8 * count {
                        return Err(damaged());
                    }
                    Limit::Structure(MERGED_RANGES_MAX).add(&mut self.merged, count)?;
                }
                _ => {}
            }
        }
    }

    fn count_text(&mut self, characters: usize) -> Result<(), Refusal> {
        Limit::Cells.add(&mut self.cells, 1)?;
        // The most that UTF-8 needs for one unit of UTF-16.
        Limit::Text.add(&mut self.text_bytes, 3 * characters)
    }

    fn note_cell(&mut self, at: Position, style: usize, notes: &mut Notes) -> Result<(), Refusal> {
        Limit::Cells.add(&mut self.cells, 1)?;
        self.note_style(at, style, notes);
        Ok(())
    }

    fn note_style(&self, at: Position, style: usize, notes: &mut Notes) {
        if self.styles.get(style).is_some_and(|it| *it != Style::default()) {
            notes.styles.insert(at, style);
        }
    }

    /// Returns whether its result follows in a record of its own. Until then it has none.
    fn note_formula(&mut self, data: &[u8], notes: &mut Notes) -> Result<bool, Refusal> {
        let at = position(data)?;
        self.note_cell(at, word(data, 4)?, notes)?;
        // calamine keeps a second cell for the formula's text.
        Limit::Cells.add(&mut self.cells, 1)?;
        let tokens = data.get(TOKENS_AT + 2..).ok_or_else(damaged)?;
        let result = &data[6..14];
        if matches!(result, [3, .., 0xFF, 0xFF]) {
            self.has_unlikely_result |= memmem::find(tokens, &EMPTY_STRING).is_none();
            notes.empty_results.push(at);
        } else {
            self.has_results = true;
        }
        let is_string = matches!(result, [0, .., 0xFF, 0xFF]);
        notes.uncalculated.extend(is_string.then_some(at));
        Ok(is_string)
    }
}

fn note_hidden(kind: usize, data: &[u8], hidden: &mut Hidden) -> Result<(), Refusal> {
    let first = word(data, 0)? as u32;
    match kind {
        ROW if word(data, 12)? & 0x20 != 0 => hidden.rows.add(first, 1),
        COLUMNS if word(data, 8)? & 0x01 != 0 => {
            hidden.columns.add(first, (word(data, 2)? as u32 + 1).saturating_sub(first));
        }
        WINDOW => hidden.zeros = first & 0x10 == 0,
        _ => {}
    }
    Ok(())
}

fn next_record(stream: &[u8], at: &mut usize) -> Result<Record, Refusal> {
    let kind = word(stream, *at)?;
    let data = next_data(stream, at)?;
    let mut continuations = Vec::new();
    while stream.len() > *at + 4 && word(stream, *at)? == CONTINUATION {
        continuations.push(next_data(stream, at)?);
        Limit::Structure(CONTINUATIONS_MAX).check(continuations.len())?;
    }
    Ok(Record { kind, data, continuations })
}

fn next_data(stream: &[u8], at: &mut usize) -> Result<Range<usize>, Refusal> {
    let start = *at + 4;
    *at = start + word(stream, *at + 2)?;
    if *at <= stream.len() { Ok(start..*at) } else { Err(damaged()) }
}

/// Makes it a record of no kind.
fn erase(stream: &mut [u8], record: &Record) {
    stream[record.data.start - 4..][..2].fill(0);
}

/// The lengths of the shared strings. A string's characters, and what follows them, may go on in
/// the next piece of the record; there the characters begin with their width again.
fn string_lengths(stream: &[u8], record: &Record) -> Result<Vec<u16>, Refusal> {
    let mut pieces = record.continuations.iter().map(|piece| &stream[piece.clone()]);
    let mut data = stream[record.data.clone()].get(8..).ok_or_else(damaged)?;
    let mut lengths = Vec::new();
    loop {
        if data.is_empty() {
            let Some(piece) = pieces.next() else { return Ok(lengths) };
            data = piece;
        }
        let mut characters = word(data, 0)?;
        lengths.push(characters as u16);
        Limit::Cells.check(lengths.len())?;
        let mut flags = *data.get(2).ok_or_else(damaged)?;
        data = &data[3..];
        let mut trailing = 0;
        if flags & 8 != 0 {
            trailing += 4 * word(data, 0)?;
            data = &data[2..];
        }
        if flags & 4 != 0 {
            trailing += double_word(data, 0)?;
            data = &data[4..];
        }
        loop {
            let width = 1 + usize::from(flags & 1);
            let here = characters.min(data.len() / width);
            data = &data[here * width..];
            characters -= here;
            if characters == 0 {
                break;
            }
            let piece = pieces.next().and_then(<[u8]>::split_first).ok_or_else(damaged)?;
            flags = *piece.0;
            data = piece.1;
        }
        while trailing > data.len() {
            trailing -= data.len();
            data = pieces.next().ok_or_else(damaged)?;
        }
        data = &data[trailing..];
    }
}

fn word(data: &[u8], at: usize) -> Result<usize, Refusal> {
    let bytes = data.get(at..).and_then(<[u8]>::first_chunk::<2>).ok_or_else(damaged)?;
    Ok(usize::from(u16::from_le_bytes(*bytes)))
}

fn double_word(data: &[u8], at: usize) -> Result<usize, Refusal> {
    Ok(word(data, at)? + (word(data, at + 2)? << 16))
}

fn position(data: &[u8]) -> Result<Position, Refusal> {
    Ok((word(data, 0)? as u32, word(data, 2)? as u32))
}
