//! Reads the inventory: stored ARI and its counters for a hotel's managers, and the calendar for
//! guests.

use std::sync::Arc;

use holdfast_api_types::ari::format::{Context, Digest, Selection};
use holdfast_api_types::ari::{DigestParts, Selected};
use holdfast_api_types::calendar::edit::Nights;
use holdfast_api_types::calendar::{CalendarParams, CalendarView};
use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::inventory::{CellView, Range, key, parse_night};
use holdfast_api_types::language::Language;
use holdfast_api_types::page::{self, Page};
use holdfast_api_types::position::position_text;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::problem::Problem;
use holdfast_engine::calendar::Span;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{HotelId, PartnerId};

use crate::app::{App, OnBehalfOf};

impl App {
    /// From today at the hotel to the horizon.
    pub fn sellable_nights(&self, hotel: &Hotel) -> Nights {
        let (first, end) = self.reader().window().unwrap_or_default();
        Nights::all(first.max(hotel.zone.night_at(self.now_ms())), end.minus(1))
    }

    /// What the reader knows about the table in a partner's stream, which may be for one `hotel`.
    /// Columns that people chose on the pages do not count, so that a program's files keep their
    /// meaning.
    pub fn context_of_stream(&self, partner: PartnerId, hotel: Option<Arc<Hotel>>) -> Context {
        let reader = self.reader();
        let only = || match reader.hotels_of(partner)[..] {
            [ix] => reader.hotel(ix),
            _ => None,
        };
        let hotels = self.hotels_in_files(partner, hotel.as_ref().map(|it| it.id));
        let is_unsold = hotel.or_else(only).is_some_and(|hotel| {
            let Nights { from, to, .. } = self.sellable_nights(&hotel);
            let mut cells = hotel.room_types.iter().flat_map(|ix| reader.cells(*ix, from, to));
            cells.all(|(_, cell)| cell.promised() == 0)
        });
        Context { hotels, is_unsold, is_strict: self.policy().is_strict, ..Context::default() }
    }

    /// What a guest can book on each day.
    pub fn calendar(
        &self,
        principal: Option<&Principal>,
        id: HotelId,
        params: &CalendarParams,
        language: Language,
    ) -> Result<CalendarView, Error> {
        let (from, to, adults) = params.check()?;
        let (hotel, _) = self.visible_hotel(principal, id)?;
        self.calendar_of(&hotel, Span { hotel: hotel.ix, from, to, adults }, language)
    }

    /// The same for a hotel that the caller may see, and days that are checked.
    pub fn calendar_of(
        &self,
        hotel: &Hotel,
        span: Span,
        language: Language,
    ) -> Result<CalendarView, Error> {
        let adults = span.adults;
        let days = self.reader().calendar_of(&self.as_offered(None, hotel), span, self.now_ms());
        let days = days.map_err(|refused| Error::judged(refused, self.reader()))?;
        Ok(CalendarView::of(hotel, adults, &days, language))
    }
}

impl OnBehalfOf<'_> {
    /// The counters of the nights of the caller's hotel, by room type and then by night.
    pub fn inventory(self, id: HotelId, range: &Range) -> Result<Page<CellView>, Error> {
        let hotel = self.own_hotel(id)?;
        let (from, to) = range.nights()?;
        let most = range.page_size()?;
        let after = range.after()?;
        let reader = self.app.reader();
        let positions = hotel.room_types.iter();
        let positions = positions.filter(move |ix| after.is_none_or(|after| ix.0 >= after.0));
        let room_types = positions.filter_map(move |ix| reader.room_type(*ix));
        let cells = room_types.filter(|room_type| !room_type.removed).flat_map(move |room_type| {
            let ix = room_type.ix;
            // Read the version before the cells: concurrent changes then make it too old, never too
            // new.
            let version = position_text(reader.promised_at(ix));
            let id = room_type.id.to_string();
            let seen = after.filter(|after| after.0 == ix.0);
            let from = seen.map_or(from, |(_, night)| from.max(night.plus(1)));
            let cells = reader.cells(ix, from, to);
            let withdrawn = reader.out_of_order(ix);
            cells.into_iter().map(move |(night, cell)| {
                let given = withdrawn.given(night, cell);
                (key((ix.0, night)), CellView::of(&id, night, cell, given, &version))
            })
        });
        Ok(page::cut(most, cells))
    }

    /// The caller's hotel, by an id as it was written in a query.
    pub fn hotel_of_lines(self, id: &str) -> Result<Arc<Hotel>, Error> {
        self.own_hotel(id.parse().map_err(|_| Error::NotFound(Thing::Hotel))?)
    }

    /// The selected calendars, on the nights that can still be written at all of their hotels.
    pub fn select_calendars(self, selected: Selected<'_>) -> Result<Selection, Error> {
        let reader = self.app.reader().clone();
        let mut hotels = self.select_hotels(selected.hotel)?;
        let own = |id: &str| {
            let found = id.parse().ok().and_then(|id| reader.room_type_by_id(id));
            let is_selected = |ix| hotels.iter().any(|hotel| hotel.ix == ix);
            found
                .filter(|it| !it.removed && is_selected(it.hotel))
                .ok_or(Error::NotFound(Thing::RoomType))
        };
        let room_type = selected.room_type.map(own).transpose()?;
        hotels.retain(|hotel| room_type.as_ref().is_none_or(|it| it.hotel == hotel.ix));
        let from = selected.from.map(|text| parse_night("?from", text)).transpose()?;
        let to = selected.to.map(|text| parse_night("?to", text)).transpose()?;
        if from.zip(to).is_some_and(|(from, to)| to < from) {
            return Err(Problem::field("?to", "date.order", "must not be before `from`").into());
        }
        let (first, end) = reader.window().unwrap_or_default();
        let todays = hotels.iter().map(|hotel| hotel.zone.night_at(self.app.now_ms()));
        let from = todays.chain(from).fold(first, Ord::max);
        let to = to.unwrap_or(end).min(end.minus(1));
        Ok(Selection { reader, hotels, room_type: room_type.map(|it| it.ix), from, to, past: None })
    }

    /// The digest of all that is stored for one hotel. Run it away from the threads that serve
    /// requests.
    pub fn digest_of_hotel(self, id: HotelId) -> Result<String, Error> {
        let id = id.to_string();
        let selected = Selected { hotel: Some(&id), room_type: None, from: None, to: None };
        digest_of(&self.select_calendars(selected)?)
    }

    /// The hotels with these ids, separated by commas; without any, all of the caller's.
    fn select_hotels(self, ids: Option<&str>) -> Result<Vec<Arc<Hotel>>, Error> {
        let Some(ids) = ids else {
            let required = || Problem::field("?hotel", "field.required", "required for admins");
            let reader = self.app.reader();
            let all = reader.hotels_of(self.principal.org.ok_or_else(required)?);
            let all = all.iter().filter_map(|ix| reader.hotel(*ix));
            return Ok(all.filter(|hotel| self.principal.manages(hotel)).collect());
        };
        let hotels = ids.split(',').map(|id| self.hotel_of_lines(id));
        let mut hotels = hotels.collect::<Result<Vec<_>, _>>()?;
        hotels.sort_by_key(|hotel| hotel.ix);
        hotels.dedup_by_key(|hotel| hotel.ix);
        Ok(hotels)
    }
}

/// The public digest over all fields.
pub(super) fn digest_of(selection: &Selection) -> Result<String, Error> {
    let mut digest = Digest::new((selection.from, selection.to), DigestParts::default(), None)?;
    selection.calendars().for_each(|calendar| digest.add(&calendar));
    Ok(digest.view().digest)
}
