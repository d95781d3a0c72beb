//! The queue of commands that wait to be proposed, first come, first served. Commands and bytes are
//! limited, in total and per principal.
//!
//! It keeps a command and its ticket until the proposer takes them. A full queue drops
//! both at once.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::{self, ThreadId};

use holdfast_engine::Ticket;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::{Notify, Semaphore};

use crate::limits::{
    BUSY_RETRY_AFTER, QUEUE_BULK_COMMANDS_MAX, QUEUE_BYTES_MAX, QUEUE_COMMANDS_MAX,
};
use crate::payload::Part;
use crate::share::{Place, Shares};
use crate::submit::{Answer, Applied, AppliedMany, SubmitError};

/// Commands that stay together, in order, in one entry.
pub(crate) struct Item {
    pub parts: Parts,
    pub owed: Owed,
    pub waiter: Waiter,
    /// Whether its commands wait for room as bulk commands, and are not in a principal's share.
    is_bulk: bool,
}

/// What is released with a command's outcome: its rooms in escrow, and its place in the
/// principal's share. The list has the tickets of commands that were submitted together.
pub(crate) type Owed = (Option<Ticket>, Option<Place>, Vec<Ticket>);

/// One command, without the allocation of a vector, or many.
#[expect(
    clippy::large_enum_variant,
    reason = "the large variant is the common one, and moves twice"
)]
pub(crate) enum Parts {
    One(Option<Part>),
    Many(std::vec::IntoIter<Part>),
}

pub(crate) enum Waiter {
    One(Answer<Applied>),
    Many { answer: Answer<AppliedMany>, commands: usize },
}

impl Waiter {
    pub fn commands(&self) -> usize {
        match self {
            Self::One(_) => 1,
            Self::Many { commands, .. } => *commands,
        }
    }

    /// Answers with an error. The caller may be gone.
    pub fn fail(self, error: SubmitError) {
        match self {
            Self::One(answer) => drop(answer.send(Err(error))),
            Self::Many { answer, .. } => drop(answer.send(Err(error))),
        }
    }
}

impl Item {
    pub fn one(part: Part, ticket: Option<Ticket>, answer: Answer<Applied>) -> Self {
        let (parts, waiter) = (Parts::One(Some(part)), Waiter::One(answer));
        Self { parts, owed: (ticket, None, Vec::new()), waiter, is_bulk: false }
    }

    /// Bulk commands, for [`Queue::push_bulk`].
    pub fn many(parts: Vec<Part>, answer: Answer<AppliedMany>) -> Self {
        Self { is_bulk: true, ..Self::together(parts, Vec::new(), answer) }
    }

    /// Commands of one principal, which count in its share like single ones.
    pub fn together(parts: Vec<Part>, tickets: Vec<Ticket>, answer: Answer<AppliedMany>) -> Self {
        let waiter = Waiter::Many { answer, commands: parts.len() };
        let parts = Parts::Many(parts.into_iter());
        Self { parts, owed: (None, None, tickets), waiter, is_bulk: false }
    }

    fn bytes(&self) -> usize {
        self.parts.as_slice().iter().map(|part| part.encoded.len()).sum()
    }
}

impl Parts {
    fn as_slice(&self) -> &[Part] {
        match self {
            Self::One(part) => part.as_slice(),
            Self::Many(parts) => parts.as_slice(),
        }
    }
}

impl Iterator for Parts {
    type Item = Part;

    fn next(&mut self) -> Option<Part> {
        match self {
            Self::One(part) => part.take(),
            Self::Many(parts) => parts.next(),
        }
    }
}

pub(crate) struct Queue {
    waiting: Mutex<Waiting>,
    shares: Arc<Shares>,
    work: Notify,
    /// Permits for commands of `submit_many`, which wait for them. Returned when the commands are
    /// taken from the queue.
    bulk_room: Semaphore,
    sweep_again: AtomicBool,
    /// Log time of the newest sweep that the log refused and that was not repeated since;
    /// zero for none.
    sweep_owed_ms: AtomicU64,
}

#[derive(Default)]
struct Waiting {
    items: VecDeque<Item>,
    commands: usize,
    bytes: usize,
    closed: bool,
    /// Whether the proposer should take the items.
    announced: bool,
    /// The threads that have an [`Announcement`] to make.
    announcers: Vec<ThreadId>,
}

/// Lets the proposer take what is queued. It does so when it is dropped, so it cannot get lost.
#[must_use]
pub(crate) struct Announcement {
    queue: Arc<Queue>,
    thread: ThreadId,
}

impl Drop for Announcement {
    fn drop(&mut self) {
        let mut waiting = self.queue.waiting.lock();
        waiting.announcers.retain(|thread| *thread != self.thread);
        self.queue.announce(waiting);
    }
}

impl Queue {
    pub fn new() -> Self {
        Self {
            waiting: Mutex::default(),
            shares: Arc::default(),
            work: Notify::new(),
            bulk_room: Semaphore::new(QUEUE_BULK_COMMANDS_MAX as usize),
            sweep_again: AtomicBool::new(false),
            sweep_owed_ms: AtomicU64::new(0),
        }
    }

    /// Queues `item`. On an error, the item and its ticket are dropped.
    pub fn push(&self, item: Item) -> Result<(), SubmitError> {
        self.add(item).map(|waiting| self.announce(waiting))
    }

    /// Like [`Queue::push`], but the item waits for an announcement, so that more can join it.
    /// Returns one, unless this thread has one already.
    pub fn push_quietly(self: &Arc<Self>, item: Item) -> Result<Option<Announcement>, SubmitError> {
        let thread = thread::current().id();
        let mut waiting = self.add(item)?;
        if waiting.announced || waiting.announcers.contains(&thread) {
            return Ok(None);
        }
        waiting.announcers.push(thread);
        Ok(Some(Announcement { queue: self.clone(), thread }))
    }

    fn announce(&self, mut waiting: MutexGuard<'_, Waiting>) {
        if !waiting.items.is_empty() {
            waiting.announced = true;
            drop(waiting);
            self.work.notify_one();
        }
    }

    fn add(&self, mut item: Item) -> Result<MutexGuard<'_, Waiting>, SubmitError> {
        if !item.is_bulk {
            let Some(place) = self.shares.claim_all(item.parts.as_slice()) else {
                return Err(SubmitError::Busy { retry_after: BUSY_RETRY_AFTER });
            };
            item.owed.1 = Some(place);
        }
        let (commands, bytes) = (item.waiter.commands(), item.bytes());
        let refused = {
            let mut waiting = self.waiting.lock();
            let full = waiting.commands + commands > QUEUE_COMMANDS_MAX as usize
                || waiting.bytes + bytes > QUEUE_BYTES_MAX;
            if !waiting.closed && !full {
                waiting.commands += commands;
                waiting.bytes += bytes;
                waiting.items.push_back(item);
                return Ok(waiting);
            }
            if waiting.closed {
                SubmitError::ShuttingDown
            } else {
                SubmitError::Busy { retry_after: BUSY_RETRY_AFTER }
            }
        };
        // Dropped outside the lock, because returning a ticket does not need it.
        drop(item);
        Err(refused)
    }

    /// Waits for room among the bulk commands, then queues like [`Queue::push`].
    pub async fn push_bulk(&self, item: Item) -> Result<(), SubmitError> {
        let commands = u32::try_from(item.waiter.commands()).unwrap_or(u32::MAX);
        let Ok(room) = self.bulk_room.acquire_many(commands).await else {
            return Err(SubmitError::ShuttingDown);
        };
        self.push(item)?;
        // Returned by `take` when these commands leave the queue.
        room.forget();
        Ok(())
    }

    /// Takes whole items, oldest first, up to `commands_max` and `bytes_max`, but at least one.
    pub fn take(&self, commands_max: usize, bytes_max: usize) -> Vec<Item> {
        let mut taken = Vec::new();
        let (mut commands, mut bytes, mut bulk) = (0, 0, 0);
        {
            let mut waiting = self.waiting.lock();
            taken.reserve(waiting.items.len().min(commands_max));
            while let Some(item) = waiting.items.front() {
                let (more_commands, more_bytes) = (item.waiter.commands(), item.bytes());
                let full =
                    commands + more_commands > commands_max || bytes + more_bytes > bytes_max;
                if full && !taken.is_empty() {
                    break;
                }
                commands += more_commands;
                bytes += more_bytes;
                if item.is_bulk {
                    bulk += more_commands;
                }
                taken.extend(waiting.items.pop_front());
            }
            waiting.commands -= commands;
            waiting.bytes -= bytes;
            waiting.announced = !waiting.items.is_empty();
        }
        if bulk > 0 {
            self.bulk_room.add_permits(bulk);
        }
        taken
    }

    /// Waits until there is something to propose: `true`. `false` if the queue is closed and empty.
    pub async fn work(&self) -> bool {
        loop {
            {
                let waiting = self.waiting.lock();
                // Relaxed: the flag protects no other data, and seeing it late only delays a sweep
                // until the next tick.
                if waiting.announced || self.sweep_again.load(Ordering::Relaxed) {
                    return true;
                }
                if waiting.closed {
                    return !waiting.items.is_empty();
                }
            }
            self.work.notified().await;
        }
    }

    /// A sweep has left expired holds: the next entry continues it, without waiting for a tick.
    pub fn sweep_again(&self) {
        // Relaxed: see `work`.
        self.sweep_again.store(true, Ordering::Relaxed);
        self.work.notify_one();
    }

    pub fn take_sweep_again(&self) -> bool {
        // Relaxed: see `work`.
        self.sweep_again.swap(false, Ordering::Relaxed)
    }

    /// The log refused an entry with a sweep as of `at_ms`. From now on every entry has a sweep,
    /// until one as of that time or later is applied. Does not wake the proposer, because the log
    /// would refuse that entry as well.
    pub fn owe_sweep(&self, at_ms: u64) {
        // Relaxed: see `work`.
        self.sweep_owed_ms.fetch_max(at_ms, Ordering::Relaxed);
    }

    /// A sweep as of `at_ms` was applied. Must not run at the same time as [`Queue::owe_sweep`].
    pub fn swept(&self, at_ms: u64) {
        // Relaxed: see `work`.
        if self.sweep_owed_ms.load(Ordering::Relaxed) <= at_ms {
            self.sweep_owed_ms.store(0, Ordering::Relaxed);
        }
    }

    pub fn owes_sweep(&self) -> bool {
        // Relaxed: see `work`.
        self.sweep_owed_ms.load(Ordering::Relaxed) > 0
    }

    /// Refuses new commands. Those that wait are still proposed.
    pub fn close(&self) {
        self.waiting.lock().closed = true;
        self.bulk_room.close();
        self.work.notify_one();
    }

    pub fn refuse_all(&self, error: &SubmitError) {
        for item in self.take(usize::MAX, usize::MAX) {
            drop(item.owed);
            item.waiter.fail(error.clone());
        }
    }

    /// Commands that wait.
    pub fn depth(&self) -> usize {
        self.waiting.lock().commands
    }
}
