//! The wrapped keys of guests in memory. Nearly every guest has one, which needs no allocation.
//!
//! **Invariant**: a guest's keys come out exactly as they went in.

use super::Shared;
use crate::booking::WrappedKey;
use crate::ids::UserId;
use crate::storage::Table;

/// A key as the server wraps it: a version, the key's id, a nonce, the encrypted key and its tag.
const WRAPPED_BYTES: usize = 1 + 16 + 24 + 32 + 16;

/// By the guest's digest, which has the alignment of an id here.
pub(crate) type GuestKeys = Table<UserId, Packed>;

#[derive(Debug, Clone)]
pub(crate) enum Packed {
    One([u8; WRAPPED_BYTES]),
    Other(Vec<WrappedKey>),
}

fn id_in([_, rest @ ..]: &[u8; WRAPPED_BYTES]) -> u128 {
    rest.first_chunk().copied().map_or(0, u128::from_be_bytes)
}

impl From<Vec<WrappedKey>> for Packed {
    fn from(keys: Vec<WrappedKey>) -> Self {
        if let [only] = keys.as_slice()
            && let Ok(bytes) = only.bytes.as_slice().try_into()
            && id_in(&bytes) == only.key
        {
            return Self::One(bytes);
        }
        Self::Other(keys)
    }
}

impl Packed {
    pub fn unpack(&self) -> Vec<WrappedKey> {
        match self {
            Self::One(bytes) => vec![WrappedKey { key: id_in(bytes), bytes: bytes.to_vec() }],
            Self::Other(keys) => keys.clone(),
        }
    }
}

impl Shared {
    /// Looks at a guest's keys, oldest first, if the guest has ever had one.
    pub(crate) fn look_at_guest_keys<R>(
        &self,
        guest: u128,
        look: impl FnOnce(&[WrappedKey]) -> R,
    ) -> Option<R> {
        self.guest_keys.look(&UserId(guest), |packed| match packed {
            Packed::One(_) => look(&packed.unpack()),
            Packed::Other(keys) => look(keys),
        })
    }

    /// Changes them. Writer only.
    pub(crate) fn change_guest_keys(
        &self,
        guest: u128,
        change: impl FnOnce(&mut Vec<WrappedKey>),
    ) -> Option<()> {
        self.guest_keys.change(&UserId(guest), |packed| {
            let mut keys = match packed {
                Packed::One(_) => packed.unpack(),
                Packed::Other(keys) => std::mem::take(keys),
            };
            change(&mut keys);
            *packed = keys.into();
        })
    }
}
