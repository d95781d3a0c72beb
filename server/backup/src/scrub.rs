//! Decides when a node checks its files, and reports what it finds.
//!
//! **Invariant**: damage that was not repaired is tried again, and shows in the metrics until then.

use std::fmt::Display;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use holdfast_blobs::Store;
use holdfast_blobs::on_disks::OnDisks;
use holdfast_marketplace_core::audit::Audit;
use holdfast_marketplace_core::clock;
use holdfast_replication::limits::SCRUB_REST;
use holdfast_replication::{CopyInBackup, DamagedFile, Node, Pace};
use holdfast_snapshot::backup::archive_name;
use serde::{Deserialize, Serialize};
use tokio::time::sleep;

use crate::files;
use crate::limits::{
    SCRUB_AGAIN_AFTER, SCRUB_EVERY, SCRUB_FIRST_AFTER, SCRUB_LOOK_EVERY, SCRUB_RETRY_AFTER,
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

/// Checks and repairs the identity and the keys. Blocks briefly.
pub type OwnFiles = Box<dyn Fn() -> Vec<DamagedFile> + Send + Sync>;

/// Those that keep files in a node's data directory.
pub struct Owners {
    pub node: Node,
    pub audit: Audit,
    pub files: Vec<Arc<dyn OnDisks>>,
}

pub struct Scrubber {
    backup: Option<Store>,
    own_files: OwnFiles,
    left: Mutex<Vec<String>>,
}

impl Scrubber {
    pub fn new(backup: Option<Store>, own_files: OwnFiles) -> Self {
        Self { backup, own_files, left: Mutex::default() }
    }

    /// What the last scrub could not replace.
    pub fn damaged(&self) -> Vec<String> {
        self.left.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Scrubs regularly, and sooner after a hint at damage.
    pub async fn run(self: Arc<Self>, owners: Owners) {
        let node = &owners.node;
        let mut pause = SCRUB_FIRST_AFTER;
        loop {
            let since = clock::instant();
            let is_due = || {
                since.elapsed() >= if self.damaged().is_empty() { pause } else { SCRUB_RETRY_AFTER }
            };
            while !is_due() && !node.suspects_damage() {
                sleep(SCRUB_LOOK_EVERY).await;
            }
            let began = clock::instant();
            let is_whole = Box::pin(self.scrub(&owners, Pace::slow(node))).await.ok;
            pause = SCRUB_EVERY;
            // Damage that stays gives hint after hint.
            let rest = if is_whole { Duration::ZERO } else { began.elapsed() * SCRUB_REST };
            sleep(rest.clamp(SCRUB_AGAIN_AFTER, SCRUB_FIRST_AFTER)).await;
        }
    }

    /// A kind of file that cannot be checked counts as damaged, and holds up no other.
    pub async fn scrub(&self, owners: &Owners, mut pace: Pace) -> Scrubbed {
        let unchecked = |kind: &str, error: &dyn Display| {
            vec![DamagedFile { name: format!("{kind} ({error})"), is_repaired: false }]
        };
        let mut found = (self.own_files)();
        found.extend(
            Box::pin(owners.node.scrub(&mut pace))
                .await
                .unwrap_or_else(|error| unchecked("log", &error)),
        );
        // A repair at the next start should not wait for hours.
        if found.iter().any(|file| file.is_repaired) {
            pace = Pace::default();
        }
        found.extend(
            Box::pin(owners.audit.scrub(&mut pace))
                .await
                .unwrap_or_else(|error| unchecked("log/audit", &error)),
        );
        for owner in &owners.files {
            found.extend(
                Box::pin(files::scrub(owner, self.backup.as_ref(), &mut pace))
                    .await
                    .unwrap_or_else(|error| unchecked("uploads", &error)),
            );
        }
        let scrubbed = report(&found);
        self.left.lock().unwrap_or_else(PoisonError::into_inner).clone_from(&scrubbed.wrong);
        owners.node.restart_to_repair(&found).await;
        scrubbed
    }
}

fn report(found: &[DamagedFile]) -> Scrubbed {
    let mut scrubbed = Scrubbed::default();
    for DamagedFile { name, is_repaired } in found {
        if *is_repaired {
            tracing::warn!(
                name,
                "a damaged or missing file was replaced. Guests are not affected. Check the disk"
            );
            scrubbed.repaired.push(name.clone());
        } else {
            tracing::error!(
                name,
                "a damaged or missing file cannot be replaced: this node may not start again. Guests \
                 may get 503 here. Run `holdfast admin doctor`"
            );
            scrubbed.wrong.push(name.clone());
        }
    }
    metrics::counter!("holdfast_files_repaired_total").increment(scrubbed.repaired.len() as u64);
    metrics::gauge!("holdfast_files_damaged")
        .set(u32::try_from(scrubbed.wrong.len()).unwrap_or(u32::MAX));
    Scrubbed { ok: scrubbed.wrong.is_empty(), ..scrubbed }
}
