//! Files and reports, as chunks in the object store or on the disks of a quorum.
//!
//! A chunk is named `<id of its file>.<number>` and ends with the BLAKE3 hash of its name and its
//! content. **Invariant:** a name is written with one content only, and no byte of a chunk is used
//! before its hash was checked.

mod chunk;
mod disks;

use std::path::PathBuf;

use bincode::{Decode, Encode};
use bytes::Bytes;
use holdfast_contract::import::Fault;
use holdfast_contract::problem::Problem;
use holdfast_objects::{Place, StoreError};
use holdfast_replication::Node;
use tokio::time::timeout;

pub use self::chunk::Chunk;
use self::disks::Disks;
use crate::limits::{CHUNK_BYTES, STORE_WAIT_MAX};

const FOLDER: &str = "chunks";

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

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("there is no intact copy")]
    Lost,
    #[error("{0}")]
    Unavailable(String),
}

impl From<StoreError> for Error {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::NotFound { .. } => Self::Lost,
            error => Self::Unavailable(error.to_string()),
        }
    }
}

impl From<Error> for Problem {
    fn from(error: Error) -> Self {
        tracing::warn!(
            %error,
            "the files of imports cannot be reached: uploads are answered 503 and jobs wait. \
             Guests see the earlier prices meanwhile. Check the object store, or the members and \
             their disks"
        );
        Fault::Storage.into()
    }
}

/// Where this deployment keeps files.
pub enum Files {
    Store(Place),
    Disks(Disks),
}

impl Files {
    pub fn new(node: Node, dir: PathBuf, store: Option<Place>) -> Self {
        store.map_or_else(|| Self::Disks(Disks::new(node, dir)), Self::Store)
    }

    /// Begins a file with a new id.
    pub fn create(&self, id: u128) -> Writer<'_> {
        Writer { files: self, file: File { id, bytes: 0 }, buffer: Vec::new(), failed: Vec::new() }
    }

    pub async fn read(&self, chunk: Chunk) -> Result<Bytes, Error> {
        match self {
            Self::Store(place) => {
                chunk.open(&in_time(place.get(&name(chunk))).await?).ok_or(Error::Lost)
            }
            Self::Disks(disks) => disks.read(chunk).await,
        }
    }

    /// Deletes a file everywhere, as far as possible; sweeps find the rest.
    pub async fn discard(&self, file: File) {
        if let Self::Disks(disks) = self {
            return disks.discard(file).await;
        }
        for chunk in file.chunks() {
            if self.remove(chunk).await.is_err() {
                return;
            }
        }
    }

    /// The chunks in the store, or on this node's disk.
    pub async fn list(&self) -> Result<Vec<Chunk>, Error> {
        match self {
            Self::Store(place) => {
                let listed = in_time(place.list(FOLDER, None)).await?.into_iter();
                Ok(listed.filter_map(|it| Chunk::named(it.name.rsplit('/').next()?)).collect())
            }
            Self::Disks(disks) => disks.list().await,
        }
    }

    /// Deletes one of [`Self::list`].
    pub async fn remove(&self, chunk: Chunk) -> Result<(), Error> {
        match self {
            Self::Store(place) => in_time(place.remove(&name(chunk))).await,
            Self::Disks(disks) => disks.remove(chunk).await,
        }
    }

    pub async fn keep_answering(&self) {
        match self {
            Self::Store(_) => std::future::pending().await,
            Self::Disks(disks) => disks.keep_answering().await,
        }
    }
}

/// A file that is being written, with at most one chunk in memory.
pub struct Writer<'a> {
    files: &'a Files,
    file: File,
    buffer: Vec<u8>,
    /// The members that have missed a chunk.
    failed: Vec<u64>,
}

impl Writer<'_> {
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
        match self.files {
            Files::Store(place) => in_time(place.put_once(&name(chunk), sealed)).await.map(drop),
            Files::Disks(disks) => disks.write(chunk, sealed, &mut self.failed).await,
        }
    }
}

fn name(chunk: Chunk) -> String {
    format!("{FOLDER}/{chunk}")
}

/// Bounds a request to the object store.
pub async fn in_time<T>(request: impl Future<Output = Result<T, StoreError>>) -> Result<T, Error> {
    let late = |_| Error::Unavailable("the object store did not answer in time".to_owned());
    Ok(timeout(STORE_WAIT_MAX, request).await.map_err(late)??)
}
