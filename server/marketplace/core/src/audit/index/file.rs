//! The changes of one hotel and topic.
//!
//! ```text
//! file | part … |
//! part | length u32 | log time of its last change u64 | changes as in the feed, in LZ4 after their size |
//! ```
//!
//! **Invariant**: only the bytes that the manifest names count, and only if they have its checksum.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

use bincode::{Decode, Encode};
use bytes::{Buf, BufMut, Bytes};
use holdfast_engine::civil::LogTimeMs;
use holdfast_snapshot::feed::{Change, Raw, frames};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::audit::limits::HISTORY_KEPT_MS;
use crate::audit::{Damage, Error};

const HEAD_BYTES: usize = 12;

/// Changes that are not in the file yet.
#[derive(Default)]
pub struct Waiting {
    changes: Vec<u8>,
    last_ms: LogTimeMs,
}

/// What the manifest knows of a file.
#[derive(Clone, Copy, Default, Encode, Decode)]
pub struct Extent {
    length: u64,
    /// Of each part, with that of the part before as the seed.
    checksum: u64,
    /// The time of the first part.
    oldest: Option<LogTimeMs>,
    /// The time of the last part that was dropped.
    complete_since: LogTimeMs,
}

struct Part {
    /// With the head.
    bytes: Bytes,
    last_ms: LogTimeMs,
}

/// The newest first. One part is decoded at a time.
pub struct Changes {
    /// Changes up to this log time may be absent.
    pub complete_since: LogTimeMs,
    after: LogTimeMs,
    parts: Vec<Part>,
    waiting: Option<Vec<u8>>,
    decoded: Vec<Change>,
}

impl Waiting {
    pub fn push(&mut self, raw: &Raw<'_>) {
        self.changes.extend_from_slice(raw.bytes);
        self.last_ms = raw.at_ms;
    }
}

impl Extent {
    pub fn append(&mut self, path: &Path, waiting: &Waiting) -> io::Result<()> {
        let packed = lz4_flex::compress_prepend_size(&waiting.changes);
        let mut bytes = Vec::with_capacity(HEAD_BYTES + packed.len());
        bytes.put_u32_le(packed.len() as u32);
        bytes.put_u64_le(waiting.last_ms.0);
        bytes.put_slice(&packed);
        let file = File::options().write(true).create(true).truncate(false).open(path)?;
        file.write_all_at(&bytes, self.length)?;
        self.include(&Part { bytes: bytes.into(), last_ms: waiting.last_ms });
        Ok(())
    }

    fn include(&mut self, part: &Part) {
        self.length += part.bytes.len() as u64;
        self.checksum = xxh3_64_with_seed(&part.bytes, self.checksum);
        self.oldest.get_or_insert(part.last_ms);
    }

    pub fn is_old(&self, now: LogTimeMs) -> bool {
        self.oldest.is_some_and(|it| now.since(it) > HISTORY_KEPT_MS / 4 * 5)
    }

    /// Drops the oldest parts. Both bounds have a margin of a quarter, so that this is rare.
    pub fn trim(&mut self, path: &Path, now: LogTimeMs, bytes_max: u64) -> Result<(), Error> {
        if !self.is_old(now) && self.length <= bytes_max {
            return Ok(());
        }
        let mut left = self.length;
        let mut kept = Self { complete_since: self.complete_since, ..Self::default() };
        let mut bytes = Vec::new();
        for part in self.parts(path)? {
            if left > bytes_max / 4 * 3 || now.since(part.last_ms) > HISTORY_KEPT_MS {
                left -= part.bytes.len() as u64;
                kept.complete_since = part.last_ms;
            } else {
                kept.include(&part);
                bytes.extend_from_slice(&part.bytes);
            }
        }
        fs::write(path, bytes)?;
        *self = kept;
        Ok(())
    }

    pub fn changes(
        &self,
        path: &Path,
        waiting: Option<&Waiting>,
        after: LogTimeMs,
    ) -> Result<Changes, Error> {
        let mut parts = self.parts(path)?;
        parts.retain(|part| part.last_ms > after);
        let waiting = waiting.filter(|it| it.last_ms > after).map(|it| it.changes.clone());
        Ok(Changes {
            complete_since: self.complete_since,
            after,
            parts,
            waiting,
            decoded: Vec::new(),
        })
    }

    fn parts(&self, path: &Path) -> Result<Vec<Part>, Error> {
        let mut rest = match fs::read(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Bytes::new(),
            read => read?.into(),
        };
        let mut found = Self::default();
        let mut parts = Vec::new();
        while found.length < self.length {
            let mut head = rest.get(..HEAD_BYTES).ok_or(Damage)?;
            let length = HEAD_BYTES + head.get_u32_le() as usize;
            let last_ms = LogTimeMs(head.get_u64_le());
            let part = Part { bytes: rest.split_to(length.min(rest.len())), last_ms };
            found.include(&part);
            parts.push(part);
        }
        if found.checksum == self.checksum { Ok(parts) } else { Err(Damage.into()) }
    }
}

impl Changes {
    pub fn next_older(&mut self) -> Result<Option<Change>, Error> {
        while self.decoded.is_empty() {
            let bytes = if let Some(waiting) = self.waiting.take() {
                waiting
            } else if let Some(part) = self.parts.pop() {
                lz4_flex::decompress_size_prepended(&part.bytes[HEAD_BYTES..]).or(Err(Damage))?
            } else {
                break;
            };
            for raw in frames(&bytes) {
                let raw = raw?;
                if raw.at_ms > self.after {
                    self.decoded.push(raw.change()?);
                }
            }
        }
        Ok(self.decoded.pop())
    }
}
