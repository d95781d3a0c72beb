//! Verifies a whole backup: every object, every entry, and the resulting states.
//!
//! **Invariant**: only what was read counts as good. A snapshot must equal the state that replaying
//! the log up to it gives.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::{Context, ensure};
use holdfast_blobs::Store;
use holdfast_engine::digest::Digest;
use holdfast_replication::GroupId;
use holdfast_replication::backup::{Replay, StoredEntry};
use holdfast_snapshot::backup::{Manifest, Segment};
use holdfast_snapshot::{MACHINE, Shelf};

use super::survey::Survey;

/// The result of a verification.
#[derive(Debug)]
pub struct Verified {
    pub survey: Survey,
    pub snapshots: u64,
    /// Entries that were replayed.
    pub entries: u64,
    /// Intact files of photos and imports.
    pub files: u64,
    /// The last entry, and the digest of the state after it.
    pub last: Option<(u64, Digest)>,
    /// All problems, as text.
    pub wrong: Vec<String>,
}

/// Reads the whole backup; `scratch` is a directory with space for a snapshot and the archive. Keeps
/// two states in memory.
pub async fn verify(
    place: &Store,
    scratch: &Path,
    tell: impl Fn(&str),
) -> anyhow::Result<Verified> {
    let survey = Survey::read(place).await?;
    let mut wrong = survey.wrong.clone();
    // The survey names gaps between segments only.
    if survey.segments.is_empty() && survey.spans().len() > 1 {
        wrong.push(format!("the log is missing; {}", survey.can_be_restored()));
    }
    let snapshots_at = survey.snapshots.iter().map(|snapshot| snapshot.index).collect();
    let mut state =
        Replaying { group: GroupId(survey.group), snapshots_at, ..Replaying::default() };
    let mut snapshots = 0;
    let mut next_segment = 0;
    for (at, manifest) in survey.snapshots.iter().enumerate() {
        tell(&format!("reading the snapshot at entry {}", manifest.index));
        match fetch(place, scratch, manifest).await {
            Ok(replay) => {
                snapshots += 1;
                if state.begins_with(manifest.index) {
                    state.replay = Some(replay);
                    let follows = |(first, _): &(u64, String)| *first <= manifest.index + 1;
                    next_segment = survey.segments.iter().rposition(follows).unwrap_or(0);
                } else {
                    wrong.extend(state.differs(&replay, manifest));
                }
            }
            Err(error) => wrong.push(format!("{} cannot be used: {error:#}", manifest.name)),
        }
        let until = survey.snapshots.get(at + 1).map_or(u64::MAX, |next| next.index);
        while let Some((first, name)) = survey.segments.get(next_segment)
            && *first <= until
        {
            next_segment += 1;
            tell(&format!("replaying the log from entry {first} on"));
            if let Err(error) = state.segment(place, name).await {
                wrong.push(format!("{name} cannot be used: {error:#}"));
                // Replay restarts at the next snapshot.
                state.replay = None;
            }
        }
    }
    tell("reading the audit trail");
    wrong.extend(crate::audit::verify(place).await?);
    wrong.extend(crate::erasures::read(&[place]).await?.1);
    tell("reading photos and the files of imports");
    let oldest = survey.snapshots.first().map_or(0, |snapshot| snapshot.index);
    let (files, of_files) = Box::pin(crate::files::verify(place, oldest)).await?;
    wrong.extend(of_files);
    let last = state.replay.and_then(|replay| replay.last().map(|last| (last, replay.digest())));
    Ok(Verified { survey, snapshots, entries: state.entries, files, last, wrong })
}

async fn fetch(place: &Store, scratch: &Path, manifest: &Manifest) -> anyhow::Result<Replay> {
    let dir = scratch.join("snapshots");
    let path = crate::snapshot::fetch(place, manifest, &dir).await?.path;
    let replay = tokio::task::block_in_place(|| Replay::begin(&path))?;
    MACHINE.remove(&path)?;
    // Otherwise the cold records of all snapshots would have to fit into `scratch`.
    Shelf::at(&dir).remove_forgotten(&replay.generations())?;
    ensure!(replay.last() == Some(manifest.index), "it belongs to another entry");
    Ok(replay)
}

#[derive(Default)]
struct Replaying {
    group: GroupId,
    replay: Option<Replay>,
    entries: u64,
    /// Indexes of snapshots, and the digest of the replayed state there.
    snapshots_at: BTreeSet<u64>,
    digests: BTreeMap<u64, Digest>,
}

impl Replaying {
    /// Whether replay starts with this snapshot, because nothing was replayed up to it.
    fn begins_with(&self, index: u64) -> bool {
        self.replay.as_ref().is_none_or(|replay| replay.last() < Some(index))
    }

    /// Compares a snapshot's state with the replayed one; returns the difference as text.
    fn differs(&self, snapshot: &Replay, manifest: &Manifest) -> Option<String> {
        let name = &manifest.name;
        let index = manifest.index;
        let makes = self.digests.get(&index)?;
        (*makes != snapshot.digest())
            .then(|| format!("{name}: its state differs from the replayed log's at {index}"))
    }

    async fn segment(&mut self, place: &Store, name: &str) -> anyhow::Result<()> {
        let bytes = place.get(name).await?;
        let segment = Segment::read(&bytes)?;
        let Some(replay) = &mut self.replay else { return Ok(()) };
        let known = replay.last();
        for (index, value) in segment.entries().filter(|(index, _)| Some(*index) > known) {
            let entry = StoredEntry::read(self.group, index, value)
                .with_context(|| format!("entry {index} is damaged"))?;
            tokio::task::block_in_place(|| replay.apply(&entry))?;
            self.entries += 1;
            if self.snapshots_at.contains(&index) {
                self.digests.insert(index, replay.digest());
            }
        }
        Ok(())
    }
}
