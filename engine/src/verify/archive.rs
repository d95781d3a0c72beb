//! Checks the archive: its count and digest in the state match the events, and every booking in
//! memory will be archived one day.
//!
//! Owns a count and a digest made from events alone, the client references of archived bookings
//! until they may be forgotten, and the ids that a list may still contain. What was archived before
//! the first entry seen here is taken from the state.

use std::collections::{BTreeMap, BTreeSet};

use super::finding::{Findings, Subject};
use crate::archive::{Archived, Item};
use crate::booking::Booking;
use crate::civil::Night;
use crate::command::Principal;
use crate::event::Event;
use crate::ids::{BookingId, HoldId};
use crate::state::Writer;

/// What the events of a log have archived.
#[derive(Debug, Default)]
pub(super) struct Archive {
    begun: bool,
    /// What the state had archived before the first entry seen here.
    before: Archived,
    seen: Archived,
    /// Archived bookings that a principal's list may still contain.
    pub listed: BTreeSet<BookingId>,
    /// Client references of archived bookings. The check-out says how long a reference stays taken.
    pub named: BTreeMap<(Principal, String), (HoldId, BookingId, Night)>,
}

impl Archive {
    /// Takes over a state that was not built here. It accepts what the state has archived, and the
    /// references and list entries that remain of it. Any that appear later are findings.
    pub fn begin(&mut self, writer: &Writer) {
        self.begun = true;
        self.before = writer.archived();
        if self.has_some_before() {
            let is_archived = |id: &BookingId| !writer.shared.bookings.contains(id);
            writer.shared.bookings_of.for_each(|_, list| {
                self.listed.extend(list.entries().copied().filter(is_archived));
            });
            let named = writer.booking_references().filter(|named| is_archived(&named.1.1));
            self.named.extend(named);
        }
    }

    /// Call it after every entry, checked or not.
    pub fn note(&mut self, writer: &Writer, events: &[Event]) {
        let is_first = !self.begun;
        if is_first {
            self.begin(writer);
        }
        let mut now = Archived::default();
        for item in events.iter().filter_map(Item::of) {
            now.add(&item.bytes());
            if let Item::Booking(booking) = &item {
                self.keep(booking);
            }
        }
        self.seen.bookings += now.bookings;
        self.seen.digest = self.seen.digest.wrapping_add(now.digest);
        if is_first {
            self.before = writer.archived().since(now);
        }
    }

    fn keep(&mut self, booking: &Booking) {
        self.listed.insert(booking.id);
        let terms = &booking.terms;
        if let Some(reference) = terms.client_reference() {
            let known = (terms.id, booking.id, terms.check_out);
            self.named.insert((terms.principal, reference.to_owned()), known);
        }
    }

    /// Whether bookings were archived before the first entry seen here.
    pub const fn has_some_before(&self) -> bool {
        self.before.bookings > 0
    }

    pub fn check_all(&mut self, writer: &Writer, findings: &mut Findings) {
        let found = writer.archived();
        let bookings = self.before.bookings.saturating_add(self.seen.bookings);
        let digest = self.before.digest.wrapping_add(self.seen.digest);
        findings.expect(Subject::new("archive", "count"), bookings, found.bookings);
        let shown = |digest: u128| format!("{digest:032x}");
        findings.expect(Subject::new("archive", "digest"), shown(digest), shown(found.digest));
        check_coming(writer, findings);
        self.forget(writer);
    }

    /// Drops what nothing refers to any more.
    fn forget(&mut self, writer: &Writer) {
        self.named.retain(|name, known| {
            !writer.is_past_reference(known.2) || writer.booking_named(name) == Some(known.1)
        });
        let mut still = BTreeSet::new();
        writer.shared.bookings_of.for_each(|_, list| {
            still.extend(list.entries().filter(|id| self.listed.contains(id)));
        });
        self.listed = still;
    }
}

/// Every booking in memory is queued once, under its check-out, and nothing else is.
fn check_coming(writer: &Writer, findings: &mut Findings) {
    let mut coming: BTreeMap<BookingId, (u32, Night)> = BTreeMap::new();
    for (night, place) in writer.check_outs.entries() {
        // An empty place is reported by its number.
        let booking = writer.shared.bookings.id_at(place).unwrap_or(BookingId(place.into()));
        coming.entry(booking).or_insert((0, night)).0 += 1;
    }
    let words = |(times, night): (u32, Night)| format!("{times} of {night}");
    for (id, booking) in writer.shared.bookings.iter() {
        let expected = (1, booking.terms.check_out);
        let found = coming.remove(&id);
        if found != Some(expected) {
            let found = found.map_or_else(|| "none".to_owned(), words);
            findings.add(Subject::new("archive", format!("{id} to come")), words(expected), found);
        }
    }
    for (id, found) in coming {
        findings.add(Subject::new("archive", format!("{id} to come")), "none", words(found));
    }
}
