//! Sold rooms per room type and night, counted independently of the server.
//!
//! Used to find how many rooms the demand needs, and to add up the replies. Invariant: a count
//! never goes below zero; removing a stay that was never added is a bug in this program.

use std::ops::Range;

/// `nights × room types` counters, all zero at first.
#[derive(Clone, Debug)]
pub struct Occupancy {
    nights: usize,
    rooms: Vec<u32>,
}

impl Occupancy {
    pub fn new(room_types: usize, nights: usize) -> Self {
        Self { nights, rooms: vec![0; room_types * nights] }
    }

    /// One more room of `room_type` on each of `nights`.
    pub fn add(&mut self, room_type: usize, nights: Range<usize>) {
        for rooms in self.span(room_type, nights) {
            *rooms += 1;
        }
    }

    /// One room less.
    pub fn take(&mut self, room_type: usize, nights: Range<usize>) {
        for rooms in self.span(room_type, nights) {
            assert!(*rooms > 0, "removed a stay that was never added");
            *rooms -= 1;
        }
    }

    pub fn on(&self, room_type: usize, night: usize) -> u32 {
        self.rooms[room_type * self.nights + night]
    }

    /// The highest count among `nights`.
    pub fn fullest(&self, room_type: usize, nights: Range<usize>) -> u32 {
        nights.map(|night| self.on(room_type, night)).max().unwrap_or(0)
    }

    fn span(&mut self, room_type: usize, nights: Range<usize>) -> &mut [u32] {
        assert!(nights.end <= self.nights, "a stay ends after the last night counted");
        let start = room_type * self.nights;
        &mut self.rooms[start + nights.start..start + nights.end]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stay_counts_on_its_nights_only() {
        let mut count = Occupancy::new(2, 5);
        count.add(1, 1..3);
        count.add(1, 2..4);
        assert_eq!((0..5).map(|night| count.on(1, night)).collect::<Vec<_>>(), [0, 1, 2, 1, 0]);
        assert_eq!(count.fullest(0, 0..5), 0);
        assert_eq!(count.fullest(1, 0..5), 2);
        count.take(1, 1..3);
        assert_eq!((0..5).map(|night| count.on(1, night)).collect::<Vec<_>>(), [0, 0, 1, 1, 0]);
    }

    #[test]
    #[should_panic(expected = "never added")]
    fn a_stay_that_was_not_added_cannot_be_removed() {
        Occupancy::new(1, 2).take(0, 0..1);
    }

    #[test]
    #[should_panic(expected = "after the last night")]
    fn a_stay_cannot_leak_into_the_next_room_type() {
        Occupancy::new(2, 2).add(0, 1..3);
    }
}
