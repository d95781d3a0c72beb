//! The lines of a file that were rejected: all are counted, and the first ones are listed.

use std::fmt;

use comfy_table::ContentArrangement;
use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::csv::Header;
use holdfast_api_types::language::Message;
use serde::Serialize;

use crate::limits::ARI_ERRORS_LISTED_MAX;
use crate::terminal::table;

#[derive(Debug, Default, Serialize)]
pub struct Faults {
    pub rejected: usize,
    /// By line.
    errors: Vec<Fault>,
}

#[derive(Debug, Serialize)]
struct Fault {
    /// In the file, as an editor or a spreadsheet counts.
    line: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    column: Option<usize>,
    code: String,
    pointer: String,
    detail: String,
}

impl Faults {
    pub fn add(&mut self, line: u64, Refusal { code, pointer, detail, column, .. }: Refusal) {
        self.rejected += 1;
        let at = self.errors.partition_point(|fault| fault.line < line);
        self.errors.insert(at, Fault { line, column, code, pointer, detail });
        self.errors.truncate(ARI_ERRORS_LISTED_MAX);
    }

    /// Gives each listed line of a workbook its sheet, and its row and column there.
    pub fn locate(&mut self, header: &Header) {
        for fault in &mut self.errors {
            let detail = Message::untranslated(fault.detail.clone());
            let mut why = Refusal::new(&fault.code, &fault.pointer, detail);
            why.column = fault.column;
            let line = header.locate(fault.line, &mut why);
            let Refusal { code, pointer, detail, column, .. } = why;
            *fault = Fault { line, column, code, pointer, detail };
        }
    }
}

impl fmt::Display for Faults {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.errors.is_empty() {
            return Ok(());
        }
        let mut rows = table(&["line", "field", "code", "detail"], usize::MAX);
        // A detail may be wider than the terminal.
        rows.set_content_arrangement(ContentArrangement::Dynamic);
        for Fault { line, code, pointer, detail, .. } in &self.errors {
            let cells = [&line.to_string(), pointer.trim_start_matches('/'), code, detail];
            // They may quote the file, which must not control the terminal.
            rows.add_row(cells.map(|cell| cell.replace(char::is_control, " ")));
        }
        writeln!(out, "{rows}")?;
        match self.rejected - self.errors.len() {
            0 => Ok(()),
            more => writeln!(out, "and {more} more"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_lines_are_listed_in_whatever_order_they_are_rejected() {
        let mut faults = Faults::default();
        for line in (0..=ARI_ERRORS_LISTED_MAX as u64).rev() {
            assert!(!faults.to_string().contains("more"));
            faults.add(line, Refusal::new("a", "", "b"));
        }
        assert!(faults.errors.iter().map(|it| it.line).eq(0..ARI_ERRORS_LISTED_MAX as u64));
        assert!(faults.to_string().ends_with("and 1 more\n"));
    }
}
