//! Keeps the snapshot that is being sent to other nodes, and the log after it, while newer ones are
//! taken. So an interrupted transfer can resume.
//!
//! Keeps one snapshot at a time. **Invariant**: it is kept for at most [`SNAPSHOT_HELD_SILENT_MAX`]
//! after the last acknowledgement, and for at most [`SNAPSHOT_HELD_MAX`] after a node has last got
//! further than ever. So a node that starts over and over cannot make the log grow without limit.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;

use crate::limits::{SNAPSHOT_HELD_MAX, SNAPSHOT_HELD_SILENT_MAX};
use crate::raft_types::{SnapshotFile, SnapshotMeta};

/// The snapshot that is kept for the nodes that are receiving it.
#[derive(Debug, Default)]
pub(super) struct Sending(Mutex<Option<Held>>);

/// How far a transfer is: the place of a segment, or a later one for the snapshot's own file, and
/// the bytes of that file.
pub(crate) type Progress = (usize, u64);

/// Times are on the monotonic clock.
#[derive(Debug)]
struct Held {
    meta: SnapshotMeta,
    file: SnapshotFile,
    /// When a node has last got further than ever.
    since: Duration,
    furthest: BTreeMap<u64, Progress>,
    /// When each node acknowledged its last chunk.
    heard: BTreeMap<u64, Duration>,
}

impl Sending {
    /// Node `to` has acknowledged a chunk of a snapshot, or has said from where it needs it.
    pub fn heard(
        &self,
        meta: &SnapshotMeta,
        file: &SnapshotFile,
        to: u64,
        progress: Progress,
        now: Duration,
    ) {
        let mut held = self.0.lock();
        let held = held.get_or_insert_with(|| {
            let (meta, file) = (meta.clone(), file.clone());
            Held { meta, file, since: now, furthest: BTreeMap::new(), heard: BTreeMap::new() }
        });
        if held.file == *file {
            held.heard.insert(to, now);
            let furthest = held.furthest.entry(to).or_default();
            if progress > *furthest {
                *furthest = progress;
                held.since = now;
            }
        }
    }

    /// Node `to` has the snapshot, or will not take it.
    pub fn ended(&self, to: u64) {
        self.hold_for(|node, _| node != to);
    }

    /// Keeps the snapshot only for nodes that still need it. `needs` takes the node and the
    /// snapshot's index.
    pub fn hold_for(&self, needs: impl Fn(u64, u64) -> bool) {
        let mut held = self.0.lock();
        if let Some(Held { file, heard, .. }) = held.as_mut() {
            heard.retain(|node, _| needs(*node, file.index));
            if heard.is_empty() {
                *held = None;
            }
        }
    }

    /// Keeps no snapshot any more.
    pub fn drop_held(&self) {
        *self.0.lock() = None;
    }

    /// The snapshot that is still kept. Releases it if its time is over.
    pub fn held(&self, now: Duration) -> Option<(SnapshotMeta, SnapshotFile)> {
        let mut held = self.0.lock();
        if let Some(Held { file, since, heard, .. }) = held.as_mut() {
            heard.retain(|_, at| now.saturating_sub(*at) <= SNAPSHOT_HELD_SILENT_MAX);
            let is_over = now.saturating_sub(*since) > SNAPSHOT_HELD_MAX;
            if is_over || heard.is_empty() {
                tracing::warn!(
                    file.index,
                    "a snapshot kept for a follower is released: the follower fell silent or took \
                     too long. It gets a newer one when it asks again. Guests are not affected at \
                     this node. Check the follower and its network"
                );
                *held = None;
            }
        }
        held.as_ref().map(|held| (held.meta.clone(), held.file.clone()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn snapshot(index: u64) -> (SnapshotMeta, SnapshotFile) {
        let path = "nothing reads it".into();
        (
            SnapshotMeta::default(),
            SnapshotFile { path, index, bytes: 9, checksum: 9, segments: Vec::new() },
        )
    }

    fn held(sending: &Sending, at_s: u64) -> Option<u64> {
        sending.held(Duration::from_secs(at_s)).map(|(_, file)| file.index)
    }

    #[test]
    fn a_snapshot_is_kept_as_long_as_its_transfer_advances() {
        let most = SNAPSHOT_HELD_MAX.as_secs();
        let sending = Sending::default();
        let (meta, file) = snapshot(7);
        for at_s in 0..=4 * most {
            // It starts over after three times the limit.
            sending.heard(&meta, &file, 2, (0, at_s % (3 * most)), Duration::from_secs(at_s));
            assert_eq!(held(&sending, at_s), (at_s < 4 * most).then_some(7), "{at_s}");
        }
    }

    #[test]
    fn a_snapshot_is_kept_while_a_node_receives_it_and_no_longer_than_the_limits() {
        let (silent, most) = (SNAPSHOT_HELD_SILENT_MAX.as_secs(), SNAPSHOT_HELD_MAX.as_secs());
        let sending = Sending::default();
        assert_eq!(held(&sending, 0), None);
        let heard = |index, to, at_s| {
            let (meta, file) = snapshot(index);
            sending.heard(&meta, &file, to, (0, 0), Duration::from_secs(at_s));
        };
        heard(5, 2, 0);
        heard(6, 3, 0);
        assert_eq!(held(&sending, silent), Some(5), "the first one, for its receiver");
        assert_eq!(held(&sending, silent + 1), None, "silent for too long");
        heard(6, 2, 0);
        heard(6, 3, 0);
        sending.ended(2);
        assert_eq!(held(&sending, 1), Some(6), "another still wants it");
        sending.ended(3);
        assert_eq!(held(&sending, 1), None, "all have it");
        heard(7, 2, 0);
        for at_s in 1..=most {
            heard(7, 2, at_s);
        }
        assert_eq!(held(&sending, most), Some(7));
        heard(7, 2, most + 1);
        assert_eq!(held(&sending, most + 1), None, "it takes too long");
        heard(8, 2, 0);
        sending.hold_for(|node, index| (node, index) == (2, 8));
        assert_eq!(held(&sending, 0), Some(8), "it is still needed");
        sending.hold_for(|_, index| index > 8);
        assert_eq!(held(&sending, 0), None, "nobody needs it");
        heard(8, 2, 0);
        sending.drop_held();
        assert_eq!(held(&sending, 0), None, "it was released");
    }
}
