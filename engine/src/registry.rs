//! The registry: replicated records whose content the engine does not read, such as accounts.
//!
//! The server decides on what it has read, and [`crate::command::Transact`] writes the result if
//! none of that has changed (optimistic concurrency control). So rules about accounts can change
//! without a new version of the engine's rules. **Invariant**: no version is used for two writes
//! of one key, even if the record was removed in between.
//!
//! Apply reads only [`AGENT_QUOTA`], [`WITHHELD`], [`CAPACITIES`], and the lines that a
//! [`crate::command::AllotStaged`] names.

use crate::civil::LogTimeMs;
use crate::codec::{Decode, Encode};
use crate::ids::{HotelId, PartnerId};

/// The room-nights that one agent may hold in one hotel, as a `u32`; 0 for no limit.
pub const AGENT_QUOTA: Key = Key { table: 66, id: 0 };

/// The table of what admins keep from guests, by its id. A record is the reason, as a `String`.
pub const WITHHELD: u8 = 100;

/// The table of raised capacities, by [`crate::capacity::Capacity::id`]. A record is a `u32`.
pub const CAPACITIES: u8 = 106;

/// The table of [`Key::archive_count`]. A record is a `u64`.
pub const ARCHIVE_COUNTS: u8 = 107;

/// Names a record. Keys are ordered by table, then by id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct Key {
    /// The server assigns the numbers.
    pub table: u8,
    pub id: u128,
}

impl Key {
    /// The record that counts how often this key, or one of those that share the count, was archived.
    #[must_use]
    pub const fn archive_count(self) -> Self {
        Self { table: ARCHIVE_COUNTS, id: self.id % 1_021 }
    }
}

/// The command that wrote a record last.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Version {
    /// The index of its log entry.
    pub index: u64,
    /// Its place in that entry, from 1.
    pub command: u64,
}

/// What is stored under a key.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Value {
    /// At most [`crate::limits::REGISTRY_VALUE_BYTES_MAX`].
    pub bytes: Vec<u8>,
    /// A tick removes the record at this log time or later. Until then, readers must ignore it.
    pub expires_ms: Option<LogTimeMs>,
}

/// A value with its version.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Record {
    pub version: Version,
    pub value: Value,
}

/// What a note is about. The tags are part of the log's format: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Topic {
    User,
    Session,
    Partner,
    Invitation,
    ApiKey,
    SigningKey,
    Moderation,
    Transfer,
    Mirror,
    Payment,
    Fx,
}

/// What a transaction did, for the change feed. It contains neither secrets nor personal data.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Note {
    pub topic: Topic,
    /// The public id of what changed.
    pub subject: String,
    /// A past participle, such as `revoked`.
    pub action: String,
    pub before: Option<String>,
    pub after: Option<String>,
    pub partner: Option<PartnerId>,
    pub hotel: Option<HotelId>,
}

impl Note {
    #[must_use]
    pub fn new(topic: Topic, subject: &impl ToString, action: &str) -> Self {
        let (subject, action) = (subject.to_string(), action.to_owned());
        Self { topic, subject, action, before: None, after: None, partner: None, hotel: None }
    }

    /// Adds the old and the new value.
    #[must_use]
    pub fn changed(self, before: &str, after: &str) -> Self {
        Self { before: Some(before.to_owned()), after: Some(after.to_owned()), ..self }
    }

    /// Adds the organisation that it concerns.
    #[must_use]
    pub fn of(self, partner: PartnerId) -> Self {
        Self { partner: Some(partner), ..self }
    }
}
