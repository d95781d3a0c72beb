//! Writes ARI lines that earlier transactions have staged in the registry: all of them, or none.
//!
//! The lines are first applied to a copy of their hotel, by the code that then applies them to the
//! state, and nothing happens in between. **Invariant**: no line is written unless all are accepted.

use crate::ari::{Line, LineOutcome};
use crate::codec::{self, Decode, Encode};
use crate::command::{Allot, Due, Principal};
use crate::dry_run::Rehearsal;
use crate::ids::{HotelIx, PartnerId};
use crate::limits::TRANSACTION_ITEMS_MAX;
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::registry::{Key, Value};
use crate::state::Writer;

/// The lines of one hotel, in more parts than one log entry could carry.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AllotStaged {
    pub principal: Principal,
    pub partner: PartnerId,
    /// A line for another hotel is rejected.
    pub hotel: HotelIx,
    /// Records with a `Vec<Line>` each, which is applied like an [`Allot`] without a source.
    pub parts: Vec<Key>,
    /// Must exist. Once the lines are written, it has `Some` of their [`LineCounts`], for whoever
    /// continues after a crash.
    pub counts: Key,
}

/// How many lines had which outcome.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
pub struct LineCounts {
    pub applied: u64,
    pub unchanged: u64,
    pub superseded: u64,
}

impl AllotStaged {
    /// [`Outcome::Done`] if the lines are written. If a line is rejected, nothing is written, and
    /// [`Outcome::Allotted`] has the outcome that each line would have had. Refusals in order:
    /// malformed, a record that is not found or has no lines, an unknown hotel, those of [`Allot`].
    pub(super) fn run(&self, writer: &mut Writer) -> Outcome {
        let parts = match self.read_parts(writer) {
            Ok(parts) => parts,
            Err(code) => return code.into(),
        };
        if writer.shared.hotels.get_full(self.hotel.0).is_none() {
            return Code::NotFound.into();
        }
        // The copy has no holds that could expire.
        writer.settle_due(Due::Hotel(self.hotel));
        let Some(mut rehearsal) = Rehearsal::of(writer, self.hotel) else {
            return Code::Invariant.into();
        };
        let mut outcomes = Vec::new();
        for part in &parts {
            match rehearsal.apply(part.clone()) {
                Outcome::Allotted(of_part) => outcomes.extend_from_slice(&of_part),
                refused => return refused,
            }
        }
        if outcomes.iter().any(|outcome| matches!(outcome, LineOutcome::Rejected(_))) {
            return Outcome::Allotted(outcomes.into());
        }
        // From here the command must succeed.
        let mut counts = LineCounts::default();
        for part in &parts {
            if let Outcome::Allotted(outcomes) = part.apply(writer) {
                counts.add(&outcomes);
            }
        }
        let value = Value { bytes: codec::encode(&Some(counts)), expires_ms: None };
        writer.write_registry(&[(self.counts, Some(value))]);
        Outcome::Done
    }

    fn read_parts(&self, writer: &Writer) -> Result<Vec<Allot>, Code> {
        if self.parts.len() > TRANSACTION_ITEMS_MAX {
            return Err(Code::Malformed);
        }
        let registry = writer.shared.registry();
        registry.version(self.counts).ok_or(Code::NotFound)?;
        let Self { principal, partner, .. } = *self;
        let read = |key: &Key| -> Result<Allot, Code> {
            let record = registry.get(*key).ok_or(Code::NotFound)?;
            let lines: Vec<Line> =
                codec::decode(&record.value.bytes).map_err(|_| Code::Malformed)?;
            Ok(Allot { principal, partner, source: String::new(), lines })
        };
        self.parts.iter().map(read).collect()
    }
}

impl LineCounts {
    fn add(&mut self, outcomes: &[LineOutcome]) {
        for outcome in outcomes {
            match outcome {
                LineOutcome::Applied => self.applied += 1,
                LineOutcome::Unchanged => self.unchanged += 1,
                LineOutcome::Superseded => self.superseded += 1,
                // Lines without a source are never stale, and the rehearsal has rejected none.
                LineOutcome::Stale | LineOutcome::Rejected(_) => {}
            }
        }
    }
}
