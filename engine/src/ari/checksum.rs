//! The checksum of what partners have written on the nights of some lines: the precondition of
//! [`crate::command::Along::AllotIfUnchanged`].
//!
//! **Invariant**: holds and bookings do not change it. The log contains it, so its formula is part
//! of the rules.

use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::{Line, Target};
use crate::civil::Night;
use crate::state::Reader;

impl Reader {
    /// Covers a line's rate words if it names a plan; otherwise its rooms and closures.
    #[must_use]
    pub fn ari_checksum(&self, lines: &[Line]) -> u64 {
        let mut checksum = 0;
        for line in lines {
            let nights = self.written_values(line).into_iter();
            for (_, value) in nights.filter(|(night, _)| line.days.contains(*night)) {
                checksum = xxh3_64_with_seed(&value.to_le_bytes(), checksum);
            }
        }
        checksum
    }

    fn written_values(&self, line: &Line) -> Vec<(Night, u64)> {
        let Line { from, to, .. } = *line;
        match (line.target, line.rate_plan) {
            (Target::Hotel(hotel), _) => {
                // The cells of every room type repeat the hotel's closures.
                let any = self.hotel(hotel).and_then(|hotel| hotel.room_types.first().copied());
                let cells = any.map(|any| self.cells(any, from, to)).unwrap_or_default();
                cells.into_iter().map(|(night, cell)| (night, cell.hotel_closed().into())).collect()
            }
            (Target::RoomType(_), Some(plan)) => {
                let words = self.rates(plan, from, to).into_iter();
                words.map(|(night, word)| (night, word.0)).collect()
            }
            (Target::RoomType(room_type), None) => {
                let out_of_order = self.out_of_order(room_type);
                let cells = self.cells(room_type, from, to).into_iter();
                let values = cells.map(|(night, cell)| {
                    let rooms = u64::from(out_of_order.given(night, cell).rooms);
                    (night, (rooms << 1) | u64::from(cell.room_type_closed()))
                });
                values.collect()
            }
        }
    }
}
