//! Random entries in the ledgers of bookings: new steps, their ends, and reversals.

use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::command::{Along, Pay, RecordStep};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_engine::{Reader, Verb};

use super::{Dice, ServerTraffic, registry};

impl ServerTraffic {
    pub(super) fn ledger_entry(&self, dice: &mut Dice, reader: &Reader) -> Option<Vec<Verb>> {
        let booking = self.recent_booking(dice, reader)?;
        let mut record = some_record(dice, &booking);
        match dice.below(40) {
            1 => record.booking = BookingId(u128::MAX),
            2 => record.seen.1 += 1,
            3 | 4 => record.number = dice.of(&[0, 0, 127, 128]),
            5 => record.step.amount = Amount(dice.of(&[-1, 1])),
            6 => record.step.state = State::Pending,
            _ => {}
        }
        let pay = if dice.one_in(12) { Pay::Agreed(record.booking) } else { Pay::Record(record) };
        Some(vec![registry::with_record(dice, reader, Along::Pay(Box::new(pay)))])
    }
}

fn some_record(dice: &mut Dice, booking: &Booking) -> RecordStep {
    let steps = booking.payment.steps();
    let pending = steps.iter().position(|step| step.state == State::Pending);
    if let Some(number) = pending.filter(|_| dice.one_in(2)) {
        let state = dice.of(&[State::Done, State::Done, State::Failed]);
        return RecordStep::at(booking, number, Step { state, ..steps[number].clone() });
    }
    if !steps.is_empty() && dice.one_in(4) {
        let number = dice.below(steps.len());
        let reversal = Step::new(Kind::Reversal, State::Done, steps[number].amount);
        return RecordStep::next(booking, Step { of: Some(number as u8), ..reversal });
    }
    RecordStep::next(booking, new_step(dice, booking))
}

fn new_step(dice: &mut Dice, booking: &Booking) -> Step {
    let account = booking.expected_account();
    // Each kind with the amount that would settle the booking, or else a usual one.
    let (kind, usual) = dice.of(&[
        (Kind::Capture, booking.payment.authorised()),
        (Kind::Charge, account.owed_by_guest),
        (Kind::Refund, account.owed_to_guest),
        (Kind::Dispute, booking.payment.amount),
        (Kind::Inquiry, booking.payment.amount),
        (Kind::ProviderRefund, Amount(50_000)),
        (Kind::Goodwill, Amount(50_000)),
        (Kind::WriteOff, account.owed_by_guest),
    ]);
    let amount = dice.of(&[usual, usual, Amount(20_000), booking.terms.total]);
    let by_hand = matches!(kind, Kind::Charge | Kind::Refund) && dice.one_in(2);
    let state = if by_hand || kind.is_correction() {
        State::Done
    } else {
        dice.of(&[State::Done, State::Done, State::Pending, State::Failed])
    };
    Step { by_hand, ..Step::new(kind, state, amount) }
}
