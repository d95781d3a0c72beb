//! The reader: the state as doors see it, from any thread, while the writer continues.

use std::ops::Bound;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::Shared;
use super::arrivals::Dates;
use super::keys::{Answer, Key, Stored};
use crate::block::Block;
use crate::booking::{Booking, WrappedKey};
use crate::catalogue::{Hotel, Partner, RatePlan, RoomType};
use crate::civil::Night;
use crate::ids::{
    BlockId, BookingId, HotelId, HotelIx, PartnerId, PromoId, RatePlanId, RatePlanIx, RoomTypeId,
    RoomTypeIx, WaitId,
};
use crate::inventory::Cell;
use crate::promo::{Promo, PromoCode};
use crate::rates::{DatedRules, RateWord};
use crate::waitlist::Entry;

/// A handle on the readable state. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Reader {
    pub(crate) shared: Arc<Shared>,
}

#[allow(unsafe_code, reason = "the compiler would prove this again for every future: ADR 0053")]
const _: () = {
    const fn is_shareable<T: Send + Sync>() {}
    is_shareable::<Arc<Shared>>();
    // SAFETY: its only field is `Send`, as checked above.
    unsafe impl Send for Reader {}
    // SAFETY: its only field is `Sync`, as checked above.
    unsafe impl Sync for Reader {}
};

impl std::ops::Deref for Reader {
    type Target = Shared;

    fn deref(&self) -> &Shared {
        &self.shared
    }
}

impl Reader {
    #[must_use]
    pub fn partner(&self, id: PartnerId) -> Option<Arc<Partner>> {
        self.shared.partners.get(&id)
    }

    /// The ids of all partners, in no order.
    pub fn partners(&self) -> impl Iterator<Item = PartnerId> {
        self.shared.partners.iter().map(|(id, _)| id)
    }

    /// The hotels of a partner, in the order they were added.
    #[must_use]
    pub fn hotels_of(&self, partner: PartnerId) -> Arc<Vec<HotelIx>> {
        self.shared.partner_hotels.get(&partner).map(|list| Arc::clone(&list)).unwrap_or_default()
    }

    /// Number of hotels; positions `0..count` exist.
    #[must_use]
    pub fn hotels_count(&self) -> u32 {
        self.shared.hotels.len()
    }

    #[must_use]
    pub fn hotel(&self, ix: HotelIx) -> Option<Arc<Hotel>> {
        self.shared.hotels.get_full(ix.0)
    }

    #[must_use]
    pub fn room_type(&self, ix: RoomTypeIx) -> Option<Arc<RoomType>> {
        self.shared.room_types.get_full(ix.0)
    }

    #[must_use]
    pub fn rate_plan(&self, ix: RatePlanIx) -> Option<Arc<RatePlan>> {
        self.shared.rate_plans.get_full(ix.0)
    }

    #[must_use]
    pub fn block(&self, id: BlockId) -> Option<Block> {
        self.shared.blocks.get(&id)
    }

    /// The blocks of a hotel, in the order they were added.
    #[must_use]
    pub fn blocks_of(&self, hotel: HotelIx) -> Vec<BlockId> {
        self.shared.blocks_of.get(&hotel).unwrap_or_default()
    }

    #[must_use]
    pub fn waitlist_entry(&self, id: WaitId) -> Option<Arc<Entry>> {
        self.shared.waitlist.get(&id)
    }

    /// A promotion, even if it was removed.
    #[must_use]
    pub fn promo(&self, id: PromoId) -> Option<Promo> {
        self.shared.promos.get(&id)
    }

    /// At most `limit` of a partner's promotions, by code, after `after`. Without removed ones.
    #[must_use]
    pub fn promos_of(
        &self,
        partner: PartnerId,
        after: Option<&PromoCode>,
        limit: usize,
    ) -> Vec<Promo> {
        let from = after.map_or(Bound::Unbounded, Bound::Excluded);
        let page = self.shared.promo_codes.get(&partner).map(|codes| {
            let codes = codes.named.range::<PromoCode, _>((from, Bound::Unbounded));
            codes.take(limit).map(|code| *code.1).collect::<Vec<_>>()
        });
        page.unwrap_or_default().iter().filter_map(|id| self.shared.promos.get(id)).collect()
    }

    #[must_use]
    pub fn booking(&self, id: BookingId) -> Option<Arc<Booking>> {
        self.shared.bookings.get(&id)
    }

    /// An archived booking that the archive has not confirmed yet. Looking in [`Self::booking`],
    /// then here, then in the archive finds every booking ever made.
    #[must_use]
    pub fn leaving(&self, id: BookingId) -> Option<Arc<Booking>> {
        self.shared.leaving.get(&id).map(|booking| Arc::clone(&booking))
    }

    /// Number of archived bookings that [`Self::leaving`] still has.
    #[must_use]
    pub fn leaving_count(&self) -> usize {
        self.shared.leaving.len()
    }

    /// Confirms that the archive can return the booking from now on. To be called for every booking
    /// that was archived; the others stay in memory.
    pub fn has_left(&self, id: BookingId) {
        self.shared.leaving.remove(&id);
    }

    /// A hotel's bookings by (check-in, id), those after `after`, whatever their status. An entry
    /// can be older than the current version of its booking.
    pub fn bookings_of_hotel(
        &self,
        hotel: HotelIx,
        dates: Dates,
        after: Option<(Night, BookingId)>,
    ) -> impl Iterator<Item = (Night, BookingId)> {
        self.shared.arrivals.list(hotel, dates, after)
    }

    /// The stored answer of an idempotency key.
    #[must_use]
    pub fn stored(&self, key: u128) -> Option<Stored> {
        self.shared.keys.look(&Key(key), Answer::unpack)
    }

    /// A wrapped key of a guest, unless it was destroyed.
    #[must_use]
    pub fn guest_key(&self, guest: u128, key: u128) -> Option<WrappedKey> {
        let known = |keys: &[WrappedKey]| keys.iter().find(|known| known.key == key).cloned();
        self.shared.guest_keys.look(guest, known)?.filter(|key| !key.is_destroyed())
    }

    /// The newest wrapped key of a guest, for encryption.
    #[must_use]
    pub fn guest_key_newest(&self, guest: u128) -> Option<WrappedKey> {
        let newest = |keys: &[WrappedKey]| keys.iter().rfind(|it| !it.is_destroyed()).cloned();
        self.shared.guest_keys.look(guest, newest)?
    }

    /// The last `seq` applied for a partner's source.
    #[must_use]
    pub fn source_seq(&self, partner: PartnerId, source: &str) -> Option<u64> {
        self.shared.sources.get(&(partner, source.to_owned()))
    }

    /// The cells of nights `from..=to` within the window.
    #[must_use]
    pub fn cells(&self, room_type: RoomTypeIx, from: Night, to: Night) -> Vec<(Night, Cell)> {
        let (Some(row), Some((first, end))) = (self.shared.cells.row(room_type.0), self.window())
        else {
            return Vec::new();
        };
        let (from, end) = (from.max(first), to.plus(1).min(end));
        let count = end.0.saturating_sub(from.0);
        row.nights(from, count)
            .zip(from.until(end))
            // Acquire: pairs with the writer's Release.
            .map(|(slot, night)| (night, Cell(slot.load(Ordering::Acquire))))
            .collect()
    }

    /// The rules of a plan on a night that do not fit into its rate word.
    #[must_use]
    pub fn dated_rules(&self, rate_plan: RatePlanIx, night: Night) -> DatedRules {
        self.shared.overlays.at(rate_plan.0, night)
    }

    /// The rate words of nights `from..=to` within the window.
    #[must_use]
    pub fn rates(&self, rate_plan: RatePlanIx, from: Night, to: Night) -> Vec<(Night, RateWord)> {
        let (Some(row), Some((first, end))) = (self.shared.rates.row(rate_plan.0), self.window())
        else {
            return Vec::new();
        };
        let (from, end) = (from.max(first), to.plus(1).min(end));
        let count = end.0.saturating_sub(from.0);
        row.nights(from, count)
            .zip(from.until(end))
            .map(|(slot, night)| (night, RateWord(row.load(slot))))
            .collect()
    }
}

/// The catalogue by id.
impl Shared {
    #[must_use]
    pub fn hotel_by_id(&self, id: HotelId) -> Option<Arc<Hotel>> {
        self.hotel_ids.find(&id, |at| self.hotels.get_full(at).filter(|hotel| hotel.id == id))
    }

    #[must_use]
    pub fn room_type_by_id(&self, id: RoomTypeId) -> Option<Arc<RoomType>> {
        self.room_type_ids.find(&id, |at| self.room_types.get_full(at).filter(|it| it.id == id))
    }

    /// The position of a hotel's room type. It writes no reference count, which threads would share.
    #[must_use]
    pub fn room_type_in(&self, hotel: HotelIx, id: RoomTypeId) -> Option<RoomTypeIx> {
        self.room_type_ids.find(&id, |at| {
            let guard = self.room_types.get(at)?;
            guard.as_ref().filter(|it| it.id == id && it.hotel == hotel).map(|it| it.ix)
        })
    }

    #[must_use]
    pub fn rate_plan_by_id(&self, id: RatePlanId) -> Option<Arc<RatePlan>> {
        self.rate_plan_ids.find(&id, |at| self.rate_plans.get_full(at).filter(|it| it.id == id))
    }
}
