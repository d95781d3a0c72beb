//! Descriptions of expected values, for people.

use std::fmt::{self, Display, Formatter};

use serde::de::Expected;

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

impl Display for Kind {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Whole { low: i64::MIN, .. } => f.write_str("a whole number"),
            Self::Whole { low, high: u64::MAX } => write!(f, "a whole number of at least {low}"),
            Self::Whole { low, high } => write!(f, "a whole number from {low} to {high}"),
            Self::Number => f.write_str("a number"),
            Self::Text => f.write_str("a text"),
            Self::Flag => f.write_str("true or false"),
            Self::List => f.write_str("a list"),
            Self::Object { name: "Text", .. } => {
                f.write_str("a text in Thai and English: an object with `th` and `en`")
            }
            Self::Object { fields, .. } if (1..=FIELDS_SHOWN_MAX).contains(&fields.len()) => {
                f.write_str("an object with ")?;
                names(fields, " and ", f)
            }
            Self::Object { .. } => f.write_str("an object"),
            Self::Word([only]) => write!(f, "`{only}`"),
            Self::Word(words) => {
                if words.len() > 2 {
                    f.write_str("one of ")?;
                }
                names(words, " or ", f)
            }
        }
    }
}

fn names(names: &[&str], last: &str, f: &mut Formatter<'_>) -> fmt::Result {
    for (at, name) in names.iter().enumerate() {
        let before = match at {
            0 => "",
            _ if at + 1 == names.len() => last,
            _ => ", ",
        };
        write!(f, "{before}`{name}`")?;
    }
    Ok(())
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
