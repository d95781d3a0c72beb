//! A stay in a query: two dates and a party. The party is given by room, or as the number of rooms,
//! adults and the ages of all children; the engine then distributes the guests at the lowest price.
//!
//! It checks the format of the query; the engine's rules decide whether the stay can be booked.

use std::fmt::Display;

use holdfast_engine::Night;
use holdfast_engine::limits::{ADULT_AGE, CHILDREN_MAX, HOLD_LINES_MAX, LINE_QUANTITY_MAX};
use holdfast_engine::party::{Guests, Party, Share};
use holdfast_engine::stay::Stay;
use serde::Serialize;
use utoipa::ToSchema;
use utoipa::openapi::{Array, ArrayBuilder, ObjectBuilder, Type};

use super::check::Check;
use crate::language::Message;
use crate::message;
use crate::problem::Problem;

/// Adults per room if the request does not say.
const ADULTS_PER_ROOM_DEFAULT: u16 = 2;

/// The party parameters of a query.
#[derive(Debug, Clone, Copy, Default)]
pub struct PartyParams<'a> {
    pub rooms: Option<u16>,
    pub adults: Option<u16>,
    pub children_ages: Option<&'a str>,
    /// One value per room.
    pub party: &'a [String],
}

/// One text per room: adults, then a hyphen and the ages of the children.
pub fn party_schema() -> Array {
    let room = ObjectBuilder::new().schema_type(Type::String);
    let adults = "([1-9][0-9]?|1[0-9]{2}|2[0-4][0-9]|25[0-5])";
    let age = "(1[0-7]|[0-9])";
    let room = room.pattern(Some(format!("^{adults}(-({age}(,{age})*)?)?$")));
    ArrayBuilder::new()
        .items(room)
        .max_items(Some(usize::from(LINE_QUANTITY_MAX)))
        .examples([serde_json::json!(["2-5,8", "1"])])
        .build()
}

/// Rooms with the same guests in each, like a line of a hold.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct RoomsView {
    /// The number of rooms.
    #[schema(example = 1)]
    pub quantity: u16,
    /// Adults per room.
    #[schema(example = 2)]
    pub adults: u8,
    /// Ages of the children in each room, in years, the oldest first.
    #[schema(example = json!([8, 5]))]
    pub children_ages: Vec<u8>,
}

impl From<&Share> for RoomsView {
    fn from(share: &Share) -> Self {
        let Guests { adults, children } = &share.guests;
        Self { quantity: share.rooms, adults: *adults, children_ages: children.to_vec() }
    }
}

/// Reads a night; adds an error and returns 1970-01-01 if it is invalid.
pub fn check_night(pointer: &(impl Display + ?Sized), text: &str, check: &mut Check) -> Night {
    text.parse().unwrap_or_else(|error: holdfast_engine::civil::Error| {
        check.fault(pointer, "date.invalid", error);
        Night(0)
    })
}

/// Reads both dates of a stay.
pub fn check_stay(prefix: &str, dates: (&str, &str), check: &mut Check) -> Stay {
    Stay {
        check_in: check_night(&format_args!("{prefix}check_in"), dates.0, check),
        check_out: check_night(&format_args!("{prefix}check_out"), dates.1, check),
    }
}

/// Reads stay and party of a query without other parameters.
pub fn check_asked(dates: (&str, &str), params: PartyParams<'_>) -> Result<(Stay, Party), Problem> {
    let mut check = Check::new();
    let stay = check_stay("?", dates, &mut check);
    let party = check_party(params, &mut check);
    check.finish()?;
    Ok((stay, party))
}

/// Reads the party of a query.
pub fn check_party(params: PartyParams<'_>, check: &mut Check) -> Party {
    if !params.party.is_empty() {
        return check_rooms(params, check);
    }
    let ages = params.children_ages.unwrap_or_default();
    let ages = |check: &mut Check| check_ages("?children_ages", ages, check);
    check_together("?", params.rooms, params.adults, ages, check)
}

/// Reads a party that is given for all rooms together. `ages` reads those of the children.
pub fn check_together(
    prefix: &str,
    rooms: Option<u16>,
    adults: Option<u16>,
    ages: impl FnOnce(&mut Check) -> Vec<u8>,
    check: &mut Check,
) -> Party {
    let rooms = rooms.unwrap_or(1);
    let rooms = check.range(&format_args!("{prefix}rooms"), rooms, 1..=LINE_QUANTITY_MAX);
    let adults = adults.unwrap_or(rooms.saturating_mul(ADULTS_PER_ROOM_DEFAULT));
    if adults < rooms {
        let detail = "each room needs at least one adult";
        check.fault(&format_args!("{prefix}adults"), "occupancy.too_few", detail);
    }
    let children = ages(check);
    if children.len() > CHILDREN_MAX * usize::from(rooms) {
        let detail = message!("at most {most} per room", most = CHILDREN_MAX);
        check.fault(&format_args!("{prefix}children_ages"), "list.too_long", detail);
        return Party::together(rooms, adults, Vec::new());
    }
    Party::together(rooms, adults, children)
}

/// Reads a party given by room: `2-5,8` means two adults with children aged five and eight.
fn check_rooms(params: PartyParams<'_>, check: &mut Check) -> Party {
    for (name, given) in [
        ("?rooms", params.rooms.is_some()),
        ("?adults", params.adults.is_some()),
        ("?children_ages", params.children_ages.is_some()),
    ] {
        if given {
            check.fault(name, "field.unexpected", "cannot be combined with `party`");
        }
    }
    if params.party.len() > usize::from(LINE_QUANTITY_MAX) {
        check.fault(
            "?party",
            "list.too_long",
            message!("at most {most} rooms", most = LINE_QUANTITY_MAX),
        );
    }
    let rooms = params.party.iter().take(usize::from(LINE_QUANTITY_MAX)).map(|room| {
        let (adults, ages) = room.split_once('-').unwrap_or((room, ""));
        let adults = adults.trim().parse::<u8>().ok().filter(|adults| *adults > 0);
        if adults.is_none() {
            let detail = "must be the adults of a room, at least 1, then a hyphen and the ages of its \
                children: `2` or `2-5,8`";
            check.fault("?party", "field.invalid", detail);
        }
        let children = check_ages("?party", ages, check);
        if children.len() > CHILDREN_MAX {
            let detail = message!("at most {most} children per room", most = CHILDREN_MAX);
            check.fault("?party", "list.too_long", detail);
        }
        Guests::new(adults.unwrap_or(1), children.get(..CHILDREN_MAX).unwrap_or(&children))
    });
    let rooms: Vec<Guests> = rooms.collect();
    let party = Party::given(rooms.into_iter());
    if party.even().len() > HOLD_LINES_MAX {
        let detail = message!(
            "at most {most} different rooms, because a hold has no more lines",
            most = HOLD_LINES_MAX
        );
        check.fault("?party", "list.too_long", detail);
    }
    party
}

fn check_ages(pointer: &str, ages: &str, check: &mut Check) -> Vec<u8> {
    let mut children = Vec::new();
    for age in ages.split(',').filter(|age| !age.is_empty()) {
        match age.trim().parse::<u8>() {
            Ok(age) if age < ADULT_AGE => children.push(age),
            _ => check.fault(pointer, "field.range", age_detail()),
        }
    }
    children
}

/// The error text for an invalid age of a child.
pub fn age_detail() -> Message {
    message!(
        "must be ages in years, 0 to {most}; older guests count as adults",
        most = ADULT_AGE - 1
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked(params: PartyParams<'_>) -> Result<Party, Vec<String>> {
        let mut check = Check::new();
        let party = check_party(params, &mut check);
        match check.finish() {
            Ok(()) => Ok(party),
            Err(problem) => Err(problem.errors.iter().map(|error| error.code.clone()).collect()),
        }
    }

    fn party(rooms: u16, adults: u16, ages: &str) -> Result<Party, Vec<String>> {
        let rooms = Some(rooms);
        let adults = Some(adults);
        asked(PartyParams { rooms, adults, children_ages: Some(ages), party: &[] })
    }

    fn by_room(rooms: &[&str]) -> Result<Party, Vec<String>> {
        let party: Vec<String> = rooms.iter().map(|room| (*room).to_owned()).collect();
        asked(PartyParams { party: &party, ..PartyParams::default() })
    }

    #[test]
    fn the_order_of_rooms_in_a_party_does_not_matter() {
        assert_eq!(party(2, 3, "5,8,9"), party(2, 3, "9,5,8"));
        assert_eq!(by_room(&["2-5,8", "1"]), by_room(&["1", "2-8,5"]));
        assert_eq!(by_room(&["2", "2"]), Ok(Party::alike(2, 2, &[])));
        assert_eq!(asked(PartyParams::default()), Ok(Party::together(1, 2, Vec::new())));
    }

    #[test]
    fn an_invalid_party_by_room_is_refused() {
        for (rooms, code) in [
            (&["0"][..], "field.invalid"),
            (&["2-"], ""),
            (&["-5"], "field.invalid"),
            (&["2-18"], "field.range"),
            (&["256"], "field.invalid"),
            (&["two"], "field.invalid"),
            (&["1-1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1"], "list.too_long"),
        ] {
            let expected = if code.is_empty() { Ok(()) } else { Err(vec![code.to_owned()]) };
            assert_eq!(by_room(rooms).map(|_| ()), expected, "{rooms:?}");
        }
        let differ: Vec<String> = (1..=17).map(|adults| adults.to_string()).collect();
        let rooms =
            |count: usize| PartyParams { party: &differ[..count], ..PartyParams::default() };
        assert!(asked(rooms(HOLD_LINES_MAX)).is_ok());
        assert_eq!(asked(rooms(HOLD_LINES_MAX + 1)), Err(vec!["list.too_long".to_owned()]));
        let both = PartyParams { rooms: Some(1), ..rooms(1) };
        assert_eq!(asked(both), Err(vec!["field.unexpected".to_owned()]));
    }

    #[test]
    fn impossible_parties_are_refused() {
        for (rooms, adults, ages, code) in [
            (0, 1, "", "field.range"),
            (1_001, 1_001, "", "field.range"),
            (2, 1, "", "occupancy.too_few"),
            (1, 1, "18", "field.range"),
            (1, 1, "-1", "field.range"),
            (1, 1, "five", "field.range"),
            (1, 1, "1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1", "list.too_long"),
        ] {
            assert_eq!(party(rooms, adults, ages), Err(vec![code.to_owned()]), "{rooms} {ages}");
        }
        assert!(party(1, 1, "17,0").is_ok());
    }

    #[test]
    fn invalid_dates_are_refused_with_their_field() {
        let mut check = Check::new();
        check_stay("/", ("2027-02-29", "2569-01-01"), &mut check);
        let problem = check.finish().unwrap_err();
        let pointers: Vec<_> = problem.errors.iter().map(|error| error.pointer.as_str()).collect();
        assert_eq!(pointers, ["/check_in", "/check_out"]);
        assert!(problem.errors[1].detail.contains("2026"));
    }
}
