//! Lists of bookings by principal, in the order they were made.
//!
//! Bookings leave memory in another order, that of their check-outs. The entry of one that has left
//! stays as a gap until no earlier entry is in memory. **Invariant**: a list exists while one of
//! its bookings is in memory, positions do not change during that time, and no call drops more than
//! [`GAPS_DROPPED_MAX`] gaps.

use super::booking_table::BookingTable;

use super::shared::Shared;
use crate::command::Principal;
use crate::ids::{BookingId, PartnerId, UserId};
use crate::limits::{GAPS_DROPPED_MAX, LISTING_LOOKS_MAX};
use crate::storage::Queue;

/// A [`Principal`] as the key of its list: 24 bytes instead of 32, and aligned to 8.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Booker {
    Guest(UserId),
    Partner(PartnerId),
    Admin(UserId),
    Agent(UserId),
}

impl From<Principal> for Booker {
    fn from(principal: Principal) -> Self {
        match principal {
            Principal::Guest(id) => Self::Guest(UserId(id)),
            Principal::Partner(id) => Self::Partner(PartnerId(id)),
            Principal::Admin(id) => Self::Admin(UserId(id)),
            Principal::Agent(id) => Self::Agent(UserId(id)),
        }
    }
}

impl Booker {
    pub(crate) const fn principal(self) -> Principal {
        match self {
            Self::Guest(id) => Principal::Guest(id.0),
            Self::Partner(id) => Principal::Partner(id.0),
            Self::Admin(id) => Principal::Admin(id.0),
            Self::Agent(id) => Principal::Agent(id.0),
        }
    }
}

/// The bookings of one principal.
#[derive(Debug, Clone)]
pub enum Listing {
    /// What most guests have: one booking, in memory and at the first position.
    One(BookingId),
    Other(Box<List>),
}

/// A list in full.
#[derive(Debug, Default, Clone)]
pub struct List {
    /// Oldest first.
    entries: Queue<BookingId>,
    /// The position of the first entry: the number of entries dropped before it.
    first: usize,
    /// Number of bookings in memory.
    live: usize,
}

/// A page of a list.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Listed {
    /// Bookings in memory, newest first.
    pub bookings: Vec<BookingId>,
    /// The next page has what comes before this position; `None` if nothing does. A page can be
    /// shorter than requested and still have a next one.
    pub next: Option<usize>,
}

impl From<List> for Listing {
    fn from(list: List) -> Self {
        match (list.entries.first(), list.entries.len(), list.first, list.live) {
            (Some(&booking), 1, 0, 1) => Self::One(booking),
            _ => Self::Other(Box::new(list)),
        }
    }
}

impl Listing {
    /// Oldest first, gaps included.
    pub(crate) fn entries(&self) -> impl Iterator<Item = &BookingId> {
        let (one, other) = match self {
            Self::One(booking) => (Some(booking), None),
            Self::Other(list) => (None, Some(list.entries.iter())),
        };
        one.into_iter().chain(other.into_iter().flatten())
    }

    /// The position of the first entry.
    pub(super) fn first(&self) -> usize {
        match self {
            Self::One(_) => 0,
            Self::Other(list) => list.first,
        }
    }

    pub(crate) fn live(&self) -> usize {
        match self {
            Self::One(_) => 1,
            Self::Other(list) => list.live,
        }
    }

    fn look<R>(&self, look: impl FnOnce(&List) -> R) -> R {
        match self {
            Self::One(booking) => look(&List::of(*booking)),
            Self::Other(list) => look(list),
        }
    }

    fn change<R>(&mut self, change: impl FnOnce(&mut List) -> R) -> R {
        match self {
            Self::One(booking) => {
                let mut list = List::of(*booking);
                let result = change(&mut list);
                *self = list.into();
                result
            }
            Self::Other(list) => change(list),
        }
    }
}

impl List {
    fn of(booking: BookingId) -> Self {
        let mut list = Self::default();
        list.push(booking);
        list
    }

    /// An empty list that begins at this position, for a state that is being loaded.
    pub(super) fn load(first: usize) -> Self {
        Self { first, ..Self::default() }
    }

    /// Counts the bookings of a loaded list that have not left memory, unless their number is known.
    pub(super) fn count_live(&mut self, known: Option<usize>, bookings: &BookingTable) {
        self.live =
            known.unwrap_or_else(|| self.entries.iter().filter(|id| bookings.contains(id)).count());
    }

    pub(super) fn push(&mut self, booking: BookingId) {
        self.entries.push(booking);
        self.live += 1;
    }

    /// Notes that a booking of the list has left memory. Returns whether others are still there.
    fn leave(&mut self, is_live: impl Fn(&BookingId) -> bool) -> bool {
        self.live = self.live.saturating_sub(1);
        for _ in 0..GAPS_DROPPED_MAX {
            match self.entries.get(0) {
                Some(first) if !is_live(first) => self.entries.pop(),
                _ => break,
            };
            self.first += 1;
        }
        self.live > 0
    }

    /// At most `limit` bookings before position `before` (`None`: from the newest), newest first.
    fn page(
        &self,
        before: Option<usize>,
        limit: usize,
        is_live: impl Fn(&BookingId) -> bool,
    ) -> Listed {
        let end = before.unwrap_or(usize::MAX).saturating_sub(self.first).min(self.entries.len());
        let mut bookings = Vec::new();
        for (looks, at) in (0..end).rev().enumerate() {
            if looks >= LISTING_LOOKS_MAX || bookings.len() >= limit {
                return Listed { bookings, next: Some(self.first + at + 1) };
            }
            bookings.extend(self.entries.get(at).filter(|id| is_live(id)));
        }
        Listed { bookings, next: None }
    }
}

impl Shared {
    /// Adds a new booking to the end of its principal's list.
    pub(super) fn list_booking(&self, principal: Principal, booking: BookingId) {
        let push = |listing: &mut Listing| listing.change(|list| list.push(booking));
        if self.bookings_of.change(&principal.into(), push).is_none() {
            self.bookings_of.add(principal.into(), Listing::One(booking));
        }
    }

    /// Notes that a booking of the principal has left the table of bookings.
    pub(super) fn unlist_booking(&self, principal: Principal) {
        // Lock order, here and in readers: first the list, then a booking.
        let leave = |list: &mut List| list.leave(|id| self.bookings.contains(id));
        if self.bookings_of.change(&principal.into(), |listing| listing.change(leave))
            == Some(false)
        {
            self.bookings_of.remove(&principal.into());
        }
    }

    /// A page of a principal's bookings in memory, newest first: at most `limit`, before position
    /// `before` if given. Positions do not change while any of them is in memory.
    #[must_use]
    pub fn bookings_of(&self, principal: Principal, before: Option<usize>, limit: usize) -> Listed {
        let page = |list: &List| list.page(before, limit, |id| self.bookings.contains(id));
        self.bookings_of.look(&principal.into(), |listing| listing.look(page)).unwrap_or_default()
    }
}

/// Corruptions that only a defect of the writer could cause, to test the checks that find them.
#[cfg(test)]
impl Listing {
    pub(crate) fn plant_lost(&mut self, booking: BookingId) {
        self.change(|list| {
            let entries = std::mem::take(&mut list.entries);
            entries.iter().filter(|&&id| id != booking).for_each(|&id| list.entries.push(id));
        });
    }

    pub(crate) fn plant_twice(&mut self, booking: BookingId) {
        self.change(|list| list.push(booking));
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use proptest::prelude::*;

    fn all(list: &List, live: &BTreeSet<u128>, limit: usize) -> Vec<u128> {
        let (mut found, mut before) = (Vec::new(), None);
        loop {
            let page = list.page(before, limit, |id| live.contains(&{ id.0 }));
            assert!(page.bookings.len() <= limit);
            found.extend(page.bookings.iter().map(|id| id.0));
            before = page.next;
            if before.is_none() {
                return found;
            }
        }
    }

    proptest! {
        #[test]
        fn pages_list_bookings_in_memory_newest_first(
            leavers in proptest::collection::vec(any::<prop::sample::Index>(), 0..300),
            limit in 1usize..40,
        ) {
            let (mut list, mut live) = (List::default(), BTreeSet::new());
            for id in 0..300u128 {
                list.push(BookingId(id));
                live.insert(id);
            }
            let before = list.page(None, 100, |_| true).next;
            for leaver in leavers {
                let Some(&id) = live.iter().nth(leaver.index(live.len().max(1))) else { break };
                live.remove(&id);
                let stays = list.leave(|id| live.contains(&{ id.0 }));
                prop_assert_eq!(stays, !live.is_empty());
                prop_assert_eq!(list.live, live.len());
            }
            let expected: Vec<_> = live.iter().rev().copied().collect();
            prop_assert_eq!(all(&list, &live, limit), expected);
            let page = list.page(before, 300, |id| live.contains(&{ id.0 }));
            let older: Vec<_> = live.iter().rev().filter(|&&id| id < 200).map(|&id| BookingId(id)).collect();
            prop_assert_eq!(page.bookings, older, "a position keeps its meaning");
        }
    }

    #[test]
    fn a_page_skips_a_limited_number_of_gaps_and_says_where_to_continue() {
        let mut list = List::default();
        for id in 0..=LISTING_LOOKS_MAX as u128 {
            list.push(BookingId(id));
        }
        let page = list.page(None, 9, |id| id.0 == 0);
        assert_eq!(page, Listed { bookings: vec![], next: Some(1) });
        let page = list.page(page.next, 9, |id| id.0 == 0);
        assert_eq!(page, Listed { bookings: vec![BookingId(0)], next: None });
    }

    #[test]
    fn one_call_drops_a_limited_number_of_gaps() {
        let mut list = List::default();
        let many = 3 * GAPS_DROPPED_MAX as u128;
        (0..many).for_each(|id| list.push(BookingId(id)));
        list.live = 3;
        for kept in [2, 1] {
            assert!(list.leave(|_| false));
            assert_eq!(list.entries.len(), kept * GAPS_DROPPED_MAX);
        }
        assert!(!list.leave(|_| false), "no booking is in memory, though gaps are left");
    }
}
