//! Recovery as a property: after any history and any damage to its files, a log returns exactly
//! what it acknowledged or an error. With the loss accepted, it returns a state that it once had.

use std::fs;

use openraft::RaftLogReader;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::{Config, RngSeed};

use super::super::{guard_path, rocks_dir};
use super::*;

#[derive(Debug, Clone)]
enum Step {
    /// An entry of this many bytes. Some span two blocks of the WAL.
    Append(usize),
    /// A new leader, who replaces the entries after this one.
    Elect(Index),
    Restart {
        clean: bool,
    },
}

#[derive(Debug, Clone)]
enum Harm {
    Flip(u8),
    Zero(usize),
    Cut,
    Extend(Vec<u8>),
    Remove,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        8 => prop_oneof![0..300usize, 0..40_000usize].prop_map(Step::Append),
        1 => any::<Index>().prop_map(Step::Elect),
        1 => any::<bool>().prop_map(|clean| Step::Restart { clean }),
    ]
}

fn harm() -> impl Strategy<Value = Harm> {
    prop_oneof![
        (1..=u8::MAX).prop_map(Harm::Flip),
        (1..4_096usize).prop_map(Harm::Zero),
        Just(Harm::Cut),
        vec(any::<u8>(), 1..64).prop_map(Harm::Extend),
        Just(Harm::Remove),
    ]
}

type Entries = Vec<(LogId, Bytes)>;

/// Writes a log and leaves it as a crash does. Returns its entries after each step, and its term.
async fn write(dir: &Path, steps: &[Step]) -> (Vec<Entries>, u64) {
    let (mut log, mut store) = open(dir).expect("opened");
    let (mut history, mut entries, mut term) = (Vec::new(), Entries::new(), 1);
    store.save_vote(&vote(term)).await.expect("voted");
    for (step, filler) in [Step::Append(1)].iter().chain(steps).zip(1u8..) {
        match step {
            Step::Append(bytes) => {
                let log_id = LogId::new(vote(term).leader_id, entries.len() as u64);
                let bytes = Bytes::from(vec![filler; *bytes]);
                entries.push((log_id, bytes.clone()));
                let payload = EntryPayload::Normal(Payload::from_bytes(bytes));
                append(&mut store, [Entry { log_id, payload }]).await;
            }
            Step::Elect(last) => {
                term += 1;
                entries.truncate(last.index(entries.len()) + 1);
                store.truncate_after(entries.last().map(|last| last.0)).await.expect("truncated");
                store.save_vote(&vote(term)).await.expect("voted");
            }
            Step::Restart { clean } => {
                if *clean {
                    log.close().expect("closed");
                }
                drop((store, log));
                (log, store) = open(dir).expect("opened again");
            }
        }
        history.push(entries.clone());
    }
    (history, term)
}

/// Damages the guard, a WAL file, a table or the manifest.
fn damage(dir: &Path, (file, at, harm): &(Index, Index, Harm)) {
    let files = fs::read_dir(rocks_dir(dir)).expect("a log").map(|it| it.expect("a file").path());
    let mut files: Vec<_> = files.chain([guard_path(dir)]).collect();
    files.retain(|path| {
        let name = path.file_name().expect("a name").to_string_lossy();
        [".guard", ".log", ".sst", "MANIFEST"].iter().any(|part| name.contains(part))
            && path.metadata().is_ok_and(|file| file.len() > 0)
    });
    files.sort();
    let path = file.get(&files);
    let mut bytes = fs::read(path).expect("read");
    let at = at.index(bytes.len());
    match harm {
        Harm::Flip(bits) => bytes[at] ^= bits,
        Harm::Zero(length) => bytes[at..].iter_mut().take(*length).for_each(|byte| *byte = 0),
        Harm::Cut => bytes.truncate(at),
        Harm::Extend(more) => bytes.extend(more),
        Harm::Remove => return fs::remove_file(path).expect("removed"),
    }
    fs::write(path, bytes).expect("written");
}

/// All that a log has, or `None` if it reports an error.
async fn read(dir: &Path, accept_loss: bool) -> Option<(Entries, Option<Vote>)> {
    let (_log, mut store) = open_with(LogOptions { accept_loss, ..options(dir) }).ok()?;
    let entries = store.try_get_log_entries(..).await.ok()?;
    let entries = entries.into_iter().map(|entry| match entry.payload {
        EntryPayload::Normal(payload) => (entry.log_id, Bytes::copy_from_slice(payload.bytes())),
        other => panic!("never written: {other:?}"),
    });
    Some((entries.collect(), store.read_vote().await.ok()?))
}

async fn recover(steps: &[Step], harms: &[(Index, Index, Harm)]) {
    let dir = tempfile::tempdir().expect("a directory");
    let dir = dir.path();
    let (history, term) = write(dir, steps).await;
    harms.iter().for_each(|harm| damage(dir, harm));
    if let Some((entries, voted)) = read(dir, false).await {
        assert!(Some(&entries) == history.last(), "other entries than were acknowledged");
        assert_eq!(voted, Some(vote(term)));
        return;
    }
    assert!(!harms.is_empty(), "an undamaged log is refused");
    if let Some(left) = read(dir, true).await {
        assert!(history.iter().any(|once| once.starts_with(&left.0)), "a log that never existed");
        assert!(read(dir, false).await == Some(left), "what is left is no ordinary log");
    }
}

proptest! {
    #![proptest_config(Config {
        cases: 48,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..Config::default()
    })]

    #[test]
    fn a_damaged_log_returns_what_it_acknowledged_or_an_error(
        steps in vec(step(), 0..24),
        harms in vec((any::<Index>(), any::<Index>(), harm()), 0..3),
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        runtime.expect("a runtime").block_on(recover(&steps, &harms));
    }
}
