//! Records of the registry that have moved to the archive, such as the receipts of old bookings.
//!
//! The archive never changes what it has. A record that is written again hides its archived
//! versions, and may follow them later. **Invariant**: each version has an id of its own there.

use std::sync::Arc;

use bincode::{Decode, Encode};
use xxhash_rust::xxh3::xxh3_128;

use crate::booking::Booking;
use crate::ids::BookingId;
use crate::registry::{Key, Record};
use crate::{Event, codec};

/// The version byte of an old record; those of bookings count from 2. Written from rules 2 on.
const VERSION: u8 = 128;

#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct OldRecord {
    pub key: Key,
    pub record: Arc<Record>,
}

/// What the archive keeps.
#[derive(Debug, Clone)]
pub enum Item {
    Booking(Arc<Booking>),
    Record(Arc<OldRecord>),
}

impl Item {
    /// What has left memory by this event.
    #[must_use]
    pub fn of(event: &Event) -> Option<Self> {
        match event {
            Event::BookingArchived(booking) => Some(Self::Booking(Arc::clone(booking))),
            Event::RecordArchived(record) => Some(Self::Record(Arc::clone(record))),
            _ => None,
        }
    }

    /// Its place among the ids of bookings.
    #[must_use]
    pub fn id(&self) -> BookingId {
        match self {
            Self::Booking(booking) => booking.id,
            Self::Record(old) => {
                BookingId(xxh3_128(&codec::encode(&(old.key, old.record.version))))
            }
        }
    }

    #[must_use]
    pub fn bytes(&self) -> Vec<u8> {
        match self {
            Self::Booking(booking) => super::record(booking),
            Self::Record(old) => [vec![VERSION], codec::encode(old)].concat(),
        }
    }

    /// Reads what [`Self::bytes`] wrote.
    pub fn read(bytes: &[u8]) -> Result<Self, codec::Error> {
        match bytes {
            [VERSION, body @ ..] => codec::decode(body).map(Self::Record),
            _ => Ok(Self::Booking(Arc::new(super::read(bytes)?))),
        }
    }
}
