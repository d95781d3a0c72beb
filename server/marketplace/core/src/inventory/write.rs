//! Writes an edit of the calendar over exactly the values that its checks have read.
//!
//! **Invariant:** from rules 2 on, the log decides that, so a write through any node is noticed
//! (`docs/adr/0065-calendar-edits-carry-their-precondition.md`).

use holdfast_api_types::error::Error;
use holdfast_api_types::error::calendar::CalendarError;
use holdfast_api_types::error::refused::Decided;
use holdfast_engine::Feature;
use holdfast_engine::Outcome;
use holdfast_engine::ari::{Line, LineOutcome, LineRefusal};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::command::Along;
use holdfast_engine::dry_run::DryRun;
use tokio::sync::Mutex;

use super::lines::{Source, line_outcomes, submit};
use crate::app::{Done, OnBehalfOf};

/// Before rules 2, a node checks and writes one edit at a time.
static TURN: Mutex<()> = Mutex::const_new(());

impl OnBehalfOf<'_> {
    /// Runs `check` and writes the lines, and does both again if their nights change in between.
    /// Returns the result of the last check, and whether the lines changed anything.
    pub async fn write_checked<T>(
        self,
        hotel: &Hotel,
        lines: Vec<Line>,
        check: impl Fn() -> Result<T, Error>,
    ) -> Result<(T, Done<bool>), Error> {
        let app = self.app;
        let source = Source::unnumbered(hotel.partner, self.acting());
        let (checked, outcomes) = if app.reader().has(Feature::ConditionalEdits) {
            let attempt = app.attempt(None, |transaction| {
                // Before the check, so that a change during it counts as a conflict.
                let checksum = app.reader().ari_checksum(&lines);
                let allot = source.allot(lines.clone());
                transaction.along(Along::AllotIfUnchanged { allot, checksum });
                transaction.by(self.acting(), self.principal.user);
                check()
            });
            let (checked, applied) = attempt.await?;
            (checked, line_outcomes(applied)?)
        } else {
            let _turn = TURN.lock().await;
            app.confirmed().await?;
            let checked = check()?;
            (checked, submit(app, &source, lines).await?)
        };
        let is_changed = outcomes.made.contains(&LineOutcome::Applied);
        match first_refusal(&outcomes.made) {
            None => Ok((checked, outcomes.with(is_changed))),
            Some(_) if is_changed => {
                let decided = Decided { index: outcomes.index, replayed: outcomes.replayed };
                Err(CalendarError::PartlySaved(decided).into())
            }
            Some(refusal) => Err(CalendarError::Refused(refusal).into()),
        }
    }

    /// The first refusal of the lines on a copy of the hotel. The engine itself would skip a refused
    /// line and write the others.
    pub(super) fn refusal_on_copy(
        self,
        hotel: &Hotel,
        lines: Vec<Line>,
    ) -> Result<Option<LineRefusal>, Error> {
        let allot = Source::unnumbered(hotel.partner, self.acting()).allot(lines);
        let copy = DryRun::of(self.app.reader(), hotel.ix, self.app.now_ms());
        match copy.map(|mut copy| copy.apply(allot)) {
            Some(Outcome::Allotted(outcomes)) => Ok(first_refusal(&outcomes)),
            _ => Err(Error::Internal),
        }
    }
}

pub fn first_refusal(outcomes: &[LineOutcome]) -> Option<LineRefusal> {
    outcomes.iter().find_map(|outcome| match outcome {
        LineOutcome::Rejected(refusal) => Some(*refusal),
        _ => None,
    })
}
