//! The log's clock, and the only code of this crate that reads a machine's clocks. A new leader
//! sets the log's clock; from then on it follows monotonic time, with slow corrections towards the
//! wall clock. It never jumps with the wall clock.
//!
//! **Invariant**: `LogClock::stamp` never goes back, whatever the wall clock does.

mod driven;

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use rustix::time::{ClockId, clock_gettime};

pub use driven::DrivenTime;

use crate::bug::Bug;
use crate::limits::{CLOCK_SKEW_ALARM_MS, SLEW_PPM_MAX};
use crate::runtime;

pub type Sleep = Pin<Box<dyn Future<Output = ()> + Send>>;

/// Where a node gets its time from.
pub trait TimeSource: Send + Sync + 'static {
    /// Milliseconds since the Unix epoch by this machine's wall clock, which may jump either way.
    fn wall_clock_ms(&self) -> u64;
    /// Time since a fixed moment. It never jumps, and goes on while the machine is suspended.
    fn elapsed(&self) -> Duration;
    /// Completes once `elapsed` has grown by `duration`.
    fn sleep(&self, duration: Duration) -> Sleep;
}

/// The machine's own clocks, and tokio's timer.
#[derive(Debug)]
pub struct SystemTimeSource {
    start: Duration,
}

impl SystemTimeSource {
    pub fn new() -> Self {
        Self { start: since_boot() }
    }
}

impl Default for SystemTimeSource {
    fn default() -> Self {
        Self::new()
    }
}

impl TimeSource for SystemTimeSource {
    #[expect(clippy::disallowed_methods, reason = "the named module for clocks")]
    fn wall_clock_ms(&self) -> u64 {
        // A wall clock before 1970 is wrong. With zero, the last log time is used instead.
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
    }

    fn elapsed(&self) -> Duration {
        since_boot().saturating_sub(self.start)
    }

    fn sleep(&self, duration: Duration) -> Sleep {
        Box::pin(runtime::sleep(duration))
    }
}

/// Not `Instant`, which stands still while the machine is suspended: after that, a node would take
/// its old state for fresh.
fn since_boot() -> Duration {
    #[cfg(target_os = "linux")]
    let time = clock_gettime(ClockId::Boottime);
    // On macOS, this is the clock that goes on during sleep.
    #[cfg(not(target_os = "linux"))]
    let time = clock_gettime(ClockId::Monotonic);
    let (seconds, nanos) = (u64::try_from(time.tv_sec), u32::try_from(time.tv_nsec));
    Duration::new(seconds.unwrap_or(0), nanos.unwrap_or(0))
}

/// The clock of the runtime's timers, for pauses on which nothing replicated depends.
#[cfg_attr(
    not(holdfast_sim),
    expect(clippy::disallowed_methods, reason = "the named module for clocks")
)]
pub(crate) fn timer_now() -> runtime::Instant {
    runtime::Instant::now()
}

/// The log's clock on this node. Between two terms as leader it runs on from its last reading.
pub(crate) struct LogClock {
    time: Arc<dyn TimeSource>,
    reading: Mutex<Reading>,
}

#[derive(Debug)]
struct Reading {
    /// Log time at `at`, in microseconds.
    now_us: u64,
    at: Duration,
    /// No stamp is below this, in milliseconds.
    floor_ms: u64,
    /// Log time minus wall clock at the last reading, in milliseconds.
    skew_ms: i64,
}

/// How far log time is from this machine's wall clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClockHealth {
    /// Log time minus wall clock, in milliseconds.
    pub skew_ms: i64,
    /// The skew has reached [`CLOCK_SKEW_ALARM_MS`]: someone should check this machine's clock.
    pub alarm: bool,
}

impl LogClock {
    pub fn new(time: Arc<dyn TimeSource>) -> Self {
        let (wall_clock_ms, at) = (time.wall_clock_ms(), time.elapsed());
        let now_us = wall_clock_ms.saturating_mul(1_000);
        let reading = Mutex::new(Reading { now_us, at, floor_ms: 0, skew_ms: 0 });
        Self { time, reading }
    }

    /// Sets the clock when this node becomes leader: to the median of a quorum's wall clocks, but
    /// never below applied log time. Returns the median.
    pub fn anchor(&self, quorum_wall_ms: &mut [u64], applied_ms: u64) -> u64 {
        let median_ms = median(quorum_wall_ms).unwrap_or_else(|| self.time.wall_clock_ms());
        let mut reading = self.reading.lock();
        reading.at = self.time.elapsed();
        reading.floor_ms = reading.floor_ms.max(applied_ms);
        reading.now_us = median_ms.max(reading.floor_ms).saturating_mul(1_000);
        median_ms
    }

    /// Takes note of a log time that was applied or that the leader gave. The clock never falls
    /// below it.
    pub fn observe(&self, applied_ms: u64) {
        let mut reading = self.reading.lock();
        reading.floor_ms = reading.floor_ms.max(applied_ms);
    }

    /// Takes note that the leader's log time is at most this. A node that has started with its wall
    /// clock ahead would otherwise keep that time, and never see a skew.
    pub fn hold_back(&self, most_ms: u64) {
        let mut reading = self.reading.lock();
        if self.advance(&mut reading) >= most_ms.saturating_add(CLOCK_SKEW_ALARM_MS) {
            reading.now_us = most_ms.saturating_mul(1_000);
        }
    }

    /// The stamp of the next entry, in milliseconds. It is never below an earlier stamp or applied
    /// log time.
    pub fn stamp(&self) -> u64 {
        let mut reading = self.reading.lock();
        let now_ms = self.advance(&mut reading);
        reading.floor_ms = now_ms;
        now_ms
    }

    /// Log time now, in milliseconds, without stamping an entry.
    pub fn now_ms(&self) -> u64 {
        self.advance(&mut self.reading.lock())
    }

    pub fn wall_clock_ms(&self) -> u64 {
        self.time.wall_clock_ms()
    }

    pub fn health(&self) -> ClockHealth {
        let mut reading = self.reading.lock();
        self.advance(&mut reading);
        let skew_ms = reading.skew_ms;
        ClockHealth { skew_ms, alarm: skew_ms.unsigned_abs() >= CLOCK_SKEW_ALARM_MS }
    }

    /// Adds the monotonic time since the last reading, and moves towards the wall clock by at most
    /// [`SLEW_PPM_MAX`] of that time.
    fn advance(&self, reading: &mut Reading) -> u64 {
        let elapsed = self.time.elapsed();
        let passed = elapsed.saturating_sub(reading.at);
        let passed_us = u64::try_from(passed.as_micros()).unwrap_or(u64::MAX);
        let wall_clock_us = self.time.wall_clock_ms().saturating_mul(1_000);
        let straight_us = if Bug::FollowTheWall.is_back() {
            wall_clock_us
        } else {
            reading.now_us.saturating_add(passed_us)
        };
        let slew_max_us = passed_us.saturating_mul(SLEW_PPM_MAX) / 1_000_000;
        let away_us = straight_us.abs_diff(wall_clock_us).min(slew_max_us);
        let slewed_us = if wall_clock_us >= straight_us {
            straight_us.saturating_add(away_us)
        } else {
            straight_us.saturating_sub(away_us)
        };
        // A time too short for a microsecond of correction is counted at the next reading.
        if slew_max_us > 0 {
            reading.now_us = slewed_us;
            reading.at = reading.at.saturating_add(Duration::from_micros(passed_us));
        }
        let now_ms = (slewed_us / 1_000).max(reading.floor_ms);
        reading.skew_ms = now_ms.checked_signed_diff(wall_clock_us / 1_000).unwrap_or(i64::MAX);
        now_ms
    }
}

/// The lower median. With an even number of clocks it is the safer choice, as log time never goes
/// back.
fn median(clocks: &mut [u64]) -> Option<u64> {
    clocks.sort_unstable();
    clocks.get(clocks.len().checked_sub(1)? / 2).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    const YEAR_MS: u64 = 365 * 24 * 3_600 * 1_000;
    const START_MS: u64 = 1_795_000_000_000;

    fn clock() -> (Arc<DrivenTime>, LogClock) {
        let time = Arc::new(DrivenTime::new(START_MS));
        let clock = LogClock::new(time.clone());
        clock.anchor(&mut [START_MS], 0);
        (time, clock)
    }

    #[test]
    fn log_time_follows_monotonic_time() {
        let (time, clock) = clock();
        assert_eq!(clock.stamp(), START_MS);
        time.advance(Duration::from_secs(90));
        assert_eq!(clock.stamp(), START_MS + 90_000);
        assert_eq!(clock.health(), ClockHealth { skew_ms: 0, alarm: false });
    }

    #[test]
    fn a_wall_clock_ten_years_ahead_raises_an_alarm_and_is_not_followed() {
        let (time, clock) = clock();
        time.step_wall_clock_ms((10 * YEAR_MS).cast_signed());
        assert_eq!(clock.stamp(), START_MS);
        assert!(clock.health().alarm);
        time.advance(Duration::from_secs(1_000));
        // 500 ppm of 1,000 s is half a second.
        assert_eq!(clock.stamp(), START_MS + 1_000_500);
    }

    #[test]
    fn a_wall_ten_years_behind_never_turns_the_log_back() {
        let (time, clock) = clock();
        let before = clock.stamp();
        time.step_wall_clock_ms(-(10 * YEAR_MS).cast_signed());
        assert_eq!(clock.stamp(), before);
        assert!(clock.health().alarm);
        time.advance(Duration::from_secs(1_000));
        assert_eq!(clock.stamp(), before + 999_500);
    }

    #[test]
    fn a_small_difference_is_corrected_and_does_not_return() {
        let (time, clock) = clock();
        time.step_wall_clock_ms(100);
        for _ in 0..2_000 {
            time.advance(Duration::from_millis(250));
            clock.stamp();
        }
        assert_eq!(clock.health(), ClockHealth { skew_ms: 0, alarm: false });
    }

    #[test]
    fn readings_a_microsecond_apart_lose_no_time() {
        let (time, clock) = clock();
        for _ in 0..100_000 {
            time.advance(Duration::from_micros(1));
            clock.now_ms();
        }
        assert_eq!(clock.stamp(), START_MS + 100);
    }

    #[test]
    fn leadership_begins_at_the_median_but_not_below_applied_time() {
        let (_, clock) = clock();
        clock.anchor(&mut [START_MS + 7_000, START_MS + 5, START_MS + 9], 0);
        assert_eq!(clock.stamp(), START_MS + 9);
        clock.anchor(&mut [START_MS], START_MS + 60_000);
        assert_eq!(clock.stamp(), START_MS + 60_000);
    }

    #[test]
    fn stamps_are_never_below_an_observed_log_time() {
        let (_, clock) = clock();
        clock.observe(START_MS + 5_000);
        assert_eq!(clock.stamp(), START_MS + 5_000);
        assert!(clock.health().alarm);
    }
}
