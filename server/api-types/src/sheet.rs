//! Bookings and reports as a table for spreadsheets.

use holdfast_engine::money::{Amount, Currency, iso4217};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

/// The form of a reply that can be a table.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Format {
    Json,
    Csv,
    Xlsx,
}

/// What the cells of a column are, if they look like it. Other cells are text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Text,
    /// Text that is shown in grey.
    Id,
    Date,
    Number,
}

pub struct Sheet {
    /// The name of its file, without an extension.
    pub name: &'static str,
    /// Each with its heading, which is the path of its value in a row, such as `guest.name`.
    pub columns: Vec<(&'static str, Kind)>,
    pub rows: Vec<Vec<String>>,
}

impl Sheet {
    /// `columns` has runs of headings of one kind, separated by spaces.
    pub fn new(name: &'static str, columns: &[(Kind, &'static str)]) -> Self {
        let columns =
            columns.iter().flat_map(|(kind, run)| run.split_whitespace().map(|it| (it, *kind)));
        Self { name, columns: columns.collect(), rows: Vec::new() }
    }

    /// Adds a row from a reply's view, and from `more` where that has the column. Its amounts are in
    /// `currency`, which is a column too.
    pub fn push(&mut self, view: &impl Serialize, more: &Value, currency: Currency) {
        let view = serde_json::to_value(view).unwrap_or_default();
        let cell = |(heading, _): &(&str, Kind)| {
            let value = more
                .get(heading)
                .or_else(|| heading.split('.').try_fold(&view, |it, key| it.get(key)));
            match value {
                _ if *heading == "currency" => currency.code().to_owned(),
                None | Some(Value::Null) => String::new(),
                Some(Value::String(text)) => text.clone(),
                Some(other) => match other.get("amount").and_then(Value::as_i64) {
                    Some(minor) => iso4217::decimal(Amount(minor), currency),
                    None => other.to_string(),
                },
            }
        };
        self.rows.push(self.columns.iter().map(cell).collect());
    }
}
