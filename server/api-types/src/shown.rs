//! Ids, dates and instants in a reply, written straight into it instead of into a text first.

use std::fmt::Display;

use serde::{Serialize, Serializer};

/// Serialized as the text that `T` displays. In the description it is a `String`.
#[derive(Debug, Clone, Copy)]
pub struct Shown<T>(pub T);

impl<T: Display> Serialize for Shown<T> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(&self.0)
    }
}
