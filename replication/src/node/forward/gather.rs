//! Gathers single commands on a follower, so that those that arrive together share one call to the
//! leader.
//!
//! A call leaves when a thread with a command in it has run its other ready tasks, as an entry does
//! on the leader. **Invariant:** no command waits for a timer, for another thread, or for the answer
//! to another call.

use std::sync::Arc;
use std::thread::{self, ThreadId};

use holdfast_engine::Ticket;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, oneshot};

use super::{BUSY, Forwarder, GIVEN_UP};
use crate::limits::{ENTRY_BYTES_SOFT_MAX, MANY_COMMANDS_MAX};
use crate::payload::Part;
use crate::runtime;
use crate::share::Place;
use crate::submit::{Answer, Applied, Deadline, Pending, Submission};

/// The next call.
#[derive(Default)]
pub(crate) struct Gathering(Mutex<Call>);

#[derive(Default)]
struct Call {
    commands: Vec<Gathered>,
    bytes: usize,
    /// The threads that have a [`Departure`].
    threads: Vec<ThreadId>,
}

/// Sends the next call when it is dropped, so that it cannot get lost.
struct Departure(Arc<Forwarder>, ThreadId);

/// A command, and what is released with its outcome.
struct Gathered {
    encoded: Vec<u8>,
    answer: Answer<Applied>,
    owed: (Option<Ticket>, Place, OwnedSemaphorePermit),
}

impl Call {
    /// Adds a command. Returns the earlier ones if it does not fit beside them.
    fn join(&mut self, command: Gathered) -> Vec<Gathered> {
        let bytes = command.encoded.len();
        let fits =
            self.commands.len() < MANY_COMMANDS_MAX && self.bytes + bytes <= ENTRY_BYTES_SOFT_MAX;
        let full = if fits { Vec::new() } else { self.take() };
        self.commands.push(command);
        self.bytes += bytes;
        full
    }

    fn take(&mut self) -> Vec<Gathered> {
        self.bytes = 0;
        std::mem::take(&mut self.commands)
    }
}

impl Drop for Departure {
    fn drop(&mut self) {
        let Self(forwarder, thread) = self;
        let mut call = forwarder.gathering.0.lock();
        call.threads.retain(|other| other != thread);
        let commands = call.take();
        drop(call);
        forwarder.start_call(commands);
    }
}

impl Forwarder {
    /// Forwards a command. Escrow is local to a node, so its ticket stays here until the outcome.
    pub fn one(self: &Arc<Self>, part: &Part, ticket: Option<Ticket>) -> Submission {
        let Some(place) = self.shares.claim(part) else { return Pending::refused(BUSY) };
        let Ok(slot) = self.slots.clone().try_acquire_owned() else {
            return Pending::refused(BUSY);
        };
        let (answer, pending) = oneshot::channel();
        let command = Gathered { encoded: part.versioned(), answer, owed: (ticket, place, slot) };
        let thread = thread::current().id();
        let mut call = self.gathering.0.lock();
        let full = call.join(command);
        let is_first = !call.threads.contains(&thread);
        call.threads.extend(is_first.then_some(thread));
        drop(call);
        self.start_call(full);
        if is_first {
            runtime::drop_after_ready_tasks(Departure(self.clone(), thread));
        }
        Pending::queued(pending, Deadline::from_now(self.replica.time.clone()))
    }

    fn start_call(self: &Arc<Self>, gathered: Vec<Gathered>) {
        if !gathered.is_empty() {
            self.runtime.spawn(self.clone().send_gathered(gathered));
        }
    }

    async fn send_gathered(self: Arc<Self>, gathered: Vec<Gathered>) {
        let (commands, waiters): (_, Vec<_>) =
            gathered.into_iter().map(|it| (it.encoded, (it.answer, it.owed))).unzip();
        let forwarded = self.forward(commands).await;
        let mut forwarded = forwarded.map(|(place, outcomes)| (place, outcomes.into_iter()));
        for ((answer, owed), offset) in waiters.into_iter().zip(0_u32..) {
            let applied = match &mut forwarded {
                Ok((place, outcomes)) => outcomes.next().ok_or(GIVEN_UP).map(|outcome| Applied {
                    index: place.index,
                    ordinal: place.first_ordinal.saturating_add(offset),
                    outcome,
                }),
                Err(error) => Err(error.clone()),
            };
            drop(owed);
            // The caller may be gone.
            drop(answer.send(applied));
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_engine::Encoding;
    use tokio::sync::Semaphore;

    use super::*;
    use crate::fixture::add_partner;
    use crate::share::Shares;

    fn command(bytes: usize) -> Gathered {
        let part = Part::new(add_partner(1), Encoding::BASE);
        let place = Arc::new(Shares::default()).claim(&part).expect("a share");
        let slot = Arc::new(Semaphore::new(1)).try_acquire_owned().expect("a slot");
        Gathered {
            encoded: vec![0; bytes],
            answer: oneshot::channel().0,
            owed: (None, place, slot),
        }
    }

    #[test]
    fn commands_share_a_call_until_it_leaves_or_is_full() {
        let mut call = Call::default();
        assert!(call.join(command(1)).is_empty() && call.join(command(1)).is_empty());
        assert_eq!(call.take().len(), 2);
        assert!((0..MANY_COMMANDS_MAX).all(|_| call.join(command(1)).is_empty()));
        assert_eq!(call.join(command(1)).len(), MANY_COMMANDS_MAX, "too many commands");
        assert_eq!(call.join(command(ENTRY_BYTES_SOFT_MAX)).len(), 1, "too many bytes");
        assert_eq!(call.take().len(), 1);
    }
}
