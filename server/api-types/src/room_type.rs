//! Room type requests and replies.

use std::fmt;

use holdfast_engine::catalogue::RoomTypeDraft;
use holdfast_engine::codec::Encode;
use serde::de::value::MapAccessDeserializer;
use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use utoipa::ToSchema;

use super::check::Check;
use super::hotel::check_amenities;
use super::own_code::{check_code, with_code};
use super::text::{Name, Text};
use super::words;
use super::words::{Amenity, BedKind};
use crate::limits::LIST_ITEMS_MAX;
use crate::message;
use crate::moderation::Review;
use crate::problem::Problem;

/// The data of a room type that its partner sets.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RoomTypeBody {
    /// In Thai and English.
    #[schema(value_type = Name)]
    pub name: Text,
    /// The hotel's own code, by which its files may name it: up to 40 characters, and unique among
    /// the hotel's room types, whatever its case, spaces, hyphens, slashes, quotes and brackets.
    /// Guests do not see it. A change without this field keeps the code; an empty text removes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    #[schema(example = 2, minimum = 1)]
    pub max_adults: u8,
    #[schema(example = 1)]
    pub max_children: u8,
    /// Maximum adults and children together.
    #[schema(example = 3, minimum = 1)]
    pub max_occupancy: u8,
    /// Beds in each room.
    #[serde(default)]
    #[schema(max_items = 64)]
    pub beds: Vec<Bed>,
    /// Square metres; 0 if unknown.
    #[serde(default)]
    #[schema(example = 28, maximum = 10_000)]
    pub size_m2: u16,
    #[serde(default)]
    #[schema(value_type = Vec<Amenity>, max_items = 64, example = json!(["balcony", "sea_view"]))]
    pub amenities: Vec<String>,
}

/// A type of bed; `"king"` is short for one king bed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(untagged)]
pub enum Bed {
    Counted(BedCount),
    /// `king`, or `2 single`.
    One(String),
}

impl<'de> Deserialize<'de> for Bed {
    fn deserialize<D: Deserializer<'de>>(reader: D) -> Result<Self, D::Error> {
        reader.deserialize_any(BedVisitor)
    }
}

/// Chooses the variant by the JSON type, so that errors describe the intended one.
struct BedVisitor;

impl<'de> Visitor<'de> for BedVisitor {
    type Value = Bed;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a type of bed such as `king`, or an object with `kind` and `count`")
    }

    fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<Bed, E> {
        Ok(Bed::One(text.to_owned()))
    }

    fn visit_map<A: MapAccess<'de>>(self, entries: A) -> Result<Bed, A::Error> {
        BedCount::deserialize(MapAccessDeserializer::new(entries)).map(Bed::Counted)
    }
}

/// A number of beds of one type.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct BedCount {
    #[schema(value_type = BedKind, example = "king")]
    pub kind: String,
    /// The number of beds.
    #[schema(example = 1, minimum = 1, maximum = 20)]
    pub count: u8,
}

impl Bed {
    fn counted(&self) -> BedCount {
        match self {
            Self::Counted(bed) => bed.clone(),
            Self::One(text) => match text.split_once(' ') {
                Some((count, kind)) if count.parse::<u8>().is_ok() => {
                    BedCount { kind: kind.to_owned(), count: count.parse().unwrap_or(1) }
                }
                _ => BedCount { kind: text.clone(), count: 1 },
            },
        }
    }
}

impl RoomTypeBody {
    /// The meaning of the request; equal if and only if two requests ask for the same.
    pub fn meaning(&self) -> Result<impl Encode + use<>, Problem> {
        Ok(with_code(self.check()?, self.code.as_deref()))
    }

    pub fn check(&self) -> Result<RoomTypeDraft, Problem> {
        let mut check = Check::new();
        if self.max_adults < 1 {
            check.fault("/max_adults", "field.range", "must be at least 1");
        }
        if self.max_occupancy < self.max_adults {
            let detail = "must be at least max_adults";
            check.fault("/max_occupancy", "occupancy.contradiction", detail);
        }
        if self.max_children >= self.max_occupancy.max(1) {
            let detail = "must be less than max_occupancy, because a room needs at least one adult";
            check.fault("/max_children", "occupancy.contradiction", detail);
        }
        let draft = RoomTypeDraft {
            name: self.name.check_name("/name", &mut check),
            max_adults: self.max_adults,
            max_children: self.max_children,
            max_occupancy: self.max_occupancy,
            beds: check_beds(&self.beds, &mut check),
            size_m2: check.range("/size_m2", self.size_m2, 0..=10_000),
            amenities: check_amenities("/amenities", &self.amenities, &mut check),
        };
        check_code(self.code.as_deref(), &mut check);
        check.finish()?;
        Ok(draft)
    }

    pub fn of(draft: &RoomTypeDraft) -> Self {
        Self {
            name: Text::from(&draft.name),
            code: None,
            max_adults: draft.max_adults,
            max_children: draft.max_children,
            max_occupancy: draft.max_occupancy,
            beds: beds_of(&draft.beds).into_iter().map(Bed::Counted).collect(),
            size_m2: draft.size_m2,
            amenities: words::amenity_words(draft.amenities),
        }
    }
}

/// Beds as the engine stores them: `2 single, 1 king`.
fn check_beds(beds: &[Bed], check: &mut Check) -> String {
    if beds.len() > LIST_ITEMS_MAX {
        let detail = message!("must have at most {most} items", most = LIST_ITEMS_MAX);
        check.fault("/beds", "list.too_long", detail);
        return String::new();
    }
    let mut texts = Vec::with_capacity(beds.len());
    for (position, bed) in beds.iter().enumerate() {
        let BedCount { kind, count } = bed.counted();
        if !words::BEDS.contains(&kind.as_str()) {
            let detail = message!("must be one of {@names}", names = words::BEDS.join(", "));
            check.fault(&format!("/beds/{position}"), "word.unknown", detail);
        }
        if !(1..=20).contains(&count) {
            check.fault(
                &format!("/beds/{position}"),
                "field.range",
                "must be 1 to 20 of each type",
            );
        }
        texts.push(format!("{count} {kind}"));
    }
    texts.join(", ")
}

/// Reads a text made by `check_beds`.
pub fn beds_of(text: &str) -> Vec<BedCount> {
    let one = |part: &str| {
        let (count, kind) = part.split_once(' ').unwrap_or(("1", part));
        BedCount { kind: kind.to_owned(), count: count.parse().unwrap_or(1) }
    };
    if text.is_empty() { Vec::new() } else { text.split(", ").map(one).collect() }
}

/// A room type as its partner sees it.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct RoomTypeView {
    #[schema(example = "rt_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub hotel_id: String,
    pub version: u32,
    #[serde(flatten)]
    pub body: RoomTypeBody,
    /// Ids of its rate plans.
    pub rate_plans: Vec<String>,
    pub photos: Vec<crate::photo::Photo>,
    /// Present while it waits for an admin, or is kept from guests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub review: Option<Review>,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn body(beds: serde_json::Value) -> RoomTypeBody {
        serde_json::from_value(serde_json::json!({
            "name": {"th": "ก", "en": "A"}, "max_adults": 2, "max_children": 1,
            "max_occupancy": 3, "beds": beds
        }))
        .unwrap()
    }

    #[test]
    fn beds_are_understood_short_and_long_and_read_back_the_same() {
        let draft = body(serde_json::json!(["king", "2 single", {"kind": "sofa_bed", "count": 1}]))
            .check()
            .unwrap();
        assert_eq!(draft.beds, "1 king, 2 single, 1 sofa_bed");
        assert!(draft.is_valid());
        assert_eq!(RoomTypeBody::of(&draft).check().unwrap(), draft);
    }

    #[test]
    fn contradicting_occupancies_are_refused() {
        for (adults, children, occupancy) in [(0, 0, 1), (3, 0, 2), (1, 2, 2), (1, 0, 0)] {
            let mut body = body(serde_json::json!([]));
            body.max_adults = adults;
            body.max_children = children;
            body.max_occupancy = occupancy;
            assert!(body.check().is_err(), "{adults} {children} {occupancy}");
        }
    }
}
