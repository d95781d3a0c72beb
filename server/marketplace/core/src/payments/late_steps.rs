//! The ledger of an archived booking whose dispute or refund came afterwards (ADR 0088).
//!
//! **Invariant:** the archive never changes. Whoever shows or decides on an archived booking's money
//! reads it through [`with_late_steps`].

use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_engine::Reader;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::Step;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::BookingId;

use crate::registry::{Row, Table, Transaction};
use crate::{App, history};

/// Takes the place of the archived steps.
#[derive(Encode, Decode)]
pub struct LateSteps {
    pub steps: Vec<Step>,
    revision: u32,
}

impl Row for LateSteps {
    type Id = BookingId;
    const TABLE: Table = Table::LateSteps;
}

impl LateSteps {
    fn in_place_of(self, archived: &Booking) -> Booking {
        let mut booking = archived.clone();
        let ledger = booking.payment.ledger_mut();
        (ledger.steps, ledger.revision) = (self.steps, self.revision);
        booking.payment.amount = ledger.paid();
        booking
    }
}

/// The booking with its ledger as it is now; `None` if that has not changed since it was archived.
pub fn updated(state: &Reader, booking: &Booking) -> Option<Booking> {
    history::read::<LateSteps>(state, booking.id).map(|late| late.in_place_of(booking))
}

pub fn with_late_steps(state: &Reader, booking: Arc<Booking>) -> Arc<Booking> {
    updated(state, &booking).map_or(booking, Arc::new)
}

impl App {
    /// Adds or replaces the step that `news` names, and returns it with the booking before and after.
    pub(super) fn record_late(
        &self,
        transaction: &mut Transaction<'_>,
        archived: &Booking,
        news: impl FnOnce(&Booking) -> Option<(usize, Step)>,
    ) -> Result<Option<(Step, [Booking; 2])>, Error> {
        let late = transaction.get::<LateSteps>(archived.id)?;
        let before = late.map_or_else(|| archived.clone(), |it| it.in_place_of(archived));
        let Some((number, step)) = news(&before) else { return Ok(None) };
        let version = archived.version;
        let step =
            Step { at_ms: self.now_ms(), first_version: version, last_version: version, ..step };
        let mut steps = before.payment.steps().to_vec();
        match steps.get_mut(number) {
            Some(earlier) => earlier.clone_from(&step),
            None => steps.push(step.clone()),
        }
        let late = LateSteps { steps, revision: before.payment.revision().wrapping_add(1) };
        transaction.put(archived.id, &late);
        Ok(Some((step, [before, late.in_place_of(archived)])))
    }
}
