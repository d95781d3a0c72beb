//! How much of the log must stay because no backup has it yet.
//!
//! **Invariant**: this is bounded. If backups fail for too long, the backup has a gap, but the disk
//! does not fill up.

use std::sync::atomic::{AtomicU64, Ordering};

use crate::limits::BACKUP_KEEPS_ENTRIES_MAX;

/// The first entry that no backup has. The backup writes it; whoever purges the log reads it.
#[derive(Debug)]
pub(crate) struct LogKeep(AtomicU64);

impl Default for LogKeep {
    /// Keeps nothing, because no backup was asked for.
    fn default() -> Self {
        Self(AtomicU64::new(u64::MAX))
    }
}

impl LogKeep {
    /// Keeps the entries from `index` on.
    pub fn keep_from(&self, index: u64) {
        // Relaxed: a number on its own. A purge that misses the newest value keeps more.
        self.0.store(index, Ordering::Relaxed);
    }

    /// The last entry that may be purged; `None` if all must stay. A snapshot allows `wanted`, and
    /// `applied` is the newest applied entry. What no backup has stays too, up to the limit.
    pub fn may_purge(&self, wanted: u64, applied: u64) -> Option<u64> {
        // Relaxed: as above.
        let backed_up = self.0.load(Ordering::Relaxed).checked_sub(1);
        let bound = applied.checked_sub(BACKUP_KEEPS_ENTRIES_MAX);
        let most = backed_up.max(bound)?;
        if bound.is_some_and(|bound| backed_up.is_none_or(|has| has < bound.min(wanted))) {
            tracing::error!(
                backed_up,
                applied,
                "the log is purged before the backup has it, because the backup is too far \
                 behind: part of the history cannot be restored. Guests are not affected. See why \
                 the backup fails"
            );
        }
        Some(wanted.min(most))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_is_purged_only_as_far_as_the_backup_has_it_within_a_limit() {
        let keep = LogKeep::default();
        assert_eq!(keep.may_purge(500, 1_000), Some(500), "nobody backs up");
        keep.keep_from(0);
        assert_eq!(keep.may_purge(500, 1_000), None, "the backup has nothing yet");
        keep.keep_from(300);
        assert_eq!(keep.may_purge(500, 1_000), Some(299));
        assert_eq!(keep.may_purge(200, 1_000), Some(200));
        let applied = 400 + BACKUP_KEEPS_ENTRIES_MAX;
        assert_eq!(keep.may_purge(500, applied), Some(400), "the bound wins");
    }
}
