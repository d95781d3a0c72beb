//! When a booking can be cancelled, checked in, reported as a no-show, or have a step undone.
//!
//! **Invariant**: apply, dry runs and pages all ask here, so nothing is offered at a time at which it
//! would be refused.

use super::{Booking, Status};
use crate::catalogue::Hotel;
use crate::civil::LogTimeMs;
use crate::command::Principal;
use crate::limits::NO_SHOW_MS_MAX;
use crate::rules::{Feature, Rules};
use crate::zone::Zone;

/// A booking that is not archived, at an instant. Its status is for the caller to check.
#[derive(Debug, Clone, Copy)]
pub struct Timing<'a> {
    pub booking: &'a Booking,
    /// The zone that the stay was made in.
    pub zone: &'a Zone,
    pub now: LogTimeMs,
    pub rules: Rules,
}

impl Timing<'_> {
    /// Until the check-in day is over. Staff can also cancel a stay that never began.
    #[must_use]
    pub fn allows_cancelling(&self, principal: Principal) -> bool {
        self.zone.night_at(self.now) <= self.booking.terms.check_in
            || (principal.is_staff() && self.rules.has(Feature::ForgottenArrivals))
    }

    /// From the start of the check-in day on.
    #[must_use]
    pub fn allows_check_in(&self, hotel: &Hotel) -> bool {
        let departure =
            self.zone.instant(self.booking.terms.check_out, hotel.draft.check_out_minute);
        self.has_begun() && (self.now < departure || self.rules.has(Feature::ForgottenArrivals))
    }

    /// Unless a room is still to arrive, which a check-out would end at its full price.
    #[must_use]
    pub fn allows_check_out(&self) -> bool {
        let mut rooms = self.booking.terms.stored_rooms().into_iter().flatten();
        rooms.all(|it| it.is_given_up || it.check_in <= self.zone.night_at(self.now))
    }

    /// From the start of the check-in day to 48 hours after that of the check-out day, inclusive.
    #[must_use]
    pub fn allows_no_show(&self) -> bool {
        self.has_begun() && self.is_recent()
    }

    /// As long as a no-show can be reported. A check-in can be undone as long as it can be entered.
    #[must_use]
    pub fn allows_undo(&self) -> bool {
        self.is_recent()
            || (self.booking.status == Status::CheckedIn
                && self.rules.has(Feature::ForgottenArrivals))
    }

    fn has_begun(&self) -> bool {
        self.now >= self.zone.instant(self.booking.terms.check_in, 0)
    }

    fn is_recent(&self) -> bool {
        self.now <= self.zone.instant(self.booking.terms.check_out, 0) + NO_SHOW_MS_MAX
    }
}
