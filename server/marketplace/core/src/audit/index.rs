//! The recent changes of the audit trail by hotel, so that reading one costs nothing for the others
//! (ADR 0091). Everything blocks.
//!
//! It is derived from the segments, and so is neither synced nor backed up: damage empties it, and it
//! is built again. **Invariant**: it has every change of a hotel after `complete_since`, once.

mod file;

use std::collections::{BTreeMap, HashMap};
use std::path::{Path, PathBuf};
use std::{fs, io};

use bincode::{Decode, Encode};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec;
use holdfast_engine::ids::HotelId;
use holdfast_snapshot::feed::{Kind, Position, frames};
use parking_lot::Mutex;
use xxhash_rust::xxh3::xxh3_64_with_seed;

pub use self::file::Changes;
use self::file::{Extent, Waiting};
use super::limits::{HISTORY_KEPT_MS, INDEX_SEGMENTS_A_TURN, INDEX_WAITING_BYTES};
use super::store::Store;
use super::{Error, Order, Span};

const FOLDER: &str = "audit-index";
const MANIFEST: &str = "manifest";
/// The seed of the manifest's checksum, so that an index of another version is built again.
const VERSION: u64 = 1;

/// Each has its own file and bound, so that a rush of holds takes no prices away.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub enum Topic {
    Calendar,
    Holds,
    Bookings,
}

impl Topic {
    const fn of(kind: Kind) -> Option<Self> {
        use Kind::*;
        match kind {
            HoldCreated | HoldReleased | HoldExpired => Some(Self::Holds),
            BookingConfirmed | BookingChanged | BookingCancelled | BookingCheckedIn
            | BookingCheckedOut | BookingNoShow => Some(Self::Bookings),
            InventoryChanged | NightsEnded | RoomsBlocked | HotelChanged | RoomTypeAdded
            | RoomTypeRemoved | RatePlanAdded | RatePlanChanged | RatePlanRemoved => {
                Some(Self::Calendar)
            }
            _ => None,
        }
    }
}

type Key = (HotelId, Topic);

pub struct Index {
    dir: PathBuf,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    manifest: Manifest,
    waiting: HashMap<Key, Waiting>,
    waiting_bytes: usize,
}

#[derive(Default, Encode, Decode)]
struct Manifest {
    last: Position,
    /// For all hotels.
    complete_since: LogTimeMs,
    files: BTreeMap<Key, Extent>,
}

impl Index {
    /// `is_void` if the log has given up entries.
    pub(super) fn open(log_dir: &Path, is_void: bool) -> io::Result<Self> {
        let mut index = Self { dir: log_dir.join(FOLDER), state: Mutex::default() };
        match index.stored_manifest().filter(|_| !is_void) {
            Some(manifest) => index.state.get_mut().manifest = manifest,
            None => index.clear(&mut index.state.lock())?,
        }
        Ok(index)
    }

    fn stored_manifest(&self) -> Option<Manifest> {
        let bytes = fs::read(self.dir.join(MANIFEST)).ok()?;
        let (sum, bytes) = bytes.split_first_chunk()?;
        let is_intact = u64::from_le_bytes(*sum) == xxh3_64_with_seed(bytes, VERSION);
        is_intact.then(|| codec::decode(bytes).ok())?
    }

    fn clear(&self, state: &mut State) -> io::Result<()> {
        *state = State::default();
        if self.dir.exists() { fs::remove_dir_all(&self.dir) } else { Ok(()) }
    }

    pub(super) fn last(&self) -> Position {
        self.state.lock().manifest.last
    }

    /// Takes all changes of a span, if they continue the index and there is room for them.
    pub(super) fn add(&self, span: Span, changes: &[u8]) -> Result<(), Error> {
        let State { manifest, waiting, waiting_bytes } = &mut *self.state.lock();
        if !(span.after..span.last).contains(&manifest.last)
            || *waiting_bytes >= INDEX_WAITING_BYTES
        {
            return Ok(());
        }
        for raw in frames(changes) {
            let raw = raw?;
            if raw.position <= manifest.last {
                continue;
            }
            manifest.last = raw.position;
            if let Some(key) = raw.hotel.zip(raw.kind().and_then(Topic::of)) {
                waiting.entry(key).or_default().push(&raw);
                *waiting_bytes += raw.bytes.len();
            } else if raw.kind() == Some(Kind::HistoryBegun) {
                manifest.complete_since = raw.at_ms;
            }
        }
        manifest.last = span.last;
        Ok(())
    }

    /// Reads some of the segments that it lacks, and writes what waits if that is much.
    /// `bytes_max` bounds a hotel's file.
    pub(super) fn follow(
        &self,
        store: &Store,
        now: LogTimeMs,
        bytes_max: impl Fn(HotelId) -> u64,
    ) -> Result<(), Error> {
        let mut read = 0;
        while read < INDEX_SEGMENTS_A_TURN {
            if self.state.lock().waiting_bytes >= INDEX_WAITING_BYTES {
                self.write(now, &bytes_max)?;
            }
            let rest = Span { after: self.last(), last: store.end() };
            let next = store.next(rest, Order::OldestFirst);
            let gap = Span { last: next.map_or(rest.last, |head| head.span.after), ..rest };
            match next {
                _ if !gap.is_empty() && store.is_gone(gap) => {
                    let first_ms = next.map(|head| head.first_ms).filter(|ms| *ms > 0);
                    self.skip(gap, first_ms.map_or(now, LogTimeMs));
                }
                Some(head) if gap.is_empty() && head.last_ms + HISTORY_KEPT_MS < now.0 => {
                    self.skip(head.span.within(rest), LogTimeMs(head.last_ms));
                }
                Some(head) if gap.is_empty() => {
                    read += 1;
                    match store.read(head.span.after, &[]) {
                        Ok(Some(segment)) => self.add(segment.span(), segment.changes())?,
                        Ok(None) | Err(Error::Incomplete) => {}
                        Err(error) => return Err(error),
                    }
                }
                // It has everything, or the next span is still being fetched.
                _ => break,
            }
        }
        Ok(())
    }

    fn skip(&self, span: Span, until: LogTimeMs) {
        let manifest = &mut self.state.lock().manifest;
        if manifest.last == span.after {
            manifest.last = span.last;
            manifest.complete_since = manifest.complete_since.max(until);
        }
    }

    /// Appends all that waits to the files, and then names their new ends in the manifest.
    pub(super) fn write(
        &self,
        now: LogTimeMs,
        bytes_max: impl Fn(HotelId) -> u64,
    ) -> Result<(), Error> {
        let state = &mut *self.state.lock();
        fs::create_dir_all(&self.dir)?;
        let old = state.manifest.files.iter().filter(|it| it.1.is_old(now)).map(|it| it.0);
        for key in Vec::from_iter(state.waiting.keys().chain(old).copied()) {
            let path = self.path(key);
            let extent = state.manifest.files.entry(key).or_default();
            if let Some(waiting) = state.waiting.get(&key) {
                extent.append(&path, waiting)?;
            }
            state.waiting.remove(&key);
            match extent.trim(&path, now, bytes_max(key.0)) {
                Err(Error::Damaged(_)) => return Ok(self.begin_again(state, &path)?),
                trimmed => trimmed?,
            }
        }
        state.waiting_bytes = 0;
        let bytes = codec::encode(&state.manifest);
        let sum = xxh3_64_with_seed(&bytes, VERSION).to_le_bytes();
        let draft = self.dir.join(MANIFEST).with_extension("tmp");
        fs::write(&draft, [&sum, &bytes[..]].concat())?;
        Ok(fs::rename(draft, self.dir.join(MANIFEST))?)
    }

    /// A hotel's changes after a log time, the newest first. The index must have reached `last`.
    pub fn changes(
        &self,
        hotel: HotelId,
        topic: Topic,
        after: LogTimeMs,
        last: Position,
    ) -> Result<Changes, Error> {
        let state = &mut *self.state.lock();
        if state.manifest.last < last {
            return Err(Error::Incomplete);
        }
        let path = self.path((hotel, topic));
        let extent = state.manifest.files.get(&(hotel, topic)).copied().unwrap_or_default();
        match extent.changes(&path, state.waiting.get(&(hotel, topic)), after) {
            Ok(mut changes) => {
                changes.complete_since = changes.complete_since.max(state.manifest.complete_since);
                Ok(changes)
            }
            Err(Error::Damaged(_)) => {
                self.begin_again(state, &path)?;
                Err(Error::Incomplete)
            }
            Err(error) => Err(error),
        }
    }

    pub(super) fn files(&self) -> Vec<Key> {
        self.state.lock().manifest.files.keys().copied().collect()
    }

    /// Returns the name of the first of these files that was damaged.
    pub(super) fn scrub(&self, keys: &[Key]) -> Option<String> {
        let is_damaged =
            |key: &&Key| self.changes(key.0, key.1, LogTimeMs::MAX, Position::START).is_err();
        keys.iter().find(is_damaged).copied().map(file_name)
    }

    fn begin_again(&self, state: &mut State, damaged: &Path) -> io::Result<()> {
        tracing::warn!(
            path = %damaged.display(),
            "the index of the audit trail is damaged, and is built again: until then this node shows \
             no past calendars. Guests are not affected. Check the disk, unless the node has crashed"
        );
        self.clear(state)
    }

    fn path(&self, key: Key) -> PathBuf {
        self.dir.join(file_name(key))
    }
}

fn file_name((hotel, topic): Key) -> String {
    format!("{hotel}.{topic:?}").to_lowercase()
}

#[cfg(test)]
mod tests;
