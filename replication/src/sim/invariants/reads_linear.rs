//! A linearizable read on any node sees everything that any client was told before the read began.

use holdfast_engine::Reader;
use holdfast_engine::ids::HoldId;

use crate::reads::ReadIndex;
use crate::sim::world::world;

pub(crate) const LAW: &str = "reads linear";

/// What clients had been told before the read began: the highest index, and a hold.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Before {
    pub index: u64,
    pub hold: Option<u128>,
}

pub(crate) fn check(node: u64, before: Before, point: ReadIndex, reader: &Reader) {
    if point.index < before.index {
        world().broke(
            LAW,
            format_args!(
                "node {node} reads at entry {}, though {} was acknowledged before",
                point.index, before.index
            ),
        );
    }
    let seen = |hold: &u128| reader.has_hold(HoldId(*hold));
    if let Some(hold) = before.hold.filter(|hold| !seen(hold)) {
        world()
            .broke(LAW, format_args!("node {node} does not see {hold:x}, which was held before"));
    }
}
