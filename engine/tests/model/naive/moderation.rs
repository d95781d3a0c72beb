//! Moderation in the model: admins review, suspend and transfer hotels, and withhold room types.

use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::command::{SetHotelStatus, Withhold};
use holdfast_engine::ids::{HotelIx, PartnerId};
use holdfast_engine::registry::{Key, WITHHELD};
use holdfast_engine::{Code, Reader};

use super::Model;
use crate::world::answer::Answer;

impl Model {
    pub(super) fn review_hotel(&mut self, verb: &SetHotelStatus, version: u32) -> Answer {
        if self.hotels.get(verb.hotel.at()).is_some_and(|hotel| hotel.version != version) {
            return Code::VersionMismatch.into();
        }
        self.set_hotel_status(verb)
    }

    pub(super) fn suspend_partner(&mut self, partner: PartnerId, hotels: &[HotelIx]) -> Answer {
        if self.hotels_with(partner, HotelStatus::Live) != hotels {
            return Code::VersionMismatch.into();
        }
        self.set_statuses(hotels, HotelStatus::Suspended)
    }

    pub(super) fn resume_partner(&mut self, partner: PartnerId, hotels: &[HotelIx]) -> Answer {
        let mut suspended = self.hotels_with(partner, HotelStatus::Suspended);
        suspended.retain(|ix| hotels.contains(ix));
        self.set_statuses(&suspended, HotelStatus::Live)
    }

    fn hotels_with(&self, partner: PartnerId, status: HotelStatus) -> Vec<HotelIx> {
        let all = (0..).zip(&self.hotels);
        let found = all.filter(|(_, hotel)| hotel.partner == partner && hotel.status == status);
        found.map(|(ix, _)| HotelIx(ix)).collect()
    }

    fn set_statuses(&mut self, hotels: &[HotelIx], status: HotelStatus) -> Answer {
        for ix in hotels {
            self.hotels[ix.at()].status = status;
            self.hotels[ix.at()].version += 1;
        }
        Answer::Done
    }

    pub(super) fn transfer_hotel(&mut self, ix: HotelIx, version: u32, to: PartnerId) -> Answer {
        let Some(hotel) = self.hotels.get_mut(ix.at()) else { return Code::NotFound.into() };
        if hotel.version != version {
            return Code::VersionMismatch.into();
        }
        if !self.partners.contains(&to) {
            return Code::NotFound.into();
        }
        if hotel.partner != to {
            hotel.partner = to;
            hotel.version += 1;
        }
        Answer::Hotel { ix, version: hotel.version, status: hotel.status }
    }

    pub(super) fn withhold(&mut self, verb: &Withhold) -> Answer {
        let Some(key) = self.withheld_key(verb.room_type.0) else { return Code::NotFound.into() };
        match &verb.reason {
            Some(reason) => self.store_record(key, reason),
            None => self.write_record(key, None),
        }
        self.touch(self.room_types[verb.room_type.at()].hotel);
        Answer::Done
    }

    pub(super) fn is_withheld(&self, room_type: u32) -> bool {
        self.withheld_key(room_type).is_some_and(|key| self.registry.contains_key(&key))
    }

    fn withheld_key(&self, room_type: u32) -> Option<Key> {
        self.room_types.get(room_type as usize).map(|kind| Key { table: WITHHELD, id: kind.id.0 })
    }

    pub(super) fn compare_hotels(&self, reader: &Reader) -> Result<(), String> {
        for (ix, hotel) in (0..).zip(&self.hotels) {
            let found = reader.hotel(HotelIx(ix));
            let seen = found.map(|found| (found.partner, found.version, found.status));
            if seen != Some((hotel.partner, hotel.version, hotel.status)) {
                return Err(format!("hotel {ix} is {seen:?}, expected {hotel:?}"));
            }
        }
        Ok(())
    }
}
