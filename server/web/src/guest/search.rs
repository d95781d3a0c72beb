//! Finding a hotel: the home page, search results, and a hotel with its offers.
//!
//! None of it needs an account, and none of it writes. **Invariant:** a page's address says all that
//! it shows, so it can be shared.

mod advice;
mod calendar;
mod filters;
mod home;
mod hotel;
mod labels;
mod location;
mod map;
mod meta;
mod offer;
mod outlines;
mod query_string;
mod results;
mod rooms;
mod run;
mod sitemap;
mod trip;

pub use self::labels::locality;
use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
        .route("/", get(home::page))
        .route("/search", get(results::page))
        .route("/search/suggestions", get(location::suggestions))
        .route("/hotels/{id}", get(hotel::page))
        .route("/hotels/{id}/calendar", get(calendar::part))
        .route("/sitemap.xml", get(sitemap::sitemap))
        .route("/robots.txt", get(sitemap::robots))
}
