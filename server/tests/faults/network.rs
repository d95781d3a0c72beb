//! Network partitions: complete, in one direction only, and between two nodes only.

use crate::faults::nodes::Nodes;
use crate::faults::relay::{Cuts, Relays};
use crate::faults::spaces::Spaces;
use crate::faults::trial::{Trial, alone, rounds};

/// The directions to cut between the leader and the others.
struct Cut {
    name: &'static str,
    ways: fn(leader: u64, others: &[u64]) -> Cuts,
}

const CUTS: [Cut; 6] = [
    Cut {
        name: "leader cut off",
        ways: |leader, others| {
            others.iter().flat_map(|other| [(leader, *other), (*other, leader)]).collect()
        },
    },
    Cut {
        name: "leader cannot send",
        ways: |leader, others| others.iter().map(|other| (leader, *other)).collect(),
    },
    Cut {
        name: "leader cannot hear",
        ways: |leader, others| others.iter().map(|other| (*other, leader)).collect(),
    },
    Cut {
        name: "leader and one follower apart",
        ways: |leader, others| [(leader, others[0]), (others[0], leader)].into(),
    },
    Cut {
        name: "leader does not reach one follower",
        ways: |leader, others| [(leader, others[0])].into(),
    },
    Cut {
        name: "follower cut off",
        ways: |leader, others| {
            let all = [leader, others[1]];
            all.iter().flat_map(|other| [(others[0], *other), (*other, others[0])]).collect()
        },
    },
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: injects faults"]
async fn a_network_partition_loses_nothing() {
    let _alone = alone().await;
    let (nodes, ways) = Nodes::behind_relays(3);
    let relays = Relays::start(&ways).await;
    let mut trial = Trial::begin(nodes, 3).await;
    trial.open().await;
    for _ in 0..rounds() {
        for cut in &CUTS {
            let leader = trial.nodes.leader().await;
            let others: Vec<u64> =
                trial.nodes.up.keys().copied().filter(|node| *node != leader).collect();
            trial.begin_fault_under_load().await;
            for (from, to) in (cut.ways)(leader, &others) {
                relays.cut(from, to);
            }
            trial.writes_continue(cut.name).await;
            relays.mend();
            trial.nodes.all_ready().await;
        }
    }
    trial.close().await;
}

/// The same with the kernel's network: nodes in namespaces, with certificates.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the right to create network namespaces"]
async fn a_cable_that_is_pulled_loses_nothing() {
    let _alone = alone().await;
    let spaces = Spaces::make(3);
    let mut trial = Trial::begin(Nodes::in_spaces(&spaces.addresses()), 3).await;
    trial.open().await;
    for _ in 0..rounds() {
        let leader = trial.nodes.leader().await;
        trial.begin_fault_under_load().await;
        spaces.cable(leader, false);
        trial.writes_continue("leader's cable pulled").await;
        spaces.cable(leader, true);
        trial.nodes.all_ready().await;

        let leader = trial.nodes.leader().await;
        let others: Vec<u64> = (1..=3).filter(|node| *node != leader).collect();
        trial.begin_fault_under_load().await;
        for other in &others {
            spaces.way(leader, *other, false);
        }
        trial.writes_continue("leader's packets to the others lost").await;
        for other in &others {
            spaces.way(leader, *other, true);
        }
        trial.nodes.all_ready().await;
    }
    trial.close().await;
    // The nodes must end before their network is removed.
    trial.nodes.up.clear();
}
