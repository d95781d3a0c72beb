//! Sends snapshots to other nodes; [`super::receive`] is the other end. A snapshot is offered, sent
//! from where the receiver's file ends, and acknowledged chunk by chunk. Before it, the receiver asks
//! for each segment of the archive that it lacks.
//!
//! ```text
//! offer    | method u8 = 5 | vote | last log id | bytes u64 | checksum u128 | segments, if any |
//! log id   | term u64 | node u64 | index u64 |
//! standing | vote | 0, from u64  or  1: has it  or  2: follows a later leader |
//!          |        or  3, place u32: lacks this segment; after its chunks, a standing again |
//! chunk    | bytes of the file |                  answered by: | bytes received u64 |
//! ```
//!
//! Little-endian. **Invariant**: a sender reports a snapshot as installed only if the other node
//! has applied and synced its last entry. Until then the transfer has failed and is tried again.

use std::io::{self, Cursor, Read, SeekFrom};
use std::path::Path;
use std::sync::Arc;

use bytes::{BufMut, Bytes};
use holdfast_engine::codec::Fields;
use holdfast_snapshot::{ArchiveSegment, Input};

use crate::GroupId;
use crate::limits::{SNAPSHOT_CHUNK_BYTES, SNAPSHOT_CHUNKS_IN_FLIGHT, SNAPSHOT_SILENCE_MAX};
use crate::log::record::{self, Body, Damage};
use crate::peer::link::{Call, Link};
use crate::raft_types::{LogId, SnapshotFile, Vote};
use crate::runtime::{self, FILES};
use crate::snapshots::incoming::Offer;
use crate::snapshots::{Progress, Snapshots};

/// Smaller in the simulation, where a snapshot has about 100 kB, so that it is also sent in
/// several chunks.
const CHUNK_BYTES: usize = if cfg!(holdfast_sim) { 1_024 } else { SNAPSHOT_CHUNK_BYTES };
/// The method. [`crate::peer::message`] uses other numbers of the same byte.
pub(crate) const OFFER: u8 = 5;

const FROM: u8 = 0;
const HAS_IT: u8 = 1;
const FOLLOWS_LATER: u8 = 2;
const LACKS: u8 = 3;

/// The receiver's answer to an offer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Standing {
    /// It already has this many bytes of the file.
    From(u64),
    /// It has applied and synced the snapshot's last entry.
    HasIt,
    /// It has voted for a later leader.
    FollowsLater,
    /// It lacks the segment at this place in the offer's list.
    Lacks(u32),
}

pub(crate) fn write_offer(vote: &Vote, offer: &Offer, segments: &[ArchiveSegment]) -> Bytes {
    let mut out = Vec::with_capacity(96);
    out.push(OFFER);
    record::put_vote_fields(vote, &mut out);
    record::put_log_id_fields(&offer.last, &mut out);
    out.put_u64_le(offer.bytes);
    out.put_u128_le(offer.checksum);
    if !segments.is_empty() {
        ArchiveSegment::write_list(segments, &mut out);
    }
    out.into()
}

pub(crate) fn read_offer(bytes: &[u8]) -> Result<(Vote, Offer, Vec<ArchiveSegment>), Damage> {
    let mut body = Body::new(bytes);
    if body.u8()? != OFFER {
        return Err(Damage::Malformed);
    }
    let vote = body.vote()?;
    let offer = Offer { last: body.log_id()?, bytes: body.u64()?, checksum: body.u128()? };
    let mut rest = Fields(body.rest());
    if rest.0.is_empty() {
        return Ok((vote, offer, Vec::new()));
    }
    match ArchiveSegment::read_list(&mut rest) {
        Ok(segments) if !segments.is_empty() && rest.0.is_empty() => Ok((vote, offer, segments)),
        _ => Err(Damage::Malformed),
    }
}

pub(crate) fn write_standing(vote: &Vote, standing: Standing) -> Bytes {
    let mut out = Vec::with_capacity(32);
    record::put_vote_fields(vote, &mut out);
    match standing {
        Standing::From(from) => {
            out.push(FROM);
            out.put_u64_le(from);
        }
        Standing::HasIt => out.push(HAS_IT),
        Standing::FollowsLater => out.push(FOLLOWS_LATER),
        Standing::Lacks(place) => {
            out.push(LACKS);
            out.put_u32_le(place);
        }
    }
    out.into()
}

pub(crate) fn read_standing(bytes: &[u8]) -> Result<(Vote, Standing), Damage> {
    let mut body = Body::new(bytes);
    let vote = body.vote()?;
    let standing = match body.u8()? {
        FROM => Standing::From(body.u64()?),
        HAS_IT => Standing::HasIt,
        FOLLOWS_LATER => Standing::FollowsLater,
        LACKS => Standing::Lacks(body.u32()?),
        _ => return Err(Damage::Malformed),
    };
    body.end()?;
    Ok((vote, standing))
}

fn damaged(damage: Damage) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("an answer is damaged: {damage}"))
}

/// A snapshot on its way to another node.
pub(super) struct Sending<'a> {
    pub link: &'a Link,
    pub group: GroupId,
    pub vote: Vote,
    pub last: LogId,
    pub file: &'a SnapshotFile,
    pub snapshots: &'a Arc<Snapshots>,
}

impl Sending<'_> {
    /// Returns the other node's vote if that already has the snapshot or follows a later leader.
    /// Anything else is an error, even a complete transfer, because the installation is still to
    /// come: openraft tries again, and the transfer resumes. Calls `is_taken` when the receiver has
    /// said where to begin, and for each chunk that it acknowledges.
    pub async fn send(self, is_taken: impl Fn(Progress)) -> io::Result<Vote> {
        let Self { link, group, vote, last, file, snapshots } = self;
        let offer = Offer { last, bytes: file.bytes, checksum: file.checksum };
        let mut call = link.call(group).await?;
        call.request(write_offer(&vote, &offer, &file.segments)).await;
        let from = loop {
            let place = match read_standing(&answer(&mut call).await?).map_err(damaged)? {
                (theirs, Standing::HasIt | Standing::FollowsLater) => return Ok(theirs),
                (_, Standing::From(from)) => break from,
                (_, Standing::Lacks(place)) => usize::try_from(place).unwrap_or(usize::MAX),
            };
            let segment = *file.segments.get(place).ok_or_else(|| damaged(Damage::Malformed))?;
            Pieces::of(snapshots.clone(), segment)
                .await?
                .send(&mut call, &|bytes| is_taken((place, bytes)))
                .await?;
        };
        snapshots.count_transfer(last.index);
        tracing::info!(index = last.index, from, bytes = offer.bytes, "a snapshot is sent");
        #[cfg(all(test, holdfast_sim))]
        crate::sim::witness::offered(last.index, from);
        Pieces::open(&file.path, from)
            .await?
            .send(&mut call, &|bytes| is_taken((usize::MAX, from.saturating_add(bytes))))
            .await?;
        Err(io::Error::new(io::ErrorKind::WouldBlock, "it has all of it, and installs it"))
    }
}

/// The next answer of a call. Fails after [`SNAPSHOT_SILENCE_MAX`].
async fn answer(call: &mut Call) -> io::Result<Bytes> {
    let ended = || Err(io::Error::new(io::ErrorKind::ConnectionAborted, "it ended the call"));
    match runtime::timeout(SNAPSHOT_SILENCE_MAX, call.answer()).await {
        Ok(answer) => answer.unwrap_or_else(ended),
        Err(_) => Err(io::Error::new(io::ErrorKind::TimedOut, "it does not answer")),
    }
}

/// Reads a file in chunks, on a blocking thread. An open file stays readable if it is deleted.
struct Pieces(Option<Box<dyn Input>>);

impl Pieces {
    async fn open(path: &Path, from: u64) -> io::Result<Self> {
        let path = path.to_owned();
        let opened = runtime::spawn_blocking(move || {
            let mut file = FILES.open(&path)?;
            file.seek(SeekFrom::Start(from))?;
            Ok(Self(Some(file)))
        });
        opened.await.unwrap_or_else(|_| Err(panicked()))
    }

    async fn of(snapshots: Arc<Snapshots>, segment: ArchiveSegment) -> io::Result<Self> {
        let read = runtime::spawn_blocking(move || snapshots.segment(&segment)).await;
        let file = read.map_err(|_| panicked())?.map_err(io::Error::other)?;
        Ok(Self(Some(Box::new(Cursor::new(file)))))
    }

    /// Sends all chunks, and waits until each is acknowledged.
    async fn send(mut self, call: &mut Call, is_taken: &impl Fn(u64)) -> io::Result<()> {
        let mut bytes = 0;
        is_taken(bytes);
        let mut in_flight = 0;
        loop {
            while in_flight < SNAPSHOT_CHUNKS_IN_FLIGHT
                && let Some(piece) = self.next().await?
            {
                call.request(piece).await;
                in_flight += 1;
            }
            if in_flight == 0 {
                return Ok(());
            }
            answer(call).await?;
            bytes += CHUNK_BYTES as u64;
            is_taken(bytes);
            in_flight -= 1;
        }
    }

    /// The next chunk; `None` at the end.
    async fn next(&mut self) -> io::Result<Option<Bytes>> {
        let Some(mut file) = self.0.take() else { return Ok(None) };
        let read = runtime::spawn_blocking(move || {
            let mut bytes = Vec::with_capacity(CHUNK_BYTES);
            let most = u64::try_from(CHUNK_BYTES).unwrap_or(u64::MAX);
            (&mut file).take(most).read_to_end(&mut bytes)?;
            Ok::<_, io::Error>((file, bytes))
        });
        let (file, bytes) = read.await.unwrap_or_else(|_| Err(panicked()))?;
        if bytes.is_empty() {
            return Ok(None);
        }
        self.0 = Some(file);
        Ok(Some(bytes.into()))
    }
}

pub(super) fn panicked() -> io::Error {
    io::Error::other("reading or writing a snapshot panicked")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft_types::Leader;

    #[test]
    fn offers_and_standings_read_back_and_cuts_do_not() {
        let leader_id = Leader { term: 3, node_id: 2 };
        let vote = Vote { leader_id, committed: true };
        let offer = Offer { last: LogId::new(leader_id, 9), bytes: 77, checksum: 1 << 100 };
        let written = write_offer(&vote, &offer, &[]);
        assert_eq!(read_offer(&written), Ok((vote, offer, Vec::new())));
        for cut in 0..written.len() {
            assert!(read_offer(&written[..cut]).is_err(), "cut {cut}");
        }
        for standing in
            [Standing::From(5), Standing::HasIt, Standing::FollowsLater, Standing::Lacks(2)]
        {
            let written = write_standing(&vote, standing);
            assert_eq!(read_standing(&written), Ok((vote, standing)));
            for cut in 0..written.len() {
                assert!(read_standing(&written[..cut]).is_err(), "cut {cut}");
            }
        }
    }
}
