//! Rules: the versions of what apply computes from a command and the state.
//!
//! Owns the list of versions and the limits that differ between them. If a later build decides
//! something differently (a refusal, an order, an amount, a limit), it does so only under a new
//! version, and decides as before under the earlier ones. **Invariant**: what a log means under a
//! version never changes.

use crate::limits::{HOLD_EXTENSIONS_MAX, ORGANISATION_SHARE_FACTOR};
use crate::trial;

/// A version of the rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rules(u32);

impl Rules {
    /// The version of a log that names none.
    pub const BASE: Self = Self(1);
    /// A cancellation or change says who asked for it, a ledger has more kinds of steps, a
    /// chargeback is not owed again, and a booking with open money is not archived.
    pub const WHO_PAYS: Self = Self(2);
    /// As a later build would have it, for the test of an upgrade: a hold can be extended once
    /// more.
    const NEXT: Self = Self(3);

    /// The newest version that this build can apply.
    #[must_use]
    pub fn newest() -> Self {
        if trial::is_next_format() { Self::NEXT } else { Self::WHO_PAYS }
    }

    /// `None` for a version that this build does not have.
    #[must_use]
    pub fn of(version: u32) -> Option<Self> {
        Some(Self(version)).filter(|rules| (Self::BASE..=Self::newest()).contains(rules))
    }

    #[must_use]
    pub const fn version(self) -> u32 {
        self.0
    }

    /// Whether the changes of a version are in force; a rule that has changed asks this.
    #[must_use]
    pub const fn at_least(self, version: u32) -> bool {
        self.0 >= version
    }

    /// Whether answers and ended holds leave memory when there are many ([`crate::cold`]).
    #[must_use]
    pub const fn has_cold_records(self) -> bool {
        self.at_least(Self::WHO_PAYS.0)
    }

    /// The factor for an organisation's shares of the keys and the holds in memory.
    #[must_use]
    pub const fn organisation_share_factor(self) -> usize {
        if self.has_cold_records() { ORGANISATION_SHARE_FACTOR } else { 1 }
    }

    /// Times a hold may be extended.
    #[must_use]
    pub fn hold_extensions_max(self) -> u8 {
        HOLD_EXTENSIONS_MAX + u8::from(trial::is_next_format() && self.at_least(Self::NEXT.0))
    }
}
