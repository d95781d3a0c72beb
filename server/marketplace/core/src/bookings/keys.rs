//! The keys that a booking has had besides its present one. Each address has its own.
//!
//! Receipts, stored answers and mails keep the key of their time. **Invariant:** a key is recorded
//! before the booking gives it up, so an erasure finds it.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_api_types::error::Error;
use holdfast_api_types::error::account::check_room;
use holdfast_engine::booking::{Booking, Sealed};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::BookingId;

use crate::app::{App, OnBehalfOf};
use crate::grants::{self, Grant};
use crate::limits::{ADDRESS_GRANT_MS, ADDRESSES_MAX};
use crate::registry::{Row, Table};

#[derive(Default, Encode, Decode)]
pub struct BookingKeys {
    /// The digest of each address, with the id of its key; oldest first.
    pub former: Vec<(u128, u128)>,
    /// The keys that open nothing of this booking any more, although other guests may still need them.
    pub erased: BTreeSet<u128>,
    /// When each of the latest addresses was entered. A correction may fail, or lose to another one.
    entered: BTreeMap<u128, LogTimeMs>,
}

impl Row for BookingKeys {
    type Id = BookingId;
    const TABLE: Table = Table::BookingKeys;
}

/// Of the access that an address has to a booking.
pub(super) const fn grant_id(booking: BookingId, address: u128) -> u128 {
    booking.0 ^ address
}

impl App {
    pub fn is_erased_for(&self, booking: BookingId, key: u128) -> bool {
        matches!(self.row::<BookingKeys>(booking), Ok(Some(keys)) if keys.erased.contains(&key))
    }

    /// When the booking got its present address.
    pub(super) fn addressed_ms(&self, booking: &Booking) -> Result<LogTimeMs, Error> {
        let keys = self.row::<BookingKeys>(booking.id)?.unwrap_or_default();
        Ok(keys.entered.get(&booking.guest.guest).copied().unwrap_or(booking.created_ms))
    }

    /// Whether this part of a booking is not erased.
    pub fn has_key(&self, booking: BookingId, sealed: &Sealed) -> bool {
        self.reader().guest_key(sealed.guest, sealed.key).is_some()
            && !self.is_erased_for(booking, sealed.key)
    }
}

impl OnBehalfOf<'_> {
    /// Call it before a booking gets this data. An address that staff have entered has its access from them.
    pub(super) async fn record_new_address(
        self,
        booking: &Booking,
        new: &Sealed,
    ) -> Result<(), Error> {
        let old = (booking.guest.guest, booking.guest.key);
        if self.app.is_erased_for(booking.id, new.key) {
            return Err(Error::GuestErased);
        }
        if old.0 == new.guest {
            return Ok(());
        }
        let recorded = self.transact(None, |transaction| {
            let mut keys: BookingKeys = transaction.get(booking.id)?.unwrap_or_default();
            if !keys.former.contains(&old) {
                check_room(keys.former.len(), ADDRESSES_MAX)?;
                keys.former.push(old);
            }
            let others = keys.entered.iter().filter(|(address, _)| **address != old.0);
            if let Some((&oldest, _)) = others.min_by_key(|(_, at)| **at)
                && keys.entered.len() > ADDRESSES_MAX
            {
                keys.entered.remove(&oldest);
            }
            keys.entered.insert(new.guest, self.app.now_ms());
            transaction.put(booking.id, &keys);
            let id = grant_id(booking.id, new.guest);
            if !booking.principal.is_guest()
                || keys.former.first().is_some_and(|(first, _)| *first == new.guest)
            {
                return Ok(());
            }
            if self.acting().is_staff() {
                return grants::grant(
                    transaction,
                    self.principal,
                    id,
                    self.app.now_ms() + ADDRESS_GRANT_MS,
                );
            }
            if let Some(grant) = transaction.get::<Grant>(grant_id(booking.id, old.0))? {
                transaction.put(id, &grant);
            }
            Ok(())
        });
        recorded.await.map(drop)
    }
}
