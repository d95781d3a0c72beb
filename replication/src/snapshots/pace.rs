//! Slows the writing of a snapshot down while requests need the processors.
//!
//! It sleeps between records instead of running at a low priority, because a thread that waits for
//! its turn could hold a lock that apply needs (ADR 0016).

use std::thread::{available_parallelism, sleep};
use std::time::Duration;

use rustix::time::{ClockId, clock_gettime};

use crate::limits::{SNAPSHOT_LOAD_LOOK_EVERY, SNAPSHOT_REST, SNAPSHOT_STEP};

/// The clocks are read once for so many bytes, however large the records are.
const BYTES_PER_LOOK: usize = 16 * 1024;

pub(super) struct Pace {
    bytes: usize,
    processors: u32,
    /// This thread's processor time at its last rest.
    rested_at: Duration,
    /// The time of the last look at the load, and the processor time of all other threads until then.
    looked: (Duration, Duration),
    is_needed: bool,
}

fn read(clock: ClockId) -> Duration {
    clock_gettime(clock).try_into().unwrap_or_default()
}

fn used_by_others() -> Duration {
    read(ClockId::ProcessCPUTime).saturating_sub(read(ClockId::ThreadCPUTime))
}

/// Whether others, who have `used` so much processor time `within` this time, leave less than one
/// and a half processors free. An idle node with one processor does not count.
fn is_busy(used: Duration, within: Duration, processors: u32) -> bool {
    used > within / 4 && used + within * 3 / 2 > within * processors
}

impl Pace {
    /// For the current thread.
    pub fn begin() -> Self {
        let now = read(ClockId::Monotonic);
        let processors =
            available_parallelism().ok().and_then(|it| it.get().try_into().ok()).unwrap_or(1);
        let looked = (now, used_by_others());
        Self {
            bytes: 0,
            processors,
            rested_at: read(ClockId::ThreadCPUTime),
            looked,
            is_needed: false,
        }
    }

    /// Blocks for a moment if a rest is due.
    pub fn after_record(&mut self, bytes: usize) {
        self.bytes += bytes;
        if self.bytes < BYTES_PER_LOOK {
            return;
        }
        self.bytes = 0;
        let now = read(ClockId::Monotonic);
        let since_look = now.saturating_sub(self.looked.0);
        if since_look >= SNAPSHOT_LOAD_LOOK_EVERY {
            let used = used_by_others();
            self.is_needed =
                is_busy(used.saturating_sub(self.looked.1), since_look, self.processors);
            self.looked = (now, used);
        }
        let own = read(ClockId::ThreadCPUTime);
        let worked = own.saturating_sub(self.rested_at);
        if worked >= SNAPSHOT_STEP {
            self.rested_at = own;
            if self.is_needed {
                sleep(worked * SNAPSHOT_REST);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_rests_only_if_it_would_take_a_processor_from_others() {
        for (used_ms, processors, rests) in [
            (20, 1, false),
            (30, 1, true),
            (40, 2, false),
            (60, 2, true),
            (1_400, 16, false),
            (1_500, 16, true),
        ] {
            let [used, within] = [used_ms, 100].map(Duration::from_millis);
            assert_eq!(is_busy(used, within, processors), rests, "{used_ms} ms of {processors}");
        }
    }
}
