//! Lists the columns of a file, and decides which unknown ones must be asked about.
//!
//! **Invariant:** an unknown column is ignored only if it is empty or holds free text.

use crate::ari::Refusal;
use crate::ari::format::csv::{
    Cells, Reading, Role, Row, Table, is_closed, is_condition, meaning, nearest_fields, shortened,
};
use crate::ari::format::hotels::is_id;
use crate::ari::format::limits::COLUMNS_LISTED_MAX;
use crate::import::{ColumnMeaning, UnderstoodColumn};
use crate::typed;

const ROOMS: &[&str] = &["allotment", "available"];
const NUMBERS: &[&str] = Role::NUMBERS;

#[derive(Default)]
pub struct Columns {
    pub listed: Vec<UnderstoodColumn>,
    /// The first question, and the first other fault, each with its row.
    question: Option<(u64, Refusal)>,
    fault: Option<(u64, Refusal)>,
    /// By the columns of the current table.
    has_example: Vec<bool>,
    is_asked: Vec<bool>,
}

impl Columns {
    /// An answer to a question may also mend a fault, such as a missing column.
    pub fn refused(&self) -> Option<(u64, Refusal)> {
        self.question.as_ref().or(self.fault.as_ref()).cloned()
    }

    pub fn refuse(&mut self, table: &Table, number: u64, refusal: Refusal) {
        self.fault.get_or_insert_with(|| placed(table, number, refusal));
    }

    pub fn begin(&mut self, table: &Table, reading: &mut Reading) {
        self.has_example = vec![false; table.roles.len()];
        self.is_asked = vec![false; table.roles.len()];
        if let Some(fault) = &table.fault {
            self.refuse(table, table.number, fault.clone());
        }
        for (at, heading) in table.headings.iter().enumerate() {
            if !heading.is_empty() || table.roles[at] != Role::Unknown {
                self.entry(table, at);
            }
            // Past the listed columns, the comparison with all headings is not worth its time.
            let near = match table.roles[at] {
                Role::RoomsLeft => ROOMS.to_vec(),
                Role::Unknown if at < COLUMNS_LISTED_MAX => nearest_fields(heading),
                _ => Vec::new(),
            };
            if !near.is_empty() {
                self.ask(table, at, &near, reading);
            }
        }
    }

    pub fn note(&mut self, row: &Row<'_>, reading: &mut Reading) {
        let table = row.table;
        for at in row.filled().filter(|at| *at < table.roles.len()) {
            let text = row.cell(at);
            let is_first = !std::mem::replace(&mut self.has_example[at], true);
            if is_first
                && let Some(column) = self.entry(table, at).filter(|it| it.sample.is_empty())
            {
                column.sample = shortened(text);
            }
            let is_unknown = table.roles[at] == Role::Unknown
                || table.status == Some(at) && is_closed(text).is_none();
            if !is_unknown || self.is_asked[at] {
                continue;
            }
            if let Some(candidates) = candidates(text, row, reading) {
                let label = reading.label(&table.headings[at], true);
                let candidates: &[&str] = match candidates {
                    NUMBERS if label.lacks_dates() && !table.has_dated_rows() => &[],
                    NUMBERS if label.is_extra && !typed::is_signed(text) => &[],
                    // Choosing `price` would drop what the heading says.
                    NUMBERS if !label.scope.is_empty() => &["grid"],
                    _ => candidates,
                };
                self.ask(table, at, candidates, reading);
            } else if table.status == Some(at) || is_first && is_condition(&table.headings[at]) {
                self.ask(table, at, &[], reading);
            }
        }
    }

    /// Asks what the label of a row means, or else the cells of the whole grid.
    pub fn ask_about_grid(&mut self, row: &Row<'_>, at: usize, question: Refusal) {
        let at = row.kind.map_or(at, |kind| kind.at);
        self.question
            .get_or_insert_with(|| placed(row.table, row.number, question.in_column(at + 1)));
        let column = match row.kind {
            Some(_) => self.find_or_add(at, shortened(row.cell(at)), None),
            None => self.entry(row.table, at),
        };
        if let Some(column) = column {
            let is_rooms = row.kind.is_some_and(|kind| kind.role == Role::RoomsLeft);
            mark_asked(column, if is_rooms { ROOMS } else { NUMBERS });
        }
    }

    /// Lists a row that was probably meant as a header, so that its sender can say what it means.
    pub fn list_candidate(&mut self, table: &Table, below: &str) {
        let mut examples = Cells::new(below, table.separator).flatten();
        for (at, heading) in table.headings.iter().enumerate() {
            let example = shortened(examples.next().unwrap_or_default());
            if (!heading.is_empty() || !example.is_empty())
                && let Some(column) = self.entry(table, at)
            {
                column.sample = example;
                if matches!(table.roles[at], Role::Unknown | Role::RoomsLeft) {
                    mark_asked(column, &nearest_fields(heading));
                }
            }
        }
    }

    fn ask(&mut self, table: &Table, at: usize, candidates: &[&str], reading: &mut Reading) {
        self.is_asked[at] = true;
        self.question.get_or_insert_with(|| {
            placed(
                table,
                table.number,
                table.question(at, &reading.label(&table.headings[at], true)),
            )
        });
        if let Some(column) = self.entry(table, at) {
            mark_asked(column, candidates);
        }
    }

    /// `None` if the list is full.
    fn entry(&mut self, table: &Table, at: usize) -> Option<&mut UnderstoodColumn> {
        let role = table.roles[at];
        if role == Role::Cell && table.has_nights_across() {
            let first = *table.cells.first()?;
            return self.find_or_add(
                first,
                table.label(first),
                table.chosen_kind.unwrap_or(role).field(),
            );
        }
        self.find_or_add(at, table.label(at), role.field())
    }

    fn find_or_add(
        &mut self,
        at: usize,
        heading: String,
        field: Option<&str>,
    ) -> Option<&mut UnderstoodColumn> {
        let found = self.listed.iter().position(|it| it.heading == heading);
        let position = found.unwrap_or(self.listed.len());
        if found.is_none() && position < COLUMNS_LISTED_MAX {
            self.listed.push(UnderstoodColumn {
                number: at + 1,
                heading,
                sample: String::new(),
                meaning: field.map_or(ColumnMeaning::Ignored, |_| ColumnMeaning::Field),
                field: field.map(str::to_owned),
                candidates: Vec::new(),
            });
        }
        self.listed.get_mut(position)
    }
}

fn placed(table: &Table, number: u64, mut refusal: Refusal) -> (u64, Refusal) {
    (table.place(number, &mut refusal), refusal)
}

fn mark_asked(column: &mut UnderstoodColumn, candidates: &[&str]) {
    column.meaning = ColumnMeaning::Asked;
    column.field = None;
    column.candidates = candidates.iter().take(8).map(|it| (*it).to_owned()).collect();
}

/// The fields that a value of an unknown column could belong to; `None` for free text.
fn candidates(text: &str, row: &Row<'_>, reading: &mut Reading) -> Option<&'static [&'static str]> {
    let hotel = row.hotel(reading);
    let fields: &[&str] = if typed::is_date(text) {
        &["date", "from", "to"]
    } else if typed::is_number(text) || typed::percent(text).is_ok() {
        NUMBERS
    } else if typed::flag(text).or(is_closed(text)).is_some() || text.eq_ignore_ascii_case("x") {
        &["closed", "open", "closed_to_arrival", "closed_to_departure"]
    } else if typed::weekdays(text).is_some() || is_part_of_week(text) {
        &["days"]
    } else if typed::currency(text).is_some() {
        &["currency"]
    } else if is_id(text)
        || hotel.is_some_and(|it| it.has_room_type(text) || it.has_rate_plan(text))
    {
        &["room_type", "rate_plan"]
    } else if meaning(text).0.is_value() {
        // Such as `CTA`, or `Allotment` beside a column `Amount`.
        &[]
    } else {
        return None;
    };
    Some(fields)
}

/// Ignoring these would write a weekend's price to the whole week.
fn is_part_of_week(text: &str) -> bool {
    let words = ["weekend", "weekends", "weekday", "weekdays", "วันธรรมดา", "สุดสัปดาห์", "วันหยุด"];
    words.iter().any(|word| word.eq_ignore_ascii_case(text))
}
