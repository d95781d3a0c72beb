//! Search results: hotels with their cheapest offer.
//!
//! A page has hundreds of texts. None is copied to write it: results borrow from the catalogue, and
//! ids and words are written straight into the reply.

use std::fmt::{self, Display, Formatter};

use holdfast_engine::catalogue::{Hotel, Text as EngineText};
use holdfast_engine::ids::{HotelId, RatePlanId, RoomTypeId};
use holdfast_engine::party::Share;
use serde::{Serialize, Serializer};
use utoipa::ToSchema;

use super::cards::{Card, Cards};
use crate::fx::FxUsed;
use crate::instant::Local;
use crate::language::Language;
use crate::money::Money;
use crate::photo::Photo;
use crate::rate_plan::MealPlan;
use crate::shown::Shown;
use crate::stay::RoomsView;
use crate::text::Text;
use crate::words::{self, Amenity, PropertyType};

/// A hotel in a search result.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct FoundHotel<'a> {
    #[schema(value_type = String)]
    pub id: Shown<HotelId>,
    #[serde(serialize_with = "in_both")]
    #[schema(value_type = Text)]
    pub name: &'a EngineText,
    /// The name in the requested language.
    pub display_name: &'a str,
    #[schema(value_type = String, example = "TH-83")]
    pub province: Shown<Province>,
    pub stars: u8,
    pub lat: f64,
    pub lon: f64,
    #[schema(value_type = PropertyType)]
    pub property_type: &'static str,
    #[serde(serialize_with = "in_words")]
    #[schema(value_type = Vec<Amenity>)]
    pub amenities: u64,
    /// Its cover in the smaller sizes, if it has a photo.
    pub photos: Vec<Photo>,
}

/// The hotel's cheapest available offer.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct FoundOffer<'a> {
    #[schema(value_type = String)]
    pub room_type_id: Shown<RoomTypeId>,
    pub room_type_name: &'a str,
    #[schema(value_type = String)]
    pub rate_plan_id: Shown<RatePlanId>,
    pub meal_plan: MealPlan,
    pub nights: u16,
    /// Rooms of this type that are available on every night.
    pub available: u32,
    /// The guests of each room, as priced; a hold with these lines costs `total`.
    #[serde(serialize_with = "as_rooms")]
    #[schema(value_type = Vec<RoomsView>)]
    pub party: &'a [Share],
    /// Price of all rooms and nights, including taxes, in the hotel's currency.
    pub total: Money,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub approx: Option<Money>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fx: Option<Box<FxUsed>>,
    /// `true` if no reference rate converts `total` to the search's currency; otherwise left out.
    /// Price filters then do not apply, and the hotel is listed last wherever prices are compared.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub no_rate: bool,
    /// `total` divided by `nights`.
    pub average_night: Money,
    /// `null` if free cancellation is not, or no longer, possible.
    #[schema(value_type = Option<String>, format = DateTime)]
    pub free_cancellation_until: Option<Shown<Local>>,
}

/// One hotel with rooms for the stay.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct FoundItem<'a> {
    #[schema(value_type = FoundHotel<'a>)]
    pub hotel: Card,
    pub offer: FoundOffer<'a>,
    /// Distance from the centre of the search; `null` if it has none.
    #[schema(example = 1.734)]
    pub distance_km: Option<f64>,
}

/// A page of a search.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct SearchPage<'a> {
    pub items: Vec<FoundItem<'a>>,
    /// Number of matching hotels on all pages.
    pub total: usize,
    /// `true` if the area has more hotels than a search without an account reads; otherwise left
    /// out. The pages then have only some of them: search a smaller area, or sign in.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub total_is_lower_bound: bool,
    /// `null` on the last page.
    pub next_cursor: Option<String>,
}

/// How results are written.
#[derive(Clone, Copy)]
pub struct Wording<'a> {
    pub language: Language,
    pub cards: &'a Cards,
}

impl<'a> FoundHotel<'a> {
    pub(super) fn of(hotel: &'a Hotel, language: Language, cover: Option<Photo>) -> Self {
        let draft = &hotel.draft;
        Self {
            id: Shown(hotel.id),
            name: &draft.name,
            display_name: language.of(&draft.name),
            province: Shown(Province(draft.province)),
            stars: draft.stars,
            lat: f64::from(draft.lat_e6) / 1e6,
            lon: f64::from(draft.lon_e6) / 1e6,
            property_type: words::property_type_word(draft.property_type),
            amenities: draft.amenities,
            photos: cover.into_iter().collect(),
        }
    }
}

/// A province by its administrative code, shown as its ISO 3166-2 code.
#[derive(Debug, Clone, Copy)]
pub struct Province(pub u8);

impl Display for Province {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "TH-{:02}", self.0)
    }
}

fn in_both<S: Serializer>(text: &EngineText, to: S) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Both<'a> {
        th: &'a str,
        en: &'a str,
    }
    Both { th: &text.th, en: &text.en }.serialize(to)
}

fn in_words<S: Serializer>(amenities: &u64, to: S) -> Result<S::Ok, S::Error> {
    to.collect_seq(words::amenities(*amenities))
}

fn as_rooms<S: Serializer>(party: &[Share], to: S) -> Result<S::Ok, S::Error> {
    to.collect_seq(party.iter().map(RoomsView::from))
}
