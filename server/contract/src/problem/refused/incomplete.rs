//! The words for what a hotel lacks before guests can book it.

use holdfast_app::catalogue::ready::Missing;
use holdfast_app::limits::HOTEL_TO_PROVINCE_KM_MAX;

use crate::hotel::OUTSIDE_PROVINCE;
use crate::problem::{FieldError, Problem};

pub fn problem(missing: &[Missing]) -> Problem {
    let errors: Vec<FieldError> = missing.iter().map(missing_field).collect();
    let details: Vec<&str> = errors.iter().map(|error| error.detail.as_str()).collect();
    let detail = format!("The hotel is not ready for guests: {}.", details.join("; "));
    let mut problem = Problem::conflict("hotel.incomplete", detail);
    problem.errors = errors;
    problem
}

fn missing_field(missing: &Missing) -> FieldError {
    let (pointer, code, detail) = match missing {
        Missing::RoomType => (
            "/room_types",
            "hotel.room_type_missing",
            "it has no room type; add one with a rate plan".to_owned(),
        ),
        Missing::RatePlan => (
            "/room_types",
            "hotel.rate_plan_missing",
            "no room type has a rate plan; add one".to_owned(),
        ),
        Missing::Province { away_km } => (
            "/lat",
            OUTSIDE_PROVINCE,
            format!(
                "it lies {away_km:.0} km from the nearest known place of its province, more than \
                 {HOTEL_TO_PROVINCE_KM_MAX}; correct `lat`, `lon` or `province`"
            ),
        ),
    };
    FieldError { pointer: pointer.to_owned(), code: code.to_owned(), detail }
}
