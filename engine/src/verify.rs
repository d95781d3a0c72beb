//! Verify: checks the state independently while a log is replayed, entry by entry.
//!
//! Keeps its own accounts, made from the events and from the tables of holds and bookings, and
//! compares them with the writer's counters. It trusts no counter and repairs nothing.
//! **Invariant**: it only reads, so verification does not change the state.
//!
//! After each entry, [`Verifier::after`] checks what the entry's events name;
//! [`Verifier::check_all`] checks the whole state at intervals and at the end. A change that no
//! event names is a finding too, because readers of the change feed would miss it. Each file in
//! `verify/` checks one invariant.

mod archive;
mod blocks;
mod books;
mod calendar;
mod catalogue;
mod cells;
mod derived;
mod expiry;
mod finding;
mod ledgers;
#[cfg(test)]
mod planted;
mod promos;
mod quota;
mod rates;
mod references;
mod tables;
mod waitlist;

use std::collections::BTreeSet;

pub use finding::Finding;

use crate::event::Event;
use crate::hold::Terms;
use crate::ids::{HotelIx, RatePlanIx};
use crate::state::Writer;
use archive::Archive;
use books::{Books, Owner};
use cells::Cells;
use finding::Findings;
use promos::Promos;
use rates::Rates;
use waitlist::Waitlist;

/// Checks one state while a log is replayed into it. Memory: about as much as the calendars, a
/// record for each live hold and each booking whose stay is not over, and the client reference of
/// each archived booking until it may be forgotten.
#[derive(Debug, Default)]
pub struct Verifier {
    from: u64,
    begun: bool,
    books: Books,
    archive: Archive,
    cells: Cells,
    rates: Rates,
    promos: Promos,
    waitlist: Waitlist,
    findings: Findings,
}

impl Verifier {
    /// Checks from the entry at index `from` on. From earlier entries it only notes what later
    /// checks need.
    #[must_use]
    pub fn new(from: u64) -> Self {
        Self { from, ..Self::default() }
    }

    /// Begins with a state that was not replayed here, such as a snapshot. Call it before the next
    /// entry. Cells over their limit and the archive's count are accepted as they are, but a cell's
    /// excess may not grow. Everything else is checked as in any state.
    pub fn begin(&mut self, writer: &Writer) {
        self.cells.believe(writer);
        self.archive.begin(writer);
        if writer.index.saturating_add(1) >= self.from {
            self.check_all(writer);
        }
    }

    /// Call it after each entry, with the entry's events.
    pub fn after(&mut self, writer: &Writer, events: &[Event]) {
        self.cells.note_cuts(events);
        self.archive.note(writer, events);
        self.promos.note(events);
        if writer.index < self.from {
            return;
        }
        if !self.begun {
            self.check_all(writer);
            return;
        }
        self.findings.index = writer.index;
        self.follow_calendars(writer);
        let mut touched = Touched::default();
        for event in events {
            touched.add(event);
            self.waitlist.read(event, writer, &mut self.findings);
        }
        for &owner in &touched.owners {
            self.books.refresh(owner, &writer.shared, &mut touched.cells);
        }
        for &owner in &touched.owners {
            expiry::check_hint(owner, &self.books, writer, &mut self.findings);
            quota::check_owner(owner, &self.books, writer, &mut self.findings);
            blocks::check_owner(owner, &self.books, writer, &mut self.findings);
            ledgers::check_owner(owner, writer, &mut self.findings);
        }
        let owners = touched.owners.iter();
        self.promos.after(owners, &touched.promos, writer, &mut self.findings);
        for ari in &touched.ari {
            self.cells.adopt(writer, ari);
            self.rates.adopt(writer, ari);
            touched
                .cells
                .extend(ari.from.until(ari.to.plus(1)).map(|night| (ari.room_type, night)));
        }
        for &(room_type, night) in &touched.cells {
            self.cells.check_one(&self.books, writer, (room_type, night), &mut self.findings);
        }
        for ari in &touched.ari {
            derived::check_written(ari, writer, &mut self.findings);
        }
        for &plan in &touched.plans {
            derived::check_plan(plan, writer, &mut self.findings);
        }
        for &hotel in &touched.hotels {
            catalogue::check_hotel(hotel, writer, &mut self.findings);
        }
    }

    /// Checks the whole state: takes seconds for a large one.
    pub fn check_all(&mut self, writer: &Writer) {
        self.findings.index = writer.index;
        let recounted = Books::recount(&writer.shared);
        let is_first = !self.begun;
        if self.begun {
            self.follow_calendars(writer);
            self.books.compare(&recounted, &mut self.findings);
        } else {
            self.cells.begin(writer);
            self.rates.begin(writer);
            self.waitlist.begin(writer);
            self.begun = true;
        }
        self.books = recounted;
        self.cells.check_all(&self.books, writer, &mut self.findings);
        self.rates.check_all(writer, &mut self.findings);
        derived::check_all(writer, &mut self.findings);
        self.waitlist.check_all(writer, &mut self.findings);
        expiry::check_all(&self.books, writer, &mut self.findings);
        quota::check_all(&self.books, writer, &mut self.findings);
        references::check_all(&self.archive, writer, &mut self.findings);
        blocks::check_all(&self.books, writer, &mut self.findings);
        ledgers::check_all(writer, &mut self.findings);
        tables::check_all(&self.archive, writer, &mut self.findings);
        self.promos.renew(is_first, &self.archive, writer, &mut self.findings);
        // After the checks above: it drops data that they need.
        self.archive.check_all(writer, &mut self.findings);
        catalogue::check_all(writer, &mut self.findings);
    }

    /// The findings in order, the first [`FINDINGS_MAX`] of them.
    ///
    /// [`FINDINGS_MAX`]: crate::limits::FINDINGS_MAX
    #[must_use]
    pub fn findings(&self) -> &[Finding] {
        self.findings.kept()
    }

    /// Number of findings, including those that were not kept.
    #[must_use]
    pub fn found(&self) -> u64 {
        self.findings.count()
    }

    fn follow_calendars(&mut self, writer: &Writer) {
        if let Some((first, _)) = writer.shared.window() {
            self.books.retire(first);
            self.cells.retire(first);
            self.rates.retire(first);
        }
        self.cells.grow(writer);
        self.rates.grow(writer);
    }
}

/// Nights that a partner has written.
#[derive(Debug, Clone, Copy)]
struct Written {
    room_type: crate::ids::RoomTypeIx,
    rate_plan: Option<RatePlanIx>,
    from: crate::Night,
    /// Inclusive.
    to: crate::Night,
}

/// What an entry's events name as changed.
#[derive(Debug, Default)]
struct Touched {
    owners: BTreeSet<Owner>,
    cells: BTreeSet<(crate::ids::RoomTypeIx, crate::Night)>,
    ari: Vec<Written>,
    hotels: BTreeSet<HotelIx>,
    plans: BTreeSet<RatePlanIx>,
    promos: promos::Touched,
}

impl Touched {
    /// Adds an owner, and the block that its rooms come from, because what the block has left
    /// changes too.
    fn add_owner(&mut self, owner: Owner, terms: &Terms) {
        self.owners.insert(owner);
        self.owners.extend(terms.block().map(Owner::Block));
    }

    /// Adds what an event changes. An event that moves rooms must name their [`Owner`].
    fn add(&mut self, event: &Event) {
        match event {
            Event::Held(terms, _) => {
                self.promos.given.extend(terms.promo().map(|taken| taken.promo));
                self.add_owner(Owner::Hold(terms.id), terms);
            }
            Event::HoldChanged(hold) => {
                self.add_owner(Owner::Hold(hold.terms.id), &hold.terms);
            }
            Event::Booked(booking) => {
                self.owners.extend([Owner::Hold(booking.terms.id), Owner::Booking(booking.id)]);
            }
            Event::BookingCancelled(booking)
            | Event::BookingChanged(booking)
            | Event::Paid { booking, .. }
            | Event::BookingArchived(booking) => {
                self.add_owner(Owner::Booking(booking.id), &booking.terms);
            }
            // Moves no rooms: an offer is a hold. `Waitlist` checks this event.
            Event::WaitlistChanged(_) => {}
            Event::BlockChanged(block) => {
                self.owners.insert(Owner::Block(block.id));
            }
            &Event::AriChanged { room_type, rate_plan, from, to, .. } => {
                self.ari.push(Written { room_type, rate_plan, from, to });
            }
            &Event::InventoryOversubscribed { room_type, night, .. } => {
                self.cells.insert((room_type, night));
            }
            Event::HotelChanged(hotel) => {
                self.hotels.insert(hotel.ix);
            }
            Event::RoomTypeChanged(room_type) => {
                self.hotels.insert(room_type.hotel);
            }
            // The hotel's lists are checked with the next event of the hotel.
            Event::RatePlanChanged(plan) => {
                self.plans.insert(plan.ix);
            }
            Event::PartnerAdded(_)
            | Event::NightsRetired { .. }
            | Event::NightsEnded { .. }
            | Event::RoomsBlocked { .. }
            | Event::HistoryBegun { .. }
            | Event::TaxesChanged { .. } => {}
            Event::PromoChanged(promo) => {
                self.promos.changed.insert(promo.id);
            }
            // Another event of the same entry says what to check, or there is nothing to check.
            Event::PaymentLapsed { .. }
            | Event::Before(_)
            | Event::Noted(_)
            | Event::RecordArchived(_)
            | Event::FeedConfirmed { .. } => {}
        }
    }
}
