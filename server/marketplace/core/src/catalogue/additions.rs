//! The queue of photos and room types that approved hotels have added, and what admins keep from
//! guests.
//!
//! **Invariant:** an addition enters the queue in the transaction that makes it, and is withheld
//! from then on if the deployment holds additions back.

use holdfast_api_types::moderation::{AdditionId, Review};
use holdfast_engine::Feature;
use holdfast_engine::catalogue::{Hotel, HotelStatus};
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::RoomTypeId;
use holdfast_engine::registry::WITHHELD;

use crate::app::App;
use crate::registry::{Row, Table, Transaction, ids_of};

/// It waits for an admin; stored by its id, which begins with the time.
#[derive(Encode, Decode)]
pub struct Addition(pub AdditionId);

/// It is kept from guests for this reason; without one, until it is approved.
#[derive(Encode, Decode)]
pub struct Withheld(pub String);

impl Row for Addition {
    type Id = u128;
    const TABLE: Table = Table::Additions;
}

impl Row for Withheld {
    type Id = u128;
    const TABLE: Table = Table::Withheld;
}

const _: () = assert!(Table::Withheld as u8 == WITHHELD);

impl App {
    /// `None` if guests see it, and no admin has to.
    pub fn review_of(&self, id: u128) -> Option<Review> {
        let waiting = self.has_row::<Addition>(id);
        let withheld = self.row::<Withheld>(id).ok().flatten();
        (waiting || withheld.is_some()).then(|| Review {
            waiting,
            withheld: withheld.is_some(),
            reason: withheld.map(|it| it.0).filter(|reason| !reason.is_empty()),
        })
    }

    /// Reads the whole queue, in which a room type stays when its partner removes it.
    pub fn count_additions_waiting(&self) -> usize {
        let is_removed =
            |id| self.reader().room_type_by_id(RoomTypeId(id)).is_some_and(|it| it.removed);
        ids_of::<Addition>(self.reader(), None).filter(|id| !is_removed(*id)).count()
    }

    /// What a hotel has before its approval is reviewed with the hotel.
    fn reviews_additions_of(&self, hotel: &Hotel) -> bool {
        matches!(hotel.status, HotelStatus::Live | HotelStatus::Suspended)
            && self.reader().has(Feature::Moderation)
    }

    /// Puts something new into the queue. A new room type has no offers yet to take out.
    pub fn queue_addition(&self, transaction: &mut Transaction<'_>, hotel: &Hotel, id: AdditionId) {
        if self.reviews_additions_of(hotel) {
            transaction.put(id.bits(), &Addition(id));
            if self.holds_back_additions() {
                transaction.put(id.bits(), &Withheld(String::new()));
            }
        }
    }

    /// Asks the admins again about what was taken down, because its partner has changed it.
    pub fn queue_correction(&self, transaction: &mut Transaction<'_>, id: AdditionId) {
        if self.has_row::<Withheld>(id.bits()) {
            transaction.put(id.bits(), &Addition(id));
        }
    }
}
