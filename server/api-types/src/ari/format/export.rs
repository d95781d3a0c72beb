//! Writes stored values as NDJSON or CSV, or as the rows of a template.
//!
//! **Invariant:** the decoder reads an export as lines that change nothing.

use holdfast_engine::money::{Amount, iso4217};

use crate::ari::format::csv::Sheet;
use crate::ari::format::stored::Calendar;
use crate::ari::{ExportFormat, Line};
use crate::language::Language;

/// One export, written a calendar at a time.
pub struct Export {
    /// `None` for NDJSON.
    sheet: Option<Sheet>,
    is_daily: bool,
    seq: u64,
}

impl Export {
    /// NDJSON lines are numbered after `last_seq`; CSV has no numbers. A workbook is made from the
    /// CSV for spreadsheets.
    pub fn new(format: ExportFormat, is_daily: bool, last_seq: u64) -> Self {
        let is_csv = format != ExportFormat::Ndjson;
        let sheet = is_csv.then(|| Sheet::new(format != ExportFormat::Csv));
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

impl Calendar<'_> {
    /// What hoteliers change most, in a row for each run of nights that are equal in it: the names
    /// of the room type and the rate plan, the first and the last night, the allotment, the price,
    /// its currency, whether it is closed, and the two ids. A derived rate plan has no rows.
    pub fn template_rows(&self, language: Language) -> Vec<[String; 10]> {
        let plan = self.rate_plan.as_ref();
        let is_derived = plan.is_some_and(|plan| plan.draft.derived_from.is_some());
        let Some(room_type) = self.room_type.as_ref().filter(|_| !is_derived) else {
            return Vec::new();
        };
        let mut runs = Vec::new();
        self.runs(|(from, to), line| {
            runs.push((from, to, (line.allotment, line.price, line.closed == Some(true))));
        });
        let currency = self.hotel.draft.currency;
        let rows = runs.chunk_by(|one, next| one.2 == next.2).map(|equal| {
            let (from, _, (allotment, price, is_closed)) = equal[0];
            let (_, to, _) = equal[equal.len() - 1];
            let (thai, english) =
                if is_closed { ("ใช่", "yes") } else { ("ไม่", "no") };
            [
                language.of(&room_type.draft.name).to_owned(),
                plan.map(|plan| language.of(&plan.draft.name).to_owned()).unwrap_or_default(),
                from.to_string(),
                to.to_string(),
                allotment.map(|rooms| rooms.to_string()).unwrap_or_default(),
                price.map(|minor| iso4217::decimal(Amount(minor), currency)).unwrap_or_default(),
                plan.map(|_| currency.code().to_owned()).unwrap_or_default(),
                language.one_of(thai, english).to_owned(),
                room_type.id.to_string(),
                plan.map(|plan| plan.id.to_string()).unwrap_or_default(),
            ]
        });
        rows.collect()
    }
}
