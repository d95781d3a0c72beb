//! Edits a hotel's calendar: the same values for some nights of some rows.
//!
//! **Invariant:** an edit overwrites nothing that has changed since its sender saw it, and is
//! written despite a warning only with the sender's consent.

use std::sync::Arc;

use holdfast_api_types::ari::format::Selection;
use holdfast_api_types::calendar::edit::{
    CalendarEdit, CalendarEditView, Field, Nights, Precondition, UNSET, Values,
};
use holdfast_api_types::calendar::rows::{Row, Stored};
use holdfast_api_types::error::Error;
use holdfast_api_types::error::calendar::{CalendarError, UnusedValue, Warning};
use holdfast_engine::Reader;
use holdfast_engine::ari::{LineRefusal, OnConflict};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::limits::{ROOMS_PER_CELL_MAX, STAY_LIMIT_MAX};
use holdfast_engine::money::Amount;

use super::read::digest_of;
use super::steps::{Edit, Step};
use super::warnings;
use crate::app::{Done, OnBehalfOf};
use crate::limits::CALENDAR_CELLS_CHANGED_MAX;

impl OnBehalfOf<'_> {
    /// `hotel` must be the caller's own. `were_shown` says whether the request's consent covers
    /// these warnings. It copies the hotel, so run it away from the threads that serve requests.
    pub async fn edit_calendar(
        self,
        hotel: &Arc<Hotel>,
        request: &CalendarEdit,
        were_shown: impl Fn(&[Warning]) -> bool,
    ) -> Result<Done<CalendarEditView>, Error> {
        let reader = self.app.reader();
        check_nights(request.nights, self.app.sellable_nights(hotel))?;
        check_values(&request.values)?;
        let steps =
            || steps_of(request, &Row::all(reader, hotel))?.adjusted(request.adjustment, reader);
        let edit = steps()?;
        let check = || -> Result<Option<String>, Error> {
            if request.adjustment.is_some() && steps()?.text() != edit.text() {
                return Err(Error::VersionMismatch);
            }
            let inverse = edit.inverse(reader);
            // What changes nothing overwrites nothing: this may be a retry.
            if !inverse.0.is_empty() {
                check_precondition(reader, hotel, request, &edit)?;
            }
            if let Some(refusal) =
                self.refusal_on_copy(hotel, edit.lines(OnConflict::Accept, reader))?
            {
                return Err(at_its_field(refusal, &request.values).into());
            }
            let fits = inverse.text().len() <= request.undo_bytes_max;
            let mut warnings = warnings::of(reader, request, &edit, self.app.policy().is_strict);
            warnings.extend((!fits).then_some(Warning::TooLargeToUndo));
            let may_write =
                warnings.is_empty() || (request.accept_warnings && were_shown(&warnings));
            if !may_write {
                return Err(CalendarError::Warned(warnings).into());
            }
            Ok((fits && !inverse.0.is_empty()).then(|| self.undo_token(hotel, &edit, &inverse)))
        };
        // Unless the sender has accepted a shortage, the engine refuses one that arises after the
        // check.
        let on_conflict =
            if request.accept_warnings { OnConflict::Accept } else { OnConflict::Reject };
        let (undo, done) =
            self.write_checked(hotel, edit.lines(on_conflict, reader), check).await?;
        Ok(done.with(CalendarEditView {
            changed: done.made,
            undo: undo.filter(|_| done.made),
            stays_closed: edit.0.iter().any(|step| stays_closed(reader, step)),
        }))
    }
}

fn check_nights(nights: Nights, sellable: Nights) -> Result<(), CalendarError> {
    for (pointer, night) in [("/from", nights.from), ("/to", nights.to)] {
        if !(sellable.from..=sellable.to).contains(&night) {
            return Err(CalendarError::NightOutside { pointer, sellable });
        }
    }
    if nights.to < nights.from {
        return Err(CalendarError::NightsReversed);
    }
    if nights.iter().next().is_none() { Err(CalendarError::NoWeekday) } else { Ok(()) }
}

fn check_values(values: &Values) -> Result<(), CalendarError> {
    for &(field, value) in values {
        let range = match field {
            Field::Price if Amount(value).is_price() => continue,
            Field::Price => {
                let refusal = LineRefusal::PriceOutOfRange;
                return Err(CalendarError::ValueRefused { field, refusal });
            }
            Field::Allotment => 0..=i64::from(ROOMS_PER_CELL_MAX),
            _ if Field::LIMITS.contains(&field) => UNSET..=i64::from(STAY_LIMIT_MAX),
            _ => 0..=1,
        };
        if !range.contains(&value) {
            return Err(CalendarError::OutOfRange { field, range });
        }
    }
    if values.is_empty() { Err(CalendarError::NoValue) } else { Ok(()) }
}

/// Each value goes to those of the chosen rows that have it. Restrictions also go to the rate plans
/// beneath them, and a number of rooms to the room type above them.
fn steps_of(request: &CalendarEdit, rows: &[Row]) -> Result<Edit, CalendarError> {
    let nights = request.nights;
    let values = &request.values;
    let chosen: Vec<_> = rows.iter().filter(|row| request.rows.contains(&row.id())).collect();
    if chosen.len() < request.rows.len() {
        return Err(CalendarError::UnknownRow);
    }
    let step = |row: &Row| {
        let is_chosen = request.rows.contains(&row.id());
        let takes = |(field, _): &&(Field, i64)| match field {
            _ if !row.fields().contains(field) => false,
            Field::Price if row.is_derived() => false,
            Field::Price if request.adjustment.is_some() => {
                chosen.iter().any(|above| above.covers(row))
            }
            Field::Allotment => chosen.iter().any(|below| row.covers(below)),
            _ if field.is_restriction() => chosen.iter().any(|above| above.covers(row)),
            _ => is_chosen,
        };
        Step { row: row.clone(), nights, values: values.iter().filter(takes).copied().collect() }
    };
    let steps: Vec<_> = rows.iter().map(step).filter(|step| !step.values.is_empty()).collect();
    let is_unused = |(field, _): &&(Field, i64)| steps.iter().all(|it| it.value(*field).is_none());
    if let Some(&(field, _)) = values.iter().find(is_unused) {
        let why = match field {
            Field::Allotment => UnusedValue::NeedsRoomType,
            Field::Price if chosen.iter().any(|row| row.is_derived()) => UnusedValue::DerivedPrice,
            _ if values.iter().any(|it| it.0 == Field::Allotment) => {
                UnusedValue::NeedsRatePlanBesideRooms
            }
            _ => UnusedValue::NeedsRatePlan,
        };
        return Err(CalendarError::Unused { field, why });
    }
    if steps.len() * usize::from(nights.to.0 - nights.from.0 + 1) > CALENDAR_CELLS_CHANGED_MAX {
        return Err(CalendarError::TooManyCells);
    }
    Ok(Edit(steps))
}

fn check_precondition(
    reader: &Reader,
    hotel: &Arc<Hotel>,
    request: &CalendarEdit,
    edit: &Edit,
) -> Result<(), Error> {
    let Nights { from, to, .. } = request.nights;
    match &request.precondition {
        Some(Precondition::Digest(expected)) => {
            let hotels = vec![Arc::clone(hotel)];
            let selection =
                Selection { reader: reader.clone(), hotels, room_type: None, from, to, past: None };
            if digest_of(&selection)? == *expected { Ok(()) } else { Err(Error::VersionMismatch) }
        }
        // What was not shown cannot conflict.
        Some(Precondition::Marks { nights, marks }) if from <= nights.to && nights.from <= to => {
            let is_stale = |row: &&Row| {
                let seen = marks.get(&row.key());
                seen.is_some_and(|seen| *seen != row.mark(reader, *nights).to_string())
            };
            let stale = edit.0.iter().map(|step| &step.row).find(is_stale);
            stale.map_or(Ok(()), |row| Err(CalendarError::Stale(row.clone()).into()))
        }
        _ => Ok(()),
    }
}

/// Names the value that a refusal is about, where there is one.
fn at_its_field(refusal: LineRefusal, values: &Values) -> CalendarError {
    let field = match refusal {
        LineRefusal::MaxBelowMin => {
            values.iter().map(|(field, _)| *field).find(|field| Field::LIMITS.contains(field))
        }
        LineRefusal::PriceOutsideBounds => Some(Field::Price),
        LineRefusal::TooLarge => Some(Field::Allotment),
        _ => None,
    };
    match field {
        Some(field) => CalendarError::ValueRefused { field, refusal },
        None => CalendarError::Refused(refusal),
    }
}

/// Whether the step opens nights that a row above it keeps closed.
fn stays_closed(reader: &Reader, step: &Step) -> bool {
    let (Row::Room(room) | Row::Plan(room, _)) = &step.row else { return false };
    let cells = || Row::Room(Arc::clone(room)).read(reader, step.nights);
    step.value(Field::Closed) == Some(0)
        && cells().iter().any(|(_, it)| matches!(it, Stored::Room(cell, _) if cell.closed()))
}
