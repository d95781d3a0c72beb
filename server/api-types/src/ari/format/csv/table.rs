//! A header: what each column means, and whether the table is a list or a grid.

mod arrange;

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use holdfast_engine::money::Currency;

use super::doubt::Doubt;
use super::headings::{meaning, shortened};
use super::label::Label;
use super::month::lacks_year;
use super::row::no_currency;
use super::scope::Scope;
use super::{Column, Reading, Role};
use crate::ari::format::Choices;
use crate::ari::format::limits::COLUMNS_MAX;
use crate::ari::{PriceUnit, Refusal};
use crate::typed::Period;
use crate::{message, typed};

/// What is left of a byte order mark when a spreadsheet has opened UTF-8 as Windows-1252 or as
/// Windows-874. The ids of an export are still right then.
const GARBLED_MARKS: [&str; 2] = ["ï»¿", "๏ปฟ"];

#[derive(Debug, Clone)]
pub struct SheetStart {
    pub name: String,
    /// The number of the record before its first row.
    pub number: u64,
}

/// How to read the rows below one header.
#[derive(Debug, Default)]
pub struct Table {
    /// The number of the header's record.
    pub number: u64,
    /// The records that the header has, of which that is the last.
    pub rows: usize,
    pub sheet: Option<SheetStart>,
    pub separator: u8,
    pub headings: Vec<String>,
    pub roles: Vec<Role>,
    /// The positions of the columns that are read, except the cells of a grid.
    pub fields: Vec<usize>,
    /// Those of the cells of a grid.
    pub cells: Vec<usize>,
    /// What the heading of each of those says, by its position. So have unknown ones with a scope.
    pub labels: BTreeMap<usize, Arc<Label>>,
    /// The positions of the columns that are not read, although nobody has chosen that.
    pub remarks: Vec<usize>,
    /// The field that the sender has chosen for the cells of a grid.
    pub chosen_kind: Option<Role>,
    /// That, or else the one that its titles speak of.
    pub topic: Option<Role>,
    /// All its headings are the names of fields.
    pub is_of_program: bool,
    /// The position of a column that is read as `open` as long as it says "Open" or "Closed".
    pub status: Option<usize>,
    /// The currency that a heading names.
    pub currency: Option<Currency>,
    pub unit: Option<PriceUnit>,
    /// Why no row can be read, apart from unknown columns.
    pub fault: Option<Refusal>,
    /// Where each field of a line is, by [`Column`].
    positions: Vec<Option<usize>>,
}

impl Table {
    /// Takes any row for a header; [`Table::is_header`] tells whether it is one.
    pub fn read(
        cells: &[&str],
        separator: u8,
        number: u64,
        sheet: Option<SheetStart>,
        reading: &mut Reading,
    ) -> Self {
        let mut table = Self { number, sheet, separator, ..Self::default() };
        let named = cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |last| last + 1);
        if named > COLUMNS_MAX {
            let detail = message!("A table has at most {most} columns.", most = COLUMNS_MAX);
            table.fault = Some(Refusal::new("request.too_large", "", detail));
        }
        let has_version = cells.iter().any(|it| Column::named(it) == Some(Column::AsOfVersion));
        for (at, cell) in cells.iter().enumerate().take(COLUMNS_MAX) {
            let heading = GARBLED_MARKS.iter().find_map(|it| cell.strip_prefix(it)).unwrap_or(cell);
            table.headings.push(heading.to_owned());
            let chosen = reading.chosen(&table.label(at));
            if typed::is_date(heading) && chosen != Some(Role::Ignored) {
                table.roles.push(Role::Unknown);
                continue;
            }
            let (mut role, currency) = meaning(heading);
            // A person who writes `Available` does not know of versions.
            if role == Role::Field(Column::Available)
                && heading != Column::Available.name()
                && !has_version
            {
                role = Role::RoomsLeft;
            }
            let role = chosen.unwrap_or_else(|| reading.settled(heading, role));
            if matches!(role, Role::Field(column) if column.unit().is_some()) {
                table.currency =
                    table.currency.or(currency).or_else(|| reading.label(heading, true).currency);
            }
            table.roles.push(role);
        }
        table.is_of_program = table
            .headings
            .iter()
            .all(|it| Column::named(it).is_some_and(|column| column.name() == it));
        table.arrange(reading);
        table.topic = table.chosen_kind.or(reading.caption.topic);
        let indexed = table.index().and_then(|()| table.check_complete(reading));
        table.fault = table.fault.take().or(indexed.err());
        table
    }

    /// The text by which a sender chooses the meaning of a column.
    pub fn label(&self, at: usize) -> String {
        let heading = &self.headings[at];
        if heading.is_empty() { format!("#{}", at + 1) } else { shortened(heading) }
    }

    pub fn position(&self, column: Column) -> Option<usize> {
        self.positions[column as usize]
    }

    pub fn find(&self, role: Role) -> Option<usize> {
        self.fields.iter().copied().find(|at| self.roles[*at] == role)
    }

    /// How many of its written headings have a meaning.
    pub fn known(&self) -> usize {
        let is_known = |at: &&usize| !self.headings[**at].is_empty();
        self.fields.iter().chain(&self.cells).filter(is_known).count()
    }

    /// Released programs send notes beside the names of fields, and are not asked about them.
    pub fn has_free_notes(&self, reading: &Reading) -> bool {
        let is_field = |at: &usize| self.roles[*at].field() == Some(&self.headings[*at]);
        !reading.context.is_strict && !self.is_grid() && self.fields.iter().all(is_field)
    }

    pub fn has_values(&self) -> bool {
        self.is_grid() || self.fields.iter().any(|at| self.roles[*at].is_value())
    }

    /// Whether it has targets or values, as a table of seasons has not.
    pub fn is_about_rooms(&self) -> bool {
        self.has_values() || self.roles.iter().any(|role| role.is_target())
    }

    pub fn is_value(&self, at: usize) -> bool {
        self.roles.get(at).is_some_and(|role| role.is_value() || *role == Role::Cell)
    }

    pub fn is_grid(&self) -> bool {
        !self.cells.is_empty()
    }

    pub fn has_dated_rows(&self) -> bool {
        self.position(Column::From).or(self.position(Column::To)).is_some()
    }

    /// Whether each column of its grid is one night.
    pub fn has_nights_across(&self) -> bool {
        let label = self.cells.first().and_then(|at| self.labels.get(at));
        label.is_some_and(|it| it.scope.periods.first().is_some_and(Period::is_one_night))
    }

    /// Whether its columns or its headings have this [part](super::scope::Scope::parts) of a scope.
    pub fn has_part(&self, part: &str) -> bool {
        let is_it = |role: &Role| match role {
            Role::Field(Column::RoomTypeName) => part == "room_type",
            Role::Field(Column::RatePlanName) => part == "rate_plan",
            Role::Weekday(_) => part == "days",
            _ => role.field() == Some(part) || role.is_date() && part == "date",
        };
        self.roles.iter().any(is_it) || self.has_across(part)
    }

    fn has_across(&self, part: &str) -> bool {
        self.labels.values().any(|label| label.scope.parts().any(|it| it == part))
    }

    /// False for titles such as `Valid from, 1/8/2027, to, 31/8/2027`, and for rows of values.
    pub fn is_header(&self) -> bool {
        let written = || self.roles.iter().zip(&self.headings).filter(|(_, it)| !it.is_empty());
        let unknown = || written().filter(|(role, _)| **role == Role::Unknown).map(|(_, it)| it);
        let has_dates = self.roles.iter().any(|role| role.is_date());
        let has_numbers = unknown().any(|it| typed::is_number(it));
        let is_labelled = self.fields.iter().any(|at| !self.headings[*at].is_empty());
        if self.has_nights_across() {
            let least = if unknown().next().is_some() { 3 } else { 1 + usize::from(!is_labelled) };
            return !has_dates && self.cells.len() >= least;
        }
        // "Room, Garden Villa" and "Period, May 2027" are titles.
        let has_values = self.has_values() || !self.labels.is_empty();
        let is_table = if has_dates {
            self.known() + self.labels.len() >= 2 + self.cells.len()
                && (self.is_about_rooms() || has_values)
        } else {
            has_values
                && (self
                    .fields
                    .iter()
                    .any(|at| !self.roles[*at].is_value() && !self.headings[*at].is_empty())
                    || self.cells.len() >= 2
                        && self.cells.len() + unknown().count() == self.labels.len())
        };
        is_table && !has_numbers && !unknown().any(|it| typed::is_date(it))
    }

    /// The fault of a table that has no room type or no dates, not even from its titles.
    pub fn missing(&self, titles: &Scope) -> Option<Refusal> {
        let has = |column| self.position(column).is_some();
        let has_target = has(Column::Hotel)
            || self.has_part("room_type")
            || self.has(Role::Label)
            || titles.room_type.is_some();
        let has_periods = !self.has_dated_rows()
            && (self.has_across("date") || self.has(Role::Label) || !titles.periods.is_empty());
        let mut dates =
            [Column::From, Column::To].into_iter().filter(|it| !has(*it) && !has_periods);
        let column = if has_target { dates.next()? } else { Column::RoomType };
        let detail = match column {
            Column::From if !self.has_dated_rows() => "The table has no dates. Write them with their year in a column, a heading or a title.".into(),
            _ => message!("The header lacks the column `{name}`.", name = column.name()),
        };
        Some(
            Refusal::new("csv.missing_header", &column.pointer(), detail)
                .in_column(self.roles.len() + 1),
        )
    }

    /// The refusal of the first column whose meaning only a survey or the sender can tell.
    pub fn first_unknown(&self) -> Option<Refusal> {
        let is_open = |at: &usize| {
            matches!(self.roles[*at], Role::Unknown | Role::RoomsLeft)
                && !self.headings[*at].is_empty()
        };
        let at = (0..self.roles.len()).find(is_open)?;
        let is_day = self.headings[at] == "1" || lacks_year(&self.headings[at]);
        if is_day && !self.roles.iter().any(|role| role.is_date()) {
            return Some(without_dates().in_column(at + 1));
        }
        Some(self.question(at, &Label::read(&self.label(at), Default::default())))
    }

    /// Asks what a column means, whose heading says `label`.
    pub fn question(&self, at: usize, label: &Label) -> Refusal {
        let name = self.label(at);
        let unknown = self.roles[at].question(&name);
        let detail = if label.lacks_dates() && !self.has_dated_rows() {
            message!(
                "The nights of the column `{name}` are unknown. Write their dates with the year, in its heading or as your answer.",
                name
            )
        } else if label.is_extra || label.has_unit {
            message!(
                "The column `{name}` may not have the price of a room for one night. Choose to ignore it, or what it means. A surcharge needs a sign, as in `+900`.",
                name
            )
        } else {
            return unknown.in_column(at + 1);
        };
        Refusal::new(&unknown.code, &unknown.pointer, detail).in_column(at + 1)
    }

    /// The number of a record as a row of the sheet. It also names the sheet in the refusal.
    pub fn place(&self, number: u64, refusal: &mut Refusal) -> u64 {
        place(self.sheet.as_ref(), number, refusal)
    }

    fn has(&self, role: Role) -> bool {
        self.roles.contains(&role)
    }

    fn index(&mut self) -> Result<(), Refusal> {
        self.positions = vec![None; Column::ALL.len()];
        let mut first_fault = Ok(());
        for at in 0..self.roles.len() {
            match self.roles[at] {
                Role::Cell => self.cells.push(at),
                Role::Ignored | Role::Unknown => {}
                _ => first_fault = first_fault.and(self.add(at).map_err(|it| it.in_column(at + 1))),
            }
        }
        if self.is_grid() {
            self.unit.get_or_insert(PriceUnit::Major);
        }
        let mut seen = HashSet::new();
        let repeats = |at: &&usize| {
            self.labels.get(at).is_some_and(|it| {
                !seen.insert((&it.scope, it.topic().and_then(Role::field).unwrap_or("price")))
            })
        };
        if let Some(&at) = self.cells.iter().find(repeats).filter(|_| !self.has_nights_across()) {
            let detail =
                message!("The header has the column `{name}` twice.", name = self.label(at));
            return first_fault
                .and(Err(Refusal::new("csv.duplicate_header", "", detail).in_column(at + 1)));
        }
        first_fault
    }

    fn add(&mut self, at: usize) -> Result<(), Refusal> {
        let role = self.roles[at];
        let columns: &[Column] = match &role {
            Role::Field(column) => std::slice::from_ref(column),
            Role::Date => &[Column::From, Column::To],
            Role::Open => &[Column::Closed],
            _ => &[],
        };
        let taken = columns.iter().find(|it| self.position(**it).is_some()).map(|it| it.name());
        if let Some(name) =
            taken.or_else(|| self.find(role).filter(|_| role != Role::Label).and(role.field()))
        {
            let detail = message!("The header has the column `{name}` twice.", name);
            return Err(Refusal::new("csv.duplicate_header", &format!("/{name}"), detail));
        }
        self.fields.push(at);
        for column in columns {
            self.positions[*column as usize] = Some(at);
            if column.unit().is_some_and(|unit| unit != *self.unit.get_or_insert(unit)) {
                let detail = "Give prices in major units (`price`) or minor units \
                              (`price_minor`), not both.";
                return Err(Refusal::new("csv.price_units", &column.pointer(), detail));
            }
        }
        Ok(())
    }

    fn check_complete(&self, reading: &Reading) -> Result<(), Refusal> {
        let has = |column| self.position(column).is_some();
        let after_last = self.roles.len() + 1;
        // One row of a grid makes many lines, which can neither share a number nor count as one.
        if self.is_grid() && (has(Column::Seq) || reading.options.is_line_by_line) {
            let detail = "A grid cannot be read here. Write a row for each range of nights.";
            return Err(Refusal::new("csv.grid", "", detail).in_column(1));
        }
        // The prices of the seasons would replace it.
        let has_seasons = self.has_across("date") && !self.has_nights_across();
        if let Some(at) = self.position(Column::Price)
            && has_seasons
            && self.topic.is_none_or(|it| it == Role::PRICE)
        {
            return Err(self.question(at, &Label { lacks_year: true, ..Label::default() }));
        }
        let has_currency = has(Column::Currency)
            || self.currency.or(reading.options.currency).or(reading.caption.currency).is_some()
            || !reading.context.hotels.is_empty();
        if self.unit == Some(PriceUnit::Major) && !has_currency {
            return Err(no_currency().in_column(after_last));
        }
        Ok(())
    }
}

impl SheetStart {
    /// About a sheet whose values cannot be read.
    pub fn question(&self) -> Doubt {
        let detail = "It has values, but no table with room types and dates. Choose to leave it out, or add the headings.";
        Doubt::question(&shortened(&self.name), &[Choices::SKIP], detail)
    }
}

/// As [`Table::place`].
pub fn place(sheet: Option<&SheetStart>, number: u64, refusal: &mut Refusal) -> u64 {
    let Some(sheet) = sheet else { return number };
    let name = shortened(&sheet.name);
    refusal.message = message!("Sheet `{name}`: {@why}", name, why = refusal.message);
    refusal.detail = refusal.message.to_string();
    number.saturating_sub(sheet.number)
}

pub(super) fn without_dates() -> Refusal {
    let detail = "The row looks like a header, but has no dates. Write them with their year.";
    Refusal::new("csv.grid", "", detail)
}

impl Role {
    /// Asks what a heading of this role means.
    pub fn question(self, name: &str) -> Refusal {
        let pointer = format!("/{}", crate::json::escape(name));
        if self == Self::RoomsLeft {
            let detail = message!(
                "`{name}` can mean all rooms (`allotment`), or those that are not sold yet \
                 (`available`). Choose one, or rename the column.",
                name
            );
            return Refusal::new("csv.ambiguous_header", &pointer, detail);
        }
        let detail = message!(
            "The column `{name}` is unknown. Choose what it means or to ignore it, or rename it.",
            name
        );
        Refusal::new("csv.unknown_header", &pointer, detail)
    }
}
