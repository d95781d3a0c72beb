//! Set version: names a newer version with which the log is written or applied from here on.
//!
//! The leader proposes it once every member has reported that it supports the version. Clients
//! cannot.

use crate::codec::{Decode, Encode};
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::rules::Feature;
use crate::state::Writer;
use crate::version::{Lacking, Versioned};

/// Puts a version in force, from the next command on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct SetVersion {
    pub of: Versioned,
    pub version: u32,
}

impl SetVersion {
    /// Refused: a version older than the log's. The current version succeeds and changes nothing. A
    /// version that this build lacks gets no outcome: see [`Writer::lacking`].
    pub(crate) fn apply(self, writer: &mut Writer) -> Outcome {
        let Self { of, version } = self;
        let now = writer.shared.version(of);
        if version == now {
            return Outcome::Done;
        }
        if version < now {
            return Code::StateConflict.into();
        }
        if !writer.able.has(of, version) {
            let newest = writer.able.newest(of);
            writer.lacking = Some(Lacking { of, version, newest });
            return Code::Invariant.into();
        }
        // From here the command must succeed.
        let had_history = writer.shared.has(Feature::CalendarHistory);
        writer.shared.versions.set(of, version);
        if !had_history {
            writer.announce_history();
        }
        if of == Versioned::Zones {
            writer.rebind_zones();
        }
        Outcome::Done
    }
}
