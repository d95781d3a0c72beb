//! The rows of hotels, room types and rate plans.

use holdfast_api_types::hotel::Status;
use holdfast_api_types::rate_plan::MealPlan;
use holdfast_api_types::words::property_type_word;
use holdfast_engine::Reader;
use holdfast_engine::catalogue::{DateChanges, Hotel, RatePlan, RoomType};

use super::word;
use crate::table::table;

table! {
    HOTELS { name: "hotels" }
    fn hotel(hotel: &Hotel);
    id: Text = hotel.id,
    partner_id: Text = hotel.partner,
    status: Text = word(Status::from(hotel.status)),
    name_th: Text = hotel.draft.name.th,
    name_en: Text = hotel.draft.name.en,
    province: Text = format!("TH-{}", hotel.draft.province),
    lat: Float8 = f64::from(hotel.draft.lat_e6) / 1e6,
    lon: Float8 = f64::from(hotel.draft.lon_e6) / 1e6,
    stars: Int4 = hotel.draft.stars,
    property_type: Text = property_type_word(hotel.draft.property_type),
    zone: Text = hotel.draft.zone,
    currency: Text = hotel.draft.currency,
    version: Int8 = hotel.version,
    created_at: Timestamptz = hotel.created_ms,
}

table! {
    ROOM_TYPES { name: "room_types" }
    fn room_type(state: &Reader, room: &RoomType);
    id: Text = room.id,
    hotel_id: Text = state.hotel(room.hotel).map(|it| it.id),
    name_th: Text = room.draft.name.th,
    name_en: Text = room.draft.name.en,
    max_adults: Int4 = room.draft.max_adults,
    max_children: Int4 = room.draft.max_children,
    max_occupancy: Int4 = room.draft.max_occupancy,
    removed: Bool = room.removed,
    version: Int8 = room.version,
}

table! {
    RATE_PLANS { name: "rate_plans", added: &[(4, "date_changes")] }
    fn rate_plan(state: &Reader, plan: &RatePlan);
    id: Text = plan.id,
    hotel_id: Text = state.room_type(plan.room_type).and_then(|it| Some(state.hotel(it.hotel)?.id)),
    room_type_id: Text = state.room_type(plan.room_type).map(|it| it.id),
    name_th: Text = plan.draft.name.th,
    name_en: Text = plan.draft.name.en,
    meal_plan: Text = word(MealPlan::from(plan.draft.meal_plan)),
    tax_inclusive: Bool = plan.draft.tax_inclusive,
    derived_from: Text = plan.draft.derived_from.and_then(|it| Some(state.rate_plan(it.parent)?.id)),
    removed: Bool = plan.removed,
    version: Int8 = plan.version,
    date_changes: Text = match plan.draft.date_changes {
        DateChanges::Always => "always",
        DateChanges::WhileFree => "while_free",
    },
}
