//! Availability: the cheapest offer of each hotel that the caller names, as a search finds it.

use holdfast_api_types::error::Error;
use holdfast_api_types::search::availability::AvailabilityRequest;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::money::Currency;
use holdfast_engine::money::fx::Rates;
use holdfast_engine::search::{Area, Filters, Query, Sort};
use holdfast_engine::stay;

use super::{FoundOffer, check_past};
use crate::app::App;

/// The offers of named hotels.
#[derive(Debug)]
pub struct Availability {
    /// One for each hotel of the request, in order.
    pub offers: Vec<Option<FoundOffer>>,
    /// Log time of the answer.
    pub now_ms: LogTimeMs,
    /// The reference rates, if an offer is not in baht.
    pub rates: Option<Rates>,
}

impl App {
    /// Refuses the dates that a search refuses. A hotel that is not live looks like an unknown one,
    /// whoever asks.
    pub fn availability_of(&self, request: &AvailabilityRequest) -> Result<Availability, Error> {
        let reader = self.reader();
        let now_ms = self.now_ms();
        stay::check_dates_anywhere(reader, request.stay)
            .map_err(|refused| Error::judged(refused, reader))?;
        let query = Query {
            stay: request.stay,
            now: now_ms,
            party: request.party.clone(),
            filters: Filters::default(),
            // This order compares no prices. Area and page do not apply.
            sort: Sort::Stars,
            area: Area::Province(0),
            after: None,
            limit: 0,
        };
        let named = reader.search_named(&query, &self.payable(), &request.hotels);
        check_past(reader, (named.ahead, named.past), request.stay, now_ms)?;
        let offers = named.items.into_iter().map(|item| {
            let (hotel, found) = item?;
            FoundOffer::of(reader, hotel, found)
        });
        let offers: Vec<_> = offers.collect();
        let is_abroad = offers.iter().flatten().any(|it| it.hotel.draft.currency != Currency::THB);
        // Unreadable rates are logged.
        let rates = is_abroad.then(|| self.fx_rates().ok()).flatten();
        Ok(Availability { offers, now_ms, rates })
    }
}
