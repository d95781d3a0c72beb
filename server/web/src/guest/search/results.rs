//! The page of a search: its form, its filters, and the hotels as a list or on a map.

use holdfast_api_types::search::results::FoundItem;
use holdfast_api_types::words;
use holdfast_engine::catalogue::MealPlan;
use holdfast_marketplace::search::FoundOffer;

use super::advice::Advice;
use super::filters::{FilterForm, NARROWING};
use super::labels;
use super::location::AREA;
use super::map::Map;
use super::meta::Meta;
use super::query_string::{QueryString, is_typed};
use super::run::{Search, SearchRun};
use super::trip::Trip;
use crate::context::encoded;
use crate::layout::Link;
use crate::limits::RESULTS_PER_PAGE;
use crate::photos::Photo;
use crate::prelude::*;

/// The amenities that a card names, if the hotel has them.
const HIGHLIGHTS: [&str; 6] = ["beachfront", "pool", "kids_club", "family_rooms", "spa", "parking"];

#[derive(Template)]
#[template(path = "guest/search/results.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    search: &'a Search,
    trip: &'a Trip,
    meta: Meta,
    /// `None` while the query has a fault.
    results: Option<Results>,
}

struct Results {
    total: usize,
    is_partial: bool,
    rooms: u16,
    /// The link to the same search with another number of rooms, and its text.
    other: Option<(String, String)>,
    cards: Vec<Card>,
    /// The number of this page, from 1.
    number: usize,
    next: Option<String>,
    map: Option<Map>,
    advice: Option<Advice>,
    /// Says which reference rate was used.
    rate_note: Option<String>,
    /// Whether a price could not be converted to the currency of the search.
    lacks_rate: bool,
}

/// A hotel with its cheapest offer.
struct Card {
    href: String,
    name: String,
    photo: Option<Photo>,
    stars: u8,
    about: String,
    highlights: String,
    room: String,
    meals: Option<&'static str>,
    free_until: Option<String>,
    left: Option<String>,
    total: String,
    approx: Option<String>,
    night: String,
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may_anyone(Operation::Search).await?;
    if ctx.params().next().is_none() {
        return ctx.see("/");
    }
    let mut search = Search::usual(&ctx);
    let read = search.read(&ctx);
    if read.is_ok() && is_typed(&ctx) {
        return match search.location.hotel().filter(|_| ctx.param("q").is_some()) {
            Some(id) => ctx.see(search.trip.query().at(format_args!("/hotels/{id}"))),
            None => ctx.see(search.address()),
        };
    }
    let is_large = read.is_ok() && search.is_large(&ctx);
    super::run::render_aside_if(is_large, ctx, |ctx| render(ctx, search, read)).await
}

fn render(ctx: PageContext, mut search: Search, read: Result<(), Problem>) -> Answer {
    let (ctx, results) = match read.and_then(|()| Results::of(&ctx, &search)) {
        Ok(results) => (ctx, Some(results)),
        Err(problem) if problem.status.is_server_error() => return Err(problem),
        Err(problem) => {
            search.forget_faults(&problem);
            (ctx.with_problem(problem), None)
        }
    };
    ctx.render(&Page {
        ctx: &ctx,
        search: &search,
        trip: &search.trip,
        meta: meta(&ctx, &search),
        results,
    })
}

fn meta(ctx: &PageContext, search: &Search) -> Meta {
    let title = match &search.location.destination {
        Some(place) if search.location.has_area() || search.location.hotel().is_some() => {
            ctx.t("Hotels around {0}").with(&place.display_name)
        }
        Some(place) => ctx.t("Hotels in {0}").with(&place.display_name),
        None if search.location.has_area() => ctx.t("Hotels in this area").to_owned(),
        None => ctx.t("Search for a hotel").to_owned(),
    };
    let query = QueryString::default().with("destination", search.location.id());
    let description = ctx.t("{0}: rooms that are available now, with the full price.").with(&title);
    Meta::of(ctx, "/search", query, title, description)
}

impl Results {
    fn of(ctx: &PageContext, search: &Search) -> Result<Self, Problem> {
        let cursor = ctx.param("cursor").unwrap_or_default();
        let found = search.run(ctx, RESULTS_PER_PAGE, &cursor)?;
        let page = found.page(ctx);
        let trip = search.trip.query();
        let number = ctx.param("page").and_then(|it| it.parse::<u16>().ok());
        let number = number.filter(|_| !cursor.is_empty()).map_or(1, usize::from);
        let next = |cursor| search.query().with("page", number + 1).with("cursor", cursor);
        let other = found.other.map(|(rooms, hotels)| {
            let label = ctx.t("Also {0} with {1}").with(labels::hotels(ctx, hotels));
            (search.address_with("rooms", &rooms.to_string()), label.with(ctx.rooms(rooms)))
        });
        let rate = page.items.iter().find_map(|item| item.offer.fx.as_ref());
        let both = found.result.items.iter().zip(&page.items);
        let wants_map = search.filters.get("view") == "map";
        Ok(Self {
            total: page.total,
            is_partial: page.total_is_lower_bound,
            rooms: found.rooms,
            other,
            cards: both.map(|(one, item)| Card::of(ctx, one, item, &found, &trip)).collect(),
            number,
            next: page.next_cursor.as_ref().map(|cursor| next(cursor).at("/search")),
            map: if wants_map { Map::of(ctx, search, found.rooms)? } else { None },
            advice: (page.total == 0).then(|| Advice::of(ctx, search)),
            rate_note: rate.map(|rate| labels::rate_note(ctx, &rate.source, &rate.date)),
            lacks_rate: page.items.iter().any(|item| item.offer.no_rate),
        })
    }

    fn pages(&self) -> usize {
        self.total.div_ceil(RESULTS_PER_PAGE).max(self.number)
    }
}

impl Card {
    fn of(
        ctx: &PageContext,
        one: &FoundOffer,
        item: &FoundItem<'_>,
        found: &SearchRun,
        trip: &QueryString,
    ) -> Self {
        let hotel = &one.hotel.draft;
        let offer = &item.offer;
        let kind = ctx.feature(words::property_type_word(hotel.property_type));
        let locality = labels::locality_in(ctx, &one.hotel, item.hotel.town(&one.hotel));
        let mut about = format!("{kind} · {locality}");
        if let Some(km) = item.distance_km {
            about += " · ";
            about += &ctx.t("{0} km from the centre").with(format_args!("{km:.1}"));
        }
        let has = |word: &&str| words::amenity_bit(word).is_some_and(|it| hotel.amenities & it > 0);
        let highlights = HIGHLIGHTS.into_iter().filter(has).take(3);
        let has_meals = one.rate_plan.draft.meal_plan != MealPlan::RoomOnly;
        let name = ctx.name(&hotel.name);
        let cover = ctx.state.cards.cover(&item.hotel, &one.hotel);
        Self {
            href: trip.at(format_args!("/hotels/{}", one.hotel.id)),
            name: name.to_owned(),
            photo: cover.and_then(|cover| Photo::of(cover, ctx.language, name)),
            stars: hotel.stars,
            about,
            highlights: highlights.map(|it| ctx.feature(it)).collect::<Vec<_>>().join(" · "),
            room: labels::times(found.rooms, offer.room_type_name),
            meals: has_meals.then(|| ctx.meals(offer.meal_plan)),
            free_until: offer
                .free_cancellation_until
                .as_ref()
                .map(|until| format!("{}, {}", ctx.day(until.0), ctx.clock(until.0))),
            left: labels::left(ctx, offer.available),
            total: ctx.money(&offer.total),
            approx: offer.fx.as_ref().and(offer.approx.as_ref()).map(|it| ctx.money(it)),
            night: ctx.money(&offer.average_night),
        }
    }
}

impl Page<'_> {
    fn filter_form(&self) -> FilterForm<'_> {
        FilterForm::of(self.ctx, self.search)
    }

    fn filters_set(&self) -> usize {
        NARROWING.iter().filter(|name| self.search.filters.has(name)).count()
    }

    fn sorts(&self) -> Vec<Link> {
        let ctx = self.ctx;
        let query = self.search.query();
        let usual = if self.search.location.hotel().is_some() && !self.search.location.has_area() {
            "distance"
        } else {
            "recommended"
        };
        let current = if query.has("sort") { query.get("sort") } else { usual };
        let sorts = [
            ("recommended", ctx.t("Best value")),
            ("price", ctx.t("Lowest price")),
            ("price_desc", ctx.t("Highest price")),
            ("stars", ctx.t("Most stars")),
            ("distance", ctx.t("Nearest")),
        ];
        let sorts = sorts.into_iter();
        let sorts = sorts.filter(|sort| sort.0 != "distance" || self.search.location.has_centre());
        let link = |(word, label)| Link {
            href: self.search.address_with("sort", word),
            label,
            is_current: word == current,
        };
        sorts.map(link).collect()
    }

    /// This page with `id` for the name that was unclear, and all else as it was typed.
    fn choosing(&self, id: &str) -> String {
        let is_place = |name: &str| AREA.contains(&name) || ["q", "destination"].contains(&name);
        let rest = self.ctx.params().filter(|(name, _)| !is_place(name));
        let rest = rest.map(|(name, value)| format!("&{}={}", encoded(&name), encoded(&value)));
        let choice = self.search.location.choices.iter().find(|choice| choice.id == id);
        let name = encoded(choice.map_or("", |choice| &choice.display_name));
        format!("/search?destination={id}&q={name}{}", rest.collect::<String>())
    }

    fn saved_name(&self) -> String {
        let ctx = self.ctx;
        let stay = self.trip.stay;
        format!("{}, {}", self.search.location.label(ctx), ctx.stay(stay.check_in, stay.check_out))
    }

    fn saved_query(&self) -> QueryString {
        self.search.for_api(self.results.as_ref().map_or(1, |results| results.rooms))
    }
}
