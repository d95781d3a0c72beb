//! The files of photos, in the object store or on the disks of a quorum.
//!
//! **Invariant:** a name is written with one content only, and no file is used before it was
//! compared with the digest in its record.

use std::io::{self, Write};
use std::path::Path;
use std::{fmt, fs};

use bincode::{Decode, Encode};
use bytes::Bytes;
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::error::photo::PhotoError;
use holdfast_blobs::Headers;
use holdfast_blobs::files::Blob;
pub use holdfast_blobs::files::{Error, check_space, in_time};
use holdfast_blobs::on_disks::PHOTOS;
use holdfast_images::pixels::Format;
use holdfast_replication::Topic;

use crate::photos::IMMUTABLE;

pub type Files = holdfast_blobs::files::Files<PhotoFile>;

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
        let origin = u32::from_str_radix(origin, 16);
        let id = u128::from_str_radix(id, 16);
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
        Self(holdfast_api_types::digest::first_128(&hash))
    }
}

/// One size of a photo, in one format.
pub struct PhotoFile {
    pub name: String,
    pub digest: Digest,
}

impl Blob for PhotoFile {
    type Name = String;

    const TOPIC: Topic = Topic::Photos;
    const STORE_FOLDER: &'static str = FOLDER;
    const DISK_FOLDER: &'static str = PHOTOS;

    fn parse_name(name: &str) -> Option<String> {
        Set::of(name).map(|_| name.to_owned())
    }

    fn headers(name: &Self::Name) -> Option<Headers> {
        let format = Format::parse(name).map_or(Format::Jpeg, |(_, _, format)| format);
        Some(Headers { content_type: format.media_type(), cache_control: IMMUTABLE })
    }

    fn name(&self) -> String {
        self.name.clone()
    }

    fn verify(&self, stored: &Bytes) -> Option<Bytes> {
        (Digest::of(stored) == self.digest).then(|| stored.clone())
    }
}

/// Logs why a file cannot be reached, and returns the error for a client.
pub fn storage_error(error: Error) -> crate::Error {
    tracing::warn!(
        %error,
        "the files of photos cannot be reached: uploads wait or are answered 503, and guests \
         may see hotels without photos. Check the object store, or the members and their disks"
    );
    PhotoError::Upload(ImportError::Storage).into()
}

/// Writes a file that has no digest: it appears whole or not at all. One writer at a time.
pub fn write_whole(path: &Path, content: &[u8]) -> io::Result<()> {
    let unfinished = path.with_file_name("unfinished");
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    let mut file = fs::File::create(&unfinished)?;
    file.write_all(content)?;
    file.sync_all()?;
    fs::rename(unfinished, path)
}
