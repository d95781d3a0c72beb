//! Bounds of exports and erasures.

use std::time::Duration;

/// Users' exports and erasures that search one node's tables at the same time.
pub const PERSON_SEARCHES_MAX: usize = 1;
/// How long an export or an erasure waits for its turn; then it gets 503.
pub const PERSON_SEARCH_WAIT_MAX: Duration = Duration::from_secs(10);
/// Items of each list in an export; the newest are kept.
pub const EXPORT_ITEMS_MAX: usize = 5_000;
/// Invitations, and waiting mails, that one erasure removes; further ones expire by themselves.
pub const ERASED_RECORDS_MAX: usize = 500;
/// How often a node looks for new erasures, and retries those of a restore.
pub const ERASURES_LOOK_EVERY: Duration = Duration::from_secs(1);
/// After this time a node looks at its mail files again: a mail may have been on its way.
pub const ERASED_FILES_AGAIN_AFTER: Duration = Duration::from_secs(60);
/// How long a node's files may keep an erased key, unless `privacy.purge_within` says otherwise.
pub const PURGE_WITHIN_DEFAULT: Duration = Duration::from_secs(7 * 24 * 3_600);
/// The least value of `privacy.purge_within`.
pub const PURGE_WITHIN_MIN: Duration = Duration::from_secs(60);
/// How often a node looks whether erased keys must be purged, and takes the next step; twenty times
/// within `privacy.purge_within` if that is more often.
pub const PURGE_LOOK_EVERY: Duration = Duration::from_secs(60);
/// How long a purge of erased keys may wait before it raises an alarm.
pub const PURGE_ALARM_AFTER: Duration = Duration::from_secs(2 * 3_600);

/// Slips of claims in one export. A guest gets 20 unpaid codes a day.
pub const EXPORT_SLIPS_MAX: usize = 64;
