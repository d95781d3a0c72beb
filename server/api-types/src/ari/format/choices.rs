//! What a sender may declare about a table, and what the reader knows besides the table.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::ari::DateOrder;
use crate::ari::format::charset::Charset;
use crate::ari::format::csv::Role;
use crate::ari::format::hotels::Hotels;
use crate::typed::DecimalMark;

/// What a sender declares. It takes precedence over the same fields of the options.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Choices {
    pub charset: Option<Charset>,
    pub dates: Option<DateOrder>,
    pub decimal: Option<DecimalMark>,
    /// The name of the only sheet to read.
    pub sheet: Option<String>,
    /// From a heading to one of [`Choices::fields`], or to [`Choices::IGNORE`].
    pub columns: BTreeMap<String, String>,
}

impl Choices {
    pub const IGNORE: &'static str = "ignore";

    /// The names of all that a column can mean, except [`Choices::IGNORE`].
    pub fn fields() -> impl Iterator<Item = &'static str> {
        Role::choosable().filter_map(Role::field)
    }

    /// Whether a column can be given this meaning.
    pub fn is_meaning(name: &str) -> bool {
        Role::named(name).is_some()
    }
}

/// What the reader knows of the hotel. The default knows nothing, so only ids can be read.
#[derive(Clone, Default)]
pub struct Context {
    /// Their names, codes and currencies.
    pub hotels: Hotels,
    /// No room is held or sold, so a column "Available Rooms" can only be the allotment.
    pub is_unsold: bool,
    /// The `as_of_version` of a column that was chosen to mean `available`.
    pub version: Option<String>,
    /// The columns that were chosen for earlier files, as in [`Choices::columns`].
    pub remembered_columns: BTreeMap<String, String>,
}
