//! Lines of the bulk ARI stream: what a partner writes, and the result of each line.

pub mod format;
mod prices;
mod read_back;
mod refusal;
mod result;
mod warning;
mod word;

use holdfast_engine::ari::{Available, Change, LineRefusal, OnConflict as EngineOnConflict, Rules};
use holdfast_engine::civil::{Night, Weekdays};
use holdfast_engine::limits::ROOMS_PER_CELL_MAX;
use holdfast_engine::money::Amount;
use holdfast_engine::rates::{CutOff, OccupancyPrices};
use serde::{Deserialize, Deserializer, Serialize};
use utoipa::ToSchema;

use super::check::parse_minute;
use crate::position::parse_position;
use crate::variants::same_variants;

pub use prices::{PriceRange, PriceUnit};
pub use read_back::{DigestParams, DigestParts, DigestView, ExportFormat, ExportParams, Selected};
pub use refusal::Refusal;
pub use result::{Counts, LineResult, LineStatus, ReplyLine, SourceView, Summary};
pub use warning::PriceChange;
pub use word::Word;

/// One line: values for the nights `from..=to` of a room type, and of one of its rate plans. Fields
/// that are left out do not change.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = AriLine)]
#[serde(deny_unknown_fields)]
pub struct Line<'a> {
    /// Must increase within its source, starting from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = 1, minimum = 1, value_type = u64, required = true)]
    pub seq: Option<u64>,
    /// Optional with a room type, whose hotel it must then be.
    #[serde(default, borrow, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub hotel: Option<Word<'a>>,
    /// The room type's id. Leave it out, and set `hotel`, to close or open the whole hotel.
    #[serde(default, borrow, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub room_type: Option<Word<'a>>,
    /// The rate plan's id; required for prices and stay restrictions.
    #[serde(default, borrow, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub rate_plan: Option<Word<'a>>,
    /// Only a check: the line is rejected if this is the name of another of your hotels.
    #[serde(default, borrow, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>, max_length = 65_536)]
    pub hotel_name: Option<Word<'a>>,
    /// Only a check: the line is rejected if this is the name of another room type of the hotel.
    #[serde(default, borrow, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>, max_length = 65_536)]
    pub room_type_name: Option<Word<'a>>,
    /// Only a check: the line is rejected if this is the name of another rate plan of the hotel.
    #[serde(default, borrow, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>, max_length = 65_536)]
    pub rate_plan_name: Option<Word<'a>>,
    #[schema(example = "2027-04-01", format = Date, value_type = String)]
    pub from: Word<'a>,
    /// Inclusive.
    #[schema(example = "2027-04-30", format = Date, value_type = String)]
    pub to: Word<'a>,
    /// Only these days of the week; default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub days: Option<Vec<Day>>,
    /// The number of rooms that the hotel offers, including those that are out of order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = 10, minimum = 0, maximum = 4_095)]
    pub allotment: Option<i64>,
    /// Change of the allotment; negative for fewer rooms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = -4_095, maximum = 4_095)]
    pub allotment_delta: Option<i64>,
    /// Available rooms, instead of an allotment; requires `as_of_version`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 0, maximum = 4_095)]
    pub available: Option<i64>,
    /// The `version` (or `Engine-Index`) of the inventory from which `available` was calculated.
    #[serde(default, borrow, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub as_of_version: Option<Word<'a>>,
    /// Rooms that may be sold beyond the allotment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 0, maximum = 255)]
    pub overbook: Option<i64>,
    /// Rooms that cannot be let. They are taken off the allotment until you write 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 0, maximum = 4_095)]
    pub out_of_order: Option<i64>,
    /// Price for one night in minor units of the hotel's currency; requires `rate_plan`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = 150_000, minimum = 0, maximum = 4_294_967_295i64)]
    pub price: Option<i64>,
    /// Optional; must be the hotel's currency.
    #[serde(default, borrow, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub currency: Option<Word<'a>>,
    /// Minimum nights of a stay that arrives on such a night; `null` or 0 removes the limit.
    #[serde(default, deserialize_with = "limit", skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<u8>, minimum = 0, maximum = 62)]
    pub min_stay_arrival: Option<i64>,
    /// Maximum nights of a stay that arrives on such a night; `null` or 0 removes the limit.
    #[serde(default, deserialize_with = "limit", skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<u8>, minimum = 0, maximum = 62)]
    pub max_stay_arrival: Option<i64>,
    /// Minimum nights of a stay that includes such a night; `null` or 0 removes the limit.
    #[serde(default, deserialize_with = "limit", skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<u8>, minimum = 0, maximum = 62)]
    pub min_stay_through: Option<i64>,
    /// Maximum nights of a stay that includes such a night; `null` or 0 removes the limit.
    #[serde(default, deserialize_with = "limit", skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<u8>, minimum = 0, maximum = 62)]
    pub max_stay_through: Option<i64>,
    /// Minimum days from today at the hotel to check-in; `null` for none.
    #[serde(
        default,
        deserialize_with = "super::nullable",
        skip_serializing_if = "Option::is_none"
    )]
    #[schema(value_type = Option<u16>, maximum = 1_100)]
    pub min_advance: Option<Option<i64>>,
    /// Maximum days from today at the hotel to check-in; `null` for none.
    #[serde(
        default,
        deserialize_with = "super::nullable",
        skip_serializing_if = "Option::is_none"
    )]
    #[schema(value_type = Option<u16>, maximum = 1_100)]
    pub max_advance: Option<Option<i64>>,
    /// Sales of the night end this many days before it; `null` for no cut-off.
    #[serde(
        default,
        deserialize_with = "super::nullable",
        skip_serializing_if = "Option::is_none"
    )]
    #[schema(value_type = Option<u16>, maximum = 1_100)]
    pub release_days: Option<Option<i64>>,
    /// Local time at the hotel when sales end on that day; default: midnight.
    #[serde(default, borrow, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub release_time: Option<Word<'a>>,
    /// Prices by the number of adults; an empty list removes them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_items = 12)]
    pub occupancy_prices: Option<Vec<OccupancyPrice>>,
    /// Restrictions to reset to the rate plan's default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clear: Option<Vec<Clear>>,
    /// Whether stays cannot start on such a day.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed_to_arrival: Option<bool>,
    /// Whether stays cannot end on such a day.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed_to_departure: Option<bool>,
    /// Whether sales are closed: for the rate plan if the line has one, otherwise for the room
    /// type.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed: Option<bool>,
    /// What to do if `allotment` is lower than the committed rooms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = OnConflict, required = false)]
    pub on_conflict: Option<OnConflict>,
}

/// `null` means "no limit", which the engine stores as 0; a missing field means "no change".
fn limit<'de, D: Deserializer<'de>>(reader: D) -> Result<Option<i64>, D::Error> {
    Option::<i64>::deserialize(reader).map(|given| Some(given.unwrap_or(0)))
}

/// The price of a night for a number of adults, in minor units.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OccupancyPrice {
    /// Adults in the room.
    #[schema(minimum = 1)]
    pub adults: u8,
    #[schema(minimum = 0, maximum = 4_294_967_295i64)]
    pub price: i64,
}

/// A restriction for which a rate plan may have a default.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Clear {
    MinStayArrival,
    MaxStayArrival,
    MinStayThrough,
    MaxStayThrough,
    MinAdvance,
    MaxAdvance,
    Release,
}

impl Clear {
    const fn rule(self) -> Rules {
        match self {
            Self::MinStayArrival => Rules::MIN_STAY_ARRIVAL,
            Self::MaxStayArrival => Rules::MAX_STAY_ARRIVAL,
            Self::MinStayThrough => Rules::MIN_STAY_THROUGH,
            Self::MaxStayThrough => Rules::MAX_STAY_THROUGH,
            Self::MinAdvance => Rules::MIN_ADVANCE,
            Self::MaxAdvance => Rules::MAX_ADVANCE,
            Self::Release => Rules::CUT_OFF,
        }
    }
}

/// The order of day, month and year in dates such as `01/04/2027`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum DateOrder {
    Dmy,
    Mdy,
}

/// A day of the week.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Day {
    Mon,
    Tue,
    Wed,
    Thu,
    Fri,
    Sat,
    Sun,
}

impl Day {
    pub fn set_of(days: &[Self]) -> Weekdays {
        Weekdays(days.iter().fold(0, |set, day| set | 1 << (*day as u8)))
    }
}

/// What to do if an allotment is lower than the committed rooms.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum OnConflict {
    /// Accept it; committed rooms stay committed, and none are available.
    #[default]
    Accept,
    /// Refuse the line.
    Reject,
    /// Reduce the allotment only to the number of committed rooms.
    Clamp,
}

same_variants!(OnConflict, EngineOnConflict: Accept, Reject, Clamp);

impl Line<'_> {
    /// Dates and days in the engine's types. [`format::Names`] resolves the ids.
    pub fn nights(&self) -> Result<(Night, Night, Weekdays), Refusal> {
        let date = |pointer: &str, text: &str| {
            text.parse::<Night>().map_err(|error| Refusal::new("date.invalid", pointer, error))
        };
        let days = self.days.as_deref().map_or(Weekdays::ALL, Day::set_of);
        let from = date("/from", &self.from)?;
        Ok((from, if self.to == self.from { from } else { date("/to", &self.to)? }, days))
    }

    pub fn change(&self) -> Result<Change, Refusal> {
        let too_large = "A night can have at most 4,095 rooms, including overbooking.";
        let rooms = |pointer: &'static str, value: Option<i64>| match value {
            Some(..0) => Err(Refusal::new("inventory.below_zero", pointer, "must be at least 0")),
            Some(value) => u16::try_from(value)
                .ok()
                .filter(|rooms| u32::from(*rooms) <= ROOMS_PER_CELL_MAX)
                .map(Some)
                .ok_or_else(|| Refusal::new("inventory.too_large", pointer, too_large)),
            None => Ok(None),
        };
        let overbook = rooms("/overbook", self.overbook)?
            .map(|value| {
                u8::try_from(value)
                    .map_err(|_| Refusal::new("inventory.too_large", "/overbook", "at most 255"))
            })
            .transpose()?;
        let allotment_delta = self
            .allotment_delta
            .map(|value| {
                i16::try_from(value)
                    .map_err(|_| Refusal::new("inventory.too_large", "/allotment_delta", too_large))
            })
            .transpose()?;
        Ok(Change {
            allotment: rooms("/allotment", self.allotment)?,
            allotment_delta,
            available: self.available(rooms("/available", self.available)?)?,
            overbook,
            out_of_order: rooms("/out_of_order", self.out_of_order)?,
            price: self.price.map(Amount),
            min_stay_arrival: stay_limit("/min_stay_arrival", self.min_stay_arrival)?,
            max_stay_arrival: stay_limit("/max_stay_arrival", self.max_stay_arrival)?,
            min_stay_through: stay_limit("/min_stay_through", self.min_stay_through)?,
            max_stay_through: stay_limit("/max_stay_through", self.max_stay_through)?,
            closed_to_arrival: self.closed_to_arrival,
            closed_to_departure: self.closed_to_departure,
            min_advance: days("/min_advance", self.min_advance)?,
            max_advance: days("/max_advance", self.max_advance)?,
            cut_off: self.cut_off()?,
            occupancy: self.occupancy()?,
            clear: self
                .clear
                .iter()
                .flatten()
                .fold(Rules::default(), |all, one| all.with(one.rule())),
            closed: self.closed,
        })
    }
}

impl Line<'_> {
    fn available(&self, rooms: Option<u16>) -> Result<Option<Available>, Refusal> {
        let Some(rooms) = rooms else { return Ok(None) };
        let pointer = "/as_of_version";
        let Some(text) = &self.as_of_version else {
            let detail = "`available` requires the version it was calculated from";
            return Err(Refusal::new("ari.version_required", pointer, detail));
        };
        let as_of = parse_position(text).ok_or_else(|| {
            Refusal::new("field.invalid", pointer, "must be a version from this server")
        })?;
        Ok(Some(Available { rooms, as_of }))
    }

    fn cut_off(&self) -> Result<Option<Option<CutOff>>, Refusal> {
        let refusal = || Refusal::from(LineRefusal::CutOffOutOfRange);
        let minute = match &self.release_time {
            Some(text) => parse_minute(text).ok_or_else(refusal)?,
            None => 0,
        };
        match self.release_days {
            None if self.release_time.is_some() => Err(refusal()),
            None => Ok(None),
            Some(None) => Ok(Some(None)),
            Some(Some(days)) => {
                let days = u16::try_from(days).map_err(|_| refusal())?;
                Ok(Some(Some(CutOff { days, minute })))
            }
        }
    }

    fn occupancy(&self) -> Result<Option<OccupancyPrices>, Refusal> {
        let Some(prices) = &self.occupancy_prices else { return Ok(None) };
        let pairs = prices.iter().map(|one| (one.adults, Amount(one.price)));
        let prices = OccupancyPrices::new(pairs);
        prices.map(Some).ok_or_else(|| Refusal::from(LineRefusal::OccupancyInvalid))
    }
}

fn days(pointer: &str, value: Option<Option<i64>>) -> Result<Option<Option<u16>>, Refusal> {
    let Some(Some(days)) = value else { return Ok(value.map(|_| None)) };
    u16::try_from(days)
        .map(|days| Some(Some(days)))
        .map_err(|_| Refusal::at(pointer, LineRefusal::AdvanceOutOfRange))
}

fn stay_limit(pointer: &str, value: Option<i64>) -> Result<Option<u8>, Refusal> {
    value
        .map(|value| {
            u8::try_from(value).map_err(|_| Refusal::at(pointer, LineRefusal::StayLimitOutOfRange))
        })
        .transpose()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(fields: &str) -> Line<'static> {
        let text = format!(
            r#"{{"seq":1,"room_type":"rt_x","from":"2027-04-01","to":"2027-04-30"{fields}}}"#
        );
        serde_json::from_str(text.leak()).unwrap()
    }

    #[test]
    fn a_missing_limit_is_unchanged_and_null_removes_it() {
        assert_eq!(line("").change().unwrap().min_stay_arrival, None);
        let cleared = line(r#","min_stay_arrival":null"#).change().unwrap();
        assert_eq!(cleared.min_stay_arrival, Some(0));
        assert_eq!(line(r#","price":null"#).change().unwrap().price, None);
    }

    #[test]
    fn numbers_out_of_range_get_a_business_error_code() {
        for (fields, code) in [
            (r#","allotment":70000"#, "inventory.too_large"),
            (r#","allotment":-1"#, "inventory.below_zero"),
            (r#","overbook":256"#, "inventory.too_large"),
            (r#","out_of_order":4096"#, "inventory.too_large"),
            (r#","out_of_order":-1"#, "inventory.below_zero"),
            (r#","min_stay_through":256"#, "ari.stay_limit_out_of_range"),
            (r#","max_stay_arrival":-1"#, "ari.stay_limit_out_of_range"),
        ] {
            assert_eq!(line(fields).change().unwrap_err().code, code, "{fields}");
        }
    }

    #[test]
    fn weekdays_become_a_mask() {
        let (_, _, days) = line(r#","days":["fri","sat"]"#).nights().unwrap();
        assert_eq!(days, Weekdays(0b011_0000));
        assert!(line(r#","days":[]"#).nights().unwrap().2.is_empty());
        assert_eq!(line("").nights().unwrap().2, Weekdays::ALL);
    }

    #[test]
    fn a_buddhist_year_is_refused_with_a_hint() {
        let mut line = line("");
        line.to = "2570-04-30".into();
        let refusal = line.nights().unwrap_err();
        assert_eq!((refusal.code.as_str(), refusal.pointer.as_str()), ("date.invalid", "/to"));
        assert!(refusal.detail.contains("2027"), "{}", refusal.detail);
    }
}
