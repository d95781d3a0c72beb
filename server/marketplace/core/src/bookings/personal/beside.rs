//! Personal data that is stored beside a booking, such as the buyer on its receipt.
//!
//! **Invariant:** it is encrypted with the key that the booking has then, and is lost with that key.

use holdfast_engine::booking::{Booking, Sealed};
use zeroize::Zeroizing;

use crate::app::App;
use crate::seal::GuestKey;

impl App {
    /// `context` is the id of the record that will have it. `None` if the key was destroyed.
    pub fn seal_beside(&self, booking: &Booking, context: u128, plain: &[u8]) -> Option<Sealed> {
        self.seal_like(&booking.guest, context, plain)
    }

    /// The same with the key of `other`, for a copy that must be lost together with it.
    pub fn seal_like(&self, other: &Sealed, context: u128, plain: &[u8]) -> Option<Sealed> {
        let Sealed { guest, key, .. } = *other;
        Some(Sealed { guest, key, bytes: self.key_of(other)?.seal(context, plain) })
    }

    /// `None` if the key was destroyed, or does not open it.
    pub fn open_beside(&self, sealed: &Sealed, context: u128) -> Option<Zeroizing<Vec<u8>>> {
        self.key_of(sealed)?.open(context, &sealed.bytes).ok()
    }

    fn key_of(&self, sealed: &Sealed) -> Option<GuestKey> {
        let wrapped = self.reader().guest_key(sealed.guest, sealed.key)?;
        self.sealer().unwrap_guest_key(sealed.guest, &wrapped.bytes).ok()
    }
}
