//! Receives snapshots from a leader. [`super::snapshots`] describes the messages.

use std::future::Future;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_snapshot::ArchiveSegment;
use openraft::async_runtime::WatchReceiver;
use tokio::sync::mpsc;

use super::snapshots::{Standing, panicked, read_offer, write_standing};
use crate::limits::SNAPSHOT_SILENCE_MAX;
use crate::log::LogStore;
use crate::peer::listen::Answers;
use crate::raft_types::Vote;
use crate::replica::Replica;
use crate::runtime;
use crate::snapshots::Snapshots;
use crate::snapshots::incoming::{Later, Part};

/// Receives the snapshots of one group.
pub(crate) struct Receiving {
    pub replica: Arc<Replica>,
    pub snapshots: Arc<Snapshots>,
    pub log: LogStore,
    /// Called with the index of a snapshot that is ready to be installed.
    pub staged: Box<dyn Fn(u64) + Send + Sync>,
}

impl Receiving {
    /// Receives an offered snapshot, until it is complete or the call ends.
    pub(super) async fn receive(
        &self,
        first: &[u8],
        pieces: mpsc::Receiver<Bytes>,
        answers: &Answers,
    ) -> Result<(), String> {
        let text = |error: io::Error| error.to_string();
        let (vote, offer, segments) = read_offer(first).map_err(|damage| damage.to_string())?;
        let mine = self.replica.raft.metrics().borrow_watched().vote;
        let standing = if mine > vote {
            Some(Standing::FollowsLater)
        } else {
            (self.replica.applied.index() >= Some(offer.last.index)).then_some(Standing::HasIt)
        };
        // A committed entry may be applied here before this node's own disk has it (ADR 0001).
        if standing == Some(Standing::HasIt) && !self.log.group().is_written(offer.last.index) {
            return Err("the snapshot's last entry is applied, but not synced yet".to_owned());
        }
        if let Some(standing) = standing {
            answers.send(write_standing(&mine, standing)).await;
            return Ok(());
        }
        let snapshots = self.snapshots.clone();
        let turn = snapshots.turn().await;
        let files = snapshots.clone();
        let begun = runtime::spawn_blocking(move || files.receive(offer, turn)).await;
        let begun = begun.unwrap_or_else(|_| Err(panicked()));
        let Some((mut part, later)) = begun.map_err(text)? else {
            // Usually reported already, but not if the disk failed in the last step of
            // receiving it.
            (self.staged)(offer.last.index);
            return Err("a snapshot that was received waits to be taken in".to_owned());
        };
        let mut sender = Sender { pieces, later, answers, mine };
        for (place, segment) in (0..).zip(segments) {
            self.receive_segment(&mut sender, place, segment).await?;
        }
        self.has_room(offer.bytes.saturating_sub(part.have()))?;
        sender.tell(Standing::From(part.have())).await;
        while !part.is_whole() {
            part = appended(part, sender.next().await?).await.map_err(refused)?;
            sender.acknowledge(part.have()).await;
        }
        let staged = runtime::spawn_blocking(move || part.stage(&snapshots)).await;
        let index = staged.unwrap_or_else(|_| Err(panicked().to_string()))?;
        tracing::info!(index, "a snapshot was received");
        (self.staged)(index);
        Ok(())
    }

    /// Asks for a segment and stores it, unless this node has it.
    async fn receive_segment(
        &self,
        sender: &mut Sender<'_>,
        place: u32,
        segment: ArchiveSegment,
    ) -> Result<(), String> {
        let snapshots = self.snapshots.clone();
        let lacking = runtime::spawn_blocking(move || snapshots.first_lacking(&[segment])).await;
        if matches!(lacking, Ok(None)) {
            return Ok(());
        }
        self.has_room(segment.bytes)?;
        sender.tell(Standing::Lacks(place)).await;
        let mut file = Vec::new();
        while (file.len() as u64) < segment.bytes {
            file.extend_from_slice(&sender.next().await?);
            sender.acknowledge(file.len() as u64).await;
        }
        let snapshots = self.snapshots.clone();
        let stored = runtime::spawn_blocking(move || snapshots.put_segment(&segment, &file)).await;
        stored.map_err(|_| panicked().to_string())?.map_err(|error| error.to_string())
    }

    fn has_room(&self, bytes: u64) -> Result<(), &'static str> {
        let fits = bytes <= self.replica.space.free();
        fits.then_some(()).ok_or("there is no room for the snapshot on its disk")
    }
}

/// The call of the node that sends.
struct Sender<'a> {
    pieces: mpsc::Receiver<Bytes>,
    later: Later,
    answers: &'a Answers,
    /// This node's vote.
    mine: Vote,
}

impl Sender<'_> {
    async fn tell(&self, standing: Standing) {
        self.answers.send(write_standing(&self.mine, standing)).await;
    }

    async fn next(&mut self) -> Result<Bytes, &'static str> {
        tokio::select! {
            biased;
            () = self.later.came() => Err("another node sends one"),
            piece = runtime::timeout(SNAPSHOT_SILENCE_MAX, self.pieces.recv()) => match piece {
                Ok(piece) => piece.ok_or("the sender broke off"),
                Err(_) => Err("the sender fell silent"),
            },
        }
    }

    async fn acknowledge(&self, bytes: u64) {
        self.answers.send(Bytes::copy_from_slice(&bytes.to_le_bytes())).await;
    }
}

fn refused(error: io::Error) -> String {
    if error.kind() == io::ErrorKind::Unsupported {
        tracing::error!(
            %error,
            "a snapshot is refused, because a later build than this one has written it. Guests \
             get older data here, and cannot book. Upgrade this node"
        );
    }
    error.to_string()
}

fn appended(mut part: Part, piece: Bytes) -> impl Future<Output = io::Result<Part>> {
    let appended = runtime::spawn_blocking(move || part.append(&piece).map(|()| part));
    async { appended.await.unwrap_or_else(|_| Err(panicked())) }
}
