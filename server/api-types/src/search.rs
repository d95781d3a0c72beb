//! Searches: the query parameters, and the cursor for the next page.
//!
//! **Invariant:** a cursor is bound to its query; with another query it is refused. It names the
//! reference rates that its page has used, so that new ones do not reorder the later pages.

pub mod availability;
pub mod cards;
pub mod request;
pub mod results;

use holdfast_engine::ids::HotelId;
use holdfast_engine::money::Amount;
use holdfast_engine::money::fx::Rates;
use holdfast_engine::search::{Area, Filters, Sort};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use self::request::{SearchPlace, SearchRequest};
use super::check::Check;
use super::language::Language;
use super::money::check_currency_at;
use super::page::{decode_cursor, digest_of, encode_cursor, foreign_cursor, limit};
use super::rate_plan::MealPlan;
use super::stay::{PartyParams, check_party, check_stay};
use super::words::{self, PropertyType};
use crate::gazetteer::{Gazetteer, Kind};
use crate::limits::{LIST_ITEMS_MAX, RADIUS_KM_DEFAULT, RADIUS_KM_MAX};
use crate::message;
use crate::problem::Problem;
use crate::variants::same_variants;

/// A search. Exactly one of `destination`, `bbox` and `near` is required.
#[derive(Debug, Clone, Serialize, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct SearchParams {
    /// An id from `/v1/destinations`, or the name or ISO code of a province. For a hotel: the hotel
    /// and its surroundings.
    #[param(example = "prv_83")]
    pub destination: Option<String>,
    /// `west,south,east,north` in degrees.
    #[param(example = "98.2,7.7,98.5,8.2")]
    pub bbox: Option<String>,
    /// `lat,lon` in degrees.
    #[param(example = "7.88,98.39")]
    pub near: Option<String>,
    /// Radius around `near`. Default 10, maximum 500.
    #[param(minimum = 0, maximum = 500)]
    pub radius_km: Option<f64>,
    #[param(example = "2027-04-13", format = Date)]
    pub check_in: String,
    #[param(example = "2027-04-15", format = Date)]
    pub check_out: String,
    /// Rooms of one type. Default 1.
    pub rooms: Option<u16>,
    /// Adults in all rooms together. Default 2 per room.
    pub adults: Option<u16>,
    /// Ages of the children in all rooms together, in years.
    #[param(example = "5,8")]
    pub children_ages: Option<String>,
    /// The guests of each room, instead of `rooms`, `adults` and `children_ages`. Repeat it for
    /// each room: the number of adults, then a hyphen and the ages of the children
    /// (`party=2-5,8&party=1`). Without it, the guests are distributed over the rooms at the lowest
    /// price.
    #[param(schema_with = super::stay::party_schema)]
    #[serde(default)]
    pub party: Vec<String>,
    /// The guest's currency: that of `approx`, of `min_price` and `max_price`, and of the order by
    /// price. Default `THB`.
    #[param(example = "USD")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    /// Minimum price of the whole stay, in minor units of `currency`.
    pub min_price: Option<i64>,
    /// Maximum price of the whole stay, in minor units of `currency`.
    pub max_price: Option<i64>,
    /// One or more star ratings, separated by commas.
    #[param(example = "4,5")]
    pub stars: Option<String>,
    /// Required amenities, separated by commas.
    #[param(example = "pool,wifi")]
    pub amenities: Option<String>,
    #[param(value_type = Option<PropertyType>, inline, example = "resort")]
    pub property_type: Option<String>,
    #[param(inline)]
    pub meal_plan: Option<MealPlan>,
    /// Only offers with free cancellation at the time of booking.
    pub free_cancellation: Option<bool>,
    /// Default `recommended`; around a hotel, `distance`.
    #[param(inline)]
    pub sort: Option<SortWord>,
    /// Page size, 1 to 200. Default 50.
    pub limit: Option<usize>,
    /// `next_cursor` of the previous page, with the same query.
    pub cursor: Option<String>,
    #[param(inline)]
    pub lang: Option<Language>,
}

/// The digest of the query with the last key and hotel, and the version of the rates.
type Cursor = ([u8; 32], Option<u32>);

/// The sort order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SortWord {
    Recommended,
    Price,
    PriceDesc,
    Stars,
    Distance,
}

same_variants!(SortWord, Sort: Recommended, Price, PriceDesc, Stars, Distance);

impl SearchParams {
    pub fn check(&self) -> Result<SearchRequest, Problem> {
        let mut check = Check::new();
        let stay = check_stay("?", (&self.check_in, &self.check_out), &mut check);
        let party = check_party(self.party(), &mut check);
        let place = self.check_place(&mut check);
        let filters = self.check_filters(&mut check);
        let currency =
            self.currency.as_ref().map(|it| check_currency_at("?currency", it, &mut check));
        check.finish()?;
        let centred =
            !matches!(place, Some(SearchPlace::Area(Area::Province(_) | Area::Box { .. })));
        if self.sort == Some(SortWord::Distance) && !centred {
            return Err(no_centre());
        }
        let everywhere = Area::Box { west: 0, south: 0, east: 0, north: 0 };
        // A missing place has already added an error, so this fallback is never searched.
        let place = place.unwrap_or(SearchPlace::Area(everywhere));
        let sort = self.sort.map(Sort::from);
        let limit = limit(self.limit)?;
        let after = self.after()?;
        Ok(SearchRequest { place, stay, party, filters, sort, after, limit, currency, rates: None })
    }

    pub fn cursor(&self) -> Result<Option<Cursor>, Problem> {
        let Some(cursor) = &self.cursor else { return Ok(None) };
        Ok(Some(match decode_cursor::<36>(cursor) {
            Ok([bytes @ .., a, b, c, d]) => (bytes, Some(u32::from_be_bytes([a, b, c, d]))),
            Err(_) => (decode_cursor(cursor)?, None),
        }))
    }

    fn party(&self) -> PartyParams<'_> {
        PartyParams {
            rooms: self.rooms,
            adults: self.adults,
            children_ages: self.children_ages.as_deref(),
            party: &self.party,
        }
    }

    fn check_place(&self, check: &mut Check) -> Option<SearchPlace> {
        if self.radius_km.is_some() && self.near.is_none() {
            check.fault("?radius_km", "field.unexpected", "requires `near`");
        }
        match (&self.destination, &self.bbox, &self.near) {
            (Some(id), None, None) => check_destination(id, check),
            (None, Some(text), None) => check_box(text, check).map(SearchPlace::Area),
            (None, None, Some(text)) => {
                let radius_km = self.radius_km.unwrap_or(RADIUS_KM_DEFAULT);
                if !(0.0..=RADIUS_KM_MAX).contains(&radius_km) {
                    let detail = message!("must be between 0 and {high}", high = RADIUS_KM_MAX);
                    check.fault("?radius_km", "field.range", detail);
                    return None;
                }
                let [lat, lon] = degrees("?near", text, [90.0, 180.0], check)?;
                Some(SearchPlace::Area(circle(lat, lon, radius_km)))
            }
            _ => {
                let detail = "requires exactly one of `destination`, `bbox` and `near`";
                check.fault("?destination", "search.place", detail);
                None
            }
        }
    }

    fn check_filters(&self, check: &mut Check) -> Filters {
        for (pointer, price) in [("?min_price", self.min_price), ("?max_price", self.max_price)] {
            if price.is_some_and(|price| price < 0) {
                check.fault(pointer, "field.range", "must be at least 0");
            }
        }
        let property_type = self.property_type.as_ref().and_then(|word| {
            let position = words::property_type_position(word);
            if position.is_none() {
                let known = words::PROPERTY_TYPES.join(", ");
                check.fault(
                    "?property_type",
                    "word.unknown",
                    message!("must be one of {@names}", names = known),
                );
            }
            position
        });
        Filters {
            min_price: self.min_price.map(Amount),
            max_price: self.max_price.map(Amount),
            stars: check_stars(self.stars.as_deref(), check),
            amenities: check_amenities(self.amenities.as_deref(), check),
            property_type,
            meal_plan: self.meal_plan.map(Into::into),
            free_cancellation: self.free_cancellation.unwrap_or(false),
        }
    }

    /// Binds a cursor to the query, whatever its page and language.
    fn digest(&self) -> [u8; 8] {
        let mut question = Self { limit: None, cursor: None, lang: None, ..self.clone() };
        // The order of rooms and ages has no meaning.
        question.party.sort_unstable();
        question.children_ages = question.children_ages.map(|ages| {
            let mut ages: Vec<&str> = ages.split(',').map(str::trim).collect();
            ages.sort_unstable();
            ages.join(",")
        });
        digest_of(&question)
    }

    /// The key and hotel after which the page begins.
    pub fn after(&self) -> Result<Option<(i64, HotelId)>, Problem> {
        let Some((bytes, _)) = self.cursor()? else { return Ok(None) };
        let (digest, rest) = bytes.split_at(8);
        if digest != self.digest() {
            return Err(foreign_cursor());
        }
        let number =
            |bytes: &[u8]| bytes.iter().fold(0u128, |sum, byte| sum << 8 | u128::from(*byte));
        let (key, hotel) = rest.split_at(8);
        // The key has eight bytes, including the sign.
        let key = i64::from_be_bytes(key.try_into().unwrap_or_default());
        Ok(Some((key, HotelId(number(hotel)))))
    }

    /// The cursor of the page after this key and hotel, which has used these rates.
    pub fn cursor_after(&self, key: i64, hotel: HotelId, rates: Option<&Rates>) -> String {
        let mut bytes = Vec::with_capacity(36);
        bytes.extend_from_slice(&self.digest());
        bytes.extend_from_slice(&key.to_be_bytes());
        bytes.extend_from_slice(&hotel.0.to_be_bytes());
        bytes.extend(rates.into_iter().flat_map(|rates| rates.version.to_be_bytes()));
        encode_cursor(&bytes)
    }
}

/// A query that cannot be answered although each parameter is valid.
fn no_centre() -> Problem {
    let detail = "a province or a box has no centre: search with `near` or around a town, \
        a district or a hotel, or use another sort order";
    let mut problem = Problem::field("?sort", "search.no_centre", detail);
    problem.status = http::StatusCode::BAD_REQUEST;
    problem
}

fn check_destination(id: &str, check: &mut Check) -> Option<SearchPlace> {
    if let Ok(hotel) = id.parse::<HotelId>() {
        return Some(SearchPlace::Hotel(hotel));
    }
    let places = Gazetteer::get();
    let Some(found) = places.destination(id) else {
        if let Some(province) = places.province_named(id) {
            return Some(SearchPlace::Area(Area::Province(province.code)));
        }
        let detail = "must be an id of /v1/destinations, or a province";
        check.fault("?destination", "destination.unknown", detail);
        return None;
    };
    Some(SearchPlace::Area(match found.kind {
        Kind::Province => Area::Province(found.province),
        _ => circle(millionths(found.lat), millionths(found.lon), found.radius_km),
    }))
}

fn check_box(text: &str, check: &mut Check) -> Option<Area> {
    let [west, south, east, north] = degrees("?bbox", text, [180.0, 90.0, 180.0, 90.0], check)?;
    if west > east || south > north {
        let detail = "must be west,south,east,north with west ≤ east and south ≤ north";
        check.fault("?bbox", "field.range", detail);
        return None;
    }
    Some(Area::Box { west, south, east, north })
}

/// Reads `N` coordinates as millionths of degrees and checks their limits.
fn degrees<const N: usize>(
    pointer: &str,
    text: &str,
    bounds: [f64; N],
    check: &mut Check,
) -> Option<[i32; N]> {
    let parsed: Option<Vec<f64>> = text.split(',').map(|part| part.trim().parse().ok()).collect();
    let Some(values) = parsed.and_then(|values| <[f64; N]>::try_from(values).ok()) else {
        check.fault(
            pointer,
            "field.invalid",
            message!("must be {count} numbers separated by commas", count = N),
        );
        return None;
    };
    let outside = |(value, bound): (&f64, &f64)| !(-bound..=*bound).contains(value);
    if values.iter().zip(&bounds).any(outside) {
        let detail = "latitude must be -90 to 90, longitude -180 to 180";
        check.fault(pointer, "field.range", detail);
        return None;
    }
    Some(values.map(millionths))
}

fn circle(lat_e6: i32, lon_e6: i32, radius_km: f64) -> Area {
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "0 to 500 km")]
    let radius_m = (radius_km * 1_000.0).round() as u32;
    Area::Circle { lat_e6, lon_e6, radius_m }
}

fn millionths(degrees: f64) -> i32 {
    #[expect(clippy::cast_possible_truncation, reason = "degrees are at most ±180")]
    let millionths = (degrees * 1e6).round() as i32;
    millionths
}

fn check_stars(text: Option<&str>, check: &mut Check) -> u8 {
    let mut bits = 0;
    for part in text.into_iter().flat_map(|text| text.split(',')) {
        match part.trim().parse::<u8>() {
            Ok(stars @ 0..=5) => bits |= 1 << stars,
            _ => check.fault(
                "?stars",
                "field.range",
                "must be numbers from 0 to 5 separated by commas",
            ),
        }
    }
    bits
}

fn check_amenities(text: Option<&str>, check: &mut Check) -> u64 {
    let mut bits = 0;
    let given = text.into_iter().flat_map(|text| text.split(',')).take(LIST_ITEMS_MAX);
    for word in given.map(str::trim) {
        match words::amenity_bit(word) {
            Some(bit) => bits |= bit,
            None => {
                let detail = "must be known amenities separated by commas";
                check.fault("?amenities", "word.unknown", detail);
                break;
            }
        }
    }
    bits
}

#[cfg(test)]
mod tests;
