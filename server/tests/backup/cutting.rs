//! Purges the log behind snapshots while the backup is written and bookings move to the archive.
//! The backup must have every purged entry, and a restored node every booking.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use holdfast_engine::digest::Digest;
use holdfast_replication::backup::SegmentError;
use holdfast_replication::{DrivenTime, Node, Options};
use holdfast_server::backup::archiver::Source;
use holdfast_server::backup::keeper::{BackupStatus, Keeper};
use holdfast_server::backup::place::Store;
use holdfast_server::backup::plan::At;
use holdfast_server::backup::restore::{Made, NewNode, RestoreRequest, restore};
use holdfast_server::backup::survey::Survey;
use holdfast_server::backup::verify::verify;
use holdfast_server::config::Backup;
use holdfast_server::data_dir::SharedKeys;
use holdfast_snapshot::backup::{Hash, Start};
use tempfile::TempDir;
use tokio::sync::watch;

use crate::backup::house::{book, bytes, find, open_hotel, options, pass};
use crate::backup::making::{self, CLUSTER};

/// Days that the test simulates, with one booking each.
const DAYS: u128 = 24;
/// Days between two snapshots that the node takes itself.
const SNAPSHOT_DAYS: u128 = 3;

/// The node's state at one index, to compare with a restored node.
struct Point {
    index: u64,
    digest: Digest,
    log_time_ms: u64,
    /// The day on the test's clock.
    day: u64,
    /// Each booking in the order of its number: its bytes, and whether it is archived.
    bookings: Vec<(Vec<u8>, bool)>,
}

impl Point {
    async fn of(node: &Node, day: u128) -> Self {
        let (index, digest) = node.verification().digest().await.unwrap();
        let log_time_ms = node.reader().log_time_ms().0;
        let day = u64::try_from(day).unwrap();
        Self { index, digest, log_time_ms, day, bookings: bookings(node, u128::from(day)).await }
    }
}

async fn bookings(node: &Node, until: u128) -> Vec<(Vec<u8>, bool)> {
    let mut bookings = Vec::new();
    for number in 1..=until {
        let (_, has_left) = find(node, number).await.expect("a booking is always readable");
        bookings.push((bytes(node, number).await.expect("a booking is always readable"), has_left));
    }
    bookings
}

fn place(dir: &TempDir) -> Store {
    Store::open(dir.path().join("backup").to_str().unwrap(), true).unwrap()
}

/// Takes a snapshot on the node, in addition to those of the backup.
async fn snapshot(node: &Node) -> u64 {
    node.snapshots().take().await.unwrap().index
}

/// Index of the first entry in the node's log.
fn begins(node: &Node) -> u64 {
    let start = Start { cluster: CLUSTER, group: 0, first: 0, from_ms: 0, previous: Hash::NONE };
    match node.backup_log().segment(start) {
        Err(SegmentError::Gone { begins, .. }) => begins,
        Ok(_) => 0,
        Err(error) => panic!("{error}"),
    }
}

async fn open(dir: &Path, day: u64) -> (Node, Arc<DrivenTime>) {
    let (opened, time) = options(dir, day);
    (Node::open(Options { log_kept: 0, ..opened }).await.unwrap(), time)
}

async fn restored(dir: &TempDir, at: At, point: &Point) -> Made {
    let data_dir: PathBuf = dir.path().join("restored");
    let nodes = vec![NewNode { data_dir: data_dir.clone(), cluster: None }];
    let asked = RestoreRequest {
        from: place(dir),
        at,
        nodes,
        keys: SharedKeys::read(&dir.path().join("keys")).unwrap(),
        erasures: Default::default(),
    };
    let made = restore(&asked, |_| {}).await.unwrap();
    let (node, _) = open(&data_dir.join("log"), point.day).await;
    let (_, digest) = node.verification().digest().await.unwrap();
    assert_eq!(digest, point.digest, "{at}");
    assert_eq!(bookings(&node, u128::from(point.day)).await, point.bookings, "{at}");
    node.shutdown().await;
    std::fs::remove_dir_all(&data_dir).unwrap();
    made
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: takes long"]
async fn purged_entries_are_in_the_backup_and_a_restore_has_every_booking() {
    let dir = tempfile::tempdir().unwrap();
    making::write_keys(dir.path());
    let (node, time) = open(&dir.path().join("node"), 0).await;
    open_hotel(&node).await;
    let source = Source {
        place: place(&dir),
        node: node.clone(),
        audit: None,
        files: Vec::new(),
        cluster: CLUSTER,
        keys: making::keys(),
    };
    let settings = Backup {
        to: String::new(),
        every: Duration::from_millis(5),
        snapshot_every: Duration::from_millis(50),
        keep: Duration::from_secs(3_600),
    };
    let told = Arc::new(BackupStatus::default());
    let (stop, stopping) = watch::channel(false);
    let keeping = tokio::spawn(Keeper::new(source, settings, told.clone()).run(stopping));

    let (mut points, mut own) = (Vec::new(), Vec::new());
    for day in 1..=DAYS {
        book(&node, day, u16::try_from(day).unwrap() + 1).await;
        pass(&node, &time, 1).await;
        points.push(Point::of(&node, day).await);
        time.advance(Duration::from_secs(1));
        if day.is_multiple_of(SNAPSHOT_DAYS) {
            own.push(snapshot(&node).await);
        }
    }
    stop.send(true).unwrap();
    keeping.await.unwrap();
    let report = told.report();
    assert_eq!((report.holes, report.failing), (0, None));
    let begins = begins(&node);
    assert!(begins > points[3].index, "purged too little: the log begins with {begins}");
    node.shutdown().await;

    let survey = Survey::read(&place(&dir)).await.unwrap();
    assert_eq!((survey.wrong.len(), survey.spans().len()), (0, 1), "{:?}", survey.wrong);
    let last_snapshot = survey.snapshots.last().unwrap().index;
    let archived = points.last().unwrap().bookings.iter().filter(|booking| booking.1).count();
    assert!(archived > 10, "{archived} are archived");
    let first = survey.snapshots.first().unwrap().index;
    let inside = points.iter().filter(|point| point.index >= first).collect::<Vec<_>>();
    assert!(
        inside.iter().any(|point| point.index < last_snapshot),
        "no point lies before the last snapshot"
    );
    assert!(inside.iter().any(|point| point.index < begins), "no point was purged from the log");
    for point in inside.iter().step_by(3).chain(inside.last()) {
        let made = restored(&dir, At::Index(point.index), point).await;
        assert_eq!(made.index, point.index);
        let made = restored(&dir, At::TimeMs(point.log_time_ms), point).await;
        assert_eq!((made.index, made.log_time_ms), (point.index, point.log_time_ms));
    }
    a_damaged_segment_is_named_and_a_nodes_copy_replaces_it(&dir).await;
}

async fn a_damaged_segment_is_named_and_a_nodes_copy_replaces_it(dir: &TempDir) {
    let wrong = async || {
        let scratch = tempfile::tempdir().unwrap();
        verify(&place(dir), scratch.path(), |_| {}).await.unwrap().wrong.join("; ")
    };
    let files = std::fs::read_dir(dir.path().join("backup/archive")).unwrap();
    let first = files.map(|file| file.unwrap().path()).min().expect("segments were uploaded");
    let name = first.file_name().unwrap().to_str().unwrap();
    making::damage(&first);
    assert!(wrong().await.contains(name));
    std::fs::copy(dir.path().join("node/snapshots/0").join(name), &first).unwrap();
    assert_eq!(wrong().await, "");
}
