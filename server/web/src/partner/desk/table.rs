//! A table of numbers, from which `desk-charts.js` can draw charts.

use askama::filters::HtmlSafe;
use holdfast_engine::money::{Amount, Currency};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/table.html")]
pub struct Table {
    pub id: &'static str,
    pub caption: &'static str,
    /// The heading of the rows' labels.
    pub corner: &'static str,
    /// The name of each column for charts, and its heading.
    pub columns: Vec<(&'static str, &'static str)>,
    pub rows: Vec<Row>,
}

impl HtmlSafe for Table {}

pub struct Row {
    pub label: String,
    /// A shorter label for a chart's axis; may be empty.
    pub tick: String,
    pub cells: Vec<Cell>,
}

/// A number for people, and for charts.
pub struct Cell {
    pub text: String,
    /// Empty if there is no number.
    pub value: String,
}

impl Table {
    pub fn new(
        id: &'static str,
        caption: &'static str,
        corner: &'static str,
        columns: Vec<(&'static str, &'static str)>,
        rows: impl Iterator<Item = Row>,
    ) -> Self {
        Self { id, caption, corner, columns, rows: rows.collect() }
    }
}

impl Row {
    pub fn new(label: impl Into<String>, cells: Vec<Cell>) -> Self {
        Self { label: label.into(), tick: String::new(), cells }
    }
}

impl Cell {
    pub fn count(number: u64) -> Self {
        Self { text: number.to_string(), value: number.to_string() }
    }

    /// With its sign.
    pub fn difference(now: u64, earlier: u64) -> Self {
        let value = i128::from(now) - i128::from(earlier);
        let text = if value == 0 { "0".to_owned() } else { format!("{value:+}") };
        Self { text, value: value.to_string() }
    }

    pub fn mean(sum: u64, count: u64) -> Self {
        Self::ratio(sum as f64, count, "")
    }

    pub fn percent(part: u64, whole: u64) -> Self {
        Self::ratio(part as f64 * 100.0, whole, "%")
    }

    pub fn money(ctx: &PageContext, amount: Option<Amount>, currency: Currency) -> Self {
        amount.map_or_else(Self::none, |amount| Self {
            text: ctx.amount(amount, currency),
            value: ctx.major(amount.0, currency),
        })
    }

    fn ratio(part: f64, whole: u64, unit: &str) -> Self {
        if whole == 0 {
            return Self::none();
        }
        let value = format!("{:.1}", part / whole as f64);
        Self { text: format!("{value}{unit}"), value }
    }

    fn none() -> Self {
        Self { text: "–".to_owned(), value: String::new() }
    }
}
