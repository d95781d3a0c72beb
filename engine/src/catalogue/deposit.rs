//! Deposits: the part of a line's price that is due at booking. The rest is paid at the hotel.

use crate::codec::{Decode, Encode};
use crate::money::{Amount, WHOLE_BP, share};

/// What is due at booking, never more than the line's total.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub enum Deposit {
    /// The whole total.
    #[default]
    Whole,
    /// Basis points of the line's total with taxes, 0–10,000, rounded half up.
    PercentBp(u16),
    /// The actual prices of the first n nights, with their share of service charge and taxes.
    Nights(u8),
    /// Minor units, for each line of the booking.
    Fixed(Amount),
}

impl Deposit {
    /// Whether the value is in range.
    #[must_use]
    pub fn is_valid(self) -> bool {
        match self {
            Self::Whole | Self::Nights(_) => true,
            Self::PercentBp(basis_points) => i64::from(basis_points) <= WHOLE_BP,
            Self::Fixed(amount) => amount >= Amount::ZERO,
        }
    }

    /// Whether nothing is due at booking, whatever the price.
    #[must_use]
    pub const fn is_nothing(self) -> bool {
        matches!(self, Self::PercentBp(0) | Self::Nights(0) | Self::Fixed(Amount(0)))
    }

    /// What is due of `total` if the nights cost `nightly`: within `0..=total`.
    #[must_use]
    pub fn due(self, total: Amount, nightly: &[Amount]) -> Amount {
        let due = match self {
            Self::Whole => total,
            Self::PercentBp(basis_points) => share(total, basis_points).unwrap_or(total),
            Self::Nights(count) => {
                let nights = nightly.iter().copied().take(usize::from(count));
                nights.fold(Amount::ZERO, Amount::saturating_add)
            }
            Self::Fixed(amount) => amount,
        };
        due.clamp(Amount::ZERO, total.max(Amount::ZERO))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deposit_is_a_share_some_nights_or_an_amount_and_never_more_than_the_total() {
        let due = |deposit: Deposit| {
            deposit.due(Amount(30_001), &[Amount(10_001), Amount(10_000), Amount(10_000)])
        };
        assert_eq!(due(Deposit::Whole), Amount(30_001));
        assert_eq!(due(Deposit::PercentBp(5_000)), Amount(15_001), "half-up");
        assert_eq!(due(Deposit::PercentBp(0)), Amount::ZERO);
        assert_eq!(due(Deposit::Nights(1)), Amount(10_001));
        assert_eq!(due(Deposit::Nights(9)), Amount(30_001));
        assert_eq!(due(Deposit::Fixed(Amount(500))), Amount(500));
        assert_eq!(due(Deposit::Fixed(Amount(90_000))), Amount(30_001));
        assert!(Deposit::PercentBp(10_000).is_valid() && !Deposit::PercentBp(10_001).is_valid());
        assert!(Deposit::Fixed(Amount::ZERO).is_valid() && !Deposit::Fixed(Amount(-1)).is_valid());
    }
}
