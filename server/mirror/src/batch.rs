//! The next changes of the feed, as the rows of one transaction.
//!
//! The feed says which rows have changed, and their values are read from the state, once for each
//! batch. **Invariant:** a row is at least as new as the batch's position. If it is newer, a later
//! batch writes it again.

mod touched;

use std::sync::Arc;

use holdfast_marketplace::audit::view::Viewer;

use self::touched::Touched;
use crate::limits::{BATCH_BYTES, BATCH_NIGHTS};
use crate::position::Progress;
use crate::rows::Rows;
use crate::{Error, Mirror};

#[derive(Default)]
pub struct Batch {
    pub rows: Rows,
    pub changes: u64,
    /// Where the mirror is after it.
    pub progress: Progress,
    /// More changes may be waiting.
    pub is_full: bool,
}

impl Mirror {
    pub(crate) async fn batch_after(self: &Arc<Self>, from: Progress) -> Result<Batch, Error> {
        let mirror = Arc::clone(self);
        tokio::task::spawn_blocking(move || {
            let state = mirror.node.reader();
            let progress = Progress { imports_index: state.applied_index(), ..from };
            let rows = Rows::new(from.schema_version);
            let mut batch = Batch { rows, progress, ..Batch::default() };
            let touched = batch.read(&mirror)?;
            batch.progress.first_night = from.first_night.max(touched.first_night);
            touched.into_rows(&mirror.node, from.first_night, &mut batch.rows)?;
            batch.rows.imports(state, from.imports_index)?;
            batch.rows.cover_today(mirror.node.now_ms().night());
            Ok(batch)
        })
        .await?
    }
}

impl Batch {
    fn read(&mut self, mirror: &Mirror) -> Result<Touched, Error> {
        let node = &mirror.node;
        let progress = &mut self.progress;
        let viewer = Viewer { reader: node.reader().clone(), doors: mirror.doors, partner: None };
        let mut touched = Touched::default();
        let mut bytes = 0;
        loop {
            let block = node.change_feed().after_blocking(progress.position)?;
            for raw in block.iter() {
                let raw = raw?;
                let change = raw.change()?;
                let subject = if raw.position.index > progress.snapshot_index {
                    touched.add(node.reader(), &change)
                } else {
                    touched.add_before_snapshot(node.reader(), &change)
                };
                if !change.what.kind().is_bookkeeping() {
                    self.rows.change(&viewer, change, subject.as_deref());
                }
                (progress.position, progress.changed_ms) = (raw.position, Some(raw.at_ms));
                self.changes += 1;
                bytes += raw.bytes.len();
                self.is_full = bytes >= BATCH_BYTES || touched.nights() >= BATCH_NIGHTS;
                if self.is_full {
                    return Ok(touched);
                }
            }
            if block.is_newest {
                return Ok(touched);
            }
        }
    }
}
