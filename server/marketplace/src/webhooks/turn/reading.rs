//! The messages of one webhook, read from the change feed.
//!
//! **Invariant:** they are events of its organisation only, and none is skipped without a message
//! that says so.

use holdfast_replication::feed::{FeedError, Position, Wanted};
use tokio::task::yield_now;

use crate::App;
use crate::events::view::kinds_of;
use crate::webhooks::endpoint::Endpoint;
use crate::webhooks::limits::{TURN_BLOCKS_MAX, TURN_BYTES_MAX, TURN_EVENTS_MAX};
use crate::webhooks::message::Message;

/// All messages up to a position.
pub struct Read {
    pub messages: Vec<Message>,
    pub upto: Position,
    /// The feed has nothing later.
    pub is_newest: bool,
}

fn wanted(endpoint: &Endpoint) -> Wanted {
    Wanted { hotel: None, partner: Some(endpoint.partner) }
}

/// As many as one turn sends.
pub async fn next(app: &App, endpoint: &Endpoint, after: Position) -> Result<Read, FeedError> {
    let kinds = kinds_of(&endpoint.types);
    let mut bytes = 0;
    let mut read = Read { messages: Vec::new(), upto: after, is_newest: false };
    for _ in 0..TURN_BLOCKS_MAX {
        let batch = match app.node().change_feed().after(Some(read.upto), wanted(endpoint)).await {
            Err(FeedError::Gone { oldest }) => {
                read.messages.push(Message::gap(endpoint.id, oldest, app.now_ms()));
                return Ok(Read { upto: oldest, ..read });
            }
            batch => batch?,
        };
        for raw in batch.iter() {
            let raw = raw?;
            if raw.kind().is_some_and(|kind| kinds.contains(&kind))
                && let Some(message) = Message::event(&raw.change()?)
            {
                bytes += message.body.len();
                read.messages.push(message);
                if read.messages.len() == TURN_EVENTS_MAX || bytes >= TURN_BYTES_MAX {
                    return Ok(Read { upto: raw.position, ..read });
                }
            }
        }
        (read.upto, read.is_newest) = (batch.next_after, batch.is_newest);
        if read.is_newest {
            break;
        }
        yield_now().await;
    }
    Ok(read)
}

/// The event at a position; `None` if it is no longer kept.
pub async fn event(
    app: &App,
    endpoint: &Endpoint,
    position: Position,
) -> Result<Option<Message>, FeedError> {
    let before = match position.ordinal.checked_sub(1) {
        Some(ordinal) => Position { ordinal, ..position },
        None => Position::after_entry(position.index.saturating_sub(1)),
    };
    let feed = app.node().change_feed();
    let batch = match feed.after(Some(before), wanted(endpoint)).await {
        Err(FeedError::Gone { .. }) => return Ok(None),
        batch => batch?,
    };
    let raw = batch.iter().next().transpose()?.filter(|raw| raw.position == position);
    Ok(raw.map(|raw| raw.change()).transpose()?.as_ref().and_then(Message::event))
}
