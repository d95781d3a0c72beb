//! A bounded queue of lines that were read but not yet processed.
//!
//! **Invariant:** the reader waits while the queue is full, so no more data is read from the
//! network than can be processed.

use std::sync::Arc;

use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::Row;
use holdfast_api_types::ari::format::csv::Header;
use holdfast_api_types::import::LineError;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

/// What the reader has found, in order.
pub enum Input {
    /// The lines of one turn, with the header if they are CSV.
    Rows(Vec<Row>, Option<Arc<Header>>),
    /// What a table has besides its lines.
    Warnings(Vec<LineError>),
    /// The end of the request, or why the rest of it cannot be read.
    End(Result<(), Refusal>),
}

/// The sending half.
pub struct Ahead {
    sender: mpsc::UnboundedSender<Queued>,
    room: Arc<Semaphore>,
    lines_max: u32,
}

/// An input that occupies its space in the queue until it is dropped.
pub struct Queued {
    pub input: Input,
    _room: OwnedSemaphorePermit,
}

pub fn queue(lines_max: u32) -> (Ahead, mpsc::UnboundedReceiver<Queued>) {
    let (sender, receiver) = mpsc::unbounded_channel();
    let room = Arc::new(Semaphore::new(lines_max as usize));
    (Ahead { sender, room, lines_max }, receiver)
}

impl Ahead {
    /// Waits for space. A receiver that is gone has freed all of it, and needs no more input.
    pub async fn send(&self, input: Input) {
        let lines = if let Input::Rows(rows, _) = &input { rows.len() } else { 1 };
        let lines = u32::try_from(lines).unwrap_or(u32::MAX).min(self.lines_max);
        if let Ok(room) = Arc::clone(&self.room).acquire_many_owned(lines).await {
            let _ = self.sender.send(Queued { input, _room: room });
        }
    }

    /// Whether the receiver is gone.
    pub fn is_gone(&self) -> bool {
        self.sender.is_closed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;

    fn rows(count: usize) -> Input {
        let row = Row { number: 1, seq: None, line: Err(Refusal::new("", "", "")) };
        Input::Rows(vec![row; count], None)
    }

    #[tokio::test]
    async fn lines_read_ahead_are_limited() {
        let (ahead, mut receiver) = queue(10);
        assert!(ahead.send(rows(4)).now_or_never().is_some());
        assert!(ahead.send(rows(6)).now_or_never().is_some());
        assert!(ahead.send(rows(1)).now_or_never().is_none());
        drop(receiver.recv().await);
        assert!(ahead.send(rows(4)).now_or_never().is_some());
        drop(receiver);
        assert!(ahead.send(rows(100)).now_or_never().is_some());
        assert!(ahead.is_gone());
    }
}
