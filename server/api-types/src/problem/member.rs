//! The value of an additional member of a problem.
//!
//! **Invariant:** the keys of its objects are sorted, in whichever form it is kept.

use holdfast_engine::Night;
use holdfast_engine::ids::{RatePlanId, RoomTypeId};
use serde::Serialize;
use serde_json::Value;

use crate::error::refused::NearestStay;
use crate::money::Money;
use crate::shown::Shown;

#[derive(Debug, Clone, Serialize)]
#[serde(untagged)]
pub enum Member {
    Value(Value),
    /// Every refusal of a flash sale has these, and a `Value` costs twenty allocations for each.
    Nearest(Vec<SortedNearest>),
}

impl Member {
    pub fn as_str(&self) -> Option<&str> {
        match self {
            Self::Value(value) => value.as_str(),
            Self::Nearest(_) => None,
        }
    }
}

/// A [`NearestView`](crate::explain::NearestView) with sorted keys.
#[derive(Debug, Clone, Serialize)]
pub struct SortedNearest {
    check_in: Shown<Night>,
    check_out: Shown<Night>,
    distance_nights: u16,
    nights: u16,
    #[serde(skip_serializing_if = "Option::is_none")]
    rate_plan_id: Option<Shown<RatePlanId>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    room_type_id: Option<Shown<RoomTypeId>>,
    total: Money,
}

impl From<&NearestStay> for SortedNearest {
    fn from(one: &NearestStay) -> Self {
        Self {
            check_in: Shown(one.stay.check_in),
            check_out: Shown(one.stay.check_out),
            distance_nights: one.distance,
            nights: one.stay.nights(),
            rate_plan_id: one.rate_plan.map(Shown),
            room_type_id: one.room_type.map(Shown),
            total: Money::new(one.total, one.currency),
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_engine::money::{Amount, Currency};
    use holdfast_engine::stay::Stay;

    use super::*;
    use crate::explain::NearestView;
    use crate::problem::Problem;

    #[test]
    fn the_nearest_stays_have_the_bytes_of_their_views() {
        let one = NearestStay {
            stay: Stay { check_in: Night(20_000), check_out: Night(20_002) },
            room_type: Some(RoomTypeId(1)),
            rate_plan: Some(RatePlanId(2)),
            total: Amount(3),
            currency: Currency::THB,
            distance: 4,
        };
        let stays = [one, NearestStay { room_type: None, rate_plan: None, ..one }];
        let views: Vec<_> = stays.iter().map(NearestView::from).collect();
        let problem = Problem::conflict("c", "d").with("total", 1_u8).with("cap", "rooms");
        let expected = problem.clone().with("nearest", views).body("t");
        assert_eq!(problem.with_nearest(&stays).body("t"), expected);
    }
}
