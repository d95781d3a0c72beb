//! Decides which value each field of each night gets back, and makes the lines that write them.

use std::collections::HashMap;

use holdfast_api_types::calendar::past::{CalendarCopy, NightValues, RowCopy};
use holdfast_api_types::calendar::restore::CalendarRestoreView;
use holdfast_engine::ari::{self, Line, OnConflict, Target};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::{Night, Weekdays};
use holdfast_replication::feed::record::Term;
use holdfast_replication::feed::{Change, Position};

use crate::calendar_history::fields::{self, are_equal};
use crate::calendar_history::is_taking_back;
use crate::calendar_history::promises::WrongPrices;
use crate::calendar_history::rewind::{Place, Rewind, Stop};
use crate::imports::Writes;
use crate::limits::RESTORE_BOOKINGS_MAX;

/// The changes that are taken back.
#[derive(Clone)]
pub enum Scope {
    Everything,
    Import(Option<Writes>),
}

pub struct Plan {
    pub present: CalendarCopy,
    pub lines: Vec<Planned>,
    pub view: CalendarRestoreView,
}

pub struct Planned {
    pub line: Line,
    row: usize,
    terms: Vec<Term>,
}

/// What the changes of one field of a night have shown, from the newest back.
struct Trace {
    /// Has the value that the field gets.
    wanted: NightValues,
    /// Has its value before the oldest change that is taken back.
    original: Option<NightValues>,
    /// Whether the last change by somebody else was an edit, and not the undoing of one.
    is_edited: Option<bool>,
    /// The change after the current one.
    until: Position,
    /// The prices that are taken back, each with the changes that began and ended it.
    prices: Vec<(NightValues, [Position; 2])>,
}

impl Trace {
    fn note(
        &mut self,
        change: &Change,
        scope: &Scope,
        term: Term,
        [before, after]: [&NightValues; 2],
    ) {
        let until = std::mem::replace(&mut self.until, change.position);
        if matches!(scope, Scope::Import(writes) if writes.as_ref().is_none_or(|it| !it.include(change)))
        {
            self.is_edited.get_or_insert_with(|| !is_taking_back(change.by));
            return;
        }
        if self.is_edited != Some(true) && are_equal(term, [&self.wanted, after]) {
            self.wanted = before.clone();
        }
        self.original = Some(before.clone());
        if fields::is_price(term) {
            self.prices.push((after.clone(), [change.position, until]));
        }
    }
}

impl Plan {
    pub fn of(
        mut rewind: Rewind<'_>,
        since: LogTimeMs,
        scope: &Scope,
        today: Night,
    ) -> Result<Self, Stop> {
        let present = rewind.calendar.clone();
        let mut traces = HashMap::new();
        let mut watch = |change: &Change, place: Place, values: [&NightValues; 2]| {
            for &term in
                terms_of(&present.rows[place.0]).iter().filter(|it| !are_equal(**it, values))
            {
                let trace = traces.entry((place, term)).or_insert_with(|| Trace {
                    wanted: values[1].clone(),
                    original: None,
                    is_edited: None,
                    until: Position::after_entry(u64::MAX),
                    prices: Vec::new(),
                });
                trace.note(change, scope, term, values);
            }
        };
        rewind.values_to(since, Some(&mut watch))?;
        // A room type or a plan that is newer than the moment has nothing to go back to.
        let is_import = matches!(scope, Scope::Import(_));
        traces.retain(|((row, _), _), _| is_import || rewind.calendar.rows[*row].exists);

        let mut wrong = WrongPrices::new();
        for (&(place, term), trace) in &traces {
            let Some(original) = &trace.original else { continue };
            let prices =
                trace.prices.iter().filter(|(price, _)| !are_equal(term, [price, original]));
            wrong.entry(place).or_default().extend(prices.map(|(_, [from, to])| *from..*to));
        }
        let mut view = CalendarRestoreView {
            bookings: rewind.mispriced(since, &wrong)?,
            ..Default::default()
        };
        view.bookings_total = view.bookings.len() as u64;
        view.bookings.truncate(RESTORE_BOOKINGS_MAX);

        traces.retain(|((_, night), _), _| *night >= today);
        let mut plan = Self { present, lines: Vec::new(), view };
        if !plan.present.rows.is_empty() {
            plan.add_lines(0, &[Term::HotelClosed], &traces);
        }
        for at in Vec::from_iter(plan.present.existing().map(|(at, _)| at)) {
            let row = &plan.present.rows[at];
            let mut terms = terms_of(row).to_vec();
            terms.retain(|term| {
                *term != Term::HotelClosed && !(row.is_derived && fields::is_price(*term))
            });
            plan.add_lines(at, &terms, &traces);
        }
        Ok(plan)
    }

    fn add_lines(&mut self, at: usize, writable: &[Term], traces: &HashMap<(Place, Term), Trace>) {
        let row = &self.present.rows[at];
        let (target, rate_plan) = match writable {
            [Term::HotelClosed] => (Target::Hotel(self.present.hotel.ix), None),
            _ => row.row().target(),
        };
        for (night, now) in self.present.nights.iter().zip(&row.nights) {
            let mut change = ari::Change::default();
            let mut terms = Vec::new();
            for &term in writable {
                let Some(Trace { wanted, original: Some(original), .. }) =
                    traces.get(&((at, night), term))
                else {
                    continue;
                };
                self.view.edited_since += u64::from(!are_equal(term, [wanted, original]));
                if !are_equal(term, [wanted, now]) {
                    fields::write(term, wanted, &mut change);
                    terms.push(term);
                }
            }
            let line = Line {
                seq: 1,
                target,
                rate_plan,
                from: night,
                to: night,
                days: Weekdays::ALL,
                change,
                on_conflict: OnConflict::Accept,
            };
            match self.lines.last_mut().map(|it| &mut it.line) {
                _ if terms.is_empty() => {}
                Some(last) if *last == (Line { from: last.from, to: night.minus(1), ..line }) => {
                    last.to = night;
                }
                _ => self.lines.push(Planned { line, row: at, terms }),
            }
        }
    }

    /// Whether what these lines overwrite is still as it was when they were planned.
    pub fn is_based_on(&self, lines: &[Planned], now: &CalendarCopy) -> bool {
        now.rows.len() == self.present.rows.len()
            && lines.iter().all(|Planned { line, row, terms }| {
                (now.position(line.from)..=now.position(line.to)).all(|night| {
                    let both = [now, &self.present].map(|copy| &copy.rows[*row].nights[night]);
                    terms.iter().all(|term| are_equal(*term, both))
                })
            })
    }
}

fn terms_of(row: &RowCopy) -> &'static [Term] {
    if row.rate_plan.is_some() { &fields::OF_PLAN } else { &fields::OF_ROOM_TYPE }
}
