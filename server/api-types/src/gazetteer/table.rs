//! The embedded tables and what is derived from them: radii of provinces, coordinates of districts,
//! duplicates.
//!
//! Owns the format of `assets/geo/*.csv`. The tables are part of the binary and its tests read
//! them, so an error in them is a build defect: reading panics instead of serving part of the
//! country. **Invariant**: destinations are in the order provinces, cities, areas, districts, each
//! in table order.

use std::collections::HashMap;

use super::rows::{number, rows};
use super::{Destination, Kind, Province, Region, distance_km};

const PROVINCES: &str = include_str!("../../assets/geo/provinces.csv");
const CITIES: &str = include_str!("../../assets/geo/cities.csv");
const AREAS: &str = include_str!("../../assets/geo/areas.csv");
const DISTRICTS: &str = include_str!("../../assets/geo/districts.csv");
const ALIASES: &str = include_str!("../../assets/geo/aliases.csv");

const BANGKOK: u8 = 10;
/// Search radius of a district around its town; those of the capital are smaller.
const DISTRICT_RADIUS_KM: f64 = 15.0;
const QUARTER_RADIUS_KM: f64 = 5.0;
/// Limits of a province's radius, which is a tenth larger than the distance to its outermost town.
const PROVINCE_RADIUS_KM: (f64, f64) = (15.0, 150.0);
/// How many inhabitants one point of a place's popularity (0–100) counts for.
const WEIGHT_PER_POPULARITY: u32 = 2_000;

pub(super) struct Tables {
    pub provinces: Vec<Province>,
    pub destinations: Vec<Destination>,
    /// Destination id → the one to suggest instead.
    pub twins: HashMap<String, String>,
    /// (name, destination id).
    pub aliases: Vec<(&'static str, &'static str)>,
}

struct DistrictRow {
    code: u16,
    name_th: &'static str,
    name_en: &'static str,
}

pub(super) fn read() -> Tables {
    let provinces: Vec<_> = rows(PROVINCES).map(province).collect();
    let cities: Vec<_> = rows(CITIES).map(city).collect();
    let mut twins = HashMap::new();
    let mut destinations: Vec<Destination> =
        provinces.iter().map(|province| whole_province(province, &cities)).collect();
    destinations.extend(cities.into_iter().map(|(city, _)| city));
    destinations.extend(rows(AREAS).map(area));
    let towns: HashMap<String, usize> =
        destinations.iter().enumerate().map(|(at, place)| (place.id.clone(), at)).collect();
    for [code, name_th, name_en, seat] in rows(DISTRICTS) {
        let row = DistrictRow { code: number(code), name_th, name_en };
        let seat = towns.get(&format!("cty_{seat}")).copied();
        let named = seat.or_else(|| area_named(&destinations, &row));
        let town = named.and_then(|at| destinations.get(at));
        let (place, twin) = district(&row, town, &destinations);
        twins.extend(twin);
        destinations.push(place);
    }
    // Bangkok is both a province and a town: suggest the province.
    if let Some(bangkok) = provinces.iter().find(|province| province.code == BANGKOK) {
        twins.insert(bangkok.capital.clone(), format!("prv_{BANGKOK}"));
    }
    let aliases = rows(ALIASES).map(|[alias, destination]| (alias, destination)).collect();
    Tables { provinces, destinations, twins, aliases }
}

fn province([code, name_th, name_en, region, capital, lat, lon]: [&'static str; 7]) -> Province {
    let region = match region {
        "Central" => Region::Central,
        "East" => Region::East,
        "North" => Region::North,
        "Northeast" => Region::Northeast,
        "South" => Region::South,
        "West" => Region::West,
        other => unreachable!("the table of provinces names a region {other:?}"),
    };
    Province {
        code: number(code),
        name_th,
        name_en,
        region,
        capital: format!("cty_{capital}"),
        lat: number(lat),
        lon: number(lon),
    }
}

fn whole_province(province: &Province, cities: &[(Destination, u32)]) -> Destination {
    let inside = cities.iter().filter(|(city, _)| city.province == province.code);
    let outermost = inside
        .clone()
        .map(|(city, _)| distance_km((province.lat, province.lon), (city.lat, city.lon)))
        .fold(0.0, f64::max);
    Destination {
        id: format!("prv_{}", province.code),
        kind: Kind::Province,
        name_th: province.name_th,
        name_en: province.name_en,
        province: province.code,
        lat: province.lat,
        lon: province.lon,
        radius_km: (outermost * 1.1).clamp(PROVINCE_RADIUS_KM.0, PROVINCE_RADIUS_KM.1).ceil(),
        weight: inside.map(|(_, population)| population).sum(),
    }
}

/// A town, and its inhabitants.
fn city(row: [&'static str; 9]) -> (Destination, u32) {
    let [geonameid, province, name_th, name_en, lat, lon, population, radius_km, popularity] = row;
    let population: u32 = number(population);
    let city = Destination {
        id: format!("cty_{geonameid}"),
        kind: Kind::City,
        name_th,
        name_en,
        province: number(province),
        lat: number(lat),
        lon: number(lon),
        radius_km: number(radius_km),
        weight: population.max(number::<u32>(popularity) * WEIGHT_PER_POPULARITY),
    };
    (city, population)
}

fn area(row: [&'static str; 8]) -> Destination {
    let [slug, province, name_th, name_en, lat, lon, radius_km, popularity] = row;
    Destination {
        id: format!("are_{slug}"),
        kind: Kind::Area,
        name_th,
        name_en,
        province: number(province),
        lat: number(lat),
        lon: number(lon),
        radius_km: number(radius_km),
        weight: number::<u32>(popularity) * WEIGHT_PER_POPULARITY,
    }
}

fn area_named(places: &[Destination], row: &DistrictRow) -> Option<usize> {
    places.iter().position(|place| {
        place.kind == Kind::Area
            && u16::from(place.province) == row.code / 100
            && place.name_en == row.name_en
    })
}

/// Places a district at its town if that is known, otherwise at its province's capital. Decides
/// which of the two to suggest: the district in Bangkok, where people use the "khet" names, and the
/// town elsewhere.
fn district(
    row: &DistrictRow,
    town: Option<&Destination>,
    places: &[Destination],
) -> (Destination, Option<(String, String)>) {
    let id = format!("dst_{}", row.code);
    let code = u8::try_from(row.code / 100).unwrap_or_default();
    let at = town.or_else(|| places.iter().find(|place| place.province == code));
    let twin = town.map(|town| match code {
        BANGKOK => (town.id.clone(), id.clone()),
        _ => (id.clone(), town.id.clone()),
    });
    let radius_km = match (town, at) {
        (Some(_), _) if code == BANGKOK => QUARTER_RADIUS_KM,
        (Some(_), _) => DISTRICT_RADIUS_KM,
        (None, province) => province.map_or(DISTRICT_RADIUS_KM, |place| place.radius_km),
    };
    let place = Destination {
        id,
        kind: Kind::District,
        name_th: row.name_th,
        name_en: row.name_en,
        province: code,
        lat: at.map_or(0.0, |place| place.lat),
        lon: at.map_or(0.0, |place| place.lon),
        radius_km,
        weight: town.map_or(0, |town| town.weight),
    };
    (place, twin)
}
