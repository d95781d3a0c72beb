//! The handle for reads that must be fresh: how old this node's state may be, and how to make sure
//! that it includes everything committed so far.

use std::sync::Arc;
use std::time::Duration;

use super::forward::Forwarder;
use crate::reads::{LeadershipError, ReadIndex};
use crate::replica::Replica;

/// How fresh a node's state is.
#[derive(Clone)]
pub struct Freshness {
    pub(super) replica: Arc<Replica>,
    pub(super) forwarder: Arc<Forwarder>,
}

impl Freshness {
    /// Log time since a hold or a booking was last asked for, at any node.
    pub fn since_sale(&self) -> Duration {
        self.replica.applied.since_sale()
    }

    /// Prepares a linearizable read on this node: returns an index that includes everything
    /// committed before this call and is applied here, and the leader's log time. A follower
    /// asks the leader.
    pub async fn read_index(&self) -> Result<ReadIndex, LeadershipError> {
        self.forwarder.read_index().await
    }

    /// Asks a quorum to confirm that this node leads. Returns an index that was committed after
    /// this call began and is applied now. The leader has also applied an entry of its own term.
    pub async fn confirm_leadership(&self) -> Result<u64, LeadershipError> {
        self.replica.read_index.confirm().await
    }

    /// Waits until `index` is applied here. Returns `false` if that takes longer than `timeout`.
    pub async fn wait_applied(&self, index: u64, timeout: Duration) -> bool {
        let Replica { applied, time, .. } = &*self.replica;
        if applied.index() >= Some(index) {
            return true;
        }
        tokio::select! {
            biased;
            () = applied.reached(index) => true,
            () = time.sleep(timeout) => false,
        }
    }

    /// Waits until a leader has confirmed that this node's state is complete. From then on its
    /// age is known.
    pub async fn caught_up(&self) {
        self.forwarder.complete.known().await;
    }

    /// The maximum age of this node's state: a read that begins now sees everything that was
    /// committed, on any node, longer ago than this. Measured with the monotonic clock. Normally
    /// half a second plus a round trip to a quorum. `None` until a leader has confirmed the state
    /// after the start.
    pub fn age(&self) -> Option<Duration> {
        self.whole_as_of().map(|as_of| self.age_of(as_of))
    }

    /// The time on this node's clock up to which its state is complete, for [`Self::age_of`].
    pub fn whole_as_of(&self) -> Option<Duration> {
        self.forwarder.complete.whole_as_of()
    }

    /// The age that a read has now if the state was complete up to `as_of` when it began.
    pub fn age_of(&self, as_of: Duration) -> Duration {
        self.replica.time.elapsed().saturating_sub(as_of)
    }
}
