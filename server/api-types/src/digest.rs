//! Digests that tell requests apart.

use serde::Serialize;

/// Digest of a query's JSON, with fields in declared order and defaults filled in.
pub fn fingerprint(question: &impl Serialize) -> u128 {
    // Serializing our own types cannot fail; the default is never used.
    first_128(&blake3::hash(&serde_json::to_vec(question).unwrap_or_default()))
}

/// The first 16 bytes of a hash as a number.
pub fn first_128(hash: &blake3::Hash) -> u128 {
    hash.as_bytes().iter().take(16).fold(0, |value, byte| (value << 8) | u128::from(*byte))
}
