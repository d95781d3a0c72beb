//! The store and its queries, on changes that the tests make up: one per entry, at that many
//! milliseconds.

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::HotelId;
use holdfast_snapshot::feed::record::Taxes;
use holdfast_snapshot::feed::{By, Change, What, frames};
use tempfile::TempDir;

use super::*;
use crate::audit::limits::{AUDIT_PAGE_BYTES, AUDIT_SEGMENT_BYTES};
use crate::audit::{Filter, Query};

const CHANGE_BYTES: usize = 48;

fn at(index: u64) -> Position {
    Position { index, ordinal: 0 }
}

fn span(after: u64, last: u64) -> Span {
    Span { after: at(after), last: at(last) }
}

fn extend(segment: &mut Segment, last: u64) -> Result<(), Error> {
    for index in segment.span().last.index + 1..=last {
        let change = Change {
            position: at(index),
            at_ms: LogTimeMs(index),
            by: By::SYSTEM,
            hotel: Some(HotelId(u128::from(100 + index % 7))),
            partner: None,
            what: What::TaxesChanged(Taxes { version: 1 }),
        };
        let mut bytes = Vec::new();
        change.write(&mut bytes);
        assert_eq!(bytes.len(), CHANGE_BYTES);
        segment.put(&frames(&bytes).next().unwrap()?)?;
    }
    Ok(())
}

/// A store whose files end with these entries.
fn store(ends: &[u64]) -> (TempDir, Store) {
    let dir = tempfile::tempdir().unwrap();
    let store = reopen(&dir);
    for end in ends {
        store.append(0, |open| extend(open, *end)).unwrap();
        store.seal().unwrap();
    }
    (dir, store)
}

fn reopen(dir: &TempDir) -> Store {
    Store::open(dir.path(), u64::MAX).unwrap()
}

fn file(store: &Store, after: u64) -> PathBuf {
    store.state.lock().files[&at(after)].path(&store.dir)
}

fn everything() -> Query {
    let filter = Filter::default();
    let order = Order::OldestFirst;
    Query { filter, order, span: Span::ALL, limit: usize::MAX }
}

fn entries(store: &Store, now_ms: u64) -> (Vec<u64>, Option<u64>) {
    let found = everything().run(store, now_ms).unwrap();
    (found.changes.iter().map(|it| it.position.index).collect(), found.complete_since_ms)
}

#[test]
fn pages_continue_at_a_node_with_other_segments() {
    let nodes = [store(&[10, 11, 40, 60]), store(&[25])];
    nodes[1].1.append(0, |open| extend(open, 60)).unwrap();
    let filter =
        Filter { hotel: Some(103), since_ms: Some(10), until_ms: Some(52), ..Filter::default() };
    for (order, wanted) in [
        (Order::OldestFirst, [10, 17, 24, 31, 38, 45, 52]),
        (Order::NewestFirst, [52, 45, 38, 31, 24, 17, 10]),
    ] {
        for limit in 1..=8 {
            let mut found = Vec::new();
            let mut rest = Some(Span::ALL);
            let mut pages = 0;
            while let Some(span) = rest {
                let query = Query { filter: filter.clone(), order, span, limit };
                let page = query.run(&nodes[pages % 2].1, 0).unwrap();
                found.extend(page.changes.iter().map(|it| it.position.index));
                (rest, pages) = (page.rest, pages + 1);
            }
            assert_eq!((found, pages), (wanted.to_vec(), wanted.len().div_ceil(limit)));
        }
    }
}

#[test]
fn a_filter_spares_reading_most_segments_without_the_key() {
    let (_dir, store) = store(&[20]);
    let is_read = |key: &u128| store.read(at(0), &[*key]).unwrap().is_some();
    assert_eq!((100..107).filter(is_read).count(), 7);
    assert!((1_000..2_000).filter(is_read).count() < 30);
}

#[test]
fn a_segment_is_written_when_it_is_full_or_old_and_a_page_is_bounded() {
    let (dir, store) = store(&[]);
    let full = AUDIT_SEGMENT_BYTES.div_ceil(CHANGE_BYTES) as u64;
    let old_ms = full + 1 + AUDIT_SEGMENT_MS;
    for (last, now_ms, written) in [
        (full - 1, 0, 0),
        (full, 0, full),
        (full + 1, old_ms - 1, full),
        (full + 1, old_ms, full + 1),
    ] {
        store.append(now_ms, |open| extend(open, last)).unwrap();
        assert_eq!(reopen(&dir).end(), at(written));
    }
    assert_eq!(entries(&store, 0).0.len(), AUDIT_PAGE_BYTES.div_ceil(CHANGE_BYTES));
}

#[test]
fn audit_records_are_kept_for_400_days_and_within_the_size_limit() {
    let (dir, store) = store(&[2, 4, 6]);
    assert_eq!(entries(&store, 1 + AUDIT_KEPT_MS), (vec![1, 2, 3, 4, 5, 6], None));
    store.purge(2 + AUDIT_KEPT_MS).unwrap();
    assert_eq!(entries(&store, 2 + AUDIT_KEPT_MS), (vec![2, 3, 4, 5, 6], Some(2)));
    store.purge(3 + AUDIT_KEPT_MS).unwrap();
    for (less, left) in [(0, vec![3, 4, 5, 6]), (1, vec![5, 6])] {
        let small = Store::open(dir.path(), store.bytes() - less).unwrap();
        small.purge(0).unwrap();
        assert_eq!(entries(&small, 0), (left.clone(), Some(left[0])));
    }
    assert_eq!(fs::read_dir(&store.dir).unwrap().count(), 2);
}

#[test]
fn a_start_removes_what_a_crash_has_left() {
    let (dir, store) = store(&[2, 4, 6]);
    fs::write(store.dir.join(format!("{}.gone", span(0, 4))), "").unwrap();
    fs::write(store.dir.join(format!("{}.tmp", span(6, 8))), "half").unwrap();
    assert_eq!(entries(&reopen(&dir), 0), (vec![5, 6], Some(5)));
    assert_eq!(fs::read_dir(&store.dir).unwrap().count(), 2);
}

#[test]
fn every_damaged_or_missing_byte_is_noticed() {
    let (_dir, store) = store(&[3]);
    let bytes = fs::read(file(&store, 0)).unwrap();
    for at in 0..bytes.len() {
        let mut damaged = bytes.clone();
        damaged[at] ^= 1;
        for bytes in [&damaged[..], &bytes[..at]] {
            assert!(matches!(Segment::of_bytes(bytes), Err(Error::Damaged(_))), "byte {at}");
        }
    }
}

#[test]
fn a_damaged_segment_stops_answers_until_it_is_replaced_or_given_up() {
    let [(_dir, store), (_other, peer)] = [store(&[2, 5, 6]), store(&[3, 6])];
    fs::write(file(&store, 2), "noise").unwrap();
    assert!(matches!(everything().run(&store, 0), Err(Error::Incomplete)));
    assert_eq!(store.missing(), [span(2, 5)]);
    let part = peer.first_in(span(2, 5)).unwrap().unwrap();
    store.settle(part.span(), Some(&part)).unwrap();
    assert!(matches!(everything().run(&store, 0), Err(Error::Incomplete)));
    assert!(!store.is_gone(span(3, 5)));
    store.settle(span(3, 5), None).unwrap();
    assert!(store.is_gone(span(3, 5)));
    assert_eq!(entries(&store, 0), (vec![1, 2, 3, 6], Some(6)));
}

#[test]
fn changes_of_entries_that_were_given_up_are_deleted() {
    let (dir, mut store) = store(&[2, 5, 6]);
    store.cut(at(3)).unwrap();
    for store in [reopen(&dir), store] {
        assert_eq!((entries(&store, 0), store.end()), ((vec![1, 2, 3], None), at(3)));
    }
}

#[test]
fn overlapping_spans_leave_only_what_none_covers() {
    let covered = [span(0, 2), span(3, 7), span(4, 5), span(12, 14)];
    assert_eq!(span(1, 9).without(covered), [span(2, 3), span(7, 9)]);
}
