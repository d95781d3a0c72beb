//! The hotels that a front-desk clerk, a viewer or an API key is limited to.

use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::HotelId;

use crate::check::Check;
use crate::limits::ASSIGNED_HOTELS_MAX;
use crate::message;
use crate::organisation::Rank;

/// A limited role, with its hotels. The layout is stored.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Assignment {
    pub rank: Rank,
    /// Sorted, each once.
    pub hotels: Vec<HotelId>,
}

impl Assignment {
    /// Checks the field `hotels`, which a limited role needs and no other role takes.
    pub fn check(rank: Rank, hotels: Option<&[String]>, check: &mut Check) -> Option<Self> {
        let named = hotels.unwrap_or_default();
        if !rank.is_limited() {
            if !named.is_empty() {
                check.fault(
                    "/hotels",
                    "field.unexpected",
                    "can be chosen only for the front desk and for viewers",
                );
            }
            return None;
        }
        if !(1..=ASSIGNED_HOTELS_MAX).contains(&named.len()) {
            let detail = message!("must name 1 to {most} hotels", most = ASSIGNED_HOTELS_MAX);
            check.fault("/hotels", "list.length", detail);
        }
        // A text that is no id names no hotel.
        let mut hotels: Vec<_> = named.iter().map(|id| id.parse().unwrap_or(HotelId(0))).collect();
        hotels.sort_unstable();
        hotels.dedup();
        Some(Self { rank, hotels })
    }

    pub fn hotel_ids(&self) -> Vec<String> {
        self.hotels.iter().map(HotelId::to_string).collect()
    }
}
