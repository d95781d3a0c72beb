//! What a change retains, room by room.
//!
//! **Invariant**: the guest's wish lowers no fee that is due, unless staff waive it, and the hotel's wish
//! retains nothing new.

use super::layout::Layout;
use super::{Change, sum};
use crate::booking::account::beyond;
use crate::booking::cause::Fee;
use crate::booking::rooms::Rooms;
use crate::money::{Amount, split};

impl Change<'_> {
    /// Sets the fee floors. The fee is that of the room which the request names, or else of all.
    pub(super) fn charge(&self, layouts: &mut [Layout]) -> Fee {
        let named = self.wanted.room.as_ref().map(|room| room.number);
        let (mut own, others): (Vec<_>, Vec<_>) = layouts
            .iter_mut()
            .partition(|it| named.is_none_or(|number| it.after.numbers.contains(&number)));
        // What staff waive is first taken off the rooms that change.
        own.sort_by_key(|it| it.after == it.before);
        let mut of_policy = Amount::ZERO;
        for Layout { before, after, agreed_total, .. } in own.iter_mut().map(|it| &mut **it) {
            let due = if after == before { before.fee_floor } else { before.cancelling(self.now) };
            of_policy = of_policy.saturating_add(beyond(due, after.total()));
            if self.is_guests_wish() {
                after.fee_floor = due;
            }
            if !self.is_guests_wish() || agreed_total.is_some() {
                after.fee_floor =
                    after.fee_floor.min(after.total().saturating_add(before.retained()));
            }
        }
        let most = sum(own.iter().map(|it| it.after.retained()));
        let charged = self.cause.fee.map_or(most, |fee| fee.min(most));
        let mut waived = beyond(most, charged);
        for Layout { after, .. } in own {
            let off = waived.min(after.retained());
            after.fee_floor = beyond(after.fee_floor, off);
            waived = beyond(waived, off);
        }
        Fee {
            of_policy,
            most,
            charged,
            of_other_rooms: sum(others.iter().map(|it| it.after.retained())),
        }
    }

    /// Divides the fee floor of a booking that an earlier release has changed, so that its price and its
    /// fee stay the same: first up to each room's own fee, then up to its total, then by the totals.
    pub(super) fn divide_fee_floor(&self, all: &mut [Rooms]) {
        let fees: Vec<_> = all.iter().map(|rooms| rooms.cancelling(self.now)).collect();
        let totals: Vec<_> = all.iter().map(Rooms::total).collect();
        let rests: Vec<_> =
            totals.iter().zip(&fees).map(|(total, fee)| beyond(*total, *fee)).collect();
        let [of_fees, of_rests] = [&fees, &rests].map(|amounts| sum(amounts.iter().copied()));
        let mut left = self.booking.fee_floor;
        for (weights, most) in [(fees, of_fees), (rests, of_rests), (totals, Amount::MAX)] {
            for (rooms, share) in
                all.iter_mut().zip(split(left.min(most), &weights).unwrap_or_default())
            {
                rooms.fee_floor = rooms.fee_floor.saturating_add(share);
            }
            left = beyond(left, most);
        }
    }
}
