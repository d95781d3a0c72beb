//! Writes the report of a job as CSV: its rejected lines, then what a dry run would change.
//! Reads the changes back, for pages.
//!
//! **Invariant:** a spreadsheet reads no field of it as a formula.

use std::ops::Range;

use holdfast_api_types::ari::format::csv::inert;
use holdfast_api_types::check::minute_text;
use holdfast_api_types::import::{CellChange, LineError};
use holdfast_api_types::limits::IMPORT_LISTED_MAX;
use holdfast_engine::dry_run::{Difference, DryRun};
use holdfast_snapshot::feed::edits_of;
use holdfast_snapshot::feed::record::{Edit, Setting, Term};
use serde_json::{Value, json};
use tokio::task::yield_now;

use crate::imports::files::{Error, Writer};
use crate::imports::job::Report;
use crate::imports::limits::REPORT_BYTES_MAX;

/// With a byte order mark, by which spreadsheets recognise UTF-8.
pub const HEADER: &str =
    "\u{feff}kind,line,column,code,pointer,detail,room_type,rate_plan,night,field,before,after\r\n";

pub struct Reporter<'a> {
    writer: Writer<'a>,
    is_truncated: bool,
    changes: u64,
    /// The first changes.
    pub listed: Vec<CellChange>,
}

impl<'a> Reporter<'a> {
    pub fn new(writer: Writer<'a>, lacks_errors: bool) -> Self {
        Self { writer, is_truncated: lacks_errors, changes: 0, listed: Vec::new() }
    }

    pub fn report(&self) -> Report {
        Report { file: self.writer.file(), is_truncated: self.is_truncated, changes: self.changes }
    }

    pub async fn write(
        &mut self,
        errors: impl Iterator<Item = LineError>,
        dry_run: Option<&DryRun>,
    ) -> Result<(), Error> {
        for LineError { line, column, code, pointer, detail } in errors {
            let line = line.to_string();
            let column = text(&column.into());
            let row =
                ["rejected", &line, &column, &code, &pointer, &detail, "", "", "", "", "", ""];
            self.writer.write(&csv_row(row)).await?;
            tokio::task::coop::consume_budget().await;
        }
        if let Some(dry_run) = dry_run {
            for difference in dry_run.differences() {
                self.write_changes(&difference).await?;
                yield_now().await;
            }
        }
        self.writer.finish().await
    }

    async fn write_changes(&mut self, difference: &Difference) -> Result<(), Error> {
        let changes = changes_of(difference);
        self.changes += changes.len() as u64;
        for change in changes {
            if self.writer.file().bytes >= REPORT_BYTES_MAX {
                self.is_truncated = true;
                break;
            }
            let CellChange { room_type, rate_plan, night, field, before, after } = &change;
            let plan = rate_plan.as_deref().unwrap_or("");
            let old = text(before);
            let new = text(after);
            let row = ["change", "", "", "", "", "", room_type, plan, night, field, &old, &new];
            self.writer.write(&csv_row(row)).await?;
            if self.listed.len() < IMPORT_LISTED_MAX {
                self.listed.push(change);
            }
        }
        Ok(())
    }
}

pub fn changes_of(difference: &Difference) -> impl ExactSizeIterator<Item = CellChange> + Send {
    edits_of(&difference.runs).into_iter().map(|edit| change(difference, edit))
}

/// Picks changes from a report that arrives in pieces.
pub struct Changes {
    wanted: Range<usize>,
    passed: usize,
    row: Vec<u8>,
    is_quoted: bool,
    pub found: Vec<CellChange>,
}

impl Changes {
    pub fn new(wanted: Range<usize>) -> Self {
        Self { wanted, passed: 0, row: Vec::new(), is_quoted: false, found: Vec::new() }
    }

    pub fn is_complete(&self) -> bool {
        self.passed >= self.wanted.end
    }

    pub fn read(&mut self, piece: &[u8]) {
        for &byte in piece {
            self.row.push(byte);
            self.is_quoted ^= byte == b'"';
            if byte != b'\n' || self.is_quoted {
                continue;
            }
            if self.row.starts_with(b"change,") {
                if self.wanted.contains(&self.passed) {
                    self.found.extend(read_change(&self.row));
                }
                self.passed += 1;
            }
            self.row.clear();
        }
    }
}

fn read_change(row: &[u8]) -> Option<CellChange> {
    let mut reader = csv::ReaderBuilder::new().has_headers(false).from_reader(row);
    let record = reader.records().next()?.ok()?;
    let [room_type, plan, night, field, before, after] =
        [6, 7, 8, 9, 10, 11].map(|at| record.get(at).unwrap_or_default().to_owned());
    let value = |text: String| match text.as_str() {
        "" => Value::Null,
        text => serde_json::from_str(text).unwrap_or_else(|_| text.into()),
    };
    let rate_plan = Some(plan).filter(|id| !id.is_empty());
    Some(CellChange {
        room_type,
        rate_plan,
        night,
        field,
        before: value(before),
        after: value(after),
    })
}

fn csv_row(fields: [&str; 12]) -> Vec<u8> {
    let mut format = csv::WriterBuilder::new();
    let mut row = format.terminator(csv::Terminator::CRLF).from_writer(Vec::new());
    // Writing one record to memory cannot fail.
    let _ = row.write_record(fields.map(inert).iter().map(|field| field.as_bytes()));
    row.into_inner().unwrap_or_default()
}

fn change(difference: &Difference, edit: Edit) -> CellChange {
    CellChange {
        room_type: difference.room_type.to_string(),
        rate_plan: difference.rate_plan.map(|plan| plan.to_string()),
        night: edit.from.to_string(),
        field: match edit.term {
            // In CSV, `price` would mean major units.
            Term::Price => "price_minor".to_owned(),
            Term::CutOff => "release".to_owned(),
            term => term.name(),
        },
        before: value(edit.before),
        after: value(edit.after),
    }
}

fn value(setting: Setting) -> Value {
    match setting {
        Setting::Unset => Value::Null,
        Setting::Lifted => "lifted".into(),
        Setting::Flag(flag) => flag.into(),
        Setting::Number(number) => number.into(),
        Setting::Price(price) => price.0.into(),
        Setting::CutOff(cut) => json!({"days": cut.days, "time": minute_text(cut.minute)}),
        Setting::Prices(prices) => {
            prices.iter().map(|it| json!({"adults": it.adults, "price": it.price.0})).collect()
        }
    }
}

fn text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        value => value.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_has_no_formula_and_keeps_its_fields_apart() {
        let row = csv_row(["=1+1", "a,\"b\"", "ห้อง", "@x", "", "", "", "", "", "", "", "5"]);
        assert_eq!(row, "'=1+1,\"a,\"\"b\"\"\",ห้อง,'@x,,,,,,,,5\r\n".as_bytes());
    }
}
