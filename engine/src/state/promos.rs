//! The writer's promotions: the codes of each partner, and how much of each promotion is reserved
//! and committed. Callers have validated.
//!
//! **Invariant**: a hold reserves its use when it is made, and returns or commits it when it ends.
//! A booking returns its use when it is cancelled, and replaces it when it is changed. Nothing else
//! changes a counter.

use std::collections::{BTreeMap, BTreeSet};

use super::{Shared, Writer};
use crate::booking::Booking;
use crate::command::{Due, Principal, Stop};
use crate::hold::Terms;
use crate::ids::{HoldId, HotelIx, PartnerId, PromoId};
use crate::limits::PROMOS_PER_PARTNER_MAX;
use crate::money::Amount;
use crate::promo::{Promo, PromoCode, Taken, Tally};
use crate::refusal::{Code, Refusal};
use crate::rules::Feature;
use crate::stay::Stay;

/// The promotions of one partner. Derived from their records.
#[derive(Debug, Clone, Default)]
pub struct Codes {
    pub(crate) named: BTreeMap<PromoCode, PromoId>,
    /// Removed promotions, oldest first.
    pub(crate) removed: BTreeSet<PromoId>,
}

/// The live holds that use a promotion, with their hotels. Derived from the holds.
#[derive(Debug, Default)]
pub(super) struct PromoHolds(BTreeSet<(PromoId, HotelIx, HoldId)>);

impl PromoHolds {
    #[inline]
    pub(super) fn add(&mut self, terms: &Terms) {
        self.0.extend(terms.promo().map(|taken| (taken.promo, terms.hotel, terms.id)));
    }

    #[inline]
    pub(super) fn remove(&mut self, terms: &Terms) {
        if let Some(taken) = terms.promo() {
            self.0.remove(&(taken.promo, terms.hotel, terms.id));
        }
    }

    /// The hotels that have such holds, each once.
    pub(super) fn hotels(&self, promo: PromoId) -> impl Iterator<Item = HotelIx> {
        let from = move |hotel| {
            let &(found, hotel, _) = self.0.range((promo, HotelIx(hotel), HoldId(0))..).next()?;
            (found == promo).then_some(hotel)
        };
        std::iter::successors(from(0), move |hotel| from(hotel.0 + 1))
    }
}

impl Shared {
    /// The promotion that has this code of the partner.
    #[must_use]
    pub fn promo_named(&self, partner: PartnerId, code: &PromoCode) -> Option<Promo> {
        let id = self.promo_codes.get(&partner)?.named.get(code).copied()?;
        self.promos.get(&id)
    }
}

impl Writer {
    /// The promotion, if the principal acts for the partner.
    pub(crate) fn promo_for(
        &self,
        partner: PartnerId,
        code: &PromoCode,
        principal: Principal,
    ) -> Option<Promo> {
        principal.acts_for(partner).then(|| self.shared.promo_named(partner, code))?
    }

    /// Whether one more can be kept: there is space, or a removed one that is over can be dropped.
    pub(crate) fn has_room_for_promo(&self, partner: PartnerId) -> bool {
        let Some(codes) = self.shared.promo_codes.get(&partner) else { return true };
        codes.named.len() + codes.removed.len() < PROMOS_PER_PARTNER_MAX
            || self.first_promo_over(&codes).is_some()
    }

    fn first_promo_over(&self, codes: &Codes) -> Option<PromoId> {
        let (first, _) = self.shared.window()?;
        let stands =
            |id: PromoId| self.shared.promos.look(&id, |promo| !promo.is_over(first)) == Some(true);
        codes.removed.iter().copied().find(|&id| !stands(id))
    }

    pub(crate) fn add_promo(&mut self, promo: Promo) {
        let mut codes = self.shared.promo_codes.entry(promo.partner).or_default();
        if codes.named.len() + codes.removed.len() >= PROMOS_PER_PARTNER_MAX
            && let Some(over) = self.first_promo_over(&codes)
        {
            codes.removed.remove(&over);
            self.shared.promos.remove(&over);
        }
        drop(codes);
        self.list_promo(&promo);
        self.shared.promos.add(promo.id, promo);
    }

    /// Adds a promotion to its partner's codes, or to the removed ones.
    pub(super) fn list_promo(&self, promo: &Promo) {
        let mut codes = self.shared.promo_codes.entry(promo.partner).or_default();
        if promo.removed {
            codes.removed.insert(promo.id);
        } else {
            codes.named.insert(promo.code.clone(), promo.id);
        }
    }

    /// Removes a promotion: its code is free again; the record stays for the stays that use it.
    pub(crate) fn remove_promo(&mut self, removed: Promo) {
        if let Some(mut codes) = self.shared.promo_codes.get_mut(&removed.partner) {
            codes.named.remove(&removed.code);
        }
        self.list_promo(&removed);
        self.shared.promos.insert(removed.id, removed);
    }

    /// Refuses one more use with the discount `off` if no uses or money are left. Due holds do not
    /// count, in any hotel.
    pub(crate) fn check_promo(
        &self,
        promo: &Promo,
        stay: Stay,
        off: Amount,
    ) -> Result<(), Stop<Refusal>> {
        let blockers = promo.find_exhaustion(stay, off);
        if blockers.is_empty() {
            return Ok(());
        }
        if promo.reserved.uses > 0 {
            self.check_settled(self.holds_using(promo))?;
        }
        Err(Refusal { blockers, ..Code::PromoExhausted.into() }.into())
    }

    /// Stops the change of a booking while a due hold reserves limited money of its promotion.
    pub(crate) fn check_promo_settled(&self, booking: &Booking) -> Result<(), Due> {
        let Some(taken) = booking.terms.promo() else { return Ok(()) };
        let counts = |promo: &Promo| promo.draft.money_max.is_some() && promo.reserved.uses > 0;
        let due = |promo: &Promo| counts(promo).then(|| self.holds_using(promo));
        self.shared
            .promos
            .look(&taken.promo, due)
            .flatten()
            .map_or(Ok(()), |due| self.check_settled(due))
    }

    /// What must be settled before a promotion's counters are right.
    fn holds_using(&self, promo: &Promo) -> Due {
        if self.shared.has(Feature::PromoFollowsHolds) {
            Due::Promo(promo.id)
        } else {
            Due::Partner(promo.partner)
        }
    }

    /// Whether the promotion of a live hold counts it as reserved. It always should.
    pub(crate) fn promo_reserved(&self, terms: &Terms) -> bool {
        self.promo_carries(terms, |promo| promo.reserved)
    }

    /// Whether the promotion of a booking counts it as committed. It always should; true also for a
    /// promotion that was forgotten.
    pub(crate) fn promo_committed(&self, terms: &Terms) -> bool {
        self.promo_carries(terms, |promo| promo.committed)
    }

    fn promo_carries(&self, terms: &Terms, counter: impl Fn(&Promo) -> Tally) -> bool {
        let Some(taken) = terms.promo() else { return true };
        let carries = |promo: &Promo| counter(promo).minus(taken.tally()).is_some();
        self.shared.promos.look(&taken.promo, carries).unwrap_or(true)
    }

    fn count_promo(&self, taken: Option<&Taken>, count: impl FnOnce(&mut Promo, Tally)) {
        if let Some(taken) = taken {
            self.shared.promos.change(&taken.promo, |promo| count(promo, taken.tally()));
        }
    }

    /// Reserves the use of a hold.
    pub(super) fn reserve_promo(&self, terms: &Terms) {
        self.count_promo(terms.promo(), |promo, one| {
            promo.reserved = promo.reserved.plus(one).unwrap_or(promo.reserved);
            promo.last_check_out = promo.last_check_out.max(terms.check_out);
        });
    }

    /// Returns the use of a hold that ended without a booking.
    pub(super) fn return_reserved_promo(&self, terms: &Terms) {
        self.count_promo(terms.promo(), |promo, one| {
            promo.reserved = promo.reserved.minus(one).unwrap_or_default();
        });
    }

    /// Commits the use of a hold that became a booking.
    pub(super) fn commit_promo(&self, terms: &Terms) {
        self.count_promo(terms.promo(), |promo, one| {
            promo.reserved = promo.reserved.minus(one).unwrap_or_default();
            promo.committed = promo.committed.plus(one).unwrap_or(promo.committed);
        });
    }

    /// Returns the use of a cancelled booking.
    pub(super) fn return_committed_promo(&self, terms: &Terms) {
        self.count_promo(terms.promo(), |promo, one| {
            promo.committed = promo.committed.minus(one).unwrap_or_default();
        });
    }

    /// Replaces the use of a booking whose terms have changed.
    pub(super) fn move_promo(&self, before: &Terms, after: &Terms) {
        self.return_committed_promo(before);
        self.count_promo(after.promo(), |promo, one| {
            promo.committed = promo.committed.plus(one).unwrap_or(promo.committed);
            promo.last_check_out = promo.last_check_out.max(after.check_out);
        });
    }
}
