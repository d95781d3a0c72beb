//! Removes expired objects from a backup.
//!
//! **Invariant**: the newest snapshot and the whole log after the oldest kept snapshot stay.
//! Objects are removed oldest first, so an interrupted removal leaves no gap.

use std::collections::HashSet;
use std::time::Duration;

use holdfast_marketplace_core::clock;
use holdfast_snapshot::backup::{
    ARCHIVE, LOG, MANIFESTS, Manifest, SNAPSHOTS, index_of, is_forgotten,
};

use super::archiver::{Error, Source};
use crate::limits::BACKUP_STRAY_AFTER;

/// Removes snapshots older than `keep`, and the log and the cold records before the oldest
/// remaining one. Returns how many objects it removed.
pub async fn sweep(source: &Source, keep: Duration) -> Result<u64, Error> {
    let place = &source.place;
    let now = clock::wall_clock_ms();
    let old = |written_ms: u64, age: Duration| {
        u128::from(now.saturating_sub(written_ms)) > age.as_millis()
    };
    let mut manifests = Vec::new();
    for listed in place.list(MANIFESTS, None).await? {
        // Keep a damaged manifest: someone may still be able to recover its snapshot.
        if let Ok(manifest) = Manifest::read(&place.get(&listed.name).await?)
            && manifest.cluster == source.cluster
        {
            manifests.push((listed.name, manifest));
        }
    }
    let newest = manifests.len().saturating_sub(1);
    let aged = manifests.iter().take(newest).take_while(|(_, it)| old(it.written_ms, keep)).count();
    let kept = manifests.split_off(aged);
    let mut gone = crate::audit::sweep(place, now).await?;
    for (name, manifest) in manifests {
        place.remove(&name).await?;
        place.remove(&manifest.name).await?;
        gone += 2;
    }
    // Uploads without a manifest: abandoned, or lost to another node's.
    let named: HashSet<&str> = kept.iter().map(|(_, manifest)| manifest.name.as_str()).collect();
    for listed in place.list(SNAPSHOTS, None).await? {
        let is_stray = !named.contains(listed.name.as_str());
        if is_stray && old(listed.written_ms, BACKUP_STRAY_AFTER) {
            place.remove(&listed.name).await?;
            gone += 1;
        }
    }
    let Some((_, oldest)) = kept.first() else { return Ok(gone) };
    for listed in place.list(ARCHIVE, None).await? {
        if is_forgotten(&listed.name, oldest.log_time_ms) {
            place.remove(&listed.name).await?;
            gone += 1;
        }
    }
    let segments = place.list(LOG, None).await?;
    for pair in segments.windows(2) {
        let [segment, next] = pair else { continue };
        // The next segment starts early enough, so this one is no longer needed.
        if index_of(&next.name).is_none_or(|next| next > oldest.index.saturating_add(1)) {
            break;
        }
        place.remove(&segment.name).await?;
        gone += 1;
    }
    Ok(gone)
}
