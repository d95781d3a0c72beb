//! What a change does to a booking's promotion.
//!
//! Kept nights keep their discount. New ones get the promotion if it is valid for their room's stay, by
//! the day on which the hold was made. A complimentary stay remains free.

use super::layout::{Layout, Source};
use super::{Change, sum};
use crate::booking::account::beyond;
use crate::booking::rooms::{Rooms, reprice};
use crate::hold::Sale;
use crate::money::{Amount, split};
use crate::promo::{Promo, Taken};
use crate::quote::Discount;
use crate::stay::time_of_sale;

impl Change<'_> {
    fn promo(&self) -> Option<Promo> {
        self.shared.promos.get(&self.booking.terms.promo()?.promo)
    }

    pub(super) fn has_fixed_discount(&self) -> bool {
        self.promo().is_some_and(|promo| matches!(promo.draft.discount, Discount::Fixed(_)))
    }

    /// The discount of what these rooms take, without regard to the money that the promotion has left.
    pub(super) fn discount_for(&self, rooms: &Rooms) -> Option<Discount> {
        let terms = &self.booking.terms;
        if terms.is_complimentary() {
            return Some(Sale::DISCOUNT);
        }
        let promo = self.promo().filter(|promo| !promo.removed)?;
        let sold_ms = time_of_sale(
            self.shared,
            self.hotel,
            terms.principal,
            terms.check_in,
            terms.created_ms,
        );
        let mut blockers = Vec::new();
        promo.find_blockers(
            self.hotel,
            rooms.stay(),
            self.hotel.zone.night_at(sold_ms),
            &mut blockers,
        );
        blockers.is_empty().then_some(promo.draft.discount)
    }

    /// A guest who shortens a stay below the promotion's minimum loses the discount of the open nights,
    /// as far as the room then costs no more than before. `None` on overflow.
    pub(super) fn withdraw_discount(&self, layout: &mut Layout) -> Option<()> {
        let least = self.least_nights();
        if !self.is_guests_wish()
            || layout.after.nights.len() >= least.min(layout.before.nights.len())
        {
            return Some(());
        }
        let mut full = layout.clone();
        let kept = full.nights(Source::is_carried).into_iter().map(|(_, night)| night);
        let mut discounted: Vec<_> = kept.filter(|night| night.discount > Amount::ZERO).collect();
        discounted.iter_mut().for_each(|night| night.discount = Amount::ZERO);
        reprice(&mut discounted)?;
        let most = layout.before.room_total().max(layout.after.room_total());
        if full.after.room_total() <= most {
            *layout = full;
            return Some(());
        }
        let both = full.after.nights.iter().zip(layout.after.nights.iter());
        let rises: Vec<_> =
            both.map(|(full, own)| beyond(full.parts.total, own.parts.total)).collect();
        let allowed = split(beyond(most, layout.after.room_total()), &rises)?;
        let mut nights =
            layout.after.nights.iter_mut().zip(allowed).filter(|it| it.1 > Amount::ZERO);
        nights.try_for_each(|(night, rise)| night.set_total(night.parts.total.checked_add(rise)?))
    }

    /// A stay that reaches the minimum again gets the percentage back on its open nights. New nights get
    /// what is missing of a fixed amount anyway. `None` on overflow.
    pub(super) fn restore_discount(
        &self,
        layout: &mut Layout,
        discount: Option<Discount>,
    ) -> Option<()> {
        let least = self.least_nights();
        let reaches_minimum =
            layout.before.nights.len() < least && least <= layout.after.nights.len();
        let Some(percent @ Discount::PercentBp(_)) = discount.filter(|_| reaches_minimum) else {
            return Some(());
        };
        let mut restored = Vec::new();
        for (_, night) in layout.nights(Source::is_carried) {
            let off = percent.of(night.listed())?;
            // A night that kept its discount may be one unit short by rounding.
            if !night.is_agreed && beyond(off, night.discount) > Amount(1) {
                night.discount = off;
                restored.push(night);
            }
        }
        reprice(&mut restored)
    }

    fn least_nights(&self) -> usize {
        self.booking.terms.promo().map_or(0, |taken| taken.min_nights.into())
    }

    /// Whether the promotion has enough money for these discounts.
    pub(super) fn promo_affords(&self, layouts: &[Layout]) -> bool {
        let Some((taken, promo)) = self.booking.terms.promo().zip(self.promo()) else {
            return true;
        };
        let more = beyond(discounts(layouts), taken.off);
        more == Amount::ZERO || promo.has_money_for(more)
    }

    /// What the changed booking has of the promotion; `None` if nothing, or if that was forgotten.
    pub(super) fn promo_taken(&self, layouts: &[Layout]) -> Option<Box<Taken>> {
        let taken = self.booking.terms.promo().filter(|_| self.promo().is_some())?;
        let off = discounts(layouts);
        (off > Amount::ZERO).then(|| Box::new(Taken { off, ..taken.clone() }))
    }
}

fn discounts(layouts: &[Layout]) -> Amount {
    let rooms = layouts.iter().map(|it| &it.after).filter(|rooms| !rooms.is_given_up);
    sum(rooms.map(|it| {
        sum(it.nights.iter().map(|night| night.discount)).saturating_mul(it.count().into())
    }))
}
