//! A header: what each column means, and whether the table is a list or a grid.

use holdfast_engine::money::Currency;

use super::caption::{is_total, named_currency};
use super::headings::{is_status, key, meaning, shortened};
use super::month::lacks_year;
use super::row::no_currency;
use super::{Column, Reading, Role};
use crate::ari::format::limits::COLUMNS_MAX;
use crate::ari::{PriceUnit, Refusal};
use crate::{message, typed};

const ROOM_TYPE: Role = Role::Field(Column::RoomType);
const RATE_PLAN: Role = Role::Field(Column::RatePlan);

/// What is left of a byte order mark when a spreadsheet has opened UTF-8 as Windows-1252 or as
/// Windows-874. The ids of an export are still right then.
const GARBLED_MARKS: [&str; 2] = ["ï»¿", "๏ปฟ"];

/// What the columns of a grid stand for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Across {
    Dates,
    RoomTypes,
    Weekdays,
}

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
    pub sheet: Option<SheetStart>,
    pub separator: u8,
    pub headings: Vec<String>,
    pub roles: Vec<Role>,
    /// The positions of the columns that are read, except the cells of a grid.
    pub fields: Vec<usize>,
    /// Those of the cells of a grid.
    pub cells: Vec<usize>,
    pub across: Option<Across>,
    /// The field that the sender has chosen for the cells of a grid.
    pub chosen_kind: Option<Role>,
    /// What the sheet's name stands for, in a table that has no such column.
    pub is_sheet_room_type: bool,
    pub is_sheet_rate_plan: bool,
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
                table.across = Some(Across::Dates);
                table.chosen_kind = table.chosen_kind.or(chosen.filter(|it| it.is_value()));
                table.roles.push(Role::Cell);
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
                table.currency = table.currency.or(currency).or_else(|| named_currency(heading));
            }
            table.roles.push(role);
        }
        if table.across.is_some() {
            table.arrange_grid();
        } else {
            table.arrange_list(reading);
        }
        table.pair_ids_with_names();
        if let Some(sheet) = &table.sheet
            && let Some(hotel) = reading.context.hotels.find("", "")
        {
            let names_plan = table.has(RATE_PLAN) || table.has(Role::Field(Column::RatePlanName));
            let names_room_type = table.names_room_type();
            table.is_sheet_room_type = !names_room_type && hotel.has_room_type(&sheet.name);
            table.is_sheet_rate_plan =
                names_room_type && !names_plan && hotel.has_rate_plan(&sheet.name);
        }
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

    pub fn has_values(&self) -> bool {
        self.across.is_some() || self.fields.iter().any(|at| self.roles[*at].is_value())
    }

    /// Whether it has targets or values, as a table of seasons has not.
    pub fn is_about_rooms(&self) -> bool {
        self.has_values() || self.roles.iter().any(|role| role.is_target())
    }

    /// False for titles such as `Valid from, 1/8/2027, to, 31/8/2027`, and for rows of values.
    pub fn is_header(&self) -> bool {
        let is_unknown = |at: &usize| self.roles[*at] == Role::Unknown;
        let mut unknown = (0..self.roles.len()).filter(is_unknown).map(|at| &self.headings[at]);
        let has_dates = self.roles.iter().any(|role| role.is_date());
        if self.across == Some(Across::Dates) {
            let unknown = unknown.filter(|it| !it.is_empty()).count();
            let is_labelled = self.fields.iter().any(|at| !self.headings[*at].is_empty());
            let least = if unknown > 0 { 3 } else { 1 + usize::from(!is_labelled) };
            return !has_dates && self.cells.len() >= least;
        }
        has_dates
            && self.known() >= 2
            && self.is_about_rooms()
            && !unknown.any(|it| typed::is_number(it))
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
        Some(self.roles[at].question(&self.label(at)).in_column(at + 1))
    }

    /// The number of a record as a row of the sheet. It also names the sheet in the refusal.
    pub fn place(&self, number: u64, refusal: &mut Refusal) -> u64 {
        let Some(sheet) = &self.sheet else { return number };
        let name = shortened(&sheet.name);
        refusal.message = message!("Sheet `{name}`: {@why}", name, why = refusal.message);
        refusal.detail = refusal.message.to_string();
        number.saturating_sub(sheet.number)
    }

    fn has(&self, role: Role) -> bool {
        self.roles.contains(&role)
    }

    fn names_room_type(&self) -> bool {
        self.has(ROOM_TYPE)
            || self.has(Role::Field(Column::RoomTypeName))
            || self.across == Some(Across::RoomTypes)
    }

    fn replace(&mut self, is_old: impl Fn(Role, &str) -> bool, new: Role) {
        for (role, heading) in self.roles.iter_mut().zip(&self.headings) {
            if is_old(*role, heading) {
                *role = new;
            }
        }
    }

    /// The labels left of the dates often have no heading, or one that is about the dates.
    fn arrange_grid(&mut self) {
        let labels = self.roles.iter().position(|role| *role == Role::Cell).unwrap_or(0);
        // Before a heading, columns without one are only a margin.
        let margin = self.headings[..labels].iter().position(|it| !it.is_empty()).unwrap_or(0);
        for at in margin..labels {
            let is_blank = self.headings[at].is_empty() && self.roles[at] == Role::Unknown;
            let is_corner =
                matches!(self.roles[at], Role::Date | Role::Kind | Role::Field(Column::Allotment));
            if (is_blank || is_corner) && !self.names_room_type() {
                self.roles[at] = ROOM_TYPE;
            } else if is_blank || self.roles[at] == Role::Date {
                let free = [RATE_PLAN, Role::Kind].into_iter().find(|role| !self.has(*role));
                self.roles[at] = free.unwrap_or(Role::Unknown);
            }
        }
        self.replace(|role, heading| role != Role::Cell && is_total(heading), Role::Ignored);
    }

    fn arrange_list(&mut self, reading: &mut Reading) {
        let from = Role::Field(Column::From);
        if !self.has(from) && !self.has(Role::Date) {
            let is_day = |heading: &str| ["day", "วัน"].contains(&key(heading).as_str());
            self.replace(|role, it| role == Role::Field(Column::Days) && is_day(it), Role::Date);
        }
        if !self.has(from) && self.has(Role::Field(Column::To)) {
            self.replace(|role, _| role == Role::Date, from);
        }
        let has_values = self.roles.iter().any(|role| role.is_value());
        if !self.names_room_type() {
            for (role, heading) in self.roles.iter_mut().zip(&self.headings) {
                if *role == Role::Unknown && !has_values && reading.is_room_type(heading) {
                    *role = Role::Cell;
                }
            }
            self.across = self.has(Role::Cell).then_some(Across::RoomTypes);
        } else if !has_values {
            self.replace(|role, _| matches!(role, Role::Weekday(_)), Role::Cell);
            self.across = self.has(Role::Cell).then_some(Across::Weekdays);
        }
        if self.across.is_some() {
            self.replace(|role, heading| role != Role::Cell && is_total(heading), Role::Ignored);
        } else {
            self.replace(|role, _| matches!(role, Role::Kind | Role::Cell), Role::Unknown);
            self.find_status();
        }
    }

    fn find_status(&mut self) {
        if self.has(Role::Open) || self.has(Role::Field(Column::Closed)) {
            return;
        }
        let mut columns = self.roles.iter().zip(&self.headings);
        self.status = columns.position(|(role, it)| *role == Role::Unknown && is_status(it));
        if let Some(at) = self.status {
            self.roles[at] = Role::Open;
        }
    }

    /// Of `Room Code` and `Room Type`, the second is the name. Alone, `Room Name` selects.
    fn pair_ids_with_names(&mut self) {
        let is_code = |heading: &str| {
            let key = key(heading);
            key.ends_with("id")
                || key.ends_with("code")
                || key.starts_with("รหัส")
                || matches!(heading, "room_type" | "rate_plan")
        };
        for (id, name) in [
            (Column::Hotel, Column::HotelName),
            (Column::RoomType, Column::RoomTypeName),
            (Column::RatePlan, Column::RatePlanName),
        ] {
            let selects = Role::Field(id);
            let checks = Role::Field(name);
            let mut columns = self.roles.iter().zip(&self.headings);
            if columns.any(|(role, heading)| *role == selects && is_code(heading)) {
                self.replace(|role, heading| role == selects && !is_code(heading), checks);
            } else if !self.has(selects) && id != Column::Hotel {
                self.replace(|role, it| role == checks && Column::named(it).is_none(), selects);
            }
        }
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
        if self.across.is_some() {
            self.unit.get_or_insert(PriceUnit::Major);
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
        if let Some(name) = taken.or_else(|| self.find(role).and(role.field())) {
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
        let has_target = has(Column::Hotel) || self.names_room_type() || self.is_sheet_room_type;
        let has_nights = |column| has(column) || self.across == Some(Across::Dates);
        let mut missing = [Column::From, Column::To].into_iter().filter(|it| !has_nights(*it));
        if let Some(column) = if has_target { missing.next() } else { Some(Column::RoomType) } {
            let detail = message!("The header lacks the column `{name}`.", name = column.name());
            let refusal = Refusal::new("csv.missing_header", &column.pointer(), detail);
            return Err(refusal.in_column(after_last));
        }
        // One row of a grid makes many lines, which can neither share a number nor count as one.
        if self.across.is_some() && (has(Column::Seq) || reading.options.is_line_by_line) {
            let detail = "A grid cannot be read here. Write a row for each range of nights.";
            return Err(Refusal::new("csv.grid", "", detail).in_column(1));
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
