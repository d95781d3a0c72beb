//! Gathers concurrent calls of one route into batches, without a timer.
//!
//! A call joins the queue, and starts a sender unless all are busy. A sender takes what waits,
//! sends it, hands out the results, and ends when nothing waits. So a call on an idle client goes
//! at once, and batches grow with the load. Senders are tasks of their own and make one attempt
//! per item: a caller that goes away affects nobody else, and ends its own retries.

mod reply;

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::Mutex;
use reqwest::Method;
use reqwest::header::{CONTENT_TYPE, HeaderMap, HeaderValue};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::{Semaphore, oneshot};

use crate::ErrorKind;
use crate::limits::{GATHERED_BYTES_MAX, GATHERED_ITEMS_MAX, QUEUE_ITEMS_MAX};
use crate::nodes::Nodes;
use crate::retry::Failure;

/// Serialises an item for one attempt.
fn encode(key: &str, body: &impl Serialize) -> Result<Vec<u8>, Failure> {
    #[derive(Serialize)]
    struct Keyed<'a, B> {
        idempotency_key: &'a str,
        #[serde(flatten)]
        body: &'a B,
    }
    let mut json = Vec::with_capacity(512);
    serde_json::to_writer(&mut json, &Keyed { idempotency_key: key, body })
        .map_err(|error| Failure::permanent(ErrorKind::Invalid, error.to_string()))?;
    if json.len() >= GATHERED_BYTES_MAX {
        return Err(Failure::permanent(ErrorKind::Invalid, "the request is larger than 256 KiB"));
    }
    Ok(json)
}

struct Item<T> {
    json: Vec<u8>,
    caller: oneshot::Sender<Result<T, Failure>>,
}

struct Queue<T> {
    waiting: VecDeque<Item<T>>,
    senders: usize,
}

pub struct Batcher<T> {
    nodes: Arc<Nodes>,
    path: &'static str,
    headers: HeaderMap,
    senders_max: usize,
    queue: Mutex<Queue<T>>,
    /// The free places of the queue.
    places: Semaphore,
}

impl<T: DeserializeOwned + Send + 'static> Batcher<T> {
    pub fn new(nodes: Arc<Nodes>, path: &'static str, senders_max: usize, minimal: bool) -> Self {
        let mut headers = HeaderMap::new();
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
        if minimal {
            headers.insert("prefer", HeaderValue::from_static("return=minimal"));
        }
        let queue = Mutex::new(Queue { waiting: VecDeque::new(), senders: 0 });
        Self { nodes, path, headers, senders_max, queue, places: Semaphore::new(QUEUE_ITEMS_MAX) }
    }

    /// Sends an item once, in the next batch.
    pub async fn attempt(
        self: &Arc<Self>,
        key: &str,
        body: &(impl Serialize + Sync),
    ) -> Result<T, Failure> {
        let json = encode(key, body)?;
        // The semaphore is never closed, and `take` gives the place back.
        if let Ok(place) = self.places.acquire().await {
            place.forget();
        }
        let (caller, result) = oneshot::channel();
        if self.push(Item { json, caller }) {
            tokio::spawn(Sender { batcher: Arc::clone(self), is_counted: true }.run());
        }
        result.await.unwrap_or_else(|_| {
            Err(Failure::transient(ErrorKind::OutcomeUnknown, "the batch's runtime has stopped"))
        })
    }

    /// Returns whether the caller must start a sender, which is then counted already.
    fn push(&self, item: Item<T>) -> bool {
        let mut queue = self.queue.lock();
        queue.waiting.push_back(item);
        let needs_sender = queue.senders < self.senders_max;
        queue.senders += usize::from(needs_sender);
        needs_sender
    }

    /// The next batch. If it is empty the sender no longer counts: both happen under one lock, so
    /// that no item is left without a sender.
    fn take(&self) -> Vec<Item<T>> {
        let mut queue = self.queue.lock();
        let waiting = queue.waiting.len();
        let mut batch = Vec::with_capacity(waiting.min(GATHERED_ITEMS_MAX));
        let mut bytes = 0;
        while batch.len() < GATHERED_ITEMS_MAX
            && let Some(item) = queue.waiting.pop_front()
        {
            if item.caller.is_closed() {
                continue;
            }
            bytes += item.json.len() + 1;
            if bytes > GATHERED_BYTES_MAX {
                queue.waiting.push_front(item);
                break;
            }
            batch.push(item);
        }
        queue.senders -= usize::from(batch.is_empty());
        let freed = waiting - queue.waiting.len();
        drop(queue);
        self.places.add_permits(freed);
        batch
    }

    async fn send(&self, batch: Vec<Item<T>>) {
        let turn = self.nodes.turn();
        let body = Some(join(&batch));
        // The next calls get the memory of these items while it is still in the cache.
        let callers = Vec::from_iter(batch.into_iter().map(|item| item.caller));
        let sent = self.nodes.send(turn, Method::POST, self.path, self.headers.clone(), body).await;
        match sent.and_then(|response| reply::parse::<T>(&response.body, callers.len())) {
            Ok(results) => {
                for (caller, result) in callers.into_iter().zip(results) {
                    if let Err(failure) = &result {
                        self.nodes.report(turn, failure);
                    }
                    // The caller may have gone.
                    let _ = caller.send(result);
                }
            }
            Err(failure) => {
                self.nodes.report(turn, &failure);
                // A refusal of the whole batch says nothing about the key of an item.
                let failure = Failure { is_decision: false, ..failure };
                for caller in callers {
                    let _ = caller.send(Err(failure.clone()));
                }
            }
        }
    }
}

fn join<T>(batch: &[Item<T>]) -> Bytes {
    let bytes: usize = batch.iter().map(|item| item.json.len() + 1).sum();
    let mut body = Vec::with_capacity(bytes + 12);
    body.extend_from_slice(br#"{"items":["#);
    for item in batch {
        body.extend_from_slice(&item.json);
        body.push(b',');
    }
    body.pop();
    body.extend_from_slice(b"]}");
    body.into()
}

struct Sender<T> {
    batcher: Arc<Batcher<T>>,
    is_counted: bool,
}

impl<T: DeserializeOwned + Send + 'static> Sender<T> {
    async fn run(mut self) {
        loop {
            // Callers that are ready to run, such as those just answered, join this batch.
            tokio::task::yield_now().await;
            let batch = self.batcher.take();
            self.is_counted = !batch.is_empty();
            if !self.is_counted {
                return;
            }
            self.batcher.send(batch).await;
        }
    }
}

/// A client can outlive the runtime of a sender. What waits then fails, and is retried.
impl<T> Drop for Sender<T> {
    fn drop(&mut self) {
        if self.is_counted {
            let mut queue = self.batcher.queue.lock();
            queue.senders -= 1;
            let abandoned = std::mem::take(&mut queue.waiting);
            drop(queue);
            self.batcher.places.add_permits(abandoned.len());
        }
    }
}
