//! Reads `.ods` as a stream of XML.
//!
//! calamine's reader cannot be used: it copies every repeated cell into a dense table of up to 100
//! million, and knows neither merged cells nor percentages. **Invariant:** repeating an empty row
//! or cell costs nothing, and each repeated value is counted.

use std::borrow::Cow;
use std::collections::HashSet;
use std::io::Read;

use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::csv::UNSEEN_ZERO;
use jiff::SignedDuration;
use quick_xml::escape::resolve_xml_entity;
use quick_xml::events::{BytesStart, Event};

use super::archive::{Archive, attribute, walk};
use super::hidden::Hidden;
use super::refusals::{Limit, damaged, encrypted, unsupported};
use super::sheets::{Position, Sheets};
use super::style::currency_in;
use super::value::{self, UNCALCULATED};
use crate::limits::{DEFINITIONS_MAX, STYLE_TAG_BYTES_MAX, XML_EVENT_BYTES_MAX};

const MEDIA_TYPE: &[u8] = b"application/vnd.oasis.opendocument.spreadsheet";

pub fn read(archive: &mut Archive<'_>, sheets: &mut Sheets) -> Result<(), Refusal> {
    let mut media_type = Vec::new();
    let part = archive.by_name("mimetype").map_err(|_| damaged())?;
    part.take(MEDIA_TYPE.len() as u64).read_to_end(&mut media_type).map_err(|_| damaged())?;
    if media_type != MEDIA_TYPE {
        return Err(unsupported("OpenDocument"));
    }
    if let Ok(manifest) = archive.by_name("META-INF/manifest.xml") {
        walk(manifest, |event, _| match event {
            Event::Start(tag) if tag.local_name().into_inner() == "encryption-data" => {
                Err(encrypted())
            }
            _ => Ok(()),
        })?;
    }
    read_content(archive.by_name("content.xml").map_err(|_| damaged())?, sheets)
}

/// Whether XML is a flat `.fods`, whose root element names the media type.
pub fn is_flat(bytes: &[u8]) -> bool {
    memchr::memmem::find(bytes, MEDIA_TYPE).is_some()
}

pub fn read_content(part: impl Read, sheets: &mut Sheets) -> Result<(), Refusal> {
    let mut content = Content::default();
    let is_whole = walk(part, |event, _| content.visit(event, sheets))?;
    if is_whole && content.sheet_count > 0 { Ok(()) } else { Err(damaged()) }
}

#[derive(Default)]
struct Content {
    /// The name of the style that is being defined.
    style: String,
    /// Those that hide a sheet, or strike a cell through.
    hiding_styles: HashSet<String>,
    hidden: Hidden,
    /// The end of each range of columns, and whether it strikes the cells without a style.
    columns: Vec<(u32, bool)>,
    sheet_count: usize,
    sheet_name: String,
    position: Position,
    row_repeats: u32,
    cell: Option<Cell>,
    /// The depth within an element that has no values: a hidden sheet, a comment, a drawing.
    skipped_depth: usize,
}

struct Cell {
    /// From its attributes. A string has none.
    value: Option<String>,
    /// The text that it shows; `None` without a paragraph.
    shown: Option<String>,
    is_in_paragraph: bool,
    is_date: bool,
    is_number: bool,
    /// `None` without a style of its own.
    is_struck: Option<bool>,
    /// It has a formula whose result is no string, so it must have a value.
    needs_value: bool,
    repeats: u32,
    spanned: (u32, u32),
}

impl Content {
    fn visit(&mut self, event: &Event<'_>, sheets: &mut Sheets) -> Result<(), Refusal> {
        match event {
            Event::Start(_) if self.skipped_depth > 0 => self.skipped_depth += 1,
            Event::End(_) if self.skipped_depth > 0 => self.skipped_depth -= 1,
            _ if self.skipped_depth > 0 => {}
            Event::Start(tag) => self.start(tag)?,
            Event::End(tag) => self.end(tag.name().into_inner(), sheets)?,
            Event::Text(text) => self.show(&text.xml10_content())?,
            Event::CData(text) => self.show(&text.xml10_content())?,
            Event::GeneralRef(entity) => match entity.resolve_char_ref().map_err(|_| damaged())? {
                Some(character) => self.show(character.encode_utf8(&mut [0; 4]))?,
                None => self.show(resolve_xml_entity(entity).ok_or_else(damaged)?)?,
            },
            _ => {}
        }
        Ok(())
    }

    fn start(&mut self, tag: &BytesStart<'_>) -> Result<(), Refusal> {
        let text = |name: &str| attribute(tag, name).unwrap_or_default().into_owned();
        let is_hidden = || matches!(&*text("table:visibility"), "collapse" | "filter");
        let is_hiding = |style: &str| Some(self.hiding_styles.contains(&*attribute(tag, style)?));
        match tag.name().into_inner() {
            "style:style" => self.style = text("style:name"),
            "style:table-properties" | "style:text-properties"
                if text("table:display") == "false"
                    || !matches!(&*text("style:text-line-through-style"), "" | "none") =>
            {
                Limit::Structure(STYLE_TAG_BYTES_MAX).check(self.style.len())?;
                Limit::Structure(DEFINITIONS_MAX).check(self.hiding_styles.len())?;
                self.hiding_styles.insert(self.style.clone());
            }
            "table:table" => {
                Limit::Sheets.add(&mut self.sheet_count, 1)?;
                self.sheet_name = text("table:name");
                self.position = (0, 0);
                self.columns.clear();
                self.skipped_depth = usize::from(is_hiding("table:style-name") == Some(true));
            }
            "table:table-column" => {
                let first = self.columns.last().map_or(0, |(end, _)| *end);
                let repeats = count(tag, "table:number-columns-repeated")?;
                let strikes = is_hiding("table:default-cell-style-name") == Some(true);
                self.columns.push((first.saturating_add(repeats), strikes));
                if is_hidden() {
                    self.hidden.columns.add(first, repeats);
                }
            }
            "table:table-row" => {
                self.row_repeats = count(tag, "table:number-rows-repeated")?;
                if is_hidden() {
                    self.hidden.rows.add(self.position.0, self.row_repeats);
                }
            }
            "table:table-cell" => self.cell = Some(Cell::of(tag, is_hiding("table:style-name"))?),
            "table:covered-table-cell" => {
                let repeats = count(tag, "table:number-columns-repeated")?;
                self.position.1 = self.position.1.saturating_add(repeats);
                self.skipped_depth = 1;
            }
            "text:p" | "text:h" => {
                self.show_line_break()?;
                if let Some(cell) = &mut self.cell {
                    cell.shown.get_or_insert_default();
                    cell.is_in_paragraph = true;
                }
            }
            // However many spaces these stand for, they only separate words.
            "text:s" | "text:tab" => self.show(" ")?,
            "text:line-break" => self.show("\n")?,
            // Tables of other files, and the history of this one.
            "table:dde-links" | "table:tracked-changes" | "table:shapes" | "office:annotation" => {
                self.skipped_depth = 1;
            }
            name if name.starts_with("draw:") => self.skipped_depth = 1,
            _ => {}
        }
        Ok(())
    }

    fn end(&mut self, name: &str, sheets: &mut Sheets) -> Result<(), Refusal> {
        match name {
            "text:p" | "text:h" => {
                if let Some(cell) = &mut self.cell {
                    cell.is_in_paragraph = false;
                }
            }
            "table:table-cell" => self.end_cell(sheets)?,
            "table:table-row" => {
                self.position = (self.position.0.saturating_add(self.row_repeats), 0);
            }
            "table:table" => {
                sheets.end_sheet(&self.sheet_name, std::mem::take(&mut self.hidden))?;
            }
            _ => {}
        }
        Ok(())
    }

    fn end_cell(&mut self, sheets: &mut Sheets) -> Result<(), Refusal> {
        let cell = self.cell.take().ok_or_else(damaged)?;
        let (first_row, first_column) = self.position;
        self.position.1 = first_column.saturating_add(cell.repeats);
        let text = cell.text();
        if text.is_empty() {
            return Ok(());
        }
        // The first cell outside a sheet is refused, so no sum overflows.
        for row in (0..self.row_repeats).map(|offset| first_row + offset) {
            for column in (0..cell.repeats).map(|offset| first_column + offset) {
                sheets.set((row, column), &text)?;
                let of_column = self.columns.get(self.columns.partition_point(|it| it.0 <= column));
                if cell.is_struck.unwrap_or(of_column.is_some_and(|it| it.1)) {
                    sheets.strike((row, column));
                }
                if cell.spanned != (1, 1) {
                    let last_row = row.saturating_add(cell.spanned.0 - 1);
                    let last_column = column.saturating_add(cell.spanned.1 - 1);
                    sheets.merge((row, column), (last_row, last_column))?;
                }
            }
        }
        Ok(())
    }

    /// Separates a paragraph from the one before it.
    fn show_line_break(&mut self) -> Result<(), Refusal> {
        let Some(Cell { shown: Some(shown), .. }) = &mut self.cell else { return Ok(()) };
        shown.push('\n');
        Limit::Structure(XML_EVENT_BYTES_MAX).check(shown.len())
    }

    fn show(&mut self, text: &str) -> Result<(), Refusal> {
        let Some(Cell { shown: Some(shown), is_in_paragraph: true, .. }) = &mut self.cell else {
            return Ok(());
        };
        shown.push_str(text);
        Limit::Structure(XML_EVENT_BYTES_MAX).check(shown.len())
    }
}

impl Cell {
    fn of(tag: &BytesStart<'_>, is_struck: Option<bool>) -> Result<Self, Refusal> {
        let get = |name: &str| attribute(tag, name);
        let number = || get("office:value")?.trim().parse::<f64>().ok();
        let kind = get("office:value-type");
        let value = match kind.as_deref() {
            // Its value is 0 or empty, and it shows the error.
            _ if get("calcext:value-type").as_deref() == Some("error") => None,
            Some("float") => number().map(value::number),
            Some("percentage") => number().map(value::percent),
            Some("currency") => number().map(|amount| match get("office:currency") {
                Some(code) => format!("{} {code}", value::number(amount)),
                None => value::number(amount),
            }),
            Some("date") => get("office:date-value").map(|date| value::iso_date(&date)),
            Some("time") => get("office:time-value")
                .and_then(|time| time.parse::<SignedDuration>().ok())
                .map(|time| value::time(time.as_secs_f64().round() as i64)),
            Some("boolean") => get("office:boolean-value").map(String::from),
            _ => get("office:string-value").filter(|text| !text.is_empty()).map(String::from),
        };
        Ok(Self {
            value,
            shown: None,
            is_in_paragraph: false,
            is_date: kind.as_deref() == Some("date"),
            is_number: matches!(kind.as_deref(), Some("float" | "currency")),
            is_struck,
            needs_value: kind.as_deref() != Some("string") && get("table:formula").is_some(),
            repeats: count(tag, "table:number-columns-repeated")?,
            spanned: (
                count(tag, "table:number-rows-spanned")?,
                count(tag, "table:number-columns-spanned")?,
            ),
        })
    }

    fn text(&self) -> Cow<'_, str> {
        Cow::Borrowed(match (&self.value, &self.shown) {
            (Some(number), Some(shown)) if self.is_number => return as_shown(number, shown),
            (Some(date), Some(shown)) if self.is_date && shows_no_first_day(shown) => {
                date.strip_suffix("-01").unwrap_or(date)
            }
            (Some(text), _) | (None, Some(text)) => text,
            (None, None) if self.needs_value => UNCALCULATED,
            (None, None) => "",
        })
    }
}

/// A number, perhaps with its currency, and what its format adds to its meaning.
fn as_shown<'a>(number: &'a str, shown: &str) -> Cow<'a, str> {
    match currency_in(shown) {
        _ if number.starts_with('0') && !shown.contains(char::is_numeric) => UNSEEN_ZERO.into(),
        _ if shown.trim_start().starts_with('+') => format!("+{number}").into(),
        Some(sign) if !number.contains(' ') => format!("{number} {sign}").into(),
        _ => number.into(),
    }
}

/// Whether a date is shown with numbers, none of which is 1. On the first of a month, that is the
/// whole month, as in `Apr-27`.
fn shows_no_first_day(shown: &str) -> bool {
    let numbers = || shown.split(|it: char| !it.is_ascii_digit()).filter(|it| !it.is_empty());
    numbers().next().is_some() && numbers().all(|it| it.trim_start_matches('0') != "1")
}

/// A number of repeats or of spanned cells: at least 1.
fn count(tag: &BytesStart<'_>, name: &str) -> Result<u32, Refusal> {
    let Some(text) = attribute(tag, name) else { return Ok(1) };
    text.parse::<u32>().ok().filter(|count| *count > 0).ok_or_else(damaged)
}
