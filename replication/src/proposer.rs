//! The proposer: batches the commands of all connections into few entries, several in flight.
//!
//! It keeps each command's ticket from the queue until the outcome is known. While too many entries
//! are in flight, commands wait and share the next one. An idle log gets a single command at once.
//!
//! **Invariant**: a ticket is dropped exactly once, here: with the outcome, when the entry is
//! discarded, when leadership is lost, or at shutdown.

mod completer;
mod queue;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use holdfast_engine::command::{Archive, Sweep, Tick};
use holdfast_engine::{Command, Encoding, Verb};
use openraft::impls::ProgressResponder;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

pub(crate) use completer::{InFlight, complete};
pub(crate) use queue::{Item, Queue};

use crate::clock::{LogClock, Sleep, TimeSource};
use crate::leadership::Leadership;
use crate::limits::{ENTRIES_IN_FLIGHT_MAX, ENTRY_BYTES_SOFT_MAX, ENTRY_COMMANDS_MAX, TICK_EVERY};
use crate::payload::{Part, Payload};
use crate::raft_types::{Leader, TypeConfig};
use crate::runtime::watch;
use crate::submit::SubmitError;

pub(crate) type ReplyReceiver = openraft::type_config::alias::OneshotReceiverOf<
    TypeConfig,
    openraft::raft::ClientWriteResult<TypeConfig>,
>;

/// The log to which entries are proposed: a Raft group, or a substitute in tests.
pub(crate) trait Log: Send + Sync + 'static {
    /// Proposes `payload` only while `leader` leads, in its term. The answer comes through
    /// the responder.
    fn propose(
        &self,
        payload: Payload,
        leader: Leader,
        responder: ProgressResponder<TypeConfig, openraft::raft::ClientWriteResult<TypeConfig>>,
    ) -> impl Future<Output = ()> + Send;

    /// Whether holds have expired by `now_ms`, so that a sweep is needed.
    fn holds_due(&self, now_ms: u64) -> bool;

    /// The encoding that the log names, as far as it is applied.
    fn encoding(&self) -> Encoding;

    /// The command that archives bookings, if some are due and the previous step is written.
    fn archive_due(&self) -> Option<Archive>;
}

/// Whether the next entry needs a tick.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Due {
    Nothing,
    Tick,
    /// Earlier entries are in flight, so their effects are not visible yet.
    TickAmidOthers,
}

pub(crate) struct Proposer<L> {
    pub log: L,
    pub queue: Arc<Queue>,
    pub clock: Arc<LogClock>,
    pub time: Arc<dyn TimeSource>,
    pub leadership: watch::Receiver<Leadership>,
    pub in_flight: mpsc::UnboundedSender<InFlight>,
}

impl<L: Log> Proposer<L> {
    /// Runs until the queue is closed and empty, or the node stops. Then refuses
    /// everything that waits.
    pub async fn run(mut self) {
        self.propose_all().await;
        self.queue.close();
        self.queue.refuse_all(&SubmitError::ShuttingDown);
    }

    /// The channel to the completer is unbounded, because the slots limit what is in it.
    async fn propose_all(&mut self) {
        let slots = Arc::new(Semaphore::new(ENTRIES_IN_FLIGHT_MAX));
        // Waits for the next tick. `None`: a tick is due now.
        let mut tick: Option<Sleep> = None;
        let mut led = None;
        loop {
            let Leadership::Leading(leader) = *self.leadership.borrow_and_update() else {
                if !self.wait_for_leadership().await {
                    return;
                }
                continue;
            };
            if led.replace(leader) != Some(leader) {
                // The clock may be ahead of the previous leader's, so the first entry is a tick.
                tick = None;
            }
            let slot = tokio::select! {
                biased;
                changed = self.leadership.changed() => match changed {
                    Ok(()) => continue,
                    Err(_) => return,
                },
                slot = slots.clone().acquire_owned() => slot,
            };
            let Ok(slot) = slot else { return };
            let tick_is_due = match &mut tick {
                None => true,
                Some(tick) => tokio::select! {
                    biased;
                    _ = self.leadership.changed() => continue,
                    () = tick => true,
                    open = self.queue.work() => if open { false } else { return },
                },
            };
            let due = if tick_is_due {
                tick = Some(self.time.sleep(TICK_EVERY));
                let alone = slots.available_permits() + 1 == ENTRIES_IN_FLIGHT_MAX;
                if alone { Due::Tick } else { Due::TickAmidOthers }
            } else {
                Due::Nothing
            };
            self.propose(leader, slot, due).await;
        }
    }

    /// Waits until leadership changes. Refuses queued commands, because they were never proposed.
    /// `false` if the node is stopping.
    async fn wait_for_leadership(&mut self) -> bool {
        tokio::select! {
            biased;
            changed = self.leadership.changed() => changed.is_ok(),
            open = self.queue.work() => {
                // Others may learn of this node's leadership before this task does, and what they
                // submit then must not be refused. While it is borrowed, leadership cannot change.
                let leadership = self.leadership.borrow();
                if let Leadership::Following(leader) = *leadership {
                    // A follower does not sweep. The next leader checks for itself.
                    self.queue.take_sweep_again();
                    self.queue.refuse_all(&SubmitError::NotLeader { leader });
                }
                open
            }
        }
    }

    async fn propose(&self, leader: Leader, slot: OwnedSemaphorePermit, due: Due) {
        let at_ms = self.clock.stamp();
        let (again, owed) = (self.queue.take_sweep_again(), self.queue.owes_sweep());
        let tick = due != Due::Nothing;
        // Entries in flight may create holds that have expired by this tick, if they wait
        // long enough.
        let some_are_due = due == Due::TickAmidOthers || (tick && self.log.holds_due(at_ms));
        let sweep = again || owed || some_are_due;
        let encoding = self.log.encoding();
        let own = |verb| Part::new(Command::plain(verb), encoding);
        let mut parts = Vec::new();
        if tick {
            parts.push(own(Verb::Tick(Tick)));
        }
        // Before the sweep, because the completer expects the sweep as the last of these commands.
        if tick && let Some(archive) = self.log.archive_due() {
            parts.push(own(Verb::Archive(archive)));
        }
        if sweep {
            parts.push(own(Verb::Sweep(Sweep::default())));
        }
        let own = parts.len();
        let items = self.queue.take(ENTRY_COMMANDS_MAX, ENTRY_BYTES_SOFT_MAX);
        parts.reserve(items.len());
        let mut waiters = Vec::with_capacity(items.len());
        for item in items {
            parts.extend(item.parts);
            waiters.push((item.waiter, item.owed));
        }
        if parts.is_empty() {
            return;
        }
        let payload = Payload::assemble(at_ms, encoding, parts);
        let (responder, reply) = ProgressResponder::complete_only();
        let sweep = sweep.then_some(at_ms);
        let in_flight = InFlight { own, sweep, waiters, reply, slot };
        // Register the entry before proposing it, so that its tickets always have an owner. If the
        // completer has ended, the failed send drops them.
        let _ = self.in_flight.send(in_flight);
        self.log.propose(payload, leader, responder).await;
    }
}
