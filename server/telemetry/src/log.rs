//! Observes the log: sizes and times of its batches for the metrics, applied commands for traces.
//!
//! It works per entry; only with a collector does it look at each command.

use std::sync::Arc;
use std::time::Instant;

use holdfast_engine::Command;
use holdfast_marketplace_core::clock;
use holdfast_replication::Observer;
use metrics::Histogram;

use crate::tracer::Tracer;

pub struct LogObserver {
    sync_seconds: Histogram,
    sync_entries: Histogram,
    apply_seconds: Histogram,
    entry_commands: Histogram,
    tracer: Option<Arc<Tracer>>,
}

impl LogObserver {
    /// The metrics recorder must be installed before.
    pub fn new(tracer: Option<Arc<Tracer>>) -> Self {
        Self {
            sync_seconds: metrics::histogram!("holdfast_log_sync_seconds"),
            sync_entries: metrics::histogram!("holdfast_log_sync_entries"),
            apply_seconds: metrics::histogram!("holdfast_log_apply_seconds"),
            entry_commands: metrics::histogram!("holdfast_log_entry_commands"),
            tracer,
        }
    }
}

impl Observer for LogObserver {
    fn now(&self) -> Instant {
        clock::instant()
    }

    fn synced(&self, began: Instant, entries: usize) {
        self.sync_seconds.record(began.elapsed());
        self.sync_entries.record(entries as f64);
    }

    fn applied(&self, began: Instant, index: u64, commands: &[Command]) {
        let ended = clock::instant();
        self.apply_seconds.record(ended - began);
        self.entry_commands.record(commands.len() as f64);
        if let Some(tracer) = &self.tracer {
            tracer.applied(began..ended, index, commands);
        }
    }
}
