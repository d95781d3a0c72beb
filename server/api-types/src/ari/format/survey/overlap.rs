//! Finds values that a file writes twice, and remarks that their rows do not follow.
//!
//! Within a sheet the lower row counts, unless something that was not used tells the two apart.
//! Sheets have no such order, so the sender must choose one.

mod rivals;

use std::collections::HashMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use std::sync::Arc;

use holdfast_engine::civil::{Night, Weekdays};

use crate::ari::format::csv::{
    Column, Doubt, Part, Party, Reading, Role, Row, Table, Title, is_blank, shortened,
};
use crate::ari::format::limits::{
    OVERLAP_TITLES_MAX, OVERLAPS_CHECKED_MAX, OVERLAPS_CHECKED_OF_PROGRAMS,
};
use crate::ari::{DateOrder, Line, Refusal};
use crate::{message, typed};

#[derive(Default)]
pub struct Overlaps {
    sections: Vec<Section>,
    /// A number for each calendar, by a hash of its room type and rate plan.
    calendars: HashMap<u64, u32>,
    writes: Vec<Write>,
}

/// Consecutive rows of a table below the same unused title.
struct Section {
    table: Arc<Table>,
    title: Option<Arc<Title>>,
}

#[derive(Clone, Copy)]
struct Write {
    calendar: u32,
    column: Column,
    party: Party,
    from: Night,
    to: Night,
    days: Weekdays,
    /// The order that its dates were read in, if they need one.
    order: Option<DateOrder>,
    section: u32,
    /// The number of its record, and the position of its cell.
    number: u32,
    at: u16,
    /// A hash of its text; `None` for a surcharge.
    value: Option<u32>,
    /// The position of the row's first remark, and a hash of all of them.
    remarks: Option<(u16, u32)>,
    is_hidden: bool,
}

fn hash(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(value)
}

impl Overlaps {
    pub fn note(&mut self, row: &Row<'_>, reading: &mut Reading) {
        let table = row.table;
        let is_plain =
            table.is_of_program && table.sheet.is_none() && reading.caption.scope.is_empty();
        if is_plain && self.writes.len() >= OVERLAPS_CHECKED_OF_PROGRAMS {
            return;
        }
        let title =
            reading.caption.unused.as_ref().filter(|_| self.sections.len() < OVERLAP_TITLES_MAX);
        let is_same = |it: &Section| {
            it.table.number == table.number
                && it.title.as_ref().map(Arc::as_ptr) == title.map(Arc::as_ptr)
        };
        if !self.sections.last().is_some_and(is_same) {
            self.sections.push(Section { table: Arc::clone(table), title: title.cloned() });
        }
        let mut next = Some(row.first_part());
        while let Some(mut part) = next {
            if !self.note_in_order(row, &mut part, reading) && reading.options.dates.is_none() {
                for order in [DateOrder::Dmy, DateOrder::Mdy] {
                    reading.options.dates = Some(order);
                    self.note_in_order(row, &mut part, reading);
                }
                reading.options.dates = None;
            }
            next = row.part_after(part);
        }
    }

    /// False if the row cannot be read with the order of dates in `reading`.
    fn note_in_order(&mut self, row: &Row<'_>, part: &mut Part, reading: &mut Reading) -> bool {
        let table = row.table;
        let placed = |doubt: Doubt| doubt.at(table.sheet.as_ref(), row.number);
        let mut line = Line::default();
        let (from, to, days) =
            match row.read_place(part, reading, &mut line).and_then(|()| line.nights()) {
                Ok(nights) => nights,
                Err(refusal) if refusal.code == "csv.unclear" => {
                    reading.doubt(placed(Doubt::weekend()));
                    return true;
                }
                Err(_) => return false,
            };
        let mut remarks: Option<(u16, u32)> = None;
        for &at in table.remarks.iter().filter(|at| !row.cell(**at).is_empty()) {
            if let Some(doubt) = row.doubt_in(at, &line, *part, reading) {
                reading.doubt(placed(doubt));
            }
            if !typed::is_number(row.cell(at)) && !table.has_free_notes(reading) {
                remarks.get_or_insert((at as u16, 0)).1 ^= hash((at, row.cell(at))) as u32;
            }
        }
        let values = values_of(row, *part, reading);
        line.price = values
            .iter()
            .any(|(_, it)| !is_of_room_type(*it) && *it != Column::Closed)
            .then_some(0);
        if self.writes.len() >= OVERLAPS_CHECKED_MAX || row.identify(reading, &mut line).is_err() {
            return true;
        }
        let room_type = line.room_type.as_deref().or(line.hotel.as_deref());
        for (at, column) in values {
            let plan = line.rate_plan.as_deref().filter(|_| !is_of_room_type(column));
            let next = self.calendars.len() as u32;
            let is_hidden = row.hidden.binary_search(&at).is_ok();
            if is_hidden {
                reading.doubt(placed(Doubt::warning(
                    "csv.hidden",
                    "Values that are hidden or struck through are imported too.",
                )));
            }
            self.writes.push(Write {
                calendar: *self.calendars.entry(hash((room_type, plan))).or_insert(next),
                column,
                party: if column != Column::Price || part.party.is_usual() {
                    Party::ANY
                } else {
                    part.party
                },
                from,
                to,
                days,
                order: reading.options.dates,
                section: self.sections.len() as u32 - 1,
                number: row.number as u32,
                at: at as u16,
                value: (!typed::is_signed(row.cell(at))).then(|| hash(row.cell(at)) as u32),
                remarks,
                is_hidden,
            });
        }
        true
    }

    /// Adds questions and warnings to `reading`.
    pub fn check(
        &mut self,
        order: Option<DateOrder>,
        reading: &mut Reading,
    ) -> Result<(), Refusal> {
        let mut writes = std::mem::take(&mut self.writes);
        writes.retain(|write| write.order.is_none() || write.order == order);
        let key = |write: &Write| (write.calendar, write.column as u8, write.party.0);
        writes.sort_by_key(key);
        for writes in writes.chunk_by_mut(|one, next| key(one) == key(next)) {
            if writes[0].column == Column::Price {
                self.check_rivals(writes, reading);
            }
            writes.sort_by_key(|write| write.from);
            self.check_sheets(writes)?;
        }
        Ok(())
    }

    fn section(&self, write: &Write) -> &Section {
        &self.sections[write.section as usize]
    }

    /// The number of its sheet's first record, and the sheet's name.
    fn sheet(&self, write: &Write) -> Option<(u64, &str)> {
        self.section(write).table.sheet.as_ref().map(|it| (it.number, it.name.as_str()))
    }

    fn check_sheets(&self, writes: &[Write]) -> Result<(), Refusal> {
        // For each day of the week, the write that reaches furthest.
        let mut furthest: [Option<&Write>; 7] = [None; 7];
        for write in writes {
            let first_week = write.from.until(write.to.plus(1)).take(7);
            for night in first_week.filter(|night| write.days.contains(*night)) {
                let other = &mut furthest[usize::from(night.0 % 7)];
                if let Some(other) =
                    other.filter(|it| it.to >= night && self.sheet(it) != self.sheet(write))
                {
                    return Err(self.conflict([other, write], night));
                }
                if other.is_none_or(|other| other.to < write.to) {
                    *other = Some(write);
                }
            }
        }
        Ok(())
    }

    fn conflict(&self, mut writes: [&Write; 2], night: Night) -> Refusal {
        writes.sort_unstable_by_key(|write| write.number);
        let [one, other] = writes.map(|write| shortened(self.sheet(write).unwrap_or_default().1));
        let detail = message!(
            "The sheets `{one}` and `{other}` both have a value for the same room on {night}. \
             Choose one sheet, or remove the rows from one of them.",
            one,
            other,
            night
        );
        Refusal::new("csv.sheets_overlap", "", detail)
    }
}

fn is_of_room_type(column: Column) -> bool {
    matches!(
        column,
        Column::Allotment | Column::AllotmentDelta | Column::Overbook | Column::OutOfOrder
    )
}

/// The position and the field of each value of a line.
fn values_of(row: &Row<'_>, part: Part, reading: &Reading) -> Vec<(usize, Column)> {
    let table = row.table;
    let own = table.fields.iter().map(|at| (*at, table.roles[*at])).filter(|_| part.cell.is_none());
    let cell = part.cell.and_then(|at| Some((at, row.role_of_cell(at, reading).ok()?)));
    let values =
        own.chain(cell).filter(|(at, role)| role.is_value() && !is_blank(*role, row.cell(*at)));
    let column = |role| match role {
        Role::Field(Column::PriceMinor) => Column::Price,
        Role::Field(Column::Available) => Column::Allotment,
        Role::Field(column) => column,
        _ => Column::Closed,
    };
    values.map(|(at, role)| (at, column(role))).collect()
}
