//! Descriptions of expected values, for people.

use std::fmt::{self, Display, Formatter};

use serde::de::Expected;

use crate::language::Message;
use crate::message;

/// The kind of value that is expected.
#[derive(Debug, Clone, Copy)]
pub enum Kind {
    Whole { low: i64, high: u64 },
    Number,
    Text,
    Flag,
    List,
    Object { name: &'static str, fields: &'static [&'static str] },
    Word(&'static [&'static str]),
}

/// Objects with this many fields or more are not described by their fields.
const FIELDS_SHOWN_MAX: usize = 4;

impl Kind {
    fn message(self) -> Message {
        match self {
            Self::Whole { low: i64::MIN, .. } => message!("a whole number"),
            Self::Whole { low, high: u64::MAX } => {
                message!("a whole number of at least {low}", low)
            }
            Self::Whole { low, high } => message!("a whole number from {low} to {high}", low, high),
            Self::Number => message!("a number"),
            Self::Text => message!("a text"),
            Self::Flag => message!("true or false"),
            Self::List => message!("a list"),
            Self::Object { name: "Text", .. } => {
                message!("a text in Thai and English: an object with `th` and `en`")
            }
            Self::Object { fields: [only], .. } => {
                message!("an object with {@names}", names = quoted(&[*only]))
            }
            Self::Object { fields: [others @ .., last], .. } if others.len() < FIELDS_SHOWN_MAX => {
                let names =
                    message!("{names} and {last}", names = quoted(others), last = quoted(&[*last]));
                message!("an object with {@names}", names)
            }
            Self::Object { .. } => message!("an object"),
            Self::Word(words @ ([] | [_])) => Message::untranslated(quoted(words)),
            Self::Word([others @ .., last]) => {
                let names =
                    message!("{names} or {last}", names = quoted(others), last = quoted(&[*last]));
                if others.len() > 1 { message!("one of {@names}", names) } else { names }
            }
        }
    }
}

/// The names in backticks, separated by commas.
fn quoted(names: &[&str]) -> String {
    names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}

impl Display for Kind {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        Display::fmt(&self.message(), f)
    }
}

impl Expected for Kind {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        Display::fmt(self, f)
    }
}

impl Kind {
    pub const I8: Self = Self::whole(i8::MIN as i64, i8::MAX as u64);
    pub const I16: Self = Self::whole(i16::MIN as i64, i16::MAX as u64);
    pub const I32: Self = Self::whole(i32::MIN as i64, i32::MAX as u64);
    pub const I64: Self = Self::whole(i64::MIN, i64::MAX as u64);
    pub const U8: Self = Self::whole(0, u8::MAX as u64);
    pub const U16: Self = Self::whole(0, u16::MAX as u64);
    pub const U32: Self = Self::whole(0, u32::MAX as u64);
    pub const U64: Self = Self::whole(0, u64::MAX);

    const fn whole(low: i64, high: u64) -> Self {
        Self::Whole { low, high }
    }
}
