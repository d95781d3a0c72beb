//! Autopilot: nodes join, replace each other and leave without an operator (ADR 0057).
//!
//! A node *applies* for its place, again and again until it has it, and the leader grants one step
//! at a time. So the log needs no record of who wants what, and a new leader simply goes on.
//!
//! ```text
//! no id ──every seed is empty───────────────────────────────► voter, as a founder
//!   │                                                           ▲
//!   └──the leader adds its disk──► learner ──stable, and asks───┘
//!                                   │  ▲     to vote
//!             stops, or is silent   ▼  │  applies again
//!                                  removed
//! ```
//!
//! **Invariant**: an id belongs to one disk for ever, and Raft does not run on a node without an
//! id. So a wiped node cannot vote for the one that it was.

mod applicant;
mod contacts;
mod newcomer;
mod steward;

pub(super) use applicant::Applicant;
pub(super) use newcomer::Newcomer;
pub(crate) use steward::Steward;

use crate::network::remote_call::application::Verdict;
use crate::options::Autopilot;

impl Autopilot {
    /// Seeds found a cluster only if they agree on this.
    fn checksum_of_seeds(&self) -> u64 {
        xxhash_rust::xxh3::xxh3_64(Vec::from_iter(self.seeds.clone()).join(",").as_bytes())
    }

    /// What a node without a log answers.
    fn empty(&self, disk: u128) -> Verdict {
        Verdict::Empty { disk, seeds: self.checksum_of_seeds() }
    }
}
