//! The running night, which a hotel's staff still sell after midnight.
//!
//! **Invariant**: only the rules about a stay's dates see the earlier time. Fees and expiries follow
//! log time.

use crate::catalogue::Hotel;
use crate::civil::{LogTimeMs, Night};
use crate::command::Principal;
use crate::limits::NIGHT_END_MINUTE;
use crate::rules::Feature;
use crate::state::Shared;

/// The time by which a sale or change is judged whose first night is `first`. It is `now`, or the end
/// of yesterday if staff ask about a night before today and yesterday's night is still running.
#[must_use]
#[inline]
pub fn time_of_sale(
    shared: &Shared,
    hotel: &Hotel,
    principal: Principal,
    first: Night,
    now: LogTimeMs,
) -> LogTimeMs {
    if !principal.is_staff() {
        return now;
    }
    let today = hotel.zone.night_at(now);
    let is_evening_before = first < today
        && shared.has(Feature::NightDesk)
        && now < hotel.zone.instant(today, NIGHT_END_MINUTE);
    if is_evening_before {
        LogTimeMs(hotel.zone.instant(today, 0).0.saturating_sub(1))
    } else {
        now
    }
}
