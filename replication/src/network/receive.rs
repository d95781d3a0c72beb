//! Receives snapshots from a leader. [`super::snapshots`] describes the messages.

use std::future::Future;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use openraft::async_runtime::WatchReceiver;
use tokio::sync::mpsc;

use super::snapshots::{Standing, panicked, read_offer, write_standing};
use crate::limits::SNAPSHOT_SILENCE_MAX;
use crate::peer::listen::Answers;
use crate::replica::Replica;
use crate::runtime;
use crate::snapshots::Snapshots;
use crate::snapshots::incoming::Part;

/// Receives the snapshots of one group.
pub(crate) struct Receiving {
    pub replica: Arc<Replica>,
    pub snapshots: Arc<Snapshots>,
    /// Called with the index of a snapshot that is ready to be installed.
    pub staged: Box<dyn Fn(u64) + Send + Sync>,
}

impl Receiving {
    /// Receives an offered snapshot, until it is complete or the call ends.
    pub(super) async fn receive(
        &self,
        first: &[u8],
        mut pieces: mpsc::Receiver<Bytes>,
        answers: &Answers,
    ) -> Result<(), String> {
        let text = |error: io::Error| error.to_string();
        let (vote, offer) = read_offer(first).map_err(|damage| damage.to_string())?;
        let mine = self.replica.raft.metrics().borrow_watched().vote;
        let standing = if mine > vote {
            Some(Standing::FollowsLater)
        } else {
            (self.replica.applied.index() >= Some(offer.last.index)).then_some(Standing::HasIt)
        };
        if let Some(standing) = standing {
            answers.send(write_standing(&mine, standing)).await;
            return Ok(());
        }
        let snapshots = self.snapshots.clone();
        let turn = snapshots.turn().await;
        let files = snapshots.clone();
        let begun = runtime::spawn_blocking(move || files.receive(offer, turn)).await;
        let begun = begun.unwrap_or_else(|_| Err(panicked()));
        let Some((mut part, mut later)) = begun.map_err(text)? else {
            // Usually reported already, but not if the disk failed in the last step of
            // receiving it.
            (self.staged)(offer.last.index);
            return Err("a snapshot that was received waits to be taken in".to_owned());
        };
        if self.replica.space.free() < offer.bytes.saturating_sub(part.have()) {
            return Err("there is no room for the snapshot on its disk".to_owned());
        }
        answers.send(write_standing(&mine, Standing::From(part.have()))).await;
        while !part.is_whole() {
            let piece = tokio::select! {
                biased;
                () = later.came() => Err("another node sends one"),
                piece = runtime::timeout(SNAPSHOT_SILENCE_MAX, pieces.recv()) => match piece {
                    Ok(piece) => piece.ok_or("the sender broke off"),
                    Err(_) => Err("the sender fell silent"),
                },
            }?;
            part = appended(part, piece).await.map_err(refused)?;
            answers.send(Bytes::copy_from_slice(&part.have().to_le_bytes())).await;
        }
        let staged = runtime::spawn_blocking(move || part.stage(&snapshots)).await;
        let index = staged.unwrap_or_else(|_| Err(panicked().to_string()))?;
        tracing::info!(index, "a snapshot was received");
        (self.staged)(index);
        Ok(())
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
