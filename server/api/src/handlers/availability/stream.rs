//! The task that writes one listener's events, and the body that it writes to.
//!
//! **Invariant:** it writes only when the connection has taken the previous piece, so nothing piles
//! up for a client that does not read; and it ends with the body.

use std::convert::Infallible;
use std::io::Write;
use std::time::{Duration, Instant};

use axum::body::Body;
use futures_util::stream;
use holdfast_marketplace::clock;
use holdfast_marketplace::events::availability::{AvailabilityData, reason};
use holdfast_marketplace::events::{End, Listener};
use tokio::sync::mpsc;
use tokio::task::{JoinSet, yield_now};
use tokio::time::timeout_at;

use crate::limits::{EVENTS_PIECE_BYTES, RECONNECT_AFTER};

/// Starts the task on the current runtime.
pub fn start(listener: Listener, duration: Duration, heartbeat: Duration) -> Body {
    let (pieces, mut written) = mpsc::channel(1);
    let writer = Writer { listener, heartbeat, ends: clock::instant() + duration };
    // A set with one task: dropping it aborts the task.
    let mut task = JoinSet::new();
    task.spawn(writer.run(pieces));
    Body::from_stream(stream::poll_fn(move |context| {
        let _runs = &task;
        written.poll_recv(context).map(|piece| piece.map(Ok::<_, Infallible>))
    }))
}

struct Writer {
    listener: Listener,
    heartbeat: Duration,
    ends: Instant,
}

impl Writer {
    async fn run(mut self, pieces: mpsc::Sender<Vec<u8>>) {
        // Sent at once, so that proxies pass the head on.
        let mut piece = Vec::new();
        field(&mut piece, "retry", RECONNECT_AFTER.as_millis());
        piece.push(b'\n');
        while let Ok(room) = pieces.reserve().await {
            if let Err(end) = self.fill(&mut piece).await {
                let reason = reason(end);
                metrics::counter!("holdfast_listeners_ended_total", "reason" => reason)
                    .increment(1);
                event(&mut piece, "end", &AvailabilityData::End { reason });
                return room.send(piece);
            }
            room.send(std::mem::take(&mut piece));
            yield_now().await;
        }
    }

    /// Adds the events that are ready; waits while there is nothing to send.
    async fn fill(&mut self, piece: &mut Vec<u8>) -> Result<(), End> {
        let beat = clock::instant() + self.heartbeat;
        while piece.len() < EVENTS_PIECE_BYTES {
            if let Some(update) = self.listener.update()? {
                field(piece, "id", update.position);
                event(
                    piece,
                    if update.is_snapshot { "snapshot" } else { "change" },
                    &update.into(),
                );
                continue;
            }
            let now = clock::instant();
            if now >= self.ends {
                return Err(End::Expired);
            } else if !piece.is_empty() {
                break;
            } else if now < beat {
                // The next round finds out what has ended the wait.
                let _ = timeout_at(beat.min(self.ends).into(), self.listener.changed()).await;
            } else if self.listener.is_stale() {
                return Err(End::Unavailable);
            } else {
                piece.extend_from_slice(b":\n\n");
            }
        }
        Ok(())
    }
}

fn event(piece: &mut Vec<u8>, name: &str, data: &AvailabilityData) {
    field(piece, "event", name);
    field(piece, "data", serde_json::to_string(data).unwrap_or_default());
    piece.push(b'\n');
}

fn field(piece: &mut Vec<u8>, name: &str, value: impl std::fmt::Display) {
    // Writing to memory cannot fail.
    let _ = writeln!(piece, "{name}: {value}");
}
