//! A change of the voters by autopilot adds one, or replaces one by a node at the same address. So
//! their number never falls.

use crate::raft_types::Membership;
use crate::sim::world::{Counts, world};

pub(crate) const LAW: &str = "voters kept";

/// Called for each committed membership but the first.
pub(crate) fn check(index: u64, before: &Membership, now: &Membership) {
    let (gone, come) = (only_in(before, now), only_in(now, before));
    match (gone.len(), come.len()) {
        (0, 0) => {}
        (0, 1) => Counts::add(&world().counts.voters_added),
        (1, 1) if gone == come => Counts::add(&world().counts.voters_replaced),
        _ => world().broke(
            LAW,
            format_args!("entry {index} replaces the voters at {gone:?} by those at {come:?}"),
        ),
    }
}

/// The addresses of the voters that only `one` has. Of a joint membership, its goal counts.
fn only_in(one: &Membership, other: &Membership) -> Vec<String> {
    let goal = |of: &Membership| of.get_joint_config().last().cloned().unwrap_or_default();
    let (ours, theirs) = (goal(one), goal(other));
    let voters = ours.difference(&theirs).filter_map(|id| one.get_node(id));
    voters.map(|voter| voter.address.clone()).collect()
}
