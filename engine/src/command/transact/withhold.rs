//! Withhold: keeps a room type out of searches, offers and sales, or lets it back in. Its partner
//! can still edit it, and its bookings stay.

use crate::catalogue::{Hotel, RoomType};
use crate::codec::{self, Decode, Encode};
use crate::ids::RoomTypeIx;
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::registry::{Key, Value, WITHHELD};
use crate::state::{Shared, Writer};

#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Withhold {
    pub room_type: RoomTypeIx,
    /// `None` lets it back in.
    pub reason: Option<String>,
}

impl Withhold {
    pub(super) fn run(&self, writer: &mut Writer) -> Outcome {
        let room_type = writer.shared.room_types.get_full(self.room_type.0);
        let hotel = room_type.as_ref().and_then(|it| writer.shared.hotels.get_full(it.hotel.0));
        let Some((room_type, hotel)) = room_type.zip(hotel) else { return Code::NotFound.into() };
        let value =
            self.reason.as_ref().map(|it| Value { bytes: codec::encode(it), expires_ms: None });
        writer.write_registry(&[(Key { table: WITHHELD, id: room_type.id.0 }, value)]);
        // A change of the hotel outdates only the quotes of what it offers.
        room_type.rate_plans.iter().for_each(|plan| writer.shared.bump_quote_version(*plan));
        writer.republish_offerings(&hotel);
        Outcome::Done
    }
}

impl Shared {
    /// Whether an admin keeps what has this id from guests.
    #[must_use]
    pub fn is_withheld(&self, id: u128) -> bool {
        self.registry().withheld.contains(&id)
    }

    /// Whether guests may see and book the room type.
    #[must_use]
    pub fn is_offered(&self, room_type: &RoomType) -> bool {
        !room_type.removed && !self.is_withheld(room_type.id.0)
    }

    /// The number of a hotel's rate plans that would be offered if nothing were withheld.
    pub(crate) fn count_rate_plans(&self, hotel: &Hotel) -> usize {
        let room_types = hotel.room_types.iter().filter_map(|ix| self.room_types.get_full(ix.0));
        let withheld = room_types.filter(|it| !it.removed && self.is_withheld(it.id.0));
        let plans = withheld.flat_map(|it| it.rate_plans.clone());
        let plans = plans.filter_map(|ix| self.rate_plans.get_full(ix.0));
        hotel.offerings.len() + plans.filter(|plan| !plan.removed).count()
    }
}
