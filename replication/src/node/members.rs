//! The members of a group: who they are, how far each one is, and changes to them.
//!
//! Checks whether a change is allowed. Raft then makes it, by a joint configuration if voters
//! change. **Invariant**: no change begins that would leave the voters without a quorum that
//! answers. A node's id belongs to the disk that it had when it was added.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ClientWriteError, RaftError};
use openraft::{ChangeMembers, Instant};

use crate::leadership::Leadership;
use crate::limits::{
    MEMBER_CHANGE_WAIT_MAX, MEMBER_SILENT_AFTER, PROMOTE_LAG_MAX, TRANSFER_WAIT_MAX,
};
use crate::member::{Change, ChangeError, Member, MemberRole, MemberStatus};
use crate::peer::Purpose;
use crate::raft_types::TypeConfig;
use crate::replica::Replica;

/// The members of a group, and the changes that its leader can make.
pub(crate) struct Members {
    pub replica: Arc<Replica>,
    /// Held while the members are changed, and while versions are put in force.
    pub changing: tokio::sync::Mutex<()>,
}

type Made = Result<(), ChangeError>;

impl Members {
    /// Makes a change if this node leads. Otherwise the error names the leader.
    pub async fn change(&self, change: Change) -> Made {
        if let Leadership::Following(leader) = *self.replica.leadership.borrow() {
            return Err(ChangeError::NotLeader { leader });
        }
        let made = async {
            match change {
                Change::AddLearner { node, address } => self.add(node, address).await,
                Change::Promote { node } => self.promote(node).await,
                Change::Remove { node } => self.remove(node).await,
                Change::Transfer { to } => self.transfer_leadership(to).await,
                Change::SwitchVersions => self.switch_versions().await,
            }
        };
        tokio::select! {
            biased;
            made = made => made,
            () = self.replica.time.sleep(MEMBER_CHANGE_WAIT_MAX) => {
                Err(ChangeError::Unknown("it took too long; see `member list`".into()))
            }
        }
    }

    /// All members. If this node leads, with what it knows about each.
    pub fn list(&self) -> Vec<MemberStatus> {
        let metrics = self.replica.raft.metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let voters: BTreeSet<u64> = membership.voter_ids().collect();
        let matched = |id: &u64| {
            let matched = metrics.replication.as_ref()?.get(id)?;
            Some(matched.as_ref().map_or(0, |log_id| log_id.index))
        };
        let heard = |id: &u64| {
            let at = metrics.heartbeat.as_ref()?.get(id)?.as_ref()?;
            Some(at.elapsed())
        };
        let status = |(id, member): (&u64, &Member)| MemberStatus {
            node: *id,
            role: match voters.contains(id) {
                true if metrics.current_leader == Some(*id) => MemberRole::Leader,
                true => MemberRole::Voter,
                false => MemberRole::Learner,
            },
            address: member.address.clone(),
            matched: matched(id),
            heard: heard(id),
        };
        membership.nodes().map(status).collect()
    }

    async fn add(&self, node: u64, address: String) -> Made {
        if self.get(node).is_some() {
            return refused(format!("node {node} is a member already; a new disk is a new id"));
        }
        if node == 0 {
            return refused("node ids begin at 1".to_owned());
        }
        let highest = self.highest().await?;
        if node <= highest {
            return refused(format!(
                "ids up to {highest} are or were members' and are never used again: another disk may have \
                 been node {node}; take one above {highest}"
            ));
        }
        let link = self.replica.peers.link(node, &Member::at(&address), Purpose::Pulse);
        let disk = link.disk_now().await.map_err(|error| {
            ChangeError::Refused(format!("it must run before it is added, and does not: {error}"))
        })?;
        let _alone = self.changing.lock().await;
        if let Some(why) = self.objection(node, &link).await {
            return refused(why);
        }
        let member = Member { address, disk };
        self.write(ChangeMembers::AddNodes(BTreeMap::from([(node, member)])), true).await
    }

    /// The highest id that a member ever had. A leader has applied all earlier memberships; a
    /// member that is just being added is in the list.
    pub(super) async fn highest(&self) -> Result<u64, ChangeError> {
        let ever = self.replica.raft.with_state_machine(|machine| {
            let highest = machine.highest_member();
            Box::pin(async move { highest })
        });
        let ever = ever.await.map_err(|fatal| ChangeError::Unknown(fatal.to_string()))?;
        Ok(self.list().iter().map(|member| member.node).fold(ever, u64::max))
    }

    async fn promote(&self, node: u64) -> Made {
        let _alone = self.changing.lock().await;
        let Some(learner) = self.get(node) else {
            return refused(format!("node {node} is no member; add it first"));
        };
        if learner.role != MemberRole::Learner {
            return refused(format!("node {node} votes already"));
        }
        if is_silent(&learner) {
            return refused(format!("node {node} does not answer"));
        }
        let last = self.replica.raft.metrics().borrow_watched().last_log_index.unwrap_or(0);
        let lag = last.saturating_sub(learner.matched.unwrap_or(0));
        if lag > PROMOTE_LAG_MAX {
            return refused(format!(
                "node {node} is {lag} entries behind, {PROMOTE_LAG_MAX} are allowed; wait until it has \
                 caught up"
            ));
        }
        self.write(ChangeMembers::AddVoterIds(BTreeSet::from([node])), true).await
    }

    async fn remove(&self, node: u64) -> Made {
        let _alone = self.changing.lock().await;
        let Some(member) = self.get(node) else {
            return refused(format!("node {node} is no member"));
        };
        if member.role == MemberRole::Learner {
            return self.write(ChangeMembers::RemoveNodes(BTreeSet::from([node])), false).await;
        }
        if node == self.replica.me.node {
            return refused(format!(
                "node {node} leads; transfer leadership first (`holdfast admin leader transfer`)"
            ));
        }
        let (voters, answer) = voters_besides(node, &self.list());
        if 2 * answer <= voters {
            return refused(format!(
                "of the {voters} voters that would be left only {answer} answer: nothing could be \
                 written any more"
            ));
        }
        self.write(ChangeMembers::RemoveVoters(BTreeSet::from([node])), false).await
    }

    /// Transfers leadership and waits until another node leads.
    pub async fn transfer_leadership(&self, to: Option<u64>) -> Made {
        let to = match to {
            Some(to) if to == self.replica.me.node => {
                return refused(format!("node {to} leads already"));
            }
            Some(to) => match self.get(to) {
                Some(voter) if voter.role == MemberRole::Learner => {
                    return refused(format!("node {to} is a learner; promote it first"));
                }
                Some(voter) if is_silent(&voter) => {
                    return refused(format!("node {to} does not answer"));
                }
                Some(_) => to,
                None => return refused(format!("node {to} is no member")),
            },
            None => match self.replica.successor() {
                Some(to) => to,
                None => return refused("no other voter answers".to_owned()),
            },
        };
        let mut leadership = self.replica.leadership.clone();
        let asked = self.replica.raft.trigger().transfer_leader(to).await;
        asked.map_err(|fatal| ChangeError::Unknown(fatal.to_string()))?;
        let other = |leadership: &Leadership| matches!(leadership, Leadership::Following(Some(leader)) if *leader != self.replica.me.node);
        tokio::select! {
            biased;
            led = leadership.wait_for(other) => match led.map(|leadership| *leadership) {
                Ok(Leadership::Following(Some(leader))) if leader != to => {
                    refused(format!("node {leader} was faster and leads"))
                }
                Ok(_) => Ok(()),
                Err(_) => Err(ChangeError::Unknown("this node stops".into())),
            },
            () = self.replica.time.sleep(TRANSFER_WAIT_MAX) => {
                refused(format!("node {to} did not take leadership; this one goes on"))
            }
        }
    }

    pub(super) async fn write(&self, change: ChangeMembers<u64, Member>, retain: bool) -> Made {
        let written = self.replica.raft.change_membership(change, retain).await;
        match written {
            Ok(_) => Ok(()),
            Err(error) => Err(refusal(error)),
        }
    }

    fn get(&self, node: u64) -> Option<MemberStatus> {
        self.list().into_iter().find(|member| member.node == node)
    }
}

fn refusal(error: RaftError<TypeConfig, ClientWriteError<TypeConfig>>) -> ChangeError {
    match error {
        RaftError::APIError(ClientWriteError::ForwardToLeader(to)) => {
            ChangeError::NotLeader { leader: to.leader_id }
        }
        RaftError::APIError(ClientWriteError::ChangeMembershipError(error)) => {
            ChangeError::Refused(error.to_string())
        }
        error => ChangeError::Unknown(error.to_string()),
    }
}

fn refused(why: String) -> Made {
    Err(ChangeError::Refused(why))
}

pub(super) fn is_silent(member: &MemberStatus) -> bool {
    member.heard.is_none_or(|ago| ago > MEMBER_SILENT_AFTER)
}

/// How many voters there are besides `node`, and how many of them answer the leader.
pub(super) fn voters_besides(node: u64, members: &[MemberStatus]) -> (usize, usize) {
    let voters = members.iter().filter(|it| it.node != node && it.role != MemberRole::Learner);
    let answers = |voter: &&MemberStatus| voter.role == MemberRole::Leader || !is_silent(voter);
    (voters.clone().count(), voters.filter(answers).count())
}
