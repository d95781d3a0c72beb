//! The latest changes of the hotels that have listeners. A listener only keeps its position in them.
//!
//! **Invariant:** their number is bounded, and a listener that has missed one learns so.

use std::collections::{HashMap, VecDeque};

use holdfast_engine::ids::HotelId;
use holdfast_replication::feed::Position;
use tokio::sync::watch;

use super::touch::Touch;
use crate::limits::{LISTENER_BEHIND_MAX, LISTENERS_CHANGES_MAX};

/// Those of one hotel, oldest first.
#[derive(Default)]
pub(super) struct Recent {
    touches: VecDeque<Touch>,
    /// The newest one that is no longer here.
    forgotten: Position,
}

impl Recent {
    pub fn has_all_after(&self, position: Position) -> bool {
        self.forgotten <= position
    }

    pub fn first_after(&self, position: Position) -> Option<&Touch> {
        self.touches.get(self.touches.partition_point(|touch| touch.position <= position))
    }

    fn forget_oldest(&mut self) {
        if let Some(oldest) = self.touches.pop_front() {
            self.forgotten = oldest.position;
        }
        if self.touches.len() < self.touches.capacity() / 4 {
            self.touches.shrink_to(self.touches.len() * 2);
        }
    }
}

/// Those of all hotels.
#[derive(Default)]
pub(super) struct Hotels {
    pub by_id: HashMap<HotelId, watch::Sender<Recent>>,
    /// Oldest first.
    order: VecDeque<(HotelId, Position)>,
}

impl Hotels {
    /// Keeps a change, and wakes the hotel's listeners.
    pub fn push(&mut self, hotel: HotelId, touch: Touch) {
        if self.order.len() == LISTENERS_CHANGES_MAX {
            self.forget_oldest();
        }
        let Some(recent) = self.by_id.get(&hotel) else { return };
        self.order.push_back((hotel, touch.position));
        recent.send_modify(|recent| {
            if recent.touches.len() == LISTENER_BEHIND_MAX {
                recent.forget_oldest();
            }
            recent.touches.push_back(touch);
        });
    }

    fn forget_oldest(&mut self) {
        let Some((hotel, position)) = self.order.pop_front() else { return };
        let Some(recent) = self.by_id.get(&hotel) else { return };
        recent.send_if_modified(|recent| {
            if recent.touches.front().is_some_and(|oldest| oldest.position == position) {
                recent.forget_oldest();
            }
            // Wakes nobody.
            false
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether a hotel's only change is kept after `changes` in all, the later ones of `busy`.
    fn first_is_kept(busy: u128, changes: usize) -> bool {
        let mut hotels = Hotels::default();
        hotels.by_id.extend([1, 2].map(|id| (HotelId(id), watch::Sender::default())));
        for index in 1..=changes as u64 {
            let touch =
                Touch { position: Position::after_entry(index), spans: [].into(), rates: false };
            hotels.push(HotelId(if index == 1 { 1 } else { busy }), touch);
        }
        let recent = hotels.by_id[&HotelId(1)].borrow();
        assert!(recent.has_all_after(Position::after_entry(1)));
        recent.has_all_after(Position::START)
    }

    #[test]
    fn changes_are_kept_up_to_the_bounds_of_a_hotel_and_of_the_node() {
        for (busy, bound) in [(1, LISTENER_BEHIND_MAX), (2, LISTENERS_CHANGES_MAX)] {
            assert!(first_is_kept(busy, bound) && !first_is_kept(busy, bound + 1));
        }
    }
}
