//! Copies new bundles to a backup, and removes those that no restorable entry needs.
//!
//! A step looks at recent bundles only. A review, at the first step and then once an hour, compares
//! the whole state with the whole backup. **Invariant**: a bundle is stored before a list has it.

use std::collections::BTreeMap;
use std::time::Instant;

use futures_util::future::join_all;
use holdfast_blobs::on_disks::{BundleId, Scope};
use holdfast_marketplace_core::clock;
use holdfast_snapshot::backup::{MANIFESTS, index_of};
use tokio::task::spawn_blocking;

use super::bundle;
use super::ledger::{Ledger, Needed, OPEN};
use crate::archiver::{Error, Source};
use crate::limits::{BACKUP_BUNDLES_PER_STEP, BACKUP_READS_TOGETHER, BACKUP_SWEEP_EVERY};

/// Writes the photos and import files of one node's state to one place.
pub struct Copier {
    source: Source,
    /// `None` if the next step must begin with a review.
    progress: Option<Progress>,
}

/// What is known since a review.
struct Progress {
    ledger: Ledger,
    reviewed: Instant,
    /// No entry before this one needs a bundle that the review has not seen.
    reviewed_index: u64,
    /// The bundles that the backup lacks.
    waiting: BTreeMap<BundleId, Wanted>,
    /// Those that a member which does not answer may have. The next round tries them again.
    postponed: BTreeMap<BundleId, Wanted>,
    /// Those that no member has. The next review tries them again.
    lost: BTreeMap<BundleId, Wanted>,
}

#[derive(Clone, Copy)]
struct Wanted {
    /// An index into [`Source::files`].
    owner: usize,
    /// No earlier entry needs it.
    from: u64,
}

impl Copier {
    pub fn new(source: Source) -> Self {
        Self { source, progress: None }
    }

    /// Forgets what the backup has, because another node writes it now.
    pub(crate) fn forget(&mut self) {
        self.progress = None;
    }

    /// Copies all bundles that the backup lacks, the newest first, for as long as `goes_on`.
    pub async fn round(&mut self, goes_on: impl Fn() -> bool) -> Result<(), Error> {
        if let Some(progress) = &mut self.progress {
            progress.waiting.append(&mut progress.postponed);
        }
        let mut unavailable = None;
        while goes_on() {
            // After an error, or if this future is dropped, the next round begins with a review.
            let known =
                self.progress.take().filter(|it| it.reviewed.elapsed() < BACKUP_SWEEP_EVERY);
            let progress = match known {
                Some(progress) => Some(progress),
                None => self.review().await?,
            };
            let Some(mut progress) = progress else { continue };
            if !self.step(&mut progress, &mut unavailable).await? {
                continue;
            }
            let is_done = progress.waiting.is_empty();
            self.progress = Some(progress);
            if is_done {
                break;
            }
        }
        unavailable.map_or(Ok(()), |why| Err(Error::Files(why)))
    }

    /// Notes the bundles that the state no longer needs, and removes those that have expired.
    /// `None` if another writer was faster.
    async fn review(&self) -> Result<Option<Progress>, Error> {
        let place = &self.source.place;
        let mut ledger = Ledger::read(place).await?;
        let stored = bundle::list(place).await?;
        let mut has_changed = ledger.adopt(&stored);
        let before = self.applied_index();
        let live = self.bundles(Scope::All).await?;
        // The next entry may be half applied.
        let end = self.applied_index().saturating_add(1);
        // A state that lags lacks bundles that later entries need.
        let is_current = before >= ledger.index;
        let oldest = place.list(MANIFESTS, None).await?.iter().find_map(|it| index_of(&it.name));
        let mut expired = Vec::new();
        for (id, needed) in &mut ledger.bundles {
            let was = needed.end;
            if live.contains_key(id) {
                needed.end = OPEN;
            } else if is_current {
                needed.end = was.min(end);
            }
            has_changed |= needed.end != was;
            if oldest.is_some_and(|oldest| needed.end <= oldest) {
                expired.push(*id);
            }
        }
        for id in &expired {
            place.remove(&bundle::name(*id)).await?;
            ledger.bundles.remove(id);
        }
        let is_untidy = ledger.lists.len() > 1 || !ledger.damaged.is_empty() || !expired.is_empty();
        if (has_changed || is_untidy) && !ledger.compact(place, before).await? {
            return Ok(None);
        }
        let lacking = live.into_iter().filter(|(id, _)| !stored.contains(id));
        Ok(Some(Progress {
            ledger,
            reviewed: clock::instant(),
            reviewed_index: before,
            waiting: lacking.map(|(id, owner)| (id, Wanted { owner, from: 0 })).collect(),
            postponed: BTreeMap::new(),
            lost: BTreeMap::new(),
        }))
    }

    /// Copies the newest bundles that the backup lacks. `false` if another writer was faster.
    async fn step(
        &self,
        progress: &mut Progress,
        unavailable: &mut Option<String>,
    ) -> Result<bool, Error> {
        let Progress { ledger, reviewed_index, waiting, postponed, lost, .. } = progress;
        let mut changes = Needed::new();
        for (id, owner) in self.bundles(Scope::Recent).await? {
            match ledger.bundles.get(&id) {
                Some(needed) if needed.end != OPEN => {
                    changes.insert(id, needed.start..OPEN);
                }
                None if !postponed.contains_key(&id) && !lost.contains_key(&id) => {
                    waiting.entry(id).or_insert(Wanted { owner, from: *reviewed_index });
                }
                _ => {}
            }
        }
        let newest: Vec<(BundleId, Wanted)> =
            (0..BACKUP_BUNDLES_PER_STEP).map_while(|_| waiting.pop_last()).collect();
        let lost_before = lost.len();
        for some in newest.chunks(BACKUP_READS_TOGETHER) {
            let copies = join_all(some.iter().map(|it| self.copy(it.0, it.1.owner))).await;
            for (&(id, wanted), copied) in some.iter().zip(copies) {
                match copied {
                    Ok(true) => {
                        changes.insert(id, wanted.from..OPEN);
                    }
                    Ok(false) => {
                        lost.insert(id, wanted);
                    }
                    Err(Error::Files(why)) => {
                        postponed.insert(id, wanted);
                        *unavailable = Some(why);
                    }
                    Err(error) => return Err(error),
                }
            }
        }
        if lost.len() > lost_before {
            tracing::warn!(
                bundles = lost.len() - lost_before,
                "no member has these photos or chunks of imports, so the backup lacks them too. \
                 Guests may see hotels without photos. Upload them again"
            );
        }
        if changes.is_empty() {
            return Ok(true);
        }
        Ok(ledger.append(&self.source.place, self.applied_index(), changes).await?)
    }

    /// `false` if no member has the bundle.
    async fn copy(&self, id: BundleId, owner: usize) -> Result<bool, Error> {
        let Some(owner) = self.source.files.get(owner) else { return Ok(false) };
        let files = owner.read_bundle(id).await.map_err(Error::Files)?;
        if files.is_empty() {
            return Ok(false);
        }
        bundle::put(&self.source.place, id, files).await?;
        Ok(true)
    }

    /// The bundles that the state needs, with their owners.
    async fn bundles(&self, scope: Scope) -> Result<BTreeMap<BundleId, usize>, Error> {
        let owners = self.source.files.clone();
        let listed = spawn_blocking(move || {
            let mut bundles = BTreeMap::new();
            for (at, owner) in owners.iter().enumerate() {
                bundles.extend(owner.bundles(scope).into_iter().map(|id| (id, at)));
            }
            bundles
        });
        listed.await.map_err(|_| Error::Ended)
    }

    fn applied_index(&self) -> u64 {
        self.source.node.reader().applied_index()
    }
}
