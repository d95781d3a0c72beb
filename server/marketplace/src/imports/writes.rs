//! Tells the changes that a job has made from all others.
//!
//! **Invariant:** a partner's jobs run one by one, so two of them never share a log index, even if
//! their requests share a trace id.

use std::ops::RangeInclusive;

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::ImportId;
use holdfast_replication::feed::Change;

use super::findings::Findings;
use super::job::Job;
use crate::App;
use crate::registry::Row;

#[derive(Clone)]
pub struct Writes {
    /// None is earlier.
    pub begun_ms: LogTimeMs,
    indexes: RangeInclusive<u64>,
    /// The operation and the trace id of the job's request.
    request: (u32, [u8; 16]),
}

impl Writes {
    /// `None` for a job that has written nothing.
    pub fn of(app: &App, id: ImportId, job: &Job) -> Option<Self> {
        let findings = app.row::<Findings>(id).ok()?.filter(|_| !job.dry_run)?;
        let last = app.reader().registry().version(Job::key(id))?.index;
        let request = job.origin.map(|it| (it.door, it.trace)).unwrap_or_default();
        let begun_ms = findings.circumstances.0.at_ms.map_or(job.created_ms, LogTimeMs);
        Some(Self { begun_ms, indexes: findings.circumstances.0.index + 1..=last, request })
    }

    pub fn include(&self, change: &Change) -> bool {
        self.indexes.contains(&change.position.index)
            && self.request == (change.by.door, change.by.trace)
    }

    /// The job that has made a change. It reads all jobs.
    pub fn job_of(app: &App, change: &Change) -> Option<ImportId> {
        let mut jobs = app.rows::<Job>(None).filter(|(_, job)| Some(job.hotel) == change.hotel);
        jobs.find_map(|(id, job)| Self::of(app, id, &job)?.include(change).then_some(id))
    }
}
