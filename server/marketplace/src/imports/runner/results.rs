//! Counts the lines of a job and collects its errors, in the order of the file.
//!
//! A line is noted when it is sent and counted when its outcome is known, perhaps by another node.

use std::sync::Arc;

use holdfast_api_types::ari::format::csv::Header;
use holdfast_api_types::ari::format::{Resolved, Row};
use holdfast_api_types::ari::{LineStatus, PriceUnit, Refusal};
use holdfast_api_types::import::LineError;
use holdfast_engine::ari::{Line, LineOutcome};
use holdfast_engine::money::Amount;

use crate::imports::job::{Progress, Unsettled};
use crate::imports::limits::{ERROR_TEXT_BYTES_MAX, REPORT_ERRORS_MAX};
use crate::imports::stored::Json;

#[derive(Default)]
pub struct Results {
    /// Of CSV, once it was read.
    pub header: Option<Arc<Header>>,
    /// Those of the unsettled lines.
    pub outcomes: Vec<LineOutcome>,
    pub errors: Vec<LineError>,
    /// Whether every node can read a job with warnings.
    pub may_warn: bool,
}

impl Results {
    /// Notes rows as unsettled; returns the lines to send.
    pub fn note(&self, rows: Vec<Row>, progress: &mut Progress) -> Vec<Line> {
        let mut lines = Vec::with_capacity(rows.len());
        for Row { number, line, .. } in rows {
            match line {
                Ok(Resolved { line, currency, suspect, .. }) => {
                    let prices = price_range(&line).map(|range| (currency, range));
                    progress.unsettled.push(match suspect.filter(|_| self.may_warn) {
                        Some(change) => Unsettled::Suspect { line: number, prices, change },
                        None => Unsettled::Sent { line: number, prices },
                    });
                    lines.push(line);
                }
                // No report will have its text, so the log need not either.
                Err(_) if self.errors.len() == REPORT_ERRORS_MAX => {
                    progress.counts.0.count(LineStatus::Rejected);
                }
                Err(refusal) => {
                    progress.unsettled.push(Unsettled::Refused(Json(self.error(number, refusal))));
                }
            }
        }
        lines
    }

    /// Counts the unsettled lines.
    pub fn settle(&mut self, Progress { counts: Json(counts), unsettled, .. }: &mut Progress) {
        let unit = self.header.as_ref().map_or(PriceUnit::Minor, |header| header.unit());
        let mut outcomes = std::mem::take(&mut self.outcomes).into_iter();
        for line in unsettled.drain(..) {
            if let Unsettled::Suspect { line, prices: Some((currency, _)), change } = line
                && outcomes.as_slice().first() == Some(&LineOutcome::Applied)
            {
                counts.warn(|| self.error(line, change.warning(currency)));
            }
            let status = match line {
                Unsettled::Refused(Json(error)) => Err(error),
                Unsettled::Sent { line, prices } | Unsettled::Suspect { line, prices, .. } => {
                    let missing = || Err(Refusal::new("internal.invariant", "", "Internal error."));
                    let status = outcomes.next().map_or_else(missing, LineStatus::of);
                    if let Some((currency, range)) = prices.filter(|_| status.is_ok()) {
                        range.into_iter().for_each(|it| counts.note_price(it, currency, unit));
                    }
                    status.map_err(|refusal| self.error(line, refusal))
                }
            };
            counts.count(*status.as_ref().unwrap_or(&LineStatus::Rejected));
            self.errors.extend(status.err());
        }
        self.errors.truncate(REPORT_ERRORS_MAX);
    }

    fn error(&self, number: u64, mut refusal: Refusal) -> LineError {
        let line =
            self.header.as_ref().map_or(number, |header| header.locate(number, &mut refusal));
        let Refusal { code, pointer, detail, column, .. } = refusal;
        LineError { line, column, code, pointer: short(&pointer), detail: short(&detail) }
    }
}

fn price_range(Line { change, .. }: &Line) -> Option<[Amount; 2]> {
    let prices = change.prices().map(|price| [price; 2]);
    prices.reduce(|[low, high], [price, _]| [low.min(price), high.max(price)])
}

/// Bounds a text, which may quote the file, by its length in JSON: a step must fit in a record.
fn short(text: &str) -> String {
    let mut short = String::new();
    let mut bytes = 0;
    for symbol in text.chars().map(|it| if it.is_control() { ' ' } else { it }) {
        bytes += symbol.len_utf8() + usize::from(matches!(symbol, '"' | '\\'));
        if bytes > ERROR_TEXT_BYTES_MAX {
            return short + "…";
        }
        short.push(symbol);
    }
    short
}

#[cfg(test)]
mod tests {
    use holdfast_api_types::language::Message;
    use holdfast_engine::codec;
    use holdfast_engine::limits::REGISTRY_VALUE_BYTES_MAX;
    use holdfast_replication::limits::ENTRY_BYTES_SOFT_MAX;

    use super::*;
    use crate::imports::limits::STEP_LINES_MAX;

    #[test]
    fn a_step_of_the_longest_errors_fits_in_a_record_and_an_entry() {
        for text in ["\u{1}", "\"", "ก"].map(|symbol| symbol.repeat(1_000)) {
            let detail = Message::untranslated(text.clone());
            let line = Err(Refusal::new(&"c".repeat(64), &text, detail));
            let rows = vec![Row { number: u64::MAX, seq: None, line }; STEP_LINES_MAX];
            let mut progress = Progress::default();
            Results::default().note(rows, &mut progress);
            let bytes = codec::encode(&progress).len() + 4_096;
            assert!(bytes < REGISTRY_VALUE_BYTES_MAX);
            // With the errors of the step before, and the page that they continue.
            assert!(2 * bytes + bytes / 4 < ENTRY_BYTES_SOFT_MAX);
        }
    }
}
