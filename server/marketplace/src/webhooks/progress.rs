//! How far each webhook has come, and how far the leader has followed the feed for all of them.
//!
//! **Invariant:** a webhook that is not behind has no undelivered event up to the [`Floor`]. So one
//! without events needs no write.

use bincode::{Decode, Encode};
use holdfast_api_types::webhook::WebhookId;
use holdfast_replication::feed::Position;

use super::endpoint::Endpoint;
use crate::outbound::Breaker;
use crate::registry::{Row, Table};
use crate::{App, Error};

/// Stored by the webhook's id.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Progress {
    /// All events up to here are delivered.
    pub after: Position,
    /// Later ones that are delivered too; no more than a turn sends.
    pub ahead: Vec<Position>,
    /// There may be something to send after `after`.
    pub is_behind: bool,
    pub breaker: Option<Breaker>,
    /// The endpoint's epoch that `breaker` is about.
    pub epoch: u32,
    /// The number of the last request that was sent.
    pub requests: u64,
    /// How many attempts there were.
    pub attempts: u64,
}

/// The only record of its table. It exists while there are webhooks.
#[derive(Debug, Clone, Copy, Encode, Decode)]
pub struct Floor {
    /// A random number of the node that sends. An earlier one finds another here, and stores nothing.
    pub runner: u128,
    pub position: Position,
}

impl Row for Progress {
    type Id = WebhookId;
    const TABLE: Table = Table::WebhookProgress;
}

impl Row for Floor {
    type Id = ();
    const TABLE: Table = Table::WebhookFloor;
}

impl Progress {
    pub fn stored(app: &App, endpoint: &Endpoint) -> Result<Self, Error> {
        let mut progress = app.row(WebhookId(endpoint.id))?.unwrap_or(Self {
            after: endpoint.created_after,
            ahead: Vec::new(),
            is_behind: true,
            breaker: None,
            epoch: 0,
            requests: 0,
            attempts: 0,
        });
        progress.enter(endpoint.epoch);
        Ok(progress)
    }

    /// Forgets the failures of earlier epochs.
    pub fn enter(&mut self, epoch: u32) {
        if self.epoch != epoch {
            (self.epoch, self.breaker) = (epoch, None);
        }
    }

    /// Nothing up to a position is left to send.
    pub fn pass(&mut self, position: Position) {
        self.after = self.after.max(position);
        self.ahead.retain(|ahead| *ahead > position);
    }
}
