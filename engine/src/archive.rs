//! The archive: finished bookings that have left memory, as records, and what the state keeps of
//! them.
//!
//! Defines the bytes of a record, and the count and digest by which replicas compare their archives
//! and by which an archive on disk is checked. Where records are stored is decided elsewhere.
//! **Invariant**: the digest is a sum over the records, so it can be computed again from them in
//! any order.

mod old_record;

use xxhash_rust::xxh3::xxh3_128;

pub use self::old_record::{Item, OldRecord};
use crate::booking::Booking;
use crate::codec::{self, Decode, Encode};

/// What the state keeps of everything that was ever archived.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct Archived {
    /// Bookings and [`OldRecord`]s.
    pub bookings: u64,
    /// The sum of the records' digests.
    pub digest: u128,
}

impl Archived {
    /// Counts one more record.
    pub fn add(&mut self, record: &[u8]) {
        self.bookings += 1;
        self.digest = self.digest.wrapping_add(xxh3_128(record));
    }

    /// What was archived since an earlier value.
    #[must_use]
    pub const fn since(self, earlier: Self) -> Self {
        Self {
            bookings: self.bookings.saturating_sub(earlier.bookings),
            digest: self.digest.wrapping_sub(earlier.digest),
        }
    }
}

/// Version bytes of records whose terms are in the later form, and in the earlier form.
pub(crate) const VERSION: u8 = 3;
pub(crate) const VERSION_BEFORE: u8 = 2;

/// A booking as the archive keeps it: a version byte, then the encoded booking. A booking with
/// terms in the earlier form has the same record as ever.
#[must_use]
pub fn record(booking: &Booking) -> Vec<u8> {
    let mut record = Vec::with_capacity(512);
    record.push(if booking.terms.is_later_form() { VERSION } else { VERSION_BEFORE });
    codec::encode_into(booking, &mut record);
    record
}

/// Reads what [`record`] wrote.
pub fn read(record: &[u8]) -> Result<Booking, codec::Error> {
    let (&version, body) = record.split_first().ok_or(codec::Error::Empty)?;
    if !(VERSION_BEFORE..=VERSION).contains(&version) {
        return Err(codec::Error::Record { found: version });
    }
    let (booking, read) = codec::decode_first(body)?;
    match body.len().saturating_sub(read) {
        0 => Ok(booking),
        extra => Err(codec::Error::Trailing { extra }),
    }
}
