//! What happens to a booking's promotion when the booking changes.
//!
//! Nights that the booking keeps also keep their discount. New nights and rooms get the promotion
//! if it is valid for the changed stay, judged by the time at which the hold was made. If the stay
//! gets shorter than the promotion's minimum, it loses the whole discount. A complimentary
//! stay remains free.

use super::Change;
use crate::hold::{Line, Sale};
use crate::money::Amount;
use crate::promo::{self, Promo, Taken};
use crate::quote::Discount;

/// How the promotion applies after the change.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Going {
    /// Nights that the booking keeps lose their discount.
    pub lost: bool,
    /// The discount of new nights and rooms.
    pub discount: Option<Discount>,
}

impl Change<'_> {
    fn promo(&self) -> Option<Promo> {
        let taken = self.terms.promo()?;
        self.shared.promos.get(&taken.promo)
    }

    /// How the booking's promotion applies after the change, without regard to the money it has
    /// left.
    pub(super) fn going(&self) -> Going {
        let Some(taken) = self.terms.promo() else {
            let discount = self.terms.is_complimentary().then_some(Sale::DISCOUNT);
            return Going { lost: false, discount };
        };
        let stay = self.moment.stay;
        if stay.nights() < taken.min_nights && stay.nights() < self.terms.nights() {
            return Going { lost: true, discount: None };
        }
        let promo = self.promo().filter(|promo| {
            let booked_on = self.hotel.zone.night_at(self.terms.created_ms);
            let mut blockers = Vec::new();
            promo.find_blockers(self.hotel, stay, booked_on, &mut blockers);
            !promo.removed && blockers.is_empty()
        });
        Going { lost: false, discount: promo.map(|promo| promo.draft.discount) }
    }

    /// Whether the promotion has enough money for the discounts of these lines.
    pub(super) fn affords(&self, lines: &[Line]) -> bool {
        let (Some(taken), Some(promo)) = (self.terms.promo(), self.promo()) else {
            return true;
        };
        let more = promo::off(lines).and_then(|off| off.checked_sub(taken.off));
        more.is_some_and(|more| more <= Amount::ZERO || promo.has_money_for(more))
    }

    /// What the changed booking has of the promotion; `None` if nothing, or if the promotion was
    /// forgotten.
    pub(super) fn taken(&self, going: Going, lines: &[Line]) -> Option<Box<Taken>> {
        let taken = self.terms.promo().filter(|_| !going.lost)?;
        self.promo()?;
        let off = promo::off(lines)?;
        (off > Amount::ZERO || going.discount.is_some())
            .then(|| Box::new(Taken { off, ..taken.clone() }))
    }
}
