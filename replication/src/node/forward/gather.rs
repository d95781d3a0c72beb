//! Gathers single commands on a follower, so that those that arrive together share one call to the
//! leader.
//!
//! The first command starts a task, and others join it until that task runs. **Invariant:** no
//! command waits for a timer, or for the answer to another call.

use std::sync::Arc;

use holdfast_engine::Ticket;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, mpsc, oneshot};

use super::{BUSY, Forwarder, GIVEN_UP};
use crate::limits::{ENTRY_BYTES_SOFT_MAX, MANY_COMMANDS_MAX};
use crate::payload::Part;
use crate::share::Place;
use crate::submit::{Answer, Applied, Deadline, Pending, Submission};

/// The newest call, which commands may still be able to join.
#[derive(Default)]
pub(crate) struct Gathering(Mutex<Option<Call>>);

struct Call {
    commands: mpsc::Sender<Gathered>,
    bytes: usize,
}

/// A command, and what is released with its outcome.
struct Gathered {
    encoded: Vec<u8>,
    answer: Answer<Applied>,
    owed: (Option<Ticket>, Place, OwnedSemaphorePermit),
}

impl Gathering {
    /// Adds a command to the newest call. If that has left or is full, the command begins another
    /// one, which is returned and must be sent.
    fn join(&self, mut command: Gathered) -> Option<mpsc::Receiver<Gathered>> {
        let bytes = command.encoded.len();
        let mut newest = self.0.lock();
        if let Some(call) = newest.as_mut()
            && call.bytes + bytes <= ENTRY_BYTES_SOFT_MAX
        {
            match call.commands.try_send(command) {
                Ok(()) => {
                    call.bytes += bytes;
                    return None;
                }
                Err(refused) => command = refused.into_inner(),
            }
        }
        let (commands, gathered) = mpsc::channel(MANY_COMMANDS_MAX);
        // A new channel is open and has room.
        drop(commands.try_send(command));
        *newest = Some(Call { commands, bytes });
        Some(gathered)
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
        if let Some(gathered) = self.gathering.join(command) {
            self.runtime.spawn(self.clone().send_gathered(gathered));
        }
        Pending::queued(pending, Deadline::from_now(self.replica.time.clone()))
    }

    async fn send_gathered(self: Arc<Self>, mut gathered: mpsc::Receiver<Gathered>) {
        gathered.close();
        let mut commands = Vec::new();
        let mut waiters = Vec::new();
        while let Some(Gathered { encoded, answer, owed }) = gathered.recv().await {
            commands.push(encoded);
            waiters.push((answer, owed));
        }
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
        let gathering = Gathering::default();
        let mut first = gathering.join(command(1)).expect("the first call");
        assert!(gathering.join(command(1)).is_none());
        first.close();
        let second = gathering.join(command(1)).expect("the first call has left");
        assert!((1..MANY_COMMANDS_MAX).all(|_| gathering.join(command(1)).is_none()));
        let third = gathering.join(command(1)).expect("too many commands");
        let fourth = gathering.join(command(ENTRY_BYTES_SOFT_MAX)).expect("too many bytes");
        let lengths = [first, second, third, fourth].map(|call| call.len());
        assert_eq!(lengths, [2, MANY_COMMANDS_MAX, 1, 1]);
    }
}
