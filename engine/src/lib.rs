//! Holdfast's engine: the replicated state machine of a hotel marketplace.
//!
//! It contains all inventory, holds and bookings, and the rules that change them. It has no I/O,
//! threads, clocks or randomness: time and ids arrive in commands.
//!
//! **Invariant**: the state is a function of the log alone. One [`Writer`] applies; any number of
//! [`Reader`]s read, and admit requests. Cells, rates and indexes are read without a lock. A hold,
//! booking or key is locked only while that one record is copied, which delays the writer only if
//! it needs the same record.

#![deny(clippy::unwrap_used, clippy::indexing_slicing, clippy::cast_possible_truncation)]
#![cfg_attr(test, allow(clippy::unwrap_used, clippy::indexing_slicing))]

// Lets unit tests use the drafts of the integration tests.
#[cfg(test)]
extern crate self as holdfast_engine;

pub mod admission;
pub mod archive;
pub mod ari;
pub mod block;
pub mod booking;
pub mod calendar;
pub mod capacity;
pub mod catalogue;
pub mod civil;
pub mod codec;
pub mod cold;
pub mod command;
pub mod digest;
pub mod dry_run;
mod encoding;
pub mod event;
pub mod explain;
pub mod few;
mod hash;
pub mod hold;
pub mod ids;
pub mod inventory;

pub mod limits;
pub mod lookup;
pub mod money;
pub mod offers;
mod outcome;
pub mod party;
pub mod prefetch;
pub mod promo;
pub mod quote;
pub mod rates;
pub mod refusal;
pub mod registry;
mod released;
pub mod report;
pub mod rules;
pub mod search;
pub mod state;
pub mod stay;
pub mod storage;
pub mod sync;
pub mod trial;
pub mod verify;
mod version;
pub mod visitor;
pub mod waitlist;
pub mod zone;

pub use admission::{Admission, Demand, Ticket};
pub use civil::{Night, Weekdays};
pub use command::{Batch, Command, Idempotency, Owner, Principal, Verb};
pub use encoding::Encoding;
pub use event::Event;
pub use outcome::Outcome;
pub use refusal::{Blocker, Code, Refusal};
pub use released::entries::StoredBatch;
pub use rules::{Feature, Rules};
pub use state::{Bounds, Reader, Share, Shares, State, Writer};
pub use verify::Verifier;
pub use version::{Able, Lacking, Versioned};

// For builds with a model checker's atomics or with a bug put back (see `sync`). They compile the
// integration tests' test data into the engine, because such a build contains only the engine.
#[cfg(all(test, holdfast_checked))]
#[path = "../tests"]
#[allow(clippy::cast_possible_truncation, clippy::duplicate_mod, reason = "test code")]
mod checked {
    #[cfg(not(holdfast_sync = "loom"))]
    pub mod mix;
    pub mod schedules;
    #[allow(dead_code)] // Only a few of its parts are needed here.
    pub mod world;
}
#[cfg(all(test, holdfast_checked, not(holdfast_sync = "loom")))]
use checked::mix;
#[cfg(all(test, holdfast_checked))]
use checked::world;
