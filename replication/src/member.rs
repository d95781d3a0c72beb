//! The members of a group: as the log names them, with the disk with which they acknowledge entries,
//! and as operators see and change them.
//!
//! **Invariant**: only the disk that a node had when it became a member may speak under that node's
//! id. A machine that was wiped is not that member any more.

use std::fmt;
use std::time::Duration;

/// Stands for any disk. Each disk gets a random id when its log is made.
pub(crate) const ANY_DISK: u128 = 0;

/// Stands for a node that has no id yet, and for whichever node answers at an address.
pub(crate) const NO_ID: u64 = 0;

/// What a membership entry says about a node.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Member {
    /// `host:port` for other nodes; empty for a standalone node.
    pub address: String,
    pub disk: u128,
}

impl Member {
    /// A node of which only the address is known.
    pub fn at(address: impl Into<String>) -> Self {
        Self { address: address.into(), disk: ANY_DISK }
    }
}

impl fmt::Display for Member {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.address)
    }
}

/// Whether a disk's id is the expected one.
pub(crate) fn is_meant(meant: u128, shown: u128) -> bool {
    meant == ANY_DISK || meant == shown
}

/// A change to a group's members.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Change {
    /// Adds the node at `address`, which must run without a log, as a learner: it receives the log,
    /// but votes only after it was promoted.
    AddLearner { node: u64, address: String },
    /// Makes a learner that has caught up a voter.
    Promote { node: u64 },
    /// Removes a voter or a learner.
    Remove { node: u64 },
    /// Transfers leadership to a voter, or to the most advanced one if none is named.
    Transfer { to: Option<u64> },
    /// Puts the newest versions in force, even if members hold them back.
    SwitchVersions,
}

/// Why a change was not made.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChangeError {
    /// Nothing was changed, for this reason.
    #[error("{0}")]
    Refused(String),
    /// Nothing was changed: no leader took the request.
    #[error("no node is known to lead")]
    NotLeader { leader: Option<u64> },
    /// It may have been changed: look at the members.
    #[error("whether it was done is not known: {0}")]
    Unknown(String),
}

/// The role of a member in its group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberRole {
    Learner,
    Voter,
    Leader,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberStatus {
    pub node: u64,
    pub role: MemberRole,
    pub address: String,
    /// Index up to which it has the leader's log. `None` if the leader was not asked.
    pub matched: Option<u64>,
    /// How long ago the leader last heard from it.
    pub heard: Option<Duration>,
}
