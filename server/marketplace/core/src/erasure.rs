//! The record of an erasure, and lists of such records as backups and restores carry them.
//!
//! A record says what to erase by ids alone, so it can be applied again to an older state.
//! **Invariant:** records never change and are never removed.
//!
//! ```text
//! list | magic "HFERASE1" 8 | BLAKE3-256 of the rest 32 | total u64 | (id u128, record) … |
//! ```

use std::collections::BTreeMap;
use std::path::Path;

use holdfast_engine::codec::{self, Decode, Encode};
use holdfast_engine::ids::UserId;

use crate::registry::{Row, Table};

const MAGIC: &[u8] = b"HFERASE1";
/// The list that a restore leaves in a data directory, until the node has applied it.
pub const PENDING_FILE: &str = "erasures.pending";

/// What was erased; stored by an id that begins with the time.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Erasure {
    pub user: Option<UserId>,
    /// The keyed digest of the e-mail address.
    pub address: u128,
    /// Whether the address was the person's: it was verified, or an operator named it.
    pub owns_address: bool,
    /// The ids of the destroyed keys.
    pub keys: Vec<u128>,
}

impl Row for Erasure {
    type Id = u128;
    const TABLE: Table = Table::Erasures;
}

/// Some erasures, by id.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct List {
    /// How many the cluster had in all, including these.
    pub total: u64,
    pub erasures: BTreeMap<u128, Erasure>,
}

impl List {
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut body = self.total.to_le_bytes().to_vec();
        self.erasures.iter().for_each(|erasure| codec::encode_into(&erasure, &mut body));
        [MAGIC, blake3::hash(&body).as_bytes(), &body].concat()
    }

    /// `None` if the bytes are damaged, or of another version.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (sum, body) = bytes.strip_prefix(MAGIC)?.split_first_chunk::<32>()?;
        let (total, mut rest) = body.split_first_chunk().filter(|_| blake3::hash(body) == *sum)?;
        let mut erasures = BTreeMap::new();
        while !rest.is_empty() {
            let ((id, erasure), read) = codec::decode_first(rest).ok()?;
            erasures.insert(id, erasure);
            rest = rest.get(read..)?;
        }
        Some(Self { total: u64::from_le_bytes(*total), erasures })
    }
}

/// Whether this node's state may still have people who were erased after its backup was written.
pub fn are_pending(data_dir: &Path) -> bool {
    data_dir.join(PENDING_FILE).exists()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_of_erasures_keeps_its_layout_and_any_damage_is_detected() {
        let erasure =
            Erasure { user: Some(UserId(2)), address: 3, owns_address: true, keys: vec![4] };
        let list = List { total: 5, erasures: [(1, erasure)].into() };
        let bytes = list.to_bytes();
        let mut body = Vec::new();
        codec::encode_into(&(5u64, 1u128, Some(2u128), 3u128, true, vec![4u128]), &mut body);
        assert_eq!((&bytes[..8], &bytes[40..]), (&b"HFERASE1"[..], &body[..]));
        assert_eq!(List::from_bytes(&bytes), Some(list));
        for at in 0..bytes.len() {
            let mut changed = bytes.clone();
            changed[at] ^= 1;
            assert_eq!((List::from_bytes(&changed), List::from_bytes(&bytes[..at])), (None, None));
        }
    }
}
