//! The part of a run that writes all rows of a file or none (ADR 0072).
//!
//! A trial reads the whole file like a dry run, and stages its lines in the registry. One
//! transaction then writes them, unless the engine rejects one. **Invariant:** until the lines are
//! written, the stored job has counted none, and whoever claims it begins again.

use bincode::{Decode, Encode};
use holdfast_api_types::ari::Counts;
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::import::Failure;
use holdfast_api_types::limits::{
    ALL_OR_NONE_DATED_WEIGHT, ALL_OR_NONE_NIGHTS_MAX, ALL_OR_NONE_ROWS_MAX,
};
use holdfast_engine::Outcome;
use holdfast_engine::ari::{Change, Line, LineOutcome, Rules};
use holdfast_engine::command::{AllotStaged, Along, LineCounts};
use holdfast_engine::ids::{HotelIx, ImportId};
use tokio::sync::Mutex;

use super::{Run, check_not_suspended};
use crate::imports::job::{Job, Page, Unsettled};
use crate::registry::{Row, Table, Transaction};
use crate::{App, Error};

/// The lines of one step. They are numbered from 0 without a gap, like pages.
#[derive(Encode, Decode)]
struct Staged(Vec<Line>);

/// The engine fills it when it writes the staged lines.
#[derive(Encode, Decode)]
struct Written(Option<LineCounts>);

impl Row for Staged {
    type Id = u128;
    const TABLE: Table = Table::ImportLines;
}

impl Row for Written {
    type Id = ImportId;
    const TABLE: Table = Table::ImportsWritten;
}

/// What a run knows of the rows that it has tried out.
#[derive(Default)]
pub struct Trial {
    /// None in a dry run.
    steps_staged: usize,
    /// The rows of the staged lines.
    rows: Vec<Unsettled>,
    size: Size,
}

/// The work of writing some lines, during which a node applies nothing else.
#[derive(Default)]
struct Size {
    rows: u64,
    nights: u64,
}

impl Size {
    /// `nights` is the sum over all calendars that the line writes.
    fn add(&mut self, line: &Line, nights: u32) {
        let calendars = nights / u32::from(line.span()).max(1);
        // Such a line copies the dated rules of all nights of its plan.
        let is_dated = Change { clear: Rules::default(), ..line.change }.needs_overlay();
        self.rows += u64::from(calendars) + if is_dated { ALL_OR_NONE_DATED_WEIGHT } else { 0 };
        self.nights += u64::from(nights);
    }

    fn is_too_large(&self) -> bool {
        self.rows > ALL_OR_NONE_ROWS_MAX || self.nights > ALL_OR_NONE_NIGHTS_MAX
    }
}

impl Trial {
    /// `None` for an ordinary job, and for one that has written its lines.
    pub fn of(job: &Job, app: &App) -> Result<Option<Self>, Error> {
        let has_written = job.progress.counts.0.lines > 0;
        Ok((job.is_all_or_none(app)? && !has_written).then(Self::default))
    }
}

/// Removes all that a job has staged.
pub fn remove_staged(transaction: &mut Transaction<'_>, app: &App, job: u128) {
    if app.has_row::<Written>(ImportId(job)) {
        remove_lines(transaction, app, job);
        transaction.remove::<Written>(ImportId(job));
    }
}

fn remove_lines(transaction: &mut Transaction<'_>, app: &App, job: u128) {
    let ids = (0..).map(|step| Page::id(job, step));
    for id in ids.take_while(|id| app.has_row::<Staged>(*id)) {
        transaction.remove::<Staged>(id);
    }
}

impl Run<'_> {
    /// Returns why the job fails, if it does. An error only interrupts it.
    pub(super) async fn write_file(&mut self, turn: &Mutex<()>) -> Result<Option<Failure>, Error> {
        if self.written()?.is_some() {
            return Ok(None);
        }
        let failure = Box::pin(self.send_all(turn)).await?;
        if failure.is_some() || self.trial.is_none() {
            return Ok(failure);
        }
        if self.job.progress.counts.0.rejected > 0 {
            return Ok(Some(ImportError::RowsRejected.into()));
        }
        Box::pin(self.write_staged(turn)).await
    }

    /// Counts lines as the copy of the hotel takes them, and stages them while none is rejected.
    /// Returns false if the file is too large.
    pub(super) async fn try_and_stage(
        &mut self,
        hotel: HotelIx,
        mut lines: Vec<Line>,
        is_next_chunk: bool,
        turn: &Mutex<()>,
    ) -> Result<bool, Error> {
        self.try_out(hotel, lines.clone()).await?;
        let app = &self.imports.app;
        let trial = self.trial.as_mut().ok_or(Error::Internal)?;
        for (line, outcome) in lines.iter().zip(&self.results.outcomes) {
            if !matches!(outcome, LineOutcome::Rejected(_)) {
                trial.size.add(line, app.reader().nights_written(line));
            }
        }
        let rows = self.job.progress.unsettled.clone();
        self.results.settle(&mut self.job.progress);
        if trial.size.is_too_large() {
            return Ok(false);
        }
        if !self.job.dry_run && self.job.progress.counts.0.rejected == 0 {
            trial.rows.extend(rows);
        } else {
            lines.clear();
        }
        if lines.is_empty() && !is_next_chunk {
            return Ok(true);
        }
        let id = self.job.file.id;
        let step = trial.steps_staged;
        trial.steps_staged += usize::from(!lines.is_empty());
        let staged = Staged(lines);
        let counts = std::mem::take(&mut self.job.progress.counts);
        self.job.step += 1;
        let _turn = turn.lock().await;
        let stored = app.transact(|transaction| {
            if !staged.0.is_empty() {
                transaction.put(ImportId(id), &Written(None));
                transaction.put(Page::id(id, step), &staged);
            }
            self.put_job(transaction)
        });
        stored.await?;
        self.job.progress.counts = counts;
        Ok(true)
    }

    /// Writes the staged lines and removes them, in one transaction. A dry run has none.
    async fn write_staged(&mut self, turn: &Mutex<()>) -> Result<Option<Failure>, Error> {
        if self.trial.as_ref().is_none_or(|trial| trial.steps_staged == 0) {
            return Ok(None);
        }
        let hotel = match self.hotel() {
            Ok(hotel) => hotel,
            Err(error) => return Ok(Some(error.into())),
        };
        let trial = self.trial.as_mut().ok_or(Error::Internal)?;
        let id = self.job.file.id;
        let rows = std::mem::take(&mut trial.rows);
        let write = AllotStaged {
            principal: self.job.principal,
            partner: self.job.partner,
            hotel,
            parts: (0..trial.steps_staged).map(|step| Staged::key(Page::id(id, step))).collect(),
            counts: Written::key(ImportId(id)),
        };
        let app = &self.imports.app;
        self.job.step += 1;
        let _turn = turn.lock().await;
        let written = app.attempt(None, |transaction| {
            check_not_suspended(transaction, &self.job)?;
            transaction.along(Along::AllotStaged(Box::new(write.clone())));
            remove_lines(transaction, app, id);
            self.put_job(transaction)
        });
        let Outcome::Allotted(outcomes) = written.await?.1.made else { return Ok(None) };
        // The hotel has changed since the trial. The transaction wrote nothing, not even the job.
        self.job.step -= 1;
        self.job.progress.counts.0 = Counts::default();
        self.job.progress.unsettled = rows;
        self.results.outcomes = outcomes.to_vec();
        Ok(Some(ImportError::RowsRejected.into()))
    }

    fn written(&self) -> Result<Option<LineCounts>, Error> {
        Ok(self
            .imports
            .app
            .row::<Written>(ImportId(self.job.file.id))?
            .and_then(|written| written.0))
    }

    /// Turns the counts of a trial into those of what was written, and returns the job's failure.
    pub(super) fn count_written(
        &mut self,
        failure: Option<Failure>,
    ) -> Result<Option<Failure>, Error> {
        let written = self.written()?;
        let counts = &mut self.job.progress.counts.0;
        if let Some(written) = written {
            counts.applied = written.applied;
            counts.unchanged = written.unchanged;
            counts.superseded = written.superseded;
            return Ok(None);
        }
        if self.trial.is_some() && failure.is_some() {
            *counts =
                Counts { lines: counts.lines, rejected: counts.rejected, ..Counts::default() };
            self.copy = None;
        }
        Ok(failure)
    }
}

#[cfg(test)]
mod tests {
    use holdfast_engine::ari::{OnConflict, Target};
    use holdfast_engine::ids::RoomTypeIx;
    use holdfast_engine::{Night, Weekdays};

    use super::*;

    #[test]
    fn a_file_is_too_large_one_row_past_either_limit() {
        let dated = Change { min_advance: Some(Some(1)), ..Change::default() };
        for (change, span, calendars, most) in [
            (Change::default(), 1, 1, ALL_OR_NONE_ROWS_MAX),
            (Change::default(), 1, 3, ALL_OR_NONE_ROWS_MAX / 3),
            (dated, 1, 1, ALL_OR_NONE_ROWS_MAX / (1 + ALL_OR_NONE_DATED_WEIGHT)),
            (Change::default(), 500, 1, ALL_OR_NONE_NIGHTS_MAX / 500),
        ] {
            let line = Line {
                seq: 0,
                target: Target::RoomType(RoomTypeIx(0)),
                rate_plan: None,
                from: Night(1),
                to: Night(span),
                days: Weekdays::ALL,
                change,
                on_conflict: OnConflict::Accept,
            };
            let nights = u32::from(span * calendars);
            let mut size = Size::default();
            (0..most).for_each(|_| size.add(&line, nights));
            assert!(!size.is_too_large());
            size.add(&line, nights);
            assert!(size.is_too_large());
        }
    }
}
