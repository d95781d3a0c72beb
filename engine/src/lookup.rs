//! Lookups: what bookings and waitlist entries are found by, besides their ids.
//!
//! A lookup is a hash, so whoever uses one checks the records that it finds. The archive stores
//! these hashes. **Invariant**: they never change.

use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::booking::Booking;
use crate::codec;
use crate::command::Principal;
use crate::ids::{BookingId, HotelIx};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Lookup(pub u64);

impl Lookup {
    /// By [`crate::ids::BookingId::reference`].
    #[must_use]
    pub fn reference(reference: &str) -> Self {
        Self(xxh3_64_with_seed(reference.as_bytes(), 1))
    }

    /// By the digest of a guest's address.
    #[must_use]
    pub fn address(digest: u128) -> Self {
        Self(xxh3_64_with_seed(&digest.to_le_bytes(), 2))
    }

    /// By who has made it. Of bookings, it finds only those of guests.
    #[must_use]
    pub fn principal(principal: Principal) -> Self {
        Self(xxh3_64_with_seed(&codec::encode(&principal), 3))
    }

    pub(crate) fn hotel(hotel: HotelIx) -> Self {
        Self(hotel.0.into())
    }

    /// All that find this booking.
    pub fn of(booking: &Booking) -> impl Iterator<Item = Self> + use<> {
        std::iter::once(Self::of_id(booking.id)).chain(Self::of_guest(booking))
    }

    #[inline]
    pub(crate) fn of_id(id: BookingId) -> Self {
        Self(xxh3_64_with_seed(&id.reference_digits(), 1))
    }

    pub(crate) fn of_guest(booking: &Booking) -> impl Iterator<Item = Self> + use<> {
        let guest = booking.principal.is_guest().then(|| Self::principal(booking.principal));
        std::iter::once(Self::address(booking.guest.guest)).chain(guest)
    }
}
