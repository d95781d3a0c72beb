//! Limits how many bulk streams are open, and how many of them use the processor at once.
//!
//! **Invariant:** streams parse and decompress bounded pieces, and few enough at once to leave a
//! core for other work.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use dashmap::DashMap;
use dashmap::mapref::entry::Entry;
use holdfast_api_types::message;
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::PartnerId;
use http::StatusCode;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::limits::{ARI_STREAMS_MAX, ARI_STREAMS_PER_PARTNER_MAX};

/// The only path whose request body is a stream.
pub const BULK_STREAM_PATH: &str = "/v1/ari";

/// `Retry-After` for a stream without a place, in seconds.
const RETRY_AFTER_S: u32 = 5;

/// The streams of a node.
pub struct Streams {
    places: Arc<Places>,
    turns: Arc<Semaphore>,
}

struct Places {
    of_partners: DashMap<PartnerId, usize>,
    open: AtomicUsize,
    per_partner: usize,
    per_node: usize,
}

/// The place of a stream; released when none of its data is in memory.
pub struct StreamPermit {
    places: Arc<Places>,
    partner: PartnerId,
}

impl Default for Streams {
    fn default() -> Self {
        Self::within(ARI_STREAMS_PER_PARTNER_MAX, ARI_STREAMS_MAX)
    }
}

impl Streams {
    fn within(per_partner: usize, per_node: usize) -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        let of_partners = DashMap::new();
        let open = AtomicUsize::new(0);
        Self {
            places: Arc::new(Places { of_partners, open, per_partner, per_node }),
            turns: Arc::new(Semaphore::new((cores / 2).max(1))),
        }
    }

    /// Returns a place for a new stream; 429 if the partner has too many, 503 if the node has.
    pub fn open(&self, partner: PartnerId) -> Result<StreamPermit, Problem> {
        let Places { of_partners, open, per_partner, per_node } = &*self.places;
        // Relaxed: an independent limit; it publishes nothing.
        let claim = |open: usize| (open < *per_node).then_some(open + 1);
        if open.fetch_update(Ordering::Relaxed, Ordering::Relaxed, claim).is_err() {
            return Err(Problem::unavailable(
                "engine.busy",
                "Too many bulk streams are open on this node; nothing was read.",
                RETRY_AFTER_S,
            ));
        }
        // Dropping it returns the node's place if the partner has none left.
        let place = StreamPermit { places: Arc::clone(&self.places), partner };
        let mut of_partner = of_partners.entry(partner).or_insert(0);
        *of_partner += 1;
        let fits = *of_partner <= *per_partner;
        drop(of_partner);
        if fits {
            return Ok(place);
        }
        let detail = message!(
            "Your organisation has {count} open bulk streams; close one, or send more lines \
             through them.",
            count = per_partner
        );
        let problem = Problem::new(StatusCode::TOO_MANY_REQUESTS, "ari.too_many_streams", detail);
        Err(problem.retry_after(RETRY_AFTER_S))
    }

    /// The number of open streams.
    #[cfg(test)]
    pub fn open_now(&self) -> usize {
        // Relaxed: as in `open`.
        self.places.open.load(Ordering::Relaxed)
    }

    /// A turn at the processor, for a bounded piece of work without waiting.
    pub async fn turn(&self) -> Option<OwnedSemaphorePermit> {
        // The semaphore is never closed.
        Arc::clone(&self.turns).acquire_owned().await.ok()
    }
}

impl Drop for StreamPermit {
    fn drop(&mut self) {
        // Relaxed: as in `open`.
        self.places.open.fetch_sub(1, Ordering::Relaxed);
        if let Entry::Occupied(mut of_partner) = self.places.of_partners.entry(self.partner) {
            *of_partner.get_mut() -= 1;
            if *of_partner.get() == 0 {
                of_partner.remove();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_partner_can_open_only_some_of_the_nodes_streams() {
        let streams = Streams::within(2, 3);
        let one = PartnerId(1);
        let two = PartnerId(2);
        let first = streams.open(one).unwrap();
        let second = streams.open(one).unwrap();
        let refused = streams.open(one).err().unwrap();
        assert_eq!((refused.status.as_u16(), &*refused.code), (429, "ari.too_many_streams"));
        assert_eq!(refused.retry_after_s, Some(RETRY_AFTER_S));
        // The refused stream took no place, so another partner gets the last one.
        let third = streams.open(two).unwrap();
        let refused = streams.open(two).err().unwrap();
        assert_eq!((refused.status.as_u16(), &*refused.code), (503, "engine.busy"));
        drop(third);
        drop(first);
        assert!(streams.open(one).is_ok());
        drop(second);
        assert!(streams.places.of_partners.is_empty());
    }
}
