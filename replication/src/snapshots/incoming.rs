//! Receives a snapshot into a partial file, which survives a lost connection and a restart. It is
//! not used before the whole file was checked.
//!
//! The next start installs it.
//!
//! **Invariant**: a file is staged for installation only once it is completely on disk, its
//! checksums match, and it has this cluster and group and the entry that was offered.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_snapshot::{Output, check_start, limits};
use tokio::sync::OwnedMutexGuard;

use super::{Snapshots, head};
use crate::bug::Bug;
use crate::raft_types::LogId;
use crate::runtime::{FILES, watch};

/// Smaller in the simulation, where a snapshot has about 100 kB, so that it is also synced
/// several times.
const SYNC_BYTES: usize = if cfg!(holdfast_sim) { 16_384 } else { limits::SYNC_BYTES };
/// Extension of a partial file.
const PART: &str = "part";
/// Extension of a complete file that is not installed yet.
pub(crate) const STAGED: &str = "staged";

/// What a leader offers to send.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Offer {
    /// The last entry in it.
    pub last: LogId,
    /// Size of the file.
    pub bytes: u64,
    /// Checksum of the file without its end.
    pub checksum: u128,
}

/// A partial file. There is only one that is written.
pub(crate) struct Part {
    offer: Offer,
    file: Output,
    path: PathBuf,
    have: u64,
    unsynced: usize,
    // Held while anything is written, even after the connection has ended.
    _held: OwnedMutexGuard<()>,
}

/// The right of one sender to send, until a later one comes.
pub(crate) struct Turn {
    nth: u64,
    senders: watch::Receiver<u64>,
    held: OwnedMutexGuard<()>,
}

/// Reports that a later sender has come.
pub(crate) struct Later {
    nth: u64,
    senders: watch::Receiver<u64>,
}

impl Later {
    /// Resolves when a later sender has come.
    pub async fn came(&mut self) {
        let nth = self.nth;
        // An error means that this node is stopping.
        let _ = self.senders.wait_for(|latest| *latest != nth).await;
    }
}

impl Snapshots {
    /// Tells the previous sender's call to end and waits for that. A sender that lost its power
    /// does not close its connection, and must not block the next leader for ever.
    pub async fn turn(&self) -> Turn {
        let mut nth = 0;
        self.senders.send_modify(|senders| {
            *senders += 1;
            nth = *senders;
        });
        let senders = self.senders.subscribe();
        let held = self.receiving.clone().lock_owned().await;
        Turn { nth, senders, held }
    }

    /// Starts to receive a snapshot, or resumes an interrupted transfer. `None` if another one
    /// waits to be installed, because then this one would be useless. Blocks.
    pub fn receive(&self, offer: Offer, turn: Turn) -> io::Result<Option<(Part, Later)>> {
        let Turn { nth, senders, held } = turn;
        if !self.staged()?.is_empty() {
            return Ok(None);
        }
        let Offer { last, bytes, checksum } = offer;
        let path = self.dir.join(format!("{:020}-{bytes}-{checksum:032x}.{PART}", last.index));
        for other in with_ending(&self.dir, PART)?.into_iter().filter(|other| *other != path) {
            FILES.remove(&other)?;
        }
        let (mut file, mut have) = FILES.extend(&path)?;
        if have > bytes {
            (file, have) = (FILES.create(&path)?, 0);
        }
        let part = Part { offer, file, path, have, unsynced: 0, _held: held };
        Ok(Some((part, Later { nth, senders })))
    }

    /// The path of a complete file that is not installed yet.
    fn staged_path(&self, index: u64) -> PathBuf {
        self.dir.join(format!("{index:020}.{STAGED}"))
    }

    /// Removes partial files of snapshots that a log with this last entry does not need.
    pub(super) fn drop_parts(&self, last: u64) -> io::Result<()> {
        for path in with_ending(&self.dir, PART)? {
            let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
            let index = name.split('-').next().and_then(|digits| digits.parse::<u64>().ok());
            if index.is_none_or(|index| index <= last) {
                FILES.remove(&path)?;
            }
        }
        Ok(())
    }

    /// The complete files that are not installed yet, the newest last.
    pub(super) fn staged(&self) -> io::Result<Vec<PathBuf>> {
        let mut staged = with_ending(&self.dir, STAGED)?;
        staged.sort_unstable();
        Ok(staged)
    }
}

impl Part {
    /// Bytes received so far.
    pub fn have(&self) -> u64 {
        self.have
    }

    pub fn is_whole(&self) -> bool {
        self.have == self.offer.bytes
    }

    /// Appends the next chunk. Blocks.
    pub fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        let more = u64::try_from(bytes.len()).unwrap_or(u64::MAX);
        if more > self.offer.bytes.saturating_sub(self.have) {
            return Err(io::Error::new(io::ErrorKind::InvalidData, "more came than was offered"));
        }
        if self.have == 0 {
            // The first chunk has the format version, so a file of a later build is refused early.
            check_start(bytes).map_err(|why| io::Error::new(io::ErrorKind::Unsupported, why))?;
        }
        self.file.write_all(bytes)?;
        self.have = self.have.saturating_add(more);
        self.unsynced = self.unsynced.saturating_add(bytes.len());
        if self.unsynced >= SYNC_BYTES {
            self.file.sync()?;
            self.unsynced = 0;
        }
        Ok(())
    }

    /// Checks the whole file and stages it for the next start. A damaged file is removed and must
    /// be sent again. Blocks while the file is read.
    pub fn stage(mut self, snapshots: &Arc<Snapshots>) -> Result<u64, String> {
        let text = |error: io::Error| error.to_string();
        if !Bug::CutBeforeTheSnapshotIsDurable.is_back() {
            self.file.sync().map_err(text)?;
        }
        if let Err(why) = self.check(snapshots) {
            FILES.remove(&self.path).map_err(text)?;
            return Err(why);
        }
        let index = self.offer.last.index;
        FILES.rename_synced(&self.path, &snapshots.staged_path(index)).map_err(text)?;
        Ok(index)
    }

    fn check(&self, snapshots: &Snapshots) -> Result<(), String> {
        let (meta, summary) = FILES.verify(&self.path).map_err(|error| error.to_string())?;
        if (meta.cluster, meta.group) != (snapshots.cluster, snapshots.group.0) {
            return Err("the snapshot is of another cluster or group".to_owned());
        }
        let (last, _) = head::place(&meta).map_err(|damage| damage.to_string())?;
        if last != self.offer.last || summary.checksum != self.offer.checksum {
            return Err("the snapshot is not the one that was offered".to_owned());
        }
        if let Some(lacking) = super::begin::lacking(&self.path, &snapshots.able) {
            return Err(format!("the snapshot is of a later build than this one: {lacking}"));
        }
        snapshots.check_segments(&meta.segments).map_err(|error| error.to_string())
    }
}

fn with_ending(dir: &Path, ending: &str) -> io::Result<Vec<PathBuf>> {
    let mut paths = FILES.list(dir)?;
    paths.retain(|path| path.extension().is_some_and(|has| has == ending));
    Ok(paths)
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;
    use crate::GroupId;
    use crate::fixture;
    use crate::raft_types::Leader;

    /// A leader that loses its power during a transfer does not close its connection.
    #[tokio::test]
    async fn a_silent_sender_is_replaced_by_the_next_one() {
        let dir = tempfile::tempdir().expect("made");
        let snapshots = Snapshots::open(dir.path(), 1, GroupId(0), fixture::time()).expect("made");
        let last = LogId::new(Leader { term: 1, node_id: 1 }, 7);
        let offer = Offer { last, bytes: 100, checksum: 1 };
        let first = snapshots.turn().await;
        let begun = snapshots.receive(offer, first).expect("readable");
        let (mut part, mut silent) = begun.expect("begun");
        part.append(b"HFSNAP\r\n\x01\0").expect("written");
        assert!(silent.came().now_or_never().is_none(), "nobody else sends");

        let mut next = Box::pin(snapshots.turn());
        assert!(next.as_mut().now_or_never().is_none(), "the first one still writes");
        assert!(silent.came().now_or_never().is_some(), "and is told to stop");
        drop(part);
        let begun = snapshots.receive(offer, next.await).expect("readable");
        let (part, mut later) = begun.expect("begun");
        assert_eq!(part.have(), 10, "it goes on where the first one was");
        assert!(later.came().now_or_never().is_none());
    }
}
