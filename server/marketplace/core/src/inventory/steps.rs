//! A change of the calendar as steps, its inverse, and its form as text.
//!
//! **Invariant:** an edit followed by its inverse leaves every value as it was. Before
//! [`Feature::CalendarHistory`] a price cannot be removed, so a night that had none is closed instead.

use std::collections::HashMap;

use holdfast_api_types::calendar::edit::{Field, Nights, UNSET, Values};
use holdfast_api_types::calendar::rows::{Row, Stored, mix};
use holdfast_api_types::error::calendar::CalendarError;
use holdfast_engine::ari::{Change, Line, LineRefusal, OnConflict, Rules};
use holdfast_engine::catalogue::Adjustment;
use holdfast_engine::civil::Weekdays;
use holdfast_engine::limits::ARI_LINES_MAX;
use holdfast_engine::money::Amount;
use holdfast_engine::{Feature, Night, Reader};

/// The same values for some nights of one row.
#[derive(Debug, Clone)]
pub struct Step {
    pub row: Row,
    pub nights: Nights,
    pub values: Values,
}

#[derive(Debug, Clone, Default)]
pub struct Edit(pub Vec<Step>);

impl Step {
    pub fn value(&self, field: Field) -> Option<i64> {
        self.values.iter().find(|(of, _)| *of == field).map(|(_, value)| *value)
    }

    /// What puts a night back after this step; `None` if the step leaves it as it is.
    fn former(&self, stored: Stored, reader: &Reader) -> Option<Values> {
        let mut former: Values = self.values.iter().map(|it| (it.0, stored.get(it.0))).collect();
        if former == self.values {
            return None;
        }
        if former.contains(&(Field::Price, UNSET)) && !reader.has(Feature::CalendarHistory) {
            former.retain(|(field, _)| *field != Field::Closed);
            former.push((Field::Closed, 1));
        }
        Some(former)
    }

    fn text(&self) -> String {
        let Nights { from, to, days } = self.nights;
        let place = |field| Field::ALL.iter().position(|it| *it == field).unwrap_or_default();
        let values = self.values.iter().map(|(field, value)| format!(".{}_{value}", place(*field)));
        format!("{}.{}.{}.{}{}", self.row.key(), from.0, to.0, days.0, values.collect::<String>())
    }

    fn parse(text: &str, rows: &HashMap<String, &Row>) -> Option<Self> {
        let mut parts = text.split('.');
        let row = Row::clone(rows.get(parts.next()?)?);
        let [from, to] = [parts.next()?, parts.next()?].map(|it| it.parse().ok().map(Night));
        let days = Weekdays(parts.next()?.parse().ok()?);
        let value = |pair: &str| {
            let (place, value) = pair.split_once('_')?;
            Some((*Field::ALL.get(place.parse::<usize>().ok()?)?, value.parse().ok()?))
        };
        let values = parts.map(value).collect::<Option<_>>()?;
        Some(Self { row, nights: Nights { from: from?, to: to?, days }, values })
    }
}

impl Edit {
    /// With a step for each run of equal prices, whose new price is computed from the present one.
    pub fn adjusted(self, by: Option<Adjustment>, reader: &Reader) -> Result<Self, CalendarError> {
        let Some(by) = by else { return Ok(self) };
        let (priced, mut steps): (Vec<_>, _) =
            self.0.into_iter().partition(|step| step.value(Field::Price).is_some());
        for mut step in priced {
            step.values.retain(|(field, _)| *field != Field::Price);
            let stored = step.row.read(reader, step.nights);
            for run in
                stored.chunk_by(|one, next| one.1.get(Field::Price) == next.1.get(Field::Price))
            {
                let nights = Nights { from: run[0].0, to: run[run.len() - 1].0, ..step.nights };
                let mut part = Step { nights, ..step.clone() };
                if let old @ 0.. = run[0].1.get(Field::Price) {
                    let refused = CalendarError::ValueRefused {
                        field: Field::Price,
                        refusal: LineRefusal::PriceOutOfRange,
                    };
                    part.values.push((Field::Price, by.of(Amount(old)).ok_or(refused)?.0));
                }
                steps.extend((!part.values.is_empty()).then_some(part));
            }
        }
        if steps.iter().all(|step| step.value(Field::Price).is_none()) {
            return Err(CalendarError::NoPriceToChange);
        }
        if steps.len() > ARI_LINES_MAX { Err(CalendarError::TooManyCells) } else { Ok(Self(steps)) }
    }

    /// The edit that would take this one back, if this one were applied now.
    pub fn inverse(&self, reader: &Reader) -> Self {
        let mut steps = Vec::new();
        for step in &self.0 {
            let stored = step.row.read(reader, step.nights).into_iter();
            let former: Vec<_> =
                stored.map(|(night, it)| (night, step.former(it, reader))).collect();
            for run in former.chunk_by(|one, next| one.1 == next.1) {
                if let (Some((from, Some(values))), Some((to, _))) = (run.first(), run.last()) {
                    let nights = Nights { from: *from, to: *to, days: step.nights.days };
                    steps.push(Step { row: step.row.clone(), nights, values: values.clone() });
                }
            }
        }
        Self(steps)
    }

    /// A checksum of the cells that it writes, as they will be after `pending`, which must cover
    /// its nights. Derived prices are left out: they are not written, and follow their parents.
    pub fn mark_after(&self, pending: &Self, reader: &Reader) -> u32 {
        let mut mark = 1;
        for Step { row, nights, .. } in &self.0 {
            let pending = pending.0.iter().find(|step| {
                step.row.target() == row.target()
                    && (step.nights.from..=step.nights.to).contains(&nights.from)
            });
            let is_written = |field: &&Field| **field != Field::Price || !row.is_derived();
            for (_, stored) in row.read(reader, *nights) {
                for field in row.fields().iter().filter(is_written) {
                    let value = pending.and_then(|step| step.value(*field));
                    mark = mix(mark, value.unwrap_or(stored.get(*field)));
                }
            }
        }
        mark
    }

    /// The same checksum of the cells as they are now.
    pub fn mark(&self, reader: &Reader) -> u32 {
        self.mark_after(&Self::default(), reader)
    }

    pub fn lines(&self, on_conflict: OnConflict, reader: &Reader) -> Vec<Line> {
        let line = |(step, seq): (&Step, u64)| {
            let mut change = Change::default();
            step.values.iter().for_each(|(field, value)| field.write(*value, &mut change));
            if step.value(Field::Price) == Some(UNSET) && reader.has(Feature::CalendarHistory) {
                change.clear = change.clear.with(Rules::PRICE);
            }
            let (target, rate_plan) = step.row.target();
            let Nights { from, to, days } = step.nights;
            Line { seq, target, rate_plan, from, to, days, change, on_conflict }
        };
        self.0.iter().zip(1..).map(line).collect()
    }

    /// Needs no escapes in a URL.
    pub fn text(&self) -> String {
        self.0.iter().map(Step::text).collect::<Vec<_>>().join("*")
    }

    /// `None` also if one of its rows is gone.
    pub fn parse(text: &str, rows: &[Row]) -> Option<Self> {
        let rows = rows.iter().map(|row| (row.key(), row)).collect();
        text.split('*').map(|step| Step::parse(step, &rows)).collect::<Option<_>>().map(Self)
    }
}
