//! When a world puts the newest rules and formats in force. Any eight consecutive seeds have every
//! way of doing so.

use std::sync::Arc;
use std::time::Duration;

use super::cluster::Cluster;
use super::dice::Dice;
use super::runtime;
use super::world::world;
use crate::member::Change;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Switch {
    /// Before the hotel exists.
    AtFounding,
    /// As soon as the leader has heard from every member.
    ByLeader,
    /// The nodes hold the versions back until [`switch_as_operator`] succeeds.
    ByOperator,
}

impl Switch {
    pub fn of_world() -> Self {
        match world().seed % 8 {
            2 => Self::ByLeader,
            6 => Self::ByOperator,
            _ => Self::AtFounding,
        }
    }
}

/// Orders the switch during the faults, and repeats the order until it succeeds.
pub(crate) async fn switch_as_operator(cluster: Arc<Cluster>) {
    let mut dice = Dice::new(world().seed, 13);
    runtime::sleep(Duration::from_millis(dice.between(2_000, 10_000))).await;
    loop {
        runtime::sleep(Duration::from_millis(500)).await;
        let Some(process) = cluster.process(dice.of(&cluster.ids())) else { continue };
        let node = process.node.clone();
        let order =
            process.run(async move { node.membership().change(Change::SwitchVersions).await });
        let answer = runtime::timeout(Duration::from_secs(3), order).await;
        if matches!(answer, Ok(Some(Ok(())))) {
            return;
        }
    }
}
