//! Finds what still depends on a hotel: bookings whose stay is not over, and live holds. They
//! prevent the removal of what they refer to, and changes of what they were made in, such as the
//! currency.

use super::Writer;
use super::arrivals::{Dates, On};
use super::hotel_holds::HotelHolds;
use crate::civil::Night;
use crate::hold::Terms;
use crate::ids::{BookingId, HoldId, HotelIx};
use crate::limits::NAMED_BOOKINGS_MAX;

/// The stays that prevent a removal or a change.
#[derive(Debug, Default)]
pub(crate) struct StandingStays {
    /// At most [`NAMED_BOOKINGS_MAX`], by id.
    pub(crate) bookings: Vec<BookingId>,
    /// The live hold with the lowest id.
    pub(crate) hold: Option<HoldId>,
}

impl StandingStays {
    pub(crate) const fn is_empty(&self) -> bool {
        self.bookings.is_empty() && self.hold.is_none()
    }
}

impl Writer {
    /// The hotel's live holds and unfinished bookings whose terms `meant` selects.
    pub(crate) fn standing_in_the_way(
        &self,
        hotel: HotelIx,
        today: Night,
        meant: impl Fn(&Terms) -> bool,
    ) -> StandingStays {
        let mut found = StandingStays::default();
        let not_over = Dates { on: On::Stay, from: today, to: Night(u16::MAX) };
        let mut ids: Vec<_> =
            self.shared.arrivals.list(hotel, not_over, None).map(|it| it.1).collect();
        ids.sort_unstable();
        let stands = |id: &BookingId| {
            self.shared
                .bookings
                .get(id)
                .is_some_and(|it| it.ended_ms().is_none() && meant(&it.terms))
        };
        found.bookings.extend(ids.into_iter().filter(stands).take(NAMED_BOOKINGS_MAX));
        let live = |(at, id)| {
            let hold = self.shared.hold(id)?;
            (hold.is_live() && hold.expires_ms == at).then_some(hold)
        };
        let entries = self.hotel_holds.get(hotel.at()).into_iter().flat_map(HotelHolds::entries);
        let meant = entries.filter_map(live).filter(|hold| meant(&hold.terms));
        found.hold = meant.map(|hold| hold.terms.id).min();
        found
    }
}
