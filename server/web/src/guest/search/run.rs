//! A search as the pages run it: the API's search, for the number of rooms that suits the party.

use holdfast_api_types::money::Money;
use holdfast_api_types::search::SearchParams;
use holdfast_api_types::search::request::SearchRequest;
use holdfast_api_types::search::results::{FoundItem, SearchPage, Wording};
use holdfast_engine::money::Currency;
use holdfast_http::pages::parse_query;
use holdfast_marketplace::search::SearchResult;
use holdfast_marketplace::search::view::search_page;

use super::location::{AREA, Location};
use super::query_string::QueryString;
use super::trip::{Trip, at_its_field};
use super::{filters, labels};
use crate::prelude::*;

#[derive(Debug, Clone)]
pub struct Search {
    pub location: Location,
    pub trip: Trip,
    /// With the order and the view.
    pub filters: QueryString,
}

/// One page of one search.
pub struct SearchRun {
    pub rooms: u16,
    pub params: SearchParams,
    pub request: SearchRequest,
    pub result: SearchResult,
    /// Another number of rooms that finds hotels too, and how many.
    pub other: Option<(u16, usize)>,
}

impl Search {
    pub fn usual(ctx: &PageContext) -> Self {
        Self {
            location: Location::default(),
            trip: Trip::usual_now(ctx),
            filters: QueryString::default(),
        }
    }

    /// Takes what it can from the query, and returns the first fault.
    pub fn read(&mut self, ctx: &PageContext) -> Result<(), Problem> {
        let place = self.location.read(ctx);
        let trip = self.trip.read(ctx);
        let filters = filters::read(ctx, self.currency()).map(|filters| self.filters = filters);
        place.and(trip).and(filters)
    }

    /// Drops the faulty parameters that the form would keep in hidden fields, where nobody can mend them.
    pub fn forget_faults(&mut self, problem: &Problem) {
        let names = problem.errors.iter().map(|error| error.pointer.trim_start_matches('?'));
        let names: Vec<&str> = names.collect();
        self.filters = std::mem::take(&mut self.filters).without(&names);
        if names.iter().any(|name| AREA.contains(name) || *name == "destination") {
            self.location.area = QueryString::default();
        }
    }

    /// That of price filters, and of the order.
    pub fn currency(&self) -> Currency {
        self.trip.currency.unwrap_or(Currency::THB)
    }

    /// The parameters of its first page.
    pub fn query(&self) -> QueryString {
        let query = self.location.query().and(&self.trip.query()).and(&self.filters);
        let is_void = query.get("sort") == "distance" && !self.location.has_centre();
        if is_void { query.without(&["sort"]) } else { query }
    }

    pub fn address(&self) -> String {
        self.query().at("/search")
    }

    /// Its address with one parameter replaced.
    pub fn address_with(&self, name: &'static str, value: &str) -> String {
        self.query().with(name, value).at("/search")
    }

    /// What the search form keeps in hidden fields.
    pub fn kept(&self) -> QueryString {
        self.location.area.clone().and(&self.filters).with("currency", self.trip.currency_code())
    }

    /// Exactly what the API takes.
    pub fn for_api(&self, rooms: u16) -> QueryString {
        let query = self.query().with("rooms", rooms).without(&["view"]);
        if self.location.has_area() { query.without(&["destination"]) } else { query }
    }

    /// Prefers fewer rooms, unless more rooms find over twice as many hotels.
    pub fn run(&self, ctx: &PageContext, limit: usize, cursor: &str) -> Result<SearchRun, Problem> {
        let run = |rooms| self.run_for(ctx, rooms, limit, cursor);
        match self.trip.room_choices() {
            (rooms, None) => run(rooms),
            // A cursor is bound to its number of rooms.
            (fewer, Some(more)) if !cursor.is_empty() => run(fewer).or_else(|_| run(more)),
            (fewer, Some(more)) => {
                let fewer = run(fewer)?;
                let more = run(more)?;
                let is_enough = fewer.result.total * 2 >= more.result.total;
                let (best, other) = if is_enough { (fewer, more) } else { (more, fewer) };
                let other = Some((other.rooms, other.result.total)).filter(|it| it.1 > 0);
                Ok(SearchRun { other, ..best })
            }
        }
    }

    pub fn run_for(
        &self,
        ctx: &PageContext,
        rooms: u16,
        limit: usize,
        cursor: &str,
    ) -> Result<SearchRun, Problem> {
        let query = self.for_api(rooms).with("limit", limit).with("cursor", cursor);
        let params: SearchParams = parse_query(&query.to_string())?;
        let request = ctx.state.search_request(&params)?;
        let result = ctx.state.app.search(None, &request);
        let result = result.map_err(|error| at_its_field(ctx, error.into()))?;
        Ok(SearchRun { rooms, params, request, result, other: None })
    }

    pub fn is_large(&self, ctx: &PageContext) -> bool {
        let place = || {
            let params: SearchParams =
                parse_query(&self.for_api(self.trip.room_choices().0).to_string()).ok()?;
            Some(params.check().ok()?.place)
        };
        ctx.state.is_large(None) && ctx.state.is_large(place())
    }

    /// How many hotels it finds, and the lowest total in whole units; `None` if it finds none.
    pub fn probe(&self, ctx: &PageContext) -> Option<(String, String)> {
        let by_price = Self { filters: self.filters.clone().with("sort", "price"), ..self.clone() };
        let found = by_price.run(ctx, 1, "").ok()?;
        let page = found.page(ctx);
        let hotels = format!("{}{}", page.total, if page.total_is_lower_bound { "+" } else { "" });
        Some((hotels, labels::rounded(ctx, compared(page.items.first()?))))
    }
}

impl SearchRun {
    /// The API's view, with an item for each of `result`.
    pub fn page(&self, ctx: &PageContext) -> SearchPage<'_> {
        let wording = Wording { language: ctx.language, cards: &ctx.state.cards };
        search_page(&self.params, &self.request, &self.result, wording)
    }
}

/// The total in the search's currency, if a rate gives it.
pub fn compared<'i>(item: &'i FoundItem<'_>) -> &'i Money {
    item.offer.approx.as_ref().unwrap_or(&item.offer.total)
}

/// Renders a page with large searches where it yields to other work.
pub async fn render_aside_if(
    is_large: bool,
    ctx: PageContext,
    render: impl FnOnce(PageContext) -> Answer + Send + 'static,
) -> Answer {
    if !is_large {
        return render(ctx);
    }
    let state = ctx.state.clone();
    state.lanes.run_long(move || render(ctx)).await
}
