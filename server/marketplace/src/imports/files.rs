//! Files and reports, as chunks in the object store or on the disks of a quorum.
//!
//! A chunk is named `<id of its file>.<number>` and ends with the BLAKE3 hash of its name and its
//! content. **Invariant:** a name is written with one content only, and no byte of a chunk is used
//! before its hash was checked.

mod chunk;

use bincode::{Decode, Encode};
use holdfast_api_types::error::import::ImportError;
pub use holdfast_blobs::files::{Error, in_time};

pub use self::chunk::Chunk;
use crate::imports::limits::CHUNK_BYTES;

pub type Files = holdfast_blobs::files::Files<Chunk>;

/// A stored file. Its id is a UUIDv7, and so tells its age.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct File {
    pub id: u128,
    pub bytes: u64,
}

impl File {
    pub fn chunks(self) -> impl DoubleEndedIterator<Item = Chunk> {
        let numbers = 0..self.bytes.div_ceil(CHUNK_BYTES as u64);
        numbers.map(move |number| Chunk { file: self.id, number })
    }
}

/// Logs why a file cannot be reached, and returns the error for a client.
pub fn storage_error(error: Error) -> crate::Error {
    tracing::warn!(
        %error,
        "the files of imports cannot be reached: uploads are answered 503 and jobs wait. \
         Guests see the earlier prices meanwhile. Check the object store, or the members and \
         their disks"
    );
    ImportError::Storage.into()
}

/// A file that is being written, with at most one chunk in memory.
pub struct Writer<'a> {
    files: &'a Files,
    file: File,
    buffer: Vec<u8>,
    /// The members that have missed a chunk.
    failed: Vec<u64>,
}

impl<'a> Writer<'a> {
    /// Begins a file with a new id.
    pub fn new(files: &'a Files, id: u128) -> Self {
        Self { files, file: File { id, bytes: 0 }, buffer: Vec::new(), failed: Vec::new() }
    }

    /// The file so far.
    pub fn file(&self) -> File {
        self.file
    }

    pub async fn write(&mut self, mut bytes: &[u8]) -> Result<(), Error> {
        while !bytes.is_empty() {
            let (now, later) = bytes.split_at(bytes.len().min(CHUNK_BYTES - self.buffer.len()));
            self.buffer.extend_from_slice(now);
            self.file.bytes += now.len() as u64;
            bytes = later;
            if self.buffer.len() == CHUNK_BYTES {
                self.store().await?;
            }
        }
        Ok(())
    }

    /// Makes the rest durable. Nothing may be written afterwards.
    pub async fn finish(&mut self) -> Result<(), Error> {
        if self.buffer.is_empty() { Ok(()) } else { self.store().await }
    }

    async fn store(&mut self) -> Result<(), Error> {
        let Some(chunk) = self.file.chunks().next_back() else { return Ok(()) };
        let sealed = chunk.seal(&self.buffer);
        self.buffer.clear();
        self.files.write(vec![(chunk, sealed)], &mut self.failed).await
    }
}
