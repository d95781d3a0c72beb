//! Tells rows of values from totals and footers, and checks that their cells are in their columns.
//!
//! **Invariant:** a row with an id, or with a date and a value, is never skipped.

use holdfast_engine::ari::LineRefusal;

use super::caption::{is_total, looks_like_values};
use super::headings::meaning;
use super::month::lacks_year;
use super::row::is_blank;
use super::stack::has_amount;
use super::{Column, Reading, Role, Row, values};
use crate::ari::format::hotels::is_id;
use crate::ari::format::limits::LABEL_BYTES_MAX;
use crate::ari::{Line, Refusal};
use crate::{message, typed};

impl Row<'_> {
    /// Whether it surely is no header. This is all that most rows pay for.
    pub(super) fn has_values_for_sure(&self) -> bool {
        if !self.table.has_dated_rows() {
            let first = self.filled().find(|at| self.table.is_value(*at)).map(|at| self.cell(at));
            return first.is_some_and(|it| typed::is_number(it) && !typed::is_date(it));
        }
        let from = self.field(Column::From);
        let is_date = || typed::is_date(values::date_range(from)[0]);
        if self.filled().nth(1).is_none() {
            return is_date();
        }
        let has_number = |at: usize| self.table.is_value(at) && typed::is_number(self.cell(at));
        let is_plain = from.starts_with(|it: char| it.is_ascii_digit()) || is_date();
        // The next header may have seasons where this table has dates.
        let is_heading = || {
            self.table
                .position(Column::RoomType)
                .is_some_and(|at| self.cell(at) == self.table.headings[at])
        };
        is_plain && (!is_heading() || self.filled().any(has_number))
    }

    /// Whether it has a room type in the column for those, and so is no header.
    pub(super) fn is_named(&self, reading: &mut Reading) -> bool {
        let room_type = self.field(Column::RoomType);
        is_id(room_type) || reading.is_room_type(room_type) && meaning(room_type).0 == Role::Unknown
    }

    /// Whether a skipped row may say something about other rows, as a total does not.
    pub(super) fn is_title(&self, reading: &mut Reading) -> bool {
        let mut cells = self.filled().map(|at| self.cell(at));
        let is_own = self.kind.is_some()
            || self.is_named(reading) && !self.filled().any(|at| self.table.remarks.contains(&at));
        self.filled().nth(1).is_none() || !is_own && !cells.any(is_total)
    }

    pub(super) fn repeats_header(&self) -> bool {
        let headings = &self.table.headings;
        self.filled().all(|at| at < headings.len())
            && headings.iter().enumerate().all(|(at, heading)| self.cell(at) == heading)
    }

    /// Whether it begins another grid, so that the rows below it are not about this one's dates.
    pub(super) fn is_foreign_header(&self, reading: &mut Reading) -> bool {
        let heading = |at: usize| self.table.headings[at].as_str();
        let repeats = |at: usize| !heading(at).is_empty() && heading(at) == self.cell(at);
        self.table.is_grid()
            && !self.table.has_dated_rows()
            && self.next_cell(0).is_some()
            && (self.table.position(Column::RoomType).is_some_and(repeats)
                && self.table.has_nights_across()
                && !self.has_only_weekdays()
                || self.number > self.table.number + 1 && self.has_only_days(reading))
    }

    /// Whether its cells are like `1-Sep`, or count from 1 beside no room type.
    fn has_only_days(&self, reading: &mut Reading) -> bool {
        let filled = self.filled().filter(|at| self.table.roles.get(*at) == Some(&Role::Cell));
        let cells: Vec<_> = filled.map(|at| self.cell(at)).collect();
        let is_count = cells.len() >= 3
            && cells.iter().zip(1_usize..).all(|(cell, day)| cell.parse::<usize>() == Ok(day))
            && self.table.has_part("room_type")
            && self
                .hotel(reading)
                .is_some_and(|hotel| !self.filled().any(|at| hotel.has_room_type(self.cell(at))));
        self.kind.is_none()
            && (is_count
                || cells.iter().all(|it| {
                    lacks_year(it) || !typed::is_number(it) && reading.label(it, true).lacks_year
                }))
    }

    /// Whether it is a title, a total, a footer, or has nothing to write.
    pub(super) fn is_skipped(&self, is_dated: bool, reading: &mut Reading) -> bool {
        let table = self.table;
        let role = |at: usize| table.roles.get(at).copied().unwrap_or(Role::Unknown);
        let is_value = |at: &usize| {
            (role(*at).is_value() || matches!(role(*at), Role::Cell | Role::Unknown))
                && !is_blank(role(*at), self.cell(*at))
        };
        let is_grid = !table.has_dated_rows();
        if is_dated && !is_grid {
            // A stream answers for each of its lines.
            let may_skip = reading.has_survey && table.position(Column::Seq).is_none();
            return may_skip
                && table.has_values()
                && !self.filled().any(|at| is_value(&at))
                && !has_amount(&[self.field(Column::From)]);
        }
        if typed::is_number(self.field(Column::Seq)) {
            return false;
        }
        let Some(first) = self.filled().next() else { return true };
        let label = self.cell(first);
        if self.filled().nth(1).is_none() {
            return !(looks_like_values(label)
                || is_grid && table.is_value(first) && typed::is_number(label));
        }
        let room_type = self.field(Column::RoomType);
        let label = if is_total(room_type) { room_type } else { label };
        let is_label = role(first) != Role::Kind && self.kind.is_none_or(|kind| kind.at != first);
        if is_label
            && (is_total(label) || label.starts_with("# "))
            && self
                .hotel(reading)
                .is_none_or(|it| !it.has_room_type(label) && !it.has_rate_plan(label))
        {
            return is_grid || !typed::is_date(self.field(Column::To));
        }
        let is_readable = |at: usize| {
            let text = self.cell(at);
            typed::is_number(text)
                || typed::percent(text).is_ok()
                || typed::flag(text).or(values::is_closed(text)).is_some()
        };
        let has_values = self.filled().filter(is_value).any(is_readable);
        if is_grid {
            let is_room_type = reading.is_room_type(room_type);
            let is_meant = is_room_type || self.kind.is_some_and(|kind| kind.role.is_value());
            return self.kind.is_some_and(|kind| kind.role == Role::Ignored)
                || !self.filled().any(|at| is_value(&at))
                || !(has_values || is_meant || self.filled().any(|at| is_id(self.cell(at))));
        }
        let is_placed = self.filled().any(|at| role(at).is_target() || role(at).is_date());
        let is_meant = looks_like_values(self.text)
            || reading.caption.scope.room_type.is_some() && has_amount(&[self.field(Column::From)])
            || self.filled().any(|at| is_value(&at))
                && (typed::is_date(self.field(Column::To)) || reading.is_room_type(room_type));
        !(is_meant || has_values && is_placed)
    }

    pub(super) fn has_only_weekdays(&self) -> bool {
        let cells = self.table.cells.iter().map(|at| self.cell(*at));
        cells.filter(|it| !it.is_empty()).all(|it| typed::weekdays(it).is_some())
    }

    /// In a ragged row, values may be in wrong columns. A short one is fine, unless it `may_be_cut`.
    pub(super) fn check_shape(&self, may_be_cut: bool, reading: &Reading) -> Result<(), Refusal> {
        let table = self.table;
        let found = self.spans.len();
        let wanted = table.roles.len();
        if may_be_cut && table.fields.iter().chain(&table.cells).any(|at| *at >= found) {
            let detail = "The last row lacks cells and a line end, so the file may have been cut \
                          off. If it is complete, end it with a line break.";
            return Err(Refusal::new("csv.ragged_row", "", detail).in_column(found + 1));
        }
        if (wanted..found).any(|at| !self.cell(at).is_empty()) || self.has_split_price() {
            let detail =
                message!("The row has {found} cells, but the header has {wanted}.", found, wanted);
            let detail = if found == wanted { SPLIT_PRICE.into() } else { detail };
            return Err(Refusal::new("csv.ragged_row", "", detail).in_column(found.min(wanted) + 1));
        }
        let is_unnamed =
            |at: &usize| table.roles[*at] == Role::Unknown && !self.cell(*at).is_empty();
        if let Some(at) = (0..wanted).find(is_unnamed).filter(|_| !reading.has_survey) {
            let detail = "The cell has a value, but its column has no name.";
            return Err(Refusal::new("csv.ragged_row", "", detail).in_column(at + 1));
        }
        // Each cell of a grid reads them again.
        let is_long = |at: &usize| self.cell(*at).len() > LABEL_BYTES_MAX;
        if table.is_grid() && table.fields.iter().any(is_long) {
            let detail = message!("A label has at most {most} bytes.", most = LABEL_BYTES_MAX);
            return Err(Refusal::new("ari.line_too_long", "", detail));
        }
        Ok(())
    }

    /// Refuses a row that relies on the cell above it to say where it applies.
    pub(super) fn check_stands_alone(&self, line: &Line<'_>) -> Result<(), Refusal> {
        if line.room_type.is_none() && line.room_type_name.is_none() && line.hotel.is_none() {
            let detail = "The row has no room type. An empty cell does not repeat the one above \
                          it: fill it in, or upload the workbook with its merged cells.";
            return Err(Refusal::new(
                LineRefusal::HotelTakesClosedOnly.name(),
                "/room_type",
                detail,
            ));
        }
        Ok(())
    }

    /// Whether `1,500` without quotes has become two cells, and has spilled into the notes or
    /// pushed an empty cell over the edge.
    fn has_split_price(&self) -> bool {
        let table = self.table;
        let is_text = table.separator == b',' && table.sheet.is_none();
        let Some(at) = table.position(Column::Price).filter(|_| is_text) else { return false };
        let is_long = self.spans.len() > table.roles.len();
        if !is_long && table.roles.get(at + 1) != Some(&Role::Ignored) {
            return false;
        }
        let rest = self.cell(at + 1);
        matches!(rest.bytes().take_while(u8::is_ascii_digit).count(), 2 | 3)
            && typed::is_number(rest)
            && self.cell(at).ends_with(|it: char| it.is_ascii_digit())
            && !self.cell(at).contains(['.', ','])
            && (is_long || meaning(&table.headings[at + 1]).0 == Role::Ignored)
    }
}

const SPLIT_PRICE: &str = "The price seems to go on in the next cell; put it in quotes.";
