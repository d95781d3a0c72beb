//! A capture: the state as of one index, read out by another thread while the writer continues.
//!
//! The mark is the moment that a capture shows. Marking moves pointers and copies what is small.
//! Everything large is read afterwards; the writer saves old values before it changes them (see
//! `storage/aside.rs`). This module defines the parts of a state and their order; it knows nothing
//! of files.
//!
//! **Invariant**: a capture returns the state as of its mark, whatever the writer has done since,
//! including what is in no digest but decides how later commands are answered.

mod head;
mod load;
mod part;
mod sales;

use std::collections::BTreeMap;
use std::hash::RandomState;
use std::sync::Arc;
use std::sync::atomic::Ordering;

pub(super) use head::{Head, WaitingHead};
pub use load::{Decoded, LoadError, Loading};
pub use part::Part;
pub use sales::Sales;

use super::cooling;
use super::expiry;
use super::keys::Key;
use super::listing::Listing;
use super::references::Reference;
use super::usage::Usages;
use super::{Shared, Writer};
use crate::civil::{LogTimeMs, Night};
use crate::codec::{Encode, encode_into};
use crate::command::Principal;
use crate::event::Position;
use crate::ids::{BlockId, HoldId, WaitId};
use crate::inventory::{Rows, Word};
use crate::rules::{Feature, Rules};
use crate::state::closures::Closures;
use crate::storage::{Kept, Marked, Table};
use crate::sync::AtomicU32;
use crate::version::Versioned;

/// Items of a list in one record.
const ITEMS: usize = 4_096;

type Name = (Principal, String);

/// The state as of its mark. Dropping it ends the capture; only then can the next begin.
#[derive(Debug)]
pub struct Capture {
    number: u64,
    head: Head,
    versions: Vec<(Versioned, u32)>,
    rules: Rules,
    shared: Arc<Shared>,
    usage: Arc<Usages>,
    references: Arc<Table<Name, Reference, RandomState>>,
    quote_versions: Vec<u64>,
    promised_at: Vec<u64>,
    closures: Closures,
    archived_until: Night,
    keys_by_age: Kept<(LogTimeMs, Key)>,
    cold: cooling::Captured,
    references_until: BTreeMap<Night, Kept<Name>>,
    expiry: expiry::Kept,
    ended: Kept<(LogTimeMs, HoldId)>,
    block_releases: Vec<(LogTimeMs, BlockId)>,
    ended_waiting: Kept<(LogTimeMs, WaitId)>,
    feed_readers: BTreeMap<String, Position>,
    /// Not 0 while a capture is in progress.
    busy: Arc<AtomicU32>,
}

impl Drop for Capture {
    fn drop(&mut self) {
        let marked: [&dyn Marked; 2] = [&*self.usage, &*self.references];
        self.shared.marked().into_iter().chain(marked).for_each(Marked::unmark);
        // Release: pairs with the Acquire in `capture`: this capture is over before the next mark.
        self.busy.store(0, Ordering::Release);
    }
}

impl Writer {
    /// Marks the current state, between two entries. `None` while another capture is in progress.
    pub fn capture(&mut self) -> Option<Capture> {
        // No `..`: a new field of the writer must be named here, or this does not compile.
        let Self {
            shared,
            now_ms,
            index,
            events: _,
            ends: _,
            is_legacy: _,
            // The same wherever the log is applied.
            bounds: _,
            expiry,
            swept_ms,
            // Derived from the records.
            owners: _,
            holds_count: _,
            live_holds: _,
            bookings_count: _,
            names_of: _,
            check_outs: _,
            unpriced: _,
            blocked: _,
            archived,
            hotel_holds: _,
            closures,
            keys,
            cooling,
            usage,
            agent_holds: _,
            network_holds: _,
            promo_holds: _,
            references,
            references_until,
            retiring,
            ended,
            block_releases,
            waiting,
            feed_readers,
            captures,
            // About this node and its build, not the state.
            damage: _,
            lacking: _,
            able: _,
            // Caches, filled again when needed.
            zones: _,
            bases: _,
        } = self;
        // Acquire: pairs with the Release at the end of a capture.
        if captures.busy.load(Ordering::Acquire) != 0 {
            return None;
        }
        // Relaxed: handing over the capture publishes it.
        captures.busy.store(1, Ordering::Relaxed);
        captures.last += 1;
        let number = captures.last;
        let marked: [&dyn Marked; 2] = [&**usage, &**references];
        shared.marked().into_iter().chain(marked).for_each(|table| table.mark(number));
        let (waiting, ended_waiting) = waiting.keep();
        let head = Head {
            settings: shared.settings(),
            index: *index,
            now_ms: *now_ms,
            swept_ms: *swept_ms,
            archived: *archived,
            window: shared.window(),
            retiring: retiring.map(Into::into),
            taxes: shared.taxes().entries().to_vec(),
            waiting,
        };
        Some(Capture {
            number,
            head,
            versions: shared.versions.named().collect(),
            rules: shared.rules(),
            quote_versions: shared.quote_versions_now(),
            promised_at: shared.promised_at_now(),
            shared: Arc::clone(shared),
            usage: Arc::clone(usage),
            references: Arc::clone(references),
            closures: closures.clone(),
            archived_until: shared.history.archived_until(),
            keys_by_age: keys.keep(),
            cold: cooling.capture(shared),
            references_until: references_until
                .iter_mut()
                .map(|(at, it)| (*at, it.keep()))
                .collect(),
            expiry: expiry.keep(),
            ended: ended.keep(),
            block_releases: block_releases.iter().collect(),
            ended_waiting,
            feed_readers: feed_readers.clone(),
            busy: Arc::clone(&captures.busy),
        })
    }
}

/// What the writer knows of captures.
#[derive(Debug, Default)]
pub(super) struct Captures {
    last: u64,
    busy: Arc<AtomicU32>,
}

/// Encodes records and passes them on, one at a time.
struct Out<F> {
    put: F,
    bytes: Vec<u8>,
}

impl<E, F: FnMut(Part, &[u8]) -> Result<(), E>> Out<F> {
    fn put(&mut self, part: Part, record: &impl Encode) -> Result<(), E> {
        self.put_with(part, |bytes| encode_into(record, bytes))
    }

    fn put_with(&mut self, part: Part, encode: impl FnOnce(&mut Vec<u8>)) -> Result<(), E> {
        self.bytes.clear();
        encode(&mut self.bytes);
        (self.put)(part, &self.bytes)
    }

    /// Writes a list in records of at most `ITEMS` items, each after `of`, which they belong to.
    fn list<T: Encode + Clone>(
        &mut self,
        part: Part,
        of: &(impl Encode + Clone),
        items: impl Iterator<Item = T>,
    ) -> Result<(), E> {
        let mut items = items.peekable();
        while items.peek().is_some() {
            let some: Vec<T> = items.by_ref().take(ITEMS).collect();
            self.put(part, &(of.clone(), some))?;
        }
        Ok(())
    }
}

impl Capture {
    /// The index of the last entry before the mark.
    #[must_use]
    pub fn index(&self) -> u64 {
        self.head.index
    }

    /// Passes every record, encoded, to `put`: part by part in the order of [`Part`], except that
    /// the versions follow the head. Not for the writer's thread. Stops at the first error of
    /// `put`.
    pub fn write<E>(self, put: impl FnMut(Part, &[u8]) -> Result<(), E>) -> Result<(), E> {
        let mut out = Out { put, bytes: Vec::new() };
        out.put(Part::Head, &self.head)?;
        // First: later records are decoded by them. Without any, the bytes are the same as ever.
        for named in &self.versions {
            out.put(Part::Versions, named)?;
        }
        self.write_catalogue(&mut out)?;
        let (cells, rates) = (&self.shared.cells, &self.shared.rates);
        self.write_calendar(Part::Cells, cells, &mut out)?;
        self.write_calendar(Part::Rates, rates, &mut out)?;
        self.write_stays(&mut out)?;
        self.write_books(&mut out)?;
        self.write_for_reports(&mut out)?;
        let mut cold = self.cold.records();
        cold.try_for_each(|record| out.put(Part::Cold, &record))
    }

    fn write_catalogue<E>(
        &self,
        out: &mut Out<impl FnMut(Part, &[u8]) -> Result<(), E>>,
    ) -> Result<(), E> {
        let (n, shared) = (self.number, &self.shared);
        let mark = |marks: &[u64], at: u32| marks.get(at as usize).copied().unwrap_or(0);
        shared.partners.captured(n, |_, partner| out.put(Part::Partners, partner))?;
        shared.hotels.captured(n, |_, hotel| out.put(Part::Hotels, hotel))?;
        shared.room_types.captured(n, |at, kind| {
            out.put(Part::RoomTypes, &(kind, mark(&self.promised_at, at)))
        })?;
        shared.rate_plans.captured(n, |at, plan| {
            out.put(Part::RatePlans, &(plan, mark(&self.quote_versions, at)))
        })?;
        shared.overlays.captured(n, |plan, nights| {
            out.list(Part::Overlays, &plan, nights.iter().map(|(night, rules)| (night, *rules)))
        })?;
        for night in self.closures.nights() {
            out.list(Part::Closures, &night.0, night.1)?;
        }
        Ok(())
    }

    fn write_calendar<E>(
        &self,
        part: Part,
        rows: &Rows<impl Word>,
        out: &mut Out<impl FnMut(Part, &[u8]) -> Result<(), E>>,
    ) -> Result<(), E> {
        rows.captured(self.number, |page| {
            out.put_with(part, |bytes| {
                part::encode_page(page, self.rules.has(Feature::ColdRecords), bytes);
            })
        })
    }

    fn write_stays<E>(
        &self,
        out: &mut Out<impl FnMut(Part, &[u8]) -> Result<(), E>>,
    ) -> Result<(), E> {
        let (n, shared) = (self.number, &self.shared);
        if self.rules.has(Feature::PackedFiles) {
            self.write_sales(out)?;
        } else {
            shared.holds.captured(n, |_, hold| out.put(Part::Holds, &hold.unpack()))?;
            shared.keys.captured(n, |key, answer| {
                out.put_with(Part::Keys, |bytes| {
                    answer.encode(*key, self.rules.has(Feature::ColdRecords), bytes);
                })
            })?;
            shared.bookings.records.captured(n, |id, packed| {
                packed.unpack(*id).iter().try_for_each(|booking| out.put(Part::Bookings, booking))
            })?;
        }
        shared.bookings_of.captured(n, |of, list: &Listing| {
            let first = u64::try_from(list.first()).unwrap_or(u64::MAX);
            out.list(Part::BookingsOf, &(of.principal(), first), list.entries().copied())
        })?;
        shared.blocks.captured(n, |_, block| out.put(Part::Blocks, block))?;
        shared
            .blocks_of
            .captured(n, |hotel, list| out.list(Part::BlocksOf, hotel, list.iter().copied()))?;
        shared.waitlist.captured(n, |_, entry| out.put(Part::Waitlist, entry))
    }

    fn write_books<E>(
        &self,
        out: &mut Out<impl FnMut(Part, &[u8]) -> Result<(), E>>,
    ) -> Result<(), E> {
        let (n, shared) = (self.number, &self.shared);
        self.usage.captured(n, |guest, usage| out.put(Part::Usage, &(guest, usage.unpack())))?;
        self.references.captured(n, |name, known| out.put(Part::References, &(name, known)))?;
        shared.sources.captured(n, |name, seq| out.put(Part::Sources, &(name, seq)))?;
        shared.guest_keys.captured(n, |guest, keys| out.put(Part::GuestKeys, &(guest, keys)))?;
        out.list(Part::KeysByAge, &(), self.keys_by_age.iter().copied())?;
        for (night, names) in &self.references_until {
            out.list(Part::ReferencesUntil, night, names.iter().cloned())?;
        }
        out.list(Part::Expiries, &(), self.expiry.iter())?;
        out.list(Part::EndedHolds, &(), self.ended.iter().copied())?;
        out.list(Part::BlockReleases, &(), self.block_releases.iter().copied())?;
        out.list(Part::EndedWaiting, &(), self.ended_waiting.iter().copied())?;
        shared.promos.captured(n, |_, promo| out.put(Part::Promos, promo))?;
        self.feed_readers.iter().try_for_each(|reader| out.put(Part::FeedReaders, &reader))?;
        shared.registry.records.captured(n, |key, record| out.put(Part::Registry, &(key, record)))
    }

    fn write_for_reports<E>(
        &self,
        out: &mut Out<impl FnMut(Part, &[u8]) -> Result<(), E>>,
    ) -> Result<(), E> {
        let (n, shared) = (self.number, &self.shared);
        shared.out_of_order.captured(n, |of, it| out.put(Part::OutOfOrder, &(of, it)))?;
        shared.history.nights.captured(n, |of, it| out.put(Part::PastNights, &(of, it)))?;
        shared.history.revisions.captured(n, |of, it| out.put(Part::Revisions, &(of, it)))?;
        let until = Some(self.archived_until).filter(|night| *night != Night::default());
        until.iter().try_for_each(|night| out.put(Part::ArchivedUntil, night))
    }
}
