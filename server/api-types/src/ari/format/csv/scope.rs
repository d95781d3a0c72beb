//! The one model of a price table: what a value is for (ADR 0092).
//!
//! Each part can come from the value's row, from the headings above it, from a title, or from the
//! name of its sheet. **Invariant:** the nearest of these counts, but the days of a row and of its heading narrow each other.

use crate::ari::Day;
use crate::typed::Period;

/// Numbers of adults, as one bit for each.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Party(pub u16);

impl Party {
    pub const ANY: Self = Self(0);

    pub fn of(fewest: u8, most: u8) -> Option<Self> {
        let is_valid = 1 <= fewest && fewest <= most && most <= 12;
        is_valid.then(|| Self((fewest..=most).map(|adults| 1 << adults).sum()))
    }

    pub fn adults(self) -> impl Iterator<Item = u8> {
        (1..16).filter(move |adults| self.0 & (1 << adults) != 0)
    }

    /// Whether it is what a price is for anyway.
    pub fn is_usual(self) -> bool {
        self.adults().last().is_none_or(|most| most == 2)
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Scope {
    /// As it is written.
    pub room_type: Option<String>,
    pub rate_plan: Option<String>,
    pub periods: Vec<Period>,
    pub days: Option<Vec<Day>>,
    /// It is the weekend (`true`) or the rest of the week, and nobody has said which days those are.
    pub is_weekend: Option<bool>,
    pub party: Party,
}

impl Scope {
    pub fn has_days(&self) -> bool {
        self.days.is_some() || self.is_weekend.is_some()
    }

    /// The names of the parts that it has.
    pub fn parts(&self) -> impl Iterator<Item = &'static str> + use<> {
        let parts = [
            ("room_type", self.room_type.is_some()),
            ("rate_plan", self.rate_plan.is_some()),
            ("date", !self.periods.is_empty()),
            ("days", self.has_days()),
            ("adults", self.party != Party::ANY),
        ];
        parts.into_iter().filter_map(|(name, is_there)| is_there.then_some(name))
    }

    pub fn is_empty(&self) -> bool {
        self.room_type.is_none()
            && self.rate_plan.is_none()
            && self.periods.is_empty()
            && !self.has_days()
            && self.party == Party::ANY
    }

    /// Takes the parts that it lacks from a scope around it.
    pub fn complete(&mut self, outer: &Self) {
        self.room_type = self.room_type.take().or_else(|| outer.room_type.clone());
        self.rate_plan = self.rate_plan.take().or_else(|| outer.rate_plan.clone());
        if self.periods.is_empty() {
            self.periods.clone_from(&outer.periods);
        }
        narrow(&mut self.days, outer.days.as_deref());
        self.is_weekend = self.is_weekend.or(outer.is_weekend);
        if self.party == Party::ANY {
            self.party = outer.party;
        }
    }
}

pub fn narrow(days: &mut Option<Vec<Day>>, only: Option<&[Day]>) {
    if let Some(only) = only {
        days.get_or_insert_with(|| only.to_vec()).retain(|day| only.contains(day));
    }
}
