//! Publishes who leads. A node that has won an election first applies all earlier entries and
//! compares its clock with a quorum's.
//!
//! **Invariant**: no entry is stamped by a clock that was not compared with a quorum's.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures_util::future::join_all;
use openraft::async_runtime::WatchReceiver;
use openraft::{Instant, ReadPolicy, ServerState};

use crate::leadership::Leadership;
use crate::limits::{
    CLOCK_DISAGREE_MS_MAX, CLOCKS_WAIT_MAX, LEADER_RETRY_EVERY, MEMBER_SILENT_AFTER,
};
use crate::member::Member;
use crate::network::remote_call::{self, RemoteCall};
use crate::peer::Purpose;
use crate::raft_types::Leader;
use crate::replica::Replica;
use crate::runtime::watch;

/// Publishes every change of leadership until Raft stops.
pub(super) async fn watch_leadership(replica: Arc<Replica>, leadership: watch::Sender<Leadership>) {
    let Replica { raft, clock, applied, time, .. } = &*replica;
    let mut metrics = raft.server_metrics();
    loop {
        let following = metrics.borrow_watched().current_leader;
        match replica.elected() {
            Some(leader) if *leadership.borrow() != Leadership::Leading(leader) => {
                // Entries of earlier leaders must be applied first, because the clock may not fall
                // behind them.
                if raft.ensure_linearizable(ReadPolicy::ReadIndex).await.is_ok()
                    && let Some(mut walls) = replica.clocks_of_quorum(leader).await
                {
                    let own = clock.wall_clock_ms();
                    let median = clock.anchor(&mut walls, applied.at_ms());
                    leadership.send_replace(Leadership::Leading(leader));
                    tracing::info!(term = leader.term, clocks = walls.len(), "this node leads");
                    if median.abs_diff(own) > CLOCK_DISAGREE_MS_MAX {
                        replica.resign(own, median).await;
                    }
                }
            }
            Some(_) => {}
            None => {
                clock.observe(applied.at_ms());
                leadership.send_if_modified(|leadership| {
                    let changed = *leadership != Leadership::Following(following);
                    *leadership = Leadership::Following(following);
                    changed
                });
            }
        }
        // If a quorum did not answer, the metrics do not change once it does, so try again later.
        let is_unready =
            replica.elected().is_some_and(|it| *leadership.borrow() != Leadership::Leading(it));
        let goes_on = tokio::select! {
            biased;
            changed = metrics.changed() => changed.is_ok(),
            () = time.sleep(LEADER_RETRY_EVERY), if is_unready => true,
        };
        if !goes_on {
            leadership.send_replace(Leadership::Following(None));
            return;
        }
    }
}

impl Replica {
    /// The leader's id if this node has won the election, whether it is ready to write or not.
    fn elected(&self) -> Option<Leader> {
        let metrics = self.raft.server_metrics();
        let now = metrics.borrow_watched();
        (now.state == ServerState::Leader && now.vote.committed).then_some(now.vote.leader_id)
    }

    /// The wall clocks of at least a quorum of voters. Asks until enough of them answer; `None` if
    /// this node no longer leads. A single clock, or those of a minority, may be wrong by years.
    async fn clocks_of_quorum(&self, leader: Leader) -> Option<Vec<u64>> {
        // The first attempt does not wait for a leader that was replaced because of its silence.
        let now = self.time.elapsed();
        let former = self.heartbeats.latest();
        let silent = former.filter(|last| last.given_up_at(self.timers.silence()) <= now);
        let mut left_out = silent.map(|last| last.leader);
        loop {
            let walls = self.ask_clocks(left_out).await;
            // While voters change, a quorum is a majority of the old ones and of the new ones.
            let has_majority = |voters: &BTreeSet<u64>| {
                2 * voters.iter().filter(|id| walls.contains_key(id)).count() > voters.len()
            };
            if self.membership().membership().get_joint_config().iter().all(has_majority) {
                return Some(walls.into_values().collect());
            }
            if self.elected() != Some(leader) {
                return None;
            }
            if left_out.take().is_none() {
                self.time.sleep(CLOCKS_WAIT_MAX).await;
            }
        }
    }

    /// The wall clocks of the voters that answer within [`CLOCKS_WAIT_MAX`], and of this node.
    async fn ask_clocks(&self, left_out: Option<u64>) -> BTreeMap<u64, u64> {
        let own = (self.me.node, self.time.wall_clock_ms());
        let voters = self.other_voters().into_iter().filter(|(id, _)| Some(*id) != left_out);
        let asked = join_all(voters.map(|(id, member)| async move {
            let link = self.peers.link(id, &member, Purpose::Pulse);
            let asked = async { link.call(self.group).await?.ask(RemoteCall::Clock.write()).await };
            tokio::select! {
                biased;
                answer = asked => Some((id, remote_call::read_clock(&answer.ok()?).ok()?)),
                () = self.time.sleep(CLOCKS_WAIT_MAX) => None,
            }
        }));
        asked.await.into_iter().flatten().chain([own]).collect()
    }

    fn other_voters(&self) -> Vec<(u64, Member)> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let voters = membership.voter_ids().filter(|id| *id != self.me.node);
        let member = |id| membership.get_node(&id).map(|node| (id, node.clone()));
        voters.filter_map(member).collect()
    }

    /// Makes another voter the leader, because this node's clock is not good enough for log time.
    async fn resign(&self, own_ms: u64, quorum_ms: u64) {
        tracing::error!(
            own_ms,
            quorum_ms,
            "this machine's clock differs too much from the other nodes': leadership is \
             transferred. Guests' writes pause for a moment. Set the clock"
        );
        if let Some(to) = self.successor() {
            let _ = self.raft.trigger().transfer_leader(to).await;
        }
    }

    /// The voter that should lead after this node: of those that answer, the one with most of the
    /// log.
    pub(super) fn successor(&self) -> Option<u64> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let heard = |id: &u64| {
            let at = metrics.heartbeat.as_ref()?.get(id)?.as_ref()?;
            (at.elapsed() <= MEMBER_SILENT_AFTER).then_some(())
        };
        let matched = |id: &u64| metrics.replication.as_ref()?.get(id).copied().flatten();
        let voters = metrics.membership_config.membership().voter_ids();
        voters.filter(|id| *id != self.me.node && heard(id).is_some()).max_by_key(matched)
    }
}
