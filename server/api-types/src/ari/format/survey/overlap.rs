//! Finds two sheets that write the same value on the same night, such as a draft and its final copy.
//!
//! Within a sheet a later row wins. Sheets have no such order, so the sender must choose one.

use std::collections::HashMap;

use holdfast_engine::civil::{Night, Weekdays};

use crate::ari::format::csv::{Column, Reading, Role, Row, shortened};
use crate::ari::{DateOrder, Line, Refusal};
use crate::message;

#[derive(Default)]
pub struct Overlaps {
    /// The number of each sheet's first record, and its name.
    sheets: Vec<(u64, String)>,
    /// A number for each calendar, by a hash of its hotel, room type and rate plan.
    calendars: HashMap<blake3::Hash, u32>,
    writes: Vec<Write>,
}

#[derive(Clone, Copy)]
struct Write {
    calendar: u32,
    column: Column,
    from: Night,
    to: Night,
    days: Weekdays,
    /// The order that its dates were read in, if they need one.
    order: Option<DateOrder>,
    sheet: u16,
}

impl Overlaps {
    /// `cell` is the position and the role of a cell of a grid.
    pub fn note(&mut self, row: &Row<'_>, cell: Option<(usize, Role)>, reading: &mut Reading) {
        let Some(sheet) = row.table.sheet.as_ref().filter(|_| reading.sheet.is_none()) else {
            return;
        };
        if self.sheets.last().is_none_or(|(number, _)| *number != sheet.number) {
            self.sheets.push((sheet.number, shortened(&sheet.name)));
        }
        let declared = reading.options.dates;
        if !self.note_in_order(row, cell, reading) && declared.is_none() {
            for order in [DateOrder::Dmy, DateOrder::Mdy] {
                reading.options.dates = Some(order);
                self.note_in_order(row, cell, reading);
            }
            reading.options.dates = None;
        }
    }

    /// False if the row cannot be read with the order of dates in `reading`.
    fn note_in_order(
        &mut self,
        row: &Row<'_>,
        cell: Option<(usize, Role)>,
        reading: &mut Reading,
    ) -> bool {
        let mut line = Line::default();
        let placed = row.read_place(cell.map(|(at, _)| at), reading, &mut line);
        let Ok((from, to, days)) = placed.and_then(|()| line.nights()) else { return false };
        let filled = row.filled().filter(|_| cell.is_none());
        let roles = filled.filter_map(|at| row.table.roles.get(at).copied());
        let roles: Vec<_> = match cell {
            Some((_, role)) => vec![role],
            None => roles.filter(|role| role.is_value()).collect(),
        };
        let columns = roles.into_iter().map(|role| match role {
            Role::Field(Column::PriceMinor) => Column::Price,
            Role::Field(Column::Available) => Column::Allotment,
            Role::Field(column) => column,
            _ => Column::Closed,
        });
        let columns: Vec<_> = columns.collect();
        line.price =
            columns.iter().any(|it| !is_of_room_type(*it) && *it != Column::Closed).then_some(0);
        if row.identify(reading, &mut line).is_err() {
            return true;
        }
        let room_type = line.room_type.as_deref().or(line.hotel.as_deref()).unwrap_or_default();
        let plan = line.rate_plan.as_deref().unwrap_or_default();
        let [of_room_type, of_plan] = ["", plan].map(|plan| {
            let next = u32::try_from(self.calendars.len()).unwrap_or(u32::MAX);
            let hash = blake3::hash(format!("{room_type}\n{plan}").as_bytes());
            *self.calendars.entry(hash).or_insert(next)
        });
        let order = reading.options.dates;
        let sheet = u16::try_from(self.sheets.len() - 1).unwrap_or(u16::MAX);
        self.writes.extend(columns.into_iter().map(|column| {
            let calendar = if is_of_room_type(column) { of_room_type } else { of_plan };
            Write { calendar, column, from, to, days, order, sheet }
        }));
        true
    }

    pub fn check(&mut self, order: Option<DateOrder>) -> Result<(), Refusal> {
        if self.sheets.len() < 2 {
            return Ok(());
        }
        self.writes.retain(|write| write.order.is_none() || write.order == order);
        self.writes.sort_by_key(|write| (write.calendar, write.column as u8, write.from));
        let is_same =
            |one: &Write, next: &Write| one.calendar == next.calendar && one.column == next.column;
        for writes in self.writes.chunk_by(is_same) {
            // For each day of the week, the write that reaches furthest.
            let mut furthest: [Option<&Write>; 7] = [None; 7];
            for write in writes {
                let first_week = write.from.until(write.to.plus(1)).take(7);
                for night in first_week.filter(|night| write.days.contains(*night)) {
                    let other = &mut furthest[usize::from(night.0 % 7)];
                    if let Some(other) =
                        other.filter(|it| it.to >= night && it.sheet != write.sheet)
                    {
                        return Err(self.conflict([other.sheet, write.sheet], night));
                    }
                    if other.is_none_or(|other| other.to < write.to) {
                        *other = Some(write);
                    }
                }
            }
        }
        Ok(())
    }

    fn conflict(&self, mut sheets: [u16; 2], night: Night) -> Refusal {
        sheets.sort_unstable();
        let [one, other] = sheets.map(|at| self.sheets[usize::from(at)].1.as_str());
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
