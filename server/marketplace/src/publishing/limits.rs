//! Bounds of publishing events.

use std::time::Duration;

/// Events in one call to SQS or EventBridge; neither takes more.
pub const PUBLISH_BATCH_EVENTS_MAX: usize = 10;

/// Their bytes; a larger event is dropped. Emulators and older queues take no more than 256 KiB.
pub const PUBLISH_BATCH_BYTES_MAX: usize = 250 * 1024;

/// Timeout of one such call.
pub const PUBLISH_TIMEOUT: Duration = Duration::from_secs(10);

/// The pause after the first failed call, in milliseconds; it doubles with each further one.
pub const PUBLISH_PAUSE_FIRST_MS: u64 = 100;

/// The longest pause between such calls, in milliseconds.
pub const PUBLISH_PAUSE_MAX_MS: u64 = 30 * 1_000;

/// How often the leader looks for events to publish.
pub const PUBLISH_LOOK_EVERY: Duration = Duration::from_millis(100);

/// How often it stores how far it has published. The next leader repeats the rest.
pub const PUBLISH_CONFIRM_EVERY: Duration = Duration::from_secs(1);
