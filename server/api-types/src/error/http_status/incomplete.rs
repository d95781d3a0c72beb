//! The words for what a hotel lacks before guests can book it.

use crate::error::Missing;
use crate::hotel::OUTSIDE_PROVINCE;
use crate::language::Message;
use crate::limits::HOTEL_TO_PROVINCE_KM_MAX;
use crate::message;
use crate::problem::{FieldError, Problem};

pub fn problem(missing: &[Missing]) -> Problem {
    let errors: Vec<FieldError> = missing.iter().map(missing_field).collect();
    let detail =
        message!("The hotel is not ready for guests: {@reasons}.", reasons = reasons(missing));
    let mut problem = Problem::conflict("hotel.incomplete", detail);
    problem.errors = errors;
    problem
}

/// All that is missing, in one sentence. The province is always the last.
fn reasons(missing: &[Missing]) -> Message {
    match missing {
        [] => Message::untranslated(String::new()),
        [Missing::RoomType, more @ ..] if !more.is_empty() => {
            message!("it has no room type; add one with a rate plan; {@more}", more = reasons(more))
        }
        [Missing::RatePlan, more @ ..] if !more.is_empty() => {
            message!("no room type has a rate plan; add one; {@more}", more = reasons(more))
        }
        [last, ..] => missing_field(last).message,
    }
}

fn missing_field(missing: &Missing) -> FieldError {
    let (pointer, code, detail) = match missing {
        Missing::RoomType => (
            "/room_types",
            "hotel.room_type_missing",
            message!("it has no room type; add one with a rate plan"),
        ),
        Missing::RatePlan => (
            "/room_types",
            "hotel.rate_plan_missing",
            message!("no room type has a rate plan; add one"),
        ),
        Missing::Province { away_km } => (
            "/lat",
            OUTSIDE_PROVINCE,
            message!(
                "it lies {away} km from the nearest known place of its province, more than \
                 {most}; correct `lat`, `lon` or `province`",
                away = format!("{away_km:.0}"),
                most = HOTEL_TO_PROVINCE_KM_MAX
            ),
        ),
    };
    FieldError::new(pointer.to_owned(), code, detail)
}
