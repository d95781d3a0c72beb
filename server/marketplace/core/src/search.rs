//! Search: the hotels of an area with rooms for a stay, each with its cheapest offer.

pub mod availability;
mod destinations;
mod explain;
mod fx;
pub mod hotel_names;
pub mod offers;
pub mod view;

use std::cell::OnceCell;
use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_api_types::principal::{Credential, Principal};
use holdfast_api_types::search::SearchParams;
use holdfast_api_types::search::request::{SearchPlace, SearchRequest};
use holdfast_engine::catalogue::{Hotel, HotelStatus, RatePlan, RoomType};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::HotelId;
use holdfast_engine::money::fx::Rates;
use holdfast_engine::search::{Area, Comparison, Filters, Found, Query, Sort};
use holdfast_engine::stay::{self, Stay};
use holdfast_engine::zone::{self, Zone};
use holdfast_engine::{Code, Reader};

use crate::app::App;
use crate::limits::{AROUND_HOTEL_M, SEARCH_HOTELS_ANONYMOUS, SEARCH_HOTELS_LARGE};

/// One page of a search.
#[derive(Debug)]
pub struct SearchResult {
    pub items: Vec<FoundOffer>,
    /// Matching hotels on all pages.
    pub total: usize,
    /// Whether the budget has ended before the area.
    pub is_partial: bool,
    /// Where the next page begins, if there is one; see [`SearchRequest::after`].
    pub next_after: Option<(i64, HotelId)>,
    /// Log time of the search.
    pub now_ms: LogTimeMs,
    /// The reference rates, if the search has met a hotel with another currency.
    pub rates: Option<Rates>,
}

/// A hotel with its cheapest offer.
#[derive(Debug)]
pub struct FoundOffer {
    pub found: Found,
    pub hotel: Arc<Hotel>,
    pub room_type: Arc<RoomType>,
    pub rate_plan: Arc<RatePlan>,
}

impl FoundOffer {
    fn of(reader: &Reader, hotel: Arc<Hotel>, found: Found) -> Option<Self> {
        let room_type = reader.room_type(found.offering.room_type)?;
        let rate_plan = reader.rate_plan(found.offering.rate_plan)?;
        Some(Self { found, hotel, room_type, rate_plan })
    }
}

impl App {
    /// Checks a query, and adds the reference rates that its previous page has used.
    pub fn search_request(&self, params: &SearchParams) -> Result<SearchRequest, Error> {
        let mut request = params.check()?;
        if let Some((_, Some(version))) = params.cursor()? {
            request.rates = Some(self.fx_rates_of_version(version)?);
        }
        Ok(request)
    }

    /// Refuses dates that no hotel in the area accepts, and a hotel that the caller may not see.
    pub fn search(
        &self,
        principal: Option<&Principal>,
        request: &SearchRequest,
    ) -> Result<SearchResult, Error> {
        let reader = self.reader();
        let now_ms = self.now_ms();
        // A hotel's own maximum, and its own today, filter the answers.
        stay::check_dates_anywhere(reader, request.stay)
            .map_err(|refused| Error::judged(refused, reader))?;
        let area = self.area_of(principal, request.place)?;
        let usual = match request.place {
            SearchPlace::Area(_) => Sort::Recommended,
            SearchPlace::Hotel(_) => Sort::Distance,
        };
        // Most searches meet one currency, and never read the rates. Unreadable ones are logged.
        let currency = request.compared_in();
        let used = OnceCell::new();
        let read = || request.rates.clone().or_else(|| self.fx_rates().ok()).unwrap_or(Rates::NONE);
        let conversion = |from| used.get_or_init(read).conversion(from, currency);
        let query = Query {
            area,
            stay: request.stay,
            now: now_ms,
            party: request.party.clone(),
            filters: request.filters.clone(),
            sort: request.sort.unwrap_or(usual),
            after: request.after,
            limit: request.limit,
        };
        let has_account = principal.is_some_and(|it| it.credential != Credential::Visitor);
        let most = if has_account { usize::MAX } else { SEARCH_HOTELS_ANONYMOUS };
        let page = reader.search_by(
            &query,
            Comparison { currency, conversion: &conversion },
            &self.payable(),
            most,
        );
        check_past(reader, (page.ahead, page.past), request.stay, now_ms)?;
        let last = page.items.last().filter(|_| page.more);
        let next_after = last.map(|last| (last.key, last.id));
        let items = page.items.into_iter().filter_map(|found| {
            let hotel = reader.hotel(found.hotel)?;
            if hotel.draft.currency != currency {
                used.get_or_init(read);
            }
            FoundOffer::of(reader, hotel, found)
        });
        let items = items.collect();
        Ok(SearchResult {
            items,
            total: page.total,
            is_partial: page.is_partial,
            next_after,
            now_ms,
            rates: used.into_inner(),
        })
    }

    /// Whether a search of this place should yield to other work; without one, whether any may.
    #[must_use]
    pub fn is_large(&self, place: Option<SearchPlace>) -> bool {
        let reader = self.reader();
        match place {
            Some(place) => self
                .area_of(None, place)
                .is_ok_and(|area| reader.has_more_hotels(area, SEARCH_HOTELS_LARGE)),
            None => reader.hotels_count() as usize > SEARCH_HOTELS_LARGE,
        }
    }

    /// The cheapest offer that a search finds for anyone. `None` if there is none, or if no rate
    /// tells whether it passes the price filters.
    pub fn cheapest(&self, request: &SearchRequest) -> Result<Option<FoundOffer>, Error> {
        let first =
            SearchRequest { sort: Some(Sort::Price), after: None, limit: 1, ..request.clone() };
        let SearchResult { mut items, rates, .. } = self.search(None, &first)?;
        let to = request.compared_in();
        Ok(items.pop().filter(|offer| {
            let from = offer.hotel.draft.currency;
            let has_rate = from == to || rates.is_some_and(|it| it.conversion(from, to).is_some());
            has_rate || !request.filters.has_price()
        }))
    }

    /// Refuses a hotel that the caller may not see.
    pub fn area_of(
        &self,
        principal: Option<&Principal>,
        place: SearchPlace,
    ) -> Result<Area, Error> {
        match place {
            SearchPlace::Area(area) => Ok(area),
            SearchPlace::Hotel(id) => Ok(around(&self.visible_hotel(principal, id)?.0)),
        }
    }
}

/// Whether suggestions and crawlers are told of the hotel: it is on sale, and is no test.
pub fn is_listed(hotel: &Hotel) -> bool {
    hotel.status == HotelStatus::Live && hotel.draft.property_type != Filters::TEST_HOTEL
}

/// The area that a search for a hotel covers.
fn around(hotel: &Hotel) -> Area {
    let lat_e6 = hotel.draft.lat_e6;
    let lon_e6 = hotel.draft.lon_e6;
    Area::Circle { lat_e6, lon_e6, radius_m: AROUND_HOTEL_M }
}

/// Refuses a check-in before today at every hotel that was considered; if there is none, before
/// today in the default time zone.
fn check_past(
    reader: &Reader,
    (ahead, past): (bool, bool),
    stay: Stay,
    now_ms: LogTimeMs,
) -> Result<(), Error> {
    if ahead {
        return Ok(());
    }
    let zone = Zone::find(zone::DEFAULT).ok_or(Error::Internal)?;
    if past || stay.check_in < zone.night_at(now_ms) {
        return Err(Error::judged(Code::StayInPast.into(), reader));
    }
    Ok(())
}
