//! The refusals of this node: counted, queued by the handlers, and written to files by another
//! thread.
//!
//! Most refusals never reach the log, so only the node that answered knows them. **Invariant:** a
//! handler takes only the lock of the queue, which nobody holds during I/O.

mod files;
mod record;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io;
use std::num::NonZero;
use std::path::PathBuf;
use std::sync::Arc;

use governor::{DefaultDirectRateLimiter, Quota, RateLimiter};
use holdfast_api_types::inspect::RefusalView;
use holdfast_api_types::problem::{Member, Problem};
use holdfast_marketplace_core::clock;
use holdfast_replication::{Node, Stuck};
use metrics::Counter;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use self::files::Files;
use self::record::Record;
pub use self::record::{Caller, Filter, Refused};
use crate::limits::{
    FLOOD_REFUSALS_PER_S_MAX, REFUSAL_BYTES_MAX, REFUSALS_KEPT_MS, REFUSALS_QUEUED_BYTES_MAX,
    REFUSALS_WRITE_EVERY,
};

pub struct Refusals {
    queue: Mutex<Queue>,
    /// Locked before `queue`, so that a search finds each refusal in exactly one of the two.
    files: Mutex<Files>,
    floods: DefaultDirectRateLimiter,
    dropped: Counter,
}

#[derive(Default)]
struct Queue {
    frames: Vec<u8>,
    /// By code. Codes are literals of this program, so their number is bounded.
    counters: BTreeMap<String, Counter>,
}

impl Refusals {
    pub(crate) fn new(dir: PathBuf) -> Self {
        let floods = const { NonZero::new(FLOOD_REFUSALS_PER_S_MAX).unwrap() };
        Self {
            queue: Mutex::default(),
            files: Mutex::new(Files::new(dir)),
            floods: RateLimiter::direct(Quota::per_second(floods)),
            dropped: metrics::counter!("holdfast_refusals_dropped_total"),
        }
    }

    /// Counts a refusal and queues it for its file.
    pub fn note(&self, refused: &Refused<'_>) {
        let code = refused.problem.code.as_str();
        if let Some(quota) = quota_of(refused.problem) {
            metrics::counter!("holdfast_quota_refusals_total", "quota" => quota.to_owned())
                .increment(1);
        }
        let is_flood =
            matches!(code, "rate.exceeded" | "engine.busy") && self.floods.check().is_err();
        let mut buffer = [0; REFUSAL_BYTES_MAX];
        let frame = if is_flood { None } else { Record::of(refused).frame(&mut buffer) };
        let mut queue = self.queue.lock();
        queue.count(code);
        match frame.filter(|it| queue.frames.len() + it.len() <= REFUSALS_QUEUED_BYTES_MAX) {
            Some(frame) => queue.frames.extend_from_slice(frame),
            None => self.dropped.increment(1),
        }
    }

    /// The newest refusals that match, newest first, as those of `node`. Blocks.
    pub fn find(&self, filter: &Filter, node: u64, now_ms: u64) -> io::Result<Vec<RefusalView>> {
        let since_ms = filter.since_ms.max(now_ms.saturating_sub(REFUSALS_KEPT_MS));
        let filter = Filter { since_ms, ..filter.clone() };
        let (parts, queued) = {
            let mut files = self.files.lock();
            (files.parts(&filter)?, self.queue.lock().frames.clone())
        };
        let mut found = Vec::new();
        for frames in [Ok(queued)].into_iter().chain(parts.iter().rev().map(files::Part::read)) {
            let frames = frames?;
            let records = record::read(&frames).map(|(record, _)| record);
            let matching: Vec<_> = records.filter(|record| filter.matches(record)).collect();
            let newest = matching.iter().rev().take(filter.limit - found.len());
            found.extend(newest.map(|record| record.view(node)));
            if found.len() == filter.limit {
                break;
            }
        }
        Ok(found)
    }

    /// The number of refusals by code from `since_ms` on, which must be a full hour. Blocks.
    pub fn by_code(&self, since_ms: u64) -> io::Result<BTreeMap<String, u64>> {
        let (mut counts, queued) = {
            let mut files = self.files.lock();
            (files.by_code(since_ms)?, self.queue.lock().frames.clone())
        };
        for (record, _) in record::read(&queued).filter(|(record, _)| record.at_ms >= since_ms) {
            *counts.entry(record.code.to_owned()).or_default() += 1;
        }
        Ok(counts)
    }

    /// Writes the queue regularly until `stop` changes or closes, and then once more.
    pub async fn keep_writing(self: Arc<Self>, node: Node, mut stop: watch::Receiver<()>) {
        let mut is_last = false;
        let mut is_failing = false;
        while !is_last {
            is_last = timeout(REFUSALS_WRITE_EVERY, stop.changed()).await.is_ok();
            // The rest of the disk is reserved for the log.
            if matches!(node.status().stuck, Some(Stuck::DiskFull { .. })) {
                continue;
            }
            let refusals = Arc::clone(&self);
            let written = spawn_blocking(move || refusals.write(clock::wall_clock_ms())).await;
            match written.unwrap_or_else(|panic| Err(panic.into())) {
                Ok(bytes) => is_failing &= bytes == 0,
                Err(_) if is_failing => {}
                Err(error) => {
                    is_failing = true;
                    tracing::warn!(
                        %error,
                        "refusals cannot be written: `admin inspect` will miss them. Guests are \
                         not affected. Check the disk and the directory `refusals`"
                    );
                }
            }
        }
    }

    /// Empties the queue into the files, and deletes old ones. Returns the bytes written.
    fn write(&self, now_ms: u64) -> io::Result<usize> {
        let mut files = self.files.lock();
        let frames = std::mem::take(&mut self.queue.lock().frames);
        let mut rest = frames.as_slice();
        let appended = files.append(&mut rest);
        self.dropped.increment(record::read(rest).count() as u64);
        appended.and(files.purge(now_ms)).map(|()| frames.len())
    }
}

impl Queue {
    fn count(&mut self, code: &str) {
        if let Some(counter) = self.counters.get(code) {
            counter.increment(1);
            return;
        }
        let counter = metrics::counter!("holdfast_refusals_total", "code" => code.to_owned());
        counter.increment(1);
        self.counters.insert(code.to_owned(), counter);
    }
}

/// The caller's quota that a problem reports, if any.
fn quota_of(problem: &Problem) -> Option<&str> {
    match problem.code.as_str() {
        "hold.quota_exceeded" => {
            Some(problem.extra.get("cap").and_then(Member::as_str).unwrap_or("holds"))
        }
        "waitlist.limit" => Some("waitlist"),
        "capacity.share_reached" => Some("capacity"),
        "idempotency.share_reached" => Some("idempotency_keys"),
        _ => None,
    }
}
