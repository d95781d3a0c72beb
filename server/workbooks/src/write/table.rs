//! Writes one table to a sheet, with a heading that stays in view and columns that fit.
//!
//! **Invariant:** no cell is a formula. What is not a date or a number is written as a string.

use holdfast_api_types::sheet::Kind;
use jiff::civil::Date;
use rust_xlsxwriter::{Format, Worksheet, XlsxError};

use crate::read::EPOCH_1900;

/// The widths of columns, in characters.
const NARROWEST: usize = 10;
const WIDEST: usize = 60;
/// Room for the button of a filter.
const MARGIN: usize = 4;

pub struct Table {
    sheet: Worksheet,
    /// With their widths.
    columns: Vec<(Kind, usize)>,
    last_row: u32,
    text: Format,
    id: Format,
    date: Format,
    money: Format,
}

impl Table {
    pub fn new<'a>(
        headings: impl IntoIterator<Item = (&'a str, Kind)>,
        date_format: &str,
    ) -> Result<Self, XlsxError> {
        let text = Format::new().set_num_format("@");
        let mut table = Self {
            sheet: Worksheet::new(),
            columns: Vec::new(),
            last_row: 0,
            id: text.clone().set_font_color("#767676"),
            text,
            date: Format::new().set_num_format(date_format),
            money: Format::new().set_num_format("#,##0.00"),
        };
        let heading_format = Format::new().set_bold().set_background_color("#E7EEF5");
        for (column, (heading, kind)) in (0..).zip(headings) {
            table.sheet.write_string_with_format(0, column, heading, &heading_format)?;
            table.columns.push((kind, heading.chars().count()));
            // For the rows that people add.
            match kind {
                Kind::Text | Kind::Id => table.sheet.set_column_format(column, &table.text)?,
                Kind::Date => table.sheet.set_column_format(column, &table.date)?,
                Kind::Number => &mut table.sheet,
            };
        }
        Ok(table)
    }

    pub fn push<'a>(&mut self, cells: impl IntoIterator<Item = &'a str>) -> Result<(), XlsxError> {
        self.last_row += 1;
        let row = self.last_row;
        for ((column, cell), (kind, width)) in (0..).zip(cells).zip(&mut self.columns) {
            if cell.is_empty() {
                continue;
            }
            *width = cell.chars().count().max(*width);
            let value = match kind {
                Kind::Date => serial(cell),
                Kind::Number => number(cell),
                Kind::Text | Kind::Id => None,
            };
            let has_cents = cell.split_once('.').is_some_and(|(_, decimals)| decimals.len() == 2);
            let sheet = &mut self.sheet;
            match (value, *kind) {
                (Some(day), Kind::Date) => {
                    sheet.write_number_with_format(row, column, day, &self.date)?
                }
                (Some(amount), _) if has_cents => {
                    sheet.write_number_with_format(row, column, amount, &self.money)?
                }
                (Some(count), _) => sheet.write_number(row, column, count)?,
                (None, Kind::Id) => sheet.write_string_with_format(row, column, cell, &self.id)?,
                // Its column's format is text, or leaves a number that replaces it a number.
                (None, _) => sheet.write_string(row, column, cell)?,
            };
        }
        Ok(())
    }

    pub fn finish(mut self, name: &str) -> Result<Worksheet, XlsxError> {
        for (column, (_, width)) in (0..).zip(&self.columns) {
            let width = (*width).clamp(NARROWEST, WIDEST) + MARGIN;
            self.sheet.set_column_width(column, width as f64)?;
        }
        let last_column = self.columns.len().saturating_sub(1) as u16;
        self.sheet.set_name(name)?.set_freeze_panes(1, 0)?;
        self.sheet.autofilter(0, 0, self.last_row, last_column)?;
        Ok(self.sheet)
    }
}

fn serial(text: &str) -> Option<f64> {
    Some(f64::from(text.parse::<Date>().ok()?.since(EPOCH_1900).ok()?.get_days()))
}

/// A plain decimal number whose digits all survive as a float.
fn number(text: &str) -> Option<f64> {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_digit() || b"-.".contains(&byte));
    text.parse().ok().filter(|_| is_plain && text.len() <= 15)
}
