//! Read access to the writer's data, for verification.

use super::Writer;
#[cfg(test)]
use super::usage::Usage;
#[cfg(test)]
use crate::archive::Archived;
use crate::civil::{LogTimeMs, Night};
use crate::command::Principal;
use crate::ids::{BookingId, HoldId, HotelIx};
use crate::limits::REFERENCE_DAYS_KEPT;

impl Writer {
    /// In no order.
    pub(crate) fn guests_with_usage(&self) -> impl Iterator<Item = u128> {
        self.usage.iter().map(|(guest, _)| guest.0)
    }

    /// Every client reference with its hold and booking, in no order.
    pub(crate) fn references(
        &self,
    ) -> impl Iterator<Item = ((Principal, String), (HoldId, Option<BookingId>))> {
        self.references.iter().map(|(name, known)| (name, (known.hold, known.booking)))
    }

    /// Whether a client reference is kept for a hold that ended without a booking.
    pub(crate) fn is_of_ended_hold(&self, name: &(Principal, String)) -> bool {
        let kept = self.references.look(name, |known| (known.hold, known.booking, known.until));
        kept.is_some_and(|(hold, booking, until)| {
            let is_live = self.shared.holds.look(&hold, crate::hold::Record::is_live);
            booking.is_none() && until.is_some() && is_live != Some(true)
        })
    }

    /// The client references of bookings: the hold, the booking, and the check-out date from which
    /// the end of the reference is counted.
    pub(crate) fn booking_references(
        &self,
    ) -> impl Iterator<Item = ((Principal, String), (HoldId, BookingId, Night))> {
        self.references.iter().filter_map(|(name, known)| {
            let check_out = known.until?.minus(REFERENCE_DAYS_KEPT);
            Some((name, (known.hold, known.booking?, check_out)))
        })
    }

    /// The booking that a client reference belongs to.
    pub(crate) fn booking_named(&self, name: &(Principal, String)) -> Option<BookingId> {
        self.references.look(name, |known| known.booking)?
    }

    /// Whether the reference of a booking with this check-out may have been forgotten by now.
    pub(crate) fn is_past_reference(&self, check_out: Night) -> bool {
        let today = self.now_ms.night();
        check_out.plus(REFERENCE_DAYS_KEPT) < today
    }

    /// Nights before this one are zeroed in every calendar.
    pub(crate) fn zeroed(&self) -> Night {
        let first = self.shared.window().map_or(Night(0), |window| window.0);
        self.retired_before(first)
    }

    /// Stored answers by lane and age: when each was given, and its key.
    pub(crate) fn keys_by_age(&self) -> impl Iterator<Item = (LogTimeMs, u128)> {
        self.keys.by_age().chain(self.cooling.bulk_keys.by_age())
    }

    /// The waitlist's queues and counters.
    pub(crate) const fn waiting(&self) -> &super::waitlist::Waiting {
        &self.waiting
    }

    /// Ended holds by when they ended.
    pub(crate) fn ended_holds(&self) -> impl Iterator<Item = (LogTimeMs, HoldId)> {
        self.ended.iter().copied()
    }

    /// Every hotel's expiry entries, valid or stale, in no order.
    pub(crate) fn hotel_entries(&self) -> impl Iterator<Item = (HotelIx, LogTimeMs, HoldId)> {
        (0u32..).zip(&self.hotel_holds).flat_map(|(hotel, holds)| {
            holds.entries().map(move |(at, id)| (HotelIx(hotel), at, id))
        })
    }

    pub(crate) fn hotel_live_holds(&self, hotel: HotelIx) -> usize {
        self.hotel_holds.get(hotel.at()).map_or(0, super::hotel_holds::HotelHolds::live)
    }
}

/// Corruptions that only a defect of the writer could cause, to test the checks that find them.
#[cfg(test)]
impl Writer {
    pub(crate) fn plant_hold(&mut self, id: HoldId, change: impl FnOnce(&mut crate::hold::Hold)) {
        let mut hold = self.shared.hold(id).unwrap();
        change(&mut hold);
        self.shared.holds.insert(id, hold.into());
    }

    pub(crate) fn plant_usage(&mut self, guest: u128, change: impl FnOnce(&mut Usage)) {
        let mut usage = self.usage_of(guest).unwrap_or_default();
        change(&mut usage);
        self.usage.insert(crate::ids::UserId(guest), usage.into());
    }

    pub(crate) fn plant_reference(&mut self, name: (Principal, &str), hold: Option<HoldId>) {
        let name = (name.0, name.1.to_owned());
        match hold {
            Some(hold) => {
                self.references.insert(
                    name,
                    super::references::Reference { hold, booking: None, until: None },
                );
            }
            None => drop(self.references.remove(&name)),
        }
    }

    pub(crate) fn plant_archived(&mut self, change: impl FnOnce(&mut Archived)) {
        change(&mut self.archived);
    }

    pub(crate) fn plant_waiting(&mut self) -> &mut super::waitlist::Waiting {
        &mut self.waiting
    }

    pub(crate) fn plant_forgotten_key(&mut self) {
        self.keys = super::keys::Forgetting::default();
    }

    pub(crate) fn plant_forgotten_end(&mut self) {
        self.ended = crate::storage::Queue::default();
    }

    pub(crate) fn plant_lost_hotel_entries(&mut self, hotel: HotelIx) {
        if let Some(holds) = self.hotel_holds.get_mut(hotel.at()) {
            holds.lose_entries();
        }
    }
}
