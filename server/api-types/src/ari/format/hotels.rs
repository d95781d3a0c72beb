//! The hotels that a table may be about, for finding ids by names and codes.

mod directory;

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_engine::Reader;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{HotelId, PartnerId};

use self::directory::spellings;
pub use self::directory::{Directory, RatePlanEntry, RoomTypeEntry, name_key};
pub(crate) use self::directory::{Index, Named, is_id};

/// Gives the hotel's own codes, by the ids of its room types and rate plans as text.
pub type Codes = Arc<dyn Fn(&Hotel) -> HashMap<String, String> + Send + Sync>;

/// Some hotels; by default none. Each is read when it is first needed, and keeps those names.
#[derive(Clone, Default)]
pub struct Hotels {
    catalogue: Option<Catalogue>,
    /// From the ids and names of hotels to the id, unless several hotels have the name.
    ids: Option<HashMap<String, Option<String>>>,
    only: Option<String>,
    read: HashMap<String, Arc<Index>>,
    /// From the id of a room type to that of its hotel.
    owners: HashMap<String, String>,
}

#[derive(Clone)]
struct Catalogue {
    reader: Reader,
    partner: PartnerId,
    codes: Codes,
}

impl Hotels {
    /// The one `hotel` of a job, or else all hotels of the partner.
    pub fn of(reader: Reader, partner: PartnerId, hotel: Option<HotelId>, codes: Codes) -> Self {
        let only = hotel.map(|id| id.to_string());
        let ids = only.is_some().then(HashMap::new);
        Self { catalogue: Some(Catalogue { reader, partner, codes }), ids, only, ..Self::default() }
    }

    /// For a client, which has read them from the API.
    pub fn listed(directories: Vec<Directory>) -> Self {
        let mut hotels = Self::default();
        hotels.list(directories.iter().map(|it| (it.id.clone(), spellings(&it.name))).collect());
        for directory in directories {
            hotels.add(directory);
        }
        hotels
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.catalogue.is_none() && self.read.is_empty()
    }

    /// The hotel of a row: the only one, that of the room type's id, or that of the id or name.
    pub(crate) fn find(&mut self, hotel: &str, room_type: &str) -> Option<Arc<Index>> {
        if let (None, Some(Catalogue { reader, partner, .. })) = (&self.ids, &self.catalogue) {
            let own = reader.hotels_of(*partner);
            let own = own.iter().filter_map(|ix| reader.hotel(*ix));
            let names = own.map(|it| (it.id.to_string(), spellings(&it.draft.name))).collect();
            self.list(names);
        }
        let known = self.only.as_ref().or_else(|| self.owners.get(room_type));
        if let Some(index) = known.and_then(|id| self.read.get(id)) {
            return Some(Arc::clone(index));
        }
        let named = || self.ids.as_ref()?.get(&name_key(hotel))?.clone();
        let id = self.only.clone().or_else(|| self.owner(room_type)).or_else(named)?;
        if let Some(index) = self.read.get(&id) {
            return Some(Arc::clone(index));
        }
        let Catalogue { reader, partner, codes } = self.catalogue.as_ref()?;
        let hotel = reader.hotel_by_id(id.parse().ok()?).filter(|it| it.partner == *partner)?;
        let directory = Directory::of(reader, &hotel, &codes(&hotel));
        Some(self.add(directory))
    }

    fn owner(&self, room_type: &str) -> Option<String> {
        let reader = &self.catalogue.as_ref()?.reader;
        let room_type = reader.room_type_by_id(room_type.parse().ok()?)?;
        Some(reader.hotel(room_type.hotel)?.id.to_string())
    }

    fn list(&mut self, hotels: Vec<(String, Vec<String>)>) {
        if let [(id, _)] = &hotels[..] {
            self.only = Some(id.clone());
        }
        let ids = self.ids.insert(HashMap::new());
        for (id, names) in hotels {
            for name in names.into_iter().chain([name_key(&id)]) {
                let found = ids.entry(name).or_insert_with(|| Some(id.clone()));
                found.take_if(|other| *other != id);
            }
        }
    }

    fn add(&mut self, directory: Directory) -> Arc<Index> {
        let id = directory.id.clone();
        self.owners.extend(directory.room_types.iter().map(|it| (it.id.clone(), id.clone())));
        let index = Arc::new(Index::new(directory));
        self.read.insert(id, Arc::clone(&index));
        index
    }
}
