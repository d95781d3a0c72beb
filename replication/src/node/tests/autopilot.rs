//! Nodes that join by themselves. `server/tests/cluster/autopilot.rs` has whole processes.

use futures_util::future::BoxFuture;

use super::cluster::{Group, until};
use super::*;
use crate::member::{Member, MemberRole, MemberStatus};
use crate::network::remote_call::RemoteCall;
use crate::network::remote_call::application::{Application, Verdict};
use crate::node::members::is_silent;
use crate::options::{Autopilot, Host};
use crate::peer::Purpose;

/// Stores nothing, because a group passes each node its id at every start.
struct WithoutBackup;

impl Host for WithoutBackup {
    fn store_id(&self, _: u64) -> io::Result<()> {
        Ok(())
    }

    fn objection_to_founding(&self) -> BoxFuture<'_, Option<String>> {
        Box::pin(async { None })
    }
}

/// The first voters are the seeds, and every node wants to vote.
fn with_autopilot(options: Options) -> Options {
    let cluster = options.cluster.as_ref().expect("a cluster");
    let autopilot = Autopilot {
        address: cluster.listen.to_string(),
        seeds: cluster.voters.values().cloned().collect(),
        votes: true,
        stable_after: Duration::ZERO,
        remove_after: Duration::from_secs(3_600),
        host: Arc::new(WithoutBackup),
    };
    Options { autopilot: Some(autopilot), ..options }
}

async fn members_at_the_leader(group: &Group) -> Vec<MemberStatus> {
    group.nodes[&group.leader().await].0.membership.members.list()
}

async fn voters(group: &Group) -> Vec<u64> {
    let members = members_at_the_leader(group).await.into_iter();
    members.filter(|member| member.role != MemberRole::Learner).map(|member| member.node).collect()
}

/// Applies for a vote as the node does regularly. `None` if the leader gives no answer.
async fn apply(group: &Group, node: u64) -> Option<Verdict> {
    let replica = &group.nodes[&node].0.replica;
    let member = Member { address: group.addresses[&node].clone(), disk: replica.me.disk };
    let application = Application { node, member, votes: true, versions: replica.versions() };
    let leader = group.leader().await;
    let link = replica.peers.link(leader, &replica.member(leader)?, Purpose::Commands);
    let call = link.call(replica.group).await.ok()?;
    let answer = call.ask(RemoteCall::Apply(application).write()).await.ok()?;
    Some(Verdict::read(&answer).expect("a verdict"))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voter_at_a_new_address_waits_for_a_voter_that_is_down_and_does_not_replace_it() {
    let mut group = Group::begin_with(with_autopilot).await;
    let written = group.write(1, add_partner(10)).await;
    group.applied_everywhere(written).await;
    let down = group.follower().await;
    group.nodes.remove(&down).expect("it ran").shutdown().await;
    until("the leader misses the voter", async || {
        let members = members_at_the_leader(&group).await;
        members.iter().any(|member| member.node == down && is_silent(member))
    })
    .await;

    group.start(4).await;
    let address = &group.addresses[&4];
    let waits =
        Verdict::Wait(format!("{address} is no voter's address, and not all voters answer"));
    until("the leader says why it waits", async || apply(&group, 4).await.as_ref() == Some(&waits))
        .await;
    group.applied_everywhere(written).await;
    assert_eq!(group.nodes[&4].status().stuck, Some(Stuck::AwaitsVote));
    assert_eq!(voters(&group).await, [1, 2, 3]);

    group.start(down).await;
    until("the new node is ready", async || group.nodes[&4].status().stuck.is_none()).await;
    assert_eq!(voters(&group).await, [1, 2, 3, 4]);
    group.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learners_that_stop_together_all_leave() {
    let mut group = Group::begin_with(|options| {
        let mut options = with_autopilot(options);
        options.autopilot.as_mut().expect("it is set").votes = options.node <= 3;
        options
    })
    .await;
    group.start(4).await;
    group.start(5).await;
    let written = group.write(1, add_partner(10)).await;
    // A learner asks only once, so it stays a member if the leader is replaced just then.
    for node in group.nodes.values() {
        node.0.replica.raft.runtime_config().elect(false);
    }
    group.applied_everywhere(written).await;
    assert_eq!(members_at_the_leader(&group).await.len(), 5);
    tokio::join!(group.nodes[&4].membership().leave(), group.nodes[&5].membership().leave());
    assert_eq!(members_at_the_leader(&group).await.len(), 3);
    group.stop().await;
}
