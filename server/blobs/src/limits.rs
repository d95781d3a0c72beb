//! Bounds of the object store, and of the files on the nodes' disks.

use std::time::Duration;

/// Size of one part of a snapshot upload.
pub const BACKUP_PART_BYTES: usize = 8 * 1024 * 1024;

/// Parts of a snapshot that are uploaded concurrently.
pub const BACKUP_PARTS_AHEAD_MAX: usize = 4;

/// Parts of one upload, as S3 allows. A file that needs more gets larger parts.
pub const STORE_PARTS_MAX: usize = 10_000;

/// How long the object store may take for a small request, or send nothing of a download.
pub const STORE_SILENCE_MAX: Duration = Duration::from_secs(30);

/// How long a request to the object store may take for a photo or an import, retries included.
pub const STORE_WAIT_MAX: Duration = Duration::from_secs(20);

/// Photos or chunks that cannot be fetched, one after another, before a node pauses its sweep.
pub const FILE_FETCH_FAILURES_MAX: usize = 4;

/// A request gets a second more for each so many bytes that it uploads.
pub const STORE_UPLOAD_BYTES_PER_S_MIN: usize = 8 * 1024;

/// How long the object store may take to join the parts of an upload.
pub const STORE_JOIN_WAIT_MAX: Duration = Duration::from_secs(10 * 60);

/// How often in a row a download is resumed without getting a byte.
pub const STORE_RESUMPTIONS_MAX: u32 = 3;

/// How often a write is repeated that conflicts with another operation on its name.
pub const STORE_CONFLICTS_MAX: u32 = 5;

/// The pause before the first of those repetitions; it doubles with each further one.
pub const STORE_CONFLICT_PAUSE_FIRST: Duration = Duration::from_millis(100);

/// How long a presigned URL is promised to work if its credentials are temporary, in milliseconds.
pub const PRESIGNED_TEMPORARY_MS_MAX: u64 = 4 * 60 * 1_000;
