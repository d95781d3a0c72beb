//! The files of photos, in the object store or on the disks of a quorum.
//!
//! **Invariant:** a name is written with one content only, and no file is used before it was
//! compared with the digest in its record.

mod disks;

use std::fmt;
use std::io::{self, ErrorKind};
use std::path::PathBuf;

use bincode::{Decode, Encode};
use bytes::Bytes;
use futures_util::future::try_join_all;
use holdfast_contract::import::Fault;
use holdfast_contract::problem::Problem;
use holdfast_objects::{Place, StoreError};
use holdfast_replication::{Node, Stuck};
use tokio::time::timeout;

use self::disks::Disks;
pub use self::disks::write_whole;
use crate::IMMUTABLE;
use crate::limits::PHOTO_STORE_WAIT_MAX;
use crate::pixels::Format;

pub const FOLDER: &str = "files";

/// The files of one photo. Their names begin with this, as 40 hexadecimal digits.
#[derive(Debug, Clone, Copy, Encode, Decode)]
pub struct Set {
    /// The cluster that wrote them.
    pub origin: u32,
    /// A UUIDv7, which tells their age.
    pub id: u128,
}

impl Set {
    /// The set of a file, if the name is one of ours. Such a name is safe in a path.
    pub fn of(name: &str) -> Option<Self> {
        let (stem, _, _) = Format::parse(name)?;
        let (origin, id) = stem.split_at_checked(8).filter(|(_, id)| id.len() == 32)?;
        let (origin, id) = (u32::from_str_radix(origin, 16), u128::from_str_radix(id, 16));
        Some(Self { origin: origin.ok()?, id: id.ok()? })
    }
}

impl fmt::Display for Set {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:08x}{:032x}", self.origin, self.id)
    }
}

/// The first 128 bits of a BLAKE3 hash.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
pub struct Digest(pub u128);

impl Digest {
    pub fn of(content: &[u8]) -> Self {
        blake3::hash(content).into()
    }
}

impl From<blake3::Hash> for Digest {
    fn from(hash: blake3::Hash) -> Self {
        Self(holdfast_contract::digest::first_128(&hash))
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

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Self {
        Self::Unavailable(error.to_string())
    }
}

impl From<Error> for Problem {
    fn from(error: Error) -> Self {
        tracing::warn!(
            %error,
            "the files of photos cannot be reached: uploads wait or are answered 503, and guests \
             may see hotels without photos. Check the object store, or the members and their disks"
        );
        Fault::Storage.into()
    }
}

/// Where this deployment keeps the files.
pub enum Files {
    Store(Place),
    Disks(Disks),
}

impl Files {
    pub fn new(node: Node, dir: PathBuf, store: Option<Place>) -> Self {
        store.map_or_else(|| Self::Disks(Disks::new(node, dir)), Self::Store)
    }

    /// Makes all of them durable.
    pub async fn write(&self, files: &[(String, Bytes)]) -> Result<(), Error> {
        match self {
            Self::Store(place) => {
                try_join_all(files.iter().map(|file| put(place, file))).await.map(drop)
            }
            Self::Disks(disks) => disks.write(files).await,
        }
    }

    pub async fn read(&self, name: &str, digest: Digest) -> Result<Bytes, Error> {
        match self {
            Self::Store(place) => {
                let content = in_time(place.get(&object(name))).await?;
                if Digest::of(&content) == digest { Ok(content) } else { Err(Error::Lost) }
            }
            Self::Disks(disks) => disks.read(name, digest).await,
        }
    }

    /// The names in the store, or on this node's disk.
    pub async fn list(&self) -> Result<Vec<String>, Error> {
        match self {
            Self::Store(place) => {
                // It has no limit of time: there may be thousands of pages.
                let listed = place.list(FOLDER, None).await?.into_iter();
                Ok(listed.filter_map(|it| Some(it.name.rsplit('/').next()?.to_owned())).collect())
            }
            Self::Disks(disks) => disks.list().await,
        }
    }

    /// Deletes one of [`Self::list`].
    pub async fn remove(&self, name: &str) -> Result<(), Error> {
        match self {
            Self::Store(place) => in_time(place.remove(&object(name))).await,
            Self::Disks(disks) => disks.remove(name).await,
        }
    }

    /// Deletes files everywhere, as far as possible.
    pub async fn discard(&self, names: Vec<String>) {
        if let Self::Disks(disks) = self {
            return disks.discard(names).await;
        }
        for name in names {
            if self.remove(&name).await.is_err() {
                return;
            }
        }
    }

    pub async fn keep_answering(&self) {
        match self {
            Self::Store(_) => std::future::pending().await,
            Self::Disks(disks) => disks.keep_answering().await,
        }
    }
}

fn object(name: &str) -> String {
    format!("{FOLDER}/{name}")
}

async fn put(place: &Place, (name, content): &(String, Bytes)) -> Result<(), Error> {
    let format = Format::parse(name).map_or(Format::Jpeg, |(_, _, format)| format);
    let headers = (format.media_type(), IMMUTABLE);
    in_time(place.put_served(&object(name), content.clone(), headers)).await
}

/// Bounds a request to the object store.
pub async fn in_time<T>(request: impl Future<Output = Result<T, StoreError>>) -> Result<T, Error> {
    let late = |_| Error::Unavailable("the object store did not answer in time".to_owned());
    Ok(timeout(PHOTO_STORE_WAIT_MAX, request).await.map_err(late)??)
}

/// Fails if the disk is full: its reserve is for the log.
pub fn check_space(node: &Node) -> io::Result<()> {
    let is_full = matches!(node.status().stuck, Some(Stuck::DiskFull { .. }));
    if is_full { Err(ErrorKind::StorageFull.into()) } else { Ok(()) }
}
