//! The availability of hotels that the caller names: the request and the reply.

use holdfast_engine::ids::HotelId;
use holdfast_engine::limits::ADULT_AGE;
use holdfast_engine::party::Party;
use holdfast_engine::stay::Stay;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::results::FoundOffer;
use crate::check::Check;
use crate::limits::AVAILABILITY_HOTELS_MAX;
use crate::message;
use crate::problem::Problem;
use crate::shown::Shown;
use crate::stay::{age_detail, check_stay, check_together};

/// A stay, and the hotels to ask about it.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AvailabilityBody {
    /// The hotels, 1 to 250.
    #[schema(min_items = 1)]
    pub hotel_ids: Vec<String>,
    pub check_in: String,
    pub check_out: String,
    /// Rooms of one type. Default 1.
    pub rooms: Option<u16>,
    /// Adults in all rooms together. Default 2 per room.
    #[schema(minimum = 1, maximum = 65535)]
    pub adults: Option<u16>,
    /// Ages of the children in all rooms together, in years.
    #[serde(default)]
    pub children_ages: Vec<u8>,
}

/// A request for availability after its validation.
#[derive(Debug, Clone)]
pub struct AvailabilityRequest {
    pub hotels: Vec<HotelId>,
    pub stay: Stay,
    pub party: Party,
}

/// The cheapest offers of the hotels that were named.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct AvailabilityList<'a> {
    /// One for each of `hotel_ids`, in the same order.
    pub items: Vec<AvailabilityItem<'a>>,
}

/// A hotel that was named, with its cheapest offer.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct AvailabilityItem<'a> {
    #[schema(value_type = String)]
    pub hotel_id: Shown<HotelId>,
    /// As in a search. `null` if the hotel has nothing for the stay, is not live, or is unknown.
    pub offer: Option<FoundOffer<'a>>,
}

impl AvailabilityBody {
    pub fn check(&self) -> Result<AvailabilityRequest, Problem> {
        Check::one(|check| {
            let hotels = self.check_hotels(check);
            let stay = check_stay("/", (&self.check_in, &self.check_out), check);
            let ages = |check: &mut Check| {
                if let Some(at) = self.children_ages.iter().position(|age| *age >= ADULT_AGE) {
                    check.fault(&format_args!("/children_ages/{at}"), "field.range", age_detail());
                    return Vec::new();
                }
                self.children_ages.clone()
            };
            let party = check_together("/", self.rooms, self.adults, ages, check);
            AvailabilityRequest { hotels, stay, party }
        })
    }

    fn check_hotels(&self, check: &mut Check) -> Vec<HotelId> {
        if !(1..=AVAILABILITY_HOTELS_MAX).contains(&self.hotel_ids.len()) {
            let detail = message!("must name 1 to {most} hotels", most = AVAILABILITY_HOTELS_MAX);
            check.fault("/hotel_ids", "list.length", detail);
            return Vec::new();
        }
        let hotels = self.hotel_ids.iter().enumerate().map(|(at, id)| {
            id.parse::<HotelId>().unwrap_or_else(|_| {
                let detail = "must be the id of a hotel";
                check.fault(&format_args!("/hotel_ids/{at}"), "field.invalid", detail);
                HotelId(0)
            })
        });
        hotels.collect()
    }
}
