//! The lines of a hold: a list that takes no more memory than its line if it has only one.
//!
//! **Invariant**: a single line is always stored inline, so equal lists compare equal.

use std::ops::{Deref, DerefMut};

use super::Line;

/// The lines, in the order of the request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lines(Form);

#[derive(Debug, Clone, PartialEq, Eq)]
enum Form {
    One(Line),
    Other(Vec<Line>),
}

impl Lines {
    /// Appends a line.
    #[inline]
    pub fn push(&mut self, line: Line) {
        self.0 = match std::mem::take(self).0 {
            Form::Other(lines) if lines.is_empty() => Form::One(line),
            Form::One(first) => Form::Other(vec![first, line]),
            Form::Other(mut lines) => {
                lines.push(line);
                Form::Other(lines)
            }
        };
    }
}

impl Default for Lines {
    fn default() -> Self {
        Self(Form::Other(Vec::new()))
    }
}

impl From<Vec<Line>> for Lines {
    fn from(lines: Vec<Line>) -> Self {
        Self(<[Line; 1]>::try_from(lines).map_or_else(Form::Other, |[line]| Form::One(line)))
    }
}

impl Deref for Lines {
    type Target = [Line];

    #[inline]
    fn deref(&self) -> &[Line] {
        match &self.0 {
            Form::One(line) => std::slice::from_ref(line),
            Form::Other(lines) => lines,
        }
    }
}

impl DerefMut for Lines {
    #[inline]
    fn deref_mut(&mut self) -> &mut [Line] {
        match &mut self.0 {
            Form::One(line) => std::slice::from_mut(line),
            Form::Other(lines) => lines,
        }
    }
}

impl<'a> IntoIterator for &'a Lines {
    type Item = &'a Line;
    type IntoIter = std::slice::Iter<'a, Line>;

    #[inline]
    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}
