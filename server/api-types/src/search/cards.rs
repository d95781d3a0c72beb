//! The JSON of hotels in search results, kept for the next search. It has no prices or availability.
//!
//! **Invariant:** a card is used only for the very record that it was made from, and while no photo
//! has changed. Records never change: a changed hotel is a new one, so nothing has to be
//! invalidated.

use std::ptr;
use std::sync::{Arc, OnceLock, Weak};

use arc_swap::ArcSwapOption;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::registry::Version;
use serde::{Serialize, Serializer};
use serde_json::value::{RawValue, to_raw_value};

use super::results::FoundHotel;
use crate::gazetteer::{Destination, Gazetteer};
use crate::language::Language;
use crate::limits::{COVER_SIZES_MAX, HOTEL_CARDS_MAX};
use crate::photo::Photo;

/// Where cards get their photos.
pub trait Covers: Send + Sync {
    /// Changes after any photo has changed. A search reads this one value, and no hotel's photos.
    fn edition(&self) -> Option<Version>;

    fn cover(&self, hotel: &Hotel) -> Option<Photo>;
}

/// A fixed table: each hotel has one slot for each language, which it may share with other hotels.
pub struct Cards {
    slots: Box<[[ArcSwapOption<Written>; 2]]>,
    covers: Arc<dyn Covers>,
}

/// A [`FoundHotel`] as JSON.
#[derive(Debug, Clone)]
pub struct Card(Arc<Written>);

#[derive(Debug)]
struct Written {
    /// Keeps the record's address from being used for another one.
    of: Weak<Hotel>,
    edition: Option<Version>,
    json: Box<RawValue>,
    /// Only pages ask for these.
    cover: OnceLock<Option<Box<Photo>>>,
    town: OnceLock<Option<&'static Destination>>,
}

impl Cards {
    pub fn new(covers: Arc<dyn Covers>) -> Self {
        Self { slots: (0..HOTEL_CARDS_MAX).map(|_| Default::default()).collect(), covers }
    }

    pub fn edition(&self) -> Option<Version> {
        self.covers.edition()
    }

    pub fn of(&self, hotel: &Arc<Hotel>, language: Language, edition: Option<Version>) -> Card {
        let [thai, english] = &self.slots[hotel.ix.at() % HOTEL_CARDS_MAX];
        let slot = match language {
            Language::Th => thai,
            Language::En => english,
        };
        let kept = slot.load_full().filter(|kept| ptr::eq(kept.of.as_ptr(), Arc::as_ptr(hotel)));
        Card(kept.filter(|kept| kept.edition == edition).unwrap_or_else(|| {
            let mut cover = self.covers.cover(hotel);
            cover.iter_mut().for_each(|cover| cover.sizes.truncate(COVER_SIZES_MAX));
            // Serializing our own types cannot fail.
            let json = to_raw_value(&FoundHotel::of(hotel, language, cover)).unwrap_or_default();
            let (of, cover, town) = (Arc::downgrade(hotel), OnceLock::new(), OnceLock::new());
            let written = Arc::new(Written { of, edition, json, cover, town });
            slot.store(Some(Arc::clone(&written)));
            written
        }))
    }

    /// The cover of the card's hotel, in all sizes.
    pub fn cover<'a>(&self, card: &'a Card, hotel: &Hotel) -> Option<&'a Photo> {
        card.0.cover.get_or_init(|| self.covers.cover(hotel).map(Box::new)).as_deref()
    }
}

impl Card {
    pub(crate) fn json(&self) -> &str {
        self.0.json.get()
    }

    /// As [`Gazetteer::town_of`], for the card's hotel.
    pub fn town(&self, hotel: &Hotel) -> Option<&'static Destination> {
        *self.0.town.get_or_init(|| Gazetteer::get().town_of(hotel))
    }
}

impl Serialize for Card {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        self.0.json.serialize(to)
    }
}
