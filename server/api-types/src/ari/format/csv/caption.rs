//! The rows around a table: titles, totals and footers, and what they say about its values.
//!
//! Titles form an outline: one that names a room type takes the place of the last that did, and ends
//! those beneath that one.

use std::sync::Arc;

use holdfast_engine::Night;
use holdfast_engine::money::Currency;

use super::headings::key;
use super::month::TitledMonth;
use super::scope::Scope;
use super::title::Title;
use super::{Role, SEPARATORS};
use crate::ari::format::hotels::is_id;
use crate::ari::format::limits::{LABEL_BYTES_MAX, TITLE_ROWS_MAX};
use crate::typed::{self, Period};

const TOTALS: &str = "total|totals|subtotal|grandtotal|sum|average|avg|summe|gesamt|รวม|ยอดรวม|\
                      ผลรวม|รวมทั้งหมด|รวมทั้งสิ้น|เฉลี่ย|ค่าเฉลี่ย";

/// What the name of a sheet and its titles have said so far.
#[derive(Debug, Clone, Default)]
pub struct Caption {
    pub scope: Scope,
    pub topic: Option<Role>,
    pub currency: Option<Currency>,
    pub month: TitledMonth,
    /// What dates without a year lie in.
    pub years: Option<[Night; 2]>,
    /// The titles since the last row of values.
    pub pending: Vec<Arc<Title>>,
    /// The last title that says something which was not used.
    pub unused: Option<Arc<Title>>,
    pub has_rows: bool,
    /// The titles that give a season its dates.
    legend: Vec<Arc<Title>>,
    /// From the outermost. `None` stands for a title whose rows are left out.
    outline: Vec<Option<Scope>>,
}

impl Caption {
    pub fn note(&mut self, title: Title, text: &str) {
        let label = &title.label;
        let scope = title.scope();
        if self.pending.is_empty() && scope.is_empty() {
            self.outline.truncate(self.outline.iter().take_while(|it| it.is_some()).count());
        }
        match title.answer {
            Some(Role::Ignored) if self.scope.periods.is_empty() => {
                self.outline.extend((!scope.is_empty()).then_some(Some(scope)));
            }
            Some(Role::Ignored) => {}
            Some(Role::Skipped) => self.outline.extend((!self.is_skipping()).then_some(None)),
            Some(_) if scope.is_empty() => self.outline.clear(),
            _ => {
                self.month.note(text);
                self.topic = if label.topics.is_empty() { self.topic } else { label.topic() };
                self.currency = title.currency().or(self.currency);
                let nights = scope.periods.first().and_then(|it| it.nights(None).ok());
                let is_inside = self
                    .years
                    .zip(scope.periods.first())
                    .is_some_and(|(years, it)| it.is_within(years));
                self.years = nights.filter(|_| !is_inside).or(label.years).or(self.years);
                self.enter(&title, scope);
            }
        }
        self.scope = Scope::default();
        self.outline.iter().rev().flatten().for_each(|outer| self.scope.complete(outer));
        let title = Arc::new(title);
        if !title.label.name.is_empty()
            && !title.scope().periods.is_empty()
            && self.legend.len() < TITLE_ROWS_MAX
        {
            self.legend.push(Arc::clone(&title));
        }
        if title.answer.is_none() && (title.label.scope.is_empty() || !title.label.is_understood())
        {
            self.unused = Some(Arc::clone(&title));
        }
        self.pending.push(title);
    }

    fn enter(&mut self, title: &Title, mut scope: Scope) {
        let encloses = |outer: &Scope| {
            let nights = outer.periods.first().and_then(|it| it.nights(None).ok());
            outer.periods != scope.periods
                && nights.is_some_and(|nights| scope.periods.iter().all(|it| it.is_within(nights)))
        };
        let is_rival = |outer: &Scope| {
            let mut shared = outer.parts().filter(|part| scope.parts().any(|own| own == *part));
            shared.any(|part| part != "date" || !encloses(outer))
        };
        // The seasons of a legend stand in a row, and none of them is that of the table.
        let is_legend =
            !scope.periods.is_empty()
                && self.pending.iter().map(|it| it.scope()).any(|it| {
                    !it.periods.is_empty() && it.periods != scope.periods && !encloses(&it)
                });
        if let Some(at) = self.outline.iter().rposition(|it| it.as_ref().is_some_and(is_rival))
            && let Some(mut rival) = self.outline.drain(at..).next().flatten()
        {
            if scope.has_days() {
                (rival.days, rival.is_weekend) = (None, None);
            }
            scope.complete(&rival);
        }
        if self.outline.len() == TITLE_ROWS_MAX {
            self.outline.pop();
        }
        self.outline.extend((!scope.is_empty()).then_some(Some(scope)));
        if is_legend || title.label.lacks_year {
            self.outline.iter_mut().flatten().for_each(|it| it.periods.clear());
        }
    }

    /// It changes whenever a label would be read differently.
    pub fn basis(&self) -> (Option<[Night; 2]>, Option<u64>) {
        (self.years, self.legend.last().map(|title| title.number))
    }

    /// Whether the sender has chosen to leave out the rows from here on.
    pub fn is_skipping(&self) -> bool {
        self.outline.contains(&None)
    }

    pub fn season(&self, name: &str) -> Vec<Period> {
        let named = self.legend.iter().filter(|title| title.label.name == name);
        let mut periods = Vec::new();
        for period in named.flat_map(|title| &title.label.scope.periods) {
            periods.extend((!periods.contains(period)).then(|| period.clone()));
        }
        periods
    }
}

/// Whether a cell is the label of a row or a column of totals.
pub fn is_total(text: &str) -> bool {
    let first_word = text.split_whitespace().next().unwrap_or_default();
    let is = |text: &str| TOTALS.split('|').any(|word| word == text);
    // As Excel labels its subtotals.
    let is_subtotal = text.ends_with(" Total") || text.ends_with(" ผลรวม");
    text.len() <= LABEL_BYTES_MAX && (is_subtotal || is(&key(text)) || is(&key(first_word)))
}

/// Whether a line has an id, or a date and a number, with whichever separator.
pub fn looks_like_values(text: &str) -> bool {
    let pieces = || text.split(SEPARATORS).map(|piece| piece.trim_matches([' ', '"']));
    pieces().any(is_id)
        || pieces().any(typed::is_date)
            && pieces().any(|piece| typed::is_number(piece) && !typed::is_date(piece))
}
