//! ARI lines: availability, rates and inventory, as partners write them for a range of nights.

mod checksum;
mod form;
pub(crate) mod hotel;
pub(crate) mod supersede;
pub(crate) mod write;

use crate::civil::{Night, Weekdays};
use crate::codec::{Decode, Encode, encoded_as};
use crate::ids::{HotelIx, RatePlanIx, RoomTypeIx};
use crate::money::Amount;
use crate::rates::{CutOff, OccupancyPrices};

/// What to do if a new allotment is below what is already promised.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub enum OnConflict {
    /// Apply it, because the hotel has no more rooms than that. Promises stay, nothing is
    /// available, and an event states the deficit.
    #[default]
    Accept,
    /// Refuse the line.
    Reject,
    /// Reduce the allotment only as far as promises allow.
    Clamp,
}

/// What a line writes; `None` keeps a field as it is. A stay limit of 0, and `Some(None)` for the
/// other rules, cancels the plan's default on these nights; `clear` lets the default apply again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Change {
    /// Rooms that the hotel gives, including those that are out of order.
    pub allotment: Option<u16>,
    pub allotment_delta: Option<i16>,
    /// Rooms left to sell, instead of an allotment.
    pub available: Option<Available>,
    pub overbook: Option<u8>,
    /// Rooms that cannot be let; the cell gets the allotment without them.
    pub out_of_order: Option<u16>,
    /// Minor units for one night; needs a rate plan.
    pub price: Option<Amount>,
    pub min_stay_arrival: Option<u8>,
    pub max_stay_arrival: Option<u8>,
    pub min_stay_through: Option<u8>,
    pub max_stay_through: Option<u8>,
    pub closed_to_arrival: Option<bool>,
    pub closed_to_departure: Option<bool>,
    /// Days, 0–1,100.
    pub min_advance: Option<Option<u16>>,
    pub max_advance: Option<Option<u16>>,
    pub cut_off: Option<Option<CutOff>>,
    /// Prices by number of adults; empty removes them. `price` is for the plan's base occupancy.
    pub occupancy: Option<OccupancyPrices>,
    pub clear: Rules,
    /// Closes or opens the hotel if the line targets one, else the rate plan if it names one, else
    /// the room type.
    pub closed: Option<bool>,
}

impl Change {
    /// Whether it changes cells of the room type.
    #[must_use]
    pub const fn touches_cells(&self, has_plan: bool) -> bool {
        self.allotment.is_some()
            || self.allotment_delta.is_some()
            || self.available.is_some()
            || self.overbook.is_some()
            || self.out_of_order.is_some()
            || (self.closed.is_some() && !has_plan)
    }

    /// Whether it changes the rate words of a plan, apart from `closed`.
    #[must_use]
    pub const fn needs_plan(&self) -> bool {
        self.price.is_some()
            || self.min_stay_arrival.is_some()
            || self.max_stay_arrival.is_some()
            || self.min_stay_through.is_some()
            || self.max_stay_through.is_some()
            || self.closed_to_arrival.is_some()
            || self.closed_to_departure.is_some()
            || self.needs_overlay()
            || self.clear.0 != 0
    }

    /// Whether it sets or removes the price of a night.
    #[must_use]
    pub const fn touches_price(&self) -> bool {
        self.price.is_some() || self.clear.contains(Rules::PRICE)
    }

    /// The prices that it writes: of a night, and by number of adults.
    pub fn prices(&self) -> impl Iterator<Item = Amount> {
        let by_adults = self.occupancy.iter().flat_map(|prices| prices.pairs().map(|pair| pair.1));
        self.price.into_iter().chain(by_adults)
    }

    /// Whether it changes a plan's overlay.
    #[must_use]
    pub const fn needs_overlay(&self) -> bool {
        self.min_advance.is_some()
            || self.max_advance.is_some()
            || self.cut_off.is_some()
            || self.occupancy.is_some()
            || self.clear.0 & Rules::OVERLAID != 0
    }
}

/// Rooms left to sell, counted by someone who knew the state at the log index `as_of`. Refused if
/// rooms of the type were promised or returned since: a stale count would put sold rooms on sale
/// again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Available {
    pub rooms: u16,
    pub as_of: u64,
}

/// A set of the values that a night can be without: its price, and the rules for which a plan may
/// have a default.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct Rules(pub u8);

impl Rules {
    pub const MIN_STAY_ARRIVAL: Self = Self(1);
    pub const MAX_STAY_ARRIVAL: Self = Self(1 << 1);
    pub const MIN_STAY_THROUGH: Self = Self(1 << 2);
    pub const MAX_STAY_THROUGH: Self = Self(1 << 3);
    pub const MIN_ADVANCE: Self = Self(1 << 4);
    pub const MAX_ADVANCE: Self = Self(1 << 5);
    pub const CUT_OFF: Self = Self(1 << 6);
    /// A night without a price is not sold. Needs [`crate::Feature::CalendarHistory`].
    pub const PRICE: Self = Self(1 << 7);
    const OVERLAID: u8 = Self::MIN_ADVANCE.0 | Self::MAX_ADVANCE.0 | Self::CUT_OFF.0;

    #[must_use]
    pub const fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    #[must_use]
    pub const fn contains(self, other: Self) -> bool {
        self.0 & other.0 == other.0
    }
}

/// One line, with its ids resolved.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Line {
    /// Increases within the source.
    pub seq: u64,
    pub target: Target,
    /// A plan of the room type; ignored if the line targets a hotel.
    pub rate_plan: Option<RatePlanIx>,
    pub from: Night,
    /// Inclusive.
    pub to: Night,
    pub days: Weekdays,
    pub change: Change,
    pub on_conflict: OnConflict,
}

/// Whose nights a line writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Target {
    RoomType(RoomTypeIx),
    /// Closes or opens the whole hotel.
    Hotel(HotelIx),
}

impl Line {
    /// The room type, unless the line targets a hotel.
    #[must_use]
    pub const fn room_type(&self) -> Option<RoomTypeIx> {
        match self.target {
            Target::RoomType(room_type) => Some(room_type),
            Target::Hotel(_) => None,
        }
    }
}

/// Encoded as the room type of a line that targets a hotel. Any other is read as well: early logs
/// have them.
const NO_ROOM_TYPE: RoomTypeIx = RoomTypeIx(u32::MAX);

encoded_as!(
    Target,
    (Option<HotelIx>, RoomTypeIx),
    |target| match target {
        Target::RoomType(room_type) => (None, *room_type),
        Target::Hotel(hotel) => (Some(*hotel), NO_ROOM_TYPE),
    },
    |(hotel, room_type)| Some(hotel.map_or(Target::RoomType(room_type), Target::Hotel))
);

/// The outcome of one line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum LineOutcome {
    Applied,
    /// All values were already set.
    Unchanged,
    /// Later lines of the same command overwrite all of it.
    Superseded,
    /// Its `seq` is not above the last one applied for its source.
    Stale,
    Rejected(LineRefusal),
}

/// Why a line was refused. A refused line changes nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum LineRefusal {
    UnknownRoomType,
    UnknownRatePlan,
    NotYours,
    NothingToWrite,
    NeedsRatePlan,
    EmptyRange,
    NoWeekday,
    PastNight,
    BeyondHorizon,
    TooLarge,
    BelowZero,
    PriceOutOfRange,
    StayLimitOutOfRange,
    MaxBelowMin,
    BelowPromised,
    AdvanceOutOfRange,
    CutOffOutOfRange,
    OccupancyInvalid,
    PriceOutsideBounds,
    Contradiction,
    CapacityReached,
    /// The prices of a derived plan come only from its parent.
    DerivedPrice,
    HotelTakesClosedOnly,
    StaleVersion,
    UnknownHotel,
    /// The line claims to know the state at a log index after its own entry.
    FutureVersion,
    /// The partner has reached its share of dated rules.
    ShareReached,
}

impl LineRefusal {
    /// The code of this refusal in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::UnknownRoomType | Self::NotYours => "room_type.not_found",
            Self::UnknownRatePlan => "rate_plan.not_found",
            Self::NothingToWrite => "ari.empty",
            Self::NeedsRatePlan => "ari.rate_plan_required",
            Self::EmptyRange => "ari.empty_range",
            Self::NoWeekday => "ari.no_weekday",
            Self::PastNight => "stay.in_past",
            Self::BeyondHorizon => "stay.beyond_horizon",
            Self::TooLarge => "inventory.too_large",
            Self::BelowZero => "inventory.below_zero",
            Self::PriceOutOfRange => "price.out_of_range",
            Self::StayLimitOutOfRange => "ari.stay_limit_out_of_range",
            Self::MaxBelowMin => "ari.max_below_min",
            Self::BelowPromised => "inventory.below_promised",
            Self::AdvanceOutOfRange => "ari.advance_out_of_range",
            Self::CutOffOutOfRange => "ari.release_out_of_range",
            Self::OccupancyInvalid => "ari.occupancy_invalid",
            Self::PriceOutsideBounds => "price.outside_bounds",
            Self::Contradiction => "ari.contradiction",
            Self::CapacityReached => "capacity.reached",
            Self::DerivedPrice => "rate.derived",
            Self::HotelTakesClosedOnly => "ari.room_type_required",
            Self::UnknownHotel => "hotel.not_found",
            Self::StaleVersion => "ari.version_stale",
            Self::FutureVersion => "ari.version_unknown",
            Self::ShareReached => "capacity.share_reached",
        }
    }
}
