//! Nodes of two builds in one group: the log names a newer version only once all members have it.

use holdfast_engine::zone::{Edition, Editions, TRIAL};
use holdfast_engine::{Able, Versioned};

use super::cluster::{Group, until, without_timeouts};
use super::*;
use crate::member::{Change, ChangeError};
use crate::node::versions::Holds;
use crate::peer::Purpose;

/// Zone rules that the usual build does not have.
const LATER: u32 = 209_902;

fn later(options: Options) -> Options {
    let editions = Editions::bundled().with(Edition(LATER), TRIAL).expect("later");
    Options { able: Able::default().with_editions(editions), ..options }
}

fn zones(node: &Node) -> u32 {
    node.reader().version(Versioned::Zones)
}

/// Asks the members as a leader does regularly. Returns what prevents the newest versions.
async fn raise(node: &Node) -> Option<String> {
    node.0.membership.members.raise_versions(Holds::Respect).await
}

/// Asks until nothing prevents the newest versions, and waits until all nodes have applied them.
async fn raised_everywhere(group: &Group) {
    loop {
        let leader = &group.nodes[&group.leader().await];
        // A node that has just started is contacted again only after a pause.
        if raise(leader).await.is_none() && zones(leader) == LATER {
            let index = leader.status().applied.expect("applied");
            return group.applied_everywhere(index).await;
        }
        tokio::task::yield_now().await;
    }
}

/// Restarts a node with the group's current options.
async fn restart(group: &mut Group, node: u64) {
    let gone = group.nodes.remove(&node).expect("it ran");
    gone.shutdown().await;
    drop(gone);
    group.start(node).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_version_is_in_force_once_the_last_member_has_it_and_never_before() {
    let mut group = Group::begin().await;
    group.with = later;
    let last = group.leader().await;
    let upgraded: Vec<u64> = group.nodes.keys().copied().filter(|id| *id != last).collect();
    for node in &upgraded {
        restart(&mut group, *node).await;
    }
    // A node of the newer build leads and asks the others.
    group.change(last, Change::Transfer { to: Some(upgraded[0]) }).await;
    let leader = loop {
        let leader = group.leader().await;
        if leader != last {
            break leader;
        }
        tokio::task::yield_now().await;
    };
    let why = loop {
        // Until both others are connected.
        match raise(&group.nodes[&leader]).await {
            Some(why) if why.contains("does not have") => break why,
            Some(_) => tokio::task::yield_now().await,
            None => panic!("nothing held it back"),
        }
    };
    assert_eq!(why, format!("node {last} does not have zone rules 2099b"));
    let written = group.write(leader, add_partner(10)).await;
    group.applied_everywhere(written).await;
    assert!(group.nodes.values().all(|node| zones(node) == Versioned::Zones.base()));

    // A node that is down prevents it as well.
    let gone = group.nodes.remove(&last).expect("it ran");
    gone.shutdown().await;
    drop(gone);
    let why = raise(&group.nodes[&group.leader().await]).await.expect("held back");
    assert_eq!(why, format!("node {last} does not say which versions it has"));

    group.start(last).await;
    raised_everywhere(&group).await;
    assert!(group.nodes.values().all(|node| zones(node) == LATER));
    let written = group.write(last, add_partner(11)).await;
    snapshots::digests_are_equal(&group, written).await;
    for node in group.nodes.values() {
        let status = node.status().versions;
        let zones = status.iter().find(|status| status.of == Versioned::Zones).expect("told");
        assert_eq!((zones.in_force, zones.newest), (LATER, LATER));
    }
    group.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_follower_holds_newer_versions_back_until_an_operator_switches() {
    let mut group = Group::begin_with(|options| {
        let options = Options { holds_versions: options.node == 2, ..without_timeouts(options) };
        if options.node == 3 { options } else { later(options) }
    })
    .await;
    let switch =
        async |group: &Group| group.nodes[&2].membership().change(Change::SwitchVersions).await;
    let lacks = Err(ChangeError::Refused("node 3 does not have zone rules 2099b".into()));
    until("the switch is refused", async || switch(&group).await == lacks).await;

    group.with = |options| later(without_timeouts(options));
    restart(&mut group, 3).await;
    let leader = &group.nodes[&1];
    until("the upgraded node is asked", async || {
        let member = leader.0.replica.member(3).expect("a member");
        let link = leader.0.replica.peers.link(3, &member, Purpose::Pulse);
        link.disk_now().await.is_ok()
    })
    .await;
    until("the follower is the reason", async || {
        raise(leader).await.expect("held back").contains("node 2 has cluster.hold_versions")
    })
    .await;
    let written = group.write(1, add_partner(10)).await;
    group.applied_everywhere(written).await;
    assert!(group.nodes.values().all(|node| zones(node) == Versioned::Zones.base()));

    until("the switch is made", async || switch(&group).await.is_ok()).await;
    let written = group.write(1, add_partner(11)).await;
    group.applied_everywhere(written).await;
    assert!(group.nodes.values().all(|node| zones(node) == LATER));
    group.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_switch_is_refused_while_a_member_is_silent_even_if_no_other_has_newer_versions() {
    let mut group = Group::begin_with(without_timeouts).await;
    group.nodes.remove(&3).expect("it ran").shutdown().await;
    let silent = Err(ChangeError::Refused("node 3 does not say which versions it has".into()));
    until("the switch is refused", async || {
        let switched = group.nodes[&1].membership().change(Change::SwitchVersions).await;
        assert!(switched.is_err());
        switched == silent
    })
    .await;
    group.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_the_versions_in_force_cannot_join() {
    let mut group = Group::begin_with(later).await;
    raised_everywhere(&group).await;
    let leader = group.leader().await;
    let add = Change::AddLearner { node: 4, address: group.addresses[&4].clone() };

    group.with = |options| options;
    group.start(4).await;
    let refused = loop {
        match group.nodes[&leader].membership().change(add.clone()).await {
            Err(ChangeError::Refused(why)) if why.contains("zone rules") => break why,
            Err(ChangeError::Refused(_)) => tokio::task::yield_now().await,
            other => panic!("{other:?}"),
        }
    };
    assert!(refused.contains("node 4 cannot apply this cluster's log"), "{refused}");
    assert!(refused.contains("it has zone rules 2026f, and zone rules 2099b is in force"));
    assert_eq!(group.nodes[&leader].membership().list().await.len(), 3);

    let gone = group.nodes.remove(&4).expect("it ran");
    gone.shutdown().await;
    drop(gone);
    group.with = later;
    group.start(4).await;
    loop {
        match group.nodes[&leader].membership().change(add.clone()).await {
            Ok(()) => break,
            Err(ChangeError::Refused(_)) => tokio::task::yield_now().await,
            other => panic!("{other:?}"),
        }
    }
    let written = group.write(leader, add_partner(10)).await;
    group.applied_everywhere(written).await;
    assert_eq!(zones(&group.nodes[&4]), LATER);
    group.stop().await;
}

#[tokio::test]
async fn a_leader_can_raise_the_rules_without_waiting_for_its_next_attempt() {
    let dir = directory();
    let node = Node::open(options(&dir)).await.expect("opened");
    node.submit(small_hotel().remove(0), None).await.expect("applied");
    node.raise_versions().await;
    assert_eq!(node.reader().version(Versioned::Rules), Able::default().newest(Versioned::Rules));
    node.shutdown().await;
}

#[tokio::test]
async fn a_standalone_node_switches_by_itself_and_an_older_build_is_refused_with_a_reason() {
    let dir = directory();
    let node = Node::open(later(options(&dir))).await.expect("opened");
    for command in small_hotel() {
        node.submit(command, None).await.expect("applied");
    }
    assert_eq!(raise(&node).await, None);
    assert_eq!(zones(&node), LATER);
    let (_, digest) = node.verification().digest().await.expect("runs");
    node.shutdown().await;
    drop(node);

    let said = |refused: Result<Node, OpenError>| {
        let refused = refused.err().expect("refused");
        assert!(!refused.is_loss(), "{refused}");
        refused.to_string()
    };
    let lacks = "zone rules 2099b from here on, and this build has them up to zone rules 2026f";
    let by_the_log = said(Node::open(options(&dir)).await);
    assert!(by_the_log.contains(lacks), "{by_the_log}");

    let node = Node::open(later(options(&dir))).await.expect("opened again");
    assert_eq!(
        (zones(&node), node.verification().digest().await.expect("runs").1),
        (LATER, digest)
    );
    node.snapshots().take().await.expect("written");
    node.submit(add_partner(10), None).await.expect("applied");
    let (_, digest) = node.verification().digest().await.expect("runs");
    node.shutdown().await;
    drop(node);

    let by_the_snapshot = said(Node::open(options(&dir)).await);
    assert!(by_the_snapshot.contains(lacks), "{by_the_snapshot}");
    for words in [".hfsnap is of a later build", "Nothing was changed"] {
        assert!(by_the_snapshot.contains(words), "{by_the_snapshot}");
    }
    let node = Node::open(later(options(&dir))).await.expect("opened from the snapshot");
    assert_eq!(
        (zones(&node), node.verification().digest().await.expect("runs").1),
        (LATER, digest)
    );
    node.shutdown().await;
}
