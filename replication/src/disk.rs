//! What happens when the disk fails. By default the process ends: after a failed sync nobody knows
//! what the page cache still holds, so nothing may be acknowledged or retried.

use std::io::Write;
use std::sync::Arc;
use std::thread;

use crate::limits::LAST_WORDS_WAIT;

/// A write or a sync that failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DiskFailure {
    #[error("writing or syncing the log failed: {0}")]
    Log(String),
    #[error("writing the log's guard failed: {0}")]
    Guard(String),
    #[error("writing or syncing the archive failed: {0}")]
    Archive(String),
    #[error("writing or syncing the change feed failed: {0}")]
    Feed(String),
    #[error("the log's writer thread ended unexpectedly")]
    WriterDied,
}

/// Called on the thread that saw the failure. If it returns, the log answers every write with an
/// error.
pub type OnDiskFailure = Arc<dyn Fn(&DiskFailure) + Send + Sync>;

/// Reports the failure, then ends the process without running anything else.
pub fn abort_process() -> OnDiskFailure {
    Arc::new(|failure| {
        tracing::error!(
            %failure,
            "the disk failed: ending the process. Guests need another node; nothing acknowledged \
             is lost. Check the disk, then restart or replace this node"
        );
        // Logging may be buffered or off, and a test captures `eprintln!`. The operator must still
        // learn why the process ended.
        // It must end even if nobody reads its output.
        let line = format!("holdfast: {failure}; ending the process\n");
        let _ = thread::Builder::new().spawn(move || std::io::stderr().write_all(line.as_bytes()));
        thread::sleep(LAST_WORDS_WAIT);
        std::process::abort();
    })
}
