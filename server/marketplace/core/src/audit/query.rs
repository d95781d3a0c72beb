//! Searching the store, one page at a time.
//!
//! Heads exclude segments by time and filters by key; the others are read. **Invariant**: a page
//! takes bounded work, and continues by position, so any node can give the next one.

use std::ops::RangeInclusive;

use holdfast_engine::Night;
use holdfast_engine::ids::RoomTypeId;
use holdfast_snapshot::feed::{Change, Kind, Position, Raw, What, frames};

use crate::audit::limits::{
    AUDIT_KEPT_MS, AUDIT_PAGE_BYTES, AUDIT_PAGE_FILTERS_MAX, AUDIT_PAGE_SEARCHED_BYTES,
};
use crate::audit::store::Store;
use crate::audit::{Error, Span, cell, keys};

/// Which changes are wanted: those that match every field. By default, all.
#[derive(Debug, Clone, Default)]
pub struct Filter {
    pub hotel: Option<u128>,
    pub partner: Option<u128>,
    /// The principal or the actor.
    pub principal: Option<u128>,
    /// Bookings, holds, room types or rate plans.
    pub subjects: Vec<u128>,
    pub door: Option<u32>,
    pub trace: Option<u128>,
    pub kind: Option<Kind>,
    /// Writes of rooms or prices that changed this night.
    pub night: Option<Night>,
    /// Changes of one room type on one night. It has no key, so name its hotel too.
    pub cell: Option<(RoomTypeId, Night)>,
    /// Log times, both included.
    pub since_ms: Option<u64>,
    pub until_ms: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Order {
    NewestFirst,
    OldestFirst,
}

/// A request for one page.
#[derive(Debug, Clone)]
pub struct Query {
    pub filter: Filter,
    pub order: Order,
    /// What is left to search.
    pub span: Span,
    pub limit: usize,
}

/// One page.
#[derive(Debug)]
pub struct ChangePage {
    pub changes: Vec<Change>,
    /// The span of the next page; `None` on the last one.
    pub rest: Option<Span>,
    /// Changes up to this log time may be gone; `None` if none is.
    pub complete_since_ms: Option<u64>,
}

impl Query {
    /// Blocks.
    pub(crate) fn run(mut self, store: &Store, now_ms: u64) -> Result<ChangePage, Error> {
        // Files expire as a whole, and differ between nodes; this limit is the same everywhere.
        let kept_ms = now_ms.saturating_sub(AUDIT_KEPT_MS);
        let Filter { since_ms, until_ms, .. } = self.filter;
        let times = since_ms.unwrap_or(0).max(kept_ms)..=until_ms.unwrap_or(u64::MAX);
        let check = || if store.missing().is_empty() { Ok(()) } else { Err(Error::Incomplete) };
        check()?;
        let mut changes = Vec::new();
        let has_more = self.search(store, &times, &mut changes)?;
        // Another search may have found damage meanwhile.
        check()?;
        let oldest = store.next(Span::ALL, Order::OldestFirst);
        let expired = oldest.filter(|head| (1..kept_ms).contains(&head.first_ms)).map(|_| kept_ms);
        let complete_since_ms = store.complete_since(now_ms).max(expired);
        Ok(ChangePage { changes, rest: has_more.then_some(self.span), complete_since_ms })
    }

    /// Narrows the span as it goes. Returns whether something is left of it.
    fn search(
        &mut self,
        store: &Store,
        times: &RangeInclusive<u64>,
        found: &mut Vec<Change>,
    ) -> Result<bool, Error> {
        let keys = self.filter.keys();
        let mut filters = 0;
        let mut searched = 0;
        let mut bytes = 0;
        while let Some(head) = store.next(self.span, self.order) {
            if filters >= AUDIT_PAGE_FILTERS_MAX || searched >= AUDIT_PAGE_SEARCHED_BYTES {
                return Ok(true);
            }
            let is_in_time = head.first_ms <= *times.end() && *times.start() <= head.last_ms;
            let segment = if is_in_time { store.read(head.span.after, &keys)? } else { None };
            let changes = segment.map(|segment| segment.changes).unwrap_or_default();
            filters += usize::from(is_in_time);
            searched += changes.len();
            // The open segment may have grown since its head was read.
            for raw in self.candidates(&changes, head.span.within(self.span), times)? {
                let change = raw.change()?;
                if !self.filter.has_record(&change.what) {
                    continue;
                }
                if found.len() >= self.limit || bytes >= AUDIT_PAGE_BYTES {
                    // The next page begins with this change.
                    match self.order {
                        Order::NewestFirst => self.span.last = raw.position,
                        Order::OldestFirst => self.span.after = before(raw.position),
                    }
                    return Ok(true);
                }
                bytes += raw.bytes.len();
                found.push(change);
            }
            self.pass(head.span);
        }
        Ok(false)
    }

    /// The changes that match as far as their heads tell, in the order of the query.
    fn candidates<'a>(
        &self,
        changes: &'a [u8],
        span: Span,
        times: &RangeInclusive<u64>,
    ) -> Result<Vec<Raw<'a>>, Error> {
        let mut found = Vec::new();
        for raw in frames(changes) {
            let raw = raw?;
            if span.contains(raw.position) && times.contains(&raw.at_ms.0) && self.filter.has(&raw)
            {
                found.push(raw);
            }
        }
        if self.order == Order::NewestFirst {
            found.reverse();
        }
        Ok(found)
    }

    /// Continues at the far end of a span.
    fn pass(&mut self, span: Span) {
        match self.order {
            Order::NewestFirst => self.span.last = span.after,
            Order::OldestFirst => self.span.after = span.last,
        }
    }
}

fn before(Position { index, ordinal }: Position) -> Position {
    match ordinal.checked_sub(1) {
        Some(ordinal) => Position { index, ordinal },
        None => Position::after_entry(index.saturating_sub(1)),
    }
}

impl Filter {
    fn keys(&self) -> Vec<u128> {
        let kind = self.kind.or(self.night.map(|_| Kind::InventoryChanged)).map(keys::of_kind);
        let door = self.door.map(u128::from);
        let of_head = [self.hotel, self.partner, self.principal, self.trace, door, kind];
        of_head.into_iter().flatten().chain(self.subjects.iter().copied()).collect()
    }

    /// The id 0 stands for none in a change, so it matches nothing.
    fn has(&self, raw: &Raw<'_>) -> bool {
        let by = &raw.by;
        self.hotel.is_none_or(|id| raw.hotel.map(|hotel| hotel.0) == Some(id))
            && self.partner.is_none_or(|id| raw.partner.map(|partner| partner.0) == Some(id))
            && self.principal.is_none_or(|id| id != 0 && [by.principal, by.actor].contains(&id))
            && self.door.is_none_or(|door| door == by.door)
            && self.trace.is_none_or(|id| id != 0 && id.to_be_bytes() == by.trace)
            && match self.kind {
                Some(kind) => raw.kind() == Some(kind),
                None => !raw.kind().is_some_and(Kind::is_bookkeeping),
            }
    }

    fn has_record(&self, what: &What) -> bool {
        let changes = |night| matches!(what, What::InventoryChanged(it) if cell::writes(it, night));
        self.subjects.iter().all(|id| *id != 0 && keys::subjects(what).contains(id))
            && self.night.is_none_or(changes)
            && self.cell.is_none_or(|(room_type, night)| cell::touches(what, room_type, night))
    }
}
