//! The one task of a node that follows the feed for all listeners and long polls.
//!
//! It starts with the first of them, and ends at the first change after the last has left.
//! **Invariant:** a subscriber learns of every change that was not both applied and in the feed when
//! it subscribed, after that change is applied here; or its channel closes.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;

use holdfast_engine::ids::{HotelId, PartnerId};
use holdfast_replication::feed::{FeedBatch, FeedError, Position, Wanted};
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio::task::{AbortHandle, yield_now};

use super::recent::{Hotels, Recent};
use super::touch::Touch;
use crate::App;
use crate::limits::LISTENER_STALE_MAX;

pub(super) struct Hub {
    app: App,
    runtime: Handle,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    hotels: Hotels,
    partners: Channels<PartnerId, ()>,
    task: Option<AbortHandle>,
    is_closed: bool,
}

type Channels<K, T> = HashMap<K, watch::Sender<T>>;

/// Somebody who waits for the changes of a hotel or a partner.
pub(super) struct Subscriber<K: Eq + Hash, T> {
    pub changes: watch::Receiver<T>,
    /// After `changes`, so that it is dropped later.
    _exit: Exit<K, T>,
}

/// Removes a channel that has lost its last subscriber.
struct Exit<K: Eq + Hash, T> {
    hub: Arc<Hub>,
    key: K,
    channels: fn(&mut State) -> &mut Channels<K, T>,
}

impl<K: Eq + Hash, T> Drop for Exit<K, T> {
    fn drop(&mut self) {
        let mut state = self.hub.state.lock();
        let channels = (self.channels)(&mut state);
        if channels.get(&self.key).is_some_and(watch::Sender::is_closed) {
            channels.remove(&self.key);
        }
    }
}

impl Hub {
    pub fn new(app: App) -> Arc<Self> {
        Arc::new(Self { app, runtime: Handle::current(), state: Mutex::default() })
    }

    pub fn hotel(self: &Arc<Self>, hotel: HotelId) -> Subscriber<HotelId, Recent> {
        self.subscribe(hotel, |state| &mut state.hotels.by_id)
    }

    pub fn partner(self: &Arc<Self>, partner: PartnerId) -> Subscriber<PartnerId, ()> {
        self.subscribe(partner, |state| &mut state.partners)
    }

    pub fn close(&self) {
        let mut state = self.state.lock();
        state.task.iter().for_each(AbortHandle::abort);
        state.is_closed = true;
        state.clear();
    }

    fn subscribe<K: Copy + Eq + Hash, T: Default>(
        self: &Arc<Self>,
        key: K,
        channels: fn(&mut State) -> &mut Channels<K, T>,
    ) -> Subscriber<K, T> {
        let mut state = self.state.lock();
        let changes = channels(&mut state).entry(key).or_default().subscribe();
        if state.is_closed {
            state.clear();
        } else if state.task.is_none() {
            let applied = Position::after_entry(self.app.reader().applied_index());
            let after = self.app.node().change_feed().status().newest.min(applied);
            state.task = Some(self.runtime.spawn(Arc::clone(self).run(after)).abort_handle());
        }
        Subscriber { changes, _exit: Exit { hub: Arc::clone(self), key, channels } }
    }

    async fn run(self: Arc<Self>, after: Position) {
        if let Err(error) = self.follow(after).await {
            tracing::error!(
                %error,
                "the change feed could not be followed: listeners reconnect. Guests see live \
                 availability late, and can still book. Check the disk if this goes on"
            );
            self.state.lock().clear();
        }
    }

    async fn follow(&self, after: Position) -> Result<(), FeedError> {
        let freshness = self.app.node().freshness();
        let mut feed = self.app.node().change_feed().follow(Some(after), Wanted::default());
        loop {
            let batch = feed.next().await?;
            // After a start, the feed's files can be ahead of the state.
            let applied = freshness.wait_applied(batch.next_after.index, LISTENER_STALE_MAX).await;
            {
                let mut state = self.state.lock();
                if !applied || state.hotels.by_id.is_empty() && state.partners.is_empty() {
                    state.clear();
                    return Ok(());
                }
                state.publish(&batch)?;
            }
            yield_now().await;
        }
    }
}

impl State {
    fn publish(&mut self, batch: &FeedBatch) -> Result<(), FeedError> {
        let mut woken = None;
        for raw in batch.iter() {
            let raw = raw?;
            if raw.partner != woken
                && let Some(polls) = raw.partner.and_then(|partner| self.partners.get(&partner))
            {
                polls.send_replace(());
                woken = raw.partner;
            }
            if let Some(hotel) = raw.hotel.filter(|hotel| self.hotels.by_id.contains_key(hotel))
                && let Some(touch) = Touch::read(&raw)?
            {
                self.hotels.push(hotel, touch);
            }
        }
        Ok(())
    }

    /// Closes all channels. The task has ended, or is about to.
    fn clear(&mut self) {
        *self = Self { is_closed: self.is_closed, ..Self::default() };
    }
}
