//! The names that a line has beside its ids. They select nothing, but show what its writer meant.
//!
//! **Invariant:** a line never writes to more than it names, or to something else. A name that
//! nothing has, as after a rename, is ignored.

use std::collections::HashSet;

use holdfast_engine::Reader;
use holdfast_engine::ari::LineRefusal;
use holdfast_engine::catalogue::{Hotel, RoomType, Text};
use holdfast_engine::ids::RatePlanIx;

use crate::ari::{Line, Refusal};

const MISMATCH: &str = "ari.name_mismatch";

/// Refuses a name without its id, where the line would then apply to the whole hotel or room type.
pub fn check_not_widened(line: &Line<'_>) -> Result<(), Refusal> {
    let names_plan = line.rate_plan_name.is_some();
    if line.room_type.is_none() && (line.room_type_name.is_some() || names_plan) {
        let detail = "The line has the name of a room type or rate plan, but no id in `room_type`. \
                      Add the id, or remove the names if you mean the whole hotel.";
        return Err(Refusal::new(LineRefusal::HotelTakesClosedOnly.name(), "/room_type", detail));
    }
    // Only `closed` can be written to both a room type and a rate plan.
    if names_plan && line.rate_plan.is_none() && line.closed.is_some() {
        let detail = "The line has the name of a rate plan, but no id in `rate_plan`. Add the id, \
                      or remove the name if you mean the whole room type.";
        return Err(Refusal::new(LineRefusal::NeedsRatePlan.name(), "/rate_plan", detail));
    }
    Ok(())
}

/// Compares the names in one partner's lines with the catalogue.
#[derive(Debug, Clone, Default)]
pub struct WrittenNames {
    /// The spellings of all of its hotels, once one was needed: they are too many for each line.
    hotels: Option<HashSet<String>>,
}

impl WrittenNames {
    /// Refuses a name that belongs to something other than what the line's ids select.
    pub fn check(
        &mut self,
        reader: &Reader,
        line: &Line<'_>,
        hotel: &Hotel,
        room_type: Option<&RoomType>,
        rate_plan: Option<RatePlanIx>,
    ) -> Result<(), Refusal> {
        if let Some(written) = differing(line.hotel_name.as_deref(), &hotel.draft.name)
            && self.hotels.get_or_insert_with(|| partner_hotels(reader, hotel)).contains(&written)
        {
            let detail = "The name is that of another hotel than the id; correct one of them.";
            return Err(Refusal::new(MISMATCH, "/hotel_name", detail));
        }
        let room_types = || {
            hotel.room_types.iter().filter_map(|ix| reader.room_type(*ix)).filter(|it| !it.removed)
        };
        if let Some(own) = room_type
            && let Some(written) = differing(line.room_type_name.as_deref(), &own.draft.name)
            && room_types().any(|other| is_spelling(&written, &other.draft.name))
        {
            let detail = "The name is that of another room type than the id; correct one of them.";
            return Err(Refusal::new(MISMATCH, "/room_type_name", detail));
        }
        if line.rate_plan_name.is_some()
            && let Some(own) = rate_plan.and_then(|ix| reader.rate_plan(ix))
            && let Some(written) = differing(line.rate_plan_name.as_deref(), &own.draft.name)
            && room_types().any(|other| has_rate_plan(reader, &other, &written))
        {
            let detail = "The name is that of another rate plan than the id; correct one of them.";
            return Err(Refusal::new(MISMATCH, "/rate_plan_name", detail));
        }
        Ok(())
    }
}

/// The spellings of all hotels of this hotel's partner.
fn partner_hotels(reader: &Reader, hotel: &Hotel) -> HashSet<String> {
    let mut found = HashSet::new();
    for other in reader.hotels_of(hotel.partner).iter().filter_map(|ix| reader.hotel(*ix)) {
        found.extend(spellings(&other.draft.name).map(|it| folded(it).collect::<String>()));
    }
    found
}

fn has_rate_plan(reader: &Reader, room_type: &RoomType, written: &str) -> bool {
    let mut plans = room_type.rate_plans.iter().filter_map(|ix| reader.rate_plan(*ix));
    plans.any(|plan| !plan.removed && is_spelling(written, &plan.draft.name))
}

/// The written name, folded, unless it is `own`.
fn differing(written: Option<&str>, own: &Text) -> Option<String> {
    let written: String = folded([written?, ""]).collect();
    (!written.is_empty() && !is_spelling(&written, own)).then_some(written)
}

/// `written` is folded.
fn is_spelling(written: &str, name: &Text) -> bool {
    spellings(name).into_iter().any(|parts| folded(parts).eq(written.chars()))
}

/// In one language, or in both as in an export.
fn spellings(name: &Text) -> [[&str; 2]; 4] {
    let thai = name.th.as_str();
    let english = name.en.as_str();
    [[thai, ""], [english, ""], [thai, english], [english, thai]]
}

/// Without case and spaces, and without the quotes, apostrophe and slash that an export adds.
fn folded(parts: [&str; 2]) -> impl Iterator<Item = char> {
    let counts = |it: &char| !it.is_whitespace() && !matches!(it, '"' | '\'' | '/');
    parts.into_iter().flat_map(str::chars).filter(counts).flat_map(char::to_lowercase)
}
