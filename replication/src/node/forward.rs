//! Forwards commands from a follower to the leader, over one hop at most.
//!
//! The leader answers with the commands' place in the log. This node applies that entry too and
//! takes the outcome from there. So a client that writes through a follower can read its own
//! write there.

mod gather;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::join;
use holdfast_engine::{Outcome, Ticket};
use tokio::sync::{Semaphore, mpsc, oneshot};

pub(crate) use self::gather::Gathering;
use super::members::Members;
use crate::applied::Recent;
use crate::fresh::Completeness;
use crate::leadership::Leadership;
use crate::limits::{
    BUSY_RETRY_AFTER, CONFIRM_EVERY, CONFIRMS_WAITING_MAX, FORMER_LEADER_WAIT_MAX,
    LEADER_RETRY_EVERY, LEADER_WAIT_MAX, SUBMIT_WAIT_MAX,
};
use crate::member::{Change, ChangeError, MemberStatus};
use crate::network::answer::take;
use crate::network::remote_call::members::{read_changed, read_members};
use crate::network::remote_call::{self, Forwarded, RemoteCall};
use crate::payload::Part;
use crate::peer::Purpose;
use crate::reads::{LeadershipError, ReadIndex};
use crate::replica::Replica;
use crate::runtime::Handle;
use crate::share::Shares;
use crate::submit::{AppliedMany, Deadline, ManySubmission, Pending, SubmitError, UnknownCause};

/// Sends commands and questions of one group to its leader, which may be this node.
pub(crate) struct Forwarder {
    pub replica: Arc<Replica>,
    pub members: Arc<Members>,
    pub recent: Arc<Recent>,
    pub complete: Completeness,
    pub runtime: Handle,
    /// Permits for submissions in flight.
    pub slots: Arc<Semaphore>,
    /// The share of these that each principal uses.
    pub shares: Arc<Shares>,
    pub gathering: Gathering,
}

/// The answer if the outcome is not known: the leader did not answer, or this node lags too far.
const GIVEN_UP: SubmitError = SubmitError::Unknown { cause: UnknownCause::TimedOut };

/// The answer if too many commands are on their way.
const BUSY: SubmitError = SubmitError::Busy { retry_after: BUSY_RETRY_AFTER };

/// The node that takes commands now.
#[derive(Debug, Clone, Copy)]
enum LeaderAt {
    Here,
    There(u64),
}

impl Forwarder {
    /// Forwards commands of one principal. Escrow is local to a node, so their tickets stay here
    /// until the outcome.
    pub fn together(self: &Arc<Self>, parts: &[Part], tickets: Vec<Ticket>) -> ManySubmission {
        let Some(place) = self.shares.claim_all(parts) else { return Pending::refused(BUSY) };
        let count = u32::try_from(parts.len()).unwrap_or(u32::MAX);
        let Ok(slots) = self.slots.clone().try_acquire_many_owned(count) else {
            return Pending::refused(BUSY);
        };
        self.send_many(parts, (tickets, place, slots))
    }

    pub async fn many(self: &Arc<Self>, parts: &[Part]) -> Result<ManySubmission, SubmitError> {
        let slot = self.slots.clone().acquire_owned().await;
        let slot = slot.map_err(|_| SubmitError::ShuttingDown)?;
        Ok(self.send_many(parts, slot))
    }

    /// Sends commands in one call, and drops `owed` before it answers.
    fn send_many(self: &Arc<Self>, parts: &[Part], owed: impl Send + 'static) -> ManySubmission {
        let (answer, pending) = oneshot::channel();
        let forwarder = self.clone();
        let commands = parts.iter().map(Part::versioned).collect();
        self.runtime.spawn(async move {
            let forwarded = forwarder.forward(commands).await;
            let applied = forwarded.map(|(place, outcomes)| AppliedMany {
                index: place.index,
                first_ordinal: place.first_ordinal,
                outcomes,
            });
            drop(owed);
            // The caller may be gone.
            drop(answer.send(applied));
        });
        Pending::queued(pending, Deadline::from_now(self.replica.time.clone()))
    }

    /// Confirms this node's state regularly, so that its age is known even without reads.
    ///
    /// It does not wait until earlier confirmations are applied: if a node lags, its
    /// age is its lag.
    pub async fn keep_confirming(self: Arc<Self>) {
        let (answered, answers) = mpsc::channel(CONFIRMS_WAITING_MAX);
        let ask = async {
            loop {
                let asked = self.replica.time.elapsed();
                // Without a leader the age grows, as it should.
                if let Ok(point) = self.confirm_read_index(asked).await {
                    let took = self.replica.time.elapsed().saturating_sub(asked);
                    let took_ms = u64::try_from(took.as_millis()).unwrap_or(u64::MAX);
                    self.replica.clock.hold_back(point.now_ms.saturating_add(took_ms));
                    if answered.send((point.index, asked)).await.is_err() {
                        return;
                    }
                }
                self.replica.time.sleep(CONFIRM_EVERY).await;
            }
        };
        join(ask, self.complete.settle(&self.replica.applied, answers)).await;
    }

    /// A read index that the leader confirmed after this call began and that is applied here. Each
    /// attempt asks again.
    pub async fn read_index(&self) -> Result<ReadIndex, LeadershipError> {
        let asked = self.replica.time.elapsed();
        let point = self.confirm_read_index(asked).await?;
        if !self.is_applied(point.index).await {
            return Err(LeadershipError::NoQuorum);
        }
        // From now on, log time on this node is not behind the leader's answer.
        self.replica.clock.observe(point.now_ms);
        self.complete.confirmed(asked);
        Ok(point)
    }

    /// A read index that the leader confirmed after `asked`, when this call began. On a follower it
    /// may not be applied yet.
    async fn confirm_read_index(&self, asked: Duration) -> Result<ReadIndex, LeadershipError> {
        let until = asked.saturating_add(LEADER_WAIT_MAX);
        loop {
            let read = match self.wait_for_leader(until).await {
                None => return Err(LeadershipError::NotLeader { leader: None }),
                Some(LeaderAt::Here) => self.replica.read_index.confirm().await.map(|index| {
                    let now_ms = self.replica.clock.now_ms().max(self.replica.applied.at_ms());
                    ReadIndex { index, now_ms }
                }),
                Some(LeaderAt::There(leader)) => self.read_index_of(leader).await,
            };
            match read {
                Err(LeadershipError::NotLeader { .. }) if self.replica.time.elapsed() < until => {
                    if !self.pause().await {
                        return read;
                    }
                }
                read => return read,
            }
        }
    }

    async fn read_index_of(&self, leader: u64) -> Result<ReadIndex, LeadershipError> {
        let answer = self.ask(leader, &RemoteCall::ReadIndex).await;
        let answer = answer.map_err(|_| LeadershipError::NotLeader { leader: Some(leader) })?;
        match remote_call::read_read_index(&answer).map_err(|_| LeadershipError::NoQuorum)? {
            // That node has stopped, not this one. The next leader answers.
            Err(LeadershipError::Stopped) => Err(LeadershipError::NotLeader { leader: None }),
            read => read,
        }
    }

    /// Sends a change of members or leadership to the leader.
    pub async fn change(&self, change: Change) -> Result<(), ChangeError> {
        let until = self.replica.time.elapsed().saturating_add(LEADER_WAIT_MAX);
        match self.wait_for_leader(until).await {
            None => Err(ChangeError::NotLeader { leader: None }),
            Some(LeaderAt::Here) => self.members.change(change).await,
            Some(LeaderAt::There(leader)) => {
                let answer = self.ask(leader, &RemoteCall::Change(change)).await;
                let answer = answer.map_err(|reached| match reached {
                    Reached::No => ChangeError::NotLeader { leader: Some(leader) },
                    Reached::Perhaps => ChangeError::Unknown("the leader did not answer".into()),
                })?;
                let unreadable = |_| ChangeError::Unknown("the leader's answer is damaged".into());
                read_changed(&answer).map_err(unreadable)?
            }
        }
    }

    /// The members, with what the leader knows about them if it answers.
    pub async fn members(&self) -> Vec<MemberStatus> {
        if let Some(LeaderAt::There(leader)) = self.leads()
            && let Ok(answer) = self.ask(leader, &RemoteCall::Members).await
            && let Ok(members) = read_members(&answer)
        {
            return members;
        }
        self.members.list()
    }

    /// Tries until a leader has taken the commands, so an election or a transfer only delays them.
    /// Commands are sent again only if they were certainly not proposed.
    async fn forward(
        &self,
        commands: Vec<Vec<u8>>,
    ) -> Result<(Forwarded, Vec<Outcome>), SubmitError> {
        let until = self.replica.time.elapsed().saturating_add(LEADER_WAIT_MAX);
        loop {
            let tried = match self.wait_for_leader(until).await {
                None => return Err(SubmitError::NotLeader { leader: None }),
                Some(LeaderAt::Here) if self.replica.space.is_low() => Err(SubmitError::DiskFull),
                Some(LeaderAt::Here) => take(&self.replica.queue, &commands).await,
                Some(LeaderAt::There(leader)) => self.forward_to(leader, &commands).await,
            };
            match tried {
                Err(SubmitError::NotLeader { .. }) if self.replica.time.elapsed() < until => {
                    if !self.pause().await {
                        return tried;
                    }
                }
                tried => return tried,
            }
        }
    }

    async fn forward_to(
        &self,
        leader: u64,
        commands: &[Vec<u8>],
    ) -> Result<(Forwarded, Vec<Outcome>), SubmitError> {
        let answer = self.ask(leader, &RemoteCall::Forward(commands.to_vec())).await;
        let answer = answer.map_err(|reached| match reached {
            Reached::No => SubmitError::NotLeader { leader: Some(leader) },
            Reached::Perhaps => GIVEN_UP,
        })?;
        let place = remote_call::read_forwarded(&answer).map_err(|_| GIVEN_UP)?;
        let place = place.map_err(|error| match error {
            // That node is stopping. The next leader takes the commands.
            SubmitError::ShuttingDown => SubmitError::NotLeader { leader: None },
            error => error,
        })?;
        // The entry is committed. If this node lags too far, the client must retry with its key.
        if !self.is_applied(place.index).await {
            return Err(GIVEN_UP);
        }
        let outcomes =
            self.recent.get(place.index, place.first_ordinal, commands.len()).ok_or(GIVEN_UP)?;
        Ok((place, outcomes))
    }

    async fn is_applied(&self, index: u64) -> bool {
        tokio::select! {
            biased;
            () = self.replica.applied.reached(index) => true,
            () = self.replica.time.sleep(SUBMIT_WAIT_MAX) => false,
        }
    }

    async fn ask(&self, leader: u64, asked: &RemoteCall) -> Result<Bytes, Reached> {
        let member = self.replica.member(leader).ok_or(Reached::No)?;
        let link = self.replica.peers.link(leader, &member, Purpose::Commands);
        let call = tokio::select! {
            biased;
            call = link.call(self.replica.group) => call.map_err(|_| Reached::No)?,
            () = self.another_leads(leader) => return Err(Reached::No),
        };
        let transfers = matches!(asked, RemoteCall::Change(Change::Transfer { .. }));
        // Do not wait for a hanging or disconnected leader after another node leads. The old one
        // may have carried out the request; only the next leader can tell.
        let answer_by = self.replica.time.elapsed().saturating_add(FORMER_LEADER_WAIT_MAX);
        let replaced = async {
            self.another_leads(leader).await;
            // After a transfer, the former leader still answers for the commands that it took. One
            // that was replaced because of its silence does not.
            if matches!(asked, RemoteCall::Forward(_)) {
                let Replica { time, heartbeats, timers, .. } = &*self.replica;
                let silent_at =
                    heartbeats.last_of(leader).map(|last| last.given_up_at(timers.silence()));
                let answer_by = silent_at.map_or(answer_by, |at| at.min(answer_by));
                time.sleep(answer_by.saturating_sub(time.elapsed())).await;
            }
        };
        tokio::select! {
            biased;
            answer = call.ask(asked.write()) => answer.map_err(|_| Reached::Perhaps),
            // A transfer is different: it is answered when another node leads.
            () = replaced, if !transfers => Err(Reached::Perhaps),
            () = self.replica.time.sleep(SUBMIT_WAIT_MAX) => Err(Reached::Perhaps),
        }
    }

    /// Returns once a node other than `leader` is known to lead.
    async fn another_leads(&self, leader: u64) {
        let mut leadership = self.replica.leadership.clone();
        let other = |leadership: &Leadership| match leadership {
            Leadership::Leading(_) => true,
            Leadership::Following(led_by) => led_by.is_some_and(|node| node != leader),
        };
        if leadership.wait_for(other).await.is_err() {
            // This node is stopping. Never resolve: another branch ends the wait.
            std::future::pending::<()>().await;
        }
    }

    fn leads(&self) -> Option<LeaderAt> {
        match *self.replica.leadership.borrow() {
            Leadership::Leading(_) => Some(LeaderAt::Here),
            // If the leader is this node, it was elected but is not ready yet.
            Leadership::Following(leader) => {
                leader.filter(|&id| id != self.replica.me.node).map(LeaderAt::There)
            }
        }
    }

    /// Waits until the leader is known. `None` if that takes longer than `until`.
    async fn wait_for_leader(&self, until: Duration) -> Option<LeaderAt> {
        if let Some(leads) = self.leads() {
            return Some(leads);
        }
        let mut leadership = self.replica.leadership.clone();
        let too_late = self.replica.time.sleep(until.saturating_sub(self.replica.time.elapsed()));
        tokio::pin!(too_late);
        loop {
            leadership.mark_unchanged();
            if let Some(leads) = self.leads() {
                return Some(leads);
            }
            tokio::select! {
                biased;
                changed = leadership.changed() => changed.ok()?,
                () = &mut too_late => return None,
            }
        }
    }

    /// Pauses after an attempt that reached no leader, until leadership changes or a short time has
    /// passed. `false` if this node is stopping: it will not learn of another leader, so retries
    /// would never end.
    async fn pause(&self) -> bool {
        let mut leadership = self.replica.leadership.clone();
        leadership.mark_unchanged();
        tokio::select! {
            biased;
            changed = leadership.changed() => changed.is_ok(),
            () = self.replica.time.sleep(LEADER_RETRY_EVERY) => true,
        }
    }
}

/// Whether a request without an answer may have been carried out.
enum Reached {
    No,
    Perhaps,
}
