//! Limits of numbers and lists: every number gets the limits of its Rust type, and every list that
//! is not a page its maximum length.
//!
//! Narrower limits, given at the field or with its description, take precedence. Formats are those
//! of the OpenAPI registry, because generators know no others.

use holdfast_api_types::limits::OVERVIEW_NODES_MAX;
use holdfast_api_types::limits::{IMPORT_LISTED_MAX, LIST_ITEMS_MAX, PROBLEM_ERRORS_MAX};
use holdfast_engine::limits::{
    AGE_BANDS_MAX, BLOCK_NIGHTS_MAX, BOOKING_LINES_MAX, CALENDAR_DAYS_MAX, CHILDREN_MAX,
    HOLD_LINES_MAX, MAX_STAY_MAX, NAMED_BOOKINGS_MAX, NEAREST_MAX, OCCUPANCIES_MAX,
    POLICY_TIERS_MAX, PROMO_HOTELS_MAX, RATE_PLANS_PER_ROOM_TYPE_MAX, ROOM_TYPES_PER_HOTEL_MAX,
};
use holdfast_marketplace::privacy::limits::EXPORT_ITEMS_MAX;
use serde_json::{Map, Value, json};

use super::{each_object, is_of, schemas_of};

/// Limits of the integer types, by the name that the generator gives them.
const WIDTHS: [(&str, i64, u64); 8] = [
    ("u-int8", 0, u8::MAX as u64),
    ("u-int16", 0, u16::MAX as u64),
    ("u-int32", 0, u32::MAX as u64),
    ("u-int64", 0, u64::MAX),
    ("int8", i8::MIN as i64, i8::MAX as u64),
    ("int16", i16::MIN as i64, i16::MAX as u64),
    ("int32", i32::MIN as i64, i32::MAX as u64),
    ("int64", i64::MIN, i64::MAX as u64),
];

/// Maximum items of a list, by `Type.field` or by `field`. Lists that requests may send longer than
/// that are not here.
const LISTS: &[(&str, usize)] = &[
    // One for each currency; ISO 4217 numbers them with three digits.
    ("AriCounts.prices", 1_000),
    (
        "AvailabilityBody.children_ages",
        CHILDREN_MAX * holdfast_engine::limits::LINE_QUANTITY_MAX as usize,
    ),
    ("AvailabilityBody.hotel_ids", holdfast_api_types::limits::AVAILABILITY_HOTELS_MAX),
    ("AvailabilityList.items", holdfast_api_types::limits::AVAILABILITY_HOTELS_MAX),
    ("BlockLineView.nights", BLOCK_NIGHTS_MAX as usize),
    ("CalendarView.days", CALENDAR_DAYS_MAX as usize),
    // The runs of three calendars, each with fewer than eight fields on average.
    ("EventData.edits", 3 * 8 * holdfast_engine::limits::ARI_RUNS_MAX),
    ("EventPage.items", holdfast_api_types::limits::PAGE_MAX),
    ("ExportView.bookings", EXPORT_ITEMS_MAX),
    ("ExportView.holds", EXPORT_ITEMS_MAX),
    ("ExportView.invitations", EXPORT_ITEMS_MAX),
    ("ExportView.receipts", EXPORT_ITEMS_MAX),
    (
        "ExportView.saved_searches",
        holdfast_marketplace::accounts::limits::SAVED_SEARCHES_PER_USER_MAX,
    ),
    ("ExportView.sessions", holdfast_marketplace::accounts::limits::SESSIONS_PER_USER_MAX),
    ("ExportView.waitlist", EXPORT_ITEMS_MAX),
    ("FoundHotel.photos", 1),
    ("FxBody.rates", holdfast_api_types::limits::FX_RATES_MAX),
    ("FxView.rates", holdfast_api_types::limits::FX_RATES_MAX),
    ("ImportView.changes", IMPORT_LISTED_MAX),
    ("ImportView.errors", IMPORT_LISTED_MAX),
    ("KeySet.keys", holdfast_marketplace::accounts::limits::SIGNING_KEYS_MAX),
    ("Overview.nodes", OVERVIEW_NODES_MAX),
    // One for each payment method.
    ("PaymentOptions.methods", 3),
    ("TaxEntryView.vat_covers", 3),
    ("TaxesView.vat_covers", 3),
    ("age_bands", AGE_BANDS_MAX),
    ("amenities", LIST_ITEMS_MAX),
    ("booking_ids", NAMED_BOOKINGS_MAX),
    ("cancellation", POLICY_TIERS_MAX),
    ("children_ages", CHILDREN_MAX),
    ("errors", PROBLEM_ERRORS_MAX),
    ("hotel_ids", PROMO_HOTELS_MAX),
    ("lines", BOOKING_LINES_MAX),
    ("nearest", NEAREST_MAX),
    ("nights", MAX_STAY_MAX as usize),
    ("occupancy", OCCUPANCIES_MAX),
    ("party", HOLD_LINES_MAX),
    ("photos", holdfast_api_types::limits::PHOTOS_PER_HOTEL_MAX),
    ("rate_plans", RATE_PLANS_PER_ROOM_TYPE_MAX),
    ("room_numbers", u16::MAX as usize),
    ("room_types", ROOM_TYPES_PER_HOTEL_MAX),
    ("sizes", holdfast_api_types::limits::PHOTO_SIDES.len()),
    ("tiers", HOLD_LINES_MAX * POLICY_TIERS_MAX),
    ("types", holdfast_api_types::limits::WEBHOOK_TYPES_MAX),
];

/// Sets the maximum length of the lists of every type.
pub fn limit_lists(document: &mut Value) {
    for (owner, schema) in schemas_of(document).into_iter().flatten() {
        each_object(schema, &mut |object| {
            let properties = object.get_mut("properties").and_then(Value::as_object_mut);
            for (name, property) in properties.into_iter().flatten() {
                let list = property.as_object_mut().filter(|property| is_of(property, "array"));
                if let Some((list, most)) = list.zip(most_of(owner, name)) {
                    list.entry("maxItems").or_insert(json!(most));
                }
            }
        });
    }
}

fn most_of(owner: &str, name: &str) -> Option<usize> {
    let exact = format!("{owner}.{name}");
    let found = |wanted: &str| LISTS.iter().find(|row| row.0 == wanted).map(|row| row.1);
    found(&exact).or_else(|| found(name))
}

/// Sets the limits of every integer in the document.
pub fn limit(document: &mut Value) {
    each_object(document, &mut |schema| {
        if is_of(schema, "integer") {
            limit_one(schema);
        }
    });
}

fn limit_one(schema: &mut Map<String, Value>) {
    let width = schema.get("format").and_then(Value::as_str).unwrap_or("u-int64");
    let Some((_, least, most)) = WIDTHS.iter().find(|known| known.0 == width) else { return };
    schema.entry("minimum").or_insert_with(|| json!(least));
    schema.entry("maximum").or_insert_with(|| json!(most));
    name(schema);
}

/// Chooses the registry's format for the limits.
fn name(schema: &mut Map<String, Value>) {
    let within = |least: i64, most: i64| {
        let low = schema.get("minimum").and_then(Value::as_f64).unwrap_or(f64::MIN);
        let high = schema.get("maximum").and_then(Value::as_f64).unwrap_or(f64::MAX);
        low >= least as f64 && high <= most as f64
    };
    let format = if within(i64::from(i32::MIN), i64::from(i32::MAX)) {
        Some("int32")
    } else if within(i64::MIN, i64::MAX) {
        Some("int64")
    } else {
        None
    };
    match format {
        Some(format) => schema.insert("format".to_owned(), json!(format)),
        None => schema.remove("format"),
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integer_types_have_limits_and_narrower_ones_are_kept() {
        let mut document = json!([
            {"type": "integer", "format": "u-int8"},
            {"type": ["integer", "null"], "format": "u-int32", "minimum": 0, "maximum": 900},
            {"type": "integer", "format": "int64"},
            {"type": "string", "format": "date"},
        ]);
        limit(&mut document);
        let bounds = |at: usize| (document[at]["minimum"].clone(), document[at]["maximum"].clone());
        assert_eq!(bounds(0), (json!(0), json!(255)));
        assert_eq!(bounds(1), (json!(0), json!(900)));
        assert_eq!(bounds(2), (json!(i64::MIN), json!(i64::MAX)));
        let formats: Vec<_> = document.as_array().unwrap().iter().map(|it| &it["format"]).collect();
        assert_eq!(formats, ["int32", "int32", "int64", "date"]);
    }
}
