//! Ranges of positions: what a segment covers, what a node lacks, what a query has yet to search.

use std::fmt;

use holdfast_snapshot::feed::Position;

/// The positions after `after`, up to and including `last`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Span {
    pub after: Position,
    pub last: Position,
}

impl Span {
    pub const ALL: Self = Self::through(u64::MAX);

    /// Everything up to and including a log entry.
    pub const fn through(index: u64) -> Self {
        Self { after: Position::START, last: Position::after_entry(index) }
    }

    pub fn is_empty(self) -> bool {
        self.last <= self.after
    }

    pub fn contains(self, position: Position) -> bool {
        self.after < position && position <= self.last
    }

    /// The part that both have.
    #[must_use]
    pub fn within(self, other: Self) -> Self {
        Self { after: self.after.max(other.after), last: self.last.min(other.last) }
    }

    /// The parts that none of `covered` has. Those are sorted by their beginning, and may overlap.
    pub fn without(mut self, covered: impl IntoIterator<Item = Self>) -> Vec<Self> {
        let mut left = Vec::new();
        for span in covered {
            let before = Self { last: span.after.min(self.last), ..self };
            left.extend((!before.is_empty()).then_some(before));
            self.after = self.after.max(span.last);
        }
        left.extend((!self.is_empty()).then_some(self));
        left
    }

    /// Reads a displayed span, or the path of a file that is named after one.
    pub fn of_name(path: &str) -> Option<Self> {
        let (after, last) = path.rsplit('/').next()?.split('.').next()?.split_once('-')?;
        Some(Self { after: after.parse().ok()?, last: last.parse().ok()? })
    }
}

impl fmt::Display for Span {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}-{}", self.after, self.last)
    }
}
