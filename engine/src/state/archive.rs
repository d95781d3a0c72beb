//! Moves finished bookings out of memory. Callers have validated.
//!
//! A booking is put into `leaving` of [`super::Shared`] before it is removed from the table, and
//! stays there until the archive confirms that it has it, so readers always find it. `leaving` is
//! not part of the state or of any digest.

use std::sync::Arc;

use super::Writer;
use super::owners::Kept;
use super::prefetching::COMMANDS_AHEAD;
use crate::archive::{self, Archived};
use crate::booking::Booking;
use crate::civil::{LogTimeMs, Night};
use crate::event::Event;
use crate::rules::Feature;

impl Writer {
    /// Archives at most `max` bookings whose check-out lies `days` or more before the first night
    /// kept, in the order of [`super::check_outs`]. Returns how many.
    ///
    /// Those with open money stay, and do not count towards `max`: a node that has started from a
    /// snapshot meets them again, and must archive the same bookings as the others.
    pub(crate) fn archive_due(&mut self, days: u16, max: u32) -> u32 {
        let Some((first, _)) = self.shared.window() else { return 0 };
        let Some(last) = first.0.checked_sub(days).map(Night) else { return 0 };
        let mut left = max as usize;
        let mut archived = 0;
        while left > 0 {
            let id_at = |place| self.shared.bookings.id_at(place);
            let take = || self.check_outs.take_through(last, id_at);
            let due: Vec<_> = std::iter::from_fn(take).take(left.min(COMMANDS_AHEAD)).collect();
            if due.is_empty() {
                break;
            }
            left -= due.len();
            let due =
                Vec::from_iter(due.into_iter().filter_map(|place| Some((id_at(place)?, place))));
            due.iter().for_each(|(id, _)| self.shared.bookings.records.prefetch(id));
            for (id, place) in due {
                // Verification reports an index entry without a booking; here it is skipped.
                let Some(booking) = self.shared.bookings.get(&id) else { continue };
                if self.must_stay(&booking) {
                    self.check_outs.hold_back(booking.terms.check_out, id, place);
                    left += 1;
                } else if self.shared.has(Feature::ForgottenArrivals)
                    && closed_ms(&booking).is_some_and(|at| at.night() >= first)
                {
                    // It was closed late. Its mails still need it, and the desk may have made a mistake.
                    self.check_outs.postpone(booking.terms.check_out, id, place);
                    left += 1;
                } else {
                    self.archive(booking);
                    archived += 1;
                }
            }
        }
        archived
    }

    fn must_stay(&self, booking: &Booking) -> bool {
        if self.shared.has(Feature::ForgottenArrivals) {
            booking.has_open_money_after_stay()
        } else {
            self.shared.has(Feature::FullLedger) && booking.has_open_money()
        }
    }

    fn archive(&mut self, booking: Arc<Booking>) {
        self.archived.add(&archive::record(&booking));
        // Insert first: readers look in the table, then in `leaving`, and must find it.
        self.shared.leaving.insert(booking.id, Arc::clone(&booking));
        self.shared.history.forget(&booking);
        self.shared.bookings.remove(&booking);
        self.shared.lookups.set_money(&booking, false);
        self.bookings_count -= 1;
        self.owners.remove(booking.principal.owner(), Kept::Bookings);
        self.shared.unlist_booking(booking.principal);
        let terms = &booking.terms;
        self.shared.arrivals.remove(terms.hotel, terms.stay(), booking.id);
        self.events.push(Event::BookingArchived(booking));
    }

    /// The number of bookings ever archived, and their digest.
    #[must_use]
    pub const fn archived(&self) -> Archived {
        self.archived
    }
}

/// When a person last ended the booking, or entered a step of its payment.
fn closed_ms(booking: &Booking) -> Option<LogTimeMs> {
    let entered =
        booking.payment.steps().iter().filter(|step| step.by_hand || step.kind.is_correction());
    entered.map(|step| step.at_ms).chain(booking.ended_ms()).max()
}
