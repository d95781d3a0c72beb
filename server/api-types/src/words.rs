//! The words for amenities and property types, and the positions by which the engine stores them.
//!
//! **Invariant:** a position never changes its meaning, because logs and states contain positions:
//! new words are only appended. There can be at most 64 amenities, the width of the engine's bit
//! set.

use std::borrow::Cow;

use utoipa::openapi::schema::{ObjectBuilder, Type};
use utoipa::openapi::{RefOr, Schema};
use utoipa::{PartialSchema, ToSchema};

/// Amenities of hotels and room types, by bit.
pub const AMENITIES: [&str; 60] = [
    "wifi",
    "parking",
    "pool",
    "gym",
    "spa",
    "restaurant",
    "bar",
    "breakfast",
    "air_conditioning",
    "kitchen",
    "kitchenette",
    "laundry",
    "airport_shuttle",
    "beach_access",
    "beachfront",
    "family_rooms",
    "kids_club",
    "pet_friendly",
    "wheelchair_access",
    "elevator",
    "garden",
    "terrace",
    "sauna",
    "hot_tub",
    "massage",
    "room_service",
    "front_desk_24h",
    "business_center",
    "meeting_rooms",
    "ev_charging",
    "bicycle_rental",
    "non_smoking",
    "smoking_area",
    "balcony",
    "sea_view",
    "mountain_view",
    "river_view",
    "city_view",
    "pool_view",
    "garden_view",
    "bathtub",
    "tv",
    "minibar",
    "safe",
    "desk",
    "coffee_maker",
    "fridge",
    "microwave",
    "washing_machine",
    "hair_dryer",
    "private_bathroom",
    "shared_bathroom",
    "private_pool",
    "prayer_room",
    "halal_food",
    "vegetarian_food",
    "golf",
    "tennis",
    "diving",
    "water_sports",
];

/// Property types, by position.
pub const PROPERTY_TYPES: [&str; 13] = [
    "hotel",
    "resort",
    "hostel",
    "guesthouse",
    "apartment",
    "serviced_apartment",
    "villa",
    "boutique",
    "homestay",
    "bungalow",
    "motel",
    "lodge",
    "test",
];

/// Bed types; they are stored as text.
pub const BEDS: [&str; 14] = [
    "single",
    "double",
    "twin",
    "queen",
    "king",
    "super_king",
    "bunk",
    "sofa",
    "sofa_bed",
    "day_bed",
    "futon",
    "tatami",
    "crib",
    "water_bed",
];

/// Defines a word list for the API description.
macro_rules! word {
    ($(#[$about:meta])* $name:ident, $words:ident, $text:literal) => {
        $(#[$about])*
        #[derive(Debug, Clone, Copy)]
        pub struct $name;

        impl PartialSchema for $name {
            fn schema() -> RefOr<Schema> {
                let words = ObjectBuilder::new().schema_type(Type::String);
                words.enum_values(Some($words)).description(Some($text)).into()
            }
        }

        impl ToSchema for $name {
            fn name() -> Cow<'static, str> {
                Cow::Borrowed(stringify!($name))
            }
        }
    };
}

word!(/// One of [`AMENITIES`].
    Amenity, AMENITIES, "An amenity of a hotel or room type.");
word!(/// One of [`PROPERTY_TYPES`].
    PropertyType, PROPERTY_TYPES,
    "A property type. Hotels of type `test` are found only by searches for that type.");
word!(/// One of [`BEDS`].
    BedKind, BEDS, "A bed type.");

/// The bit of an amenity.
pub fn amenity_bit(word: &str) -> Option<u64> {
    AMENITIES.iter().position(|known| *known == word).map(|bit| 1 << bit)
}

/// The words of a bit set, in the order of the list.
pub fn amenities(bits: u64) -> impl Iterator<Item = &'static str> {
    let mut left = bits;
    std::iter::from_fn(move || {
        let word = AMENITIES.get(left.trailing_zeros() as usize)?;
        left &= left - 1;
        Some(*word)
    })
}

/// [`amenities`], for types that own their texts.
pub fn amenity_words(bits: u64) -> Vec<String> {
    amenities(bits).map(str::to_owned).collect()
}

/// The position of a property type.
pub fn property_type_position(word: &str) -> Option<u8> {
    PROPERTY_TYPES.iter().position(|known| *known == word).and_then(|at| u8::try_from(at).ok())
}

/// The word of a property type's position.
pub fn property_type_word(position: u8) -> &'static str {
    PROPERTY_TYPES.get(usize::from(position)).copied().unwrap_or("hotel")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_distinct_and_round_trip() {
        let all =
            AMENITIES.iter().filter_map(|word| amenity_bit(word)).fold(0, |set, bit| set | bit);
        assert_eq!(all.count_ones() as usize, AMENITIES.len());
        assert_eq!(amenity_words(all), AMENITIES);
        for word in PROPERTY_TYPES {
            assert_eq!(property_type_position(word).map(property_type_word), Some(word));
        }
        assert_eq!(amenity_bit("helipad"), None);
    }
}
