//! Admission: keeps requests without a chance out of the log, from any thread.
//!
//! The rooms of an admitted request are reserved in *escrow*, an optimisation that correctness
//! never depends on. If the applied state has too few rooms, the request is *refused*. In case of
//! doubt (rooms promised to requests in flight, holds that are due) it is *contended*, and becomes
//! a [`Waiter`]. Only waiters, and the tickets that they wait for, take a lock.
//!
//! **Invariant**: what a ticket took is returned exactly once, when the ticket is dropped.

pub(crate) mod demand;
pub(crate) mod escrow;
mod waiters;

use std::sync::Arc;
use std::sync::atomic::Ordering;

pub use self::demand::Demand;
use self::escrow::Lease;
pub use self::waiters::Waiter;
use crate::civil::LogTimeMs;
use crate::ids::{HotelIx, RoomTypeIx};
use crate::inventory::Cell;
use crate::prefetch::prefetch;
use crate::refusal::{Blocker, Reason};
use crate::state::Reader;
use crate::stay::find_cell_blockers;
use crate::sync::has_bug;

/// The answer to a request before it goes to the log.
#[derive(Debug)]
pub enum Admission {
    /// The rooms are reserved. The ticket belongs to the request and travels with it.
    Admitted(Ticket),
    /// The applied state has too few rooms. Tell the client only after leadership was confirmed,
    /// if [`Reader::is_short`] then still holds.
    Refused,
    /// Requests in flight, waiters or due holds may make a difference: call [`Reader::wait`], or
    /// let the log decide.
    Contended,
}

/// Rooms reserved in escrow for one request. Dropping it returns them, and lets waiters decide.
/// Drop it only when the effect of its command is in this node's cells, or none is expected.
#[derive(Debug)]
pub struct Ticket {
    lease: Arc<Lease>,
    demand: Demand,
}

impl Drop for Ticket {
    #[inline]
    fn drop(&mut self) {
        self.lease.escrow.give_back(&self.demand);
        if has_bug("return_ticket_twice") {
            self.lease.escrow.give_back(&self.demand);
        }
    }
}

impl Reader {
    /// Prefetches what [`Self::admit`] reads. Call it as soon as the demand is known, if other work
    /// comes before admission.
    #[inline]
    pub fn prefetch(&self, demand: &Demand) {
        let check_in = demand.stay().check_in;
        for &(room_type, _) in demand.rooms() {
            if let Some(slot) =
                self.shared.cells.row(room_type.0).and_then(|row| row.slot(check_in))
            {
                prefetch(slot);
            }
        }
        self.shared.escrow.prefetch(demand);
    }

    /// Reserves the rooms if there are enough and nobody waits for them. `now` is by the leader's
    /// log clock. Wait-free unless a cell has waiters: a load and a `fetch_add` per cell, and up to
    /// as many `fetch_sub` if a cell is short.
    #[must_use]
    pub fn admit(&self, hotel: HotelIx, demand: Demand, now: LogTimeMs) -> Admission {
        // Without a calendar nothing is taken. If one were created before the ticket is dropped,
        // the ticket would return rooms that it never took.
        if !self.has_calendars(&demand) {
            return Admission::Contended;
        }
        self.prefetch(&demand);
        match self.shared.escrow.take(&self.shared.cells, &demand) {
            Ok(()) => Admission::Admitted(Ticket { lease: self.shared.leases.lease(), demand }),
            Err(_) if has_bug("refuse_on_escrow") => Admission::Refused,
            Err(_) if self.is_short(hotel, &demand, now) => Admission::Refused,
            Err(_) => Admission::Contended,
        }
    }

    /// From now on, tickets cover only one of `parts` equal parts of a cell's free rooms at a time,
    /// but always one request. For a node that does not see what other nodes have in flight.
    pub fn divide_escrow(&self, parts: u8) {
        self.shared.escrow.divide(parts);
    }

    #[inline]
    fn has_calendars(&self, demand: &Demand) -> bool {
        demand.rooms().iter().all(|&(room_type, _)| {
            self.shared.escrow.has(room_type) && self.shared.cells.row(room_type.0).is_some()
        })
    }

    /// Whether the applied state alone has too few rooms on some night, and nothing is due at `now`
    /// that may free some.
    #[must_use]
    pub fn is_short(&self, hotel: HotelIx, demand: &Demand, now: LogTimeMs) -> bool {
        let stay = demand.stay();
        self.undue(hotel, now, || {
            demand.rooms().iter().any(|&(room_type, rooms)| {
                self.shared.cells.row(room_type.0).is_some_and(|row| {
                    let mut nights = row.parts(stay.check_in, stay.nights()).flatten();
                    // Acquire: pairs with the writer's Release. Whoever sees a hold's rooms taken
                    // also sees its expiry.
                    nights.any(|slot| Cell(slot.load(Ordering::Acquire)).free() < rooms)
                })
            })
        })
        .unwrap_or(false)
    }

    /// All nights on which the applied state alone has too few rooms. `None` if it has enough, or
    /// if holds of the hotel or blocks that are due at `now` may free some.
    #[must_use]
    pub fn still_short(
        &self,
        hotel: HotelIx,
        demand: &Demand,
        now: LogTimeMs,
    ) -> Option<Vec<Blocker>> {
        let blockers = self.undue(hotel, now, || {
            let mut blockers = Vec::new();
            for &(room_type, rooms) in demand.rooms() {
                find_cell_blockers(&self.shared, room_type, demand.stay(), rooms, &mut blockers);
            }
            blockers.retain(|blocker| matches!(blocker.reason, Reason::Insufficient { .. }));
            blockers
        })?;
        (!blockers.is_empty()).then_some(blockers)
    }

    /// The result of `look` at a hotel's cells, or `None` if a hold of the hotel or a block is due
    /// at `now`.
    ///
    /// The earliest expiry is read before and after `look`. Before, because the writer frees the
    /// rooms of a due hold and only then publishes a later expiry. After, because it publishes the
    /// expiry of a new hold and only then takes its rooms.
    fn undue<T>(&self, hotel: HotelIx, now: LogTimeMs, look: impl FnOnce() -> T) -> Option<T> {
        let undue = || {
            self.shared.earliest_expiry(hotel) > now && self.shared.next_block_release_ms() > now
        };
        if !undue() {
            return None;
        }
        let seen = look();
        undue().then_some(seen)
    }

    /// Rooms of a cell that are in escrow now. For tests and metrics.
    #[must_use]
    pub fn escrowed(&self, room_type: RoomTypeIx, night: crate::Night) -> Option<u16> {
        self.shared.escrow.at(room_type, night)
    }
}
