//! Corruptions of a booking's ledger.

use super::house::{House, SOLD};
use super::{Named, found, named};
use crate::booking::ledger::{Kind, Ledger, State, Step};
use crate::money::Amount;

/// The total of the booking.
const PRICE: i64 = 117_700;

fn step(kind: Kind, amount: i64, of: Option<u8>) -> Step {
    Step { of, ..Step::new(kind, State::Done, Amount(amount)) }
}

/// Gives the booking these steps, and an amount that is `more` than their sum.
fn plant(steps: Vec<Step>, more: i64) -> impl Fn(&mut House) {
    move |house: &mut House| {
        let ledger = Ledger { steps: steps.clone(), ..Ledger::new(Amount::ZERO, None) };
        house.writer.shared.bookings.plant(SOLD, |booking| {
            let payment = &mut booking.payment;
            payment.amount = ledger.paid() + Amount(more);
            payment.ledger = Some(Box::new(ledger));
        });
    }
}

fn finding(what: &str, expected: impl ToString, is: impl ToString) -> Named {
    named("ledgers", format!("{SOLD} {what}"), expected, is)
}

#[test]
fn a_sum_that_does_not_follow_from_the_steps_is_found() {
    let captured = vec![step(Kind::Capture, 100, None)];
    found("amount", plant(captured, 1), &finding("paid", Amount(100), Amount(101)));
    let huge = vec![step(Kind::Refund, i64::MAX, None), step(Kind::Dispute, i64::MAX, None)];
    found("account", plant(huge, 0), &finding("kept", Amount(PRICE - i64::MAX), Amount::MIN));
}

#[test]
fn a_reversal_of_what_cannot_be_reversed_is_found() {
    for (amount, of, is) in [
        (100, Some(0), "of step 0"),
        (5, Some(1), "of step 1 again"),
        (4, Some(1), "of step 1"),
        (5, Some(2), "of step 2"),
        (5, Some(3), "of no earlier step"),
        (5, None, "of no earlier step"),
    ] {
        let steps = vec![
            step(Kind::Capture, 100, None),
            step(Kind::Goodwill, 5, None),
            step(Kind::Reversal, 5, Some(1)),
            step(Kind::Reversal, amount, of),
        ];
        let expected = finding("step 3", "the only reversal of a reversible step", is);
        found(is, plant(steps, 0), &expected);
    }
}

#[test]
fn refunds_beyond_their_payment_are_found_and_what_the_provider_reports_is_not() {
    let steps =
        |last: Step| vec![step(Kind::Capture, 100, None), step(Kind::Refund, 60, Some(0)), last];
    let expected = finding("refunds of step 0", format!("at most {}", Amount(100)), Amount(101));
    found("too much", plant(steps(step(Kind::Refund, 41, Some(0))), 0), &expected);
    for last in [
        step(Kind::Refund, 40, Some(0)),
        Step { state: State::Failed, ..step(Kind::Refund, 41, Some(0)) },
        step(Kind::ProviderRefund, 100, Some(0)),
        step(Kind::Dispute, 100, Some(0)),
    ] {
        let mut house = House::new();
        plant(steps(last), 0)(&mut house);
        house.verifier.check_all(&house.writer);
        assert_eq!(house.verifier.findings(), []);
    }
}
