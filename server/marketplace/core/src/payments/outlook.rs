//! What will become of a booking's money if the provider does all that it is asked today.
//!
//! It runs the plan on a copy, so that a mail can say what a card will pay or get back before it
//! has. **Invariant:** nothing is recorded.

use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::account::beyond;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::limits::PAYMENT_STEPS_MAX;
use holdfast_engine::money::Amount;

use super::plan::{self, Next};
use super::refunds;

/// All that is open about a booking, each satang once. Minor units, each at least 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Outlook {
    /// The card is about to pay this.
    pub charging: Amount,
    /// The card is about to get this back.
    pub refunding: Amount,
    /// Then the hotel has to return this by hand.
    pub to_refund: Amount,
    /// Then the hotel has to collect this.
    pub due: Amount,
    /// The card pays this on that date.
    pub scheduled: Option<(Night, Amount)>,
    /// The guest pays this during the stay.
    pub at_hotel: Amount,
}

impl Outlook {
    /// `today` is the date at the hotel.
    pub fn of(booking: &Booking, today: Night) -> Self {
        let settled = settled(booking, today);
        let now = booking.account();
        let then = settled.expected_account();
        let due = plan::due(&settled);
        let scheduled = plan::scheduled(&settled);
        let later = scheduled.map_or(Amount::ZERO, |(_, amount)| amount);
        Self {
            charging: beyond(then.received, now.received),
            refunding: beyond(then.refunded, now.refunded),
            to_refund: refunds::to_refund(&settled),
            due,
            scheduled,
            at_hotel: beyond(then.owed_by_guest, due.saturating_add(later)),
        }
    }

    /// Whether somebody at the hotel has to move money.
    pub fn needs_hotel(&self) -> bool {
        self.to_refund.max(self.due) > Amount::ZERO
    }
}

/// The booking after all steps that the plan has for today.
fn settled(booking: &Booking, today: Night) -> Booking {
    let mut booking = booking.clone();
    let authorised = booking.payment.authorised();
    for _ in 0..PAYMENT_STEPS_MAX {
        let next = plan::next(&booking, today);
        let ledger = booking.payment.ledger_mut();
        match next {
            Next::Capture => ledger.steps.push(Step::new(Kind::Capture, State::Done, authorised)),
            Next::Begin(step) | Next::AwaitDispute(step) => {
                ledger.steps.push(Step { state: State::Done, ..step });
            }
            Next::Finish(number) => {
                if let Some(step) = ledger.steps.get_mut(number) {
                    step.state = State::Done;
                }
            }
            Next::Wait(_) | Next::Nothing => break,
        }
        booking.payment.amount = ledger.paid();
    }
    booking
}
