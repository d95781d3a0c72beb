//! Settles what is due before a command is validated whose answer depends on it.

use std::sync::Arc;

use super::Writer;
use crate::command::Due;
use crate::hold::Record;
use crate::ids::{HotelIx, PartnerId, UserId};
use crate::limits::ENDED_HOLD_MS_SURE;

impl Writer {
    /// Expires the holds that are due, or forgets the oldest ended hold.
    pub(crate) fn settle_due(&mut self, due: Due) {
        match due {
            Due::Hotel(hotel) => self.expire_due_in(hotel),
            Due::Guest(guest) => {
                for hold in self.shared.holds_of(UserId(guest)) {
                    self.expire_if_due(hold);
                }
            }
            Due::Partner(partner) => {
                for &hotel in self.hotels_of(partner).iter() {
                    self.expire_due_in(hotel);
                }
            }
            Due::Promo(promo) => {
                for hotel in Vec::from_iter(self.promo_holds.hotels(promo)) {
                    self.expire_due_in(hotel);
                }
            }
            Due::Hold(hold) => {
                self.expire_if_due(hold);
            }
            Due::EndedHold => {
                self.forget_holds(ENDED_HOLD_MS_SURE, 1);
            }
        }
    }

    /// Stops a validation that depends on `due` until it is settled.
    pub(crate) fn check_settled(&self, due: Due) -> Result<(), Due> {
        if self.is_due(due) { Err(due) } else { Ok(()) }
    }

    fn is_due(&self, due: Due) -> bool {
        let now = self.now_ms;
        let in_hotel = |hotel: &HotelIx| self.shared.earliest_expiry(*hotel) <= now;
        match due {
            Due::Hotel(hotel) => in_hotel(&hotel),
            Due::Guest(guest) => {
                let is_due = |hold: &Record| hold.is_due(now);
                let mut holds = self.shared.holds_of(UserId(guest)).into_iter();
                holds.any(|hold| self.shared.holds.look(&hold, is_due) == Some(true))
            }
            Due::Partner(partner) => self.hotels_of(partner).iter().any(in_hotel),
            Due::Promo(promo) => self.promo_holds.hotels(promo).any(|hotel| in_hotel(&hotel)),
            Due::Hold(hold) => self.shared.holds.look(&hold, |hold| hold.is_due(now)) == Some(true),
            Due::EndedHold => self.ended.first().is_some_and(|&(at, hold)| {
                now >= at + ENDED_HOLD_MS_SURE && !self.is_recalled(hold)
            }),
        }
    }

    pub(crate) fn hotels_of(&self, partner: PartnerId) -> Arc<Vec<HotelIx>> {
        self.shared.partner_hotels.get(&partner).map(|list| Arc::clone(&list)).unwrap_or_default()
    }
}
