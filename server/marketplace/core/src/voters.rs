//! A pause for background work on files that must lie on a majority of the voters.

use std::time::Duration;

use tokio::time::{sleep, timeout};

use crate::app::App;
use crate::limits::VOTERS_LOOK_EVERY;

impl App {
    /// Waits for `pause`, or until other nodes than `voters` vote.
    pub async fn pause_while_voters_are(&self, voters: &[u64], pause: Duration) {
        if !self.node().in_cluster() {
            return sleep(pause).await;
        }
        let changed = async {
            while self.node().questions().voters().as_slice() == voters {
                sleep(VOTERS_LOOK_EVERY).await;
            }
        };
        // Either end is fine.
        let _ = timeout(pause, changed).await;
    }
}
