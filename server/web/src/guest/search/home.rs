//! The home page: the search form, and popular destinations with their lowest prices.

use holdfast_api_types::destination::DestinationView;

use super::labels;
use super::meta::Meta;
use super::query_string::QueryString;
use super::run::Search;
use super::trip::Trip;
use crate::prelude::*;

/// Destinations, and the scene that is drawn for each.
const POPULAR: [(&str, &str); 8] = [
    ("prv_83", "bay"),
    ("prv_10", "city"),
    ("cty_1153671", "temple"),
    ("prv_81", "cliffs"),
    ("cty_1154689", "palms"),
    ("are_khao-yai", "hills"),
    ("cty_1614295", "skyline"),
    ("cty_1153269", "sails"),
];

#[derive(Template)]
#[template(path = "guest/search/home.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    search: &'a Search,
    trip: &'a Trip,
    meta: Meta,
    popular: Vec<Popular>,
}

struct Popular {
    href: String,
    name: String,
    scene: &'static str,
    hotels: String,
    price: String,
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may_anyone(Operation::Search).await?;
    // Its destinations are among the largest.
    let is_large = ctx.state.is_large(None);
    super::run::render_aside_if(is_large, ctx, render).await
}

fn render(ctx: PageContext) -> Answer {
    let search = Search::usual(&ctx);
    let popular = POPULAR.iter().filter_map(|(id, scene)| {
        let place = DestinationView::of(&ctx.state.destination(id)?, ctx.language);
        let name = ctx.name(&place.name).to_owned();
        let mut there = search.clone();
        there.location.destination = Some(place);
        let (hotels, price) = there.probe(&ctx)?;
        let href = there.location.query().at("/search");
        Some(Popular { href, name, scene, hotels: labels::hotels(&ctx, hotels), price })
    });
    let description = ctx.t("Hotels in Thailand, with live availability and the full price.");
    let title = ctx.t("Find your stay in Thailand").to_owned();
    let mut meta = Meta::of(&ctx, "/", QueryString::default(), title, description.to_owned());
    meta.describe(&json!({
        "@context": "https://schema.org",
        "@type": "WebSite",
        "name": "Holdfast",
        "url": format!("{}/", ctx.origin),
        "inLanguage": ["th", "en"],
    }));
    let popular = popular.collect();
    ctx.render(&Page { ctx: &ctx, search: &search, trip: &search.trip, meta, popular })
}
