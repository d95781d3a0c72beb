//! What a quote says about each night, in 24 bytes for an ordinary stay.
//!
//! Every hold and booking keeps a quote, and most are for a few nights that have only a price.
//! **Invariant**: whatever fits the short form has it, so equal values compare equal.

use super::runs::Run;
use crate::few::{Few, Rare};
use crate::money::Amount;

/// Nights of the short form.
const SHORT_NIGHTS: usize = 5;

/// The nights of a quote in full, to make or change a [`Nightly`].
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Breakdown {
    /// The price of each night for the adults, as the rate plan gives it.
    pub prices: Few<Amount, 4>,
    /// What children add to each night; empty if nothing.
    pub extras: Rare<Amount, 4>,
    /// Whether prices and extras include service charge and taxes.
    pub inclusive: bool,
    /// The discount of each night; empty if it is divided in proportion to the listed prices.
    pub discounts: Rare<Amount, 4>,
    /// Empty if all nights have the tax rates of the original booking. After a change that brings
    /// other rates: all nights, grouped by their rates.
    pub runs: Box<[Run]>,
}

/// A [`Breakdown`] as a quote keeps it. Its methods return the fields of the same names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Nightly(Form);

#[derive(Debug, Clone, PartialEq, Eq)]
enum Form {
    /// Prices from `nights` on are zero.
    Short {
        inclusive: bool,
        nights: u8,
        prices: [u32; SHORT_NIGHTS],
    },
    Full(Box<Breakdown>),
}

impl From<Breakdown> for Nightly {
    #[inline]
    fn from(full: Breakdown) -> Self {
        Self(full.shortened().unwrap_or_else(|| Form::Full(Box::new(full))))
    }
}

impl Nightly {
    #[inline]
    pub fn prices(&self) -> impl Iterator<Item = Amount> {
        let (short, full): (&[u32], &[Amount]) = match &self.0 {
            Form::Short { prices, .. } => (prices.get(..self.nights()).unwrap_or(prices), &[]),
            Form::Full(full) => (&[], &full.prices),
        };
        short.iter().map(|&price| Amount(price.into())).chain(full.iter().copied())
    }

    /// Number of prices.
    #[must_use]
    #[inline]
    pub fn nights(&self) -> usize {
        match &self.0 {
            Form::Short { nights, .. } => usize::from(*nights),
            Form::Full(full) => full.prices.len(),
        }
    }

    #[must_use]
    #[inline]
    pub fn inclusive(&self) -> bool {
        match &self.0 {
            Form::Short { inclusive, .. } => *inclusive,
            Form::Full(full) => full.inclusive,
        }
    }

    #[must_use]
    #[inline]
    pub fn extras(&self) -> &[Amount] {
        self.full().map_or(&[], |full| &full.extras)
    }

    #[must_use]
    #[inline]
    pub fn discounts(&self) -> &[Amount] {
        self.full().map_or(&[], |full| &full.discounts)
    }

    #[must_use]
    #[inline]
    pub fn runs(&self) -> &[Run] {
        self.full().map_or(&[], |full| &full.runs)
    }

    /// Changes it by way of its full form.
    pub fn change(&mut self, change: impl FnOnce(&mut Breakdown)) {
        let mut full = self.full().cloned().unwrap_or_else(|| Breakdown {
            prices: self.prices().collect(),
            inclusive: self.inclusive(),
            ..Breakdown::default()
        });
        change(&mut full);
        *self = full.into();
    }

    #[inline]
    fn full(&self) -> Option<&Breakdown> {
        match &self.0 {
            Form::Short { .. } => None,
            Form::Full(full) => Some(full),
        }
    }
}

impl Breakdown {
    /// The short form, if nothing is lost by it.
    #[inline]
    fn shortened(&self) -> Option<Form> {
        let Self { prices: listed, extras, inclusive, discounts, runs } = self;
        if !(extras.is_empty() && discounts.is_empty() && runs.is_empty()) {
            return None;
        }
        let mut prices = [0; SHORT_NIGHTS];
        for (short, price) in prices.get_mut(..listed.len())?.iter_mut().zip(listed) {
            *short = u32::try_from(price.0).ok()?;
        }
        Some(Form::Short { inclusive: *inclusive, nights: listed.len().try_into().ok()?, prices })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn amounts(count_max: usize) -> impl Strategy<Value = Vec<Amount>> {
        let edges = proptest::sample::select(vec![-1, 0, (1 << 32) - 1, 1 << 32]);
        let amount = prop_oneof![4 => 0i64..1 << 32, 1 => edges].prop_map(Amount);
        proptest::collection::vec(amount, 0..=count_max)
    }

    proptest! {
        #[test]
        fn nothing_is_lost_in_either_form(
            prices in amounts(SHORT_NIGHTS + 1), extras in amounts(1), discounts in amounts(1),
            inclusive: bool,
        ) {
            let (prices, extras, discounts) = (prices.into(), extras.into(), discounts.into());
            let full = Breakdown { prices, extras, inclusive, discounts, runs: Box::default() };
            let mut nightly = Nightly::from(full.clone());
            prop_assert_eq!(&full.prices, &nightly.prices().collect::<Vec<_>>());
            prop_assert_eq!((nightly.nights(), nightly.inclusive()), (full.prices.len(), inclusive));
            prop_assert_eq!(nightly.extras(), &*full.extras);
            prop_assert_eq!(nightly.discounts(), &*full.discounts);
            nightly.change(|seen| assert_eq!(std::mem::take(seen), full));
            prop_assert_eq!(nightly, Breakdown::default().into());
        }
    }
}
