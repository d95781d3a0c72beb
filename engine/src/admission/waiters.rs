//! Waiters: contended requests, in arrival order, until the tickets ahead of them are settled.
//!
//! Each cell has a line. A waiter stands in the lines of all its cells, and gets a ticket only when
//! it is the first of each. A cell with a line is marked in its escrow counter, so that no newcomer
//! takes its rooms, and whoever returns rooms learns of the line. That thread then decides for the
//! first waiters, and wakes only those that have an answer.
//!
//! **Invariant**: a waiter without an answer stands behind another, or one of its cells has rooms
//! in escrow whose return will see the mark. So no wake-up is lost.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::Pin;
use std::sync::PoisonError;
use std::task::{Context, Poll, Waker};

use super::escrow::Escrow;
use super::{Admission, Demand, Ticket};
use crate::civil::{LogTimeMs, Night};
use crate::ids::{HotelIx, RoomTypeIx};
use crate::state::Reader;
use crate::sync::{ScheduledMutex, ScheduledMutexGuard, has_bug};

/// A request that waits, and the future of its answer. Dropping it leaves the lines.
#[derive(Debug)]
#[must_use = "dropping it ends the wait"]
pub struct Waiter {
    reader: Reader,
    /// Its number of arrival; `None` if it stands in no line and has no answer to collect.
    number: Option<u64>,
}

/// The waiters of a state. Only contended requests, and tickets that they wait for, take the lock.
#[derive(Debug)]
pub struct Waiters(ScheduledMutex<Table>);

#[derive(Debug, Default)]
struct Table {
    lines: Lines,
    /// By number of arrival. An entry stays until its waiter has collected the answer.
    entries: BTreeMap<u64, Entry>,
    arrivals: u64,
}

/// The room type, the night and the waiter's number of every place in a line.
#[derive(Debug, Default)]
struct Lines(BTreeSet<(u32, u16, u64)>);

#[derive(Debug)]
struct Entry {
    /// For the thread that drops a ticket, which has only the escrow.
    reader: Reader,
    hotel: HotelIx,
    demand: Demand,
    /// When the request arrived.
    now: LogTimeMs,
    waker: Option<Waker>,
    verdict: Option<Verdict>,
}

#[derive(Debug, Clone, Copy)]
enum Verdict {
    /// Its rooms are in escrow.
    Admitted,
    Refused,
}

impl Reader {
    /// Puts a request that [`Self::admit`] found contended at the end of the lines of its cells.
    ///
    /// The answer is a ticket, or a refusal by the applied state as of `now`. It is
    /// [`Admission::Contended`], at once, only if the request cannot wait: a room type has no
    /// calendar, or all lines together would have more than `places_max` places. The engine has no
    /// timer, so the caller bounds the wait. It must hold no ticket that it has yet to submit.
    pub fn wait(
        &self,
        hotel: HotelIx,
        demand: Demand,
        now: LogTimeMs,
        places_max: usize,
    ) -> Waiter {
        let mut waiter = Waiter { reader: self.clone(), number: None };
        if !self.has_calendars(&demand) {
            return waiter;
        }
        let escrow = &*self.shared.escrow;
        let places = demand.rooms().len() * usize::from(demand.stay().nights());
        let mut table = escrow.waiters.lock();
        if table.lines.0.len() + places > places_max {
            return waiter;
        }
        let number = table.arrivals;
        table.arrivals += 1;
        table.lines.join(escrow, number, &demand);
        let entry = Entry { reader: self.clone(), hotel, demand, now, waker: None, verdict: None };
        table.entries.insert(number, entry);
        decide_and_wake(table, escrow, BTreeSet::from([number]));
        waiter.number = Some(number);
        waiter
    }
}

impl Waiter {
    /// Ends the wait with the answer so far.
    fn leave(&mut self) -> Admission {
        let Some(number) = self.number.take() else { return Admission::Contended };
        let shared = &*self.reader.shared;
        let mut table = shared.escrow.waiters.lock();
        let Some(Entry { demand, verdict, .. }) = table.entries.remove(&number) else {
            return Admission::Contended;
        };
        match verdict {
            Some(Verdict::Admitted) => {
                Admission::Admitted(Ticket { lease: shared.leases.lease(), demand })
            }
            Some(Verdict::Refused) => Admission::Refused,
            None => {
                table.lines.leave(&shared.escrow, number, &demand);
                let next = table.lines.firsts(&demand).collect();
                decide_and_wake(table, &shared.escrow, next);
                Admission::Contended
            }
        }
    }
}

impl Future for Waiter {
    type Output = Admission;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Admission> {
        if let Some(number) = self.number {
            let mut table = self.reader.shared.escrow.waiters.lock();
            if let Some(entry) = table.entries.get_mut(&number)
                && entry.verdict.is_none()
            {
                entry.waker = Some(context.waker().clone());
                return Poll::Pending;
            }
        }
        Poll::Ready(self.leave())
    }
}

impl Drop for Waiter {
    fn drop(&mut self) {
        // A ticket that was never collected goes to the next waiter.
        drop(self.leave());
    }
}

impl Waiters {
    pub(super) fn new() -> Self {
        Self(ScheduledMutex::new(Table::default()))
    }

    fn lock(&self) -> ScheduledMutexGuard<'_, Table> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Lets the lines of these cells move on, after rooms were returned to them.
    #[cold]
    pub(super) fn advance(&self, escrow: &Escrow, returned: &Demand) {
        let table = self.lock();
        let next = table.lines.firsts(returned).collect();
        decide_and_wake(table, escrow, next);
    }
}

/// Decides for the waiters in `next`, and for those who become first in a line by that. The others
/// are not looked at, however many they are.
fn decide_and_wake(
    mut table: ScheduledMutexGuard<'_, Table>,
    escrow: &Escrow,
    mut next: BTreeSet<u64>,
) {
    let Table { lines, entries, .. } = &mut *table;
    let mut wakers = Vec::new();
    while let Some(number) = next.pop_first() {
        let Some(entry) = entries.get_mut(&number) else { continue };
        let is_first = lines.firsts(&entry.demand).all(|first| first == number);
        entry.verdict = entry.decide(escrow, is_first);
        if entry.verdict.is_none() {
            continue;
        }
        wakers.extend(entry.waker.take());
        lines.leave(escrow, number, &entry.demand);
        if !has_bug("wake_only_the_first") {
            next.extend(lines.firsts(&entry.demand));
        }
    }
    // A waker may run any code, which may drop a ticket.
    drop(table);
    wakers.into_iter().for_each(Waker::wake);
}

impl Entry {
    /// `None` if the request must go on waiting.
    ///
    /// If the cells are short but holds are due, the first waiter is admitted all the same. Its
    /// command expires those holds, and the others wait for its ticket instead of following it.
    fn decide(&self, escrow: &Escrow, is_first: bool) -> Option<Verdict> {
        // Escrow before the cells: whoever sees a ticket returned also sees what its command took.
        let has_turn = is_first && escrow.leaves_room(&self.reader.shared.cells, &self.demand);
        if self.reader.is_short(self.hotel, &self.demand, self.now) {
            return Some(Verdict::Refused);
        }
        if !has_turn {
            return None;
        }
        escrow.grant(&self.demand);
        Some(Verdict::Admitted)
    }
}

impl Lines {
    fn first(&self, room_type: RoomTypeIx, night: Night) -> Option<u64> {
        let line = (room_type.0, night.0, 0)..=(room_type.0, night.0, u64::MAX);
        self.0.range(line).next().map(|&(_, _, number)| number)
    }

    /// The first waiter of each of these cells that has a line.
    fn firsts(&self, demand: &Demand) -> impl Iterator<Item = u64> {
        cells_of(demand).filter_map(move |(room_type, night)| self.first(room_type, night))
    }

    fn join(&mut self, escrow: &Escrow, number: u64, demand: &Demand) {
        for (room_type, night) in cells_of(demand) {
            if self.first(room_type, night).is_none() {
                escrow.toggle_mark(room_type, night);
            }
            self.0.insert((room_type.0, night.0, number));
        }
    }

    fn leave(&mut self, escrow: &Escrow, number: u64, demand: &Demand) {
        for (room_type, night) in cells_of(demand) {
            self.0.remove(&(room_type.0, night.0, number));
            if self.first(room_type, night).is_none() {
                escrow.toggle_mark(room_type, night);
            }
        }
    }
}

fn cells_of(demand: &Demand) -> impl Iterator<Item = (RoomTypeIx, Night)> {
    let stay = demand.stay();
    demand.rooms().iter().flat_map(move |&(room_type, _)| {
        stay.check_in.until(stay.check_out).map(move |night| (room_type, night))
    })
}
