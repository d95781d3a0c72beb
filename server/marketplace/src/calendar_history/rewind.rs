//! Takes a hotel's changes back on a copy of its calendar.

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_api_types::calendar::edit::Nights;
use holdfast_api_types::calendar::past::{CalendarCopy, NightValues};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::{Night, Weekdays};
use holdfast_replication::feed::record::{Edit, Term, Written};
use holdfast_replication::feed::{Change, Position, What};

use super::fields;
use crate::audit::limits::HISTORY_KEPT_MS;
use crate::audit::{self, Changes, Index, Topic, search_error};
use crate::inventory::CalendarError;
use crate::{App, Error};

const DAY_MS: u64 = 24 * 3_600 * 1_000;

/// The position of a row in a copy, and a night.
pub type Place = (usize, Night);

/// Gets each night that a write has changed, with its values before and after.
pub type Watcher<'a> = &'a mut dyn FnMut(&Change, Place, [&NightValues; 2]);

pub enum Stop {
    /// The hotel changed while it was copied.
    Torn,
    Failed(Error),
}

impl From<CalendarError> for Stop {
    fn from(error: CalendarError) -> Self {
        Self::Failed(error.into())
    }
}

impl From<audit::Error> for Stop {
    fn from(error: audit::Error) -> Self {
        Self::Failed(search_error(error))
    }
}

pub struct Present {
    calendar: CalendarCopy,
    moment: Moment,
}

/// A copy has all changes up to the entry `applied`, and none after the entry `begun`.
#[derive(Clone, Copy)]
struct Moment {
    applied: u64,
    begun: u64,
    now: LogTimeMs,
}

impl Present {
    pub fn of(app: &App, hotel: Arc<Hotel>, nights: Nights) -> Self {
        let reader = app.reader();
        let applied = reader.applied_index();
        let calendar = CalendarCopy::of(reader, reader.hotel(hotel.ix).unwrap_or(hotel), nights);
        Self {
            calendar,
            moment: Moment { applied, begun: reader.begun_index(), now: app.now_ms() },
        }
    }
}

/// The changes that a copy has, the newest first.
pub struct Copied {
    changes: Changes,
    moment: Moment,
}

impl Copied {
    pub fn next_older(&mut self) -> Result<Option<Change>, Stop> {
        while let Some(change) = self.changes.next_older()? {
            if change.position.index <= self.moment.applied {
                return Ok(Some(change));
            } else if change.position.index <= self.moment.begun {
                return Err(Stop::Torn);
            }
        }
        Ok(None)
    }

    pub fn complete_since(&self) -> LogTimeMs {
        self.changes.complete_since.max(self.moment.now.saturating_sub(HISTORY_KEPT_MS))
    }
}

pub struct Rewind<'a> {
    pub calendar: CalendarCopy,
    /// The position of each row, by its id.
    pub rows: HashMap<u128, usize>,
    /// When the cells that have left the engine did so.
    pub ended: HashMap<Place, Position>,
    moment: Moment,
    index: &'a Index,
    last: Position,
}

/// The first night that the engine still has at this time.
pub fn first_kept(at: LogTimeMs) -> Night {
    at.night().minus(1)
}

impl<'a> Rewind<'a> {
    pub fn new(Present { calendar, moment }: Present, index: &'a Index, last: Position) -> Self {
        let rows = calendar.rows.iter().enumerate().map(|(at, row)| (row.id(), at)).collect();
        Self { calendar, rows, ended: HashMap::new(), moment, index, last }
    }

    /// As many of the changes after a time as are kept.
    pub fn kept(&self, topic: Topic, after: LogTimeMs) -> Result<Copied, Stop> {
        let changes = self.index.changes(self.calendar.hotel.id, topic, after, self.last)?;
        Ok(Copied { changes, moment: self.moment })
    }

    /// All changes after a time.
    pub fn all(&self, topic: Topic, after: LogTimeMs) -> Result<Copied, Stop> {
        let changes = self.kept(topic, after)?;
        let since = changes.complete_since();
        if since <= after { Ok(changes) } else { Err(CalendarError::HistoryGone(since).into()) }
    }

    /// Turns everything back but the held and sold rooms. A night that was over by then gets the
    /// values that it ended with.
    pub fn values_to(
        &mut self,
        as_of: LogTimeMs,
        mut watcher: Option<Watcher<'_>>,
    ) -> Result<(), Stop> {
        let before_first_ended =
            LogTimeMs((u64::from(self.calendar.nights.from.0) + 2) * DAY_MS - 1);
        let mut changes = self.all(Topic::Calendar, as_of.min(before_first_ended))?;
        while let Some(change) = changes.next_older()? {
            match &change.what {
                What::NightsEnded(written) => {
                    self.take_back(&change, written)?;
                    if written.rate_plan.is_none() {
                        self.ended.extend(
                            self.places(written).into_iter().map(|it| (it, change.position)),
                        );
                    }
                }
                // Earlier prices are in another currency.
                What::HotelChanged(it)
                    if it.before.as_ref().is_some_and(|old| old.currency != it.after.currency) =>
                {
                    return Err(CalendarError::HistoryGone(change.at_ms).into());
                }
                _ if change.at_ms <= as_of => {}
                What::RoomsBlocked(written) => self.take_back(&change, written)?,
                What::InventoryChanged(written) => match &mut watcher {
                    Some(watcher) => self.take_back_watched(&change, written, watcher)?,
                    None => self.take_back(&change, written)?,
                },
                what => self.take_back_in_catalogue(what),
            }
        }
        Ok(())
    }

    fn take_back_in_catalogue(&mut self, what: &What) {
        let (id, existed, was_derived) = match what {
            What::RoomTypeAdded(it) => (it.after.id.0, false, false),
            What::RoomTypeRemoved(it) => (it.after.id.0, true, false),
            What::RatePlanAdded(it) => (it.after.id.0, false, false),
            What::RatePlanChanged(it) | What::RatePlanRemoved(it) => (
                it.after.id.0,
                true,
                it.before.as_ref().unwrap_or(&it.after).derived_from.is_some(),
            ),
            _ => return,
        };
        if let Some(&at) = self.rows.get(&id) {
            self.calendar.rows[at].exists = existed;
            self.calendar.rows[at].is_derived = was_derived;
        }
    }

    fn take_back(&mut self, change: &Change, written: &Written) -> Result<(), CalendarError> {
        for edit in &written.values.edits {
            if edit.term == Term::Unlisted {
                return Err(CalendarError::HistoryGone(change.at_ms));
            }
            let Some((row, nights)) = self.nights_of(written, edit) else { continue };
            for night in nights.iter() {
                fields::set(self.at((row, night)), edit.term, &edit.before);
            }
        }
        Ok(())
    }

    fn take_back_watched(
        &mut self,
        change: &Change,
        written: &Written,
        watcher: Watcher<'_>,
    ) -> Result<(), CalendarError> {
        let places = self.places(written);
        let after: Vec<_> = places.iter().map(|place| self.at(*place).clone()).collect();
        self.take_back(change, written)?;
        for (place, after) in places.into_iter().zip(after) {
            watcher(change, place, [self.at(place), &after]);
        }
        Ok(())
    }

    pub fn at(&mut self, (row, night): Place) -> &mut NightValues {
        let position = self.calendar.position(night);
        &mut self.calendar.rows[row].nights[position]
    }

    /// The places of the copy that a write has changed, each once.
    pub fn places(&self, written: &Written) -> Vec<Place> {
        let edits = written.values.edits.iter().filter_map(|edit| self.nights_of(written, edit));
        let mut places: Vec<_> =
            edits.flat_map(|(row, nights)| nights.iter().map(move |it| (row, it))).collect();
        places.sort_unstable();
        places.dedup();
        places
    }

    fn nights_of(&self, written: &Written, edit: &Edit) -> Option<(usize, Nights)> {
        let id =
            if fields::is_of_plan(edit.term) { written.rate_plan?.0 } else { written.room_type.0 };
        let Nights { from, to, .. } = self.calendar.nights;
        let days = Weekdays(written.values.days);
        Some((
            *self.rows.get(&id)?,
            Nights { from: from.max(edit.from), to: to.min(edit.to), days },
        ))
    }
}
