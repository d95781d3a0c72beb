//! Fetches the blocks of the feed before this node's first one. A start drops the blocks before a
//! damaged one, and a new node begins with those of a snapshot.
//!
//! **Invariant**: until the other members have answered, or [`EARLIER_FEED_WAIT_MAX`] has passed, no
//! client is told that earlier changes are gone. The audit trail and the mirror do not wait, because
//! they have other sources.

use super::Pace;
use crate::Node;
use crate::feed::BlockCopy;
use crate::limits::{COPY_ASK_EVERY, EARLIER_FEED_WAIT_MAX};
use crate::runtime::sleep;
use crate::snapshots::SnapshotError;

impl Node {
    /// Call it before anybody can read the feed.
    pub(in crate::node) fn complete_feed(&self) {
        let feed = &self.0.snapshots.feed;
        if !self.in_cluster() || feed.lacking().is_none() {
            return;
        }
        feed.set_awaits_earlier(true);
        let node = self.clone();
        self.spawn("completion of the feed", async move {
            let time = &node.0.replica.time;
            let until = time.elapsed() + EARLIER_FEED_WAIT_MAX;
            // After that time, each scrub asks again.
            while !matches!(node.fetch_earlier_feed(&mut Pace::default()).await, Ok(true))
                && time.elapsed() < until
            {
                sleep(COPY_ASK_EVERY).await;
            }
            node.0.snapshots.feed.set_awaits_earlier(false);
        });
    }

    /// Returns `false` if a member that does not answer may have more.
    pub(super) async fn fetch_earlier_feed(&self, pace: &mut Pace) -> Result<bool, SnapshotError> {
        // Raft names the members only a moment after the start.
        if self.0.replica.membership().membership().nodes().next().is_none() {
            return Ok(false);
        }
        let mut others = self.others();
        loop {
            pace.rest().await;
            let _alone = self.0.repairing.lock().await;
            let Some((first, count)) = self.0.snapshots.feed.lacking() else { return Ok(true) };
            let mut copies: Vec<BlockCopy> = Vec::new();
            let mut all_answered = true;
            for _ in 0..count {
                let next = copies.last().map_or(&first, |copy| &copy.head);
                let copy = others.feed_block(next.number - 1, |copy| copy.precedes(next)).await;
                all_answered = copy.is_ok();
                let Ok(Some(copy)) = copy else { break };
                copies.push(copy);
            }
            if !self.blocking(|node| node.snapshots.feed.add_earlier(copies)).await?? {
                return Ok(all_answered);
            }
        }
    }
}
