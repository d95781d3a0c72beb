//! Watches the free space on the log's disk, so that a full disk stops writes and not the node.
//! Space is low below the reserve, and enough again a quarter above it.
//!
//! **Invariant**: while space is low, nothing new is proposed here. So there is room for what was
//! acknowledged, and writes continue once there is space again.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use crate::clock::TimeSource;
use crate::limits::DISK_LOOK_EVERY;
use crate::runtime;

#[derive(Debug)]
pub(crate) struct Space {
    dir: PathBuf,
    /// Bytes that must stay free.
    reserve: u64,
    free: AtomicU64,
    low: AtomicBool,
}

impl Space {
    pub fn new(dir: PathBuf, reserve: u64) -> Self {
        let space =
            Self { dir, reserve, free: AtomicU64::new(u64::MAX), low: AtomicBool::new(false) };
        space.look();
        space
    }

    pub fn is_low(&self) -> bool {
        // Relaxed: a flag on its own. A short delay costs a few entries of a large reserve.
        self.low.load(Ordering::Relaxed)
    }

    /// Bytes free at the last check.
    pub fn free(&self) -> u64 {
        // Relaxed: for display only.
        self.free.load(Ordering::Relaxed)
    }

    /// Checks the disk regularly. Calls `ran_low` each time when space has become low.
    pub async fn watch(self: Arc<Self>, time: Arc<dyn TimeSource>, ran_low: impl Fn()) {
        loop {
            let before = self.is_low();
            let space = self.clone();
            // On a thread that may block, because a disk that hangs must not hold up the runtime.
            let _ = runtime::spawn_blocking(move || space.look()).await;
            if self.is_low() && !before {
                ran_low();
            }
            time.sleep(DISK_LOOK_EVERY).await;
        }
    }

    fn look(&self) {
        match rustix::fs::statvfs(&self.dir) {
            Ok(disk) => self.judge(disk.f_bavail.saturating_mul(disk.f_frsize)),
            Err(error) => tracing::warn!(
                %error,
                "the free disk space cannot be read: a full disk may go unnoticed. Guests are not \
                 affected yet. Check the disk"
            ),
        }
    }

    fn judge(&self, free: u64) {
        // Relaxed, all of them: see the readers.
        self.free.store(free, Ordering::Relaxed);
        let was_low = self.low.load(Ordering::Relaxed);
        let enough =
            if was_low { self.reserve.saturating_add(self.reserve / 4) } else { self.reserve };
        let low = free < enough;
        self.low.store(low, Ordering::Relaxed);
        if low && !was_low {
            let reserve = self.reserve;
            tracing::error!(
                free,
                reserve,
                "the disk is nearly full: writes are refused with 503 until space is freed. \
                 Guests can search here, but not book. Free space, or enlarge the disk"
            );
        }
        if was_low && !low {
            tracing::info!(free, "the disk has free space again: writes are accepted");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn space_is_low_below_the_reserve_until_a_quarter_above_it() {
        let space = Space::new("/".into(), 0);
        assert!(!space.is_low() && space.free() > 0);
        let space = Space { reserve: 1_000, ..space };
        for (free, low) in
            [(1_000, false), (999, true), (1_000, true), (1_249, true), (1_250, false)]
        {
            space.judge(free);
            assert_eq!(space.is_low(), low, "{free} bytes free");
        }
    }
}
