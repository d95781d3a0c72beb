//! What each guest has in live holds, for the quotas.
//!
//! **Invariant**: a guest has a record exactly while it has a live hold.

use super::{Shared, Writer};
use crate::codec::{Decode, Encode};
use crate::few::Few;
use crate::hold::Terms;
use crate::ids::{HoldId, UserId};
use crate::storage::Table;

/// What one guest has in live holds.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub(crate) struct Usage {
    pub(crate) holds: Few<HoldId, 2>,
    pub(crate) rooms: u64,
    pub(crate) room_nights: u64,
}

/// The usage of every guest.
pub(super) type Usages = Table<UserId, Packed>;

/// A [`Usage`] as the table keeps it. Most guests have one hold.
#[derive(Debug, Clone)]
pub(super) enum Packed {
    One { hold: HoldId, rooms: u16, room_nights: u32 },
    Other(Box<Usage>),
}

const _: () = assert!(size_of::<Option<Packed>>() <= 24);

impl From<Usage> for Packed {
    #[inline]
    fn from(usage: Usage) -> Self {
        match (usage.holds.as_slice(), usage.rooms.try_into(), usage.room_nights.try_into()) {
            (&[hold], Ok(rooms), Ok(room_nights)) => Self::One { hold, rooms, room_nights },
            _ => Self::Other(Box::new(usage)),
        }
    }
}

impl Packed {
    #[inline]
    pub fn unpack(&self) -> Usage {
        match *self {
            Self::One { hold, rooms, room_nights } => {
                let mut holds = Few::default();
                holds.push(hold);
                Usage { holds, rooms: rooms.into(), room_nights: room_nights.into() }
            }
            Self::Other(ref usage) => Usage::clone(usage),
        }
    }

    /// The number of holds, of rooms and of room-nights.
    pub fn counts(&self) -> (usize, u64, u64) {
        match *self {
            Self::One { rooms, room_nights, .. } => (1, rooms.into(), room_nights.into()),
            Self::Other(ref usage) => (usage.holds.len(), usage.rooms, usage.room_nights),
        }
    }

    /// Changes it. Returns whether a hold is left; if not, the caller removes the record.
    #[inline]
    fn change(&mut self, change: impl FnOnce(&mut Usage)) -> bool {
        let mut usage = match self {
            Self::One { .. } => self.unpack(),
            Self::Other(usage) => std::mem::take(&mut **usage),
        };
        change(&mut usage);
        let is_left = !usage.holds.is_empty();
        if is_left {
            *self = usage.into();
        }
        is_left
    }
}

impl Shared {
    /// The live holds that count against a guest's quota.
    #[must_use]
    pub fn holds_of(&self, guest: UserId) -> Vec<HoldId> {
        self.usage.look(&guest, Packed::unpack).unwrap_or_default().holds.to_vec()
    }
}

impl Writer {
    /// `None` for a guest without live holds.
    pub(crate) fn usage_of(&self, guest: u128) -> Option<Usage> {
        self.usage.look(&UserId(guest), Packed::unpack)
    }

    pub(super) fn add_usage(&self, guest: UserId, terms: &Terms) {
        let (rooms, nights) = (u64::from(terms.rooms()), u64::from(terms.nights()));
        let add = |usage: &mut Usage| {
            usage.holds.push(terms.id);
            usage.rooms += rooms;
            usage.room_nights += rooms * nights;
        };
        if self.usage.change(&guest, |usage| usage.change(add)).is_none() {
            let mut usage = Usage::default();
            add(&mut usage);
            self.usage.add(guest, usage.into());
        }
    }

    pub(super) fn subtract_usage(&self, guest: UserId, terms: &Terms) {
        let (rooms, nights) = (u64::from(terms.rooms()), u64::from(terms.nights()));
        let subtract = |usage: &mut Usage| {
            usage.holds.retain(|id| *id != terms.id);
            usage.rooms = self.less_usage(usage.rooms, rooms);
            usage.room_nights = self.less_usage(usage.room_nights, rooms * nights);
        };
        if self.usage.change(&guest, |usage| usage.change(subtract)) == Some(false) {
            self.usage.remove(&guest);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_usage_is_kept_exactly_at_the_bounds_of_the_short_form_and_past_them() {
        let (most_rooms, most_nights) = (u64::from(u16::MAX), u64::from(u32::MAX));
        for counts @ (holds, rooms, room_nights) in [
            (1, most_rooms, most_nights),
            (1, most_rooms + 1, 1),
            (1, 1, most_nights + 1),
            (2, 2, 3),
        ] {
            let usage =
                Usage { holds: (7..).take(holds).map(HoldId).collect(), rooms, room_nights };
            let packed = Packed::from(usage.clone());
            assert_eq!((packed.unpack(), packed.counts()), (usage, counts));
        }
    }
}
