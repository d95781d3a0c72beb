//! What crawlers read: `robots.txt`, and a sitemap in parts.
//!
//! **Invariant:** the sitemap names only hotels that are on sale.

use std::collections::BTreeSet;

use holdfast_engine::ids::HotelIx;
use holdfast_marketplace::search::is_listed;
use http::header;

use crate::limits::SITEMAP_HOTELS_MAX;
use crate::prelude::*;

/// Private pages, and addresses of which there is no end.
const NOT_CRAWLED: [&str; 15] = [
    "/admin",
    "/partner",
    "/holds",
    "/bookings",
    "/waitlist",
    "/saved-searches",
    "/unsubscribe",
    "/profile",
    "/v1/",
    "/search/suggestions",
    "/hotels/*/calendar",
    "/*bbox=",
    "/*cursor=",
    "/*sort=",
    "/*next=",
];

#[derive(Template)]
#[template(path = "guest/search/sitemap.xml")]
struct Sitemap<'a> {
    origin: &'a str,
    /// For the index: the number of parts.
    parts: Option<u32>,
    /// Each with the sign that a further parameter follows.
    pages: Vec<(String, char)>,
}

pub async fn robots(ctx: PageContext) -> Answer {
    ctx.may_anyone(Operation::Search).await?;
    let rules = NOT_CRAWLED.map(|path| format!("Disallow: {path}\n")).concat();
    Ok(format!("User-agent: *\n{rules}\nSitemap: {}/sitemap.xml\n", ctx.origin).into_response())
}

/// The index, or with `part` that many hotels on, by the order in which they were created.
pub async fn sitemap(ctx: PageContext) -> Answer {
    ctx.may_anyone(Operation::Search).await?;
    let parts = ctx.state.reader().hotels_count().div_ceil(SITEMAP_HOTELS_MAX).max(1);
    let sitemap = match ctx.param("part").map(|part| part.parse::<u32>()) {
        None => Sitemap { origin: &ctx.origin, parts: Some(parts), pages: Vec::new() },
        Some(Ok(part)) if part < parts => {
            Sitemap { origin: &ctx.origin, parts: None, pages: pages(&ctx, part) }
        }
        Some(_) => return Err(Problem::not_found("route")),
    };
    let xml = sitemap.render().map_err(|_| Problem::internal())?;
    Ok(([(header::CONTENT_TYPE, "application/xml; charset=utf-8")], xml).into_response())
}

/// The hotels of a part. The first part also has the home page and its hotels' provinces.
fn pages(ctx: &PageContext, part: u32) -> Vec<(String, char)> {
    let reader = ctx.state.reader();
    let first = part * SITEMAP_HOTELS_MAX;
    let end = first.saturating_add(SITEMAP_HOTELS_MAX).min(reader.hotels_count());
    let hotels = (first..end).filter_map(|at| reader.hotel(HotelIx(at)));
    let mut pages = Vec::new();
    let mut provinces = BTreeSet::new();
    for hotel in hotels.filter(|hotel| is_listed(hotel)) {
        pages.push((format!("/hotels/{}", hotel.id), '?'));
        provinces.insert(hotel.draft.province);
    }
    if part == 0 {
        pages.push(("/".to_owned(), '?'));
        pages.extend(provinces.iter().map(|code| (format!("/search?destination=prv_{code}"), '&')));
    }
    pages
}
