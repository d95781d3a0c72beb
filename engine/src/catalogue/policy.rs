//! Cancellation policies: what cancelling costs, depending on the time left until check-in.
//!
//! Tiers are ordered from the earliest deadline to the latest. The fee is that of the first tier
//! whose deadline has not passed; the second that a deadline names still belongs to the tier. After
//! the last deadline the fee is the whole total. A policy without tiers is free.

use crate::civil::{LogTimeMs, Night};
use crate::codec::{Decode, Encode};
use crate::few::Few;
use crate::limits::POLICY_TIERS_MAX;
use crate::money::{Amount, WHOLE_BP, share};
use crate::zone::Zone;

/// What cancelling costs, never more than the total.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Penalty {
    /// Basis points of the room total with taxes, 0–10,000.
    PercentBp(u16),
    /// The actual prices of the first n nights, with their share of service charge and taxes.
    Nights(u8),
    /// Minor units, for each line of the booking.
    Fixed(Amount),
}

/// Cancelling costs `penalty` until `until_minute` (hotel-local) on the day `until_days` before
/// check-in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Tier {
    pub until_days: u16,
    /// Minute of the day, 0–1,439.
    pub until_minute: u16,
    pub penalty: Penalty,
}

/// The tiers of a rate plan.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct Policy {
    pub tiers: Vec<Tier>,
}

/// The prices of a booking that a cancellation fee depends on.
#[derive(Debug, Clone, Copy)]
pub struct Priced<'a> {
    pub total: Amount,
    /// Each night of all rooms with service charge and taxes; sums to `total`.
    pub nightly: &'a [Amount],
}

impl Policy {
    /// Whether the tiers are few enough, strictly ordered by deadline, and with valid penalties.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        self.tiers.len() <= POLICY_TIERS_MAX
            && self.tiers.iter().all(|tier| {
                tier.until_minute < 1_440
                    && match tier.penalty {
                        Penalty::PercentBp(share) => i64::from(share) <= WHOLE_BP,
                        Penalty::Nights(_) => true,
                        Penalty::Fixed(amount) => amount >= Amount::ZERO,
                    }
            })
            && self.tiers.windows(2).all(|pair| match pair {
                [a, b] => {
                    b.until_days < a.until_days
                        || b.until_days == a.until_days && b.until_minute > a.until_minute
                }
                _ => true,
            })
    }

    /// The last second in which cancelling is free, as of `at`. `None` if it is not free at `at`,
    /// or if the check-in day is over and nothing can be cancelled any more.
    #[must_use]
    pub fn free_until(&self, check_in: Night, zone: &Zone, at: LogTimeMs) -> Option<LogTimeMs> {
        let day_ends = zone.instant(check_in.plus(1), 0);
        if at >= day_ends {
            return None;
        }
        if self.tiers.is_empty() {
            return Some(day_ends.saturating_sub(SECOND_MS));
        }
        let ends = self.tiers.iter().map(|tier| (tier, tier.deadline(check_in, zone)));
        let ahead = ends.skip_while(|(_, deadline)| !is_by(at, *deadline));
        ahead.take_while(|(tier, _)| tier.penalty.is_free()).last().map(|(_, deadline)| deadline)
    }

    /// Whether there is a moment at which cancelling is free.
    #[must_use]
    pub fn is_ever_free(&self) -> bool {
        self.tiers.is_empty() || self.tiers.iter().any(|tier| tier.penalty.is_free())
    }

    /// Whether cancelling is free before the first deadline.
    pub(crate) fn is_free_at_first(&self) -> bool {
        self.tiers.first().is_none_or(|tier| tier.penalty.is_free())
    }

    /// The deadlines of its tiers, in the same order.
    #[must_use]
    pub fn deadlines(&self, check_in: Night, zone: &Zone) -> Few<LogTimeMs, 2> {
        self.tiers.iter().map(|tier| tier.deadline(check_in, zone)).collect()
    }

    /// The fee in a legacy entry. There a tier ends with the first millisecond of its deadline, and
    /// a deadline in a repeated hour is the earlier one.
    pub(crate) fn legacy_fee(
        &self,
        priced: Priced<'_>,
        at: LogTimeMs,
        check_in: Night,
        zone: &Zone,
    ) -> Amount {
        let deadline = |tier: &Tier| {
            let instant = zone.instant(check_in.minus(tier.until_days), tier.until_minute);
            instant.saturating_sub(SECOND_MS - 1)
        };
        let deadlines: Vec<_> = self.tiers.iter().map(deadline).collect();
        self.fee(priced, at, &deadlines)
    }

    /// The fee for cancelling at `at`, within `0..=total`. `deadlines` are those of the tiers.
    #[must_use]
    pub fn fee(&self, priced: Priced<'_>, at: LogTimeMs, deadlines: &[LogTimeMs]) -> Amount {
        if self.tiers.is_empty() {
            return Amount::ZERO;
        }
        let mut tiers = self.tiers.iter().zip(deadlines);
        let tier = tiers.find(|(_, deadline)| is_by(at, **deadline));
        let fee = match tier.map(|(tier, _)| tier.penalty) {
            None => priced.total,
            Some(Penalty::PercentBp(basis_points)) => {
                share(priced.total, basis_points).unwrap_or(priced.total)
            }
            Some(Penalty::Nights(count)) => priced.nightly.iter().take(usize::from(count)).sum(),
            Some(Penalty::Fixed(amount)) => amount,
        };
        fee.clamp(Amount::ZERO, priced.total.max(Amount::ZERO))
    }
}

impl Tier {
    /// The last second of this tier, which counts in the guest's favour. If a clock change repeats
    /// the hour, this is the later occurrence.
    #[must_use]
    pub fn deadline(&self, check_in: Night, zone: &Zone) -> LogTimeMs {
        zone.last_instant(check_in.minus(self.until_days), self.until_minute)
    }
}

/// A deadline names a second and includes all its milliseconds.
const SECOND_MS: u64 = 1_000;

/// Whether an instant is not later than the second of a deadline.
#[must_use]
pub const fn is_by(at: LogTimeMs, deadline: LogTimeMs) -> bool {
    at.0 < deadline.saturating_add(SECOND_MS).0
}

impl Penalty {
    const fn is_free(self) -> bool {
        matches!(self, Self::PercentBp(0) | Self::Nights(0) | Self::Fixed(Amount::ZERO))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn tier(until_days: u16, until_minute: u16, penalty: Penalty) -> Tier {
        Tier { until_days, until_minute, penalty }
    }

    #[test]
    fn the_deadline_second_itself_is_in_the_guests_favour() {
        let zone = Zone::find("Asia/Bangkok").unwrap();
        let check_in: Night = "2027-01-10".parse().unwrap();
        let policy = Policy {
            tiers: vec![
                tier(7, 18 * 60, Penalty::PercentBp(0)),
                tier(1, 18 * 60, Penalty::PercentBp(5_000)),
                tier(0, 0, Penalty::Nights(2)),
            ],
        };
        assert!(policy.is_valid());
        let priced = Priced {
            total: Amount(30_001),
            nightly: &[Amount(10_001), Amount(10_000), Amount(10_000)],
        };
        let week = zone.instant("2027-01-03".parse().unwrap(), 18 * 60);
        let day = zone.instant("2027-01-09".parse().unwrap(), 18 * 60);
        let midnight = zone.instant(check_in, 0);
        let deadlines = policy.deadlines(check_in, &zone);
        assert_eq!(deadlines, [week, day, midnight]);
        let fees =
            [week + 999, week + 1_000, day + 999, day + 1_000, midnight + 999, midnight + 1_000]
                .map(|at| policy.fee(priced, at, &deadlines));
        assert_eq!(fees, [0, 15_001, 15_001, 20_001, 20_001, 30_001].map(Amount));
        assert_eq!(policy.free_until(check_in, &zone, week + 999), Some(week));
        assert_eq!(policy.free_until(check_in, &zone, week + 1_000), None);
    }

    #[test]
    fn no_tiers_are_free_and_a_fee_never_exceeds_the_total() {
        let zone = Zone::find("Asia/Bangkok").unwrap();
        let check_in: Night = "2027-01-10".parse().unwrap();
        let priced = Priced { total: Amount(5_000), nightly: &[Amount(5_000)] };
        assert_eq!(Policy::default().fee(priced, zone.instant(check_in, 0), &[]), Amount::ZERO);
        let fixed = Policy { tiers: vec![tier(0, 0, Penalty::Fixed(Amount(9_999)))] };
        assert_eq!(
            fixed.fee(priced, LogTimeMs(0), &fixed.deadlines(check_in, &zone)),
            Amount(5_000)
        );
        assert!(!fixed.is_ever_free());
    }

    #[test]
    fn a_deadline_in_a_repeated_hour_is_the_later_occurrence() {
        let zone = Zone::find("Europe/Lisbon").unwrap();
        let check_in: Night = "2027-10-31".parse().unwrap();
        let free = tier(0, 90, Penalty::PercentBp(0));
        assert_eq!(free.deadline(check_in, &zone), zone.instant(check_in, 90) + 3_600_000);
    }

    fn some_penalty() -> impl Strategy<Value = Penalty> {
        prop_oneof![
            Just(Penalty::PercentBp(0)),
            Just(Penalty::Nights(0)),
            Just(Penalty::Fixed(Amount::ZERO)),
            (100u16..=10_000).prop_map(Penalty::PercentBp),
            (1u8..4).prop_map(Penalty::Nights),
            (1i64..1 << 32).prop_map(|fee| Penalty::Fixed(Amount(fee))),
        ]
    }

    proptest! {
        #[test]
        fn free_until_says_how_long_cancelling_costs_nothing(
            tiers in proptest::collection::vec((0u16..4, 0u16..1_440, some_penalty()), 0..5),
            minutes in 0u64..6 * 1_440, zone in prop::sample::select(vec!["Asia/Bangkok", "Europe/Lisbon"]),
        ) {
            let mut tiers: Vec<_> = tiers.into_iter().map(|(d, m, p)| tier(d, m, p)).collect();
            tiers.sort_by_key(|tier| (std::cmp::Reverse(tier.until_days), tier.until_minute));
            tiers.dedup_by_key(|tier| (tier.until_days, tier.until_minute));
            let policy = Policy { tiers };
            prop_assert!(policy.is_valid());
            let zone = Zone::find(zone).unwrap();
            let check_in: Night = "2027-10-31".parse().unwrap();
            let at = zone.instant(check_in.minus(4), 0) + minutes * 60_000 + 30_000;
            let deadlines = policy.deadlines(check_in, &zone);
            let fee = |at| policy.fee(Priced { total: Amount(30_000), nightly: &[Amount(10_000); 3] }, at, &deadlines);
            let open = |at| zone.night_at(at) <= check_in;
            match policy.free_until(check_in, &zone, at) {
                Some(until) => {
                    prop_assert!(at < until + 1_000 && policy.is_ever_free());
                    for at in [at, until, until + 999] {
                        prop_assert!(open(at) && fee(at) == Amount::ZERO, "free until then");
                    }
                    let after = until + 1_000;
                    prop_assert!(!open(after) || fee(after) > Amount::ZERO, "not free afterwards");
                }
                None => prop_assert!(!open(at) || fee(at) > Amount::ZERO),
            }
        }
    }

    #[test]
    fn tiers_out_of_order_or_out_of_range_are_refused() {
        let free = Penalty::PercentBp(0);
        for tiers in [
            vec![tier(1, 0, free), tier(7, 0, free)],
            vec![tier(1, 0, free), tier(1, 0, free)],
            vec![tier(1, 1_440, free)],
            vec![tier(1, 0, Penalty::PercentBp(10_001))],
            vec![tier(1, 0, Penalty::Fixed(Amount(-1)))],
            vec![tier(1, 0, free); POLICY_TIERS_MAX + 1],
        ] {
            assert!(!Policy { tiers }.is_valid());
        }
        assert!(Policy { tiers: vec![tier(1, 0, free), tier(1, 60, free)] }.is_valid());
        assert!(!Policy { tiers: vec![tier(1, 60, free), tier(1, 0, free)] }.is_valid());
    }
}
