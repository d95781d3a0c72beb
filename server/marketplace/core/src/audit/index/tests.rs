//! The index against crashes, damage, gaps and its bounds.

use holdfast_engine::Night;
use holdfast_engine::ids::RoomTypeId;
use holdfast_snapshot::feed::record::{Retired, Values, Written};
use holdfast_snapshot::feed::{By, Change, What};
use tempfile::TempDir;

use super::*;

const NOW: LogTimeMs = LogTimeMs(1_000);

struct Trail {
    dir: TempDir,
    store: Store,
    index: Index,
}

impl Trail {
    fn new() -> Self {
        let dir = TempDir::new().unwrap();
        let store = Store::open(dir.path(), u64::MAX).unwrap();
        Self { index: Index::open(dir.path(), false).unwrap(), store, dir }
    }

    /// `at` is both the entry and its time.
    fn record(&self, at: u64, hotel: Option<HotelId>, what: What) {
        let position = Position { index: at, ordinal: 0 };
        let mut bytes = Vec::new();
        Change { position, at_ms: LogTimeMs(at), by: By::SYSTEM, hotel, partner: None, what }
            .write(&mut bytes);
        let raw = frames(&bytes).next().unwrap().unwrap();
        self.store.append(at, |open| Ok(open.put(&raw)?)).unwrap();
        self.index.follow(&self.store, NOW, |_| u64::MAX).unwrap();
    }

    fn edit(&self, at: u64, hotel: u128) {
        let written = Written {
            room_type: RoomTypeId(1),
            rate_plan: None,
            from: Night(1),
            to: Night(1),
            values: Values::default(),
        };
        self.record(at, Some(HotelId(hotel)), What::InventoryChanged(written));
    }

    fn read(&self, hotel: u128) -> Result<(u64, Vec<u64>), Error> {
        self.index.follow(&self.store, NOW, |_| u64::MAX)?;
        let mut changes =
            self.index.changes(HotelId(hotel), Topic::Calendar, LogTimeMs(0), self.store.end())?;
        let times =
            std::iter::from_fn(|| changes.next_older().unwrap()).map(|it| it.at_ms.0).collect();
        Ok((changes.complete_since.0, times))
    }
}

#[test]
fn a_crash_before_the_manifest_neither_loses_nor_repeats_a_change() {
    let mut trail = Trail::new();
    trail.edit(1, 7);
    trail.index.write(NOW, |_| u64::MAX).unwrap();
    let manifest = fs::read(trail.index.dir.join(MANIFEST)).unwrap();
    trail.edit(2, 7);
    trail.edit(3, 8);
    trail.index.write(NOW, |_| u64::MAX).unwrap();
    fs::write(trail.index.dir.join(MANIFEST), manifest).unwrap();
    trail.index = Index::open(trail.dir.path(), false).unwrap();
    trail.edit(4, 7);
    trail.index.write(NOW, |_| u64::MAX).unwrap();
    assert_eq!(trail.read(7).unwrap(), (0, vec![4, 2, 1]));
}

#[test]
fn the_scrub_finds_every_flipped_or_missing_byte_and_the_index_is_built_again() {
    let trail = Trail::new();
    trail.edit(1, 7);
    trail.index.write(NOW, |_| u64::MAX).unwrap();
    let path = trail.index.path((HotelId(7), Topic::Calendar));
    let whole = fs::read(&path).unwrap();
    for at in 0..whole.len() {
        let mut flipped = whole.clone();
        flipped[at] ^= 1;
        for damaged in [&flipped[..], &whole[..at]] {
            assert_eq!(trail.index.scrub(&trail.index.files()), None);
            fs::write(&path, damaged).unwrap();
            assert!(trail.index.scrub(&trail.index.files()).is_some());
            assert_eq!(trail.read(7).unwrap(), (0, vec![1]));
            trail.index.write(NOW, |_| u64::MAX).unwrap();
        }
    }
}

#[test]
fn a_busy_hotel_shortens_only_its_own_history() {
    let trail = Trail::new();
    trail.edit(1, 8);
    for at in 2..100 {
        trail.edit(at, 7);
        trail.index.write(NOW, |_| 1_000).unwrap();
    }
    let (since, times) = trail.read(7).unwrap();
    assert!((50..99).contains(&since) && times == Vec::from_iter((since + 1..100).rev()));
    assert!(fs::read(trail.index.path((HotelId(7), Topic::Calendar))).unwrap().len() <= 1_000);
    assert_eq!(trail.read(8).unwrap(), (0, vec![1]));
}

#[test]
fn history_begins_after_an_upgrade_or_a_lost_span_and_waits_for_a_missing_one() {
    let trail = Trail::new();
    trail.record(2, None, What::HistoryBegun(Retired { first: Night(1) }));
    assert_eq!(trail.read(7).unwrap().0, 2);
    trail.store.skip_to(Position::after_entry(5)).unwrap();
    trail.edit(9, 7);
    assert!(matches!(trail.read(7), Err(Error::Incomplete)));
    trail.store.settle(trail.store.missing()[0], None).unwrap();
    assert_eq!(trail.read(7).unwrap(), (9, vec![9]));
}
