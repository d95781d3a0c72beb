//! A hotel's page: its photos and facts, a calendar of prices, and its rooms for one stay.
//!
//! Its partner and admins also see it while it is not on sale.

use std::sync::Arc;

use holdfast_contract::check::minute_text;
use holdfast_contract::words;
use holdfast_engine::catalogue::{Hotel, HotelStatus};
use holdfast_engine::ids::HotelId;

use super::asked::{Asked, is_typed};
use super::calendar::Calendar;
use super::labels;
use super::meta::{Meta, absolute};
use super::rooms::Rooms;
use super::trip::Trip;
use crate::photos::Photo;
use crate::prelude::*;

/// Characters of the hotel's text that search engines and previews get.
const SUMMARY_CHARS: usize = 160;

#[derive(Template)]
#[template(path = "find/hotel.html")]
struct Page<'a> {
    v: &'a Visit,
    hotel: &'a Hotel,
    trip: &'a Trip,
    meta: Meta,
    photos: Vec<Photo>,
    calendar: Calendar<'a>,
    /// `None` while the query has a fault.
    rooms: Option<Rooms<'a>>,
}

/// A script that sends `HX-Request` gets only the rooms.
pub async fn page(v: Visit, Id(id): Id<HotelId>) -> Answer {
    v.may_anyone("get /v1/hotels/{id}/offers").await?;
    let (hotel, mut trip) = open(&v, id)?;
    let read = trip.read(&v);
    if let (Some(check_in), Some(check_out)) = (v.param("arrive"), v.param("depart")) {
        let asked = asked(&v, &trip).with("check_in", check_in).with("check_out", check_out);
        return v.see(asked.at(v.path()));
    }
    if read.is_ok() && is_typed(&v) {
        return v.see(asked(&v, &trip).at(v.path()));
    }
    let (shown, rooms) = match read.and_then(|()| Rooms::of(&v, &hotel, &trip)) {
        Ok(rooms) if v.is_htmx => return v.render(&rooms),
        Ok(rooms) => (v.clone(), Some(rooms)),
        Err(problem) if v.is_htmx || problem.status.is_server_error() => return Err(problem),
        Err(problem) => (v.with_problem(problem), None),
    };
    let (photos, calendar) = (v.photos(&hotel), Calendar::of(&v, &hotel, &trip)?);
    let meta = meta(&v, &hotel, &photos);
    shown.render(&Page { v: &shown, hotel: &hotel, trip: &trip, meta, photos, calendar, rooms })
}

/// The hotel, and the usual trip to it.
pub fn open(v: &Visit, id: HotelId) -> Result<(Arc<Hotel>, Trip), Problem> {
    let caller = v.user.as_ref().map(|user| &*user.principal);
    let (hotel, _) = v.state.app().visible_hotel(caller, id)?;
    let mut trip = Trip::usual(hotel.zone.night_at(v.state.now_ms()));
    trip.stay.check_out = trip.stay.check_out.min(trip.stay.check_in.plus(hotel.draft.max_stay));
    Ok((hotel, trip))
}

/// The parameters of the page.
pub fn asked(v: &Visit, trip: &Trip) -> Asked {
    trip.asked().and(&Asked::of(v, &["promo_code"]))
}

fn meta(v: &Visit, hotel: &Hotel, photos: &[Photo]) -> Meta {
    let draft = &hotel.draft;
    let title = format!("{}, {}", v.name(&draft.name), labels::locality(v, hotel));
    let description = match v.name(&draft.description) {
        "" => v.t("{0}: rooms that are available now, with the full price.").with(&title),
        text => text.chars().take(SUMMARY_CHARS).collect(),
    };
    let path = format!("/hotels/{}", hotel.id);
    let mut meta = Meta::of(v, (&path, Asked::default()), title, description);
    let images: Vec<String> = photos.iter().map(|photo| absolute(v, &photo.src)).collect();
    let feature = |word| json!({"@type": "LocationFeatureSpecification", "name": v.feature(word), "value": true});
    let mut thing = json!({
        "@context": "https://schema.org",
        "@type": "Hotel",
        "name": v.name(&draft.name),
        "description": v.name(&draft.description),
        "url": absolute(v, &path),
        "image": images,
        "address": {
            "@type": "PostalAddress",
            "addressRegion": v.province(draft.province),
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
        self.v.feature(words::property_type_word(self.hotel.draft.property_type))
    }

    fn amenities(&self) -> Vec<&'static str> {
        words::amenities(self.hotel.draft.amenities).map(|it| self.v.feature(it)).collect()
    }

    fn times(&self) -> String {
        let (v, draft) = (self.v, &self.hotel.draft);
        let text = v.t("Arrive from {0}, and leave by {1}.");
        text.with(v.time_of_day(draft.check_in_minute)).with(v.time_of_day(draft.check_out_minute))
    }

    /// The search around this hotel.
    fn nearby(&self) -> String {
        let asked = Asked::default().with("destination", self.hotel.id).and(&self.trip.asked());
        asked.with("view", "map").at("/search")
    }
}
