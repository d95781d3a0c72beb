//! The change feed for clients: a partner's own events, and a hotel's availability for guests.
//!
//! It owns who may learn of which change, and the waiting for the next one (docs/guides/events.md).
//! **Invariant:** nothing that a client does, or fails to do, makes apply or the feed wait.

pub mod availability;
pub mod feed_view;
mod hub;
mod listener;
mod own;
mod recent;
mod seats;
mod touch;
pub mod view;

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;

use holdfast_api_types::error::events::EventError;
use holdfast_engine::ids::PartnerId;
use holdfast_replication::feed::{FeedError, Position};
use tokio::sync::Mutex;
use tokio::time::timeout;

use self::hub::Hub;
pub use self::listener::{End, Interest, Listener, Rooms, Update};
pub use self::own::{Access, Page, Selection};
use self::seats::Seats;
use crate::limits::{CONFIRM_WAIT, LISTENERS_PERCENT, POLLS_PER_PARTNER_MAX, POLLS_PERCENT};
use crate::{App, Error, clock, history};

/// What a client is told if the feed cannot give it its events.
fn feed_error(error: FeedError) -> Error {
    match error {
        FeedError::Gone { oldest } => {
            return EventError::Gone { oldest: oldest.to_string() }.into();
        }
        FeedError::Fetching => return EventError::Behind.into(),
        _ => {}
    }
    tracing::error!(
        %error,
        "a client's events could not be read: it has to use another node. Guests can still book. \
         Check the disk"
    );
    // A scrub has been told.
    if matches!(error, FeedError::Damaged { .. }) {
        EventError::Behind.into()
    } else {
        Error::Internal
    }
}

/// The listeners and long polls of one node.
pub struct Events {
    app: App,
    hub: Arc<Hub>,
    listeners: Arc<Seats<IpAddr>>,
    polls: Arc<Seats<PartnerId>>,
    /// The feed has all changes that were acknowledged before then.
    flushed: Mutex<Instant>,
}

impl Events {
    /// For a node that takes this many `connections`, and `per_address` from one address (0: any
    /// number). The feed is followed on the current runtime.
    pub fn new(app: App, connections: usize, per_address: usize) -> Self {
        let per_address = if per_address == 0 { usize::MAX } else { per_address };
        Self {
            hub: Hub::new(app.clone()),
            app,
            listeners: Seats::new(connections * LISTENERS_PERCENT / 100, per_address),
            polls: Seats::new(connections * POLLS_PERCENT / 100, POLLS_PER_PARTNER_MAX),
            flushed: Mutex::new(clock::instant()),
        }
    }

    /// The open availability streams.
    pub fn listeners(&self) -> usize {
        self.listeners.taken()
    }

    /// The long polls that wait.
    pub fn polls(&self) -> usize {
        self.polls.taken()
    }

    /// Ends all waiting, now and later, so that the node can stop.
    pub fn close(&self) {
        self.hub.close();
    }

    /// Waits until this node has applied a position from another one. `false` if the log does not
    /// have it: the position is from before a restore, or from another deployment.
    async fn reach(&self, position: Position) -> Result<bool, Error> {
        let is_applied = || position.index <= self.app.reader().applied_index();
        if !is_applied() {
            let freshness = self.app.node().freshness();
            let confirmed = Box::pin(timeout(CONFIRM_WAIT, freshness.read_index())).await;
            confirmed.ok().and_then(Result::ok).ok_or(EventError::Behind)?;
        }
        Ok(is_applied() && !history::is_given_up(self.app.reader(), position.index))
    }
}
