//! Parties in the model: whether a room takes one, its price, and what each of its guests adds.

use std::ops::Range;

use holdfast_engine::Night;
use holdfast_engine::catalogue::HotelDraft;
use holdfast_engine::ids::{RatePlanIx, RoomTypeIx};
use holdfast_engine::refusal::{Blocker, Layer, Reason};
use holdfast_engine::stay::Occupant;

use super::rooms::Supplements;
use super::{Model, RoomType, money};

/// Adults, and the sorted ages of children.
type Party = (u8, Vec<u8>);

/// The guests beyond the first: the adults, then the children.
pub fn occupants(hotel: &HotelDraft, party: &Party) -> Vec<Occupant> {
    let adults = money::guests(hotel, party.0, &party.1).0 as u8;
    let children = party.1.iter().copied().filter(|&age| money::guests(hotel, 0, &[age]).0 == 0);
    (2..=adults).map(Occupant::Adult).chain(children.map(Occupant::Child)).collect()
}

impl Model {
    fn room_type_and_hotel(&self, plan: u32) -> (&RoomType, &HotelDraft) {
        let room_type = &self.room_types[self.plans[plan as usize].room_type as usize];
        (room_type, &self.hotels[room_type.hotel as usize].draft)
    }

    /// What the party's adults pay for a night with this listed price.
    pub(super) fn adults_price(
        &self,
        plan: u32,
        night: u16,
        listed: i64,
        party: &Party,
    ) -> Result<i64, Reason> {
        let (room_type, hotel) = self.room_type_and_hotel(plan);
        let adults = money::guests(hotel, party.0, &party.1).0;
        let dated = self.rate(plan, night).occupancy;
        let draft = &self.plans[plan as usize].draft;
        money::for_adults(draft, (adults, room_type.draft.max_adults), listed, &dated)
    }

    /// That the room is too small, or else the nights that have a price, but none for this party.
    pub(super) fn party_blockers(
        &self,
        plan: u32,
        party: &Party,
        nights: Range<u16>,
    ) -> Vec<Blocker> {
        let (room_type, hotel) = self.room_type_and_hotel(plan);
        let (adults, children) = money::guests(hotel, party.0, &party.1);
        let is_small = adults > room_type.draft.max_adults.into()
            || children > room_type.draft.max_children.into()
            || adults + children > room_type.draft.max_occupancy.into();
        if is_small {
            let layer = Layer::RoomType(RoomTypeIx(self.plans[plan as usize].room_type));
            let night = Night(nights.start);
            return vec![Blocker { reason: Reason::TooManyGuests, layer, night }];
        }
        let of_night = |night: u16| {
            let listed = self.rate(plan, night).price?;
            let reason = self.adults_price(plan, night, listed, party).err()?;
            Some(Blocker { reason, layer: Layer::RatePlan(RatePlanIx(plan)), night: Night(night) })
        };
        nights.filter_map(of_night).collect()
    }

    /// What each guest who joins adds to a night. None is negative, and together they are the
    /// difference between the two parties. `None` if the whole party has no price.
    pub(super) fn supplements(
        &self,
        plan: u32,
        night: u16,
        listed: i64,
        present: &[Occupant],
        joining: &[Occupant],
    ) -> Option<Vec<i64>> {
        let (_, hotel) = self.room_type_and_hotel(plan);
        let price_with = |joined: usize| -> Option<i64> {
            let mut party: Party = (1, Vec::new());
            for guest in present.iter().chain(&joining[..joined]) {
                match *guest {
                    Occupant::Adult(_) => party.0 += 1,
                    Occupant::Child(age) => party.1.push(age),
                }
            }
            let extra = money::extra(hotel, &self.plans[plan as usize].draft, &party.1);
            Some(self.adults_price(plan, night, listed, &party).ok()? + extra)
        };
        let least = price_with(0).unwrap_or(0);
        let mut with = price_with(joining.len())?;
        let mut amounts = Vec::new();
        for joined in (0..joining.len()).rev() {
            let without = price_with(joined).unwrap_or(with).max(least).min(with);
            amounts.insert(0, with - without);
            with = without;
        }
        Some(amounts)
    }

    /// The supplements in today's price of a night.
    pub(super) fn sold_supplements(
        &self,
        plan: u32,
        night: u16,
        guests: &[Occupant],
    ) -> Supplements {
        let listed = self.rate(plan, night).price;
        let amounts = listed.and_then(|listed| self.supplements(plan, night, listed, &[], guests));
        let all = guests.iter().copied().zip(amounts.unwrap_or_default());
        all.filter(|&(_, amount)| amount > 0).collect()
    }
}
