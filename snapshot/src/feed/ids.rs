//! The public ids of hotels, room types and rate plans, which the engine's events name by index.
//!
//! It keeps a copy of them, so that each is looked up in the live state once. **Invariant**: an
//! index keeps its id for ever, so it does not matter when that is copied. A hotel's partner can
//! change and the live state may be ahead, so it follows the events.

use holdfast_engine::Reader;
use holdfast_engine::ids::{
    HotelId, HotelIx, PartnerId, RatePlanId, RatePlanIx, RoomTypeId, RoomTypeIx,
};

/// Public ids by index.
#[derive(Debug)]
pub struct PublicIds {
    reader: Reader,
    hotels: Vec<(HotelId, PartnerId)>,
    room_types: Vec<(RoomTypeId, HotelIx)>,
    rate_plans: Vec<RatePlanId>,
}

/// The item at an index; copies those up to it that are missing.
fn known<T: Copy>(items: &mut Vec<T>, at: usize, get: impl Fn(u32) -> Option<T>) -> Option<T> {
    while items.len() <= at {
        items.push(get(u32::try_from(items.len()).ok()?)?);
    }
    items.get(at).copied()
}

impl PublicIds {
    /// From this state on, it must see every entry that adds or changes a hotel.
    #[must_use]
    pub fn new(reader: Reader) -> Self {
        let hotels = (0..reader.hotels_count()).map_while(|at| reader.hotel(HotelIx(at)));
        let hotels = hotels.map(|hotel| (hotel.id, hotel.partner)).collect();
        Self { reader, hotels, room_types: Vec::new(), rate_plans: Vec::new() }
    }

    pub(super) fn set_partner(&mut self, ix: HotelIx, partner: PartnerId) {
        if self.hotel(ix).is_some()
            && let Some(hotel) = self.hotels.get_mut(ix.at())
        {
            hotel.1 = partner;
        }
    }

    pub(super) fn hotel(&mut self, ix: HotelIx) -> Option<(HotelId, PartnerId)> {
        known(&mut self.hotels, ix.at(), |at| {
            self.reader.hotel(HotelIx(at)).map(|hotel| (hotel.id, hotel.partner))
        })
    }

    /// With its hotel.
    pub(super) fn room_type(&mut self, ix: RoomTypeIx) -> Option<(RoomTypeId, HotelIx)> {
        known(&mut self.room_types, ix.at(), |at| {
            self.reader.room_type(RoomTypeIx(at)).map(|kind| (kind.id, kind.hotel))
        })
    }

    pub(super) fn rate_plan(&mut self, ix: RatePlanIx) -> Option<RatePlanId> {
        known(&mut self.rate_plans, ix.at(), |at| {
            self.reader.rate_plan(RatePlanIx(at)).map(|plan| plan.id)
        })
    }
}
