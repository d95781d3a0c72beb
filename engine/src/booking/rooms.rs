//! The rooms of a booking: each has a number, its guests, its nights and the conditions of its sale.
//!
//! Until a booking changes, its lines say all this, and its rooms are derived from them. From then on
//! the rooms are stored, and the lines are derived.
//!
//! **Invariant**: the prices, fees and deposits of the rooms add up to those of the lines.

mod lines;
mod night;

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

pub use self::night::RoomNight;
pub(crate) use self::night::{reprice, total};
use super::account::beyond;
use crate::catalogue::policy::Priced;
use crate::catalogue::{DateChanges, Deposit, Policy, RatePlanDraft};
use crate::civil::{LogTimeMs, Night};
use crate::codec::PerNight;
use crate::few::Few;
use crate::hold::Terms;
use crate::money::Amount;
use crate::stay::Stay;
use crate::stored;

/// Equal rooms with consecutive numbers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rooms {
    /// From 1. A number is never used for another room.
    pub numbers: Range<u16>,
    /// Then the other fields are as they were, and only `fee_floor` is owed.
    pub is_given_up: bool,
    /// The fee that was due for all of them at their last change, divided evenly.
    pub fee_floor: Amount,
    pub check_in: Night,
    /// Per room.
    pub adults: u8,
    /// Ages in years, per room, sorted.
    pub children: Vec<u8>,
    pub conditions: Conditions,
    /// Of one room; at least one.
    pub nights: PerNight<RoomNight>,
}

stored!(Rooms { numbers, fee_floor, check_in, adults, children, conditions, nights } tagged {} { is_given_up });

/// What a room keeps of the rate plan that it was sold with.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Conditions {
    pub policy: Arc<Policy>,
    /// Of the policy's tiers. A booking of 0.1.0 has none until it changes.
    pub deadlines: Few<LogTimeMs, 2>,
    pub deposit: Deposit,
    pub date_changes: DateChanges,
    /// The rooms of its line as that was sold, which share a fixed fee or deposit.
    pub sold_with: Range<u16>,
}

stored!(Conditions { policy, deadlines, sold_with, date_changes } tagged {} { deposit });

impl Conditions {
    /// Those of a plan as it is now, without deadlines.
    pub(crate) fn of(plan: &RatePlanDraft, sold_with: Range<u16>) -> Self {
        Self {
            policy: Arc::clone(&plan.policy),
            deadlines: Few::default(),
            deposit: plan.deposit,
            date_changes: plan.date_changes,
            sold_with,
        }
    }
}

fn count_of(numbers: &Range<u16>) -> u16 {
    numbers.end.saturating_sub(numbers.start)
}

/// What `some` rooms get if `all` divide an amount evenly. The first rooms get the remainder.
fn portion(amount: Amount, all: &Range<u16>, some: &Range<u16>) -> Amount {
    let rooms = i64::from(count_of(all).max(1));
    let before = i64::from(some.start.saturating_sub(all.start));
    let count = i64::from(count_of(some));
    let remainder = (amount.0 % rooms - before).clamp(0, count);
    Amount(amount.0 / rooms).saturating_mul(count).saturating_add(Amount(remainder))
}

impl Rooms {
    #[must_use]
    pub fn count(&self) -> u16 {
        count_of(&self.numbers)
    }

    #[must_use]
    pub fn stay(&self) -> Stay {
        Stay::of(self.check_in, self.nights.len())
    }

    /// Its nights with their dates.
    pub fn dated_nights(&self) -> impl Iterator<Item = (Night, &RoomNight)> {
        self.stay().dates().zip(self.nights.iter())
    }

    /// Its runs of nights with the same rate plan and meals, each with its dates and its first night.
    pub fn segments(&self) -> impl Iterator<Item = (Stay, &RoomNight, &[RoomNight])> {
        let runs = self
            .nights
            .chunk_by(|one, next| (one.rate_plan, one.meals) == (next.rate_plan, next.meals));
        runs.scan(self.check_in, |first, nights| {
            let stay = Stay::of(*first, nights.len());
            *first = stay.check_out;
            Some((stay, nights.first()?, nights))
        })
    }

    /// The nights of one room, with service charge and taxes.
    #[must_use]
    pub fn room_total(&self) -> Amount {
        total(self.nights.iter())
    }

    /// The same for all of them; 0 once they are given up.
    #[must_use]
    pub fn total(&self) -> Amount {
        let count = if self.is_given_up { 0 } else { self.count() };
        self.room_total().saturating_mul(count.into())
    }

    /// What they cost beyond [`Self::total`], for what the guest gave up when that was not free.
    #[must_use]
    pub fn retained(&self) -> Amount {
        beyond(self.fee_floor, self.total())
    }

    /// Those of them that have these numbers.
    #[must_use]
    pub fn only(&self, numbers: Range<u16>) -> Self {
        let fee_floor = portion(self.fee_floor, &self.numbers, &numbers);
        Self { numbers, fee_floor, ..self.clone() }
    }

    /// Takes in the next rooms, if nothing is lost by that.
    pub(crate) fn absorb(&mut self, next: &Self) -> bool {
        let both = Self {
            numbers: self.numbers.start..next.numbers.end,
            fee_floor: self.fee_floor.saturating_add(next.fee_floor),
            ..self.clone()
        };
        let is_equal = both.only(self.numbers.end..next.numbers.end) == *next;
        if is_equal {
            *self = both;
        }
        is_equal
    }

    /// What giving up all of them costs at an instant. They must have their deadlines.
    pub(crate) fn cancelling(&self, at: LogTimeMs) -> Amount {
        if self.is_given_up { self.fee_floor } else { self.policy_fee(at).max(self.fee_floor) }
    }

    fn policy_fee(&self, at: LogTimeMs) -> Amount {
        self.share_of_line(|line| self.conditions.policy.fee(line, at, &self.conditions.deadlines))
    }

    fn deposit_due(&self) -> Amount {
        self.share_of_line(|line| self.conditions.deposit.due(line.total, line.nightly))
    }

    /// Their share of what their line would owe, if all its rooms were like them.
    fn share_of_line(&self, owed: impl Fn(Priced<'_>) -> Amount) -> Amount {
        let line = &self.conditions.sold_with;
        let of_all = |one: Amount| one.saturating_mul(count_of(line).into());
        let nightly: Vec<_> = self.nights.iter().map(|night| of_all(night.parts.total)).collect();
        let owed = owed(Priced { total: of_all(self.room_total()), nightly: &nightly });
        portion(owed, line, &self.numbers)
    }
}

impl Terms {
    /// All rooms by number, also those that were given up.
    #[must_use]
    pub fn numbered_rooms(&self) -> Cow<'_, [Rooms]> {
        self.stored_rooms().map_or_else(|| self.rooms_of_lines().into(), Cow::Borrowed)
    }

    /// The room with this number.
    #[must_use]
    pub fn room(&self, number: u16) -> Option<Rooms> {
        let all = self.numbered_rooms();
        let found = all.iter().find(|rooms| rooms.numbers.contains(&number))?;
        Some(found.only(number..number + 1))
    }

    /// `None` unless they have changed under [`crate::Feature::Rooms`].
    #[must_use]
    pub fn stored_rooms(&self) -> Option<&[Rooms]> {
        Some(self.links.as_ref()?.rooms.as_slice()).filter(|rooms| !rooms.is_empty())
    }
}
