//! A segment: all changes of a span. Files, backups and other nodes have the same bytes.
//!
//! ```text
//! segment | part: head | part: Bloom filter | part: changes, as one LZ4 block |
//! part    | length u32 | XXH3-64 u64 | bytes |
//! head    | magic "HFAU" | version u8 = 1 | after 12 | last 12 | first ms u64 | last ms u64 |
//!         | bytes of the changes u32 |
//! ```
//!
//! **Invariant**: a change is redacted when it enters a segment, and no part is used before its
//! checksum was verified.

use std::io::{self, Read};

use bytes::{Buf, BufMut, TryGetError};
use holdfast_snapshot::feed::{ChangeError, Position, Raw, frames};
use xxhash_rust::xxh3::xxh3_64;

use crate::audit::keys::{self, Keys, OfChange};
use crate::audit::limits::{AUDIT_SEGMENT_BYTES, AUDIT_SEGMENT_BYTES_MAX};
use crate::audit::redact::redact;
use crate::audit::{Error, Span};

const MAGIC: &[u8] = b"HFAU";
const VERSION: u8 = 1;

/// The bytes of a segment are not those that were written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a segment of the audit trail is damaged")]
pub struct Damage;

/// What a segment covers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Head {
    pub span: Span,
    /// Log times of the first and the last change; 0 without changes.
    pub first_ms: u64,
    pub last_ms: u64,
    /// Bytes of the changes.
    length: u32,
}

/// A segment in memory.
#[derive(Debug, Clone)]
pub struct Segment {
    pub(crate) head: Head,
    pub(crate) keys: Keys,
    pub(crate) changes: Vec<u8>,
    /// Keys that are in the filter already. The next change has mostly the same.
    last_keys: OfChange,
}

impl Segment {
    pub const EXTENSION: &str = "hfaudit";

    pub(crate) fn begin(after: Position) -> Self {
        let head = Head { span: Span { after, last: after }, first_ms: 0, last_ms: 0, length: 0 };
        Self { head, keys: Keys::new(), changes: Vec::new(), last_keys: OfChange::default() }
    }

    /// Becomes the empty segment after this one, in the same memory.
    pub(crate) fn begin_next(&mut self) {
        self.changes.clear();
        *self =
            Self { changes: std::mem::take(&mut self.changes), ..Self::begin(self.span().last) };
    }

    pub fn span(&self) -> Span {
        self.head.span
    }

    /// In the feed's format.
    pub fn changes(&self) -> &[u8] {
        &self.changes
    }

    pub(crate) fn is_full(&self) -> bool {
        self.changes.len() >= AUDIT_SEGMENT_BYTES
    }

    /// Adds the next change.
    pub(crate) fn put(&mut self, raw: &Raw<'_>) -> Result<(), ChangeError> {
        if self.changes.is_empty() {
            // Growing step by step would use twice the memory.
            self.changes.reserve(AUDIT_SEGMENT_BYTES + AUDIT_SEGMENT_BYTES / 16);
            self.head.first_ms = raw.at_ms.0;
        }
        // Uploads make millions of these, and their values have nothing to redact or to find.
        let subjects = if let Some((room_type, rate_plan)) = raw.written_calendar() {
            self.changes.extend_from_slice(raw.bytes);
            keys::of_calendar(room_type, rate_plan)
        } else {
            let mut change = raw.change()?;
            if redact(&mut change.what) {
                change.write(&mut self.changes);
            } else {
                self.changes.extend_from_slice(raw.bytes);
            }
            keys::subjects(&change.what)
        };
        let keys = keys::of_change(raw, subjects);
        for (key, last) in keys.into_iter().zip(&mut self.last_keys) {
            if std::mem::replace(last, key) != key {
                self.keys.add(key);
            }
        }
        (self.head.span.last, self.head.last_ms) = (raw.position, raw.at_ms.0);
        self.head.length = self.changes.len() as u32;
        Ok(())
    }

    /// The part of it that lies in `span`.
    pub fn within(self, span: Span) -> Result<Self, Error> {
        let span = span.within(self.span());
        if span == self.span() {
            return Ok(self);
        }
        let mut part = Self::begin(span.after);
        for raw in frames(&self.changes) {
            let raw = raw?;
            if span.contains(raw.position) {
                part.put(&raw)?;
            }
        }
        part.head.span = span;
        Ok(part)
    }

    pub fn to_bytes(&self) -> Vec<u8> {
        self.to_bytes_with(&mut Vec::new())
    }

    /// Compresses in `scratch`. New memory for each segment costs more than compressing it.
    pub(crate) fn to_bytes_with(&self, scratch: &mut Vec<u8>) -> Vec<u8> {
        let most = lz4_flex::block::get_maximum_output_size(self.changes.len());
        if scratch.len() < most {
            // Zeroed pages take no memory until they are used.
            *scratch = vec![0; most.next_power_of_two()];
        }
        let length = lz4_flex::block::compress_into(&self.changes, scratch);
        let changes = &scratch[..length.expect("there is room for any output")];
        let mut out = Vec::new();
        for part in [&self.head.to_bytes(), &self.keys.to_bytes(), changes] {
            out.put_u32_le(part.len() as u32);
            out.put_u64_le(xxh3_64(part));
            out.put_slice(part);
        }
        out
    }

    pub fn of_bytes(bytes: &[u8]) -> Result<Self, Error> {
        Ok(Self::read_with(bytes, &[])?.ok_or(Damage)?)
    }

    /// Reads a segment, unless its filter shows that it lacks one of the `wanted` keys.
    pub(crate) fn read_with(mut from: impl Read, wanted: &[u128]) -> Result<Option<Self>, Error> {
        let head = Head::read(&mut from)?;
        let keys = Keys::of_bytes(&part(&mut from)?).ok_or(Damage)?;
        if !wanted.iter().all(|key| keys.may_have(*key)) {
            return Ok(None);
        }
        let changes = lz4_flex::block::decompress(&part(&mut from)?, bounded(head.length)?);
        Ok(Some(Self {
            head,
            keys,
            changes: changes.map_err(|_| Damage)?,
            last_keys: OfChange::default(),
        }))
    }
}

impl Head {
    fn to_bytes(self) -> Vec<u8> {
        let mut out = [MAGIC, &[VERSION]].concat();
        for Position { index, ordinal } in [self.span.after, self.span.last] {
            out.put_u64_le(index);
            out.put_u32_le(ordinal);
        }
        out.put_u64_le(self.first_ms);
        out.put_u64_le(self.last_ms);
        out.put_u32_le(self.length);
        out
    }

    pub fn read(from: &mut impl Read) -> Result<Self, Error> {
        match part(from)?.strip_prefix(MAGIC) {
            Some([VERSION, fields @ ..]) => Ok(Self::of_fields(fields).map_err(|_| Damage)?),
            Some([version, ..]) => Err(Error::Version(*version)),
            _ => Err(Damage.into()),
        }
    }

    fn of_fields(mut from: &[u8]) -> Result<Self, TryGetError> {
        let after = Position { index: from.try_get_u64_le()?, ordinal: from.try_get_u32_le()? };
        let last = Position { index: from.try_get_u64_le()?, ordinal: from.try_get_u32_le()? };
        let first_ms = from.try_get_u64_le()?;
        let last_ms = from.try_get_u64_le()?;
        Ok(Self { span: Span { after, last }, first_ms, last_ms, length: from.try_get_u32_le()? })
    }
}

fn part(from: &mut impl Read) -> Result<Vec<u8>, Error> {
    let mut fill = |bytes: &mut [u8]| {
        from.read_exact(bytes).map_err(|error| match error.kind() {
            io::ErrorKind::UnexpectedEof => Error::from(Damage),
            _ => error.into(),
        })
    };
    let mut frame = [0; 12];
    fill(&mut frame)?;
    let mut frame = frame.as_slice();
    let mut bytes = vec![0; bounded(frame.get_u32_le())?];
    fill(&mut bytes)?;
    if xxh3_64(&bytes) == frame.get_u64_le() { Ok(bytes) } else { Err(Damage.into()) }
}

fn bounded(length: u32) -> Result<usize, Damage> {
    Some(length as usize).filter(|length| *length <= AUDIT_SEGMENT_BYTES_MAX).ok_or(Damage)
}
