//! Money: whole minor units (satang for THB), shares in basis points, no floating point.
//!
//! Owns rounding (half-up, with 128-bit intermediate results) and splitting an amount by largest
//! remainder. **Invariant**: nothing overflows silently: a result that does not fit is `None`.

mod amount;
pub mod fx;
pub mod iso4217;

pub use amount::Amount;

use crate::codec::{Decode, Encode};

/// An ISO 4217 alphabetic code, upper case.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
pub struct Currency(pub [u8; 3]);

impl Currency {
    /// The Thai baht, whose minor unit is the satang.
    pub const THB: Self = Self(*b"THB");

    /// The code as text; `???` if its bytes are not UTF-8.
    #[must_use]
    #[inline]
    pub fn code(&self) -> &str {
        if *self == Self::THB { "THB" } else { std::str::from_utf8(&self.0).unwrap_or("???") }
    }
}

/// One hundred percent in basis points.
pub const WHOLE_BP: i64 = 10_000;

/// `amount × numerator / denominator`, half-up (away from zero at the half), in 128 bits. `None` if
/// the denominator is not positive or the result does not fit.
#[must_use]
#[inline]
pub fn ratio(amount: Amount, numerator: i64, denominator: i64) -> Option<Amount> {
    // Nearly all amounts are positive and small, and dividing 128 bits is slow.
    let product = amount.0.checked_mul(numerator).filter(|product| *product >= 0);
    if denominator > 0
        && let Some(raised) = product.and_then(|product| product.checked_add(denominator / 2))
    {
        return Some(Amount(raised / denominator));
    }
    wide_ratio(i128::from(amount.0).checked_mul(i128::from(numerator))?, i128::from(denominator))
}

/// `numerator / denominator`, half-up, for values that may be wider than an amount.
#[must_use]
pub fn wide_ratio(numerator: i128, denominator: i128) -> Option<Amount> {
    if denominator <= 0 {
        return None;
    }
    let half = denominator / 2;
    let rounded = if numerator >= 0 {
        numerator.checked_add(half)? / denominator
    } else {
        -(numerator.checked_neg()?.checked_add(half)? / denominator)
    };
    i64::try_from(rounded).ok().map(Amount)
}

/// Greatest product to which half of [`WHOLE_BP`] can be added without overflow.
const HALVED_MAX: i64 = i64::MAX - WHOLE_BP;

/// `basis_points` of `amount`, half-up.
#[must_use]
pub fn share(amount: Amount, basis_points: u16) -> Option<Amount> {
    // Amounts of a realistic size are divided in 64 bits: a 128-bit division takes many times as
    // long, and a search does thousands.
    if let Some(product) = amount.0.checked_mul(i64::from(basis_points))
        && let 0..=HALVED_MAX = product
    {
        return Some(Amount((product + WHOLE_BP / 2) / WHOLE_BP));
    }
    ratio(amount, i64::from(basis_points), WHOLE_BP)
}

/// Splits `amount` (≥ 0) in proportion to `weights` (≥ 0) by largest remainder; ties go to the
/// earlier part. The parts sum to `amount`. If all weights are zero, the split is even. `None` if
/// the amount or a weight is negative, or if there are no weights.
#[must_use]
pub fn split(amount: Amount, weights: &[Amount]) -> Option<Vec<Amount>> {
    let negative = |amount: &Amount| *amount < Amount::ZERO;
    if negative(&amount) || weights.is_empty() || weights.iter().any(negative) {
        return None;
    }
    let sum: i128 = weights.iter().map(|weight| i128::from(weight.0)).sum();
    let even = sum == 0;
    let whole = if even { weights.len() as i128 } else { sum };
    let mut parts = Vec::with_capacity(weights.len());
    let mut remainders = Vec::with_capacity(weights.len());
    let mut left = amount.0;
    for (position, &weight) in weights.iter().enumerate() {
        let product = i128::from(amount.0) * if even { 1 } else { i128::from(weight.0) };
        let part = i64::try_from(product / whole).ok()?;
        left -= part;
        parts.push(Amount(part));
        remainders.push((product % whole, position));
    }
    remainders.sort_by(|a, b| b.0.cmp(&a.0).then(a.1.cmp(&b.1)));
    for (_, position) in remainders.into_iter().take(usize::try_from(left).ok()?) {
        *parts.get_mut(position)? += Amount(1);
    }
    Some(parts)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn a_ratio_is_the_same_in_64_and_in_128_bits() {
        let edges =
            [i64::MIN, -15, -1, 0, 1, 2, 5, 15, 10_000, i64::MAX / 2, i64::MAX - 1, i64::MAX];
        for (amount, numerator) in edges.into_iter().flat_map(|one| edges.map(|other| (one, other)))
        {
            for denominator in edges {
                let wide =
                    wide_ratio(i128::from(amount) * i128::from(numerator), denominator.into());
                assert_eq!(ratio(Amount(amount), numerator, denominator), wide);
            }
        }
    }

    #[test]
    fn halves_go_away_from_zero() {
        assert_eq!(share(Amount(5), 1_000), Some(Amount(1))); // 0.5
        assert_eq!(share(Amount(4), 1_000), Some(Amount::ZERO));
        assert_eq!(share(Amount(-5), 1_000), Some(Amount(-1)));
        assert_eq!(share(Amount(370_368), 1_000), Some(Amount(37_037)));
        assert_eq!(ratio(Amount::MAX, i64::MAX, 1), None);
        assert_eq!(ratio(Amount(1), 1, 0), None);
    }

    #[test]
    fn remainders_go_to_the_largest_then_the_earlier() {
        assert_eq!(
            split(Amount(100), &[1, 1, 1].map(Amount)),
            Some(vec![Amount(34), Amount(33), Amount(33)])
        );
        assert_eq!(
            split(Amount(5), &[Amount::ZERO, Amount::ZERO]),
            Some(vec![Amount(3), Amount(2)])
        );
        assert_eq!(
            split(Amount(10), &[1, 2, 1].map(Amount)),
            Some(vec![Amount(3), Amount(5), Amount(2)])
        );
        assert_eq!(split(Amount(-1), &[Amount(1)]), None);
        assert_eq!(split(Amount(1), &[]), None);
    }

    proptest! {
        #[test]
        fn a_share_is_the_same_in_64_bits_as_in_128(amount: i64, small in -1i64 << 40..1 << 40, bp: u16) {
            for amount in [amount, small, HALVED_MAX / i64::from(bp.max(1))] {
                prop_assert_eq!(share(Amount(amount), bp), ratio(Amount(amount), i64::from(bp), WHOLE_BP));
            }
        }

        #[test]
        fn parts_sum_to_the_whole(amount in 0i64..1 << 40, weights in proptest::collection::vec((0i64..1 << 32).prop_map(Amount), 1..40)) {
            let parts = split(Amount(amount), &weights).unwrap();
            prop_assert_eq!(parts.iter().sum::<Amount>(), Amount(amount));
            prop_assert!(parts.iter().all(|&part| part >= Amount::ZERO));
        }
    }
}
