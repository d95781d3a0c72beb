//! The archive keeps records of the registry beside the bookings.

use std::ops::RangeInclusive;
use std::sync::Arc;

use holdfast_engine::Verb;
use holdfast_engine::archive::{Item, OldRecord};
use holdfast_engine::command::{Along, Transact};
use holdfast_engine::registry::{Key, Value};
use holdfast_replication::verify_snapshot_file;

use super::house::{SEGMENT_BYTES, run};
use super::*;

/// Writes a record and archives it. Returns its id in the archive.
async fn archive_record(node: &Node, table: u8, id: u128, bytes: &[u8]) -> BookingId {
    let key = Key { table, id };
    let writes = vec![(key, Some(Value { bytes: bytes.to_vec(), expires_ms: None }))];
    run(node, Verb::Transact(Box::new(Transact { writes, ..Transact::default() }))).await;
    let record = node.reader().registry().get(key).expect("written");
    let along = Some(Along::Archive(vec![key]));
    run(node, Verb::Transact(Box::new(Transact { along, ..Transact::default() }))).await;
    Item::Record(Arc::new(OldRecord { key, record })).id()
}

/// The records of table 1, each with its first byte.
fn found(node: &Node, ids: &RangeInclusive<u128>) -> Vec<(u128, u8)> {
    let records = node.old_records(1, ids).expect("readable");
    records.into_iter().map(|(id, record)| (id, record.value.bytes[0])).collect()
}

#[tokio::test]
async fn the_newest_version_of_a_record_is_found_after_a_restart_and_the_loss_of_the_archive() {
    let temporary = tempfile::tempdir().unwrap();
    half_archived(&temporary).await;
    let dir = temporary.path();
    let node = reopen(dir, |_| {}).await.expect("opened");
    for (table, id) in [(1, 5), (1, 6), (1, 7), (2, 8)] {
        archive_record(&node, table, id, &[1]).await;
    }
    // The second versions are in a segment, in the snapshot itself, and only in the log.
    let item = archive_record(&node, 1, 5, &[2; SEGMENT_BYTES]).await;
    archive_record(&node, 1, 6, &[3]).await;
    let taken = node.snapshots().take().await.expect("written");
    let file = verify_snapshot_file(&node.snapshots().path_of(taken.index)).expect("whole");
    assert_eq!(file.head.segments.last().map(|segment| segment.last.1), Some(item));
    assert_eq!(file.archived, 6, "only bookings count");
    archive_record(&node, 1, 7, &[4]).await;

    let check_and_stop = async |node: Node, case: &str| {
        assert_eq!(found(&node, &(0..=u128::MAX)), [(5, 2), (6, 3), (7, 4)], "{case}");
        assert_eq!(found(&node, &(6..=6)), [(6, 3)], "{case}");
        assert_eq!(node.archived(item).await, Ok(None), "{case}");
        let mut bookings = 0;
        node.for_each_archived(|_| bookings += 1).expect(case);
        assert_eq!(bookings, 6, "{case}");
        let verified = node.verification().run(Scope { from: 0, full: true }, &mut |_| true);
        assert_eq!(verified.expect(case).findings, [], "{case}");
        node.shutdown().await;
    };
    check_and_stop(node, "running").await;
    check_and_stop(reopen(dir, |_| {}).await.expect("opened"), "restarted").await;
    std::fs::rename(dir.join("archive"), dir.join("away")).unwrap();
    check_and_stop(reopen(dir, |_| {}).await.expect("restored"), "moved away").await;
}
