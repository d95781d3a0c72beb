//! The three steps of a command: settle what is due, validate, apply.
//!
//! Validation only reads. If its answer depends on something that is due, such as an expired hold
//! of the same hotel, it stops, [`Writer::settle_due`] ends that, and validation starts again.
//! `apply` gets its input only from validation, so nothing can be changed without it.
//!
//! **Invariant**: a command settles only what its answer depends on. Settling changes the state, so
//! any other choice would give the same log another state.

use crate::ids::{HoldId, HotelIx, PartnerId, PromoId};
use crate::outcome::Outcome;
use crate::refusal::{Cap, Code, Refusal};
use crate::state::Writer;

/// A command that is validated before it changes anything.
pub(crate) trait Steps {
    /// What validation passes on to [`Self::apply`].
    type Valid;

    /// The input of [`Self::apply`], or the first refusal in the documented order.
    fn validate(&self, writer: &Writer) -> Result<Self::Valid, Stop>;

    /// Makes the change, which must succeed.
    fn apply(&self, valid: Self::Valid, writer: &mut Writer) -> Outcome;

    /// Runs all three steps.
    fn run(&self, writer: &mut Writer) -> Outcome {
        match writer.validate(|writer| self.validate(writer)) {
            Ok(valid) => self.apply(valid, writer),
            Err(answer) => answer,
        }
    }
}

/// Why validation stopped.
#[derive(Debug)]
pub(crate) enum Stop<A = Outcome> {
    /// The final answer: a refusal, or an outcome that needs no change.
    Answer(A),
    /// Settle this first, then validate again.
    Unsettled(Due),
}

/// Something that has run out and affects an answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Due {
    /// Holds in a hotel: their rooms become available.
    Hotel(HotelIx),
    /// Holds of a guest, in any hotel.
    Guest(u128),
    /// Holds in all hotels of a partner: its promotions get their uses back.
    Partner(PartnerId),
    /// Holds in all hotels where a hold uses this promotion, which gets their uses back.
    Promo(PromoId),
    /// One hold, in a legacy entry: its client reference becomes free.
    Hold(HoldId),
    /// The hold that ended first: another hold needs its place in the table.
    EndedHold,
}

/// How often one command may settle something. Each kind of [`Due`] is due once; the rest is
/// margin.
const SETTLED_MAX: usize = 8;

impl Writer {
    /// Validates, and settles what is due until the answer no longer depends on it.
    pub(crate) fn validate<T, A: From<Code>>(
        &mut self,
        validate: impl Fn(&Self) -> Result<T, Stop<A>>,
    ) -> Result<T, A> {
        for _ in 0..SETTLED_MAX {
            match validate(self) {
                Ok(valid) => return Ok(valid),
                Err(Stop::Answer(answer)) => return Err(answer),
                Err(Stop::Unsettled(due)) => self.settle_due(due),
            }
        }
        Err(Code::Invariant.into())
    }
}

impl From<Outcome> for Stop {
    fn from(outcome: Outcome) -> Self {
        Self::Answer(outcome)
    }
}

impl<A> From<Due> for Stop<A> {
    fn from(due: Due) -> Self {
        Self::Unsettled(due)
    }
}

impl<A: From<Refusal>> From<Refusal> for Stop<A> {
    fn from(refusal: Refusal) -> Self {
        Self::Answer(refusal.into())
    }
}

impl<A: From<Refusal>> From<Code> for Stop<A> {
    fn from(code: Code) -> Self {
        Refusal::from(code).into()
    }
}

impl<A: From<Refusal>> From<Cap> for Stop<A> {
    fn from(cap: Cap) -> Self {
        Refusal::from(cap).into()
    }
}

impl From<Stop<Refusal>> for Stop {
    fn from(stop: Stop<Refusal>) -> Self {
        match stop {
            Stop::Answer(refusal) => refusal.into(),
            Stop::Unsettled(due) => Self::Unsettled(due),
        }
    }
}
