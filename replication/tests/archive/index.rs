//! The archive's indexes find every booking, and spare a start the records that segments have.

use std::collections::BTreeSet;

use holdfast_engine::lookup::Lookup;

use super::*;

fn assert_finds_all(node: &Node) {
    let look_up = |lookup| {
        let mut numbers = BTreeSet::new();
        node.look_up_bookings(lookup, |booking| _ = numbers.insert(booking.id.0)).unwrap();
        numbers
    };
    assert_eq!(look_up(Lookup::address(7)), BTreeSet::from_iter(1..=BOOKINGS));
    assert!(look_up(Lookup::reference(&BookingId(1).reference())).contains(&1));
    assert!(look_up(Lookup::address(8)).is_empty());
}

/// Archives for some more days and takes a snapshot, so that no start replays the archiving.
async fn snapshot_after(dir: &Path, days: u64) {
    let (options, time) = options(dir, 11);
    let node = Node::open(options).await.expect("opened");
    pass(&node, &time, days).await;
    node.snapshots().take().await.expect("written");
    assert_finds_all(&node);
    node.shutdown().await;
}

fn index_rows(dir: &Path) -> Vec<Record> {
    rows(dir).into_iter().filter(is_of_index).collect()
}

fn replace_index(dir: &Path, new: &[Record]) {
    let old = index_rows(dir);
    let db = archive_of(dir);
    old.iter().for_each(|(key, _)| db.delete(key).unwrap());
    new.iter().for_each(|(key, value)| db.put(key, value).unwrap());
    db.flush().unwrap();
}

#[tokio::test]
async fn lookups_find_archived_bookings_whatever_is_left_of_the_index_at_a_start() {
    let temporary = tempfile::tempdir().unwrap();
    half_archived(&temporary).await;
    let dir = temporary.path();
    snapshot_after(dir, 0).await;
    let earlier = index_rows(dir);
    snapshot_after(dir, 3).await;
    let whole = index_rows(dir);
    assert!(earlier.len() < whole.len());
    let restart = async |case: &str| {
        let node = Node::open(options(dir, 14).0).await.expect(case);
        assert_finds_all(&node);
        node.shutdown().await;
        assert_eq!(index_rows(dir), whole, "{case}");
    };
    restart("untouched").await;
    replace_index(dir, &[]);
    restart("written by a build without indexes").await;
    replace_index(dir, &earlier);
    restart("continued by a build without indexes").await;
    std::fs::rename(dir.join("archive"), dir.join("away")).unwrap();
    restart("moved away").await;
}

#[tokio::test]
async fn a_start_skips_a_record_that_a_segment_has_until_a_reader_finds_it_damaged() {
    let temporary = tempfile::tempdir().unwrap();
    let before = half_archived(&temporary).await;
    let dir = temporary.path();
    snapshot_after(dir, 0).await;
    let written = records(dir);
    archive_of(dir).put(&written[0].0, b"nonsense").unwrap();
    for is_read in [false, true] {
        let node = reopen(dir, |_| {}).await.expect("opened");
        if is_read {
            let read = node.archived(BookingId(1)).await;
            assert!(
                matches!(read, Err(ArchiveError::Damaged { id: BookingId(1), .. })),
                "{read:?}"
            );
            assert!(node.look_up_bookings(Lookup::address(7), drop).is_err());
        }
        node.shutdown().await;
        assert_eq!(&*records(dir)[0].1, b"nonsense");
    }
    let node = reopen(dir, |_| {}).await.expect("repaired");
    assert_eq!(all(&node).await, before);
    assert_finds_all(&node);
    node.shutdown().await;
    assert_eq!(records(dir), written);
}
