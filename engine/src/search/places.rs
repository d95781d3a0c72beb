//! Places: lists of hotels by province and by square of two grids. The writer updates them;
//! searches read immutable versions.
//!
//! A list has what searches need to know of hotels and their offerings, side by side, so that a
//! search reads memory from front to back and follows no pointers. It is divided into chunks, so
//! that a change of a hotel copies only one. **Invariant**: a hotel is exactly once in its
//! province's list and once in each of its squares.

use std::collections::BTreeMap;
use std::hash::Hash;
use std::sync::Arc;

use crate::catalogue::{Hotel, HotelStatus, Offering, TaxProfile};
use crate::ids::{HotelId, HotelIx};
use crate::money::Currency;
use crate::state::shared::Names;
use crate::zone;

/// Grid squares per degree.
const PER_DEGREE: i32 = 10;
/// Micro-degrees of one grid square.
const SQUARE_E6: i32 = 1_000_000 / PER_DEGREE;
/// The same of the fine grid, which keeps a few streets of a dense city cheap.
const FINE_E6: i32 = SQUARE_E6 / 10;
/// Most fine squares that one search looks up.
const FINE_SQUARES_MAX: i64 = 64;
/// Most grid squares that one search looks up. For a larger area it takes all hotels.
const SQUARES_MAX: i64 = 4_096;
/// Hotels of one chunk: about 20 KB with ten offerings each.
const CHUNK: usize = 64;
/// Upper bound for the micro-degrees of latitude in ten metres (90).
const E6_PER_10_M_MOST: u64 = 91;
/// Mean radius of the earth in metres (IUGG R₁).
const EARTH_M: f64 = 6_371_008.8;

/// The area of a search.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Area {
    /// Province code of DOPA, the Thai Department of Provincial Administration.
    Province(u8),
    /// Micro-degrees, inclusive; `west ≤ east`, `south ≤ north`.
    Box { west: i32, south: i32, east: i32, north: i32 },
    /// Within `radius_m` metres of a point.
    Circle { lat_e6: i32, lon_e6: i32, radius_m: u32 },
}

/// What a search needs to know of a hotel before it reads its calendars.
#[derive(Debug, Clone, Copy)]
pub struct Entry {
    pub hotel: HotelIx,
    pub id: HotelId,
    pub lat_e6: i32,
    pub lon_e6: i32,
    pub amenities: u64,
    pub province: u8,
    pub stars: u8,
    pub property_type: u8,
    pub sale: Sale,
    pub max_stay: u16,
    pub tax_profile: TaxProfile,
    /// Where its offerings end in the chunk; they begin where those of the previous hotel end.
    end: u32,
}

/// Whether a hotel is on sale, and whether it has the default time zone and currency. One byte, so
/// that an entry fills three quarters of a cache line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sale {
    Off,
    /// In the default zone and in baht: a search computes today and the reference rate only once.
    Home,
    /// In another zone or currency: both are computed for each hotel.
    Abroad,
}

impl Sale {
    fn of(hotel: &Hotel) -> Self {
        let is_home = hotel.zone.name() == zone::DEFAULT && hotel.draft.currency == Currency::THB;
        match hotel.status {
            HotelStatus::Live if is_home => Self::Home,
            HotelStatus::Live => Self::Abroad,
            _ => Self::Off,
        }
    }
}

/// Some hotels of a list, with all their offerings.
#[derive(Debug, Clone, Default)]
pub struct Chunk {
    entries: Vec<Entry>,
    offerings: Vec<Offering>,
    /// The lowest and the highest position of its hotels.
    hotels: Option<(HotelIx, HotelIx)>,
}

pub(super) type List = Arc<Vec<Arc<Chunk>>>;
type Grid = Names<(i16, i16), List>;

/// The lists by province and by grid square.
#[derive(Debug, Default)]
pub struct Places {
    provinces: Names<u8, List>,
    squares: Grid,
    fine_squares: Grid,
}

impl Chunk {
    /// The hotels, each with its offerings by room type, then plan.
    pub fn hotels(&self) -> impl Iterator<Item = (&Entry, &[Offering])> {
        let mut from = 0;
        self.entries.iter().map(move |entry| {
            let end = entry.end as usize;
            let offerings = self.offerings.get(from..end).unwrap_or_default();
            from = end;
            (entry, offerings)
        })
    }

    pub(super) const fn len(&self) -> usize {
        self.entries.len()
    }

    /// Orders the chunks of a circle by the distance of their square, and otherwise shuffles them.
    pub(super) fn turn(&self, area: Area) -> Option<(u32, u32)> {
        let first = self.entries.first()?;
        let middle = |e6: i32| e6 - e6.rem_euclid(SQUARE_E6) + SQUARE_E6 / 2;
        let distance = match area {
            Area::Circle { lat_e6, lon_e6, .. } => {
                distance_m((lat_e6, lon_e6), (middle(first.lat_e6), middle(first.lon_e6)))
            }
            _ => 0,
        };
        Some((distance, first.hotel.0.wrapping_mul(0x9e37_79b9)))
    }

    fn holds(&self, hotel: HotelIx) -> bool {
        self.hotels.is_some_and(|(first, last)| (first.0..=last.0).contains(&hotel.0))
            && self.entries.iter().any(|entry| entry.hotel == hotel)
    }

    fn push(&mut self, entry: Entry, offerings: &[Offering]) {
        self.offerings.extend_from_slice(offerings);
        // At most 64 hotels with 256 room types of 64 rate plans each: this fits.
        let end = u32::try_from(self.offerings.len()).unwrap_or(u32::MAX);
        self.entries.push(Entry { end, ..entry });
        let at = entry.hotel;
        let (first, last) = self.hotels.unwrap_or((at, at));
        self.hotels = Some((HotelIx(first.0.min(at.0)), HotelIx(last.0.max(at.0))));
    }

    /// A copy to publish, without spare capacity.
    fn finish(&self) -> Arc<Self> {
        Arc::new(self.clone())
    }

    /// A copy in which one hotel is updated, or removed if `now` is `None`.
    fn with(&self, hotel: HotelIx, now: Option<&Hotel>) -> Self {
        let mut changed = Self::default();
        for (entry, offerings) in self.hotels() {
            match now {
                _ if entry.hotel != hotel => changed.push(*entry, offerings),
                Some(now) => changed.push(Entry::of(now), &now.offerings),
                None => {}
            }
        }
        changed
    }
}

impl Entry {
    pub(super) fn of(hotel: &Hotel) -> Self {
        let draft = &hotel.draft;
        Self {
            hotel: hotel.ix,
            id: hotel.id,
            lat_e6: draft.lat_e6,
            lon_e6: draft.lon_e6,
            amenities: draft.amenities,
            province: draft.province,
            stars: draft.stars,
            property_type: draft.property_type,
            sale: Sale::of(hotel),
            max_stay: draft.max_stay,
            tax_profile: draft.tax_profile,
            end: 0,
        }
    }
}

impl Places {
    /// Updates a hotel in the lists of its place, and removes it from those of its earlier place.
    /// Writer only.
    pub(crate) fn place(&self, hotel: &Hotel, before: Option<&Hotel>) {
        relist(&self.provinces, hotel, before, |entry| entry.province);
        for (grid, side, _) in self.grids() {
            relist(grid, hotel, before, |entry| square(entry.lat_e6, entry.lon_e6, side));
        }
    }

    /// Each with the side of a square, and the most squares that a search looks up; the fine one first.
    const fn grids(&self) -> [(&Grid, i32, i64); 2] {
        [(&self.fine_squares, FINE_E6, FINE_SQUARES_MAX), (&self.squares, SQUARE_E6, SQUARES_MAX)]
    }

    /// Fills empty lists, without the copies that [`Self::place`] makes for each hotel.
    pub(crate) fn place_all(&self, hotels: &[Arc<Hotel>]) {
        fill(&self.provinces, hotels, |entry| entry.province);
        for (grid, side, _) in self.grids() {
            fill(grid, hotels, |entry| square(entry.lat_e6, entry.lon_e6, side));
        }
    }

    /// Lists that together contain every hotel of the area once, and perhaps some outside it.
    #[must_use]
    pub fn near(&self, area: Area) -> Vec<List> {
        let provinces = self.provinces.pin();
        let (west, south, east, north) = match area {
            Area::Province(code) => return provinces.get(&code).cloned().into_iter().collect(),
            Area::Box { west, south, east, north } => (west, south, east, north),
            Area::Circle { .. } => area.bounds(),
        };
        for (grid, side, most) in self.grids() {
            let (lat0, lon0) = square(south, west, side);
            let (lat1, lon1) = square(north, east, side);
            let squares =
                (i64::from(lat1) - i64::from(lat0) + 1) * (i64::from(lon1) - i64::from(lon0) + 1);
            if squares <= most {
                let columns = move |lat| (lon0..=lon1).map(move |lon| (lat, lon));
                let known = grid.pin();
                let found = (lat0..=lat1).flat_map(columns).filter_map(|square| known.get(&square));
                return found.cloned().collect();
            }
        }
        // A budget takes the nearest squares of a circle.
        match area {
            Area::Circle { .. } => self.squares.pin().values().cloned().collect(),
            _ => provinces.values().cloned().collect(),
        }
    }
}

fn relist<K: Eq + Hash>(
    lists: &Names<K, List>,
    hotel: &Hotel,
    before: Option<&Hotel>,
    key: impl Fn(&Entry) -> K,
) {
    let new = key(&Entry::of(hotel));
    if let Some(old) = before.map(|before| key(&Entry::of(before))).filter(|old| *old != new) {
        rewrite(lists, old, |list| take(list, hotel.ix));
    }
    rewrite(lists, new, |list| put(list, hotel));
}

fn fill<K: Ord + Hash>(lists: &Names<K, List>, hotels: &[Arc<Hotel>], key: impl Fn(&Entry) -> K) {
    let mut places = BTreeMap::<K, Vec<Chunk>>::new();
    for hotel in hotels {
        let entry = Entry::of(hotel);
        let list = places.entry(key(&entry)).or_default();
        let mut chunk = list.pop_if(|chunk| chunk.entries.len() < CHUNK).unwrap_or_default();
        chunk.push(entry, &hotel.offerings);
        list.push(chunk);
    }
    for (key, list) in places {
        lists.pin().insert(key, Arc::new(list.iter().map(Chunk::finish).collect()));
    }
}

/// Updates the hotel in its chunk, or adds it to the first chunk with room.
fn put(list: &mut Vec<Arc<Chunk>>, hotel: &Hotel) {
    if let Some(chunk) = list.iter_mut().find(|chunk| chunk.holds(hotel.ix)) {
        *chunk = chunk.with(hotel.ix, Some(hotel)).finish();
        return;
    }
    let entry = Entry::of(hotel);
    match list.iter_mut().find(|chunk| chunk.entries.len() < CHUNK) {
        Some(chunk) => {
            let mut longer = Chunk::clone(chunk);
            longer.push(entry, &hotel.offerings);
            *chunk = longer.finish();
        }
        None => {
            let mut chunk = Chunk::default();
            chunk.push(entry, &hotel.offerings);
            list.push(chunk.finish());
        }
    }
}

fn take(list: &mut Vec<Arc<Chunk>>, hotel: HotelIx) {
    for chunk in list.iter_mut().filter(|chunk| chunk.holds(hotel)) {
        *chunk = chunk.with(hotel, None).finish();
    }
    list.retain(|chunk| !chunk.entries.is_empty());
}

/// Publishes a changed copy of one list.
fn rewrite<K: Eq + Hash>(
    lists: &Names<K, List>,
    key: K,
    change: impl FnOnce(&mut Vec<Arc<Chunk>>),
) {
    let lists = lists.pin();
    let mut list = lists.get(&key).map(|list| list.as_ref().clone()).unwrap_or_default();
    change(&mut list);
    lists.insert(key, Arc::new(list));
}

#[allow(clippy::cast_possible_truncation)] // ±180 degrees are ±18,000 fine squares.
fn square(lat_e6: i32, lon_e6: i32, side_e6: i32) -> (i16, i16) {
    (lat_e6.div_euclid(side_e6) as i16, lon_e6.div_euclid(side_e6) as i16)
}

impl Area {
    /// West, south, east, north in micro-degrees. A circle that contains a pole or crosses the date
    /// line is cut off.
    #[must_use]
    #[allow(clippy::cast_possible_truncation)] // Clamped to the globe before the cast.
    pub fn bounds(self) -> (i32, i32, i32, i32) {
        match self {
            Self::Province(_) => (-180_000_000, -90_000_000, 180_000_000, 90_000_000),
            Self::Box { west, south, east, north } => (west, south, east, north),
            Self::Circle { lat_e6, lon_e6, radius_m } => {
                let (lat, lon) = (f64::from(lat_e6) / 1e6, f64::from(lon_e6) / 1e6);
                // Distances are rounded down to metres.
                let lat_span = ((f64::from(radius_m) + 2.0) / EARTH_M).to_degrees();
                let shrink = lat.to_radians().cos().max(0.01);
                let lon_span = lat_span / shrink;
                let e6 = |degrees: f64, most: f64| (degrees.clamp(-most, most) * 1e6) as i32;
                (
                    e6(lon - lon_span, 180.0),
                    e6(lat - lat_span, 90.0),
                    e6(lon + lon_span, 180.0),
                    e6(lat + lat_span, 90.0),
                )
            }
        }
    }

    /// `None` if a point lies outside the area. Otherwise its distance in metres from the centre,
    /// if the area has one.
    #[must_use]
    pub fn contains(self, province: u8, lat_e6: i32, lon_e6: i32) -> Option<Option<u32>> {
        match self {
            Self::Province(code) => (code == province).then_some(None),
            Self::Box { west, south, east, north } => {
                let inside = (south..=north).contains(&lat_e6) && (west..=east).contains(&lon_e6);
                inside.then_some(None)
            }
            Self::Circle { lat_e6: lat, lon_e6: lon, radius_m } => {
                // Most hotels that the grid squares add to the circle lie north or south of it.
                // Excluding them first saves the sines.
                let north = i64::from(lat_e6).abs_diff(i64::from(lat));
                if north / E6_PER_10_M_MOST > u64::from(radius_m) / 10 {
                    return None;
                }
                let distance = distance_m((lat, lon), (lat_e6, lon_e6));
                (distance <= radius_m).then_some(Some(distance))
            }
        }
    }
}

/// Great-circle distance (haversine) in metres; points are latitude and longitude in micro-degrees.
#[must_use]
#[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)] // At most 20,015,115 m.
pub fn distance_m(a: (i32, i32), b: (i32, i32)) -> u32 {
    let radians = |e6: i32| (f64::from(e6) / 1e6).to_radians();
    let (lat_a, lat_b) = (radians(a.0), radians(b.0));
    let half_lat = ((lat_b - lat_a) / 2.0).sin();
    let half_lon = ((radians(b.1) - radians(a.1)) / 2.0).sin();
    let chord = half_lat * half_lat + lat_a.cos() * lat_b.cos() * half_lon * half_lon;
    (2.0 * EARTH_M * chord.sqrt().clamp(0.0, 1.0).asin()) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bangkok_to_chiang_mai_is_about_580_km() {
        let distance = distance_m((13_756_331, 100_501_765), (18_787_747, 98_993_128));
        assert!((575_000..595_000).contains(&distance), "{distance}");
        assert_eq!(distance_m((13_756_331, 100_501_765), (13_756_331, 100_501_765)), 0);
    }

    #[test]
    fn a_circle_lies_within_its_bounds() {
        let area = Area::Circle { lat_e6: 7_880_000, lon_e6: 98_390_000, radius_m: 25_000 };
        let (west, south, east, north) = area.bounds();
        for (lat, lon) in [
            (south + 10, 98_390_000),
            (7_880_000, west + 10),
            (7_880_000, east - 10),
            (north - 10, 98_390_000),
        ] {
            let distance = distance_m((7_880_000, 98_390_000), (lat, lon));
            assert!((24_900..=25_010).contains(&distance), "{distance}");
        }
    }
}
