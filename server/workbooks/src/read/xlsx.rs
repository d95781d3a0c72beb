//! Reads `.xlsx` and `.xlsm` with calamine, a cell at a time.
//!
//! calamine keeps the strings and styles of a workbook, and follows the file's own references to
//! find its parts. **Invariant:** everything that it would keep was counted before, in every part.

mod view;

use std::collections::HashMap;
use std::io::{self, Cursor, Read, Seek, SeekFrom};

use calamine::{Data, DataRef, Reader, SheetType, SheetVisible, Xlsx};
use holdfast_api_types::ari::Refusal;
use quick_xml::events::{BytesStart, Event};

use self::view::Views;
use super::archive::{Archive, attribute, walk};
use super::refusals::{Limit, damaged};
use super::sheets::Sheets;
use super::style::Style;
use super::value::{self, UNCALCULATED};
use crate::limits::{
    DEFINITIONS_MAX, MERGED_RANGES_MAX, READS_OF_A_PLACE_MAX, RELATIONSHIP_TAG_BYTES_MAX,
    STYLE_TAG_BYTES_MAX,
};

pub fn read(bytes: &[u8], archive: &mut Archive<'_>, sheets: &mut Sheets) -> Result<(), Refusal> {
    let mut census = Census::default();
    let mut views = Views::default();
    for index in 0..archive.len() {
        census.text_depth = 0;
        let part = archive.by_index(index).map_err(|_| damaged())?;
        let name = String::from_utf8_lossy(part.name_raw()).into_owned();
        // Where a part stops being XML, as a picture does, calamine would stop too.
        walk(part, |event, size| {
            census.count(event, size)?;
            views.visit(event);
            Ok(())
        })?;
        views.end_part(&name);
    }
    let file = Metered { file: Cursor::new(bytes), reads: HashMap::new() };
    let mut workbook = Xlsx::new(file).map_err(|_| damaged())?;
    let is_1904 = workbook.has_1904_epoch();
    let listed = workbook.sheets_metadata().to_vec();
    if listed.is_empty() {
        return Err(damaged());
    }
    let mut styles: Vec<Style> = Vec::new();
    let plain = Style::default();
    for sheet in listed {
        if sheet.typ != SheetType::WorkSheet || sheet.visible != SheetVisible::Visible {
            continue;
        }
        let mut cells = workbook.worksheet_cells_reader(&sheet.name).map_err(|_| damaged())?;
        if styles.is_empty() {
            styles.extend(cells.styles().iter().map(style));
        }
        while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(|_| damaged())? {
            let data = Data::from(cell.get_value().clone());
            let style = styles.get(style).unwrap_or(&plain);
            sheets.set(cell.get_position(), &value::text(&data, style, is_1904))?;
            if style.is_struck {
                sheets.strike(cell.get_position());
            }
        }
        drop(cells);
        if census.has_formulas {
            mark_uncalculated(&mut workbook, &sheet.name, census.is_calculated_on_load, sheets)?;
        }
        if census.merged > 0 {
            for range in workbook.merge_cells_by_sheet_name(&sheet.name).map_err(|_| damaged())? {
                sheets.merge(range.start, range.end)?;
            }
        }
        sheets.end_sheet(&sheet.name, views.take(&sheet.name))?;
    }
    Ok(())
}

fn style(style: &calamine::Style) -> Style {
    let format = style.number_format.as_ref();
    let of_format = format.map(|it| Style::of_format(it.format_id.unwrap_or(0), &it.format_code));
    let is_struck = style.font.as_ref().is_some_and(|font| font.strikethrough);
    Style { is_struck, ..of_format.unwrap_or_default() }
}

/// Libraries that cannot calculate store no value for a formula, or store 0 and ask the next
/// program that opens the file to calculate it.
fn mark_uncalculated(
    workbook: &mut Xlsx<Metered<'_>>,
    name: &str,
    is_calculated_on_load: bool,
    sheets: &mut Sheets,
) -> Result<(), Refusal> {
    let mut cells = workbook.worksheet_cells_reader(name).map_err(|_| damaged())?;
    while let Some(cell) = cells.next_cell_with_formula_metadata().map_err(|_| damaged())? {
        let is_missing = match &cell.value {
            DataRef::Empty => true,
            DataRef::Float(value) => is_calculated_on_load && *value == 0.0,
            DataRef::DateTime(value) => is_calculated_on_load && value.as_f64() == 0.0,
            _ => false,
        };
        if is_missing && cell.formula.is_some() {
            sheets.set(cell.pos, UNCALCULATED)?;
        }
    }
    Ok(())
}

/// What all parts of a workbook contain.
#[derive(Default)]
struct Census {
    values: usize,
    strings: usize,
    text_bytes: usize,
    sheets: usize,
    merged: usize,
    definitions: usize,
    /// The depth within an element that calamine buffers whole; 0 outside.
    text_depth: usize,
    has_formulas: bool,
    is_calculated_on_load: bool,
}

impl Census {
    fn count(&mut self, event: &Event<'_>, size: usize) -> Result<(), Refusal> {
        if self.text_depth > 0 || matches!(event, Event::Text(_) | Event::GeneralRef(_)) {
            Limit::Text.add(&mut self.text_bytes, size)?;
        }
        match event {
            Event::Start(tag) => self.count_element(tag, size)?,
            Event::End(_) => self.text_depth = self.text_depth.saturating_sub(1),
            _ => {}
        }
        Ok(())
    }

    fn count_element(&mut self, tag: &BytesStart<'_>, size: usize) -> Result<(), Refusal> {
        let name = tag.local_name().into_inner();
        if self.text_depth > 0 || matches!(name, "t" | "definedName") {
            self.text_depth += 1;
        }
        match name {
            "v" | "is" => Limit::Cells.add(&mut self.values, 1)?,
            "si" => Limit::Cells.add(&mut self.strings, 1)?,
            "mergeCell" => Limit::Structure(MERGED_RANGES_MAX).add(&mut self.merged, 1)?,
            "f" => self.has_formulas = true,
            "calcPr" => {
                let flag = attribute(tag, "fullCalcOnLoad");
                self.is_calculated_on_load = matches!(flag.as_deref(), Some("1" | "true"));
            }
            "sheet" => {
                Limit::Sheets.add(&mut self.sheets, 1)?;
                Limit::Structure(RELATIONSHIP_TAG_BYTES_MAX).check(size)?;
            }
            "xf" | "font" | "fill" | "border" | "numFmt" | "name" | "definedName"
            | "Relationship" => {
                Limit::Structure(DEFINITIONS_MAX).add(&mut self.definitions, 1)?;
                Limit::Text.add(&mut self.text_bytes, size)?;
                let is_copied = matches!(name, "numFmt" | "name");
                let most = if is_copied { STYLE_TAG_BYTES_MAX } else { RELATIONSHIP_TAG_BYTES_MAX };
                Limit::Structure(most).check(size)?;
            }
            _ => {}
        }
        Ok(())
    }
}

/// A file that fails when the same place is read again and again.
struct Metered<'a> {
    file: Cursor<&'a [u8]>,
    reads: HashMap<u64, usize>,
}

impl Read for Metered<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let reads = self.reads.entry(self.file.position()).or_default();
        *reads += usize::from(!buffer.is_empty());
        if *reads > READS_OF_A_PLACE_MAX {
            return Err(io::ErrorKind::InvalidData.into());
        }
        self.file.read(buffer)
    }
}

impl Seek for Metered<'_> {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        self.file.seek(to)
    }
}
