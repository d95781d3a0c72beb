//! A request body that can be read twice.
//!
//! **Invariant:** it keeps no more than the maximum size of a JSON body; a longer one can be read
//! only once.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use axum::body::{Body, Bytes, HttpBody};
use http_body::{Frame, SizeHint};
use parking_lot::Mutex;

use crate::limits::BODY_BYTES_MAX;

struct Tape {
    body: Body,
    read: Vec<Bytes>,
    bytes: usize,
    ended: bool,
}

impl Tape {
    /// Reads and records the next frame.
    fn poll_next(
        &mut self,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        if self.ended {
            return Poll::Ready(None);
        }
        let frame = ready!(Pin::new(&mut self.body).poll_frame(context));
        match &frame {
            None => self.ended = true,
            Some(Ok(frame)) => {
                if let Some(data) = frame.data_ref() {
                    self.bytes = self.bytes.saturating_add(data.len());
                    if self.is_whole() {
                        self.read.push(data.clone());
                    } else {
                        self.read = Vec::new();
                    }
                }
            }
            Some(Err(_)) => {}
        }
        Poll::Ready(frame)
    }

    /// Whether everything that was read is still there.
    fn is_whole(&self) -> bool {
        self.bytes <= BODY_BYTES_MAX
    }
}

/// The body, and its recorded part.
pub struct ReplayableBody(Arc<Mutex<Tape>>);

impl ReplayableBody {
    pub fn new(body: Body) -> Self {
        Self(Arc::new(Mutex::new(Tape { body, read: Vec::new(), bytes: 0, ended: false })))
    }

    /// Reads from the start; only one reader at a time.
    pub fn play(&self) -> Play {
        Play { tape: self.0.clone(), next: 0 }
    }

    /// Like [`Self::play`], if the start is still there.
    pub fn again(&self) -> Option<Play> {
        let is_whole = self.0.lock().is_whole();
        is_whole.then(|| self.play())
    }
}

/// One pass over a body.
pub struct Play {
    tape: Arc<Mutex<Tape>>,
    /// The index of the next frame.
    next: usize,
}

impl HttpBody for Play {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let tape = self.tape.clone();
        let mut tape = tape.lock();
        if let Some(data) = tape.read.get(self.next) {
            self.next += 1;
            return Poll::Ready(Some(Ok(Frame::data(data.clone()))));
        }
        let frame = ready!(tape.poll_next(context));
        if matches!(&frame, Some(Ok(frame)) if frame.is_data()) {
            self.next += 1;
        }
        Poll::Ready(frame)
    }

    fn is_end_stream(&self) -> bool {
        let tape = self.tape.lock();
        self.next >= tape.read.len() && (tape.ended || tape.body.is_end_stream())
    }

    fn size_hint(&self) -> SizeHint {
        let tape = self.tape.lock();
        let again = tape.read.iter().skip(self.next).map(|data| data.len() as u64).sum::<u64>();
        let rest = tape.body.size_hint();
        let mut hint = SizeHint::new();
        hint.set_lower(rest.lower().saturating_add(again));
        if let Some(upper) = rest.upper() {
            hint.set_upper(upper.saturating_add(again));
        }
        hint
    }
}

#[cfg(test)]
mod tests {
    use http_body_util::BodyExt;

    use super::*;

    fn body(parts: &[&'static [u8]]) -> ReplayableBody {
        let parts = parts.iter().map(|part| Ok::<_, std::io::Error>(Bytes::from_static(part)));
        let parts: Vec<_> = parts.collect();
        ReplayableBody::new(Body::from_stream(futures_util::stream::iter(parts)))
    }

    async fn read(play: Play) -> Vec<u8> {
        play.collect().await.unwrap().to_bytes().to_vec()
    }

    #[tokio::test]
    async fn a_second_reader_gets_the_whole_body() {
        let kept = body(&[b"{\"a\"", b":", b"1}"]);
        let mut first = kept.play();
        assert_eq!(first.frame().await.unwrap().unwrap().into_data().unwrap(), "{\"a\"");
        drop(first);
        assert_eq!(read(kept.again().unwrap()).await, b"{\"a\":1}");
        assert_eq!(read(kept.again().unwrap()).await, b"{\"a\":1}");
        assert!(kept.again().unwrap().size_hint().lower() >= 7);
        // A body that was never read can still be read.
        assert_eq!(read(body(&[b"x"]).again().unwrap()).await, b"x");
        assert_eq!(read(ReplayableBody::new(Body::empty()).play()).await, b"");
    }

    #[tokio::test]
    async fn a_body_above_the_limit_is_not_kept() {
        let long: &'static [u8] = Vec::leak(vec![b' '; BODY_BYTES_MAX]);
        let kept = body(&[long]);
        assert_eq!(read(kept.play()).await.len(), BODY_BYTES_MAX);
        assert!(kept.again().is_some());
        let kept = body(&[long, b" "]);
        assert_eq!(read(kept.play()).await.len(), BODY_BYTES_MAX + 1);
        assert!(kept.again().is_none());
        assert!(kept.0.lock().read.is_empty());
    }
}
