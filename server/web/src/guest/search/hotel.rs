//! A hotel's page: its photos and facts, a calendar of prices, and its rooms for one stay.
//!
//! Its partner and admins also see it while it is not on sale.

use std::sync::Arc;

use holdfast_api_types::check::minute_text;
use holdfast_api_types::words;
use holdfast_engine::catalogue::{Hotel, HotelStatus};
use holdfast_engine::ids::HotelId;

use super::calendar::Calendar;
use super::labels;
use super::meta::{Meta, absolute};
use super::query_string::{QueryString, is_typed};
use super::rooms::Rooms;
use super::trip::Trip;
use crate::photos::Photo;
use crate::prelude::*;

/// Characters of the hotel's text that search engines and previews get.
const SUMMARY_CHARS: usize = 160;

#[derive(Template)]
#[template(path = "guest/search/hotel.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    trip: &'a Trip,
    meta: Meta,
    photos: Vec<Photo>,
    calendar: Calendar<'a>,
    /// `None` while the query has a fault.
    rooms: Option<Rooms<'a>>,
}

/// A script that sends `HX-Request` gets only the rooms.
pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    ctx.may_anyone(Operation::GetOffers).await?;
    let (hotel, mut trip) = open(&ctx, id)?;
    let read = trip.read(&ctx);
    if let (Some(check_in), Some(check_out)) = (ctx.param("arrive"), ctx.param("depart")) {
        let query = query(&ctx, &trip).with("check_in", check_in).with("check_out", check_out);
        return ctx.see(query.at(ctx.path()));
    }
    if read.is_ok() && is_typed(&ctx) {
        return ctx.see(query(&ctx, &trip).at(ctx.path()));
    }
    let (shown, rooms) = match read.and_then(|()| Rooms::of(&ctx, &hotel, &trip)) {
        Ok(rooms) if ctx.is_htmx => return ctx.render(&rooms),
        Ok(rooms) => (ctx.clone(), Some(rooms)),
        Err(problem) if ctx.is_htmx || problem.status.is_server_error() => return Err(problem),
        Err(problem) => (ctx.with_problem(problem), None),
    };
    let photos = ctx.photos(&hotel);
    let calendar = Calendar::of(&ctx, &hotel, &trip)?;
    let meta = meta(&ctx, &hotel, &photos);
    shown.render(&Page { ctx: &shown, hotel: &hotel, trip: &trip, meta, photos, calendar, rooms })
}

/// The hotel, and the usual trip to it.
pub fn open(ctx: &PageContext, id: HotelId) -> Result<(Arc<Hotel>, Trip), Problem> {
    let caller = ctx.user.as_ref().map(|user| &*user.principal);
    let (hotel, _) = ctx.state.app.visible_hotel(caller, id)?;
    let mut trip = Trip::usual(hotel.zone.night_at(ctx.state.now_ms()));
    trip.stay.check_out = trip.stay.check_out.min(trip.stay.check_in.plus(hotel.draft.max_stay));
    Ok((hotel, trip))
}

/// The parameters of the page.
pub fn query(ctx: &PageContext, trip: &Trip) -> QueryString {
    trip.query().and(&QueryString::of(ctx, &["promo_code"]))
}

fn meta(ctx: &PageContext, hotel: &Hotel, photos: &[Photo]) -> Meta {
    let draft = &hotel.draft;
    let title = format!("{}, {}", ctx.name(&draft.name), labels::locality(ctx, hotel));
    let description = match ctx.name(&draft.description) {
        "" => ctx.t("{0}: rooms that are available now, with the full price.").with(&title),
        text => text.chars().take(SUMMARY_CHARS).collect(),
    };
    let path = format!("/hotels/{}", hotel.id);
    let mut meta = Meta::of(ctx, &path, QueryString::default(), title, description);
    let images: Vec<String> = photos.iter().map(|photo| absolute(ctx, &photo.src)).collect();
    let feature = |word| json!({"@type": "LocationFeatureSpecification", "name": ctx.feature(word), "value": true});
    let mut thing = json!({
        "@context": "https://schema.org",
        "@type": "Hotel",
        "name": ctx.name(&draft.name),
        "description": ctx.name(&draft.description),
        "url": absolute(ctx, &path),
        "image": images,
        "address": {
            "@type": "PostalAddress",
            "addressRegion": ctx.province(draft.province),
            "addressCountry": "TH",
        },
        "geo": {
            "@type": "GeoCoordinates",
            "latitude": f64::from(draft.lat_e6) / 1e6,
            "longitude": f64::from(draft.lon_e6) / 1e6,
        },
        "checkinTime": format!("{}:00", minute_text(draft.check_in_minute)),
        "checkoutTime": format!("{}:00", minute_text(draft.check_out_minute)),
        "currenciesAccepted": draft.currency.code(),
        "amenityFeature": words::amenities(draft.amenities).map(feature).collect::<Vec<_>>(),
    });
    if let Some(members) = thing.as_object_mut().filter(|_| draft.stars > 0) {
        members.insert("starRating".into(), json!({"@type": "Rating", "ratingValue": draft.stars}));
    }
    meta.describe(&thing);
    meta.image = images.into_iter().next();
    meta
}

impl Page<'_> {
    fn is_live(&self) -> bool {
        self.hotel.status == HotelStatus::Live
    }

    fn kind(&self) -> &'static str {
        self.ctx.feature(words::property_type_word(self.hotel.draft.property_type))
    }

    fn amenities(&self) -> Vec<&'static str> {
        words::amenities(self.hotel.draft.amenities).map(|it| self.ctx.feature(it)).collect()
    }

    fn times(&self) -> String {
        let ctx = self.ctx;
        let draft = &self.hotel.draft;
        let text = ctx.t("Arrive from {0}, and leave by {1}.");
        text.with(ctx.time_of_day(draft.check_in_minute))
            .with(ctx.time_of_day(draft.check_out_minute))
    }

    /// The search around this hotel.
    fn nearby(&self) -> String {
        let query =
            QueryString::default().with("destination", self.hotel.id).and(&self.trip.query());
        query.with("view", "map").at("/search")
    }
}
