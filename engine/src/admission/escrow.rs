//! Escrow: per cell, the rooms promised to requests in flight.
//!
//! Contains the counters, and the leases by which tickets keep them alive. It is only a hint: apply
//! never reads or writes it, no digest includes it, and nothing is sold or refused because of it
//! alone. **Invariant**: taking and returning the same rooms leaves the counters as they were, in
//! any order and from any thread.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::Demand;
use super::waiters::Waiters;
use crate::civil::Night;
use crate::ids::RoomTypeIx;
use crate::inventory::{Cell, Rows};
use crate::prefetch::prefetch;
use crate::stay::Stay;
use crate::sync::{AtomicU16, AtomicU32, AtomicU64, has_bug};

/// The bit of a counter that marks a cell with waiters. To a newcomer it looks like more rooms in
/// escrow than a cell can have. The mark and the rooms change by read-modify-writes of one word, so
/// either a new waiter sees rooms returned, or whoever returns them sees the mark.
const MARK: u16 = 1 << 15;

/// The escrow counters of a state.
#[derive(Debug)]
pub struct Escrow {
    rows: Rows<AtomicU16>,
    /// See [`crate::Reader::divide_escrow`].
    parts: AtomicU32,
    pub(super) waiters: Waiters,
}

/// There were too few rooms. Whatever had been taken was returned.
pub struct Short;

impl Escrow {
    pub(crate) fn new(rows_max: u32) -> Self {
        Self { rows: Rows::new(rows_max), parts: AtomicU32::new(1), waiters: Waiters::new() }
    }

    pub(super) fn divide(&self, parts: u8) {
        // Relaxed: a setting that orders nothing.
        self.parts.store(u32::from(parts.max(1)), Ordering::Relaxed);
    }

    #[inline]
    fn parts(&self) -> u32 {
        // Relaxed: as in `divide`.
        self.parts.load(Ordering::Relaxed)
    }

    pub(crate) fn set_horizon(&self, nights: u16) {
        self.rows.set_horizon(nights);
    }

    /// Adds a room type. Only the writer may call it. False if the limit is reached.
    pub(crate) fn grow(&self, room_type: u32) -> bool {
        self.rows.grow(room_type)
    }

    /// Whether rooms of this type can be reserved. Rows are never removed: once true, it stays
    /// true.
    #[inline]
    pub(crate) fn has(&self, room_type: RoomTypeIx) -> bool {
        self.rows.row(room_type.0).is_some()
    }

    /// Rooms of a cell that are promised to requests in flight.
    pub(crate) fn at(&self, room_type: RoomTypeIx, night: Night) -> Option<u16> {
        // Relaxed: a hint.
        self.rows.row(room_type.0)?.slot(night).map(|slot| slot.load(Ordering::Relaxed) & !MARK)
    }

    /// Prefetches the first night of each room type.
    #[inline]
    pub(crate) fn prefetch(&self, demand: &Demand) {
        for &(room_type, _) in demand.rooms() {
            if let Some(slot) =
                self.rows.row(room_type.0).and_then(|row| row.slot(demand.stay().check_in))
            {
                prefetch(slot);
            }
        }
    }

    /// Takes the rooms of every night and room type, or none: a load and a `fetch_add` per cell,
    /// and a `fetch_sub` for each cell already taken if a later one is short or has waiters.
    #[inline]
    pub(crate) fn take(&self, cells: &Rows<AtomicU64>, demand: &Demand) -> Result<(), Short> {
        let stay = demand.stay();
        for (position, &(room_type, rooms)) in demand.rooms().iter().enumerate() {
            let Err(taken) = self.take_nights(cells, room_type, stay, rooms) else { continue };
            if !has_bug("drop_undo") {
                let mut is_marked = self.give_back_nights(room_type, stay, taken, rooms);
                for &(earlier, rooms) in demand.rooms().iter().take(position) {
                    is_marked |= self.give_back_nights(earlier, stay, stay.nights(), rooms);
                }
                // A waiter may have taken these rooms for a ticket's.
                if is_marked {
                    self.waiters.advance(self, demand);
                }
            }
            return Err(Short);
        }
        Ok(())
    }

    /// Takes one night after another. If one is short, returns for how many nights rooms were
    /// taken.
    #[inline]
    fn take_nights(
        &self,
        cells: &Rows<AtomicU64>,
        room_type: RoomTypeIx,
        stay: Stay,
        rooms: u32,
    ) -> Result<(), u16> {
        let (Some(escrow), Some(cells)) = (self.rows.row(room_type.0), cells.row(room_type.0))
        else {
            return Ok(());
        };
        let parts = self.parts();
        let mut taken = 0;
        let (escrow, cells) =
            (escrow.parts(stay.check_in, stay.nights()), cells.parts(stay.check_in, stay.nights()));
        for (escrow, cells) in escrow.into_iter().zip(cells) {
            for (slot, cell) in escrow.iter().zip(cells) {
                // Acquire: pairs with the writer's Release.
                let free = Cell(cell.load(Ordering::Acquire)).free();
                // If the applied state alone has too few rooms, write nothing.
                if free < rooms {
                    return Err(taken);
                }
                taken += 1;
                if free - rooms < add(slot, rooms) * parts {
                    return Err(taken);
                }
            }
        }
        Ok(())
    }

    /// Whether no ticket stands in a waiter's way: each cell has its rooms beside those in escrow,
    /// or has none in escrow.
    pub(super) fn leaves_room(&self, cells: &Rows<AtomicU64>, demand: &Demand) -> bool {
        let stay = demand.stay();
        let parts = self.parts();
        demand.rooms().iter().all(|&(room_type, rooms)| {
            let (Some(escrow), Some(cells)) = (self.rows.row(room_type.0), cells.row(room_type.0))
            else {
                return true;
            };
            let escrow = escrow.parts(stay.check_in, stay.nights()).flatten();
            let cells = cells.parts(stay.check_in, stay.nights()).flatten();
            escrow.zip(cells).all(|(slot, cell)| {
                // Acquire: pairs with the Release in `subtract`.
                let promised = u32::from(slot.load(Ordering::Acquire) & !MARK);
                // Acquire: pairs with the writer's Release.
                let free = Cell(cell.load(Ordering::Acquire)).free();
                promised * parts <= free.saturating_sub(rooms)
            })
        })
    }

    /// Takes a waiter's rooms without a check. Its cells are marked, so nobody else takes any.
    pub(super) fn grant(&self, demand: &Demand) {
        let stay = demand.stay();
        for &(room_type, rooms) in demand.rooms() {
            let Some(row) = self.rows.row(room_type.0) else { continue };
            for slot in row.parts(stay.check_in, stay.nights()).flatten() {
                add(slot, rooms);
            }
        }
    }

    /// Marks a cell when its first waiter comes, and removes the mark when its last one leaves.
    pub(super) fn toggle_mark(&self, room_type: RoomTypeIx, night: Night) {
        if let Some(slot) = self.rows.row(room_type.0).and_then(|row| row.slot(night)) {
            // Adding the highest bit flips it. Relaxed: see `MARK`.
            slot.fetch_add(MARK, Ordering::Relaxed);
        }
    }

    /// Returns what [`Self::take`] or [`Self::grant`] took, and lets the waiters for it move on.
    #[inline]
    pub(crate) fn give_back(&self, demand: &Demand) {
        let stay = demand.stay();
        let mut is_marked = false;
        for &(room_type, rooms) in demand.rooms() {
            is_marked |= self.give_back_nights(room_type, stay, stay.nights(), rooms);
        }
        if is_marked {
            self.waiters.advance(self, demand);
        }
    }

    /// Returns whether one of the cells has waiters.
    #[inline]
    fn give_back_nights(&self, room_type: RoomTypeIx, stay: Stay, nights: u16, rooms: u32) -> bool {
        let mut seen = 0;
        if let Some(row) = self.rows.row(room_type.0) {
            for slot in row.parts(stay.check_in, nights).flatten() {
                seen |= subtract(slot, rooms);
            }
        }
        seen & MARK != 0
    }
}

/// Adds, and returns the previous value.
#[inline]
#[allow(clippy::cast_possible_truncation)] // No valid request has that many rooms.
fn add(slot: &AtomicU16, rooms: u32) -> u32 {
    // Relaxed: a counter that orders nothing; the read-modify-write alone makes it exact.
    u32::from(slot.fetch_add(rooms as u16, Ordering::Relaxed))
}

/// Subtracts, and returns the previous value.
#[inline]
#[allow(clippy::cast_possible_truncation)] // As in `add`.
fn subtract(slot: &AtomicU16, rooms: u32) -> u16 {
    // Release: a waiter that sees a ticket returned also sees the effect of its command.
    slot.fetch_sub(rooms as u16, Ordering::Release)
}

/// Number of leases. Additional threads share them, which only costs time.
const LANES: usize = 32;

/// Keeps the escrow alive for a ticket. Each lease has its own cache lines: with a single reference
/// count, the tickets of all threads would contend for one line.
#[derive(Debug)]
#[repr(align(128))]
pub struct Lease {
    pub(crate) escrow: Arc<Escrow>,
}

/// The leases of a state.
#[derive(Debug)]
pub struct Leases([Arc<Lease>; LANES]);

impl Leases {
    pub(crate) fn of(escrow: &Arc<Escrow>) -> Self {
        Self(std::array::from_fn(|_| Arc::new(Lease { escrow: Arc::clone(escrow) })))
    }

    /// The lease for tickets of the calling thread.
    #[inline]
    pub(crate) fn lease(&self) -> Arc<Lease> {
        let [first, ..] = &self.0;
        Arc::clone(self.0.get(lane() % LANES).unwrap_or(first))
    }
}

/// The calling thread's number. It only decides which lease the thread uses.
#[inline]
fn lane() -> usize {
    static NEXT: AtomicUsize = AtomicUsize::new(0);
    thread_local! {
        // Relaxed: numbers only have to differ.
        static LANE: usize = NEXT.fetch_add(1, Ordering::Relaxed);
    }
    // A thread that is ending may still take or drop tickets, after its thread-locals are gone.
    LANE.try_with(|lane| *lane).unwrap_or(0)
}
