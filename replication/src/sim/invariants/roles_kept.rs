//! Autopilot never makes a voter of a node whose role is that of a learner.

use crate::raft_types::Membership;
use crate::sim::autopilot::LEARNERS;
use crate::sim::net::address_of;
use crate::sim::world::world;

pub(crate) const LAW: &str = "roles kept";

/// Called for each committed membership.
pub(crate) fn check(index: u64, members: &Membership) {
    let learners = LEARNERS.map(|machine| address_of(machine).to_string());
    for id in members.voter_ids() {
        if members.get_node(&id).is_some_and(|voter| learners.contains(&voter.address)) {
            world().broke(LAW, format_args!("entry {index} lets the learner with id {id} vote"));
        }
    }
}
