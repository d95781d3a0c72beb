//! Checks the ledger of each booking: its sums, its reversals, and its refunds.
//!
//! What a provider reports by itself is a fact, whatever its amount, so only our own refunds are
//! compared with their payment. A settlement is what was open at one moment, and is not checked.

use std::collections::{BTreeMap, BTreeSet};

use super::books::Owner;
use super::finding::{Findings, Subject};
use crate::booking::Booking;
use crate::booking::ledger::{Kind, State, Step};
use crate::money::Amount;
use crate::state::Writer;

const PART: &str = "ledgers";

pub(super) fn check_all(writer: &Writer, findings: &mut Findings) {
    for (_, booking) in writer.shared.bookings.iter() {
        check(&booking, findings);
    }
}

pub(super) fn check_owner(owner: Owner, writer: &Writer, findings: &mut Findings) {
    if let Owner::Booking(id) = owner
        && let Some(booking) = writer.shared.bookings.get(&id)
    {
        check(&booking, findings);
    }
}

fn check(booking: &Booking, findings: &mut Findings) {
    let Some(ledger) = &booking.payment.ledger else { return };
    let paid = ledger.paid();
    if paid != booking.payment.amount {
        findings.add(subject(booking, "paid"), paid, booking.payment.amount);
    }
    let account = booking.account();
    if !account.adds_up() {
        let open = account.owed_to_guest.saturating_sub(account.owed_by_guest);
        let expected = account.earned().saturating_add(open);
        findings.add(subject(booking, "kept"), expected, account.kept());
    }
    check_reversals(booking, findings);
    check_refunds(booking, findings);
}

fn subject(booking: &Booking, what: &str) -> Subject {
    Subject::new(PART, format!("{} {what}", booking.id))
}

/// Each reversal takes back all of an earlier step that a person has entered, and no other does.
fn check_reversals(booking: &Booking, findings: &mut Findings) {
    let steps = booking.payment.steps();
    let mut reversed = BTreeSet::new();
    for (number, reversal) in steps.iter().enumerate() {
        if reversal.kind != Kind::Reversal {
            continue;
        }
        let fits = |step: &Step| {
            let is_entered = step.by_hand || matches!(step.kind, Kind::Goodwill | Kind::WriteOff);
            is_entered && step.amount == reversal.amount
        };
        let earlier = reversal.of.map(usize::from).filter(|of| *of < number);
        let found = match earlier {
            None => "of no earlier step".to_owned(),
            Some(of) if !steps.get(of).is_some_and(fits) => format!("of step {of}"),
            Some(of) if reversed.contains(&of) => format!("of step {of} again"),
            Some(of) => {
                reversed.insert(of);
                continue;
            }
        };
        let about = subject(booking, &format!("step {number}"));
        findings.add(about, "the only reversal of a reversible step", found);
    }
}

/// The provider was never asked to return more of a payment than it took.
fn check_refunds(booking: &Booking, findings: &mut Findings) {
    let steps = booking.payment.steps();
    let mut returned = BTreeMap::<u8, Amount>::new();
    for step in steps.iter().filter(|step| step.kind == Kind::Refund) {
        if let Some(of) = step.of.filter(|_| step.state != State::Failed && !step.by_hand) {
            let sum = returned.entry(of).or_default();
            *sum = sum.saturating_add(step.amount);
        }
    }
    for (of, sum) in returned {
        let payment = steps.get(usize::from(of));
        let payment = payment.filter(|step| step.kind.takes() && step.state == State::Done);
        let taken = payment.map_or(Amount::ZERO, |step| step.amount);
        if sum > taken {
            let about = subject(booking, &format!("refunds of step {of}"));
            findings.add(about, format!("at most {taken}"), sum);
        }
    }
}
