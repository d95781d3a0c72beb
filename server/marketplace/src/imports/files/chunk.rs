//! The name of a chunk, and the hash that protects its content.

use std::fmt;

use bincode::{Decode, Encode};
use bytes::Bytes;
use holdfast_blobs::files::Blob;
use holdfast_blobs::on_disks::IMPORTS;
use holdfast_replication::Topic;

/// Nodes of different builds exchange its encoding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
pub struct Chunk {
    pub file: u128,
    /// From 0.
    pub number: u64,
}

impl Blob for Chunk {
    type Name = Self;

    const TOPIC: Topic = Topic::Files;
    const STORE_FOLDER: &'static str = "chunks";
    const DISK_FOLDER: &'static str = IMPORTS;

    fn parse_name(name: &str) -> Option<Self> {
        let (file, number) = name.split_once('.')?;
        Some(Self { file: u128::from_str_radix(file, 16).ok()?, number: number.parse().ok()? })
    }

    fn name(&self) -> Self {
        *self
    }

    fn verify(&self, sealed: &Bytes) -> Option<Bytes> {
        let (content, hash) = sealed.split_last_chunk::<{ blake3::OUT_LEN }>()?;
        (self.checksum(content) == *hash).then(|| sealed.slice(..content.len()))
    }
}

impl Chunk {
    /// The bytes to store.
    pub fn seal(self, content: &[u8]) -> Vec<u8> {
        [content, self.checksum(content).as_bytes()].concat()
    }

    fn checksum(self, content: &[u8]) -> blake3::Hash {
        blake3::Hasher::new().update(self.to_string().as_bytes()).update(content).finalize()
    }
}

impl fmt::Display for Chunk {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:032x}.{:04}", self.file, self.number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_chunk_that_is_damaged_cut_or_misplaced_has_no_content() {
        let chunk = Chunk { file: 7, number: 1 };
        let sealed = Bytes::from(chunk.seal(b"rooms"));
        assert_eq!(chunk.verify(&sealed).unwrap(), "rooms");
        assert_eq!(Chunk { number: 2, ..chunk }.verify(&sealed), None);
        for at in 0..sealed.len() {
            let mut damaged = sealed.to_vec();
            damaged[at] ^= 1;
            assert_eq!(
                (chunk.verify(&damaged.into()), chunk.verify(&sealed.slice(..at))),
                (None, None)
            );
        }
    }
}
