//! A text in a line, such as an id or a date: borrowed from the input unless it has escapes.
//!
//! serde copies a `Cow` inside an `Option`, which would cost several allocations for each line.

use std::borrow::Cow;
use std::ops::Deref;

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Word<'a>(#[serde(borrow)] Cow<'a, str>);

impl Deref for Word<'_> {
    type Target = str;

    #[inline]
    fn deref(&self) -> &str {
        &self.0
    }
}

impl<'a> From<&'a str> for Word<'a> {
    #[inline]
    fn from(text: &'a str) -> Self {
        Self(text.into())
    }
}

impl From<String> for Word<'_> {
    #[inline]
    fn from(text: String) -> Self {
        Self(text.into())
    }
}
