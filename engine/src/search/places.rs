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

use super::area::{Area, distance_m};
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
const FINE_E6: i32 = SQUARE_E6 / FINE_PER_SIDE as i32;
const FINE_PER_SIDE: i16 = 10;
/// Most fine squares that one search looks up.
const FINE_SQUARES_MAX: i64 = 64;
/// Most grid squares that one search looks up. For a larger area it takes all hotels.
const SQUARES_MAX: i64 = 4_096;
/// A square with more chunks than this is dense.
const SPARSE_CHUNKS: usize = 4;
/// Hotels of one chunk: about 20 KB with ten offerings each.
const CHUNK: usize = 64;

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
    /// Without them, a search with children need not read the hotel's record.
    pub has_age_bands: bool,
    /// Where its offerings end in the chunk; they begin where those of the previous hotel end.
    end: u32,
}

/// Whether a hotel is on sale, and whether it has the default time zone and currency.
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
    /// The south, north, west and east of its hotels, in micro-degrees.
    extent: Option<[i32; 4]>,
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

    /// Orders the chunks of a circle by the nearest point of their extent, and otherwise shuffles them.
    pub(super) fn turn(&self, area: Area) -> Option<(u32, u32)> {
        let first = self.entries.first()?;
        let [south, north, west, east] = self.extent?;
        let distance = match area {
            Area::Circle { lat_e6, lon_e6, .. } => {
                distance_m((lat_e6, lon_e6), (lat_e6.clamp(south, north), lon_e6.clamp(west, east)))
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
        let Entry { lat_e6: lat, lon_e6: lon, .. } = entry;
        let [south, north, west, east] = self.extent.unwrap_or([lat, lat, lon, lon]);
        self.extent = Some([south.min(lat), north.max(lat), west.min(lon), east.max(lon)]);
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
            has_age_bands: !draft.age_bands.0.is_empty(),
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

    /// Like [`Self::near`]. If a circle has more than `most` hotels, its dense squares are divided
    /// into fine ones, so that a budget can take the nearest streets.
    pub(super) fn for_budget(&self, area: Area, most: usize) -> Vec<List> {
        let lists = self.near(area);
        if !matches!(area, Area::Circle { .. }) || count_hotels(&lists) <= most {
            return lists;
        }
        let fine = self.fine_squares.pin();
        let mut divided = Vec::new();
        for list in lists {
            let Some((lat, lon)) = dense_square(&list) else {
                divided.push(list);
                continue;
            };
            let within = |at: i16| at * FINE_PER_SIDE..(at + 1) * FINE_PER_SIDE;
            let squares = within(lat).flat_map(|lat| within(lon).map(move |lon| (lat, lon)));
            divided.extend(squares.filter_map(|square| fine.get(&square)).cloned());
        }
        divided
    }
}

pub(super) fn count_hotels(lists: &[List]) -> usize {
    lists.iter().flat_map(|list| list.iter()).map(|chunk| chunk.len()).sum()
}

/// The grid square of a list that is dense and lies in more than one fine square.
fn dense_square(list: &List) -> Option<(i16, i16)> {
    let first = list.get(SPARSE_CHUNKS)?.entries.first()?;
    let of = |entry: &Entry, side| square(entry.lat_e6, entry.lon_e6, side);
    let mut entries = list.iter().flat_map(|chunk| &chunk.entries);
    entries.any(|entry| of(entry, FINE_E6) != of(first, FINE_E6)).then(|| of(first, SQUARE_E6))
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
