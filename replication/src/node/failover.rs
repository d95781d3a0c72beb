//! Calls an election at once when the leader's process has ended, without waiting for the timers.
//!
//! The system closes the connections of a process that ends. A leader that is frozen or cut off
//! closes nothing, and is left to the timers.
//!
//! **Invariant**: a false alarm deposes no leader. An election needs the pre-votes of a quorum, and
//! each of those voters must have given up the leader by itself. Reads never rest on a lease.

use std::sync::Arc;

use openraft::async_runtime::WatchReceiver;
use openraft::raft::{TransferLeaderRequest, VoteRequest, VoteResponse};
use tokio::sync::mpsc;

use crate::limits::{CANDIDACY_STEP, LEADER_PROBE_WAIT_MAX};
use crate::member::NO_ID;
use crate::network::remote_call::RemoteCall;
use crate::peer::Purpose;
use crate::raft_types::{TypeConfig, Vote};
use crate::replica::Replica;
use crate::runtime::timeout;

/// `closed` names each node whose connection for heartbeats has closed.
pub(super) async fn watch_leader(replica: Arc<Replica>, mut closed: mpsc::Receiver<u64>) {
    while let Some(node) = closed.recv().await {
        let vote = replica.vote();
        if vote.committed && vote.leader_id.node_id == node && !replica.reaches(node).await {
            replica.replace_leader(vote).await;
        }
    }
}

impl Replica {
    fn vote(&self) -> Vote {
        self.raft.server_metrics().borrow_watched().vote
    }

    /// Whether the leader that `vote` names has sent a heartbeat within its lease.
    fn hears(&self, vote: Vote) -> bool {
        let last = self.heartbeats.last_of(vote.leader_id.node_id).filter(|_| vote.committed);
        last.is_some_and(|last| {
            self.time.elapsed() < last.given_up_at(self.timers.election_timeout)
        })
    }

    /// Answers a pre-vote. After a false alarm openraft has no lease with which to refuse it.
    pub(crate) async fn pre_vote(
        &self,
        request: VoteRequest<TypeConfig>,
    ) -> Result<VoteResponse<TypeConfig>, String> {
        let vote = self.vote();
        if self.hears(vote) {
            return Ok(VoteResponse::new(vote, None, false));
        }
        self.raft.pre_vote(request).await.map_err(|error| error.to_string())
    }

    async fn reaches(&self, node: u64) -> bool {
        let Some(member) = self.member(node) else { return false };
        let link = self.peers.link(node, &member, Purpose::Pulse);
        let probe = || async {
            link.disk_now().await?;
            link.call(self.group).await?.ask(RemoteCall::Clock.write()).await
        };
        // The first attempt may use a connection that was lost together with the other one.
        let answers = async { probe().await.is_ok() || probe().await.is_ok() };
        timeout(LEADER_PROBE_WAIT_MAX, answers).await.unwrap_or(false)
    }

    /// Ends the leader's lease on this node, and stands for election when it is this node's turn.
    async fn replace_leader(&self, vote: Vote) {
        let leader = vote.leader_id.node_id;
        let membership = self.membership();
        let candidates = membership.membership().voter_ids().filter(|id| *id != leader);
        let candidates: Vec<u64> = candidates.collect();
        if !candidates.contains(&self.me.node) {
            return;
        }
        tracing::info!(leader, "the leader has closed its connection and does not answer");
        self.heartbeats.note_gone(leader);
        // openraft ends a lease only for a transfer. This one names no successor.
        let transfer = TransferLeaderRequest::new(vote, NO_ID, None);
        let _ = self.raft.handle_transfer_leader(transfer).await;
        // Voters take turns, so that they do not split the vote, and go on because a voter may be
        // asked before it has given up the leader. In the end, the timers take over.
        let until = self.time.elapsed() + self.timers.election_timeout;
        for candidate in candidates.iter().cycle().take_while(|_| self.time.elapsed() < until) {
            self.time.sleep(CANDIDACY_STEP).await;
            if self.vote() != vote || self.hears(vote) {
                return;
            }
            if *candidate == self.me.node {
                let _ = self.raft.trigger().elect(true).await;
            }
        }
    }
}
