//! The differences between a file and the server, for people and as JSON.

use std::fmt;

use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::csv::Header;
use holdfast_engine::Night;
use serde::Serialize;
use serde_json::Value;

use super::Expected;
use super::values::Key;
use crate::ari::faults::Faults;
use crate::terminal::table;

#[derive(Debug, Default, Serialize)]
pub struct Report {
    /// Values: one field on one night.
    compared: usize,
    different: usize,
    /// Values on past nights, which are not compared.
    pub past: usize,
    /// Lines with `allotment_delta` or `available`, whose allotment is not compared.
    pub relative_lines: usize,
    differences: Vec<Difference>,
    #[serde(flatten)]
    pub faults: Faults,
    #[serde(skip)]
    limit: usize,
}

#[derive(Debug, Serialize)]
struct Difference {
    line: u64,
    #[serde(flatten)]
    key: Key,
    night: String,
    file: Value,
    /// `null` if the server has no such value.
    server: Value,
}

impl Report {
    pub fn listing(limit: usize) -> Self {
        Self { limit, ..Self::default() }
    }

    pub fn compare(&mut self, key: &Key, night: Night, (file, line): &Expected, server: &Value) {
        self.compared += 1;
        if file == server {
            return;
        }
        self.different += 1;
        if self.differences.len() < self.limit {
            self.differences.push(Difference {
                line: *line,
                key: key.clone(),
                night: night.to_string(),
                file: file.clone(),
                server: server.clone(),
            });
        }
    }

    /// Gives the lines of a workbook the numbers of their rows in their sheets.
    pub fn locate(&mut self, header: &Header) {
        self.faults.locate(header);
        for difference in &mut self.differences {
            difference.line = header.locate(difference.line, &mut Refusal::new("", "", ""));
        }
    }

    pub fn is_same(&self) -> bool {
        self.different == 0 && self.faults.rejected == 0
    }
}

impl fmt::Display for Report {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { compared, different, past, relative_lines, differences, faults, .. } = self;
        if !differences.is_empty() {
            let mut rows = table(&["line", "of", "night", "field", "file", "server"], 4);
            for Difference { line, key, night, file, server } in differences {
                let line = line.to_string();
                let id = key.id.escape_debug().to_string();
                rows.add_row([&line, &id, night, &key.field, &shown(file), &shown(server)]);
            }
            writeln!(out, "{rows}")?;
        }
        if *different > differences.len() {
            writeln!(out, "and {} more; see --limit", different - differences.len())?;
        }
        writeln!(out, "{faults}{different} of {compared} values differ.")?;
        if *past > 0 {
            writeln!(out, "Not compared: {past} values on past nights.")?;
        }
        if *relative_lines > 0 {
            writeln!(
                out,
                "Not compared: `allotment_delta` or `available` in {relative_lines} lines."
            )?;
        }
        Ok(())
    }
}

fn shown(value: &Value) -> String {
    match value {
        Value::Null => "missing".to_owned(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}
