//! The wrapped keys of guests in memory. Nearly every guest has one, which needs no allocation.
//!
//! **Invariant**: a guest's keys come out exactly as they went in.

use crate::booking::WrappedKey;
use crate::codec::{self, decode_first};
use crate::storage::{Marked, Table};

/// A key as the server wraps it: a version, the key's id, a nonce, the encrypted key and its tag.
type Usual = [u8; 1 + 16 + 24 + 32 + 16];

/// In place of a key: the guest's keys are in the other table.
const ELSEWHERE: Usual = [0; _];

/// A guest's digest. It has no alignment, so that a record has no gaps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[repr(C, packed)]
struct Guest(u128);

#[derive(Debug, Default)]
pub(crate) struct GuestKeys {
    all: Table<Guest, Usual>,
    unusual: Table<Guest, Vec<WrappedKey>>,
}

/// A guest's keys, ready for both tables.
#[derive(Debug)]
pub(super) struct Prepared(Guest, Usual, Option<Vec<WrappedKey>>);

fn id_in([_, rest @ ..]: &Usual) -> u128 {
    rest.first_chunk().copied().map_or(0, u128::from_be_bytes)
}

fn pack(key: &WrappedKey) -> Option<Usual> {
    key.bytes.as_slice().try_into().ok().filter(|bytes| is_usual(bytes, key.key))
}

fn is_usual(bytes: &Usual, key: u128) -> bool {
    id_in(bytes) == key && *bytes != ELSEWHERE
}

fn unpack(bytes: &Usual) -> Option<[WrappedKey; 1]> {
    (*bytes != ELSEWHERE).then(|| [WrappedKey { key: id_in(bytes), bytes: bytes.to_vec() }])
}

impl Prepared {
    /// Reads the first record of a snapshot's block, and returns its length too.
    pub fn decode(bytes: &[u8]) -> Result<(Self, usize), codec::Error> {
        // A list of one usual key, read without allocations.
        if let Ok(((guest, 1, key, length, usual), read)) =
            decode_first::<(u128, usize, u128, usize, Usual)>(bytes)
            && length == usual.len()
            && is_usual(&usual, key)
        {
            return Ok((Self(Guest(guest), usual, None), read));
        }
        let ((guest, keys), read) = decode_first(bytes)?;
        Ok((Self(Guest(guest), ELSEWHERE, Some(keys)), read))
    }
}

impl GuestKeys {
    /// The number of guests who have ever had a key.
    pub fn len(&self) -> usize {
        self.all.len()
    }

    pub fn prefetch(&self, guest: u128) {
        self.all.prefetch(&Guest(guest));
    }

    /// Looks at a guest's keys, oldest first, if the guest has ever had one.
    pub fn look<R>(&self, guest: u128, look: impl FnOnce(&[WrappedKey]) -> R) -> Option<R> {
        match self.all.look(&Guest(guest), unpack)? {
            Some(keys) => Some(look(&keys)),
            None => self.unusual.look(&Guest(guest), |keys| look(keys)),
        }
    }

    pub fn for_each(&self, mut look: impl FnMut(u128, &[WrappedKey])) {
        self.all.for_each(|guest, bytes| unpack(bytes).iter().for_each(|keys| look(guest.0, keys)));
        self.unusual.for_each(|guest, keys| look(guest.0, keys));
    }

    /// Adds a key, unless it is known already. Writer only.
    pub fn keep(&self, guest: u128, key: &WrappedKey) {
        match self.look(guest, |keys| keys.iter().any(|known| known.key == key.key)) {
            Some(true) => {}
            Some(false) => _ = self.change(guest, |keys| keys.push(key.clone())),
            None => {
                let usual = pack(key).unwrap_or_else(|| {
                    self.unusual.add(Guest(guest), vec![key.clone()]);
                    ELSEWHERE
                });
                self.all.add(Guest(guest), usual);
            }
        }
    }

    /// Writer only. `None` if the guest has never had a key.
    pub fn change(&self, guest: u128, change: impl FnOnce(&mut Vec<WrappedKey>)) -> Option<()> {
        let guest = Guest(guest);
        if let Some(keys) = self.all.look(&guest, unpack)? {
            // In this order, so that a reader always finds them.
            self.unusual.add(guest, keys.into());
            self.all.insert(guest, ELSEWHERE);
        }
        self.unusual.change(&guest, change)
    }

    /// As [`Table::load`].
    pub(super) fn load(&self, Prepared(guest, usual, unusual): Prepared) {
        self.all.load(guest, usual);
        if let Some(keys) = unusual {
            self.unusual.add(guest, keys);
        }
    }

    pub(super) fn index_loaded(&self) {
        self.all.index_loaded();
    }

    /// As [`Table::captured`].
    pub(super) fn captured<E>(
        &self,
        capture: u64,
        mut each: impl FnMut(u128, &[WrappedKey]) -> Result<(), E>,
    ) -> Result<(), E> {
        self.all.captured(capture, |guest, bytes| {
            unpack(bytes).iter().try_for_each(|keys| each(guest.0, keys))
        })?;
        self.unusual.captured(capture, |guest, keys| each(guest.0, keys))
    }
}

impl Marked for GuestKeys {
    fn mark(&self, capture: u64) {
        self.all.mark(capture);
        self.unusual.mark(capture);
    }

    fn unmark(&self) {
        self.all.unmark();
        self.unusual.unmark();
    }
}
