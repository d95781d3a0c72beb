//! Words the result of each line, and adds the results up for a summary.

use std::sync::Arc;

use holdfast_engine::ari::LineOutcome;

use crate::ari::format::csv::Header;
use crate::ari::format::names::{Resolved, Row};
use crate::ari::{Counts, LineResult, LineStatus, PriceUnit, Refusal};
use crate::import::LineError;

/// The results of one stream or file so far.
#[derive(Debug, Clone, Default)]
pub struct Tally {
    /// The header, if the input is CSV: it has the columns and the unit of prices.
    pub header: Option<Arc<Header>>,
    pub counts: Counts,
}

impl Tally {
    /// Counts a row and returns its result, in English. A row that went to the log takes the next
    /// of `outcomes`. `index` is the log position up to which the input is decided.
    pub fn result<'i>(
        &mut self,
        row: &Row,
        outcomes: &mut impl Iterator<Item = LineOutcome>,
        index: &'i str,
    ) -> LineResult<'i> {
        let decided = row.line.as_ref().map_err(Refusal::clone).and_then(|line| {
            let missing = || Refusal::new("internal.invariant", "", "Internal error.");
            let status = LineStatus::of(outcomes.next().ok_or_else(missing)?)?;
            if status != LineStatus::Stale {
                self.note_prices(line);
            }
            if let Some(suspect) = line.suspect.filter(|_| status == LineStatus::Applied) {
                self.counts.warn(|| {
                    let mut warning = suspect.warning(line.currency);
                    let header = self.header.as_ref();
                    let number =
                        header.map_or(row.number, |it| it.locate(row.number, &mut warning));
                    LineError::of(number, warning)
                });
            }
            Ok(status)
        });
        let mut result = LineResult::new(row.number, row.seq, index);
        match decided {
            Ok(status) => result.status = status,
            Err(mut refusal) => {
                let header = self.header.as_ref();
                let own_row = header.map_or(row.number, |it| it.locate(row.number, &mut refusal));
                let is_csv = self.header.is_some() || refusal.column.is_some();
                (result.row, result.column) = (is_csv.then_some(own_row), refusal.column);
                (result.code, result.pointer) = (Some(refusal.code), Some(refusal.pointer));
                result.detail = Some(refusal.detail);
                result.message = Some(refusal.message);
            }
        }
        self.counts.count(result.status);
        result
    }

    fn note_prices(&mut self, Resolved { line, currency, .. }: &Resolved) {
        let unit = self.header.as_ref().map_or(PriceUnit::Minor, |header| header.unit());
        for price in line.change.prices() {
            self.counts.note_price(price, *currency, unit);
        }
    }
}
