//! Places in Thailand: provinces, towns, areas and districts, with coordinates and names in Thai
//! and English, and suggestions while typing.
//!
//! Owns the embedded tables (`assets/geo`, sources in its NOTICE) and the matching of names. Hotels
//! are matched by the same rules through [`Key`] and [`Score`], but are stored elsewhere.
//! **Invariant**: every destination is in one of the 77 provinces, and its id never changes between
//! versions.

mod fold;
mod named;
pub mod rows;
mod suggest;
mod table;

use std::collections::HashMap;
use std::sync::LazyLock;

use holdfast_engine::catalogue::Hotel;
use serde::Serialize;
use utoipa::ToSchema;

pub use fold::{Key, Match, Query, containing, fold};
pub use suggest::{SCORE_BYTES, Score};

/// A province of Thailand by its administrative code, which is also its ISO 3166-2:TH number.
#[derive(Clone, Debug, PartialEq)]
pub struct Province {
    pub code: u8,
    pub name_th: &'static str,
    pub name_en: &'static str,
    pub region: Region,
    /// The destination id of its capital.
    pub capital: String,
    /// The capital's point, in degrees.
    pub lat: f64,
    pub lon: f64,
}

impl Province {
    /// The ISO 3166-2 code, such as `TH-83`.
    #[must_use]
    pub fn iso(&self) -> String {
        format!("TH-{:02}", self.code)
    }
}

/// The six geographical regions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Region {
    Central,
    East,
    North,
    Northeast,
    South,
    West,
}

/// The kind of a suggestion.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = DestinationKind)]
pub enum Kind {
    /// One of the 77 provinces, including Bangkok.
    Province,
    /// A town.
    City,
    /// A beach, island or district with a well-known name.
    Area,
    District,
    Hotel,
}

/// A place that can be the centre of a search.
#[derive(Clone, Debug, PartialEq)]
pub struct Destination {
    /// `prv_10`, `cty_1609350`, `are_chaweng`, `dst_1001`.
    pub id: String,
    pub kind: Kind,
    pub name_th: &'static str,
    pub name_en: &'static str,
    pub province: u8,
    pub lat: f64,
    pub lon: f64,
    /// The usual search radius around the place.
    pub radius_km: f64,
    /// Inhabitants, or more for popular places; 0 if unknown.
    pub weight: u32,
}

/// All places, read once from the embedded tables.
#[derive(Debug)]
pub struct Gazetteer {
    provinces: Vec<Province>,
    destinations: Vec<Destination>,
    by_id: HashMap<String, usize>,
    index: suggest::Index,
    named: named::Provinces,
}

impl Gazetteer {
    /// The gazetteer of this process; the first call reads the tables (a few milliseconds).
    pub fn get() -> &'static Self {
        static GAZETTEER: LazyLock<Gazetteer> = LazyLock::new(Gazetteer::read);
        &GAZETTEER
    }

    fn read() -> Self {
        let table::Tables { provinces, destinations, twins, aliases } = table::read();
        let by_id: HashMap<_, _> =
            destinations.iter().enumerate().map(|(at, place)| (place.id.clone(), at)).collect();
        let index = suggest::Index::new(&destinations, &twins, &aliases, &by_id);
        let named = named::Provinces::new(&provinces, &aliases);
        Self { provinces, destinations, by_id, index, named }
    }

    /// All 77, by ascending code.
    #[must_use]
    pub fn provinces(&self) -> &[Province] {
        &self.provinces
    }

    #[must_use]
    pub fn province(&self, code: u8) -> Option<&Province> {
        let at = self.provinces.binary_search_by_key(&code, |province| province.code).ok()?;
        self.provinces.get(at)
    }

    /// The province that a text names: by its ISO 3166-2 code or number (`TH-83`, `th-83`, `83`),
    /// or by its Thai or English name, with or without spaces and the word for "province".
    #[must_use]
    pub fn province_named(&self, text: &str) -> Option<&Province> {
        self.province(self.named.find(text)?)
    }

    /// Kilometres from a point to the nearest known place of a province.
    #[must_use]
    pub fn distance_to_province_km(&self, code: u8, point: (f64, f64)) -> Option<f64> {
        self.destinations
            .iter()
            .filter(|place| place.province == code && place.kind != Kind::District)
            .map(|place| distance_km(point, (place.lat, place.lon)))
            .min_by(f64::total_cmp)
    }

    /// Every destination, provinces first.
    #[must_use]
    pub fn destinations(&self) -> &[Destination] {
        &self.destinations
    }

    /// The destination with this id.
    #[must_use]
    pub fn destination(&self, id: &str) -> Option<&Destination> {
        self.destinations.get(*self.by_id.get(id)?)
    }

    /// The destinations whose names may start with `text`, best first, then by id; with scores, so
    /// that hotels can be merged in.
    #[must_use]
    pub fn suggest(&self, text: &str) -> Vec<(Score, &Destination)> {
        if let Some(code) = named::iso_code(text)
            && let Some(place) = self.destination(&format!("prv_{code}"))
        {
            return vec![(Score::new(Match::Exact, Kind::Province, place.weight), place)];
        }
        self.index.search(&Query::new(text), &self.destinations)
    }

    /// The nearest town or beach that a hotel lies in.
    #[must_use]
    pub fn town_of(&self, hotel: &Hotel) -> Option<&Destination> {
        let draft = &hotel.draft;
        let point = (f64::from(draft.lat_e6) / 1e6, f64::from(draft.lon_e6) / 1e6);
        self.destinations
            .iter()
            .filter(|it| {
                it.province == draft.province && matches!(it.kind, Kind::City | Kind::Area)
            })
            .map(|town| (distance_km(point, (town.lat, town.lon)), town))
            .filter(|(km, town)| *km <= town.radius_km)
            .min_by(|(a, _), (b, _)| a.total_cmp(b))
            .map(|(_, town)| town)
    }

    /// The town nearest to a point and its distance in kilometres.
    #[must_use]
    pub fn nearest_city(&self, lat: f64, lon: f64) -> Option<(&Destination, f64)> {
        self.destinations
            .iter()
            .filter(|place| place.kind == Kind::City)
            .map(|place| (place, distance_km((lat, lon), (place.lat, place.lon))))
            .min_by(|(_, a), (_, b)| a.total_cmp(b))
    }
}

/// Great-circle distance in kilometres between two points in degrees (haversine, mean Earth
/// radius).
#[must_use]
pub fn distance_km(from: (f64, f64), to: (f64, f64)) -> f64 {
    const EARTH_RADIUS_KM: f64 = 6_371.0;
    let lat_a = from.0.to_radians();
    let lat_b = to.0.to_radians();
    let across = (lat_b - lat_a) / 2.0;
    let along = (to.1 - from.1).to_radians() / 2.0;
    let chord = across.sin().powi(2) + lat_a.cos() * lat_b.cos() * along.sin().powi(2);
    2.0 * EARTH_RADIUS_KM * chord.sqrt().min(1.0).asin()
}

#[cfg(test)]
mod tests;
