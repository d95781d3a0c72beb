//! Places and hotels by their names: suggestions while typing, in one order.

use holdfast_api_types::destination::{
    DestinationView, DestinationsParams, Last, Named, Rank, Suggested,
};
use holdfast_api_types::error::Error;
use holdfast_api_types::gazetteer::{Gazetteer, Match};
use holdfast_api_types::language::Language;
use holdfast_api_types::limits::DESTINATION_QUERY_CHARS_MAX;
use holdfast_api_types::page::{self, Page};
use holdfast_engine::ids::HotelIx;

use crate::app::App;

impl App {
    /// Places and live hotels whose Thai or English name starts with the text, best match first.
    pub fn suggest_destinations(
        &self,
        params: &DestinationsParams,
        language: Language,
    ) -> Result<Page<DestinationView>, Error> {
        let most = params.check()?;
        let last = params.last()?;
        let found = self.ranked_destinations(&params.q, last.as_ref().map(Last::rank), most);
        let views = found
            .iter()
            .map(|(rank, one)| (params.key_of(*rank), DestinationView::of(one, language)));
        Ok(page::cut(most, views))
    }

    /// The best matches of a name as somebody has typed it, and whether the first is clearly meant.
    /// A province after a comma is ignored.
    pub fn match_destination(
        &self,
        name: &str,
        most: usize,
        language: Language,
    ) -> (Vec<DestinationView>, bool) {
        let letters = name.chars().take_while(|it| *it != ',').take(DESTINATION_QUERY_CHARS_MAX);
        let found = self.ranked_destinations(&letters.collect::<String>(), None, most);
        // A score begins with how well the name matches, and with the precedence of its kind.
        let mut scores = found.iter().map(|(([matched, kind, ..], _), _)| (*matched, *kind));
        let is_clear = match (scores.next(), scores.next()) {
            (Some(first), Some(second)) => first.0 == Match::Exact as u8 && first < second,
            (first, _) => first.is_some(),
        };
        let views = found.iter().map(|(_, one)| DestinationView::of(one, language));
        (views.take(most).collect(), is_clear)
    }

    /// The place, or the hotel on sale, with this id.
    pub fn destination(&self, id: &str) -> Option<Suggested> {
        let hotel = || self.visible_hotel(None, id.parse().ok()?).ok();
        let place = Gazetteer::get().destination(id).map(Suggested::Place);
        place.or_else(|| hotel().map(|(hotel, _)| Suggested::Hotel(hotel)))
    }

    /// The matches after a rank. If there are more than `most`, it returns at least one more.
    fn ranked_destinations(
        &self,
        text: &str,
        after: Option<Rank<'_>>,
        most: usize,
    ) -> Vec<(Rank<'static>, Suggested)> {
        let is_due = |rank: Rank<'_>| after.is_none_or(|after| rank > after);
        let places = Gazetteer::get().suggest(text).into_iter().map(|(score, place)| {
            ((score.to_bytes(), Named::Place(&place.id)), Suggested::Place(place))
        });
        let mut found: Vec<(Rank<'static>, Suggested)> =
            places.filter(|(rank, _)| is_due(*rank)).collect();
        let reader = self.reader();
        let last = match after {
            Some((_, Named::Hotel(id))) => reader.hotel_by_id(id),
            _ => None,
        };
        let from = (
            after.map(|after| after.0).unwrap_or_default(),
            HotelIx(last.map_or(0, |last| last.ix.0 + 1)),
        );
        for (score, ix) in self.hotel_names().suggest(reader, text, from, most + 1) {
            let hotel = reader.hotel(ix).filter(|hotel| super::is_listed(hotel));
            found.extend(
                hotel.map(|hotel| ((score, Named::Hotel(hotel.id)), Suggested::Hotel(hotel))),
            );
        }
        // Stable: places and hotels are in order already, and never have the same score.
        found.sort_by_key(|((score, _), _)| *score);
        found
    }
}
