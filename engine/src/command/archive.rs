//! Archive: moves bookings whose stay is long over from memory to the archive, a bounded number per
//! command, earliest check-out first.
//!
//! The status does not matter: a guest who was never checked in or out has left, too, and the
//! nights are no longer kept. Bookings keep their status and version, and their client references
//! stay taken. A booking with open money stays until that is settled. The leader proposes this
//! command with a tick, because a tick moves the window that decides what is due.

use crate::codec::{Decode, Encode};
use crate::limits::{ARCHIVE_DAYS_MAX, ARCHIVE_DAYS_MIN, ARCHIVE_MAX};
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::state::Writer;

/// Archives at most `bookings_max` bookings; values above the limit count as the limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Archive {
    pub bookings_max: u32,
    /// Days after check-out, 3–1,095. A booking is due if it checked out at least this many days
    /// before the first night that is kept, which is yesterday in UTC.
    pub days: u16,
}

impl Archive {
    /// Archives as many as one command may.
    #[must_use]
    pub const fn after(days: u16) -> Self {
        Self { bookings_max: ARCHIVE_MAX, days }
    }

    /// Refused: `days` out of range.
    pub(crate) fn apply(self, writer: &mut Writer) -> Outcome {
        if !(ARCHIVE_DAYS_MIN..=ARCHIVE_DAYS_MAX).contains(&self.days) {
            return Code::Malformed.into();
        }
        // From here the command must succeed.
        let bookings = writer.archive_due(self.days, self.bookings_max.min(ARCHIVE_MAX));
        Outcome::Archived { bookings }
    }
}
