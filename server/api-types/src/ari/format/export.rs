//! Writes stored values as NDJSON or CSV.
//!
//! **Invariant:** the decoder reads an export as lines that change nothing.

use crate::ari::format::csv::Sheet;
use crate::ari::format::stored::Calendar;
use crate::ari::{ExportFormat, Line};

/// One export, written a calendar at a time.
pub struct Export {
    /// `None` for NDJSON.
    sheet: Option<Sheet>,
    is_daily: bool,
    seq: u64,
}

impl Export {
    /// NDJSON lines are numbered after `last_seq`; CSV has no numbers.
    pub fn new(format: ExportFormat, is_daily: bool, last_seq: u64) -> Self {
        let is_csv = format != ExportFormat::Ndjson;
        let sheet = is_csv.then(|| Sheet::new(format == ExportFormat::Spreadsheet));
        Self { sheet, is_daily, seq: last_seq }
    }

    /// What comes before the first line.
    pub fn head(&self) -> Vec<u8> {
        self.sheet.as_ref().map(Sheet::head).unwrap_or_default()
    }

    /// Appends the lines of a calendar.
    pub fn write(&mut self, calendar: &Calendar<'_>, text: &mut Vec<u8>) {
        let hotel = calendar.hotel.id.to_string();
        let room_type = calendar.room_type.as_ref().map(|it| it.id.to_string());
        let rate_plan = calendar.rate_plan.as_ref().map(|it| it.id.to_string());
        calendar.runs(|(from, to), values| {
            let mut line = Line {
                hotel: Some(hotel.as_str().into()),
                room_type: room_type.as_deref().map(Into::into),
                rate_plan: rate_plan.as_deref().map(Into::into),
                ..values
            };
            for first in from.until(if self.is_daily { to } else { from }.plus(1)) {
                let last = if self.is_daily { first } else { to };
                (line.from, line.to) = (first.to_string().into(), last.to_string().into());
                self.seq = self.seq.saturating_add(1);
                line.seq = Some(self.seq);
                match &self.sheet {
                    Some(sheet) => sheet.write(&line, calendar, text),
                    None => crate::json::push_line(text, &line),
                }
            }
        });
    }
}
