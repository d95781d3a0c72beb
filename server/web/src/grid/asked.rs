//! Reads the range form: which rows, nights and values it asks for, and what its sender has seen.

use std::collections::{HashMap, HashSet};

use holdfast_contract::ari::Refusal;
use holdfast_engine::Night;
use holdfast_engine::ari::LineRefusal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::Weekdays;
use holdfast_engine::limits::{ROOMS_PER_CELL_MAX, STAY_LIMIT_MAX};
use holdfast_engine::money::Amount;
use holdfast_http::query::date;

use super::edit::{Edit, Step, Values};
use super::rows::{Field, Nights, Row, UNSET};
use super::sheet::sellable;
use crate::limits::{CALENDAR_CELLS_CHANGED_MAX, CALENDAR_ROWS_MAX};
use crate::prelude::*;

pub const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/// Whether the calendar's script has sent the form.
pub fn is_scripted(form: &Form) -> bool {
    form.flag("scripted")
}

pub fn nights(v: &Visit, form: &Form, hotel: &Hotel) -> Result<Nights, Problem> {
    let (all, ticked) = (sellable(v, hotel), form.all("/days"));
    let night = |name: &str| {
        let night = date(name, form.text(name))?;
        let detail = v.t("Choose a night from {0} to {1}.");
        let fault = || v.own_fault(name, detail.with(v.date(all.from)).with(v.date(all.to)));
        (all.from..=all.to).contains(&night).then_some(night).ok_or_else(fault)
    };
    let days = DAYS.iter().zip(0..).filter(|(day, _)| ticked.contains(day));
    let days = Weekdays(days.fold(0, |set, (_, bit)| set | 1 << bit));
    let nights = Nights { from: night("/from")?, to: night("/to")?, days };
    if nights.to < nights.from {
        return Err(v.own_fault("/to", v.t("The last night is before the first.")));
    }
    if nights.iter().next().is_none() {
        return Err(v.own_fault("/days", v.t("None of these days is in the range.")));
    }
    Ok(nights)
}

pub fn values(v: &Visit, form: &Form, hotel: &Hotel) -> Result<Values, Problem> {
    let mut values = Values::new();
    for field in Field::ALL {
        let name = field.pointer();
        let given = match field {
            Field::Price => form.amount(name, hotel.draft.currency)?,
            _ => form.number(name)?,
        };
        let Some(value) = given else { continue };
        let range = match field {
            Field::Price if Amount(value).is_price() => value..=value,
            Field::Price => return Err(at_field(Refusal::from(LineRefusal::PriceOutOfRange))),
            Field::Allotment => 0..=ROOMS_PER_CELL_MAX.into(),
            _ if Field::LIMITS.contains(&field) => UNSET..=STAY_LIMIT_MAX.into(),
            _ => 0..=1,
        };
        if !range.contains(&value) {
            return Err(v.own_fault(name, v.t("Enter a number from 0 to {0}.").with(range.end())));
        }
        values.push((field, value));
    }
    if values.is_empty() {
        let detail = v.t("Choose to open or close these nights, or enter another value.");
        return Err(v.own_fault("/closed", detail));
    }
    Ok(values)
}

pub fn at_field(refusal: Refusal) -> Problem {
    Problem::field(&refusal.pointer, &refusal.code, refusal.message)
}

/// Each value goes to those of the chosen rows that have it. Restrictions also go to the rate plans
/// beneath them, and a number of rooms to the room type above them.
pub fn edit(
    v: &Visit,
    form: &Form,
    rows: &[Row],
    asked: (Nights, &Values),
) -> Result<Edit, Problem> {
    let (nights, values) = asked;
    let keys: HashSet<_> = form.text("rows").split(' ').take(CALENDAR_ROWS_MAX + 1).collect();
    let chosen: Vec<_> = rows.iter().filter(|row| keys.contains(row.key().as_str())).collect();
    if chosen.len() < keys.len() {
        let detail = v.t("One of these rooms or rate plans no longer exists. Open the page again.");
        return Err(v.own_fault("rows", detail));
    }
    let step = |row: &Row| {
        let is_chosen = keys.contains(row.key().as_str());
        let takes = |(field, _): &&(Field, i64)| match field {
            _ if !row.fields().contains(field) => false,
            Field::Price => is_chosen && !row.is_derived(),
            Field::Allotment => chosen.iter().any(|below| row.covers(below)),
            _ if field.is_restriction() => chosen.iter().any(|above| above.covers(row)),
            _ => is_chosen,
        };
        Step { row: row.clone(), nights, values: values.iter().filter(takes).copied().collect() }
    };
    let steps: Vec<_> = rows.iter().map(step).filter(|step| !step.values.is_empty()).collect();
    let is_unused = |(field, _): &&(Field, i64)| steps.iter().all(|it| it.value(*field).is_none());
    if let Some((field, _)) = values.iter().find(is_unused) {
        let detail = match field {
            Field::Allotment => v.t("Choose a room type above, or one of its rate plans."),
            Field::Price if chosen.iter().any(|row| row.is_derived()) => {
                v.t("This price follows another rate plan. Change the price of that one.")
            }
            _ if values.iter().any(|it| it.0 == Field::Allotment) => {
                v.t("Choose a rate plan above. Its room type then gets the number of rooms.")
            }
            _ => v.t("This value belongs to a rate plan. Choose one above."),
        };
        return Err(v.own_fault(field.pointer(), detail));
    }
    if steps.len() * usize::from(nights.to.0 - nights.from.0 + 1) > CALENDAR_CELLS_CHANGED_MAX {
        return Err(
            v.own_fault("/to", v.t("That is too much for one change. Choose fewer nights."))
        );
    }
    Ok(Edit(steps))
}

/// The checksums of rows over some nights, as the sender's page had them.
pub struct Seen<'f> {
    nights: Nights,
    marks: HashMap<&'f str, &'f str>,
}

impl<'f> Seen<'f> {
    pub fn of(form: &'f Form) -> Option<Self> {
        let mut parts = form.text("seen").split(' ');
        let (from, to) = (Night(parts.next()?.parse().ok()?), Night(parts.next()?.parse().ok()?));
        let nights = Nights { from, to, days: Weekdays(parts.next()?.parse().ok()?) };
        Some(Self { nights, marks: parts.filter_map(|pair| pair.split_once(':')).collect() })
    }

    /// Whether the row of a step has other values now. What was not shown cannot conflict.
    pub fn is_stale(&self, v: &Visit, Step { row, nights, .. }: &Step) -> bool {
        let overlaps = nights.from <= self.nights.to && self.nights.from <= nights.to;
        let seen = self.marks.get(row.key().as_str()).filter(|_| overlaps);
        seen.is_some_and(|seen| *seen != row.mark(v.state.reader(), self.nights).to_string())
    }
}
