//! Decides when to take a snapshot automatically: by bytes of log and by time, never by the
//! number of entries. The log must outweigh the last snapshot, so a large state is not written
//! more often than its changes are worth.

use std::time::Duration;

use crate::limits::{
    SNAPSHOT_EVERY, SNAPSHOT_LOG_BYTES, SNAPSHOT_LOG_BYTES_MIN, SNAPSHOT_LOG_SHARE,
};

/// Bytes that were applied since the last snapshot, and its age.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Due {
    pub bytes: u64,
    pub age: Duration,
    /// The size of the last snapshot.
    pub snapshot_bytes: u64,
}

impl Due {
    pub fn is_due(self) -> bool {
        let least = SNAPSHOT_LOG_BYTES_MIN.max(self.snapshot_bytes / SNAPSHOT_LOG_SHARE);
        let by_time = self.age >= SNAPSHOT_EVERY && self.bytes >= least;
        by_time || self.bytes >= SNAPSHOT_LOG_BYTES.max(self.snapshot_bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_is_due_by_bytes_or_by_time_and_some_bytes() {
        let (min, max, hour) = (SNAPSHOT_LOG_BYTES_MIN, SNAPSHOT_LOG_BYTES, SNAPSHOT_EVERY);
        let second = Duration::from_secs(1);
        for (bytes, age, is_due) in [
            (0, Duration::ZERO, false),
            (max - 1, hour - second, false),
            (max, Duration::ZERO, true),
            (min, hour, true),
            (min - 1, 100 * hour, false),
        ] {
            assert_eq!(
                Due { bytes, age, snapshot_bytes: min }.is_due(),
                is_due,
                "{bytes} bytes, {age:?}"
            );
        }
    }

    #[test]
    fn a_large_state_waits_for_more_log() {
        let snapshot_bytes = 64 * SNAPSHOT_LOG_BYTES;
        let is_due = |bytes, age| Due { bytes, age, snapshot_bytes }.is_due();
        for (least, age) in
            [(snapshot_bytes, Duration::ZERO), (snapshot_bytes / 16, SNAPSHOT_EVERY)]
        {
            assert!(is_due(least, age) && !is_due(least - 1, age), "{age:?}");
        }
    }
}
