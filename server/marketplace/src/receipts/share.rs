//! What the next receipt of a booking is for, and how its amount is divided.
//!
//! No rate is applied here: the booking's own parts are shared out, by largest remainder.
//! **Invariant:** the parts of a receipt add up to its total, and with the valid ones before it, it
//! states no more than the guest has paid.

use holdfast_api_types::receipt::Purpose;
use holdfast_engine::Reader;
use holdfast_engine::booking::account::beyond;
use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::money::{Amount, split};

use crate::receipts::stored::{Item, Parts};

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
    let fee = match booking.status {
        Status::Cancelled(_) => Some(Purpose::Cancellation),
        Status::NoShow(_) => Some(Purpose::NoShow),
        _ => None,
    };
    let account = booking.expected_account();
    let charged = divide(account.price, &stay)?;
    let parts = rest(&charged, staying(booking), stated)?;
    if let Some(purpose) = fee {
        let items = vec![Item { nights: None, rooms: None, amount: parts[0] }];
        return Some(Share { purpose, items, parts });
    }
    let lines = terms.dated_lines().map(|(dates, line)| {
        let name = reader.room_type(line.room_type).map(|it| it.draft.name.clone());
        let amount = line.quote.room.saturating_mul(line.quantity.into());
        let nights = (dates != terms.stay()).then(|| dates.nights());
        Item { nights, rooms: Some((line.quantity, name.unwrap_or_default())), amount }
    });
    // For rooms and nights that a change has removed.
    let retained = Item { nights: None, rooms: None, amount: charged[0].saturating_sub(stay[0]) };
    let items = lines.chain(Some(retained).filter(|it| it.amount.0 > 0)).collect();
    let is_whole = total(&parts) >= account.price.saturating_sub(account.goodwill);
    let purpose = if is_whole { Purpose::Stay } else { Purpose::PartOfStay };
    Some(Share { purpose, items: spread(parts[0], items)?, parts })
}

/// The money that the hotel has. An authorisation counts, because the bank has agreed to it. A refund
/// is gone once it is done, and a dispute once it is lost.
pub fn held(booking: &Booking) -> Amount {
    let payment = &booking.payment;
    let authorised = if payment.is_captured() { Amount::ZERO } else { payment.authorised() };
    let steps = payment.entries().map(|(_, step)| step);
    let open = steps.filter(|step| step.kind == Kind::Dispute && step.state == State::Pending);
    let has = booking.account().kept().saturating_add(authorised);
    open.fold(has, |sum, dispute| sum.saturating_add(dispute.amount))
}

/// When money last came. An authorisation counts, as in [`held`].
pub fn paid_ms(booking: &Booking) -> LogTimeMs {
    let steps = booking.payment.entries().map(|(_, step)| step);
    let paid = steps.filter(|step| step.kind.takes() && step.state == State::Done);
    paid.map(|step| step.at_ms).max().unwrap_or(booking.created_ms)
}

/// What a new receipt may state: [`held`], without what is disputed or is to be refunded.
fn staying(booking: &Booking) -> Amount {
    let account = booking.expected_account();
    let steps = booking.payment.entries().map(|(_, step)| step);
    // A running charge may be declined.
    let running = steps.filter(|step| step.kind.takes() && step.state == State::Pending);
    let certain = running.fold(account.kept(), |rest, step| rest.saturating_sub(step.amount));
    certain.min(account.kept().saturating_sub(account.owed_to_guest))
}

/// The items with shares of `amount`, in the proportions of their own amounts.
pub fn spread(amount: Amount, mut items: Vec<Item>) -> Option<Vec<Item>> {
    let weights: Vec<_> = items.iter().map(|item| item.amount).collect();
    for (item, share) in items.iter_mut().zip(split(amount, &weights)?) {
        item.amount = share;
    }
    Some(items)
}

pub const fn vat(parts: &Parts) -> Amount {
    parts[2]
}

pub fn less(parts: &Parts, taken: &Parts) -> Parts {
    std::array::from_fn(|at| parts[at].saturating_sub(taken[at]))
}

pub fn total(parts: &Parts) -> Amount {
    parts.iter().fold(Amount::ZERO, |sum, part| sum.saturating_add(*part))
}

/// What is `received` and not `stated` yet, in proportion to what each part still lacks. So the
/// last receipt makes up for the rounding of the others.
fn rest(charged: &Parts, received: Amount, stated: &[Parts]) -> Option<Parts> {
    let stated = add(stated.iter().copied());
    let amount = Some(received.saturating_sub(total(&stated))).filter(|it| it.0 > 0)?;
    let lacking = |at: usize| beyond(charged[at], stated[at]);
    divide(amount, &std::array::from_fn(lacking))
}

/// A stay that costs nothing has no taxes to go by.
pub fn divide(amount: Amount, weights: &Parts) -> Option<Parts> {
    if total(weights) == Amount::ZERO {
        return Some([amount, Amount::ZERO, Amount::ZERO, Amount::ZERO]);
    }
    split(amount, weights)?.try_into().ok()
}

pub fn add(all: impl Iterator<Item = Parts>) -> Parts {
    all.fold([Amount::ZERO; 4], |sum, one| {
        std::array::from_fn(|at| sum[at].saturating_add(one[at]))
    })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use holdfast_engine::Principal;
    use holdfast_engine::booking::ledger::{Ledger, Step};
    use holdfast_engine::booking::{Payment, Sealed};
    use holdfast_engine::civil::{LogTimeMs, Night};
    use holdfast_engine::hold::Terms;
    use holdfast_engine::ids::{BookingId, HoldId, HotelIx};
    use holdfast_engine::money::Currency;

    use super::*;

    /// It costs 1,000, of which 700 were authorised.
    fn booking(steps: Vec<Step>) -> Booking {
        let ledger = Ledger { steps, ..Ledger::new(Amount(700), None) };
        let terms = Terms {
            id: HoldId(1),
            hotel: HotelIx(0),
            principal: Principal::Guest(1),
            check_in: Night(1),
            check_out: Night(2),
            lines: Default::default(),
            total: Amount(1_000),
            currency: Currency::THB,
            tax_version: 1,
            links: None,
            created_ms: LogTimeMs(0),
            basis: None,
        };
        Booking {
            id: BookingId(1),
            principal: terms.principal,
            terms: Arc::new(terms),
            status: Status::Confirmed,
            guest: Arc::new(Sealed { guest: 1, key: 1, bytes: Vec::new() }),
            payment: Payment {
                intent: 1,
                method: "mock".to_owned(),
                provider_reference: String::new(),
                amount: ledger.paid(),
                ledger: Some(Box::new(ledger)),
            },
            version: 1,
            fee_floor: Amount::ZERO,
            created_ms: LogTimeMs(0),
            changed_ms: LogTimeMs(0),
        }
    }

    #[test]
    fn money_is_stated_once_it_is_certain_and_credited_once_it_is_gone() {
        for (kind, state, expected) in [
            (Kind::Charge, State::Pending, (700, 700)),
            (Kind::Charge, State::Failed, (700, 700)),
            (Kind::Charge, State::Done, (900, 900)),
            (Kind::Capture, State::Done, (200, 200)),
            (Kind::Capture, State::Failed, (0, 0)),
            (Kind::Refund, State::Pending, (500, 700)),
            (Kind::Refund, State::Done, (500, 500)),
            (Kind::ProviderRefund, State::Done, (500, 500)),
            (Kind::Dispute, State::Pending, (500, 700)),
            (Kind::Dispute, State::Failed, (700, 700)),
            (Kind::Dispute, State::Done, (500, 500)),
            (Kind::Inquiry, State::Pending, (700, 700)),
            (Kind::Goodwill, State::Done, (500, 700)),
            (Kind::WriteOff, State::Done, (700, 700)),
        ] {
            let booking = booking(vec![Step::new(kind, state, Amount(200))]);
            assert_eq!((staying(&booking).0, held(&booking).0), expected, "{kind:?} {state:?}");
        }
    }

    #[test]
    fn payments_of_any_size_add_up_to_each_part_of_the_booking() {
        let charged = [370_368, 37_037, 28_518, 3_704].map(Amount);
        let whole = total(&charged);
        for first in (1..whole.0 / 2).step_by(97) {
            let mut stated = Vec::new();
            let mut before = Amount::ZERO;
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
        let charged = [2_000, 0, 0, 0].map(Amount);
        let stated = [1_000, 100, 77, 0].map(Amount);
        assert_eq!(rest(&charged, Amount(2_000), &[stated]), Some([823, 0, 0, 0].map(Amount)));
    }
}
