//! The question and the results of a search.

use crate::catalogue::{MealPlan, Offering};
use crate::civil::LogTimeMs;
use crate::ids::{HotelId, HotelIx};
use crate::money::Amount;
use crate::party::{Party, Share};
use crate::search::Area;
use crate::stay::Stay;

/// What a search looks for.
#[derive(Debug, Clone)]
pub struct Query {
    pub area: Area,
    pub stay: Stay,
    /// Log time. Whether the check-in is in the past depends on each hotel's time zone.
    pub now: LogTimeMs,
    /// The guests, in rooms of one type.
    pub party: Party,
    pub filters: Filters,
    pub sort: Sort,
    /// Only results after this key and hotel, in sort order.
    pub after: Option<(i64, HotelId)>,
    pub limit: usize,
}

/// Conditions on the results.
#[derive(Debug, Clone, Default)]
pub struct Filters {
    /// Total of the stay, in minor units of the currency in which the search compares.
    pub min_price: Option<Amount>,
    pub max_price: Option<Amount>,
    /// If bit n is set, hotels with n stars match; 0 matches all hotels.
    pub stars: u8,
    /// Every bit set here must be set in the hotel.
    pub amenities: u64,
    pub property_type: Option<u8>,
    pub meal_plan: Option<MealPlan>,
    pub free_cancellation: bool,
}

/// The order of the results; ties by hotel id.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sort {
    /// Value for money: the total, divided by what a stay at the hotel's stars is worth.
    Recommended,
    Price,
    PriceDesc,
    Stars,
    /// Distance from the centre of a circle. For other areas all hotels tie, but doors refuse
    /// that.
    Distance,
}

/// One hotel that can take the stay, with its cheapest offer.
#[derive(Debug, Clone)]
pub struct Found {
    pub hotel: HotelIx,
    pub id: HotelId,
    pub offering: Offering,
    /// Rooms of that type that are available on every night.
    pub available: u32,
    /// How the party shares the rooms at this price; `None` for the even split.
    pub split: Option<Vec<Share>>,
    /// All rooms, whole stay, minor units of the hotel's currency.
    pub total: Amount,
    pub distance_m: Option<u32>,
    /// Its sort key.
    pub key: i64,
}
