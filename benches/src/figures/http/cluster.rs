//! Holds over HTTP at the leader of three nodes on this machine, compared with one node.

use std::path::Path;

use super::{Door, Load};
use crate::aims;
use crate::figures::Scale;
use crate::figures::reads::Cluster;
use crate::plot::{self, Bar};
use crate::report::{Includes, medians, title};

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title(
        "http-cluster",
        Includes::QuorumHttp,
        "Single holds at the leader of three voters that share this machine's cores and disk. No node has
         reserved memory, the single one neither. That one also saves hand-overs between threads (ADR 0028).",
    );
    let dir = tempfile::tempdir_in(scratch)?;
    let (door, cluster) = (Door::open(scratch, 0)?, Cluster::start(dir.path(), 3)?);
    let holds = Load::holds(scale);
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        rounds.push([
            holds.run(&cluster.nodes[0], &cluster.at_leader)?.show(round, "three nodes"),
            holds.run(&door.server, &door.place())?.show(round, "  one node"),
        ]);
    }
    let [three, one] = medians(&rounds);
    aims::THREE_NODES.measured(three / one);
    let bars = [Bar::ours("three nodes on one machine", three), Bar::other("one node", one)];
    Ok(plot::bars("cluster", "Holds over HTTP with a quorum", "per second, 64 connections", &bars)?)
}
