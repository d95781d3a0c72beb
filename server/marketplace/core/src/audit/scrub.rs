//! Reads every segment of the audit trail. Reading sets a damaged one aside, and it is then fetched.
//! A damaged index is built again.

use std::sync::Arc;

use holdfast_replication::{DamagedFile, Pace};

use super::limits::INDEX_FILES_A_TURN;
use super::{Audit, Error, Order, Segment, Span, peers};

impl Audit {
    pub async fn scrub(&self, pace: &mut Pace) -> Result<Vec<DamagedFile>, Error> {
        let mut rest = Span { last: self.work(|store, _| Ok(store.end())).await?, ..Span::ALL };
        let mut found = Vec::new();
        while let Some(head) =
            self.work(move |store, _| Ok(store.next(rest, Order::OldestFirst))).await?
        {
            let span = head.span;
            rest.after = span.last;
            if self.work(move |store, _| store.read(span.after, &[])).await.is_err() {
                while matches!(peers::fetch_one(self, &mut None).await, Ok(true)) {}
                let is_repaired = self
                    .work(move |store, _| {
                        super::trail::show_missing(store);
                        Ok(store.has(span) && store.read(span.after, &[]).is_ok())
                    })
                    .await?;
                found.push(DamagedFile {
                    name: format!("{span}.{}", Segment::EXTENSION),
                    is_repaired,
                });
            }
            pace.rest().await;
        }
        for files in self.index.files().chunks(INDEX_FILES_A_TURN).map(<[_]>::to_vec) {
            let index = Arc::clone(&self.index);
            let damaged = self.work(move |_, _| Ok(index.scrub(&files))).await?;
            found.extend(damaged.map(|name| DamagedFile { name, is_repaired: true }));
            pace.rest().await;
        }
        Ok(found)
    }
}
