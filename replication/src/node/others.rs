//! What a node asks the other members without Raft, and so also before it has started: the time, and
//! copies of files.
//!
//! **Invariant**: a copy is returned only if it has the hash that the snapshot lists.

use std::io;

use bytes::Bytes;
use futures_util::future::join_all;
use holdfast_snapshot::ArchiveSegment;
use holdfast_snapshot::backup::Hash;

use crate::GroupId;
use crate::limits::{CLOCK_CONFIRMED_WITHIN_MS, QUESTION_WAIT_MAX};
use crate::network::peers::Peers;
use crate::network::remote_call::{RemoteCall, read_clock};
use crate::options::CopyInBackup;
use crate::peer::Purpose;
use crate::peer::link::Link;
use crate::raft_types::StoredMembership;
use crate::runtime::timeout;

pub(super) struct Others {
    group: GroupId,
    /// By node. Each makes a new connection.
    links: Vec<(u64, Link)>,
}

impl Others {
    pub fn of(peers: &Peers, group: GroupId, members: &StoredMembership) -> Self {
        let others = members.membership().nodes().filter(|(node, _)| **node != peers.own_id());
        let links =
            others.map(|(node, member)| (*node, peers.new_link(*node, member, Purpose::Snapshots)));
        Self { group, links: links.collect() }
    }

    /// The wall clock of each member, or why it cannot be reached.
    pub async fn clocks(&self) -> Vec<(u64, io::Result<u64>)> {
        let asked = self.links.iter().map(|(node, link)| async move {
            let answer = self.ask(link, RemoteCall::Clock).await;
            (*node, answer.and_then(|answer| read_clock(&answer).map_err(io::Error::other)))
        });
        join_all(asked).await
    }

    /// Whether the clock of any member shows about this time.
    pub async fn confirm_time(&self, wall_clock_ms: u64) -> bool {
        let mut clocks = self.clocks().await.into_iter().filter_map(|(_, clock)| clock.ok());
        clocks.any(|theirs| theirs.abs_diff(wall_clock_ms) <= CLOCK_CONFIRMED_WITHIN_MS)
    }

    /// The file of a segment from any member, or else from the backup.
    pub async fn copy_of(
        &self,
        segment: ArchiveSegment,
        backup: Option<&CopyInBackup>,
    ) -> Option<Bytes> {
        let is_intact = |file: &Bytes| Hash::of(file) == segment.contents;
        for (_, link) in &self.links {
            if let Some(file) = self.download(link, segment).await.filter(is_intact) {
                return Some(file);
            }
        }
        backup?(segment).await.filter(is_intact)
    }

    async fn download(&self, link: &Link, segment: ArchiveSegment) -> Option<Bytes> {
        let mut file = Vec::new();
        while (file.len() as u64) < segment.bytes {
            let chunk = self.ask(link, RemoteCall::Chunk { segment, from: file.len() as u64 });
            let chunk = chunk.await.ok().filter(|chunk| !chunk.is_empty())?;
            file.extend_from_slice(&chunk);
        }
        Some(file.into())
    }

    async fn ask(&self, link: &Link, call: RemoteCall) -> io::Result<Bytes> {
        let asked = async { link.call(self.group).await?.ask(call.write()).await };
        timeout(QUESTION_WAIT_MAX, asked)
            .await
            .unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))
    }
}
