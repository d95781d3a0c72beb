//! A payment provider that keeps its own books, and fails when it is told to.
//!
//! **Invariant:** it refunds no more of a payment than is left of it.

use std::collections::BTreeMap;
use std::future::ready;
use std::sync::{Arc, Mutex};

use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::money::Amount;
use holdfast_marketplace::payments::{
    Answer, Authorisation, Charge, Moved, Order, PaymentProvider, Reported,
};

use super::model::Entry;

/// The books of one booking.
#[derive(Debug, Clone, Default)]
pub struct Card {
    pub declines_charges: bool,
    pub fails_refunds: bool,
    pub entries: Vec<Entry>,
}

impl Card {
    /// What can still be refunded of a payment.
    pub fn left_of(&self, payment: &str) -> i64 {
        let effect = |entry: &Entry| match entry.state {
            State::Pending if entry.is_refund() => -entry.amount,
            _ => entry.moved(),
        };
        let is_of_it = |entry: &&Entry| entry.reference == payment || entry.payment == payment;
        self.entries.iter().filter(is_of_it).map(effect).sum()
    }
}

/// Clones share the cards, which are stored by intent.
#[derive(Clone, Default)]
pub struct Provider(Arc<Mutex<BTreeMap<u128, Card>>>);

pub fn report_of(entry: &Entry) -> Reported {
    Reported {
        reference: entry.reference.clone(),
        payment: entry.payment.clone(),
        amount: Amount(entry.amount),
        state: entry.state,
    }
}

impl Provider {
    pub fn edit<T>(&self, intent: u128, edit: impl FnOnce(&mut Card) -> T) -> T {
        edit(self.0.lock().unwrap().entry(intent).or_default())
    }

    pub fn card(&self, intent: u128) -> Card {
        self.edit(intent, |card| card.clone())
    }

    fn carry_out(&self, kind: Kind, order: Order<'_>) -> Answer<'static, Moved> {
        let reference = match kind {
            Kind::Capture => order.reference.to_owned(),
            _ => format!("step_{}", order.step),
        };
        let moved = self.edit(order.intent, |card| {
            let amount = order.amount.0;
            let fails = match kind {
                Kind::Charge => card.declines_charges,
                Kind::Refund => card.fails_refunds || amount > card.left_of(order.reference),
                _ => false,
            };
            card.entries.push(Entry {
                kind,
                state: if fails { State::Failed } else { State::Done },
                amount,
                number: order.step,
                reference: reference.clone(),
                payment: if kind == Kind::Refund { order.reference } else { "" }.to_owned(),
            });
            if fails { Moved::Failed } else { Moved::Done { reference, amount: order.amount } }
        });
        Box::pin(ready(Ok(moved)))
    }
}

impl PaymentProvider for Provider {
    fn method(&self) -> &'static str {
        "mock"
    }

    fn knows(&self, _token: &str) -> bool {
        true
    }

    fn authorise<'a>(&'a self, _charge: &'a Charge) -> Answer<'a, Authorisation> {
        Box::pin(ready(Ok(Authorisation::Granted { reference: "first".to_owned() })))
    }

    fn void(&self, _intent: u128) -> Answer<'_, bool> {
        Box::pin(ready(Ok(true)))
    }

    fn capture<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        self.carry_out(Kind::Capture, order)
    }

    fn charge<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        self.carry_out(Kind::Charge, order)
    }

    fn refund<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        self.carry_out(Kind::Refund, order)
    }

    fn own_refunds<'a>(&'a self, order: Order<'a>) -> Answer<'a, Vec<Reported>> {
        let is_own = |it: &&Entry| it.kind == Kind::ProviderRefund && it.payment == order.reference;
        let card = self.card(order.intent);
        let own: Vec<_> = card.entries.iter().filter(is_own).map(report_of).collect();
        Box::pin(ready(Ok(own)))
    }
}
