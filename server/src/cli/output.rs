//! What commands print on standard output: text and tables for people, JSON for programs.
//!
//! **Invariant:** a reader that has gone, as in `… | head`, ends a command quietly.

use std::fmt::Display;
use std::io::{self, Write};

use comfy_table::presets::NOTHING;
use comfy_table::{Row, Table};
use serde::Serialize;
use serde_json::Value;

/// Nobody reads standard output any more.
#[derive(Debug, thiserror::Error)]
#[error("standard output is closed")]
pub struct Closed;

/// Prints a text and ends its line.
pub fn say(text: impl Display) -> anyhow::Result<()> {
    writeln!(io::stdout(), "{text}").map_err(|error| match error.kind() {
        io::ErrorKind::BrokenPipe => Closed.into(),
        _ => anyhow::Error::new(error).context("cannot write to standard output"),
    })
}

pub fn json(value: &impl Serialize) -> anyhow::Result<()> {
    say(serde_json::to_string_pretty(value)?)
}

/// With `--json`, a command that fails says so on standard output too, in one line.
pub fn with_verdict<T>(as_json: bool, result: anyhow::Result<T>) -> anyhow::Result<T> {
    if let Some(error) = result.as_ref().err().filter(|_| as_json) {
        say(serde_json::json!({"ok": false, "wrong": [super::one_line(error)]}))?;
    }
    result
}

/// Prints an answer as JSON, or else as `text` words it.
pub fn show<T: Serialize>(
    answer: &T,
    as_json: bool,
    text: impl FnOnce(&T) -> String,
) -> anyhow::Result<()> {
    if as_json { json(answer) } else { say(text(answer)) }
}

/// A table without lines, and without a header if that is empty. It has colour only on a terminal.
pub fn table(header: &[&str], rows: impl IntoIterator<Item = impl Into<Row>>) -> String {
    let mut table = Table::new();
    if !header.is_empty() {
        table.set_header(header);
    }
    table.load_style(NOTHING).add_rows(rows).trim_fmt()
}

/// A row for each item of a list, or for the answer itself.
pub fn items(answer: &Value, columns: &[&str]) -> String {
    let header: Vec<_> = columns.iter().map(|name| name.replace('_', " ")).collect();
    let items = answer["items"].as_array().map_or(std::slice::from_ref(answer), Vec::as_slice);
    let rows = items.iter().map(|item| columns.iter().map(move |name| cell(&item[name])));
    table(&header.iter().map(String::as_str).collect::<Vec<_>>(), rows)
}

/// A row for each field of an object.
pub fn fields(object: &Value) -> String {
    let fields = object.as_object().into_iter().flatten();
    table(&[], fields.map(|(name, value)| [name.replace('_', " "), cell(value)]))
}

/// Texts lose their control characters, so that nobody else can control the terminal.
fn cell(value: &Value) -> String {
    match value {
        Value::Null => "-".to_owned(),
        Value::Bool(yes) => if *yes { "yes" } else { "no" }.to_owned(),
        Value::Number(number) => number.to_string(),
        Value::String(text) => text.replace(char::is_control, " "),
        Value::Array(items) => items.iter().map(cell).collect::<Vec<_>>().join("\n"),
        // A text in several languages.
        Value::Object(_) if value["en"].is_string() => cell(&value["en"]),
        Value::Object(fields) => {
            let named =
                |(name, it): (&String, _)| format!("{} {}", name.replace('_', " "), cell(it));
            fields.iter().map(named).collect::<Vec<_>>().join(", ")
        }
    }
}
