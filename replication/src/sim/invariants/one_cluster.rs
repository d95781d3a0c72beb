//! Only one cluster is ever founded, also if its first seed starts again with an empty disk.

use crate::sim::cluster::FIRST_VOTERS;
use crate::sim::witness::Witness;
use crate::sim::world::world;

pub(crate) const LAW: &str = "one cluster";

/// Called when a seed believes that no cluster exists. Only the first seed acts on that; for the
/// others, it may have founded the cluster since it answered them.
pub(crate) fn about_to_found(witness: &Witness, machine: u64) {
    if machine == FIRST_VOTERS[0] && witness.end() > 0 {
        founded_again(machine);
    }
}

/// Also called when a node applies another first entry than was applied before.
pub(crate) fn founded_again(machine: u64) {
    world().broke(LAW, format_args!("node {machine} begins a second cluster"));
}
