//! Imports of ARI files as replicated jobs (`docs/guides/imports.md`, ADR 0036).
//!
//! Any node stores a file and queues its job; the leader runs it. Jobs are records in the registry,
//! files and reports lie outside the log. **Invariant:** lines reach the log only together with the
//! progress that covers them, so each is applied once, whoever continues the job.

mod accept;
mod backup;
mod conversion;
mod files;
mod findings;
mod inbox;
mod instructions;
mod job;
#[cfg(test)]
mod layouts;
pub mod limits;
mod queue;
mod read;
mod report;
mod review;
mod runner;
mod stored;
mod sweep;
mod uploads;
mod writes;

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use holdfast_blobs::Store;
use holdfast_blobs::presign::Tokens;

pub use self::accept::{Content, ImportRequest, Source, meaning};
use self::files::Files;
pub use self::inbox::Inbox;
pub use self::instructions::Instructions;
pub use self::job::{Job, Reading};
use self::queue::Transfers;
pub(crate) use self::report::changes_of;
pub use self::review::{Review, ReviewRequest, Verdict};
pub(crate) use self::writes::Writes;
use crate::{App, clock, jobs};

/// The imports, as one node takes part in them.
pub struct Imports {
    app: App,
    files: Files,
    tokens: Tokens,
    receiving: Transfers,
    sending: Transfers,
    /// When this process started, by the wall clock.
    started_ms: u64,
    /// How long the file of a job that has ended stays for the backup, in milliseconds.
    backup_grace_ms: OnceLock<u64>,
}

impl Imports {
    /// Files go to `store`, or without one to the `dir` of each node. `secret` signs upload URLs.
    pub fn new(app: App, dir: PathBuf, store: Option<Store>, secret: &[u8; 32]) -> Self {
        Self {
            files: Files::new(app.node().clone(), dir, store),
            app,
            tokens: Tokens::new(secret),
            receiving: Transfers::default(),
            sending: Transfers::default(),
            started_ms: clock::wall_clock_ms(),
            backup_grace_ms: OnceLock::new(),
        }
    }

    /// Keeps files for the cluster.
    pub fn files_job(self: Arc<Self>) -> jobs::Job {
        jobs::Job::on_every_node("import_files", async move {
            tokio::select! {
                biased;
                () = self.files.keep_answering() => {}
                () = self.keep_sweeping() => {}
            }
        })
    }
}
