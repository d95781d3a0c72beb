//! Where a value of a row writes: its [`Scope`], from the row, its heading and the titles.

use std::sync::Arc;

use super::headings::shortened;
use super::label::Label;
use super::row::located;
use super::scope::{Party, Scope, narrow};
use super::values::{self, date_range, is_placeholder};
use super::{Column, Doubt, Reading, Role, Row};
use crate::ari::format::hotels::is_id;
use crate::ari::{Day, Line, Refusal};
use crate::{message, typed};

/// Which of the lines of a row is read.
#[derive(Debug, Clone, Copy, Default)]
pub struct Part {
    /// The position of its value, in a grid.
    pub cell: Option<usize>,
    /// A season may have several.
    period: usize,
    /// These two are known once it was read.
    periods: usize,
    pub party: Party,
}

impl Reading {
    /// The label of a cell that has a scope and nothing else.
    pub(super) fn scope_in(&mut self, text: &str, has_room_type: bool) -> Option<Arc<Label>> {
        let is_scope =
            |it: &Arc<Label>| it.is_understood() && !it.scope.is_empty() && it.currency.is_none();
        Some(self.label(text, has_room_type)).filter(is_scope)
    }
}

impl<'a> Row<'a> {
    pub fn first_part(&self) -> Part {
        let is_grid = self.table.is_grid() && self.fault.is_none();
        Part { cell: is_grid.then(|| self.next_cell(0)).flatten(), ..Part::default() }
    }

    pub fn part_after(&self, part: Part) -> Option<Part> {
        if part.period + 1 < part.periods {
            return Some(Part { period: part.period + 1, ..part });
        }
        Some(Part { cell: Some(self.next_cell(part.cell? + 1)?), ..Part::default() })
    }

    /// Reads where a row writes, and how.
    pub fn read_place(
        &self,
        part: &mut Part,
        reading: &mut Reading,
        line: &mut Line<'a>,
    ) -> Result<(), Refusal> {
        let table = self.table;
        if let Some(fault) = self.fault {
            return Err(fault.clone());
        }
        let mut scope = Scope::default();
        // In a column of plans, some rows of a grid have a kind instead.
        let is_place = |at: &&usize| {
            !table.roles[**at].is_value() && self.kind.is_none_or(|kind| kind.at != **at)
        };
        for &at in table.fields.iter().filter(is_place) {
            let role = table.roles[at];
            let is_ticked = matches!(role, Role::Weekday(_)) && self.is_tick(at);
            let text = if is_ticked { "yes" } else { self.cell(at) };
            let label = if table.is_of_program { Ok(None) } else { self.label_in(at, reading) };
            match label.map_err(|it| located(it, role, at))? {
                Some(label) => scope.complete(&label.scope),
                None => set_place(line, role, text, reading).map_err(|it| located(it, role, at))?,
            }
        }
        if let Some(label) = part.cell.and_then(|at| table.labels.get(&at)) {
            if scope.parts().any(|own| own != "days" && label.scope.parts().any(|it| it == own)) {
                return Err(unclear(&table.headings[part.cell.unwrap_or(0)]));
            }
            scope.complete(&label.scope);
        }
        if scope.is_empty() && reading.caption.scope.is_empty() && !line.from.is_empty() {
            return Ok(());
        }
        self.apply_scope(scope, part, reading, line)
    }

    fn apply_scope(
        &self,
        mut scope: Scope,
        part: &mut Part,
        reading: &Reading,
        line: &mut Line<'a>,
    ) -> Result<(), Refusal> {
        let has_own_weekend = scope.is_weekend.is_some();
        let has_own_dates = !scope.periods.is_empty();
        let mut titles = reading.caption.scope.clone();
        titles.rate_plan.take_if(|_| {
            self.table.position(Column::RatePlan).is_some() || line.rate_plan_name.is_some()
        });
        titles.room_type.take_if(|_| {
            line.room_type_name.is_some()
                || line.hotel.is_some() && self.table.position(Column::RoomType).is_some()
        });
        if scope.has_days() || line.days.is_some() {
            (titles.days, titles.is_weekend) = (None, None);
        }
        scope.complete(&titles);
        line.room_type = line.room_type.take().or(scope.room_type.map(Into::into));
        line.rate_plan = line.rate_plan.take().or(scope.rate_plan.map(Into::into));
        narrow(&mut line.days, scope.days.as_deref());
        part.party = scope.party;
        if has_own_dates || line.from.is_empty() {
            part.periods = scope.periods.len();
            let missing = || Refusal::new("field.missing", "/from", "is missing");
            let nights =
                scope.periods.get(part.period).ok_or_else(missing)?.nights(reading.options.dates);
            let [from, to] =
                nights.map_err(|it| located(it, Role::Date, part.cell.unwrap_or(0)))?;
            (line.from, line.to) = (from.to_string().into(), to.to_string().into());
        }
        if has_own_weekend || scope.is_weekend.is_some() && covers_week(line) {
            return Err(Doubt::weekend().refusal);
        }
        Ok(())
    }

    /// The label in a cell that does not simply hold what its column is for.
    pub fn label_in(
        &self,
        at: usize,
        reading: &mut Reading,
    ) -> Result<Option<Arc<Label>>, Refusal> {
        let text = self.cell(at);
        Ok(match self.table.roles[at] {
            _ if text.is_empty() => None,
            Role::Field(column @ (Column::RoomType | Column::RatePlan)) if !is_id(text) => {
                let Some(hotel) = self.hotel(reading) else { return Ok(None) };
                let is_plan = column == Column::RatePlan;
                let is_name =
                    if is_plan { hotel.has_rate_plan(text) } else { hotel.has_room_type(text) };
                if is_name {
                    return Ok(None);
                }
                // `Deluxe Twin` may be a room type that the hotel lacks, but `Deluxe (Twin)` is not.
                let is_apart = |it: &Scope| {
                    it.room_type.is_none()
                        || it.parts().count() > 1 && text.contains(['(', '-', '–', ',', '/', ':'])
                };
                reading.scope_in(text, is_plan).filter(|it| {
                    is_apart(&it.scope) && (it.name.is_empty() || !it.scope.periods.is_empty())
                })
            }
            Role::Date if !typed::is_date(date_range(text)[0]) && !typed::is_number(text) => {
                let label = reading.label(text, true);
                if label.lacks_dates() {
                    let detail = message!(
                        "The nights of `{text}` are unknown. Write their dates with the year, in its cell or in a line above the table.",
                        text = shortened(text)
                    );
                    return Err(Refusal::new("date.invalid", "", detail));
                }
                if !label.scope.is_empty() && label.has_unknown_words {
                    let detail = message!(
                        "A part of `{text}` was not understood. Leave only the dates or the days in its cell.",
                        text = shortened(text)
                    );
                    return Err(Refusal::new("date.invalid", "", detail));
                }
                Some(label).filter(|it| !it.scope.is_empty() && it.is_understood())
            }
            Role::Field(Column::Days) if typed::weekdays(text).is_none() => {
                reading.scope_in(text, true)
            }
            Role::Kind => reading.scope_in(text, true),
            Role::Adults => {
                let counted = reading
                    .scope_in(&format!("{text} adults"), true)
                    .or_else(|| reading.scope_in(text, true));
                Some(counted.ok_or_else(|| unclear(text))?)
            }
            Role::Label => {
                let label = reading.label(text, self.table.has_part("room_type"));
                if label.is_qualified() || label.lacks_year || self.is_foreign(&label, reading) {
                    return Err(unclear(text));
                }
                Some(label)
            }
            _ => None,
        })
    }

    fn is_foreign(&self, label: &Label, reading: &mut Reading) -> bool {
        label.currency.is_some_and(|it| self.currency(reading).is_ok_and(|own| own != it))
    }

    /// What a remark says beyond the line that was read.
    pub fn doubt_in(
        &self,
        at: usize,
        line: &Line<'_>,
        part: Part,
        reading: &mut Reading,
    ) -> Option<Doubt> {
        let text = Some(self.cell(at)).filter(|it| !it.is_empty() && it.parse::<u32>().is_err())?;
        let label = reading.label(text, true);
        let scope = &label.scope;
        let (from, to, days) = line.nights().ok()?;
        let mut week = from.until(to.plus(1)).take(7).filter(|night| days.contains(*night));
        let has_other_days = scope
            .days
            .as_deref()
            .is_some_and(|only| week.any(|it| Day::set_of(only).contains(it) == label.is_negated));
        let has_other_party = scope.party != part.party && !scope.party.is_usual();
        let hotel = self.hotel(reading);
        let is_other_plan = |plan: &str| {
            line.rate_plan.is_none() && hotel.is_some_and(|it| it.has_among_other_rate_plans(plan))
        };
        let narrows = has_other_days
            || scope.is_weekend.is_some() && covers_week(line)
            || label.is_understood()
                && (has_other_party || scope.rate_plan.as_deref().is_some_and(is_other_plan));
        let is_other_price = (label.has_unit
            || label.is_extra && !label.has_unknown_words && !label.has_season
            || self.is_foreign(&label, reading))
            && !label.has_amount;
        let text = shortened(text);
        if narrows && !label.is_stamp || is_other_price && self.table.unit.is_some() {
            if self.table.has_free_notes(reading) {
                return Some(Doubt::unused(&text));
            }
            let name = self.table.label(at);
            let detail = message!(
                "`{text}` in the column `{name}` may change what its row means. Choose what to do with that column.",
                text,
                name
            );
            let can_apply =
                narrows && !is_other_price && !label.is_qualified() && !label.has_amount;
            return Some(Doubt::question(
                &name,
                if can_apply { Doubt::APPLY_OR_IGNORE } else { Doubt::IGNORE },
                detail,
            ));
        }
        let is_own_season = scope
            .periods
            .iter()
            .any(|it| it.nights(None).is_ok_and(|[first, last]| first <= from && to <= last));
        let has_facts = label.has_amount && (!typed::is_number(&text) || typed::is_signed(&text))
            || has_other_party
            || label.is_extra && (!label.has_season || covers_week(line))
            || label.lacks_year
            || !scope.periods.is_empty() && (!is_own_season || label.is_negated);
        (has_facts && !label.is_stamp).then(|| Doubt::unused(&text))
    }

    /// A cross below a weekday is a tick, unless the row says yes in another way.
    fn is_tick(&self, at: usize) -> bool {
        let says_yes = |at: &usize| {
            matches!(self.table.roles[*at], Role::Weekday(_))
                && typed::flag(self.cell(*at)) == Some(true)
        };
        self.cell(at).eq_ignore_ascii_case("x") && !self.table.fields.iter().any(says_yes)
    }
}

/// Six nights are neither all of a weekend, nor all between two.
fn covers_week(line: &Line<'_>) -> bool {
    line.days.is_none() && line.nights().is_ok_and(|(from, to, _)| to >= from.plus(5))
}

fn unclear(text: &str) -> Refusal {
    let detail = message!("`{text}` cannot be applied to this row.", text = shortened(text));
    Refusal::new("field.invalid", "", detail)
}

fn set_place<'a>(
    line: &mut Line<'a>,
    role: Role,
    text: &'a str,
    reading: &Reading,
) -> Result<(), Refusal> {
    let order = reading.options.dates;
    match role {
        _ if text.is_empty() && role.is_date() => {
            return Err(Refusal::new("field.missing", "", "is missing"));
        }
        _ if text.is_empty() => {}
        Role::Field(Column::Seq) => {
            line.seq = Some(values::whole(text, reading.options.decimal)?.max(0).cast_unsigned());
        }
        Role::Field(Column::HotelName) => line.hotel_name = Some(text.into()),
        Role::Field(Column::RoomTypeName) => line.room_type_name = Some(text.into()),
        Role::Field(Column::RatePlanName) => line.rate_plan_name = Some(text.into()),
        Role::Field(Column::Hotel) => line.hotel = Some(text.into()),
        Role::Field(Column::RoomType) => line.room_type = Some(text.into()),
        Role::Field(Column::RatePlan) => line.rate_plan = Some(text.into()),
        Role::Field(Column::From) => line.from = values::date(text, order)?,
        Role::Field(Column::To) => line.to = values::date(text, order)?,
        Role::Date => {
            let [from, to] = date_range(text);
            line.from = values::date(from, order)?;
            line.to = values::date(to, order)?;
        }
        Role::Field(Column::Days) => {
            // The words of JSON explain what is wrong.
            let days = typed::weekdays(text).map_or_else(|| values::words(text), Ok)?;
            line.days.get_or_insert_default().extend(days);
        }
        Role::Weekday(day) => {
            let applies = !is_placeholder(text) && values::flag(text)?;
            line.days.get_or_insert_default().extend(applies.then_some(day));
        }
        Role::Field(Column::AsOfVersion) => line.as_of_version = Some(text.into()),
        Role::Field(Column::OnConflict) => line.on_conflict = Some(values::word(text)?),
        _ => {}
    }
    Ok(())
}
