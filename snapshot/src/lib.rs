//! The formats of snapshots, cold records, backups and the change feed.
//!
//! Defines their bytes (docs/internals/snapshot-format.md, docs/internals/backup-format.md, docs/internals/feed-format.md), their
//! checksums, and how a new file replaces an old one. It knows nothing about the log, leadership or
//! the contents of records: log id and membership are opaque bytes.
//!
//! **Invariant**: a file under its final name is complete and on disk. A file that differs from
//! what was written in a single bit is refused, never loaded.

#![deny(clippy::unwrap_used, clippy::indexing_slicing, clippy::cast_possible_truncation)]
#![cfg_attr(test, allow(clippy::unwrap_used, clippy::indexing_slicing))]

mod archived;
pub mod backup;
mod cold;
mod copy;
pub mod feed;
mod file;
mod files;
mod format;
pub mod limits;
mod load;
mod meta;
mod read;
mod removal;
mod shelf;
mod write;

pub use archived::segment::{ArchiveCutter, ArchivePosition, ArchiveSegment, ArchiveSegmentError};
pub use archived::{ArchivedError, ArchivedRecord, Malformed};
pub use cold::ColdBlock;
pub use copy::CopyError;
pub use file::{SyncedFile, replace_private};
pub use files::{Durable, Files, Input, MACHINE, Machine, Output};
pub use files::{load, read_archived, read_meta, verify};
pub use load::{LoadError, Loaded, load_from};
pub use meta::Meta;
pub use read::{Block, Damage, ReadError, Reader, check_start};
pub use shelf::{Kept, Shelf};
pub use write::{Summary, WriteError, Writer};
