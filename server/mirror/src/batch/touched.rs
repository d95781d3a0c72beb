//! Which rows some changes have touched.
//!
//! **Invariant:** each row comes out once, in the order of its key, however often it changed.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use holdfast_engine::ids::{BookingId, HoldId, HotelId, RatePlanId, RoomTypeId, UserId};
use holdfast_engine::{Night, Reader};
use holdfast_marketplace::payments::late_steps::{LateSteps, with_late_steps};
use holdfast_marketplace::registry::Row as _;
use holdfast_replication::Node;
use holdfast_replication::feed::record::{Booking, Changed, Rooms, Term, Terms};
use holdfast_replication::feed::{Change, What};
use tokio::runtime::Handle;

use crate::Error;
use crate::rows::{HoldRow, Rows};
use crate::table::Action;

#[derive(Default)]
pub struct Touched {
    hotels: BTreeSet<HotelId>,
    room_types: BTreeSet<RoomTypeId>,
    rate_plans: BTreeSet<RatePlanId>,
    cells: Ranges<RoomTypeId>,
    rates: Ranges<RatePlanId>,
    holds: BTreeMap<HoldId, HoldRow>,
    bookings: BTreeMap<BookingId, Action>,
    payments: BTreeSet<BookingId>,
    users: BTreeSet<UserId>,
    /// Earlier nights were retired.
    pub first_night: Night,
}

impl Touched {
    /// Returns the id of what the change is about.
    pub fn add(&mut self, state: &Reader, change: &Change) -> Option<String> {
        let (hold, subject) = match &change.what {
            What::HoldCreated(held) => {
                self.terms(&held.terms);
                (held.terms.hold, held.terms.hold.to_string())
            }
            What::HoldExtended(it) | What::HoldPaying(it) | What::HoldDeclined(it) => {
                (it.id, it.id.to_string())
            }
            What::HoldReleased(it) | What::HoldExpired(it) => {
                self.rooms(&it.rooms, it.check_in, it.check_out);
                (it.id, it.id.to_string())
            }
            What::BookingConfirmed(it) => (it.after.terms.hold, self.booking(Action::Insert, it)),
            What::BookingChanged(it)
            | What::BookingCancelled(it)
            | What::BookingCheckedIn(it)
            | What::BookingCheckedOut(it)
            | What::BookingNoShow(it) => return Some(self.booking(Action::Upsert, it)),
            _ => return self.add_other(state, change),
        };
        self.holds.entry(hold).or_default().apply(change);
        Some(subject)
    }

    fn add_other(&mut self, state: &Reader, change: &Change) -> Option<String> {
        Some(match &change.what {
            What::HotelAdded(it) | What::HotelChanged(it) | What::HotelStatusChanged(it) => {
                if it.before.as_ref().is_some_and(|before| before.currency != it.after.currency) {
                    self.all_rates(state, change.hotel?);
                }
                note(&mut self.hotels, change.hotel?)
            }
            What::RoomTypeAdded(it) | What::RoomTypeChanged(it) | What::RoomTypeRemoved(it) => {
                note(&mut self.room_types, it.after.id)
            }
            What::RatePlanAdded(it) | What::RatePlanChanged(it) | What::RatePlanRemoved(it) => {
                note(&mut self.rate_plans, it.after.id)
            }
            What::BlockAdded(it) | What::BlockChanged(it) | What::BlockReleased(it) => {
                for block in it.before.iter().chain([&it.after]) {
                    self.rooms(&block.lines, block.check_in, block.check_out);
                }
                it.after.id.to_string()
            }
            What::InventoryChanged(it) => {
                // A line for a plan may set rooms too, but most set only prices.
                let only_prices = it.values.edits.iter().all(|edit| edit.term == Term::Price);
                if it.rate_plan.is_none() || !only_prices {
                    self.cells.add(it.room_type, it.from, it.to);
                }
                match it.rate_plan {
                    Some(plan) => {
                        self.rates.add(plan, it.from, it.to);
                        plan.to_string()
                    }
                    None => it.room_type.to_string(),
                }
            }
            What::PaymentChanged(it) => note(&mut self.payments, it.booking),
            What::PaymentNoted(it) => {
                let has_steps =
                    |id: &BookingId| state.registry().version(LateSteps::key(*id)).is_some();
                self.payments.extend(it.subject.parse().ok().filter(has_steps));
                it.subject.clone()
            }
            What::UserChanged(it) => note(&mut self.users, it.subject.parse().ok()?),
            What::NightsRetired(it) => {
                self.first_night = it.first;
                return None;
            }
            _ => return None,
        })
    }

    /// For a change whose effect came with a snapshot, unless that had forgotten the hold.
    pub fn add_before_snapshot(&mut self, state: &Reader, change: &Change) -> Option<String> {
        let mut alone = Self::default();
        let subject = alone.add(state, change);
        for id in alone.holds.into_keys().filter(|id| state.hold(*id).is_none()) {
            self.holds.entry(id).or_default().apply(change);
        }
        subject
    }

    /// Counts a night each time it was touched.
    pub fn nights(&self) -> usize {
        self.cells.nights + self.rates.nights
    }

    /// Reads the rows from the state, except the rooms of nights before `first`, which the tables have
    /// counted already. Blocks for archived bookings.
    pub fn into_rows(self, node: &Node, first: Night, rows: &mut Rows) -> Result<(), Error> {
        let state = node.reader();
        for id in self.hotels {
            rows.hotel(Action::Upsert, &*found(id, state.hotel_by_id(id))?);
        }
        for id in self.room_types {
            rows.room_type(Action::Upsert, state, &*found(id, state.room_type_by_id(id))?);
        }
        for id in self.rate_plans {
            rows.rate_plan(Action::Upsert, state, &*found(id, state.rate_plan_by_id(id))?);
        }
        for (id, from, to) in self.cells.merged() {
            rows.cells(state, &*found(id, state.room_type_by_id(id))?, from.max(first), to);
        }
        for (id, from, to) in self.rates.merged() {
            rows.rates(state, &*found(id, state.rate_plan_by_id(id))?, from, to);
        }
        for (id, hold) in self.holds {
            rows.hold(hold.action(), id, &hold);
        }
        let booking = |id| match state.booking(id) {
            Some(booking) => Ok(booking),
            None => found(id, Handle::current().block_on(node.archived(id))?)
                .map(|it| with_late_steps(state, it)),
        };
        for id in self.payments.into_iter().filter(|id| !self.bookings.contains_key(id)) {
            rows.paid(&*booking(id)?);
        }
        for (id, action) in self.bookings {
            rows.booking(action, state, &*booking(id)?);
        }
        self.users.into_iter().try_for_each(|id| rows.user(state, id))
    }

    fn booking(&mut self, action: Action, booking: &Changed<Booking>) -> String {
        self.bookings.entry(booking.after.id).or_insert(action);
        booking.before.iter().chain([&booking.after]).for_each(|it| self.terms(&it.terms));
        booking.after.id.to_string()
    }

    fn terms(&mut self, terms: &Terms) {
        for line in &terms.lines {
            self.cells.add(line.room_type, terms.check_in, terms.check_out.minus(1));
        }
    }

    fn rooms(&mut self, rooms: &[Rooms], check_in: Night, check_out: Night) {
        rooms.iter().for_each(|it| self.cells.add(it.room_type, check_in, check_out.minus(1)));
    }

    /// Every row of a price repeats its hotel's currency.
    fn all_rates(&mut self, state: &Reader, hotel: HotelId) {
        let (Some(hotel), Some((first, end))) = (state.hotel_by_id(hotel), state.window()) else {
            return;
        };
        for room in hotel.room_types.iter().filter_map(|ix| state.room_type(*ix)) {
            for plan in room.rate_plans.iter().filter_map(|ix| state.rate_plan(*ix)) {
                self.rates.add(plan.id, first, end);
            }
        }
    }
}

fn note<Id: Ord + Copy + Display>(ids: &mut BTreeSet<Id>, id: Id) -> String {
    ids.insert(id);
    id.to_string()
}

fn found<T>(id: impl Display, thing: Option<T>) -> Result<T, Error> {
    thing.ok_or_else(|| Error::Lacking(id.to_string()))
}

/// Ranges of nights in calendars, both ends included.
struct Ranges<Id> {
    all: Vec<(Id, Night, Night)>,
    nights: usize,
}

impl<Id> Default for Ranges<Id> {
    fn default() -> Self {
        Self { all: Vec::new(), nights: 0 }
    }
}

impl<Id: Ord> Ranges<Id> {
    fn add(&mut self, id: Id, from: Night, to: Night) {
        self.nights += usize::from(to.0.saturating_sub(from.0)) + 1;
        self.all.push((id, from, to));
    }

    /// In order, and without overlaps.
    fn merged(mut self) -> Vec<(Id, Night, Night)> {
        self.all.sort_unstable();
        self.all.dedup_by(|(id, from, to), (earlier, _, end)| {
            let joins = id == earlier && *from <= end.plus(1);
            if joins {
                *end = (*to).max(*end);
            }
            joins
        });
        self.all
    }
}
