//! The state: one [`Writer`] that applies the log, any number of [`Reader`]s.

mod agents;
mod archive;
pub mod arrivals;
mod audit;
mod bases;
mod blocks;
mod booking_table;
mod bookings;
mod bounds;
mod capture;
mod check_outs;
mod closures;
mod cooling;
mod damage;
mod directory;
mod due;
pub(crate) mod expiry;
mod guest_keys;
pub(crate) mod history;
pub(crate) mod hotel_holds;
pub mod keys;
mod ledger;
mod listing;
mod lookups;
mod lost_values;
mod networks;
mod old_records;
mod out_of_order;
pub(crate) mod owners;
mod people;
mod prefetching;
mod promos;
mod quota;
mod reader;
mod references;
mod registry;
mod retirement;
mod share;
pub(crate) mod shared;
mod slots;
mod standing;
mod usage;
mod versions;
mod waitlist;
mod writer;

pub use bounds::{Bounds, Share, Shares};
pub use capture::{Capture, Decoded, LoadError, Loading, Part, Sales};
pub use history::Revision;
pub use listing::Listed;
pub use quota::Unpaid;
pub use reader::Reader;
pub use registry::Registry;
pub use shared::Shared;
pub use writer::Writer;

use crate::version::Able;

/// Creates states. A new one is as it is before the first command of its log.
#[derive(Debug)]
pub struct State;

impl State {
    /// The writer and a reader of an empty state.
    #[must_use]
    #[allow(clippy::new_ret_no_self)] // A state is only used through its two halves.
    pub fn new() -> (Writer, Reader) {
        Self::within(Bounds::default())
    }

    /// The same with other bounds, for tests that reach them. The same log gives another state
    /// under other bounds.
    #[must_use]
    pub fn within(bounds: Bounds) -> (Writer, Reader) {
        Self::made(bounds, Able::default())
    }

    /// The same with other versions than this build has.
    #[must_use]
    pub fn able(able: Able) -> (Writer, Reader) {
        Self::made(Bounds::default(), able)
    }

    fn made(bounds: Bounds, able: Able) -> (Writer, Reader) {
        let shared = std::sync::Arc::new(Shared::new(&bounds, &able));
        (Writer::new(std::sync::Arc::clone(&shared), bounds, able), Reader { shared })
    }
}
