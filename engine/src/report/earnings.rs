//! What bookings have earned, line by line.
//!
//! **Invariant**: the five lines of the price add up to [`Account::price`].

use std::ops::AddAssign;

use crate::booking::account::Account;
use crate::booking::{Booking, Status};
use crate::money::Amount;

/// Of one booking, or the sum of several. Minor units.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Earnings {
    /// Of the sold nights, after discounts.
    pub room_revenue: Amount,
    /// On `room_revenue`. The next three lines include their own.
    pub service_and_taxes: Amount,
    /// Nights that were given up and still cost: by an early check-out, or by a change.
    pub retained_nights: Amount,
    pub cancellation_fees: Amount,
    pub no_show_fees: Amount,
    /// What the policy would have cost beyond these two fees. It is no part of the price.
    pub waived_fees: Amount,
    pub account: Account,
}

impl Earnings {
    #[must_use]
    pub fn of(booking: &Booking) -> Self {
        let account = booking.account();
        let waived_fees = booking.decision().map_or(Amount::ZERO, |decision| decision.waived);
        let base = Self { account, ..Self::default() };
        match booking.status {
            Status::Cancelled(_) => Self { cancellation_fees: account.price, waived_fees, ..base },
            Status::NoShow(_) => Self { no_show_fees: account.price, waived_fees, ..base },
            Status::Confirmed | Status::CheckedIn | Status::CheckedOut(_) => {
                let mut room_revenue = Amount::ZERO;
                let mut with_taxes = Amount::ZERO;
                for (sold, line) in booking.sold_lines() {
                    let add_sold = |sum: Amount, nightly: Vec<Amount>| {
                        nightly
                            .into_iter()
                            .take(sold.nights().into())
                            .fold(sum, Amount::saturating_add)
                    };
                    room_revenue = add_sold(room_revenue, line.nightly_room());
                    with_taxes = add_sold(with_taxes, line.nightly_total());
                }
                Self {
                    room_revenue,
                    service_and_taxes: with_taxes.saturating_sub(room_revenue),
                    retained_nights: account.price.saturating_sub(with_taxes),
                    ..base
                }
            }
        }
    }
}

impl AddAssign for Earnings {
    fn add_assign(&mut self, more: Self) {
        for (sum, amount) in [
            (&mut self.room_revenue, more.room_revenue),
            (&mut self.service_and_taxes, more.service_and_taxes),
            (&mut self.retained_nights, more.retained_nights),
            (&mut self.cancellation_fees, more.cancellation_fees),
            (&mut self.no_show_fees, more.no_show_fees),
            (&mut self.waived_fees, more.waived_fees),
            (&mut self.account.price, more.account.price),
            (&mut self.account.received, more.account.received),
            (&mut self.account.refunded, more.account.refunded),
            (&mut self.account.charged_back, more.account.charged_back),
            (&mut self.account.goodwill, more.account.goodwill),
            (&mut self.account.written_off, more.account.written_off),
            (&mut self.account.owed_to_guest, more.account.owed_to_guest),
            (&mut self.account.owed_by_guest, more.account.owed_by_guest),
        ] {
            *sum = sum.saturating_add(amount);
        }
    }
}
