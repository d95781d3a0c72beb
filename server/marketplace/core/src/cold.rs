//! Answers and ended holds, wherever they are: in memory, or cold (docs/adr/0070-cold-records.md).
//!
//! A cold record is read on the caller's thread: one block of a file, and only for a key or an id
//! that the index has. **Invariant**: a record that cannot be read is an error, never a missing one.

use std::sync::Arc;

use holdfast_api_types::error::{Error, KeyError, Unavailable};
use holdfast_engine::cold::{Met, Name, Row};
use holdfast_engine::command::{Cold, Recall};
use holdfast_engine::hold::Hold;
use holdfast_engine::ids::HoldId;
use holdfast_engine::state::keys::Stored;
use holdfast_engine::{Command, Outcome, Verb};
use holdfast_replication::Submission;

use crate::app::App;

fn try_again() -> Error {
    Error::Unavailable(Unavailable::Busy { retry_after_s: 1 })
}

impl App {
    /// The stored answer of an idempotency key.
    pub fn stored_answer(&self, key: u128) -> Result<Option<Stored>, Error> {
        match self.reader().stored(key) {
            None => Ok(self.cold_row(Name::Key(key))?.and_then(|(_, row)| row.into_answer())),
            stored => Ok(stored),
        }
    }

    /// A hold in its current state, live or ended.
    pub fn find_hold(&self, id: HoldId) -> Result<Option<Hold>, Error> {
        match self.reader().hold(id) {
            None => Ok(self.cold_row(Name::Hold(id))?.and_then(|(_, row)| row.into_hold())),
            hold => Ok(hold),
        }
    }

    fn cold_row(&self, name: Name) -> Result<Option<(u64, Row)>, Error> {
        self.node().cold_row(name).map_err(|error| {
            tracing::error!(
                %error,
                "an old answer or ended hold cannot be read from disk: a guest or partner got 503, \
                 and nothing was done twice. Copy the file from another node or the backup, and \
                 check the disk"
            );
            try_again()
        })
    }

    /// Brings a cold hold back into memory, so that a command can name it. If the log does not take
    /// the recall, that command will say so.
    pub(crate) async fn recall(&self, id: HoldId) -> Result<(), Error> {
        if let Some(recall) = self.submit_recall(id)?
            && let Ok(applied) = recall.await
        {
            self.settle(applied.outcome, applied.index)?;
        }
        Ok(())
    }

    fn submit_recall(&self, id: HoldId) -> Result<Option<Submission>, Error> {
        let Some((block, row)) = self.cold_row(Name::Hold(id))? else { return Ok(None) };
        Ok(row.into_hold().map(|hold| {
            let verb = Verb::Cold(Cold::Recall(Box::new(Recall { block, hold })));
            self.node().submit(Command::plain(verb), None)
        }))
    }

    /// The outcome of a command whose record became cold before the command was applied.
    pub(crate) fn resolve_cold(&self, met: Met) -> Result<Outcome, Error> {
        match met {
            Met::Answer(idempotency) => {
                // It may have been forgotten since. Then the repetition is a new request.
                let stored = self.stored_answer(idempotency.key)?.ok_or_else(try_again)?;
                if !idempotency.repeats(stored.fingerprint) {
                    return Err(KeyError::Reused.into());
                }
                Ok(Outcome::Replayed(Arc::new(stored.outcome)))
            }
            Met::Hold(id) => {
                // It is queued without being awaited, so the repetition finds the hold in memory.
                drop(self.submit_recall(id)?);
                Err(try_again())
            }
        }
    }
}
