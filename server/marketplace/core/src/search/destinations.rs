//! Suggestions of places and hotels while typing, in one order.

use holdfast_api_types::destination::{Named, Rank, Suggested};
use holdfast_api_types::gazetteer::{Gazetteer, Score};
use holdfast_engine::ids::HotelId;

use crate::app::App;

/// What the user has typed, and how much to suggest.
#[derive(Debug, Clone, Copy)]
pub struct SuggestRequest<'a> {
    /// The beginning of a name, in Thai or English.
    pub text: &'a str,
    /// The last suggestion of the previous page.
    pub after: Option<Rank<'a>>,
    /// The page size.
    pub most: usize,
}

impl SuggestRequest<'_> {
    fn is_due(&self, rank: &Rank<'_>) -> bool {
        self.after.is_none_or(|after| *rank > after)
    }

    /// Whether a hotel with this score comes after the previous page.
    pub(crate) fn is_hotel_due(&self, score: Score, hotel: HotelId) -> bool {
        self.is_due(&(score.to_bytes(), Named::Hotel(hotel)))
    }
}

impl App {
    /// Places and live hotels whose Thai or English name starts with the text, best match first. If
    /// there are more than one page, at least one more than its size.
    pub fn suggest(&self, asked: SuggestRequest<'_>) -> Vec<(Rank<'static>, Suggested)> {
        let places = Gazetteer::get().suggest(asked.text).into_iter().map(|(score, place)| {
            ((score.to_bytes(), Named::Place(&place.id)), Suggested::Place(place))
        });
        let mut found: Vec<(Rank<'static>, Suggested)> =
            places.filter(|(rank, _)| asked.is_due(rank)).collect();
        let hotels = self
            .hotel_names()
            .suggest(self.reader(), SuggestRequest { most: asked.most + 1, ..asked });
        found.extend(hotels.into_iter().filter_map(|(score, id, ix)| {
            let hotel = self.reader().hotel(ix)?;
            Some(((score.to_bytes(), Named::Hotel(id)), Suggested::Hotel(hotel)))
        }));
        found.sort_unstable_by_key(|(rank, _)| *rank);
        found
    }
}
