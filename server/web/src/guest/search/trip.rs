//! When, and for whom: the dates and guests of a search or of a hotel's page.
//!
//! Guests need not know how many rooms they want. Unless they say, the pages work it out.

use std::ops::RangeInclusive;

use holdfast_engine::Night;
use holdfast_engine::limits::ADULT_AGE;
use holdfast_engine::money::{Currency, iso4217};
use holdfast_engine::party::Party;
use holdfast_engine::stay::Stay;
use holdfast_engine::zone::{self, Zone};

use super::query_string::QueryString;
use crate::context::OWN;
use crate::input::whole;
use crate::limits::{SEARCH_ADULTS_MAX, SEARCH_CHILDREN_MAX, SEARCH_ROOMS_MAX};
use crate::prelude::*;

/// The stay that is shown until the guest chooses one.
const USUAL_DAYS_AHEAD: u16 = 14;
const USUAL_NIGHTS: u16 = 2;
/// What an ordinary room takes.
const ADULTS_PER_ROOM: u16 = 2;
const GUESTS_PER_ROOM: u16 = 3;

#[derive(Debug, Clone)]
pub struct Trip {
    /// The earliest check-in that forms offer.
    pub today: Night,
    pub stay: Stay,
    /// `None` for as many as the guests need.
    pub rooms: Option<u16>,
    pub adults: u16,
    pub children: u16,
    /// One for each child, once the trip has been read without a fault.
    pub ages: Vec<u8>,
    /// The guest's currency, if they chose one.
    pub currency: Option<Currency>,
}

/// The field for the age of one child.
pub struct AgeField {
    pub number: u16,
    pub age: String,
    pub is_shown: bool,
}

impl Trip {
    /// Two adults, for two nights in two weeks.
    pub fn usual(today: Night) -> Self {
        let check_in = today.plus(USUAL_DAYS_AHEAD);
        let stay = Stay { check_in, check_out: check_in.plus(USUAL_NIGHTS) };
        let adults = ADULTS_PER_ROOM;
        Self { today, stay, rooms: None, adults, children: 0, ages: Vec::new(), currency: None }
    }

    /// The usual trip where no hotel gives the time zone.
    pub fn usual_now(ctx: &PageContext) -> Self {
        let now = ctx.state.now_ms();
        Self::usual(Zone::find(zone::DEFAULT).map_or(now.night(), |zone| zone.night_at(now)))
    }

    /// Takes what it can from the query, and returns the first fault.
    pub fn read(&mut self, ctx: &PageContext) -> Result<(), Problem> {
        self.currency = ctx.param("currency").and_then(|code| iso4217::find(&code));
        let dates = self.read_dates(ctx);
        let guests = self.read_guests(ctx);
        dates.and(guests)
    }

    fn read_dates(&mut self, ctx: &PageContext) -> Result<(), Problem> {
        let example = self.stay.check_in;
        let night = |name: &str| {
            ctx.date_param(name).map_err(|problem| {
                if problem.errors.iter().any(|error| error.code == OWN) {
                    return problem;
                }
                ctx.own_fault(name, ctx.t("Enter a date such as {0}.").with(example))
            })
        };
        let check_in = night("check_in")?.unwrap_or(example);
        let check_out = night("check_out")?.unwrap_or(check_in.plus(USUAL_NIGHTS));
        if check_out <= check_in {
            return Err(ctx.own_fault("check_out", ctx.t("Choose a day after the check-in.")));
        }
        self.stay = Stay { check_in, check_out };
        Ok(())
    }

    /// Reads the form's `children` and `age_1`…, or the API's `children_ages` or `party`.
    fn read_guests(&mut self, ctx: &PageContext) -> Result<(), Problem> {
        let given = by_room(ctx).and(&QueryString::of(ctx, &["rooms", "adults", "children_ages"]));
        let listed = given.get("children_ages").split(',').filter(|age| !age.is_empty());
        let listed: Vec<&str> = listed.collect();
        let children = ctx.param("children").unwrap_or_else(|| listed.len().to_string());
        self.children = number(ctx, "children", &children, 0..=SEARCH_CHILDREN_MAX)?.unwrap_or(0);
        self.rooms = number(ctx, "rooms", given.get("rooms"), 1..=SEARCH_ROOMS_MAX)?;
        let adults = number(ctx, "adults", given.get("adults"), 1..=SEARCH_ADULTS_MAX)?;
        self.adults = adults.unwrap_or(self.rooms.unwrap_or(1) * ADULTS_PER_ROOM);
        for child in 0..usize::from(self.children) {
            let name = format!("age_{}", child + 1);
            let age = ctx.param(&name).or_else(|| listed.get(child).map(|age| (*age).to_owned()));
            let age = age.and_then(|age| whole::<u8>(&age)).filter(|age| *age < ADULT_AGE);
            let detail = ctx.t("Enter the child's age, 0 to {0}. Prices depend on it.");
            self.ages.push(age.ok_or_else(|| ctx.own_fault(&name, detail.with(ADULT_AGE - 1)))?);
        }
        if self.rooms.is_some_and(|rooms| rooms > self.adults) {
            return Err(ctx.own_fault("rooms", ctx.t("Each room needs at least one adult.")));
        }
        Ok(())
    }

    /// The number of rooms to search for, and a greater one if that may suit the party better.
    pub fn room_choices(&self) -> (u16, Option<u16>) {
        let guests = self.adults + self.children;
        let ordinary = self.adults.div_ceil(ADULTS_PER_ROOM).max(guests.div_ceil(GUESTS_PER_ROOM));
        match (self.rooms, ordinary.min(self.rooms_max())) {
            (Some(rooms), _) | (None, rooms @ ..=1) => (rooms, None),
            (None, rooms) => (rooms - 1, Some(rooms)),
        }
    }

    pub fn rooms_max(&self) -> u16 {
        self.adults.min(SEARCH_ROOMS_MAX)
    }

    pub fn party(&self, rooms: u16) -> Party {
        Party::together(rooms, self.adults, self.ages.clone())
    }

    /// Its parameters, as the API names them.
    pub fn query(&self) -> QueryString {
        QueryString::default()
            .with("check_in", self.stay.check_in)
            .with("check_out", self.stay.check_out)
            .with("adults", self.adults)
            .with("children_ages", joined(&self.ages, ","))
            .with("rooms", joined(self.rooms.as_slice(), ""))
            .with("currency", self.currency_code())
    }

    /// Empty if the guest has chosen none.
    pub fn currency_code(&self) -> &str {
        self.currency.as_ref().map_or("", Currency::code)
    }

    /// `2 adults, 1 child`.
    pub fn guests(&self, ctx: &PageContext) -> String {
        guests(ctx, self.adults, self.children.into())
    }

    pub fn age_fields(&self) -> Vec<AgeField> {
        let field = |number: u16| AgeField {
            number,
            age: self.ages.get(usize::from(number - 1)).map(u8::to_string).unwrap_or_default(),
            is_shown: number <= self.children,
        };
        (1..=SEARCH_CHILDREN_MAX).map(field).collect()
    }

    pub fn room_options(ctx: &PageContext) -> Vec<(String, String)> {
        let numbers = (1..=SEARCH_ROOMS_MAX).map(|rooms| (rooms.to_string(), ctx.rooms(rooms)));
        [(String::new(), ctx.t("As needed").to_owned())].into_iter().chain(numbers).collect()
    }
}

pub fn guests(ctx: &PageContext, adults: u16, children: usize) -> String {
    match children {
        0 => ctx.adults(adults),
        _ => format!("{}, {}", ctx.adults(adults), ctx.children(children)),
    }
}

pub fn joined(items: &[impl ToString], between: &str) -> String {
    items.iter().map(ToString::to_string).collect::<Vec<_>>().join(between)
}

/// Moves a refusal of the dates to the field that can mend it.
pub fn at_its_field(ctx: &PageContext, problem: Problem) -> Problem {
    match problem.code.as_str() {
        "stay.in_past" => ctx.own_fault("check_in", ctx.t("Choose today or a later day.")),
        "stay.too_long" => ctx.own_fault("check_out", ctx.t("Choose a shorter stay.")),
        "stay.beyond_horizon" => {
            ctx.own_fault("check_out", ctx.t("These dates are not on sale yet."))
        }
        _ => problem,
    }
}

/// The sums of a party that is given room by room, as in a search that the API has saved.
fn by_room(ctx: &PageContext) -> QueryString {
    let rooms: Vec<String> = ctx.params().filter(|it| it.0 == "party").map(|it| it.1).collect();
    if rooms.is_empty() {
        return QueryString::default();
    }
    let (adults, ages): (Vec<&str>, Vec<&str>) =
        rooms.iter().map(|room| room.split_once('-').unwrap_or((room, ""))).unzip();
    let adults = adults.iter().filter_map(|it| it.parse().ok()).fold(0, u16::saturating_add);
    let query = QueryString::default().with("rooms", rooms.len()).with("adults", adults);
    query.with("children_ages", ages.join(","))
}

fn number(
    ctx: &PageContext,
    name: &str,
    text: &str,
    range: RangeInclusive<u16>,
) -> Result<Option<u16>, Problem> {
    match whole::<u16>(text) {
        _ if text.is_empty() => Ok(None),
        Some(number) if range.contains(&number) => Ok(Some(number)),
        _ => {
            let detail = ctx.t("Enter a number from {0} to {1}.");
            Err(ctx.own_fault(name, detail.with(range.start()).with(range.end())))
        }
    }
}
