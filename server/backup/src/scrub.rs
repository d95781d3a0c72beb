//! Decides when a node checks its files, and reports what it finds.
//!
//! **Invariant**: damage that was not repaired is tried again, and shows in the metrics until then.

use std::sync::Arc;
use std::time::Duration;

use holdfast_blobs::Store;
use holdfast_marketplace_core::clock;
use holdfast_replication::{CopyInBackup, DamagedFile, Node, SnapshotError};
use holdfast_snapshot::backup::archive_name;
use serde::{Deserialize, Serialize};
use tokio::time::sleep;

use crate::limits::{
    SCRUB_AGAIN_AFTER, SCRUB_EVERY, SCRUB_FIRST_AFTER, SCRUB_LOOK_EVERY, SCRUB_REST,
};

/// The names of the files that were damaged or missing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scrubbed {
    pub ok: bool,
    pub repaired: Vec<String>,
    /// Those that still are.
    pub wrong: Vec<String>,
}

pub fn copies_in(place: Store) -> CopyInBackup {
    Arc::new(move |segment| {
        let place = place.clone();
        Box::pin(async move { place.get(&archive_name(&segment)).await.ok() })
    })
}

/// Scrubs regularly, and sooner after a hint at damage.
pub async fn keep_scrubbing(node: Node) {
    let mut pause = SCRUB_FIRST_AFTER;
    loop {
        let since = clock::instant();
        while since.elapsed() < pause && !node.snapshots().suspects_damage() {
            sleep(SCRUB_LOOK_EVERY).await;
        }
        let is_whole = scrub(&node, SCRUB_REST).await.is_ok_and(|scrubbed| scrubbed.ok);
        pause = if is_whole { SCRUB_EVERY } else { Duration::ZERO };
        sleep(SCRUB_AGAIN_AFTER).await;
    }
}

/// After each file, it rests `rest` times as long as that has taken.
pub async fn scrub(node: &Node, rest: u32) -> Result<Scrubbed, SnapshotError> {
    let found = Box::pin(node.snapshots().scrub(rest)).await.inspect_err(|error| {
        tracing::error!(%error, "the snapshots cannot be checked. Guests are not affected. Check the disk");
    })?;
    let mut scrubbed = Scrubbed::default();
    for DamagedFile { name, is_repaired } in found {
        if is_repaired {
            tracing::warn!(
                name,
                "a damaged or missing file was replaced. Guests are not affected. Check the disk"
            );
            scrubbed.repaired.push(name);
        } else {
            tracing::error!(
                name,
                "a damaged or missing file cannot be replaced: this node may not start again. Guests \
                 who repeat old requests may get 503. Check the disk, the other nodes and the backup"
            );
            scrubbed.wrong.push(name);
        }
    }
    metrics::counter!("holdfast_files_repaired_total").increment(scrubbed.repaired.len() as u64);
    metrics::gauge!("holdfast_files_damaged")
        .set(u32::try_from(scrubbed.wrong.len()).unwrap_or(u32::MAX));
    Ok(Scrubbed { ok: scrubbed.wrong.is_empty(), ..scrubbed })
}
