//! An id belongs to one disk for ever: no other disk is a member or runs under it
//! (`GUARANTEES.md`, G21 and G32).

use crate::sim::witness::Witness;
use crate::sim::world::world;

pub(crate) const LAW: &str = "one disk";

/// Called for each member of a committed membership, and when a node stores an id or starts.
pub(crate) fn check(witness: &mut Witness, id: u64, disk: u128) {
    let first = *witness.disks.entry(id).or_insert(disk);
    if first != disk {
        world().broke(LAW, format_args!("the id {id} of disk {first:x} is used by disk {disk:x}"));
    }
}
