//! What a sender may declare about a table, and what the reader knows besides the table.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::ari::DateOrder;
use crate::ari::format::charset::Charset;
use crate::ari::format::csv::Role;
use crate::ari::format::hotels::Hotels;
use crate::ari::format::limits::COLUMN_NAME_CHARS_MAX;
use crate::typed::{self, DecimalMark, Period};

/// What a sender declares. It takes precedence over the same fields of the options.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Choices {
    pub charset: Option<Charset>,
    pub dates: Option<DateOrder>,
    pub decimal: Option<DecimalMark>,
    /// The name of the only sheet to read.
    pub sheet: Option<String>,
    /// From a heading, or the subject of a question, to its [meaning](Choices::is_meaning).
    pub columns: BTreeMap<String, String>,
}

impl Choices {
    pub const IGNORE: &'static str = "ignore";
    pub const SKIP: &'static str = "skip";

    /// The names of all that a column can mean, except [`Choices::IGNORE`].
    pub fn fields() -> impl Iterator<Item = &'static str> {
        Role::choosable().filter_map(Role::field)
    }

    /// Whether it is a field, [`Self::IGNORE`], [`Self::SKIP`], days of the week or dates.
    pub fn is_meaning(name: &str) -> bool {
        Role::named(name).is_some() || typed::weekdays(name).is_some() || Self::is_period(name)
    }

    /// Whether an answer gives a season its dates.
    pub fn is_period(answer: &str) -> bool {
        let is_one = |text| Period::parse(&typed::plain(text)).is_some();
        answer.len() <= COLUMN_NAME_CHARS_MAX * 4 && answer.split('&').all(is_one)
    }
}

/// What the reader knows of the hotel. The default knows nothing, so only ids can be read.
#[derive(Clone, Default)]
pub struct Context {
    /// Their names, codes and currencies.
    pub hotels: Hotels,
    /// No room is held or sold, so a column "Available Rooms" can only be the allotment.
    pub is_unsold: bool,
    /// A row that another one replaces is asked about.
    pub is_strict: bool,
    /// The `as_of_version` of a column that was chosen to mean `available`.
    pub version: Option<String>,
    /// The columns that were chosen for earlier files, as in [`Choices::columns`].
    pub remembered_columns: BTreeMap<String, String>,
}
