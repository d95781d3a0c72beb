//! The first row of a file: its separator, its columns, and the unit of its prices.

use holdfast_engine::money::Currency;

use super::cells::Cells;
use super::column::Column;
use crate::ari::format::limits::COLUMN_NAME_CHARS_MAX;
use crate::ari::format::options::Options;
use crate::ari::{DateOrder, PriceUnit, Refusal};
use crate::message;

/// How to read the rows of one file.
#[derive(Debug)]
pub struct Header {
    pub(super) separator: u8,
    pub(super) columns: Vec<Column>,
    pub(super) currency: Option<Currency>,
    pub(super) dates: Option<DateOrder>,
    unit: Option<PriceUnit>,
}

impl Header {
    pub(crate) fn read(text: &str, options: &Options) -> Result<Self, Refusal> {
        let separator = text.bytes().find(|byte| b",;\t".contains(byte)).unwrap_or(b',');
        let Options { currency, dates, .. } = *options;
        let mut header = Self { separator, columns: Vec::new(), currency, dates, unit: None };
        for (name, number) in Cells::new(text, separator).zip(1..) {
            let added = name.map_err(Refusal::from).and_then(|name| header.add(name));
            added.map_err(|refusal| refusal.in_column(number))?;
        }
        header.check_complete()?;
        Ok(header)
    }

    /// `,`, `;` or a tab.
    pub fn separator(&self) -> u8 {
        self.separator
    }

    pub fn has_seq(&self) -> bool {
        self.columns.contains(&Column::Seq)
    }

    pub fn unit(&self) -> PriceUnit {
        self.unit.unwrap_or(PriceUnit::Minor)
    }

    /// Adds the column of the field that a refusal is about, under its name in this file.
    pub fn locate(&self, refusal: &mut Refusal) {
        let Some(field) = refusal.pointer.strip_prefix('/') else { return };
        let is_it = |column: &Column| column.name().trim_end_matches("_minor") == field;
        if let (None, Some(at)) = (refusal.column, self.columns.iter().position(is_it)) {
            (refusal.pointer, refusal.column) = (self.columns[at].pointer(), Some(at + 1));
        }
    }

    fn add(&mut self, name: &str) -> Result<(), Refusal> {
        let column = Column::named(name).ok_or_else(|| unknown(name))?;
        // Spreadsheets also write columns that are formatted but empty.
        if column != Column::Unnamed && self.columns.contains(&column) {
            let detail =
                message!("The header has the column `{name}` twice.", name = column.name());
            return Err(Refusal::new("csv.duplicate_header", &column.pointer(), detail));
        }
        if column.unit().is_some_and(|unit| unit != *self.unit.get_or_insert(unit)) {
            let detail =
                "Give prices in major units (`price`) or minor units (`price_minor`), not both.";
            return Err(Refusal::new("csv.price_units", &column.pointer(), detail));
        }
        self.columns.push(column);
        Ok(())
    }

    fn check_complete(&self) -> Result<(), Refusal> {
        let has = |column: &Column| self.columns.contains(column);
        let target = if has(&Column::Hotel) { Column::Hotel } else { Column::RoomType };
        let after_last = self.columns.len() + 1;
        if let Some(column) = [target, Column::From, Column::To].into_iter().find(|it| !has(it)) {
            let detail = message!("The header lacks the column `{name}`.", name = column.name());
            let refusal = Refusal::new("csv.missing_header", &column.pointer(), detail);
            return Err(refusal.in_column(after_last));
        }
        if self.unit() == PriceUnit::Major && self.currency.is_none() && !has(&Column::Currency) {
            return Err(no_currency().in_column(after_last));
        }
        Ok(())
    }
}

pub(super) fn no_currency() -> Refusal {
    let detail = "Prices in major units need a currency: fill a column `currency`, or add \
                  `?currency=`.";
    Refusal::new("csv.currency_required", "/currency", detail)
}

fn unknown(name: &str) -> Refusal {
    let code = "csv.unknown_header";
    if name.contains('\r') {
        return Refusal::new(
            code,
            "",
            "Rows must end with a line feed; save the file as CSV UTF-8.",
        );
    }
    let name: String =
        name.chars().filter(|it| !it.is_control()).take(COLUMN_NAME_CHARS_MAX).collect();
    let detail =
        message!("The column `{name}` is unknown; name the columns as an export does.", name);
    Refusal::new(code, &format!("/{}", crate::json::escape(&name)), detail)
}
