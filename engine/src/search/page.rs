//! A page of search results, in sort order.
//!
//! **Invariant**: it keeps only as many results as the page has, however many hotels match.

use std::cmp::Ordering;
use std::collections::BinaryHeap;

use super::query::{Found, Query};
use crate::ids::HotelId;

/// Results for which a page has room from the start.
const USUAL_PAGE_MAX: usize = 32;

/// A page of a search.
#[derive(Debug, Clone, Default)]
pub struct Page {
    pub items: Vec<Found>,
    /// Matching hotels on all pages.
    pub total: usize,
    /// The budget has ended before the area, so there may be more hotels, and better ones.
    pub is_partial: bool,
    /// There are more after this page.
    pub more: bool,
    /// For at least one hotel considered, the check-in is today or later.
    pub ahead: bool,
    /// For at least one, the check-in is in the past. Such hotels are not in the results.
    pub past: bool,
}

/// The best results so far.
pub(super) struct Best {
    limit: usize,
    after: Option<(i64, HotelId)>,
    /// The result that sorts last is on top.
    items: BinaryHeap<ByKey>,
    total: usize,
    /// Results after `after`, on this page or a later one.
    behind: usize,
    ahead: bool,
    past: bool,
}

struct ByKey(Found);

impl ByKey {
    const fn key(&self) -> (i64, HotelId) {
        (self.0.key, self.0.id)
    }
}

impl PartialEq for ByKey {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

impl Eq for ByKey {}

impl PartialOrd for ByKey {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for ByKey {
    fn cmp(&self, other: &Self) -> Ordering {
        self.key().cmp(&other.key())
    }
}

impl Best {
    pub(super) fn of(query: &Query) -> Self {
        let Query { limit, after, .. } = *query;
        Self {
            limit,
            after,
            items: BinaryHeap::with_capacity(limit.min(USUAL_PAGE_MAX)),
            total: 0,
            behind: 0,
            ahead: false,
            past: false,
        }
    }

    /// Notes whether the check-in is in the past at a hotel that is considered.
    pub(super) const fn see(&mut self, is_past: bool) {
        self.past |= is_past;
        self.ahead |= !is_past;
    }

    pub(super) fn add(&mut self, found: Found) {
        self.total += 1;
        let item = ByKey(found);
        if self.after.is_some_and(|after| item.key() <= after) {
            return;
        }
        self.behind += 1;
        if self.items.len() < self.limit {
            self.items.push(item);
        } else if let Some(mut last) = self.items.peek_mut()
            && item < *last
        {
            *last = item;
        }
    }

    /// Whether a result with this key, or a greater one, belongs on a later page.
    pub(super) fn is_behind_page(&self, key: (i64, HotelId)) -> bool {
        self.items.len() >= self.limit && self.items.peek().is_some_and(|last| key > last.key())
    }

    /// Counts results without keeping them, because [`Self::is_behind_page`].
    pub(super) const fn count(&mut self, results: usize) {
        self.total += results;
        self.behind += results;
    }

    pub(super) fn page(self, is_partial: bool) -> Page {
        let more = self.behind > self.limit;
        let items = self.items.into_sorted_vec().into_iter().map(|item| item.0).collect();
        Page { items, total: self.total, is_partial, more, ahead: self.ahead, past: self.past }
    }
}
