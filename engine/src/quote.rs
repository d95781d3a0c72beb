//! Quotes: the price of a stay, line by line, in this order: nights and extras → promotion →
//! service charge → VAT → provincial fee.
//!
//! Amounts are rounded half-up per room and stay, so two rooms cost exactly twice as much as one.
//! With exclusive prices, the total is the sum of the parts. With inclusive prices, the total is
//! given, and the room part is what the other parts leave. **Invariant**: the parts of a quote add
//! up to its total.

mod nightly;
pub mod runs;
pub mod tax;

pub use nightly::{Breakdown, Nightly};
pub use tax::Taxes;

use crate::codec::{Decode, Encode};
use crate::few::{Few, Rare};
use crate::money::{Amount, WHOLE_BP, share, split, wide_ratio};
use tax::VatOn;

/// The price of one room for the whole stay, in minor units. Its encoding leaves out `runs`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RoomQuote {
    /// Prices, extras, discounts and tax rates of the nights.
    pub nightly: Nightly,
    /// The promotion's discount on prices and extras, before service charge and taxes; 0 to their
    /// sum.
    pub discount: Amount,
    /// The room line: prices and extras without the discount, service charge and taxes.
    pub room: Amount,
    pub service: Amount,
    pub vat: Amount,
    pub fee: Amount,
    /// `room + service + vat + fee`.
    pub total: Amount,
}

/// The listed price of one room, night by night, in minor units: what a quote is made from.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Nights {
    pub prices: Few<Amount, 4>,
    /// As long as `prices`, or empty if nothing is added.
    pub extras: Few<Amount, 2>,
}

/// A promotion's discount on one room and stay.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Discount {
    /// Basis points of all nights and extras, 0–10,000.
    PercentBp(u16),
    /// Minor units; never more than the price it is taken from.
    Fixed(Amount),
}

/// Versions of the data that a quote was made from. While both are current, so is the quote.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Version {
    /// Of the rate plan's prices, and of the catalogue records that they depend on.
    pub rates: u32,
    /// Of the tax table.
    pub taxes: u32,
}

/// The parts of a stay's price, without its nights: what a search needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct Parts {
    pub room: Amount,
    pub service: Amount,
    pub vat: Amount,
    pub fee: Amount,
    pub total: Amount,
}

/// The parts of the price of one room whose nights cost `sum` together. `None` on overflow.
///
/// `s`, `v` and `f` are the rates of service charge, VAT and fee; `½↑` rounds half-up. Exclusive:
/// `service = ½↑(s·room)`, `fee = ½↑(f·room)`, `vat = ½↑(v·(the lines it covers))`, usually room
/// and service charge. Inclusive: with the total `T`, the covered lines `c` as a multiple of the
/// room (usually `1+s`) and `D = 1 + s + f + v·c`, the exact room part is `T/D`. Service, VAT and
/// fee are their exact shares of it, rounded half-up, and `room = T − service − vat − fee`.
#[must_use]
pub fn parts(sum: Amount, inclusive: bool, taxes: Taxes) -> Option<Parts> {
    if !inclusive {
        let service = share(sum, taxes.service_bp)?;
        let fee = share(sum, taxes.fee_bp)?;
        let covered = if taxes.vat_on == VatOn::USUAL {
            sum.checked_add(service)?
        } else {
            Amount::checked_sum(covered(taxes.vat_on, [sum, service, fee]))?
        };
        let vat = share(covered, taxes.vat_bp)?;
        let total = sum.checked_add(service)?.checked_add(vat)?.checked_add(fee)?;
        return Some(Parts { room: sum, service, vat, fee, total });
    }
    let whole = i128::from(WHOLE_BP);
    let total = i128::from(sum.0);
    let (s, v, f) =
        (i128::from(taxes.service_bp), i128::from(taxes.vat_bp), i128::from(taxes.fee_bp));
    // Both are in basis points squared.
    let vat_share = v * covered(taxes.vat_on, [whole, s, f]).sum::<i128>();
    let divisor = (whole + s + f) * whole + vat_share;
    let service = wide_ratio(total * s * whole, divisor)?;
    let vat = wide_ratio(total * vat_share, divisor)?;
    let fee = wide_ratio(total * f * whole, divisor)?;
    Some(Parts { room: sum - service - vat - fee, service, vat, fee, total: sum })
}

/// The lines among room, service charge and fee that VAT covers.
fn covered<T>(vat_on: VatOn, lines: [T; 3]) -> impl Iterator<Item = T> {
    let kinds = [VatOn::ROOM, VatOn::SERVICE, VatOn::FEE];
    lines.into_iter().zip(kinds).filter(move |line| vat_on.covers(line.1)).map(|line| line.0)
}

impl Discount {
    /// The discount on `amount` (≥ 0): from 0 to all of it. `None` on overflow.
    #[must_use]
    pub fn of(self, amount: Amount) -> Option<Amount> {
        let off = match self {
            Self::PercentBp(basis_points) => share(amount, basis_points)?,
            Self::Fixed(off) => off,
        };
        Some(off.clamp(Amount::ZERO, amount.max(Amount::ZERO)))
    }
}

impl Nights {
    /// The sum of all nights and extras. `None` on overflow.
    #[must_use]
    pub fn sum(&self) -> Option<Amount> {
        Amount::checked_sum(self.prices.iter().chain(&self.extras).copied())
    }
}

/// The quote of one room from the listed prices of its nights. `None` on overflow, without nights,
/// or if `extras` is neither empty nor as long as `prices`.
#[must_use]
pub fn room(
    nights: Nights,
    inclusive: bool,
    taxes: Taxes,
    discount: Option<Discount>,
) -> Option<RoomQuote> {
    let listed = nights.sum()?;
    let Nights { prices, extras } = nights;
    if prices.is_empty() || (!extras.is_empty() && extras.len() != prices.len()) {
        return None;
    }
    let discount = match discount {
        Some(discount) => discount.of(listed)?,
        None => Amount::ZERO,
    };
    let Parts { room, service, vat, fee, total } = parts(listed - discount, inclusive, taxes)?;
    let extras = extras.into_iter().collect();
    let nightly = Breakdown { prices, extras, inclusive, ..Breakdown::default() }.into();
    Some(RoomQuote { nightly, discount, room, service, vat, fee, total })
}

impl RoomQuote {
    pub(crate) const fn parts(&self) -> Parts {
        let Self { room, service, vat, fee, total, .. } = *self;
        Parts { room, service, vat, fee, total }
    }

    /// Whether it is complete: it has this many nights, all with the same tax rates, and its parts
    /// add up and are not negative.
    #[must_use]
    pub fn is_whole(&self, nights: u16) -> bool {
        let parts = [self.room, self.service, self.vat, self.fee];
        let total = Amount::checked_sum(parts);
        let (nights, extras) = (usize::from(nights), self.nightly.extras());
        self.nightly.nights() == nights
            && (extras.is_empty() || extras.len() == nights)
            && self.nightly.prices().all(|price| price >= Amount::ZERO)
            && extras.iter().chain(&parts).all(|&amount| amount >= Amount::ZERO)
            && self.discount >= Amount::ZERO
            && self.nightly.runs().is_empty()
            && total == Some(self.total)
    }

    /// The listed price of each night, extras included. The sum is `discount` plus `total` for
    /// inclusive prices, or `discount` plus `room` for exclusive ones.
    #[must_use]
    pub fn nightly_listed(&self) -> Vec<Amount> {
        if self.nightly.extras().is_empty() {
            return self.nightly.prices().collect();
        }
        let both = self.nightly.prices().zip(self.nightly.extras());
        both.map(|(price, extra)| price.saturating_add(*extra)).collect()
    }

    /// The same quote with these discounts per night, which sum to `discount`.
    #[must_use]
    pub fn with_discounts(mut self, discounts: Vec<Amount>) -> Self {
        let even = split(self.discount, &self.nightly_listed());
        let is_even = even.as_ref() == Some(&discounts);
        let discounts = if is_even { Rare::default() } else { discounts.into() };
        self.nightly.change(|full| full.discounts = discounts);
        self
    }

    /// The discount of each night; sums to `discount`.
    #[must_use]
    pub fn nightly_discount(&self) -> Vec<Amount> {
        if self.nightly.discounts().is_empty() {
            return split(self.discount, &self.nightly_listed()).unwrap_or_default();
        }
        self.nightly.discounts().to_vec()
    }

    /// The room part of each night; sums to `room`.
    #[must_use]
    pub fn nightly_room(&self) -> Vec<Amount> {
        if self.nightly.inclusive() {
            self.by_night(|all| all.room)
        } else {
            self.as_listed(|all| all.room)
        }
    }

    /// Each night with its share of service charge and taxes; sums to `total`.
    #[must_use]
    pub fn nightly_total(&self) -> Vec<Amount> {
        if self.nightly.inclusive() {
            self.as_listed(|all| all.total)
        } else {
            self.by_night(|all| all.total)
        }
    }

    /// The part of the listed price that is for children.
    #[must_use]
    pub fn extras_listed(&self) -> Amount {
        self.nightly.extras().iter().fold(Amount::ZERO, |sum, &extra| sum.saturating_add(extra))
    }

    /// A part that equals the listed prices minus the discount, by night.
    fn as_listed(&self, part: impl Fn(&Parts) -> Amount) -> Vec<Amount> {
        if self.discount == Amount::ZERO { self.nightly_listed() } else { self.by_night(part) }
    }

    fn by_night(&self, part: impl Fn(&Parts) -> Amount) -> Vec<Amount> {
        let mut weights = self.nightly_listed();
        for (weight, off) in weights.iter_mut().zip(self.nightly.discounts()) {
            *weight = weight.saturating_sub(*off);
        }
        self.split_part(part, &weights)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const DEFAULT: Taxes = Taxes::DEFAULT;

    fn listed(prices: &[Amount]) -> Nights {
        Nights { prices: prices.to_vec().into(), ..Nights::default() }
    }

    #[test]
    fn golden_one_thousand_exclusive() {
        let quote = room(listed(&[Amount(100_000)]), false, DEFAULT, None).unwrap();
        assert_eq!(
            (quote.service, quote.vat, quote.total),
            (Amount(10_000), Amount(7_700), Amount(117_700))
        );
    }

    #[test]
    fn golden_three_nights_are_rounded_per_stay_not_per_night() {
        let quote = room(listed(&[Amount(123_456); 3]), false, DEFAULT, None).unwrap();
        assert_eq!(
            (quote.room, quote.service, quote.vat),
            (Amount(370_368), Amount(37_037), Amount(28_518))
        );
        assert_eq!(quote.total, Amount(435_923));
        assert_eq!(quote.total + quote.total, Amount(871_846), "two rooms cost twice one room");
        assert_eq!(quote.nightly_total().iter().sum::<Amount>(), quote.total);
    }

    #[test]
    fn golden_inclusive_parts_add_up_to_the_total() {
        let quote = room(listed(&[Amount(99_990)]), true, DEFAULT, None).unwrap();
        assert_eq!(quote.total, Amount(99_990));
        assert_eq!(quote.room + quote.service + quote.vat + quote.fee, Amount(99_990));
        assert_eq!(
            (quote.room, quote.service, quote.vat),
            (Amount(84_954), Amount(8_495), Amount(6_541))
        );
    }

    #[test]
    fn golden_a_discount_is_taken_before_service_charge_and_taxes() {
        let off = Some(Discount::PercentBp(1_500));
        let quote = room(listed(&[Amount(123_456); 3]), false, DEFAULT, off).unwrap();
        assert_eq!((quote.discount, quote.room), (Amount(55_555), Amount(314_813)));
        // 10 % of 3,148.13; 7 % of 3,462.94.
        assert_eq!(
            (quote.service, quote.vat, quote.total),
            (Amount(31_481), Amount(24_241), Amount(370_535))
        );
        assert_eq!(quote.nightly_room(), [104_938, 104_938, 104_937].map(Amount));
        assert_eq!(quote.nightly_total().iter().sum::<Amount>(), quote.total);
    }

    #[test]
    fn golden_an_inclusive_discount_is_taken_from_the_total_before_it_is_split() {
        let off = Some(Discount::PercentBp(1_000));
        let quote = room(listed(&[Amount(99_990)]), true, DEFAULT, off).unwrap();
        assert_eq!((quote.discount, quote.total), (Amount(9_999), Amount(89_991)));
        assert_eq!(
            (quote.room, quote.service, quote.vat),
            (Amount(76_458), Amount(7_646), Amount(5_887))
        );
    }

    #[test]
    fn vat_covers_the_lines_that_are_configured() {
        let of = |inclusive, lines: u8| {
            let taxes = Taxes { fee_bp: 300, vat_on: VatOn(lines), ..DEFAULT };
            let quote = room(listed(&[Amount(100_000)]), inclusive, taxes, None).unwrap();
            [quote.room, quote.service, quote.vat, quote.fee, quote.total]
        };
        assert_eq!(of(false, VatOn::ROOM.0), [100_000, 10_000, 7_000, 3_000, 120_000].map(Amount));
        assert_eq!(of(false, VatOn::SERVICE.0), [100_000, 10_000, 700, 3_000, 113_700].map(Amount));
        assert_eq!(of(false, VatOn::USUAL.0), [100_000, 10_000, 7_700, 3_000, 120_700].map(Amount));
        assert_eq!(of(false, 7), [100_000, 10_000, 7_910, 3_000, 120_910].map(Amount));
        // In reverse: the inclusive total gives the same room part.
        let back = |total, lines| {
            let taxes = Taxes { fee_bp: 300, vat_on: VatOn(lines), ..DEFAULT };
            room(listed(&[total]), true, taxes, None).unwrap().room
        };
        assert_eq!(
            [
                back(Amount(120_000), 1),
                back(Amount(113_700), 2),
                back(Amount(120_700), 3),
                back(Amount(120_910), 7)
            ],
            [100_000; 4].map(Amount)
        );
    }

    #[test]
    fn extras_are_part_of_what_service_taxes_and_discounts_are_taken_from() {
        let nights = Nights {
            prices: vec![Amount(100_000); 2].into(),
            extras: vec![Amount(30_000), Amount::ZERO].into(),
        };
        let quote = room(nights, false, DEFAULT, Some(Discount::Fixed(Amount(10_000)))).unwrap();
        assert_eq!(
            (quote.room, quote.service, quote.vat),
            (Amount(220_000), Amount(22_000), Amount(16_940))
        );
        assert_eq!(quote.extras_listed(), Amount(30_000));
        assert_eq!(quote.nightly_listed(), [130_000, 100_000].map(Amount));
        assert_eq!(quote.nightly_room(), [124_348, 95_652].map(Amount));
    }

    #[test]
    fn a_fixed_discount_is_between_zero_and_the_room_price() {
        let price = |off| room(listed(&[Amount(50_000)]), false, DEFAULT, Some(off)).unwrap();
        assert_eq!((price(Discount::Fixed(Amount(50_001))).discount, 0), (Amount(50_000), 0));
        assert_eq!(price(Discount::Fixed(Amount(50_001))).total, Amount::ZERO);
        assert_eq!(price(Discount::PercentBp(u16::MAX)).total, Amount::ZERO);
        assert_eq!(price(Discount::Fixed(Amount(-1))).discount, Amount::ZERO);
        assert_eq!(price(Discount::Fixed(Amount(50_000))).nightly_total(), [0].map(Amount));
    }

    #[test]
    fn a_sum_past_64_bits_is_none() {
        let price = |prices: &[Amount]| room(listed(prices), false, DEFAULT, None);
        assert_eq!(price(&[Amount::MAX, Amount(1)]), None);
        assert_eq!(price(&[Amount::MAX]), None);
        assert_eq!(price(&[]), None);
        let uneven = Nights { prices: vec![Amount(1); 2].into(), extras: vec![Amount(1)].into() };
        assert_eq!(room(uneven, false, DEFAULT, None), None);
    }

    fn some_discount() -> impl Strategy<Value = Option<Discount>> {
        prop_oneof![
            Just(None),
            (0u16..=10_000).prop_map(|off| Some(Discount::PercentBp(off))),
            (0i64..1 << 36).prop_map(|off| Some(Discount::Fixed(Amount(off)))),
        ]
    }

    proptest! {
        #[test]
        fn parts_always_add_up(
            nights in proptest::collection::vec([0i64..1 << 32, 0i64..1 << 24].prop_map(|[price, extra]| (Amount(price), Amount(extra))), 1..60),
            with_extras: bool, inclusive: bool, discount in some_discount(),
            service_bp in 0u16..=3_000, vat_bp in 0u16..=3_000, fee_bp in 0u16..=300, vat_on in 0u8..8,
        ) {
            let (prices, extras): (Vec<_>, Vec<_>) = nights.into_iter().unzip();
            let extras = if with_extras { extras } else { Vec::new() };
            let nights = Nights { prices: prices.into(), extras: extras.into() };
            let listed = nights.sum().unwrap();
            let taxes = Taxes { service_bp, vat_bp, fee_bp, vat_on: VatOn(vat_on) };
            let quote = room(nights, inclusive, taxes, discount).unwrap();
            prop_assert_eq!(quote.room + quote.service + quote.vat + quote.fee, quote.total);
            prop_assert!([quote.room, quote.service, quote.vat, quote.fee].iter().all(|&part| part >= Amount::ZERO));
            prop_assert_eq!(quote.nightly_listed().iter().sum::<Amount>(), listed);
            prop_assert_eq!(quote.nightly_room().iter().sum::<Amount>(), quote.room);
            prop_assert_eq!(quote.nightly_total().iter().sum::<Amount>(), quote.total);
            let before = if inclusive { quote.total } else { quote.room };
            prop_assert_eq!(before + quote.discount, listed);
        }
    }
}
