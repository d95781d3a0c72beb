//! The constants of the snapshot format: magic bytes, versions, tags and lengths. See
//! docs/internals/snapshot-format.md.

pub use holdfast_engine::codec::{Cut, Fields};

/// The first bytes of every file. A transfer in text mode would change the line end, and so be
/// detected.
pub const MAGIC: [u8; 8] = *b"HFSNAP\r\n";
/// The newest released format. Version 2 lists segments of the archive.
pub const VERSION: u16 = 2;
/// As a later build would have it, for the test of an upgrade: the head has one more field.
pub const VERSION_NEXT: u16 = 3;
/// The oldest format that this build reads.
pub const VERSION_OLDEST: u16 = 1;
/// Bytes before the head's body: magic, version, length of the body.
pub const PREFIX_BYTES: usize = 8 + 2 + 4;
/// Bytes before a block's records: tag, number of records, their length.
pub const BLOCK_HEAD_BYTES: usize = 1 + 4 + 4;
/// The tag of the end of a file. Blocks have the tags of the engine's parts.
pub const END: u8 = 0;
/// Bytes of the end after its tag: blocks, records, bytes before the end, checksum of the whole.
pub const END_BYTES: usize = 8 + 8 + 8 + 16;
/// Bytes of a checksum.
pub const SUM_BYTES: usize = 8;

/// The newest format that this build reads.
#[must_use]
pub fn newest_version() -> u16 {
    if holdfast_engine::trial::is_next_format() { VERSION_NEXT } else { VERSION }
}
