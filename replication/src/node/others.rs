//! What a node asks the other members without Raft, and so also before it has started: the time, and
//! copies of files.
//!
//! **Invariant**: a copy is returned only if its checksums hold.

use std::io::{self, Write};

use bytes::{Buf, Bytes};
use futures_util::future::join_all;
use holdfast_snapshot::backup::Hash;
use holdfast_snapshot::{ArchiveSegment, Meta, Shelf, SyncedFile};

use crate::GroupId;
use crate::feed::BlockCopy;
use crate::limits::{CLOCK_CONFIRMED_WITHIN_MS, QUESTION_WAIT_MAX};
use crate::member::Member;
use crate::network::peers::Peers;
use crate::network::remote_call::{RemoteCall, read_clock};
use crate::options::CopyInBackup;
use crate::peer::Purpose;
use crate::peer::link::Link;
use crate::raft_types::StoredMembership;
use crate::runtime::{FILES, spawn_blocking, timeout};
use crate::snapshots::incoming::STAGED;

pub(super) struct Others {
    group: GroupId,
    /// By node. Each makes a new connection.
    links: Vec<(u64, Link)>,
}

impl Others {
    pub fn of(peers: &Peers, group: GroupId, members: &StoredMembership) -> Self {
        Self::at(
            peers,
            group,
            members.membership().nodes().map(|(node, member)| (*node, member.clone())),
        )
    }

    pub fn at(peers: &Peers, group: GroupId, nodes: impl Iterator<Item = (u64, Member)>) -> Self {
        let others = nodes.filter(|(node, _)| *node != peers.own_id());
        let links =
            others.map(|(node, member)| (node, peers.new_link(node, &member, Purpose::Snapshots)));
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

    /// A block of the change feed that `fits`. The member that has it is asked first the next time.
    /// Fails if only a member that does not answer can have it.
    pub async fn feed_block(
        &mut self,
        number: u64,
        fits: impl Fn(&BlockCopy) -> bool,
    ) -> io::Result<Option<BlockCopy>> {
        let mut none = Ok(None);
        for (asked, (_, link)) in self.links.iter().enumerate() {
            match self.ask(link, RemoteCall::FeedBlock(number)).await.map(BlockCopy::checked) {
                Ok(Some(copy)) if fits(&copy) => {
                    self.links.rotate_left(asked);
                    return Ok(Some(copy));
                }
                Ok(_) => {}
                Err(error) => none = Err(error),
            }
        }
        none
    }

    /// Downloads a member's snapshot as of `at_least` or later, for the start to install. Returns its head.
    pub async fn snapshot(&self, at_least: u64, shelf: &Shelf) -> Option<Meta> {
        for (_, link) in &self.links {
            if let Some(meta) = self.snapshot_from(link, at_least, shelf).await {
                return Some(meta);
            }
        }
        None
    }

    async fn snapshot_from(&self, link: &Link, at_least: u64, shelf: &Shelf) -> Option<Meta> {
        let index =
            self.ask(link, RemoteCall::Snapshot { at_least }).await.ok()?.try_get_u64_le().ok()?;
        let path = shelf.path_of(index).with_extension(STAGED);
        let mut file = SyncedFile::create(FILES, &path).ok()?;
        let mut from = 0;
        loop {
            let chunk = self.ask(link, RemoteCall::SnapshotChunk { index, from }).await.ok()?;
            if chunk.is_empty() {
                break;
            }
            from += chunk.len() as u64;
            file =
                spawn_blocking(move || file.write_all(&chunk).map(|()| file)).await.ok()?.ok()?;
        }
        let checked = spawn_blocking(move || {
            file.commit().ok()?;
            FILES.verify(&path).inspect_err(|_| drop(FILES.remove(&path))).ok()
        });
        Some(checked.await.ok()??.0)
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
