//! A page of search results as replies show it.

use holdfast_api_types::fx::FxUsed;
use holdfast_api_types::money::Money;
use holdfast_api_types::quote::{average_night, free_until};
use holdfast_api_types::search::SearchParams;
use holdfast_api_types::search::request::SearchRequest;
use holdfast_api_types::search::results::{FoundItem, FoundOffer, SearchPage, Wording};
use holdfast_api_types::shown::Shown;
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::registry::Version;

use crate::search::{FoundOffer as AppOffer, SearchResult};

pub fn search_page<'a>(
    params: &SearchParams,
    request: &'a SearchRequest,
    found: &'a SearchResult,
    wording: Wording<'_>,
) -> SearchPage<'a> {
    let items = found.items.iter();
    let edition = wording.cards.edition();
    SearchPage {
        items: items.map(|one| found_item(one, request, found, wording, edition)).collect(),
        total: found.total,
        next_cursor: found
            .next_after
            .map(|(key, hotel)| params.cursor_after(key, hotel, found.rates.as_ref())),
    }
}

fn found_item<'a>(
    one: &'a AppOffer,
    request: &'a SearchRequest,
    page: &SearchResult,
    Wording { language, cards }: Wording<'_>,
    edition: Option<Version>,
) -> FoundItem<'a> {
    let AppOffer { found, hotel, room_type, rate_plan } = one;
    let draft = &hotel.draft;
    let nights = request.stay.nights();
    let until = free_until(&rate_plan.draft.policy, hotel, request.stay.check_in, page.now_ms);
    let (approx, fx) = converted(found.total, draft.currency, request, page);
    FoundItem {
        hotel: cards.of(hotel, language, edition),
        offer: FoundOffer {
            room_type_id: Shown(room_type.id),
            room_type_name: language.of(&room_type.draft.name),
            rate_plan_id: Shown(rate_plan.id),
            meal_plan: rate_plan.draft.meal_plan.into(),
            nights,
            available: found.available,
            party: found.split.as_deref().unwrap_or(request.party.even()),
            total: Money::new(found.total, draft.currency),
            no_rate: approx.is_none() && draft.currency != request.compared_in(),
            approx,
            fx,
            average_night: average_night(found.total, nights, draft.currency),
            free_cancellation_until: until,
        },
        distance_km: found.distance_m.map(|metres| f64::from(metres) / 1_000.0),
    }
}

/// The total in the search's currency, and the rate. Neither is shown where nobody has asked for a
/// currency and the hotel has the usual one.
fn converted(
    total: Amount,
    from: Currency,
    request: &SearchRequest,
    page: &SearchResult,
) -> (Option<Money>, Option<Box<FxUsed>>) {
    let to = request.compared_in();
    if from == to {
        return (request.currency.map(|_| Money::new(total, to)), None);
    }
    let converted = page.rates.as_ref().and_then(|rates| {
        let conversion = rates.conversion(from, to)?;
        Some((Money::new(conversion.of(total)?, to), Box::new(FxUsed::of(rates, &conversion))))
    });
    converted.unzip()
}
