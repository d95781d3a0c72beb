//! What narrows and orders a search: the fields of the form, and the API's parameters they become.

use holdfast_api_types::words::{self, PROPERTY_TYPES};
use holdfast_engine::money::{Currency, iso4217};

use super::labels;
use super::query_string::QueryString;
use super::run::Search;
use crate::prelude::*;

/// The parameters that leave hotels out.
pub const NARROWING: [&str; 7] = [
    "min_price",
    "max_price",
    "stars",
    "amenities",
    "property_type",
    "meal_plan",
    "free_cancellation",
];

/// The amenities that guests ask for most.
const AMENITIES: [&str; 9] = [
    "pool",
    "beachfront",
    "family_rooms",
    "kids_club",
    "parking",
    "spa",
    "airport_shuttle",
    "pet_friendly",
    "wheelchair_access",
];

type Options = Vec<(&'static str, &'static str)>;

#[derive(Template)]
#[template(path = "guest/search/filters.html")]
pub struct FilterForm<'a> {
    ctx: &'a PageContext,
    search: &'a Search,
}

impl askama::filters::HtmlSafe for FilterForm<'_> {}

/// The filters, the order and the view of this page.
pub fn read(ctx: &PageContext, currency: Currency) -> Result<QueryString, Problem> {
    let mut query = QueryString::of(ctx, &NARROWING).and(&QueryString::of(ctx, &["sort", "view"]));
    for (field, name) in [("star", "stars"), ("amenity", "amenities")] {
        let ticked: Vec<String> = ctx.params().filter(|it| it.0 == field).map(|it| it.1).collect();
        if !ticked.is_empty() {
            query = query.with(name, ticked.join(","));
        }
    }
    for (field, name) in [("price_from", "min_price"), ("price_to", "max_price")] {
        let Some(text) = ctx.param(field) else { continue };
        let minor = ctx.read_amount(field, &text, currency)?;
        if !(0..=i64::from(u32::MAX) * minor_units(currency)).contains(&minor) {
            let detail = ctx.t("Enter a number from {0} to {1}.");
            return Err(ctx.own_fault(field, detail.with(0).with(u32::MAX)));
        }
        query = query.with(name, minor);
    }
    Ok(query)
}

/// How many make one major unit.
pub fn minor_units(currency: Currency) -> i64 {
    10_i64.pow(iso4217::exponent(currency).unwrap_or(0).into())
}

impl<'a> FilterForm<'a> {
    pub fn of(ctx: &'a PageContext, search: &'a Search) -> Self {
        Self { ctx, search }
    }

    /// What the form has no fields for.
    fn kept(&self) -> QueryString {
        self.search.query().without(&NARROWING).without(&["currency"])
    }

    fn list(&self, name: &str) -> Vec<&str> {
        self.search.filters.get(name).split(',').collect()
    }

    fn price(&self, name: &str) -> String {
        let Ok(minor) = self.search.filters.get(name).parse::<i64>() else { return String::new() };
        let currency = self.search.currency();
        let unit = minor_units(currency);
        if minor % unit == 0 { (minor / unit).to_string() } else { self.ctx.major(minor, currency) }
    }

    fn stars(&self) -> Vec<(u8, String)> {
        (1..=5).rev().map(|stars| (stars, labels::stars(self.ctx, stars))).collect()
    }

    /// The usual ones, and any others that the address asks for.
    fn amenities(&self) -> Vec<(&str, &str)> {
        let chosen = self.list("amenities");
        let others = words::AMENITIES.into_iter();
        let others = others.filter(|it| chosen.contains(it) && !AMENITIES.contains(it));
        AMENITIES.into_iter().chain(others).map(|it| (it, self.ctx.feature(it))).collect()
    }

    fn property_types(&self) -> Options {
        let words = PROPERTY_TYPES.into_iter().filter(|word| *word != "test");
        let words = words.map(|word| (word, self.ctx.feature(word)));
        [("", self.ctx.t("Any kind"))].into_iter().chain(words).collect()
    }

    fn meal_plans(&self) -> Vec<(String, &'static str)> {
        let any = (String::new(), self.ctx.t("With or without meals"));
        [any].into_iter().chain(self.ctx.meal_plans()).collect()
    }

    /// Those that have a reference rate; only the baht until an admin sets some.
    fn currencies(&self) -> Vec<(String, String)> {
        let rates = self.ctx.state.app.fx_rates().ok().filter(|rates| !rates.rates.is_empty());
        let known = rates.iter().flat_map(|it| it.rates.iter().map(|rate| rate.0).chain([it.base]));
        let all = known.chain([self.search.currency()]).filter(|it| *it != Currency::THB);
        let mut codes: Vec<String> = all.map(|it| it.code().to_owned()).collect();
        codes.sort_unstable();
        codes.dedup();
        let baht = (String::new(), Currency::THB.code().to_owned());
        [baht].into_iter().chain(codes.into_iter().map(|code| (code.clone(), code))).collect()
    }
}
