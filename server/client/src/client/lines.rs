//! A request that sends lines while it receives the reply's lines.
//!
//! Invariant: memory is bounded both ways: at most [`CHUNKS_MAX`] chunks wait to be sent (a slow
//! server makes `send` wait), and at most one line and one network read are buffered of the reply.

use std::convert::Infallible;

use bytes::{Bytes, BytesMut};
use futures_util::{StreamExt, stream};
use reqwest::{Body, Response};
use serde::de::DeserializeOwned;
use tokio::sync::{OwnedSemaphorePermit, mpsc};
use tokio::task::JoinHandle;

use super::{Client, Error, Request, causes};

/// Chunks accepted before the network has sent them.
const CHUNKS_MAX: usize = 16;

/// The sending half. Dropping it ends the request's body.
#[derive(Debug)]
pub struct Upload {
    chunks: mpsc::Sender<Bytes>,
}

impl Upload {
    /// Sends a chunk of whole or partial lines; waits while the server is slow. An error means that
    /// the server stopped reading; [`Download::next_line`] says why.
    pub async fn send(&self, chunk: impl Into<Bytes>) -> Result<(), Error> {
        self.chunks
            .send(chunk.into())
            .await
            .map_err(|_| Error::Broken("the server stopped reading the stream".to_owned()))
    }

    /// Ends the body.
    pub fn finish(self) {}
}

/// The receiving half.
#[derive(Debug)]
pub struct Download {
    client: Client,
    body: Source,
    buffer: BytesMut,
    /// Bytes at the start of `buffer` that are known to contain no newline.
    searched: usize,
    _slot: OwnedSemaphorePermit,
}

#[derive(Debug)]
enum Source {
    /// Waiting for the reply's head; the task drives the request.
    Opening(JoinHandle<Result<Response, Error>>),
    Reading(Response),
    Ended,
}

pub(super) fn open(
    client: Client,
    request: Request,
    slot: OwnedSemaphorePermit,
) -> (Upload, Download) {
    let (to_body, mut receiver) = mpsc::channel::<Bytes>(CHUNKS_MAX);
    let chunks = stream::poll_fn(move |context| receiver.poll_recv(context));
    let sent = Body::wrap_stream(chunks.map(Ok::<Bytes, Infallible>));
    let opener = client.clone();
    let opening = tokio::spawn(async move { opener.open(&request, Some(sent)).await });
    let body = Source::Opening(opening);
    let download = Download { client, body, buffer: BytesMut::new(), searched: 0, _slot: slot };
    (Upload { chunks: to_body }, download)
}

impl Download {
    /// The next line without its newline; `None` after the last. Fails if the reply is not a
    /// success.
    pub async fn next_line(&mut self) -> Result<Option<Bytes>, Error> {
        let wait = self.client.limits.request;
        tokio::time::timeout(wait, self.read_line()).await.map_err(|_| Error::Timeout(wait))?
    }

    /// The next bytes as they are, whether or not they end a line.
    pub async fn next_piece(&mut self) -> Result<Option<Bytes>, Error> {
        let wait = self.client.limits.request;
        while self.buffer.is_empty() {
            let more = tokio::time::timeout(wait, self.read_more()).await;
            if !more.map_err(|_| Error::Timeout(wait))?? {
                break;
            }
        }
        Ok(self.rest())
    }

    /// The next line as JSON.
    pub async fn next_json<T: DeserializeOwned>(&mut self) -> Result<Option<T>, Error> {
        let Some(line) = self.next_line().await? else { return Ok(None) };
        serde_json::from_slice(&line).map(Some).map_err(|error| {
            let start: String = String::from_utf8_lossy(&line).chars().take(120).collect();
            Error::Json(format!("{error} in {start:?}"))
        })
    }

    async fn read_line(&mut self) -> Result<Option<Bytes>, Error> {
        loop {
            if let Some(line) = self.line_in_buffer() {
                return Ok(Some(line));
            }
            if self.buffer.len() > self.client.limits.line_bytes_max {
                return Err(Error::TooLong(self.client.limits.line_bytes_max));
            }
            if !self.read_more().await? {
                return Ok(self.rest());
            }
        }
    }

    /// Takes one step of the reply; `false` after its end.
    async fn read_more(&mut self) -> Result<bool, Error> {
        match &mut self.body {
            Source::Opening(task) => {
                let opened = task.await.map_err(|error| Error::Broken(error.to_string()))??;
                if !opened.status().is_success() {
                    return Err(self.client.read_whole(opened).await?.refusal());
                }
                self.body = Source::Reading(opened);
            }
            Source::Reading(response) => match response.chunk().await {
                Ok(Some(chunk)) => self.buffer.extend_from_slice(&chunk),
                Ok(None) => self.body = Source::Ended,
                Err(error) => return Err(Error::Broken(causes(&error))),
            },
            Source::Ended => return Ok(false),
        }
        Ok(true)
    }

    fn line_in_buffer(&mut self) -> Option<Bytes> {
        let unsearched = self.buffer.get(self.searched..)?;
        let Some(offset) = unsearched.iter().position(|byte| *byte == b'\n') else {
            self.searched = self.buffer.len();
            return None;
        };
        let mut line = self.buffer.split_to(self.searched + offset + 1);
        self.searched = 0;
        line.truncate(line.len() - 1);
        if line.last() == Some(&b'\r') {
            line.truncate(line.len() - 1);
        }
        Some(line.freeze())
    }

    /// Returns a last line without a newline.
    fn rest(&mut self) -> Option<Bytes> {
        self.searched = 0;
        let rest = self.buffer.split();
        (!rest.is_empty()).then(|| rest.freeze())
    }
}

impl Drop for Download {
    fn drop(&mut self) {
        // The caller has abandoned the stream, so close the connection.
        if let Source::Opening(task) = &self.body {
            task.abort();
        }
    }
}
