//! The values that a line sets, in one form for all the ways of writing them.

use holdfast_api_types::ari::{Line, Refusal};
use holdfast_engine::Night;
use holdfast_engine::ari::LineRefusal;
use holdfast_engine::limits::HORIZON_NIGHTS_MAX;
use serde::Serialize;
use serde_json::{Map, Value, json};

/// Fields that say where or how to write.
const NO_VALUES: [&str; 13] = [
    "seq",
    "hotel",
    "room_type",
    "rate_plan",
    "hotel_name",
    "room_type_name",
    "rate_plan_name",
    "from",
    "to",
    "days",
    "currency",
    "as_of_version",
    "on_conflict",
];

/// A field of a hotel, a room type or a rate plan.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Key {
    pub id: String,
    pub field: String,
}

pub struct Written {
    pub nights: Vec<Night>,
    /// `None` if the value depends on what the server had.
    pub values: Vec<(Key, Option<Value>)>,
}

impl Written {
    pub fn by(line: &Line<'_>) -> Result<Self, Refusal> {
        line.change()?;
        let mut values = Vec::new();
        for (field, value) in fields(line) {
            let (field, value) = match field.as_str() {
                "allotment_delta" | "available" => ("allotment".to_owned(), None),
                _ => (field, Some(value)),
            };
            values.push((Key { id: owner(line, &field)?.to_owned(), field }, value));
        }
        Ok(Self { nights: nights(line)?, values })
    }
}

fn nights(line: &Line<'_>) -> Result<Vec<Night>, Refusal> {
    let (from, to, days) = line.nights()?;
    match to.0.checked_sub(from.0) {
        None => Err(LineRefusal::EmptyRange.into()),
        Some(nights) if nights > HORIZON_NIGHTS_MAX => Err(LineRefusal::BeyondHorizon.into()),
        Some(_) => Ok(from.until(to.plus(1)).filter(|night| days.contains(*night)).collect()),
    }
}

/// The id of what has this field.
fn owner<'a>(line: &'a Line<'_>, field: &str) -> Result<&'a str, LineRefusal> {
    let rate_plan = line.rate_plan.as_deref();
    let room_type = line.room_type.as_deref();
    match field {
        "closed" => {
            rate_plan.or(room_type).or(line.hotel.as_deref()).ok_or(LineRefusal::UnknownHotel)
        }
        "allotment" | "overbook" | "out_of_order" => {
            room_type.ok_or(LineRefusal::HotelTakesClosedOnly)
        }
        _ => rate_plan.ok_or(LineRefusal::NeedsRatePlan),
    }
}

/// As in CSV, `none` is a rule that does not apply, and `default` the rate plan's own.
fn fields(line: &Line<'_>) -> Map<String, Value> {
    let Value::Object(mut fields) = json!(line) else { return Map::new() };
    fields.retain(|name, _| !NO_VALUES.contains(&name.as_str()));
    fields.values_mut().filter(|value| value.is_null()).for_each(|value| *value = json!("none"));
    let cleared = fields.remove("clear").unwrap_or_default();
    for rule in cleared.as_array().into_iter().flatten().filter_map(Value::as_str) {
        fields
            .entry(if rule == "release" { "release_days" } else { rule })
            .or_insert(json!("default"));
    }
    if let Some(days) = fields.get("release_days") {
        let time = json!(line.release_time.as_deref().unwrap_or("00:00"));
        fields
            .insert("release_time".to_owned(), if days.is_number() { time } else { days.clone() });
    }
    if let Some(Value::Array(prices)) = fields.get_mut("occupancy_prices") {
        prices.sort_by_key(|price| price["adults"].as_u64());
    }
    fields
}
