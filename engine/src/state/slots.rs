//! Reads the words of a calendar in place, without a copy and without a plan's defaults.

use std::ops::Range;

use super::Shared;
use crate::ari::Line;
use crate::civil::Night;
use crate::ids::{RatePlanIx, RoomTypeIx};
use crate::inventory::{Cell, Rows, Word};
use crate::limits::SPARE_NIGHTS;
use crate::rates::RateWord;

impl Shared {
    /// A cell for each night. A retired one is empty once an event has its values.
    pub fn slots_of_rooms(
        &self,
        room_type: RoomTypeIx,
        nights: Range<Night>,
    ) -> impl Iterator<Item = (Night, Cell)> {
        self.slots(&self.cells, room_type.0, nights).map(|(night, word)| (night, Cell(word)))
    }

    /// The same for a rate plan.
    pub fn slots_of_rates(
        &self,
        rate_plan: RatePlanIx,
        nights: Range<Night>,
    ) -> impl Iterator<Item = (Night, RateWord)> {
        self.slots(&self.rates, rate_plan.0, nights).map(|(night, word)| (night, RateWord(word)))
    }

    /// The first answer of `check` for a night of a line. A run of equal rates is checked once.
    pub fn find_in_rates<T>(
        &self,
        line: &Line,
        mut check: impl FnMut(Night, RateWord) -> Option<T>,
    ) -> Option<T> {
        let (first, end) = self.window()?;
        let mut next = line.from.max(first).0;
        let count = end.min(line.to.plus(1)).0.checked_sub(next)?;
        let mut checked = None;
        self.rates.row(line.rate_plan?.0)?.words(Night(next), count).find_map(|word| {
            let night = Night(next);
            next = next.wrapping_add(1);
            if checked == Some(word) || !line.days.contains(night) {
                return None;
            }
            checked = (!RateWord(word).overlaid()).then_some(word);
            check(night, RateWord(word))
        })
    }

    fn slots(
        &self,
        rows: &Rows<impl Word>,
        row: u32,
        nights: Range<Night>,
    ) -> impl Iterator<Item = (Night, u64)> {
        let (_, end) = self.window().unwrap_or_default();
        let ring = self.settings().map_or(0, |it| it.horizon_nights.saturating_add(SPARE_NIGHTS));
        let first = nights.start.max(end.minus(ring));
        let mut words = rows.row(row).map(|row| row.words(first, end.0.saturating_sub(first.0)));
        nights.start.until(nights.end).map(move |night| {
            let word = words.as_mut().filter(|_| night >= first).and_then(Iterator::next);
            (night, word.unwrap_or(0))
        })
    }
}
