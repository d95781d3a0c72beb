//! The columns that a file may have, and their names.

use crate::ari::{Clear, PriceUnit};

macro_rules! columns {
    ($($column:ident $name:literal,)*) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Column {
            $($column,)*
        }

        impl Column {
            pub const ALL: &[Self] = &[$(Self::$column,)*];

            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$column => $name,)*
                }
            }
        }
    };
}

// In the order of an export.
columns! {
    Seq "seq",
    HotelName "hotel_name",
    RoomTypeName "room_type_name",
    RatePlanName "rate_plan_name",
    Hotel "hotel",
    RoomType "room_type",
    RatePlan "rate_plan",
    From "from",
    To "to",
    Days "days",
    Allotment "allotment",
    AllotmentDelta "allotment_delta",
    Available "available",
    AsOfVersion "as_of_version",
    Overbook "overbook",
    OutOfOrder "out_of_order",
    Price "price",
    PriceMinor "price_minor",
    Currency "currency",
    Closed "closed",
    ClosedToArrival "closed_to_arrival",
    ClosedToDeparture "closed_to_departure",
    MinStayArrival "min_stay_arrival",
    MaxStayArrival "max_stay_arrival",
    MinStayThrough "min_stay_through",
    MaxStayThrough "max_stay_through",
    MinAdvance "min_advance",
    MaxAdvance "max_advance",
    ReleaseDays "release_days",
    ReleaseTime "release_time",
    OccupancyPrices "occupancy_prices",
    OccupancyPricesMinor "occupancy_prices_minor",
    Clear "clear",
    OnConflict "on_conflict",
    Unnamed "",
}

impl Column {
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|column| column.name().eq_ignore_ascii_case(name))
    }

    pub fn pointer(self) -> String {
        format!("/{}", self.name())
    }

    /// The unit of its prices, if it has any.
    pub const fn unit(self) -> Option<PriceUnit> {
        match self {
            Self::Price | Self::OccupancyPrices => Some(PriceUnit::Major),
            Self::PriceMinor | Self::OccupancyPricesMinor => Some(PriceUnit::Minor),
            _ => None,
        }
    }

    /// Its rule, if a rate plan may have a default for it.
    pub const fn rule(self) -> Option<Clear> {
        Some(match self {
            Self::MinStayArrival => Clear::MinStayArrival,
            Self::MaxStayArrival => Clear::MaxStayArrival,
            Self::MinStayThrough => Clear::MinStayThrough,
            Self::MaxStayThrough => Clear::MaxStayThrough,
            Self::MinAdvance => Clear::MinAdvance,
            Self::MaxAdvance => Clear::MaxAdvance,
            Self::ReleaseDays => Clear::Release,
            _ => return None,
        })
    }
}
