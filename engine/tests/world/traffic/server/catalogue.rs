//! Random transactions on the catalogue: partners' edits, and admins' moderation.

use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::command::{AddPartner, Along, SetHotelStatus, Withhold};
use holdfast_engine::ids::{HotelIx, PartnerId, RoomTypeIx};
use holdfast_engine::{Feature, Reader, Verb};

use super::{Dice, ServerTraffic, Traffic, registry, transaction};
use crate::world::{PARTNER, RIVAL};

/// Steps until what an admin took off sale returns, so that the world keeps selling.
const OFF_SALE_STEPS: usize = 40;

impl ServerTraffic {
    pub(super) fn catalogue_edit(&mut self, dice: &mut Dice, reader: &Reader) -> Verb {
        let partner = AddPartner { id: PartnerId(dice.of(&[30, 40])), name: "New".to_owned() };
        let along = match self.base.catalogue(dice, reader) {
            Verb::AddHotel(add) => Along::AddHotel(Box::new(add)),
            Verb::ChangeHotel(change) => Along::ChangeHotel(Box::new(change)),
            Verb::AddRoomType(add) => Along::AddRoomType(Box::new(add)),
            Verb::ChangeRoomType(change) => Along::ChangeRoomType(Box::new(change)),
            Verb::AddRatePlan(add) => Along::AddRatePlan(Box::new(add)),
            Verb::ChangeRatePlan(change) => Along::ChangeRatePlan(Box::new(change)),
            _ if dice.one_in(2) => return Verb::AddPartner(partner),
            _ => Along::AddPartner(partner),
        };
        registry::with_record(dice, reader, along)
    }

    pub(super) fn moderation(&mut self, dice: &mut Dice, reader: &Reader) -> Option<Vec<Verb>> {
        let partner = dice.of(&[PARTNER, RIVAL]);
        let mut hotels = reader.hotels_of(partner).to_vec();
        if dice.one_in(5) {
            hotels.pop();
        }
        let later = self.steps + OFF_SALE_STEPS;
        let along = match dice.below(12) {
            0 => {
                let status = |ix| reader.hotel(ix).map(|hotel| hotel.status);
                hotels.retain(|&ix| status(ix) == Some(HotelStatus::Live));
                self.scheduled.insert(later, Along::Resume { partner, hotels: hotels.clone() });
                Along::Suspend { partner, hotels }
            }
            1..3 => Along::Resume { partner, hotels },
            3..6 => {
                let room_type = RoomTypeIx(dice.u16(7).into());
                self.scheduled.insert(later, Along::Withhold(Withhold { room_type, reason: None }));
                Along::Withhold(Withhold { room_type, reason: Some("wrong photos".to_owned()) })
            }
            6..9 => self.hotel_transfer(dice, reader),
            _ => return review(dice, reader),
        };
        Some(vec![registry::with_record(dice, reader, along)])
    }

    /// The released rules count a hold against the old partner's promotion until it is swept, and
    /// the model until it expires. So under them no hotel moves while a hold may use a promotion.
    fn hotel_transfer(&self, dice: &mut Dice, reader: &Reader) -> Along {
        let is_entry_empty = reader.applied_index() != self.previous_index;
        let mut holds = self.base.holds.iter().filter_map(|&id| reader.hold(id));
        let has_promo = holds.any(|hold| hold.is_live() && hold.terms.promo().is_some());
        let may_move = reader.has(Feature::PromoFollowsHolds) || (is_entry_empty && !has_promo);
        // The fourth hotel never sells anything.
        let hotel = HotelIx(if may_move { dice.u16(3).into() } else { 3 });
        let current = reader.hotel(hotel).map_or(1, |found| found.version);
        let version = current - u32::from(dice.one_in(6));
        let to = dice.of(&[PARTNER, PARTNER, RIVAL, RIVAL, PartnerId(999)]);
        Along::Transfer { hotel, version, to }
    }
}

/// The newest hotel is submitted, and then sent back or approved.
fn review(dice: &mut Dice, reader: &Reader) -> Option<Vec<Verb>> {
    let hotel = reader.hotel(HotelIx(reader.hotels_count().checked_sub(1)?))?;
    let principal = Traffic::asker(dice);
    let set_status = |status, version| {
        let set = SetHotelStatus { hotel: hotel.ix, principal, status };
        transaction(Along::SetHotelStatus { set, version })
    };
    let verdict = dice.of(&[HotelStatus::Draft, HotelStatus::Draft, HotelStatus::Live]);
    let submitted = hotel.version + u32::from(hotel.status == HotelStatus::Draft);
    Some(vec![set_status(HotelStatus::Pending, hotel.version), set_status(verdict, submitted)])
}
