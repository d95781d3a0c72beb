//! The names and codes of one hotel, and how they stand for ids.
//!
//! **Invariant:** a name stands for an id only if nothing else has it, and a line that names a room
//! type or a plan never applies to more than that.

use std::collections::{HashMap, HashSet};

use holdfast_engine::Reader;
use holdfast_engine::ari::LineRefusal;
use holdfast_engine::catalogue::{Hotel, RoomType, Text};
use holdfast_engine::money::Currency;

use crate::ari::{Line, Refusal, Word};
use crate::typed;

/// A hotel with the room types and rate plans that are not removed.
#[derive(Debug, Clone)]
pub struct Directory {
    pub id: String,
    pub name: Text,
    pub currency: Currency,
    pub room_types: Vec<RoomTypeEntry>,
}

#[derive(Debug, Clone)]
pub struct RoomTypeEntry {
    pub id: String,
    pub name: Text,
    pub code: Option<String>,
    pub rate_plans: Vec<RatePlanEntry>,
}

#[derive(Debug, Clone)]
pub struct RatePlanEntry {
    pub id: String,
    pub name: Text,
    pub code: Option<String>,
    /// Its prices follow another plan, so it takes none.
    pub is_derived: bool,
    /// The adults that the price of a night is for.
    pub base_adults: u8,
}

impl Directory {
    pub(super) fn of(reader: &Reader, hotel: &Hotel, codes: &HashMap<String, String>) -> Self {
        let entry = |room_type: &RoomType| {
            let plans = room_type.rate_plans.iter().filter_map(|ix| reader.rate_plan(*ix));
            let plans = plans.filter(|plan| !plan.removed).map(|plan| RatePlanEntry {
                id: plan.id.to_string(),
                name: plan.draft.name.clone(),
                code: codes.get(&plan.id.to_string()).cloned(),
                is_derived: plan.draft.derived_from.is_some(),
                base_adults: plan.draft.occupancy.base.unwrap_or(room_type.draft.max_adults),
            });
            RoomTypeEntry {
                id: room_type.id.to_string(),
                name: room_type.draft.name.clone(),
                code: codes.get(&room_type.id.to_string()).cloned(),
                rate_plans: plans.collect(),
            }
        };
        let room_types = hotel.room_types.iter().filter_map(|ix| reader.room_type(*ix));
        Self {
            id: hotel.id.to_string(),
            name: hotel.draft.name.clone(),
            currency: hotel.draft.currency,
            room_types: room_types.filter(|it| !it.removed).map(|it| entry(&it)).collect(),
        }
    }
}

/// From each spelling to the position of what has it; `None` if several have it.
#[derive(Default)]
struct Spellings(HashMap<String, Option<usize>>);

impl Spellings {
    fn add(&mut self, at: usize, id: &str, name: &Text, code: Option<&str>) {
        for spelling in spellings(name).into_iter().chain([name_key(id)]).chain(code.map(name_key))
        {
            self.0.entry(spelling).or_insert(Some(at)).take_if(|other| *other != at);
        }
    }

    fn find(&self, text: Option<&str>, pointer: &str) -> Result<Option<usize>, Refusal> {
        match text.and_then(|text| self.0.get(&name_key(text))) {
            Some(None) => {
                let detail = "Several room types or rate plans have this name or code. Write the \
                              id, or give each its own code.";
                Err(Refusal::new("ari.name_ambiguous", pointer, detail))
            }
            found => Ok(found.copied().flatten()),
        }
    }

    /// By the cell for the id, or else by the name beside it. An id gives way to no name.
    fn select(
        &self,
        cell: Option<&str>,
        name: Option<&str>,
        pointer: &str,
    ) -> Result<Option<usize>, Refusal> {
        match self.find(cell, pointer)? {
            None if !cell.is_some_and(is_id) => self.find(name, pointer),
            found => Ok(found),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Named {
    Hotel,
    RoomType,
    RatePlan,
}

/// A directory, prepared for looking names up.
pub struct Index {
    pub directory: Directory,
    hotel: Spellings,
    room_types: Spellings,
    /// By the position of the room type.
    rate_plans: Vec<Spellings>,
    any_rate_plan: HashSet<String>,
}

impl Index {
    pub(super) fn new(directory: Directory) -> Self {
        let mut hotel = Spellings::default();
        hotel.add(0, &directory.id, &directory.name, None);
        let mut room_types = Spellings::default();
        let mut rate_plans = Vec::new();
        for (at, room_type) in directory.room_types.iter().enumerate() {
            room_types.add(at, &room_type.id, &room_type.name, room_type.code.as_deref());
            let mut plans = Spellings::default();
            for (at, plan) in room_type.rate_plans.iter().enumerate() {
                plans.add(at, &plan.id, &plan.name, plan.code.as_deref());
            }
            rate_plans.push(plans);
        }
        let any_rate_plan = rate_plans.iter().flat_map(|plans| plans.0.keys().cloned()).collect();
        Self { directory, hotel, room_types, rate_plans, any_rate_plan }
    }

    /// What has a name or a code with this [`name_key`].
    pub fn named(&self, key: &str) -> Option<Named> {
        let all = [
            (Named::RoomType, self.room_types.0.contains_key(key)),
            (Named::RatePlan, self.any_rate_plan.contains(key)),
            (Named::Hotel, self.hotel.0.contains_key(key)),
        ];
        all.into_iter().find_map(|(named, has_it)| has_it.then_some(named))
    }

    /// That of a line with ids.
    pub fn rate_plan(&self, line: &Line<'_>) -> Option<&RatePlanEntry> {
        let mut room_types = self.directory.room_types.iter();
        let room_type = room_types.find(|it| Some(&*it.id) == line.room_type.as_deref())?;
        room_type.rate_plans.iter().find(|it| Some(&*it.id) == line.rate_plan.as_deref())
    }

    pub fn has_room_type(&self, text: &str) -> bool {
        self.room_types.0.contains_key(&name_key(text))
    }

    pub fn has_rate_plan(&self, text: &str) -> bool {
        self.any_rate_plan.contains(&name_key(text))
    }

    /// Whether it names a plan, and the hotel also has plans that it does not name.
    pub fn has_among_other_rate_plans(&self, text: &str) -> bool {
        let key = name_key(text);
        let named = self.rate_plans.iter().filter(|plans| plans.0.contains_key(&key)).count();
        let all: usize = self.directory.room_types.iter().map(|it| it.rate_plans.len()).sum();
        (1..all).contains(&named)
    }

    /// Replaces names and codes with ids. What it cannot find stays, and is refused later.
    pub fn identify(&self, line: &mut Line<'_>) -> Result<(), Refusal> {
        if self.hotel.find(line.hotel.as_deref(), "/hotel")?.is_some() {
            line.hotel = Some(Word::from(self.directory.id.clone()));
        }
        let cell = line.room_type.as_deref();
        let name = line.room_type_name.as_deref();
        let Some(at) = self.room_types.select(cell, name, "/room_type")? else { return Ok(()) };
        let room_type = &self.directory.room_types[at];
        line.room_type = Some(Word::from(room_type.id.clone()));
        let cell = line.rate_plan.as_deref();
        let name = line.rate_plan_name.as_deref();
        let plan = match self.rate_plans[at].select(cell, name, "/rate_plan")? {
            Some(at) => Some(&room_type.rate_plans[at]),
            None if cell.is_none() && name.is_none() && line.needs_rate_plan() => {
                Some(only_plan(room_type, line).ok_or(LineRefusal::NeedsRatePlan)?)
            }
            None => None,
        };
        if let Some(plan) = plan {
            line.rate_plan = Some(Word::from(plan.id.clone()));
        }
        Ok(())
    }
}

/// The one plan that can take a price. Closing only that plan would leave its derived ones on sale.
fn only_plan<'a>(room_type: &'a RoomTypeEntry, line: &Line<'_>) -> Option<&'a RatePlanEntry> {
    let mut priced = room_type.rate_plans.iter().filter(|plan| !plan.is_derived);
    let closes_others = line.closed == Some(true) && room_type.rate_plans.len() > 1;
    priced.next().filter(|_| priced.next().is_none() && !closes_others)
}

impl Line<'_> {
    /// Whether it has a value that belongs to a rate plan.
    pub(crate) fn needs_rate_plan(&self) -> bool {
        let numbers = [
            self.price,
            self.min_stay_arrival,
            self.max_stay_arrival,
            self.min_stay_through,
            self.max_stay_through,
        ];
        numbers.iter().any(Option::is_some)
            || [self.min_advance, self.max_advance, self.release_days].iter().any(Option::is_some)
            || self.closed_to_arrival.or(self.closed_to_departure).is_some()
            || self.occupancy_prices.is_some()
            || self.clear.is_some()
    }
}

/// Whether a text has the form of an id. No code or name is that long without a space.
pub fn is_id(text: &str) -> bool {
    let rest = ["rt_", "rp_", "htl_"].iter().find_map(|prefix| text.strip_prefix(prefix));
    rest.is_some_and(|rest| rest.len() == 26 && !rest.contains(' '))
}

/// In one language, or in both as in an export.
pub(super) fn spellings(name: &Text) -> Vec<String> {
    let thai = name_key(&name.th);
    let english = name_key(&name.en);
    let all = [format!("{thai}{english}"), format!("{english}{thai}"), thai, english];
    all.into_iter().filter(|it| !it.is_empty()).collect()
}

/// Without case, spaces, and the punctuation that exports and people add or leave out.
pub fn name_key(text: &str) -> String {
    let mut key = typed::folded(text);
    key.retain(|it| !it.is_whitespace() && !"\"'’“”/()-–".contains(it));
    key
}
