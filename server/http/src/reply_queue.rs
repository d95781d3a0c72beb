//! A bounded queue of results for the client. It is large enough that a client may send a request
//! of usual length before it reads the first result.
//!
//! **Invariant:** a client that never reads occupies a bounded amount of memory for a bounded time.

use std::io;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::task::Poll;
use std::time::Duration;

use axum::body::{Body, Bytes};
use futures_util::stream;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

use super::bulk_streams::StreamPermit;
use super::stream_bounds::Bounds;

type Waiting = (Bytes, OwnedSemaphorePermit);

/// The state of the reply's body.
struct Unread {
    /// The queue and the stream's place, which is occupied while results wait. `None` after the
    /// stream was closed.
    waiting: Mutex<Option<(mpsc::UnboundedReceiver<Waiting>, StreamPermit)>>,
    /// Pieces that the connection has taken.
    taken: AtomicU64,
    /// Unless the sender has said so, the body ends with an error: a part must not look like all.
    is_complete: AtomicBool,
}

/// The sending half.
pub struct Replies {
    sender: mpsc::UnboundedSender<Waiting>,
    /// Invalid after the body was dropped.
    unread: Weak<Unread>,
    room: Arc<Semaphore>,
    bytes_max: u32,
    patience: Duration,
}

/// The client no longer reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Gone;

/// The sending half and the reply's body.
pub fn channel(bounds: &Bounds, place: StreamPermit) -> (Replies, Body) {
    let (sender, receiver) = mpsc::unbounded_channel::<Waiting>();
    let waiting = Mutex::new(Some((receiver, place)));
    let unread = Arc::new(Unread { waiting, taken: AtomicU64::new(0), is_complete: false.into() });
    let seen = Arc::downgrade(&unread);
    // Its space is released when hyper asks for the next piece.
    let mut in_hand: Option<OwnedSemaphorePermit> = None;
    let body = Body::from_stream(stream::poll_fn(move |context| {
        drop(in_hand.take());
        let mut waiting = unread.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        let Some((receiver, _)) = waiting.as_mut() else {
            return Poll::Ready(Some(Err(io::Error::other("the client does not read"))));
        };
        receiver.poll_recv(context).map(|next| {
            let Some((bytes, room)) = next else {
                // Relaxed: it was stored before the channel was closed, which orders it.
                let is_complete = unread.is_complete.load(Ordering::Relaxed);
                return (!is_complete).then(|| Err(io::Error::other("the reply is incomplete")));
            };
            in_hand = Some(room);
            // Relaxed: an independent counter; it publishes nothing.
            unread.taken.fetch_add(1, Ordering::Relaxed);
            Some(Ok(bytes))
        })
    }));
    let room = Arc::new(Semaphore::new(bounds.reply_bytes as usize));
    let bytes_max = bounds.reply_bytes;
    let patience = bounds.unread;
    (Replies { sender, unread: seen, room, bytes_max, patience }, body)
}

impl Replies {
    /// Queues `bytes`, and waits for space if the client is slow. If the client reads nothing in
    /// time, the stream is closed and its queue dropped.
    pub async fn send(&self, bytes: Vec<u8>) -> Result<(), Gone> {
        let length = u32::try_from(bytes.len()).unwrap_or(u32::MAX).min(self.bytes_max);
        let room = self.room(length).await?;
        self.sender.send((bytes.into(), room)).map_err(|_| Gone)
    }

    /// Ends the reply, and waits until all of it was sent.
    pub async fn taken(self) -> Result<(), Gone> {
        // Relaxed: as in the body.
        self.unread.upgrade().ok_or(Gone)?.is_complete.store(true, Ordering::Relaxed);
        self.room(self.bytes_max).await.map(drop)
    }

    async fn room(&self, bytes: u32) -> Result<OwnedSemaphorePermit, Gone> {
        let waiting = Arc::clone(&self.room).acquire_many_owned(bytes);
        tokio::pin!(waiting);
        let mut taken = self.pieces_taken();
        loop {
            tokio::select! {
                biased;
                room = &mut waiting => return room.map_err(|_| Gone),
                () = self.sender.closed() => return Err(Gone),
                () = tokio::time::sleep(self.patience) => {}
            }
            let before = std::mem::replace(&mut taken, self.pieces_taken());
            if taken == before {
                self.give_up();
                return Err(Gone);
            }
        }
    }

    fn pieces_taken(&self) -> Option<u64> {
        // Relaxed: as in the body.
        self.unread.upgrade().map(|unread| unread.taken.load(Ordering::Relaxed))
    }

    fn give_up(&self) {
        tracing::debug!("a bulk stream was closed because its client does not read");
        if let Some(unread) = self.unread.upgrade() {
            unread.waiting.lock().unwrap_or_else(PoisonError::into_inner).take();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bulk_streams::Streams;
    use futures_util::FutureExt;
    use holdfast_engine::ids::PartnerId;
    use http_body_util::BodyExt;

    /// With a client that times out immediately, or never.
    fn bounded(streams: &Streams, unread: Duration) -> (Replies, Body) {
        let bounds = Bounds { reply_bytes: 8, unread };
        channel(&bounds, streams.open(PartnerId(1)).unwrap())
    }

    async fn take(body: &mut Body) -> usize {
        body.frame().await.unwrap().unwrap().into_data().unwrap().len()
    }

    #[tokio::test]
    async fn a_client_that_never_reads_is_disconnected_and_its_memory_freed() {
        let streams = Streams::default();
        let (replies, mut body) = bounded(&streams, Duration::ZERO);
        replies.send(vec![b'x'; 4]).await.unwrap();
        replies.send(vec![b'x'; 4]).await.unwrap();
        assert_eq!(streams.open_now(), 1);
        assert_eq!(replies.send(vec![b'x']).await, Err(Gone));
        // The connection still has the body, which is empty; queue and place are free.
        assert_eq!(streams.open_now(), 0);
        assert!(body.frame().await.unwrap().is_err());
    }

    #[tokio::test]
    async fn a_reply_that_its_sender_has_not_ended_is_broken_off() {
        let (replies, mut body) = bounded(&Streams::default(), Duration::MAX);
        drop(replies);
        assert!(body.frame().await.unwrap().is_err());
    }

    #[tokio::test]
    async fn a_slow_reader_gets_everything() {
        let streams = Streams::default();
        let (replies, mut body) = bounded(&streams, Duration::MAX);
        replies.send(vec![b'x'; 4]).await.unwrap();
        replies.send(vec![b'x'; 4]).await.unwrap();
        let mut sending = Box::pin(replies.send(vec![b'x'; 8]));
        // There is space for all of it only when the second piece is being sent.
        assert!(sending.as_mut().now_or_never().is_none());
        take(&mut body).await;
        assert!(sending.as_mut().now_or_never().is_none());
        take(&mut body).await;
        assert!(sending.as_mut().now_or_never().is_none());
        let rest = body.frame();
        tokio::pin!(rest);
        assert!(rest.as_mut().now_or_never().is_none());
        assert!(sending.await.is_ok());
        assert_eq!(rest.await.unwrap().unwrap().into_data().unwrap().len(), 8);
        drop(body);
        assert_eq!(replies.send(vec![b'x'; 8]).await, Err(Gone));
        assert_eq!(streams.open_now(), 0);
    }

    #[tokio::test]
    async fn an_unread_end_of_a_stream_times_out_too() {
        let streams = Streams::default();
        let (replies, mut body) = bounded(&streams, Duration::ZERO);
        replies.send(vec![b'x'; 4]).await.unwrap();
        assert_eq!(replies.taken().await, Err(Gone));
        assert_eq!(streams.open_now(), 0);
        assert!(body.frame().await.unwrap().is_err());

        let (replies, mut body) = bounded(&streams, Duration::MAX);
        replies.send(vec![b'x'; 4]).await.unwrap();
        let reading = async {
            assert_eq!(take(&mut body).await, 4);
            assert!(body.frame().await.is_none());
        };
        assert_eq!(tokio::join!(replies.taken(), reading).0, Ok(()));
    }

    #[tokio::test]
    async fn a_result_longer_than_the_queue_passes_alone() {
        let streams = Streams::default();
        let (replies, mut body) = bounded(&streams, Duration::MAX);
        replies.send(vec![b'x'; 100]).await.unwrap();
        assert!(replies.send(vec![b'x']).now_or_never().is_none());
        assert_eq!(take(&mut body).await, 100);
    }
}
