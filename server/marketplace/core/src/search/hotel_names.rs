//! Hotel names, prepared for suggestions while typing.
//!
//! Each query compares the entries with the catalogue, so no updates are needed and a new name is
//! found at once. **Invariant:** an entry's keys belong to the record stored with them.

use std::sync::Arc;

use arc_swap::ArcSwap;
use holdfast_api_types::destination::{Named, Rank};
use holdfast_api_types::gazetteer::{Key, Kind, Query, Score};
use holdfast_engine::Reader;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelIx;

use super::is_listed;

/// A hotel with its Thai and English names.
#[derive(Clone)]
struct Entry {
    hotel: Arc<Hotel>,
    keys: Arc<[Key; 2]>,
}

/// All hotels, by position.
#[derive(Default)]
pub struct HotelNames {
    entries: ArcSwap<Vec<Entry>>,
}

impl HotelNames {
    pub fn new() -> Self {
        Self::default()
    }

    /// The best `most` of the listed hotels whose name may start with the text and whose rank
    /// `is_due`, in no order.
    pub fn suggest(
        &self,
        reader: &Reader,
        text: &str,
        most: usize,
        is_due: impl Fn(Rank<'static>) -> bool,
    ) -> Vec<(Rank<'static>, Arc<Hotel>)> {
        let query = Query::new(text);
        if query.is_empty() {
            return Vec::new();
        }
        let entries = self.current(reader);
        let listed = entries.iter().filter(|entry| is_listed(&entry.hotel));
        let ranked = listed.filter_map(|Entry { hotel, keys }| {
            let score = Score::best(keys.iter(), &query, Kind::Hotel, hotel.draft.stars.into())?;
            Some(((score.to_bytes(), Named::Hotel(hotel.id)), hotel))
        });
        let mut found: Vec<_> = ranked.filter(|(rank, _)| is_due(*rank)).collect();
        if found.len() > most {
            found.select_nth_unstable_by_key(most, |(rank, _)| *rank);
            found.truncate(most);
        }
        found.into_iter().map(|(rank, hotel)| (rank, Arc::clone(hotel))).collect()
    }

    /// The entries, updated to the current catalogue. Two callers may both do the work; either
    /// result is complete.
    fn current(&self, reader: &Reader) -> Arc<Vec<Entry>> {
        let known = self.entries.load_full();
        let hotels: Vec<Arc<Hotel>> =
            (0..reader.hotels_count()).filter_map(|at| reader.hotel(HotelIx(at))).collect();
        let stands = |(entry, hotel): (&Entry, &Arc<Hotel>)| Arc::ptr_eq(&entry.hotel, hotel);
        if known.len() == hotels.len() && known.iter().zip(&hotels).all(stands) {
            return known;
        }
        let entries = hotels.into_iter().enumerate().map(|(at, hotel)| {
            let same = known.get(at).filter(|entry| entry.hotel.draft.name == hotel.draft.name);
            let keys = same.map_or_else(|| keys_of(&hotel), |entry| Arc::clone(&entry.keys));
            Entry { hotel, keys }
        });
        let entries = Arc::new(entries.collect::<Vec<_>>());
        self.entries.store(Arc::clone(&entries));
        entries
    }
}

fn keys_of(hotel: &Hotel) -> Arc<[Key; 2]> {
    let name = &hotel.draft.name;
    Arc::new([Key::new(&name.th), Key::new(&name.en)])
}
