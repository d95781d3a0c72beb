//! Brings commands into the log: queues them here if this node leads, and forwards them otherwise.

use std::sync::Arc;

use holdfast_engine::{Command, Ticket};
use tokio::sync::oneshot;

use super::forward::Forwarder;
use crate::limits::{ENTRY_BYTES_SOFT_MAX, MANY_COMMANDS_MAX};
use crate::payload::Part;
use crate::proposer::Item;
use crate::replica::Replica;
use crate::runtime;
use crate::submit::{Answer, Deadline, ManySubmission, Pending, Submission, SubmitError};

#[derive(Clone)]
pub(super) struct Submitter {
    pub replica: Arc<Replica>,
    pub forwarder: Arc<Forwarder>,
}

impl Submitter {
    /// As [`Node::submit`](super::Node::submit).
    pub fn one(&self, command: Command, ticket: Option<Ticket>) -> Submission {
        let part = Part::new(command, self.replica.reader.encoding());
        if part.encoded.len() > ENTRY_BYTES_SOFT_MAX {
            let bytes = part.encoded.len();
            return Pending::refused(SubmitError::TooLarge { commands: 1, bytes });
        }
        if self.forwards() {
            return self.forwarder.one(&part, ticket);
        }
        self.queue(|answer| Item::one(part, ticket, answer))
    }

    /// As [`Node::submit_together`](super::Node::submit_together).
    pub fn together(&self, commands: Vec<Command>, tickets: Vec<Ticket>) -> ManySubmission {
        let parts = match self.encode(commands) {
            Ok(parts) => parts,
            Err(error) => return Pending::refused(error),
        };
        if self.forwards() {
            return self.forwarder.together(&parts, tickets);
        }
        self.queue(|answer| Item::together(parts, tickets, answer))
    }

    /// Queues an item on this node, without waiting for room.
    fn queue<T>(&self, item: impl FnOnce(Answer<T>) -> Item) -> Pending<T> {
        let Replica { queue, space, time, .. } = &*self.replica;
        if space.is_low() {
            return Pending::refused(SubmitError::DiskFull);
        }
        let (answer, pending) = oneshot::channel();
        match queue.push_quietly(item(answer)) {
            Ok(announcement) => {
                // An entry costs as much as several commands, so requests that have arrived
                // together share one. On an idle node there is nothing to wait for.
                if let Some(announcement) = announcement {
                    runtime::drop_after_ready_tasks(announcement);
                }
                Pending::queued(pending, Deadline::from_now(time.clone()))
            }
            Err(error) => Pending::refused(error),
        }
    }

    /// As [`Node::submit_many`](super::Node::submit_many).
    pub async fn many(&self, commands: Vec<Command>) -> Result<ManySubmission, SubmitError> {
        let Replica { queue, space, time, .. } = &*self.replica;
        let parts = self.encode(commands)?;
        if self.forwards() {
            return self.forwarder.many(&parts).await;
        }
        if space.is_low() {
            return Err(SubmitError::DiskFull);
        }
        let (answer, pending) = oneshot::channel();
        queue.push_bulk(Item::many(parts, answer)).await?;
        Ok(Pending::queued(pending, Deadline::from_now(time.clone())))
    }

    /// As [`Node::resubmit`](super::Node::resubmit).
    pub fn again(&self, command: Command) -> Submission {
        self.forwarder.one(&Part::new(command, self.replica.reader.encoding()), None)
    }

    /// Refuses more than one entry takes.
    fn encode(&self, commands: Vec<Command>) -> Result<Vec<Part>, SubmitError> {
        let count = commands.len();
        let encoding = self.replica.reader.encoding();
        let part = |command| Part::new(command, encoding);
        let parts: Vec<Part> = commands.into_iter().map(part).collect();
        let bytes = parts.iter().map(|part| part.encoded.len()).sum();
        if count > MANY_COMMANDS_MAX || bytes > ENTRY_BYTES_SOFT_MAX {
            return Err(SubmitError::TooLarge { commands: count, bytes });
        }
        Ok(parts)
    }

    fn forwards(&self) -> bool {
        self.replica.in_cluster && !self.replica.leads()
    }
}
