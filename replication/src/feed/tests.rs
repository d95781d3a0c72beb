//! The feed on real files: every change is read once, from memory or disk, also after the end of a
//! file was lost.

use std::fs;

use futures_util::FutureExt;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::PartnerId;
use holdfast_engine::{Batch, State, Writer as StateWriter};
use holdfast_snapshot::feed::block::Wanted;
use tempfile::TempDir;

use super::*;
use crate::disk::abort_process;
use crate::fixture::{START_MS, small_hotel};

/// Damages the bytes of a file.
type Damage = dyn Fn(&mut Vec<u8>);

/// A state, its log so far, and the feed of it.
struct House {
    state: StateWriter,
    reader: Reader,
    log: Vec<(u64, Payload, Vec<Event>, Vec<usize>)>,
    /// Before its directory, because it writes until it is dropped.
    feed: Feed,
    dir: TempDir,
}

fn options(dir: &TempDir) -> FeedOptions {
    FeedOptions {
        dir: dir.path().into(),
        group: GroupId(0),
        source: None,
        lost_after: None,
        bytes_max: Some(u64::MAX),
        on_failure: abort_process(),
        readers: BTreeMap::new(),
    }
}

fn open(dir: &TempDir, reader: &Reader) -> Feed {
    Feed::open(options(dir), reader.clone()).expect("opened")
}

impl House {
    fn new() -> Self {
        let (state, reader) = State::new();
        let dir = tempfile::tempdir().expect("a directory");
        let feed = open(&dir, &reader);
        let mut house = Self { state, reader, log: Vec::new(), dir, feed };
        house.apply(small_hotel());
        house
    }

    fn apply(&mut self, commands: Vec<holdfast_engine::Command>) {
        let index = self.log.len() as u64 + 1;
        let batch = Batch { at_ms: LogTimeMs(START_MS), commands };
        let bytes = holdfast_engine::Encoding::newest().write(&batch);
        let (mut outcomes, mut events) = (Vec::new(), Vec::new());
        self.state.apply(index, &batch, &mut outcomes, &mut events);
        assert!(outcomes.iter().all(|outcome| outcome.refusal().is_none()), "{outcomes:?}");
        let payload = Payload::from_bytes(bytes.into());
        let ends = self.state.event_ends().to_vec();
        self.log.push((index, payload.clone(), events.clone(), ends.clone()));
        self.feed.record(index, &payload, &mut events, &ends).expect("recorded");
        assert!(events.is_empty());
    }

    /// Adds so many partners, twenty to an entry, each with a name of 1,000 bytes: some sixty fill
    /// a block.
    fn add_partners(&mut self, from: u128, count: u128) {
        let add = |number| {
            let add = holdfast_engine::command::AddPartner {
                id: PartnerId(number),
                name: "n".repeat(1_000),
            };
            holdfast_engine::Command::plain(holdfast_engine::Verb::AddPartner(add))
        };
        let numbers: Vec<u128> = (from..from + count).collect();
        for some in numbers.chunks(20) {
            self.apply(some.iter().copied().map(add).collect());
        }
    }

    /// Opens the feed again and replays the whole log into it.
    fn reopen(&mut self) {
        self.feed.close();
        self.feed = open(&self.dir, &self.reader);
        for (index, payload, events, ends) in &self.log {
            self.feed.record(*index, payload, &mut events.clone(), ends).expect("recorded");
        }
        self.feed.sync().expect("written");
    }

    fn read(&self, after: Position) -> Vec<(Position, Vec<u8>)> {
        let (mut after, mut read) = (after, Vec::new());
        loop {
            let batch = self.feed.shared.read(Some(after), &Wanted::default()).expect("readable");
            let changes = batch.iter().map(|change| change.expect("whole"));
            read.extend(changes.map(|change| (change.position, change.bytes.to_vec())));
            after = batch.next_after;
            if batch.is_newest {
                return read;
            }
        }
    }

    /// The bytes of all files, in order.
    fn files(&self) -> Vec<u8> {
        let dir = fs::read_dir(self.dir.path().join("feed/0")).expect("there");
        let mut paths: Vec<_> = dir.map(|entry| entry.expect("readable").path()).collect();
        paths.sort();
        paths.iter().flat_map(|path| fs::read(path).expect("readable")).collect()
    }
}

#[test]
fn every_change_is_read_once_from_any_position_in_memory_or_on_disk() {
    let mut house = House::new();
    house.feed.sync().expect("written");
    let of_the_hotel = house.read(Position::START).len();
    assert!(of_the_hotel >= 4, "a partner, a hotel, a room type, its rooms");
    house.add_partners(10, 2_600);
    house.feed.sync().expect("written");
    let all = house.read(Position::START);
    assert_eq!(all.len(), 2_600 + of_the_hotel);
    assert!(all.is_sorted_by(|one, two| one.0 < two.0));
    let on_disk =
        house.feed.shared.index.lock().blocks().iter().filter(|it| it.recent.is_none()).count();
    assert!(on_disk > 5, "{on_disk} blocks are read from disk");
    for skipped in [1, 59, 60, 61, 62, 63, 1_000, all.len() - 1, all.len()] {
        assert_eq!(house.read(all[skipped - 1].0), all[skipped..], "behind {skipped}");
    }
    let newest = house.feed.before_newest(7);
    assert_eq!(house.read(newest), all[all.len() - 7..]);
    assert_eq!(house.feed.status().changes, all.len() as u64);
}

#[test]
fn a_reader_of_one_partner_skips_the_blocks_of_others() {
    let mut house = House::new();
    house.add_partners(10, 400);
    house.feed.sync().expect("written");
    let wanted = Wanted { partner: Some(PartnerId(300)), ..Wanted::default() };
    let (mut after, mut found, mut batches) = (None, 0, 0);
    loop {
        let batch = house.feed.shared.read(after, &wanted).expect("readable");
        assert!(batch.iter().all(|change| change.expect("whole").partner == wanted.partner));
        (found, batches) = (found + batch.iter().count(), batches + 1);
        after = Some(batch.next_after);
        if batch.is_newest {
            break;
        }
    }
    assert_eq!(found, 1);
    assert!(batches <= 3, "{batches} of 7 blocks were read");
}

#[test]
fn a_damaged_end_of_a_file_is_restored_with_the_same_bytes() {
    let mut house = House::new();
    house.add_partners(10, 500);
    house.feed.sync().expect("written");
    let (all, files) = (house.read(Position::START), house.files());
    let path = |house: &House| open::path_of(&house.dir.path().join("feed/0"), 0);
    let damages: [&Damage; 5] = [
        &|_| {},
        &|bytes| bytes.truncate(bytes.len() - 100),
        &|bytes| bytes.truncate(70_000),
        &|bytes| bytes.clear(),
        // Its length reached the disk, some of its bytes did not.
        &|bytes| bytes.iter_mut().skip(200_000).take(4_096).for_each(|byte| *byte = 0),
    ];
    for (at, damage) in damages.iter().enumerate() {
        house.feed.close();
        let mut bytes = fs::read(path(&house)).expect("there");
        damage(&mut bytes);
        fs::write(path(&house), bytes).expect("written");
        house.reopen();
        assert_eq!(house.read(Position::START), all, "damage {at}");
        assert!(house.files() == files, "damage {at}: other bytes");
        let one = house.dir.path().join("feed/0");
        // The next damage needs all blocks in one file again.
        if fs::read_dir(&one).expect("there").count() > 1 {
            house.feed.close();
            fs::remove_dir_all(&one).expect("removed");
            house.reopen();
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_subscription_returns_past_changes_and_then_future_ones() {
    let mut house = House::new();
    house.add_partners(10, 100);
    house.feed.sync().expect("written");
    let all = house.read(Position::START);
    let mut coming = house.feed.follow(Some(all[30].0), Wanted::default());
    let mut read = Vec::new();
    while read.len() < all.len() - 31 {
        let batch = coming.next().await.expect("there");
        read.extend(batch.iter().map(|change| change.expect("whole").position));
    }
    assert!(
        coming.next().now_or_never().is_none(),
        "nothing yet; dropping the future loses nothing"
    );
    house.add_partners(900, 1);
    let batch = coming.next().await.expect("comes");
    read.extend(batch.iter().map(|change| change.expect("whole").position));
    let expected: Vec<_> =
        house.read(all[30].0).into_iter().map(|(position, _)| position).collect();
    assert_eq!(read, expected);
}

#[test]
fn a_damaged_block_is_reported_and_the_others_can_be_read() {
    let mut house = House::new();
    house.add_partners(10, 2_600);
    house.feed.sync().expect("written");
    let path = open::path_of(&house.dir.path().join("feed/0"), 0);
    let mut bytes = fs::read(&path).expect("there");
    bytes[1_000] ^= 1;
    fs::write(&path, bytes).expect("written");
    let read = house.feed.shared.read(None, &Wanted::default());
    assert_eq!(read.err(), Some(FeedError::Damaged { after: Position::START }));
    let second = house.feed.shared.index.lock().blocks()[1].head.after;
    let read = house.feed.shared.read(Some(second), &Wanted::default()).expect("whole");
    assert!(read.iter().next().is_some());
}

#[test]
fn one_partners_flood_deletes_only_its_own_changes_until_the_others_are_old() {
    const FLOOD: u128 = 1;
    const OTHER: u128 = 2;
    let mut house = House::new();
    house.add_partners(10, 1);
    house.feed.sync().expect("written");
    let (_, bytes) = house.read(Position::START).pop().expect("a change");
    let model = holdfast_snapshot::feed::frames(&bytes).next().expect("one").expect("whole");
    let model = model.change().expect("known");
    let dir = tempfile::tempdir().expect("a directory");
    let position = |index| Position { index, ordinal: 0 };
    let put = |recorder: &mut writer::Recorder, index: u64, at_ms| {
        let partner = Some(PartnerId(if index.is_multiple_of(100) { OTHER } else { FLOOD }));
        let mut bytes = Vec::new();
        Change { position: position(index), partner, at_ms, ..model.clone() }.write(&mut bytes);
        recorder.put(&bytes);
    };
    let read = |recorder: &writer::Recorder, partner: Option<u128>, mut after| {
        let wanted = Wanted { partner: partner.map(PartnerId), hotel: None };
        let mut found = Vec::new();
        loop {
            let batch = recorder.shared().read(after, &wanted)?;
            found.extend(batch.iter().map(|change| change.expect("whole").position.index));
            after = Some(batch.next_after);
            if batch.is_newest {
                return Ok(found);
            }
        }
    };
    let options = FeedOptions { bytes_max: Some(20 << 20), ..options(&dir) };
    let mut recorder = open::open(options, house.reader.clone()).expect("opened");
    (1..=40_000).for_each(|index| put(&mut recorder, index, model.at_ms));
    let oldest = recorder.shared().index.lock().begin();
    assert!(oldest.index > 25_000, "two files are deleted: {oldest}");
    let all = Vec::from_iter((100..=40_000).step_by(100));
    let reopen = |recorder: &writer::Recorder| {
        let shared = recorder.shared();
        *shared.spared.lock() =
            spared::Spared::open(&shared.dir, oldest..=position(40_000)).expect("opened");
    };
    for _ in 0..2 {
        assert_eq!(read(&recorder, Some(OTHER), None).as_ref(), Ok(&all));
        assert_eq!(read(&recorder, Some(OTHER), Some(position(300))), Ok(all[3..].to_vec()));
        for partner in [Some(FLOOD), None] {
            assert_eq!(
                read(&recorder, partner, Some(position(300))),
                Err(FeedError::Gone { oldest })
            );
        }
        reopen(&recorder);
    }

    // A file that was cut short is a gap, which the reader is told of.
    let first = fs::File::options().write(true).open(spared::path_of(&recorder.shared().dir, 0));
    first.expect("there").set_len(70_000).expect("cut");
    reopen(&recorder);
    let cut = read(&recorder, Some(OTHER), Some(position(300)));
    assert!(matches!(cut, Err(FeedError::Gone { oldest: own }) if own < oldest), "{cut:?}");

    let later = model.at_ms + (crate::limits::FEED_KEPT_MS + 1);
    (40_001..40_200).for_each(|index| put(&mut recorder, index, later));
    assert_eq!(fs::read_dir(dir.path().join("feed/0.spared")).expect("there").count(), 0);
}
