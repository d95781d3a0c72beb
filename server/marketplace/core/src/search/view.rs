//! Search results and the availability of named hotels, as replies show them.

use holdfast_api_types::fx::FxUsed;
use holdfast_api_types::language::Language;
use holdfast_api_types::money::Money;
use holdfast_api_types::quote::{average_night, free_until};
use holdfast_api_types::search::SearchParams;
use holdfast_api_types::search::availability::{
    AvailabilityItem, AvailabilityList, AvailabilityRequest,
};
use holdfast_api_types::search::request::SearchRequest;
use holdfast_api_types::search::results::{FoundItem, FoundOffer, SearchPage, Wording};
use holdfast_api_types::shown::Shown;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::money::fx::Rates;
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::party::Party;
use holdfast_engine::stay::Stay;

use crate::search::availability::Availability;
use crate::search::{FoundOffer as AppOffer, SearchResult};

pub fn search_page<'a>(
    params: &SearchParams,
    request: &'a SearchRequest,
    found: &'a SearchResult,
    Wording { language, cards }: Wording<'_>,
) -> SearchPage<'a> {
    let showing = Showing {
        stay: request.stay,
        party: &request.party,
        currency: request.currency,
        now_ms: found.now_ms,
        rates: found.rates.as_ref(),
        language,
    };
    let edition = cards.edition();
    let items = found.items.iter().map(|one| FoundItem {
        hotel: cards.of(&one.hotel, language, edition),
        offer: showing.offer(one),
        distance_km: one.found.distance_m.map(|metres| f64::from(metres) / 1_000.0),
    });
    SearchPage {
        items: items.collect(),
        total: found.total,
        total_is_lower_bound: found.is_partial,
        next_cursor: found
            .next_after
            .map(|(key, hotel)| params.cursor_after(key, hotel, found.rates.as_ref())),
    }
}

pub fn availability_list<'a>(
    request: &'a AvailabilityRequest,
    found: &'a Availability,
    language: Language,
) -> AvailabilityList<'a> {
    let showing = Showing {
        stay: request.stay,
        party: &request.party,
        currency: None,
        now_ms: found.now_ms,
        rates: found.rates.as_ref(),
        language,
    };
    let items = request.hotels.iter().zip(&found.offers).map(|(id, one)| AvailabilityItem {
        hotel_id: Shown(*id),
        offer: one.as_ref().map(|one| showing.offer(one)),
    });
    AvailabilityList { items: items.collect() }
}

/// What all offers of a reply share.
struct Showing<'a> {
    stay: Stay,
    party: &'a Party,
    /// The guest's currency; `None` for the baht.
    currency: Option<Currency>,
    now_ms: LogTimeMs,
    rates: Option<&'a Rates>,
    language: Language,
}

impl<'a> Showing<'a> {
    fn offer(&self, one: &'a AppOffer) -> FoundOffer<'a> {
        let AppOffer { found, hotel, room_type, rate_plan } = one;
        let draft = &hotel.draft;
        let nights = self.stay.nights();
        let until = free_until(&rate_plan.draft.policy, hotel, self.stay.check_in, self.now_ms);
        let (approx, fx) = self.converted(found.total, draft.currency);
        FoundOffer {
            room_type_id: Shown(room_type.id),
            room_type_name: self.language.of(&room_type.draft.name),
            rate_plan_id: Shown(rate_plan.id),
            meal_plan: rate_plan.draft.meal_plan.into(),
            nights,
            available: found.available,
            party: found.split.as_deref().unwrap_or(self.party.even()),
            total: Money::new(found.total, draft.currency),
            no_rate: approx.is_none() && draft.currency != self.compared_in(),
            approx,
            fx,
            average_night: average_night(found.total, nights, draft.currency),
            free_cancellation_until: until,
        }
    }

    fn compared_in(&self) -> Currency {
        self.currency.unwrap_or(Currency::THB)
    }

    /// The total in the guest's currency, and the rate. Neither is shown where nobody has asked for
    /// a currency and the hotel has the usual one.
    fn converted(&self, total: Amount, from: Currency) -> (Option<Money>, Option<Box<FxUsed>>) {
        let to = self.compared_in();
        if from == to {
            return (self.currency.map(|_| Money::new(total, to)), None);
        }
        let converted = self.rates.and_then(|rates| {
            let conversion = rates.conversion(from, to)?;
            Some((Money::new(conversion.of(total)?, to), Box::new(FxUsed::of(rates, &conversion))))
        });
        converted.unzip()
    }
}
