//! What the next receipt of a booking is for, and how its amount is divided.
//!
//! No rate is applied here: the booking's own parts are shared out, by largest remainder.
//! **Invariant:** the parts of a receipt add up to its total, and with the valid ones before it, it
//! states no more than the guest has paid.

use holdfast_contract::receipt::Purpose;
use holdfast_engine::Reader;
use holdfast_engine::booking::ledger::State;
use holdfast_engine::booking::{Booking, Payment, Status};
use holdfast_engine::money::{Amount, split};

use crate::stored::{Item, Parts};

/// The money of one receipt.
pub struct Share {
    pub purpose: Purpose,
    pub items: Vec<Item>,
    pub parts: Parts,
}

/// `None` if the valid receipts, whose parts are `stated`, cover all that was received.
pub fn next(reader: &Reader, booking: &Booking, stated: &[Parts]) -> Option<Share> {
    let terms = &booking.terms;
    let stay = add(terms.lines.iter().map(|line| {
        let quote = &line.quote;
        [quote.room, quote.service, quote.vat, quote.fee]
            .map(|part| part.saturating_mul(line.quantity.into()))
    }));
    let (charge, fee) = match booking.status {
        Status::Cancelled(it) => (it.fee, Some(Purpose::Cancellation)),
        Status::NoShow(it) => (it.fee, Some(Purpose::NoShow)),
        _ => (terms.total.max(booking.fee_floor), None),
    };
    let charged = divide(charge, &stay)?;
    // What was paid beyond the charge goes back to the guest.
    let parts = rest(&charged, received(&booking.payment).min(charge), stated)?;
    if let Some(purpose) = fee {
        return Some(Share { purpose, items: vec![Item { rooms: None, amount: parts[0] }], parts });
    }
    let lines = terms.lines.iter().map(|line| {
        let name = reader.room_type(line.room_type).map(|it| it.draft.name.clone());
        let amount = line.quote.room.saturating_mul(line.quantity.into());
        Item { rooms: Some((line.quantity, name.unwrap_or_default())), amount }
    });
    // For nights that a change has removed.
    let retained = Item { rooms: None, amount: charged[0].saturating_sub(stay[0]) };
    let mut items: Vec<_> = lines.chain(Some(retained).filter(|it| it.amount.0 > 0)).collect();
    let weights: Vec<_> = items.iter().map(|item| item.amount).collect();
    for (item, amount) in items.iter_mut().zip(split(parts[0], &weights)?) {
        item.amount = amount;
    }
    let purpose = if total(&parts) == charge { Purpose::Stay } else { Purpose::PartOfStay };
    Some(Share { purpose, items, parts })
}

/// An authorisation counts, because the bank has agreed to it. A running charge may be declined.
fn received(payment: &Payment) -> Amount {
    let running = payment.steps().iter().filter(|it| it.kind.takes() && it.state == State::Pending);
    running.fold(payment.amount, |rest, step| rest.saturating_sub(step.amount))
}

pub fn total(parts: &Parts) -> Amount {
    parts.iter().fold(Amount::ZERO, |sum, part| sum.saturating_add(*part))
}

/// What is `received` and not `stated` yet, in proportion to what each part still lacks. So the
/// last receipt makes up for the rounding of the others.
fn rest(charged: &Parts, received: Amount, stated: &[Parts]) -> Option<Parts> {
    let stated = add(stated.iter().copied());
    let amount = Some(received.saturating_sub(total(&stated))).filter(|it| it.0 > 0)?;
    let lacking = |at: usize| charged[at].saturating_sub(stated[at]).max(Amount::ZERO);
    divide(amount, &std::array::from_fn(lacking))
}

/// A stay that costs nothing has no taxes to go by.
fn divide(amount: Amount, weights: &Parts) -> Option<Parts> {
    if total(weights) == Amount::ZERO {
        return Some([amount, Amount::ZERO, Amount::ZERO, Amount::ZERO]);
    }
    split(amount, weights)?.try_into().ok()
}

fn add(all: impl Iterator<Item = Parts>) -> Parts {
    all.fold([Amount::ZERO; 4], |sum, one| {
        std::array::from_fn(|at| sum[at].saturating_add(one[at]))
    })
}

#[cfg(test)]
mod tests {
    use holdfast_engine::booking::ledger::{Kind, Ledger, Step};

    use super::*;

    #[test]
    fn a_charge_is_received_only_once_it_is_done() {
        for (state, expected) in [(State::Pending, 700), (State::Failed, 700), (State::Done, 900)] {
            let steps = vec![Step::new(Kind::Charge, state, Amount(200))];
            let ledger = Ledger { steps, ..Ledger::new(Amount(700), None) };
            let payment = Payment {
                intent: 1,
                method: "mock".to_owned(),
                provider_reference: String::new(),
                amount: ledger.paid(),
                ledger: Some(Box::new(ledger)),
            };
            assert_eq!(received(&payment), Amount(expected));
        }
    }

    #[test]
    fn payments_of_any_size_add_up_to_each_part_of_the_booking() {
        let charged = [370_368, 37_037, 28_518, 3_704].map(Amount);
        let whole = total(&charged);
        for first in (1..whole.0 / 2).step_by(97) {
            let (mut stated, mut before) = (Vec::new(), Amount::ZERO);
            for received in [Amount(first), Amount(2 * first), whole] {
                let parts = rest(&charged, received, &stated).unwrap();
                assert_eq!(total(&parts), received - before);
                stated.push(parts);
                before = received;
                assert_eq!(rest(&charged, received, &stated), None);
            }
            assert_eq!(add(stated.iter().copied()), charged);
            assert_eq!(rest(&charged, Amount(first), &stated), None);
        }
    }

    #[test]
    fn no_part_is_negative_after_a_tax_has_fallen() {
        let (charged, stated) = ([2_000, 0, 0, 0].map(Amount), [1_000, 100, 77, 0].map(Amount));
        assert_eq!(rest(&charged, Amount(2_000), &[stated]), Some([823, 0, 0, 0].map(Amount)));
    }
}
