//! What the marketplace's account at Stripe holds for each hotel.
//!
//! **Invariant:** every booking counts once, in memory or archived.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_api_types::money::Money;
use holdfast_api_types::payment::marketplace::{Holding, HoldingsView};
use holdfast_api_types::text::Text;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::money::{Amount, Currency};

use super::late_steps::with_late_steps;
use super::stripe::METHODS;
use crate::App;
use crate::bookings::unreadable;

#[derive(Default)]
struct Sums {
    received: Amount,
    refunded: Amount,
    charged_back: Amount,
    for_future_stays: Amount,
}

impl App {
    /// For admins. Reads all bookings, and blocks.
    pub fn holdings(&self) -> Result<HoldingsView, Error> {
        let mut all = BTreeMap::new();
        let mut counted = HashSet::new();
        let since_ms = self.live_since_ms()?;
        let mut count = |booking: &Arc<Booking>| {
            let is_new = METHODS.contains(&&*booking.payment.method)
                && booking.created_ms >= since_ms
                && counted.insert(booking.id);
            let Some(hotel) = self.hotel_of(&booking.terms).ok().filter(|_| is_new) else { return };
            let booking = with_late_steps(self.reader(), Arc::clone(booking));
            for (_, step) in booking.payment.entries() {
                let has_moved = step.state == State::Done || step.kind == Kind::Dispute;
                if step.by_hand || !has_moved || step.movement() == Amount::ZERO {
                    continue;
                }
                let key = (hotel.id, booking.terms.currency.0);
                let (_, sums) =
                    all.entry(key).or_insert_with(|| (Arc::clone(&hotel), Sums::default()));
                let sum = match step.kind {
                    Kind::Dispute => &mut sums.charged_back,
                    kind if kind.takes() => &mut sums.received,
                    _ => &mut sums.refunded,
                };
                *sum = sum.saturating_add(step.amount);
                if self.is_ahead(&booking, 0) {
                    sums.for_future_stays = sums.for_future_stays.saturating_add(step.movement());
                }
            }
        };
        self.reader().for_each_booking(&mut count);
        self.node().for_each_archived(|booking| count(&booking)).map_err(unreadable)?;
        let items = all.into_iter().map(|((id, currency), (hotel, sums))| {
            let money = |amount| Money::new(amount, Currency(currency));
            Holding {
                hotel_id: id.to_string(),
                hotel_name: Text::from(&hotel.draft.name),
                received: money(sums.received),
                refunded: money(sums.refunded),
                charged_back: money(sums.charged_back),
                held: money(
                    sums.received.saturating_sub(sums.refunded).saturating_sub(sums.charged_back),
                ),
                held_for_future_stays: money(sums.for_future_stays),
            }
        });
        Ok(HoldingsView { items: items.collect() })
    }

    /// Whether the booking stands, and so many days after its day of departure are not over.
    pub(super) fn is_ahead(&self, booking: &Booking, days: u16) -> bool {
        let is_to_come = |hotel: Arc<_>| {
            booking.terms.zone(&hotel).night_at(self.now_ms()) <= booking.terms.check_out.plus(days)
        };
        booking.ended_ms().is_none() && self.hotel_of(&booking.terms).is_ok_and(is_to_come)
    }
}
