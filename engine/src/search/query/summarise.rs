//! Makes the summary of a hotel's night from its calendars.
//!
//! **Invariant**: a search of the calendars finds a stay wherever the summaries are sure of one,
//! and never at a lower price.

use std::sync::atomic::Ordering;

use super::{Candidate, SearchRequest};
use crate::catalogue::Offering;
use crate::civil::Night;
use crate::few::Few;
use crate::ids::{HotelIx, RoomTypeIx};
use crate::inventory::Cell;
use crate::limits::MAX_STAY_MAX;
use crate::money::Amount;
use crate::rates::RateWord;
use crate::search::summary::{Offered, Summary};
use crate::state::Reader;
use crate::stay::{self, RoomRequest, Run, Stay};

impl Reader {
    /// The summaries of a hotel's nights for so many adults, from the current cells and rate words.
    pub(super) fn summarise(
        &self,
        asked: &SearchRequest<'_>,
        candidate: Candidate<'_>,
        adults: u8,
    ) -> Few<Summary, 8> {
        let Candidate { entry, offerings, .. } = candidate;
        let nights = usize::from(asked.query.stay.nights());
        let mut summaries: Few<Summary, 8> = std::iter::repeat_n(Summary::EMPTY, nights).collect();
        let mut rooms: (Option<RoomTypeIx>, Few<bool, 8>) = (None, Few::default());
        self.prefetch_for(asked, candidate);
        for (at, offering) in offerings.iter().enumerate() {
            if !offering.takes(adults, 0) {
                continue;
            }
            // Offerings are sorted by room type, so its cells are read once.
            if rooms.0 != Some(offering.room_type) {
                rooms = (Some(offering.room_type), self.nights_with_rooms(asked, offering));
            }
            let Some(row) = self.shared.rates.row_for(offering.rate_plan.0, asked.span) else {
                continue;
            };
            let words = row.words_over(asked.span);
            let mut words = words.map(|word| RateWord(word).over(offering.limits)).peekable();
            let nights = asked.query.stay.check_in.until(asked.query.stay.check_out);
            for ((summary, night), has_rooms) in summaries.iter_mut().zip(nights).zip(&rooms.1) {
                let (Some(word), Some(next)) = (words.next(), words.peek()) else { break };
                if *has_rooms
                    && let Some(price) =
                        self.list_price((entry.hotel, offering), adults, night, word)
                {
                    let is_free = !next.closed_to_departure() && is_free(offering, word);
                    let tax_inclusive = offering.tax_inclusive;
                    summary.add(Offered { at, price, tax_inclusive, is_free });
                }
            }
        }
        summaries
    }

    /// For each night of the stay, whether a room of the offering's type is available.
    fn nights_with_rooms(&self, asked: &SearchRequest<'_>, offering: &Offering) -> Few<bool, 8> {
        let Some(row) = self.shared.cells.row_for(offering.room_type.0, asked.span) else {
            return Few::default();
        };
        // Acquire: pairs with the writer's Release, so that a night is seen whole.
        let cells = row.over(asked.span).flatten().map(|slot| Cell(slot.load(Ordering::Acquire)));
        cells.map(|cell| cell.available() > 0).collect()
    }

    /// The listed price of a night, if it can be part of a stay.
    fn list_price(
        &self,
        (hotel, offering): (HotelIx, &Offering),
        adults: u8,
        night: Night,
        word: RateWord,
    ) -> Option<Amount> {
        let listed = word.price().filter(|_| !word.closed())?;
        if offering.flat && !word.overlaid() {
            return Some(listed);
        }
        let stay = Stay { check_in: night, check_out: night.plus(1) };
        let asked = RoomRequest { stay, adults, children: &[], discount: None, quoted: None };
        stay::list_sum(&self.shared, &*self.hotel(hotel)?, offering.rate_plan, asked)
    }
}

/// Whether a night can be part of every stay, also as its first.
fn is_free(offering: &Offering, word: RateWord) -> bool {
    // Partners often send limits that exclude nothing, such as a minimum of one night.
    let night = Run::arriving(word);
    night.takes(1) && night.takes(MAX_STAY_MAX) && !word.overlaid() && !offering.watches_clock
}
