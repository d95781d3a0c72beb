//! Quotes whose nights have different tax rates. A booking keeps the rates that its nights were
//! made with; nights that a change adds have those of the change.
//!
//! Adjacent nights with the same rates form a run, which is rounded like a stay of its own.
//! **Invariant**: the parts of the runs add up to those of the quote.

use super::{Breakdown, Nights, Parts, RoomQuote, Taxes, parts};
use crate::codec::{Decode, Encode};
use crate::money::{Amount, split};

/// Adjacent nights with the same tax rates, and the parts of their price.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Run {
    pub nights: u16,
    pub taxes: Taxes,
    pub parts: Parts,
}

/// The tax rates of consecutive nights, in runs that are as long as possible.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Shares(Vec<(u16, Taxes)>);

impl Shares {
    /// Appends nights.
    pub fn push(&mut self, nights: u16, taxes: Taxes) {
        match self.0.last_mut() {
            _ if nights == 0 => {}
            Some(last) if last.1 == taxes => last.0 = last.0.saturating_add(nights),
            _ => self.0.push((nights, taxes)),
        }
    }

    /// The tax rates of all nights, if they are the same.
    #[must_use]
    pub fn all(&self) -> Option<Taxes> {
        match self.0.as_slice() {
            [(_, taxes)] => Some(*taxes),
            _ => None,
        }
    }

    /// Appends the nights `skip..skip + count` of another list.
    pub fn push_part(&mut self, of: &Self, mut skip: u16, mut count: u16) {
        for &(nights, taxes) in &of.0 {
            let passed = skip.min(nights);
            let taken = count.min(nights - passed);
            self.push(taken, taxes);
            skip -= passed;
            count -= taken;
        }
    }
}

/// The quote of one room from the discount of each night and the tax rates of each run. `None` on
/// overflow, or if the lists do not have the same number of nights.
#[must_use]
pub fn in_runs(
    nights: Nights,
    inclusive: bool,
    discounts: Vec<Amount>,
    shares: &Shares,
) -> Option<RoomQuote> {
    let Nights { prices, extras } = nights;

    let discount = Amount::checked_sum(discounts.iter().copied())?;
    let extras = extras.into_iter().collect();
    let mut quote = RoomQuote {
        nightly: Breakdown { prices, extras, inclusive, ..Breakdown::default() }.into(),
        discount,
        room: Amount::ZERO,
        service: Amount::ZERO,
        vat: Amount::ZERO,
        fee: Amount::ZERO,
        total: Amount::ZERO,
    };
    let listed = quote.nightly_listed();
    let (mut left, mut off) = (listed.as_slice(), discounts.as_slice());
    let mut runs = Vec::with_capacity(shares.0.len());
    let mut whole = Parts::default();
    for &(nights, taxes) in &shares.0 {
        let (these, later) = left.split_at_checked(usize::from(nights))?;
        let (these_off, later_off) = off.split_at_checked(usize::from(nights))?;
        (left, off) = (later, later_off);
        let mut amounts = these.iter().zip(these_off);
        let sum = amounts.try_fold(Amount::ZERO, |sum, (listed, off)| {
            sum.checked_add(listed.checked_sub(*off)?)
        })?;
        let parts = parts(sum, inclusive, taxes)?;
        whole = whole.plus(parts)?;
        runs.push(Run { nights, taxes, parts });
    }
    if !left.is_empty() || !off.is_empty() || runs.is_empty() {
        return None;
    }
    let Parts { room, service, vat, fee, total } = whole;
    quote.nightly.change(|full| full.runs = runs.into());
    let quote = RoomQuote { room, service, vat, fee, total, ..quote };
    Some(quote.with_discounts(discounts))
}

impl RoomQuote {
    /// The tax rates of its nights; `usual` if it has no runs.
    #[must_use]
    pub fn shares(&self, usual: Taxes) -> Shares {
        let mut shares = Shares::default();
        match self.nightly.runs() {
            [] => shares.push(u16::try_from(self.nightly.nights()).unwrap_or(u16::MAX), usual),
            runs => runs.iter().for_each(|run| shares.push(run.nights, run.taxes)),
        }
        shares
    }

    /// Divides one of its parts among the nights, in proportion to `weights`, run by run.
    pub(super) fn split_part(
        &self,
        part: impl Fn(&Parts) -> Amount,
        weights: &[Amount],
    ) -> Vec<Amount> {
        if self.nightly.runs().is_empty() {
            return split(part(&self.parts()), weights).unwrap_or_default();
        }
        let mut nights = Vec::with_capacity(weights.len());
        let mut left = weights;
        for run in self.nightly.runs() {
            let (these, later) = left.split_at(left.len().min(usize::from(run.nights)));
            nights.extend(split(part(&run.parts), these).unwrap_or_default());
            left = later;
        }
        nights
    }
}

impl Parts {
    /// The part that listed prices stand for.
    pub(crate) const fn on_basis(self, inclusive: bool) -> Amount {
        if inclusive { self.total } else { self.room }
    }

    pub(crate) fn plus(self, other: Self) -> Option<Self> {
        Some(Self {
            room: self.room.checked_add(other.room)?,
            service: self.service.checked_add(other.service)?,
            vat: self.vat.checked_add(other.vat)?,
            fee: self.fee.checked_add(other.fee)?,
            total: self.total.checked_add(other.total)?,
        })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::quote::{self, Discount};

    const NONE: Taxes = Taxes { service_bp: 0, vat_bp: 0, ..Taxes::DEFAULT };

    fn listed(prices: &[Amount]) -> Nights {
        Nights { prices: prices.to_vec().into(), ..Nights::default() }
    }

    fn shares(runs: &[(u16, Taxes)]) -> Shares {
        let mut shares = Shares::default();
        runs.iter().for_each(|&(nights, taxes)| shares.push(nights, taxes));
        shares
    }

    #[test]
    fn golden_nights_keep_their_taxes_and_a_new_one_has_its_own() {
        let shares = shares(&[(2, Taxes::DEFAULT), (1, NONE)]);
        let quote =
            in_runs(listed(&[Amount(100_000); 3]), false, vec![Amount::ZERO; 3], &shares).unwrap();
        assert_eq!(quote.nightly_total(), [117_700, 117_700, 100_000].map(Amount));
        assert_eq!(quote.nightly_room(), [100_000; 3].map(Amount));
        assert_eq!(
            (quote.service, quote.vat, quote.total),
            (Amount(20_000), Amount(15_400), Amount(335_400))
        );
    }

    #[test]
    fn golden_an_inclusive_total_stays_whatever_its_parts() {
        let shares = shares(&[(1, Taxes::DEFAULT), (1, NONE)]);
        let quote =
            in_runs(listed(&[Amount(99_990); 2]), true, vec![Amount::ZERO; 2], &shares).unwrap();
        assert_eq!(quote.nightly_total(), [99_990; 2].map(Amount));
        assert_eq!(quote.nightly_room(), [84_954, 99_990].map(Amount));
        assert_eq!(
            (quote.room, quote.service, quote.vat),
            (Amount(184_944), Amount(8_495), Amount(6_541))
        );
    }

    #[test]
    fn runs_are_as_long_as_they_can_be() {
        let mut all = shares(&[(2, NONE), (0, Taxes::DEFAULT), (3, NONE)]);
        assert_eq!((all.0.len(), all.all()), (1, Some(NONE)));
        all.push(4, Taxes::DEFAULT);
        let mut part = Shares::default();
        part.push_part(&all, 4, 3);
        assert_eq!(part, shares(&[(1, NONE), (2, Taxes::DEFAULT)]));
        assert_eq!(part.all(), None);
    }

    #[test]
    fn shares_of_other_nights_are_none() {
        let quote = |nights| {
            in_runs(
                listed(&[Amount(1), Amount(1)]),
                false,
                vec![Amount::ZERO, Amount::ZERO],
                &shares(&[(nights, NONE)]),
            )
        };
        assert!(quote(2).is_some());
        assert_eq!((quote(1), quote(3), quote(0)), (None, None, None));
    }

    proptest! {
        #[test]
        fn parts_and_nights_of_runs_add_up(
            nights in proptest::collection::vec((0i64..1 << 32, 0i64..1 << 20, 0u16..3), 1..40),
            inclusive: bool,
        ) {
            let (mut prices, mut off, mut runs) = (Vec::new(), Vec::new(), Shares::default());
            for (price, less, fee) in nights {
                prices.push(Amount(price));
                off.push(Amount(less.min(price)));
                runs.push(1, Taxes { fee_bp: fee * 100, ..Taxes::DEFAULT });
            }
            let quote = in_runs(listed(&prices), inclusive, off.clone(), &runs).unwrap();
            prop_assert_eq!(quote.room + quote.service + quote.vat + quote.fee, quote.total);
            prop_assert_eq!(quote.nightly_room().iter().sum::<Amount>(), quote.room);
            prop_assert_eq!(quote.nightly_total().iter().sum::<Amount>(), quote.total);
            prop_assert_eq!(quote.nightly_discount().iter().sum::<Amount>(), quote.discount);
            prop_assert_eq!(quote.shares(NONE), runs.clone());
            if let Some(taxes) = runs.all() {
                let less = Some(Discount::Fixed(off.iter().sum()));
                let alike = quote::room(listed(&prices), inclusive, taxes, less).unwrap();
                prop_assert_eq!(quote.total, alike.total, "one run is a stay like any other");
            }
        }
    }
}
