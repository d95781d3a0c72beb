//! What a node records about its requests outside the log: traces, refusals, and the log's metrics.
//!
//! **Invariant:** no text that a client chose is recorded, and no request waits for a collector or
//! for a file of this crate. What does not fit into a queue is dropped and counted.

pub mod export;
pub mod ids;
pub mod limits;
pub mod log;
pub mod metric_definitions;
pub mod output;
pub mod recorder;
pub mod refusals;
pub mod settings;
pub mod tracer;

use std::path::Path;
use std::sync::Arc;

use crate::refusals::Refusals;
use crate::tracer::Tracer;

/// The records of one node.
pub struct Telemetry {
    /// `None` if no collector is configured.
    pub tracer: Option<Arc<Tracer>>,
    pub refusals: Arc<Refusals>,
}

impl Telemetry {
    /// Touches no file yet.
    pub fn new(data_dir: &Path, tracer: Option<Arc<Tracer>>) -> Self {
        let refusals = Arc::new(Refusals::new(data_dir.join("refusals")));
        Self { tracer, refusals }
    }
}
