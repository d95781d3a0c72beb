//! The JSON of hotels in search results, kept for the next search. It has no prices or availability.
//!
//! **Invariant:** a card is used only for the very record that it was made from. Records never
//! change: a changed hotel is a new one, so nothing has to be invalidated.

use std::ptr;
use std::sync::{Arc, Weak};

use arc_swap::ArcSwapOption;
use holdfast_engine::catalogue::Hotel;
use serde::{Serialize, Serializer};
use serde_json::value::{RawValue, to_raw_value};

use super::FoundHotel;
use crate::language::Language;
use crate::limits::HOTEL_CARDS_MAX;

/// A fixed table: each hotel has one slot for each language, which it may share with other hotels.
pub struct Cards(Box<[[ArcSwapOption<Written>; 2]]>);

/// A [`FoundHotel`] as JSON.
#[derive(Debug, Clone)]
pub struct Card(Arc<Written>);

#[derive(Debug)]
struct Written {
    /// Keeps the record's address from being used for another one.
    of: Weak<Hotel>,
    json: Box<RawValue>,
}

impl Default for Cards {
    fn default() -> Self {
        Self((0..HOTEL_CARDS_MAX).map(|_| Default::default()).collect())
    }
}

impl Cards {
    pub(super) fn of(&self, hotel: &Arc<Hotel>, language: Language) -> Card {
        let [thai, english] = &self.0[hotel.ix.at() % HOTEL_CARDS_MAX];
        let slot = match language {
            Language::Th => thai,
            Language::En => english,
        };
        let kept = slot.load_full().filter(|kept| ptr::eq(kept.of.as_ptr(), Arc::as_ptr(hotel)));
        Card(kept.unwrap_or_else(|| {
            // Serializing our own types cannot fail.
            let json = to_raw_value(&FoundHotel::of(hotel, language)).unwrap_or_default();
            let written = Arc::new(Written { of: Arc::downgrade(hotel), json });
            slot.store(Some(Arc::clone(&written)));
            written
        }))
    }
}

impl Serialize for Card {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        self.0.json.serialize(to)
    }
}
