//! Hotel names, prepared for suggestions while typing.
//!
//! Each query compares the entries with the catalogue, so no updates are needed and a new name is
//! found at once. **Invariant:** an entry's keys belong to the record stored with them.

use std::sync::Arc;

use arc_swap::ArcSwap;
use holdfast_api_types::gazetteer::{Key, Kind, Query, Score};
use holdfast_engine::Reader;
use holdfast_engine::catalogue::{Hotel, HotelStatus};
use holdfast_engine::ids::{HotelId, HotelIx};
use holdfast_engine::search::Filters;

use crate::search::destinations::SuggestRequest;

/// A hotel with its Thai and English names.
#[derive(Clone)]
struct Named {
    hotel: Arc<Hotel>,
    keys: Arc<[Key; 2]>,
}

/// All hotels, by position.
pub struct HotelNames {
    entries: ArcSwap<Vec<Named>>,
}

impl HotelNames {
    pub fn new() -> Self {
        Self { entries: ArcSwap::from_pointee(Vec::new()) }
    }

    /// Live hotels whose name may start with the text, best first, then by id; at most the requested
    /// number.
    pub fn suggest(
        &self,
        reader: &Reader,
        asked: SuggestRequest<'_>,
    ) -> Vec<(Score, HotelId, HotelIx)> {
        let query = Query::new(asked.text);
        if query.is_empty() {
            return Vec::new();
        }
        let entries = self.current(reader);
        let live = entries.iter().filter(|entry| entry.hotel.status == HotelStatus::Live);
        let live = live.filter(|entry| entry.hotel.draft.property_type != Filters::TEST_HOTEL);
        let mut found: Vec<(Score, HotelId, HotelIx)> = live
            .filter_map(|entry| {
                let weight = u32::from(entry.hotel.draft.stars);
                let score = Score::best(entry.keys.iter(), &query, Kind::Hotel, weight)?;
                let (id, ix) = (entry.hotel.id, entry.hotel.ix);
                asked.is_hotel_due(score, id).then_some((score, id, ix))
            })
            .collect();
        if found.len() > asked.most {
            found.select_nth_unstable(asked.most);
            found.truncate(asked.most);
        }
        found.sort_unstable();
        found
    }

    /// The entries, updated to the current catalogue. Two callers may both do the work; either
    /// result is complete.
    fn current(&self, reader: &Reader) -> Arc<Vec<Named>> {
        let known = self.entries.load_full();
        let hotels: Vec<Arc<Hotel>> =
            (0..reader.hotels_count()).filter_map(|at| reader.hotel(HotelIx(at))).collect();
        let stands = |(entry, hotel): (&Named, &Arc<Hotel>)| Arc::ptr_eq(&entry.hotel, hotel);
        if known.len() == hotels.len() && known.iter().zip(&hotels).all(stands) {
            return known;
        }
        let entries = hotels.into_iter().enumerate().map(|(at, hotel)| {
            let same = known.get(at).filter(|entry| entry.hotel.draft.name == hotel.draft.name);
            let keys = same.map_or_else(|| keys_of(&hotel), |entry| Arc::clone(&entry.keys));
            Named { hotel, keys }
        });
        let entries = Arc::new(entries.collect::<Vec<_>>());
        self.entries.store(Arc::clone(&entries));
        entries
    }
}

impl Default for HotelNames {
    fn default() -> Self {
        Self::new()
    }
}

fn keys_of(hotel: &Hotel) -> Arc<[Key; 2]> {
    let name = &hotel.draft.name;
    Arc::new([Key::new(&name.th), Key::new(&name.en)])
}
