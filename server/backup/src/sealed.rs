//! Adds a checksum to the objects that have none of their own: bundles and lists.
//!
//! **Invariant**: the hash covers the object's name, so an object in another's place is damaged.

use holdfast_snapshot::backup::{Hash, Hashing};

const MAGIC: &[u8; 8] = b"HFSEALD1";

pub(crate) fn seal(name: &str, body: &[u8]) -> Vec<u8> {
    [MAGIC.as_slice(), hash(name, body).0.as_slice(), body].concat()
}

/// The body, unless the object is damaged.
pub(crate) fn open<'a>(name: &str, object: &'a [u8]) -> Option<&'a [u8]> {
    let (sum, body) = object.strip_prefix(MAGIC.as_slice())?.split_first_chunk::<32>()?;
    (hash(name, body).0 == *sum).then_some(body)
}

/// Takes a field from the front of a body.
pub(crate) fn take<const N: usize>(body: &mut &[u8]) -> Option<[u8; N]> {
    let whole = *body;
    let (field, rest) = whole.split_first_chunk::<N>()?;
    *body = rest;
    Some(*field)
}

pub(crate) fn take_u64(body: &mut &[u8]) -> Option<u64> {
    take(body).map(u64::from_le_bytes)
}

/// Adds bytes after their length.
pub(crate) fn put_bytes(body: &mut Vec<u8>, bytes: &[u8]) {
    body.extend((bytes.len() as u64).to_le_bytes());
    body.extend_from_slice(bytes);
}

/// Takes what [`put_bytes`] has added.
pub(crate) fn take_bytes<'a>(body: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = usize::try_from(take_u64(body)?).ok()?;
    let whole = *body;
    let (bytes, rest) = whole.split_at_checked(length)?;
    *body = rest;
    Some(bytes)
}

fn hash(name: &str, body: &[u8]) -> Hash {
    let mut hashing = Hashing::default();
    hashing.update(name.as_bytes());
    hashing.update(body);
    hashing.hash()
}
