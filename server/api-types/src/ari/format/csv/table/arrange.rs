//! Settles the columns whose meaning depends on the others.

use std::sync::Arc;

use super::Table;
use crate::ari::format::csv::caption::is_total;
use crate::ari::format::csv::doubt::{NUMBERS, WEEKEND};
use crate::ari::format::csv::headings::{is_status, key, meaning};
use crate::ari::format::csv::label::Label;
use crate::ari::format::csv::{Column, Reading, Role};
use crate::typed::{self, Period};

const ROOM_TYPE: Role = Role::Field(Column::RoomType);
const RATE_PLAN: Role = Role::Field(Column::RatePlan);

/// Headings of the dates in a table that has no others, the likeliest first.
const PERIODS: &str = "period|periods|stayperiod|travelperiod|validity|month|months|ช่วงเวลา|ระยะเวลา|เดือน|day|วัน|season|seasons|ฤดูกาล";

/// Parts of the heading of the room types, left of a grid.
const LODGINGS: &str = "room|apartment|villa|bungalow|cottage|chalet|ห้อง|บ้านพัก";

impl Table {
    pub(super) fn arrange(&mut self, reading: &mut Reading) {
        let from = Role::Field(Column::From);
        if !self.has(from) && self.has(Role::Field(Column::To)) {
            self.replace(
                |role, it| role == Role::Date || ["day", "วัน"].contains(&key(it).as_str()),
                from,
            );
        }
        self.find_cells(reading);
        if !self.has_part("date") {
            let is_dated = !reading.caption.scope.periods.is_empty();
            let is_open = |at: &usize| {
                reading.said(&self.label(*at)).is_none()
                    && !(is_dated && self.roles[*at] == Role::Field(Column::Days))
            };
            let named = |word| {
                (0..self.roles.len()).filter(is_open).find(|at| key(&self.headings[*at]) == word)
            };
            if let Some(at) = PERIODS.split('|').find_map(named) {
                self.roles[at] = Role::Date;
            }
        }
        if self.labels.is_empty() {
            self.replace(|role, _| matches!(role, Role::Kind | Role::Cell), Role::Unknown);
            self.find_status();
        } else {
            self.name_margin(reading);
            self.replace(|role, heading| role != Role::Cell && is_total(heading), Role::Ignored);
            let chosen = reading.answer(NUMBERS, Role::NUMBERS);
            self.chosen_kind = self.chosen_kind.or(chosen);
        }
        self.pair_ids_with_names();
        let is_remark = |at: &usize| {
            matches!(self.roles[*at], Role::Ignored | Role::Unknown)
                && reading.said(&self.label(*at)).is_none()
        };
        self.remarks = (0..self.roles.len()).filter(is_remark).collect();
    }

    /// Finds the columns whose headings say what their values are for.
    fn find_cells(&mut self, reading: &mut Reading) {
        let has_room_type = self.has_part("room_type");
        let has_both_dates = self.has(Role::Field(Column::From));
        let has_price = self.has(Role::PRICE);
        let has_values = self.roles.iter().any(|role| role.is_value());
        let mut of_days = Vec::new();
        for at in 0..self.roles.len() {
            let heading = &self.headings[at];
            let role = self.roles[at];
            let chosen = reading.chosen(&self.label(at)).filter(|it| it.is_value());
            let is_days = matches!(role, Role::Weekday(_) | Role::Field(Column::Days));
            if heading.is_empty()
                || !(is_days || chosen.is_some() || matches!(role, Role::Unknown | Role::Cell))
            {
                continue;
            }
            let is_party = has_room_type
                || reading.caption.scope.room_type.is_some()
                || self.has_across("adults") && !self.has_across("room_type");
            let label = label_of(heading, is_party, reading);
            let scope = &label.scope;
            let has_periods = !scope.periods.is_empty();
            // A row and a column that name the same part contradict each other.
            let is_twice =
                has_room_type && scope.room_type.is_some() || has_both_dates && has_periods;
            if scope.is_empty() || is_twice || chosen.is_some() && !has_periods {
                continue;
            }
            // Beside a price, `Single` or `Breakfast` may be a supplement.
            let is_clear = label.is_understood()
                && (!has_price || has_periods || scope.has_days() || label.topic().is_some());
            if is_days && key(heading) != key(WEEKEND) {
                of_days.push((at, label));
            } else if is_clear || role == Role::Cell || chosen.is_some() {
                self.chosen_kind = self.chosen_kind.or(chosen);
                self.roles[at] = Role::Cell;
                self.labels.insert(at, label);
            } else if !has_values {
                self.labels.insert(at, label);
            }
        }
        // Beside other values, a column `Fri` has ticks and a column `Weekday` has days.
        let has_days = self.has_across("days");
        let is_alone = !has_values && self.labels.is_empty();
        for (at, label) in of_days {
            if has_days || is_alone && matches!(self.roles[at], Role::Weekday(_)) {
                self.roles[at] = Role::Cell;
                self.labels.insert(at, label);
            }
        }
        if let Some(at) = self.roles.iter().position(|it| *it == Role::PRICE)
            && self.has(Role::Cell)
            && !self.has_across("date")
        {
            self.roles[at] = Role::Cell;
            self.labels
                .insert(at, Arc::new(Label { topics: vec![Role::PRICE], ..Label::default() }));
        }
    }

    /// The labels left of a grid often have no heading, or one that is about the grid's headings.
    fn name_margin(&mut self, reading: &mut Reading) {
        let end = self.labels.keys().next().copied().unwrap_or(0);
        if self.has_part("date") && !self.has_across("date") {
            return;
        }
        // Before a heading, columns without one are only a margin.
        let start = self.headings[..end].iter().position(|it| !it.is_empty()).unwrap_or(0);
        for at in start..end {
            let role = self.roles[at];
            let is_blank = self.headings[at].is_empty() && role == Role::Unknown;
            let is_about_dates = role == Role::Date
                || role.field().is_none()
                    && PERIODS.split('|').any(|it| it == key(&self.headings[at]))
                    && reading.said(&self.label(at)).is_none();
            let is_about_rooms = role == Role::Unknown
                && self.labels.len() > 1
                && LODGINGS.split('|').any(|it| key(&self.headings[at]).contains(it))
                && reading.label(&self.headings[at], true).is_plain();
            let is_corner = is_about_dates
                || is_about_rooms
                || matches!(role, Role::Kind | Role::Field(Column::Allotment));
            if (is_blank || is_corner) && !self.has_part("room_type") {
                self.roles[at] = ROOM_TYPE;
            } else if is_blank || role == Role::Date {
                let free = [RATE_PLAN, Role::Kind].into_iter().find(|role| !self.has(*role));
                self.roles[at] = free.unwrap_or(Role::Unknown);
            }
        }
        let lacks_dates = !self.has_part("date") && reading.caption.scope.periods.is_empty();
        if let Some(at) = (start..end).rfind(|at| self.headings[*at].is_empty())
            && lacks_dates
            && (self.roles[at] != ROOM_TYPE || reading.caption.scope.room_type.is_some())
        {
            self.roles[at] = Role::Date;
        }
    }

    fn replace(&mut self, is_old: impl Fn(Role, &str) -> bool, new: Role) {
        for (role, heading) in self.roles.iter_mut().zip(&self.headings) {
            if is_old(*role, heading) {
                *role = new;
            }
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
}

/// A line of a heading may name its field, as `Min Nights` does below a season.
fn label_of(heading: &str, has_room_type: bool, reading: &mut Reading) -> Arc<Label> {
    let mut label = Label::default();
    if typed::is_date(heading) {
        label.scope.periods.extend(Period::parse(&typed::plain(heading)));
        return Arc::new(label);
    }
    let is_field = |line: &&str| meaning(line).0.is_value() && meaning(line).0 != Role::PRICE;
    let Some(field) = heading.lines().find(is_field) else {
        return reading.label(heading, has_room_type);
    };
    label.clone_from(&reading.label(&heading.replace(field, ""), has_room_type));
    label.topics = vec![meaning(field).0];
    Arc::new(label)
}
