//! Removes expired objects from a backup.
//!
//! **Invariant**: the newest few snapshots and the whole log after the oldest kept snapshot stay.
//! Objects are removed oldest first, so an interrupted removal leaves no gap.

use std::collections::HashSet;
use std::time::Duration;

use holdfast_marketplace_core::clock;
use holdfast_snapshot::backup::{
    ARCHIVE, LOG, MANIFESTS, Manifest, SNAPSHOTS, index_of, is_forgotten,
};

use super::archiver::{Error, Source};
use crate::limits::{BACKUP_SNAPSHOTS_MIN, BACKUP_STRAY_AFTER};

/// How many of the first objects are older than `keep`. A pause between two of them counts as at most
/// `pause_max`, so only time in which the backup was written ages it, and a jump of the clock does not.
pub(crate) fn count_expired(
    written_ms: &[u64],
    now_ms: u64,
    keep: Duration,
    pause_max: Duration,
) -> usize {
    let mut age = Duration::ZERO;
    let mut later_ms = now_ms;
    let last = written_ms.iter().rposition(|&at_ms| {
        age += Duration::from_millis(later_ms.saturating_sub(at_ms)).min(pause_max);
        later_ms = at_ms;
        age > keep && Duration::from_millis(now_ms.saturating_sub(at_ms)) > keep
    });
    last.map_or(0, |last| last + 1)
}

/// Removes snapshots older than `keep`, and the log and the cold records before the oldest
/// remaining one. Returns how many objects it removed.
pub async fn sweep(
    source: &Source,
    keep: Duration,
    snapshot_every: Duration,
) -> Result<u64, Error> {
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
    let written_ms = Vec::from_iter(manifests.iter().map(|(_, it)| it.written_ms));
    let aged = count_expired(&written_ms, now, keep, snapshot_every.saturating_mul(2))
        .min(manifests.len().saturating_sub(BACKUP_SNAPSHOTS_MIN));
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
        // A later one may be about to get its manifest, whatever this clock says.
        let is_overtaken = index_of(&listed.name) < kept.last().map(|(_, newest)| newest.index);
        let is_stray = is_overtaken && !named.contains(listed.name.as_str());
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_jump_of_the_clock_ages_a_backup_by_one_pause() {
        let expired = |written: &[u64], now| {
            count_expired(written, now, Duration::from_millis(30), Duration::from_millis(2))
        };
        let mut daily = Vec::from_iter(1..=40);
        assert_eq!(expired(&daily, 40), 9);
        assert_eq!(expired(&daily, 405), 11);
        daily.push(405);
        assert_eq!(expired(&daily, 405), 11);
        // The clock is corrected.
        assert_eq!(expired(&daily, 40), 9);
        assert_eq!(expired(&daily, 0), 0);
    }
}
