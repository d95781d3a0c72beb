//! The writer's waitlist: who waits where, and the offers that are made when rooms become free.
//!
//! Events tell where rooms may have become free: every change of a hotel's rooms, prices or rules
//! has one. **Invariant**: offers are made in the same entry as the command that freed the rooms,
//! right after it, first come, first served. A guest who needs more rooms than that keeps the place
//! and does not delay others. Hotels where nobody waits cost one look at a counter.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::Writer;
use super::capture::WaitingHead;
use super::references::Reference;
use crate::civil::LogTimeMs;
use crate::command::{Hold, Principal};
use crate::event::Event;
use crate::hold::{self, Terms};
use crate::ids::{HotelIx, WaitId};
use crate::inventory::Cell;
use crate::limits::{
    ENDED_HOLD_MS_KEPT, FORGET_MAX, WAITLIST_OFFERS_MAX, WAITLIST_PER_GUEST_MAX,
    WAITLIST_PER_HOTEL_MAX,
};
use crate::storage::{Kept, Queue};
use crate::waitlist::{Entry, Status};

/// Who waits. Queues and counters are derived from the entries, the rest is not.
#[derive(Debug, Default)]
pub(crate) struct Waiting {
    queues: BTreeMap<HotelIx, BTreeMap<u64, WaitId>>,
    of_guest: BTreeMap<Principal, usize>,
    /// Number of entries that wait or have an offer.
    open: usize,
    next_number: u64,
    /// Hotels that are still to be checked for offers.
    pub(crate) due: BTreeSet<HotelIx>,
    /// No hold of a hotel where somebody waits is due before this instant.
    expiry_ms: LogTimeMs,
    ended: Queue<(LogTimeMs, WaitId)>,
}

impl Waiting {
    /// What cannot be derived from the entries, for a capture.
    pub(super) fn keep(&mut self) -> (WaitingHead, Kept<(LogTimeMs, WaitId)>) {
        let (next_number, expiry_ms) = (self.next_number, self.expiry_ms);
        let due = self.due.iter().copied().collect();
        (WaitingHead { next_number, due, expiry_ms }, self.ended.keep())
    }

    /// Loads the same; the entries follow.
    pub(super) fn load(&mut self, head: WaitingHead) {
        (self.next_number, self.expiry_ms) = (head.next_number, head.expiry_ms);
        self.due = head.due.into_iter().collect();
    }

    pub(super) fn load_entry(&mut self, entry: &Entry) {
        self.open += usize::from(entry.is_open());
        if entry.status == Status::Waiting {
            let (hotel, principal) = (entry.wish.hotel, entry.wish.principal);
            self.queues.entry(hotel).or_default().insert(entry.number, entry.id);
            *self.of_guest.entry(principal).or_default() += 1;
        }
    }

    pub(super) fn load_ended(&mut self, at: LogTimeMs, id: WaitId) {
        self.ended.push((at, id));
    }
}

/// Read access for verification.
impl Waiting {
    /// The number of the entry that joined last, whether it still waits or not.
    pub(crate) const fn last_number(&self) -> u64 {
        self.next_number
    }

    /// Every queued entry, with its hotel and number.
    pub(crate) fn queued(&self) -> impl Iterator<Item = (HotelIx, u64, WaitId)> {
        self.queues
            .iter()
            .flat_map(|(&hotel, queue)| queue.iter().map(move |(&number, &id)| (hotel, number, id)))
    }

    /// The entries that wait in a hotel and joined before the one with this number.
    pub(crate) fn before(&self, hotel: HotelIx, number: u64) -> impl Iterator<Item = WaitId> {
        let queue = self.queues.get(&hotel).into_iter();
        queue.flat_map(move |queue| queue.range(..number).map(|place| *place.1))
    }

    /// How many entries of each principal wait.
    pub(crate) fn counted(&self) -> impl Iterator<Item = (Principal, usize)> {
        self.of_guest.iter().map(|(&principal, &count)| (principal, count))
    }

    pub(crate) const fn open(&self) -> usize {
        self.open
    }

    /// Ended entries by when they ended.
    pub(crate) fn ended(&self) -> impl Iterator<Item = (LogTimeMs, WaitId)> {
        self.ended.iter().copied()
    }
}

/// Corruptions that only a defect of the writer could cause, to test the checks that find them.
#[cfg(test)]
impl Waiting {
    pub(crate) fn lose_queues(&mut self) {
        self.queues.clear();
    }

    pub(crate) fn miscount(&mut self) {
        self.open += 1;
        self.of_guest.values_mut().for_each(|count| *count += 1);
    }

    pub(crate) fn lose_ended(&mut self) {
        self.ended = Queue::default();
    }

    pub(crate) fn number_anew(&mut self) {
        self.next_number = 0;
    }
}

/// The hotel in which an event may have freed rooms or removed another blocker.
fn hotel_of(writer: &Writer, event: &Event) -> Option<HotelIx> {
    match event {
        // An offer frees nothing.
        Event::Held(terms, _) => terms.waitlist().is_none().then_some(terms.hotel),
        Event::HoldChanged(hold) => Some(hold.terms.hotel),
        Event::Booked(booking)
        | Event::BookingCancelled(booking)
        | Event::BookingChanged(booking) => Some(booking.terms.hotel),
        Event::BlockChanged(block) => Some(block.hotel),
        Event::HotelChanged(hotel) => Some(hotel.ix),
        Event::RoomTypeChanged(room_type) => Some(room_type.hotel),
        Event::AriChanged { room_type, .. } | Event::InventoryOversubscribed { room_type, .. } => {
            writer.shared.room_types.get_full(room_type.0).map(|room_type| room_type.hotel)
        }
        Event::RatePlanChanged(plan) => {
            writer.shared.room_types.get_full(plan.room_type.0).map(|room_type| room_type.hotel)
        }
        Event::PartnerAdded(_)
        | Event::NightsRetired { .. }
        | Event::NightsEnded { .. }
        | Event::RoomsBlocked { .. }
        | Event::HistoryBegun { .. }
        | Event::TaxesChanged { .. }
        | Event::PaymentLapsed { .. }
        | Event::Paid { .. }
        | Event::BookingArchived(_)
        | Event::WaitlistChanged(_)
        | Event::PromoChanged(_)
        | Event::Noted(_)
        | Event::RecordArchived(_)
        | Event::FeedConfirmed { .. }
        | Event::Before(_) => None,
    }
}

impl Writer {
    /// The entry, if the principal may access it.
    pub(crate) fn waitlist_entry_for(
        &self,
        id: WaitId,
        principal: Principal,
    ) -> Option<Arc<Entry>> {
        let entry = self.shared.waitlist.get(&id)?;
        let partner = self.shared.hotels.get(entry.wish.hotel.0)?.as_ref()?.partner;
        principal.may_touch(entry.wish.principal, partner).then_some(entry)
    }

    /// Whether the principal may add an entry in this hotel.
    pub(crate) fn may_wait(&self, hotel: HotelIx, principal: Principal) -> bool {
        let there = self.waiting.queues.get(&hotel).map_or(0, BTreeMap::len);
        let own = self.waiting.of_guest.get(&principal).copied().unwrap_or(0);
        there < WAITLIST_PER_HOTEL_MAX && (principal.is_staff() || own < WAITLIST_PER_GUEST_MAX)
    }

    /// Whether somebody waits for one of these room types on one of these nights.
    pub(crate) fn is_waited_for(&self, terms: &Terms) -> bool {
        let Some(queue) = self.waiting.queues.get(&terms.hotel) else { return false };
        queue.values().filter_map(|id| self.shared.waitlist.get(id)).any(|entry| {
            let (stay, lines) = (entry.wish.stay, &entry.wish.lines);
            stay.check_in < terms.check_out
                && terms.check_in < stay.check_out
                && lines
                    .iter()
                    .any(|wish| terms.lines.iter().any(|line| line.room_type == wish.room_type))
        })
    }

    pub(crate) fn join_waitlist(&mut self, id: WaitId, wish: Hold) -> Arc<Entry> {
        if !self.is_legacy {
            let wished = Reference::live(wish.id);
            self.put_reference(wish.principal, wish.client_reference.as_deref(), wished);
        }
        self.waiting.next_number += 1;
        let number = self.waiting.next_number;
        let (hotel, principal) = (wish.hotel, wish.principal);
        let (status, created_ms) = (Status::Waiting, self.now_ms);
        let entry = Arc::new(Entry { id, number, wish, status, created_ms, ended_ms: None });
        if self.waiting.queues.is_empty() {
            self.waiting.expiry_ms = LogTimeMs::MAX;
        }
        self.waiting.queues.entry(hotel).or_default().insert(number, id);
        *self.waiting.of_guest.entry(principal).or_default() += 1;
        self.waiting.open += 1;
        self.waiting.expiry_ms = self.waiting.expiry_ms.min(self.shared.earliest_expiry(hotel));
        self.put_entry(&entry);
        entry
    }

    fn put_entry(&mut self, entry: &Arc<Entry>) {
        self.shared.waitlist.insert(entry.id, Arc::clone(entry));
        self.shared.lookups.set_waiting(entry, true);
        self.events.push(Event::WaitlistChanged(Arc::clone(entry)));
    }

    /// Gives an open entry its next status: offered or ended.
    pub(crate) fn end_waiting(&mut self, entry: &Entry, status: Status) -> Arc<Entry> {
        let known = self.shared.waitlist.get(&entry.id);
        let Some(known) = known.filter(|known| known.is_open()) else {
            return Arc::new(entry.clone());
        };
        if known.status == Status::Waiting {
            self.leave_queue(&known);
        }
        let after = known.ended(status, self.now_ms);
        if !after.is_open() {
            if known.status == Status::Waiting && !self.is_legacy {
                let wish = &known.wish;
                let kept = Reference::kept(wish.id, None, wish.stay.check_out);
                self.put_reference(wish.principal, wish.client_reference.as_deref(), kept);
            }
            self.waiting.open = self.waiting.open.saturating_sub(1);
            self.waiting.ended.push((self.now_ms, after.id));
        }
        self.put_entry(&after);
        after
    }

    fn leave_queue(&mut self, entry: &Entry) {
        let (hotel, principal) = (entry.wish.hotel, entry.wish.principal);
        if let Some(queue) = self.waiting.queues.get_mut(&hotel) {
            queue.remove(&entry.number);
            if queue.is_empty() {
                self.waiting.queues.remove(&hotel);
                self.waiting.due.remove(&hotel);
            }
        }
        if let Some(count) = self.waiting.of_guest.get_mut(&principal) {
            *count = count.saturating_sub(1);
            if *count == 0 {
                self.waiting.of_guest.remove(&principal);
            }
        }
    }

    /// Expires due holds where somebody waits, even if no command touches those hotels.
    pub(super) fn expire_where_waited_for(&mut self) {
        if self.waiting.queues.is_empty() || self.waiting.expiry_ms > self.now_ms {
            return;
        }
        let hotels: Vec<_> = self.waiting.queues.keys().copied().collect();
        for &hotel in &hotels {
            self.expire_due_in(hotel);
        }
        let earliest = hotels.iter().map(|&hotel| self.shared.earliest_expiry(hotel)).min();
        self.waiting.expiry_ms = earliest.unwrap_or(LogTimeMs::MAX);
    }

    /// Checks all hotels again after a new day began somewhere: stays may be in the past, sales may
    /// have begun or ended.
    pub(crate) fn look_at_all_waiting(&mut self) {
        self.waiting.due.extend(self.waiting.queues.keys());
    }

    /// Makes offers for what the events from `first` on have freed, at most
    /// [`WAITLIST_OFFERS_MAX`]; the next command continues.
    pub(super) fn offer_what_came_free(&mut self, first: usize) {
        if self.waiting.open == 0 {
            return;
        }
        let mut read = self.read_events(first);
        let mut offers_left = WAITLIST_OFFERS_MAX;
        while let Some(&hotel) = self.waiting.due.first() {
            // A hold can be due as soon as it is changed: a revived one whose payment is declined.
            self.expire_due_in(hotel);
            read = self.read_events(read);
            if !self.offer_in(hotel, &mut offers_left) {
                self.read_events(read);
                return;
            }
            self.waiting.due.remove(&hotel);
            read = self.read_events(read);
        }
    }

    /// Reads the events from `from` on: closes offers that ended and notes hotels to check. Returns
    /// the number of all events.
    fn read_events(&mut self, from: usize) -> usize {
        let mut at = from;
        while let Some(event) = self.events.get(at).cloned() {
            self.close_offer(&event);
            let hotel = hotel_of(self, &event);
            if let Some(hotel) = hotel.filter(|it| self.waiting.queues.contains_key(it)) {
                self.waiting.due.insert(hotel);
                self.note_expiry(hotel);
            }
            at += 1;
        }
        at
    }

    fn note_expiry(&mut self, hotel: HotelIx) {
        self.waiting.expiry_ms = self.waiting.expiry_ms.min(self.shared.earliest_expiry(hotel));
    }

    /// Closes the offer if its hold was booked, released or expired.
    fn close_offer(&mut self, event: &Event) {
        let (terms, status) = match event {
            Event::Booked(booking) => (&booking.terms, Status::Used(booking.id)),
            Event::HoldChanged(hold) => match hold.status {
                hold::Status::Released | hold::Status::Expired => (&hold.terms, Status::Lapsed),
                _ => return,
            },
            _ => return,
        };
        let entry = terms.waitlist().and_then(|id| self.shared.waitlist.get(&id));
        if let Some(entry) = entry {
            self.end_waiting(&entry, status);
        }
    }

    /// Makes offers in one hotel. False if the maximum was reached before the end of the queue.
    fn offer_in(&mut self, hotel: HotelIx, offers_left: &mut u32) -> bool {
        let queue = self.waiting.queues.get(&hotel);
        let ids: Vec<_> = queue.map(|queue| queue.values().copied().collect()).unwrap_or_default();
        for id in ids {
            let entry = self.shared.waitlist.get(&id);
            let Some(entry) = entry else { continue };
            if !self.may_be_served(&entry.wish) {
                continue;
            }
            if *offers_left == 0 {
                return false;
            }
            match self.validate(|writer| entry.wish.check_offer(writer)) {
                Ok(priced) => {
                    *offers_left -= 1;
                    self.end_waiting(&entry, Status::Offered(entry.wish.id));
                    entry.wish.take(self, priced, Some(id));
                    self.note_expiry(hotel);
                }
                Err(refusal) if Entry::is_closed_by(&refusal) => {
                    self.end_waiting(&entry, Status::Closed);
                }
                Err(_) => {}
            }
        }
        true
    }

    /// A cheap check before validation: the rooms are free, or the check-in has passed.
    fn may_be_served(&self, wish: &Hold) -> bool {
        let hotel = self.shared.hotels.get_full(wish.hotel.0);
        if hotel.is_some_and(|hotel| hotel.zone.night_at(self.now_ms) > wish.stay.check_in) {
            return true;
        }
        let stay = wish.stay;
        wish.demand().rooms().iter().all(|&(room_type, rooms)| {
            self.shared.cells.row(room_type.0).is_some_and(|row| {
                // Relaxed: only the writer stores.
                row.nights(stay.check_in, stay.nights())
                    .all(|slot| Cell(slot.load(Ordering::Relaxed)).free() >= rooms)
            })
        })
    }

    /// Forgets entries that ended long ago. Returns how many.
    pub(super) fn forget_waitlist(&mut self) -> u32 {
        let mut forgotten = 0;
        while let Some(&(at, id)) = self.waiting.ended.first() {
            if forgotten >= FORGET_MAX || self.now_ms < at + ENDED_HOLD_MS_KEPT {
                break;
            }
            self.waiting.ended.pop();
            if let Some(entry) = self.shared.waitlist.remove(&id) {
                self.shared.lookups.set_waiting(&entry, false);
            }
            forgotten += 1;
        }
        forgotten
    }

    /// What cannot be derived from the waitlist's entries.
    pub(crate) fn waitlist_counters(&self) -> (u64, Vec<HotelIx>) {
        (self.waiting.next_number, self.waiting.due.iter().copied().collect())
    }
}
