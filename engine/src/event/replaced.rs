//! The values that an ARI write has replaced, as runs of nights that changed in the same way.
//!
//! The loop that stores the nights notes them, so no night is read again. They are no part of the
//! state. **Invariant**: a write lists all its runs, or before [`Feature::CalendarHistory`] at most
//! [`ARI_RUNS_MAX`] for each calendar.

use crate::civil::Night;
use crate::inventory::{Cell, Excess};
use crate::limits::ARI_RUNS_MAX;
use crate::rates::{DatedRules, RateWord};
use crate::rules::{Feature, Rules};

/// The written nights from `from` to `to`, both included.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Run {
    pub from: Night,
    pub to: Night,
    pub replaced: Replaced,
}

/// Values before and after a write. Only the fields that differ have a meaning.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Replaced {
    Cell([Cell; 2]),
    /// Rooms out of order.
    OutOfOrder([u32; 2]),
    Excess([Excess; 2]),
    Rate([RateWord; 2]),
    Rules(Box<[DatedRules; 2]>),
    /// Further runs, beyond the bound.
    Unlisted,
}

impl From<[Cell; 2]> for Replaced {
    fn from(cells: [Cell; 2]) -> Self {
        Self::Cell(cells)
    }
}

impl From<[u32; 2]> for Replaced {
    fn from(rooms: [u32; 2]) -> Self {
        Self::OutOfOrder(rooms)
    }
}

impl From<[Excess; 2]> for Replaced {
    fn from(rooms: [Excess; 2]) -> Self {
        Self::Excess(rooms)
    }
}

impl From<[RateWord; 2]> for Replaced {
    fn from(words: [RateWord; 2]) -> Self {
        Self::Rate(words)
    }
}

impl From<[DatedRules; 2]> for Replaced {
    fn from(rules: [DatedRules; 2]) -> Self {
        Self::Rules(Box::new(rules))
    }
}

/// Collects the runs of one calendar.
pub(crate) struct Runs<'a, T> {
    runs: &'a mut Vec<Run>,
    /// The length of `runs` at the bound.
    full: usize,
    from: Night,
    to: Night,
    before: T,
    after: T,
}

impl<'a, T: Copy + Default + PartialEq> Runs<'a, T>
where
    Replaced: From<[T; 2]>,
{
    /// Appends to `runs`.
    pub fn new(rules: Rules, runs: &'a mut Vec<Run>) -> Self {
        let is_whole = rules.has(Feature::CalendarHistory);
        let full = if is_whole { usize::MAX } else { runs.len() + ARI_RUNS_MAX };
        let nothing = T::default();
        Self { runs, full, from: Night(0), to: Night(0), before: nothing, after: nothing }
    }

    /// Takes every written night in order, also those that stay the same.
    #[inline]
    pub fn note(&mut self, night: Night, before: T, after: T) {
        if before != self.before || after != self.after {
            Self::add(self.runs, self.full, (self.from, self.to), [self.before, self.after]);
            (self.from, self.before, self.after) = (night, before, after);
        }
        self.to = night;
    }

    #[inline]
    pub fn finish(self) {
        Self::add(self.runs, self.full, (self.from, self.to), [self.before, self.after]);
    }

    /// Takes no `self`, so that the current run can stay in registers.
    #[cold]
    fn add(runs: &mut Vec<Run>, full: usize, (from, to): (Night, Night), [before, after]: [T; 2]) {
        if before == after {
            return;
        }
        if runs.len() < full {
            runs.push(Run { from, to, replaced: [before, after].into() });
        } else if let Some(unlisted) = runs.get_mut(full) {
            unlisted.to = to;
        } else {
            runs.push(Run { from, to, replaced: Replaced::Unlisted });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The runs of a write of 0 over these values.
    fn runs(before: impl IntoIterator<Item = u64>) -> Vec<(u16, u16, Replaced)> {
        let mut all = Vec::new();
        let mut runs = Runs::<RateWord>::new(Rules::BASE, &mut all);
        for (before, night) in before.into_iter().zip(1..) {
            runs.note(Night(night), RateWord(before), RateWord(0));
        }
        runs.finish();
        all.into_iter().map(|run| (run.from.0, run.to.0, run.replaced)).collect()
    }

    #[test]
    fn equal_changes_form_a_run_and_an_unchanged_night_ends_it() {
        let was = |word| Replaced::Rate([RateWord(word), RateWord(0)]);
        assert_eq!(runs([0, 5, 5, 0, 5, 7]), [(2, 3, was(5)), (5, 5, was(5)), (6, 6, was(7))]);
    }

    #[test]
    fn runs_beyond_the_bound_are_named_without_their_values() {
        let most = u16::try_from(ARI_RUNS_MAX).unwrap();
        assert!(runs(1..=most.into()).iter().all(|run| run.2 != Replaced::Unlisted));
        for nights in [most + 1, 1_000] {
            let beyond = runs(1..=nights.into()).split_off(ARI_RUNS_MAX);
            assert_eq!(beyond, [(most + 1, nights, Replaced::Unlisted)]);
        }
    }
}
