//! When holds expire: buckets of 16 ms, cheap to add to, taken in (expiry, id) order.
//!
//! A hold that was released, confirmed or extended leaves a stale entry behind; the caller says
//! which entries are valid. Derived from the holds; not in any digest. **Invariant**: no step sorts
//! or moves more than one bucket, and none looks at more than [`SWEEP_LOOKS_MAX`] entries.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::civil::LogTimeMs;
use crate::ids::HoldId;
use crate::limits::SWEEP_LOOKS_MAX;
use crate::storage::growth;

/// Base-2 logarithm of the milliseconds of a bucket.
const BUCKET_MS_BITS: u32 = 4;
/// Base-2 logarithm of the number of buckets of a span.
const BUCKETS_BITS: u32 = 6;
const BUCKETS: usize = 1 << BUCKETS_BITS;

/// How many entries ahead the index, then the record, of a hold is prefetched.
const INDEX_AHEAD: usize = 17;
const RECORD_AHEAD: usize = 9;

/// What to prefetch of a hold.
#[derive(Debug, Clone, Copy)]
pub enum Step {
    Index,
    Record,
}

/// Every entry that was added and not yet taken.
#[derive(Debug, Default)]
pub struct Expiry {
    spans: BTreeMap<u64, Span>,
}

/// A hold in a bucket, in 17 bytes. Entries are ordered by expiry, then id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[repr(C, packed)]
struct Entry {
    /// From the beginning of the bucket to the expiry.
    after_ms: u8,
    hold: HoldId,
}

impl Entry {
    const fn of(at: LogTimeMs, hold: HoldId) -> Self {
        let [lowest, ..] = at.0.to_le_bytes();
        Self { after_ms: lowest % (1 << BUCKET_MS_BITS), hold }
    }

    /// The expiry and the hold, for the bucket that it lies in.
    fn unpack(self, span: u64, bucket: usize) -> (LogTimeMs, HoldId) {
        (begin_of(span, bucket) + u64::from(self.after_ms), self.hold)
    }
}

type Buckets = [Vec<Entry>; BUCKETS];

/// The entries of 1,024 ms.
#[derive(Debug)]
struct Span {
    /// Buckets before this one are empty.
    first: usize,
    /// Whether the first bucket is sorted, latest expiry first.
    is_sorted: bool,
    buckets: Option<Box<Buckets>>,
    /// Entries shared with captures, until their bucket is the first.
    kept: Vec<Layer>,
}

/// The entries of a span at one moment, shared with a capture. The span has taken back the buckets
/// whose bit is set in `left`.
#[derive(Debug, Clone)]
struct Layer {
    span: u64,
    buckets: Arc<Buckets>,
    left: u64,
}

const _: () = assert!(BUCKETS <= u64::BITS as usize);

impl Layer {
    fn bucket(&self, at: usize) -> &[Entry] {
        if self.left >> at & 1 == 1 {
            return &[];
        }
        self.buckets.get(at).map_or(&[], Vec::as_slice)
    }

    fn entries(&self) -> impl Iterator<Item = (LogTimeMs, HoldId)> {
        entries_of(self.span, (0..BUCKETS).map(|at| self.bucket(at)))
    }
}

/// The entries as they were at one moment, while the expiry continues.
#[derive(Debug)]
pub struct Kept(Vec<Layer>);

impl Kept {
    /// In no order, possibly with duplicates.
    pub fn iter(&self) -> impl Iterator<Item = (LogTimeMs, HoldId)> {
        self.0.iter().flat_map(Layer::entries)
    }
}

impl Default for Span {
    fn default() -> Self {
        Self { first: BUCKETS, is_sorted: false, buckets: None, kept: Vec::new() }
    }
}

const fn span_of(at: LogTimeMs) -> u64 {
    at.0 >> (BUCKET_MS_BITS + BUCKETS_BITS)
}

#[allow(clippy::cast_possible_truncation)] // Less than BUCKETS.
const fn bucket_of(at: LogTimeMs) -> usize {
    (at.0 >> BUCKET_MS_BITS) as usize % BUCKETS
}

const fn begin_of(span: u64, bucket: usize) -> LogTimeMs {
    LogTimeMs((span << BUCKETS_BITS | bucket as u64) << BUCKET_MS_BITS)
}

/// The entries of all buckets of a span.
fn entries_of<'a>(
    span: u64,
    buckets: impl Iterator<Item = &'a [Entry]>,
) -> impl Iterator<Item = (LogTimeMs, HoldId)> {
    buckets
        .enumerate()
        .flat_map(move |(at, bucket)| bucket.iter().map(move |it| it.unpack(span, at)))
}

impl Expiry {
    pub fn add(&mut self, at: LogTimeMs, hold: HoldId) {
        let (span, bucket) = (self.spans.entry(span_of(at)).or_default(), bucket_of(at));
        if let Some(entries) = span.own().get_mut(bucket) {
            entries.reserve_exact(growth(entries.len(), entries.capacity()));
            entries.push(Entry::of(at, hold));
        }
        span.is_sorted &= bucket > span.first;
        span.first = span.first.min(bucket);
    }

    /// Every entry, valid or stale.
    pub fn entries(&self) -> impl Iterator<Item = (LogTimeMs, HoldId)> {
        self.spans.iter().flat_map(|(&number, span)| span.entries(number))
    }

    /// The current entries, for a capture. Copies none of them.
    pub fn keep(&mut self) -> Kept {
        let mut layers = Vec::new();
        for (&number, span) in &mut self.spans {
            if let Some(buckets) = span.buckets.take() {
                span.is_sorted = false;
                span.kept.push(Layer { span: number, buckets: Arc::from(buckets), left: 0 });
            }
            layers.extend_from_slice(&span.kept);
        }
        Kept(layers)
    }

    /// No entry is due before this instant; `None` if there are no entries.
    #[must_use]
    pub fn earliest(&self) -> Option<LogTimeMs> {
        self.spans.first_key_value().map(|(&at, span)| begin_of(at, span.first))
    }

    /// Takes at most `max` valid entries that are due at `now`, in (expiry, id) order. Drops stale
    /// entries on the way, within the bound. Calls `ask` for entries shortly before their turn, to
    /// prefetch them.
    pub fn take_due(
        &mut self,
        now: LogTimeMs,
        max: u32,
        stands: impl Fn(HoldId, LogTimeMs) -> bool,
        ask: impl Fn(HoldId, Step),
    ) -> Vec<HoldId> {
        let mut due = Vec::new();
        let mut looks = SWEEP_LOOKS_MAX;
        while let Some(mut span) = self.spans.first_entry() {
            let begin = *span.key();
            while span.get().first < BUCKETS {
                let bucket = span.get().first;
                if begin_of(begin, bucket) > now {
                    return due;
                }
                let Some(entries) = span.get_mut().first_in_order() else { return due };
                while let Some(entry) = entries.last() {
                    let (at, hold) = entry.unpack(begin, bucket);
                    if at > now || due.len() >= max as usize || looks == 0 {
                        return due;
                    }
                    looks -= 1;
                    for (ahead, step) in [(INDEX_AHEAD, Step::Index), (RECORD_AHEAD, Step::Record)]
                    {
                        let later = entries.len().checked_sub(ahead);
                        if let Some(later) = later.and_then(|at| entries.get(at)) {
                            ask(later.hold, step);
                        }
                    }
                    if stands(hold, at) {
                        due.push(hold);
                    }
                    entries.pop();
                }
                span.get_mut().leave_first();
            }
            span.remove();
        }
        due
    }
}

impl Span {
    fn own(&mut self) -> &mut Buckets {
        self.buckets.get_or_insert_with(|| Box::new([const { Vec::new() }; BUCKETS]))
    }

    fn entries(&self, number: u64) -> impl Iterator<Item = (LogTimeMs, HoldId)> {
        let own = self.buckets.iter().flat_map(|buckets| buckets.iter().map(Vec::as_slice));
        entries_of(number, own).chain(self.kept.iter().flat_map(Layer::entries))
    }

    /// The first bucket, sorted latest first, so that the next entry is popped from the end.
    fn first_in_order(&mut self) -> Option<&mut Vec<Entry>> {
        let first = self.first;
        if !self.is_sorted && !self.kept.is_empty() {
            let mut kept = std::mem::take(&mut self.kept);
            let entries = self.own().get_mut(first)?;
            for layer in &mut kept {
                entries.extend_from_slice(layer.bucket(first));
                layer.left |= 1 << first;
            }
            self.kept = kept;
        }
        let is_sorted = self.is_sorted;
        self.is_sorted = true;
        let entries = self.own().get_mut(first)?;
        if !is_sorted {
            entries.sort_unstable_by(|a, b| b.cmp(a));
            // A hold whose expiry was changed and changed back has the same entry twice.
            entries.dedup();
        }
        Some(entries)
    }

    /// Moves on from the first bucket, which is empty, to the next that is not.
    fn leave_first(&mut self) {
        self.is_sorted = false;
        self.first += 1;
        while self.first < BUCKETS && self.is_empty(self.first) {
            self.first += 1;
        }
    }

    fn is_empty(&self, bucket: usize) -> bool {
        let own = self.buckets.as_ref().and_then(|buckets| buckets.get(bucket));
        own.is_none_or(Vec::is_empty) && self.kept.iter().all(|it| it.bucket(bucket).is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn silent(_: HoldId, _: Step) {}

    #[test]
    fn due_entries_are_taken_in_order_up_to_the_maximum() {
        let mut expiry = Expiry::default();
        for (at, id) in [(5_500, 3), (5_400, 9), (5_400, 1), (7_000, 2), (5_450, 8)] {
            expiry.add(LogTimeMs(at), HoldId(id));
        }
        assert_eq!(expiry.earliest(), Some(LogTimeMs(5_392)));
        let not_eight = |hold: HoldId, _| hold != HoldId(8);
        assert_eq!(expiry.take_due(LogTimeMs(5_399), 10, not_eight, silent), []);
        assert_eq!(expiry.take_due(LogTimeMs(5_500), 2, not_eight, silent), [HoldId(1), HoldId(9)]);
        assert_eq!(expiry.take_due(LogTimeMs(5_500), 2, not_eight, silent), [HoldId(3)]);
        assert_eq!(expiry.take_due(LogTimeMs(9_000), 2, not_eight, silent), [HoldId(2)]);
        assert_eq!(expiry.earliest(), None);
    }

    #[test]
    fn stale_entries_are_dropped_within_a_bound() {
        let mut expiry = Expiry::default();
        let entries = u128::from(SWEEP_LOOKS_MAX) + 1;
        for id in 0..entries {
            expiry.add(LogTimeMs(2_000), HoldId(id));
        }
        let last = |hold: HoldId, _| hold == HoldId(entries - 1);
        assert_eq!(
            expiry.take_due(LogTimeMs(3_000), 10, last, silent),
            [],
            "the bound ends one entry before the last"
        );
        assert_eq!(expiry.take_due(LogTimeMs(3_000), 10, last, silent), [HoldId(entries - 1)]);
    }

    #[test]
    fn an_entry_can_be_added_before_sorted_ones() {
        let mut expiry = Expiry::default();
        let all = |_, _| true;
        for (at, id) in [(5_500, 3), (5_501, 4), (5_900, 5)] {
            expiry.add(LogTimeMs(at), HoldId(id));
        }
        assert_eq!(expiry.take_due(LogTimeMs(5_500), 10, all, silent), [HoldId(3)]);
        for (at, id) in [(5_499, 6), (5_100, 7), (5_501, 2), (5_501, 4)] {
            expiry.add(LogTimeMs(at), HoldId(id));
        }
        assert_eq!(expiry.earliest(), Some(LogTimeMs(5_088)));
        assert_eq!(expiry.take_due(LogTimeMs(5_501), 10, all, silent), [7, 6, 2, 4].map(HoldId));
        assert_eq!(expiry.take_due(LogTimeMs(6_000), 10, all, silent), [HoldId(5)]);
        assert!(expiry.spans.is_empty());
    }
}
