//! The error codes of each operation: those of all requests of its kind, and its own.
//!
//! The table of codes has their statuses and meanings. A test checks every error that the suite
//! sees against this list.

mod accounts;
mod imports;
mod photos;
mod receipts;
mod searches;
mod webhooks;

use holdfast_api_types::problem::codes::Known;
use serde_json::{Map, Value, json};

use super::answers::known;

/// For every request.
const ALWAYS: [&str; 15] = [
    "engine.age",
    "engine.behind",
    "engine.busy",
    "engine.no_leader",
    "engine.position",
    "engine.read",
    "internal.invariant",
    "rate.exceeded",
    "request.framing",
    "request.head_timeout",
    "request.head_too_large",
    "request.host",
    "request.malformed",
    "request.path",
    "request.timeout",
];
/// For requests that require authentication.
const CALLER: [&str; 9] = [
    "auth.audience",
    "auth.critical",
    "auth.expired",
    "auth.invalid",
    "auth.issuer_unavailable",
    "auth.missing",
    "auth.no_role",
    "auth.not_yet_valid",
    "auth.unknown_key",
];
/// For requests that change something.
const WRITING: [&str; 7] = [
    "capacity.reached",
    "capacity.share_reached",
    "engine.disk_full",
    "engine.not_configured",
    "engine.outcome_unknown",
    "engine.stopping",
    "request.too_large",
];
/// For requests with a body.
const BODY: [&str; 10] = [
    "request.body_timeout",
    "field.duplicate",
    "field.invalid",
    "field.missing",
    "field.range",
    "field.unknown",
    "request.content_encoding",
    "request.invalid",
    "request.media_type",
    "request.too_large",
];
/// For requests with a query.
const QUERY: [&str; 6] = [
    "field.duplicate",
    "field.invalid",
    "field.missing",
    "field.range",
    "field.unknown",
    "request.invalid",
];
/// For requests with an idempotency key.
const KEY: [&str; 7] = [
    "idempotency.capacity",
    "idempotency.in_flight",
    "idempotency.in_progress",
    "idempotency.invalid",
    "idempotency.key_reused",
    "idempotency.missing",
    "idempotency.share_reached",
];
/// For texts in bodies.
const TEXT: [&str; 5] = [
    "text.forbidden_character",
    "text.invisible",
    "text.too_long",
    "text.too_many_marks",
    "text.too_short",
];
/// Why a stay cannot be booked.
const STAY: [&str; 12] = [
    "inventory.insufficient",
    "inventory.too_large",
    "occupancy.too_many",
    "price.changed",
    "price.out_of_range",
    "promo.exhausted",
    "promo.not_valid",
    "promo.unknown",
    "rate.missing",
    "stay.closed",
    "stay.restricted",
    "currency.mismatch",
];
/// Errors in dates.
const DATES: [&str; 5] =
    ["date.invalid", "stay.beyond_horizon", "stay.in_past", "stay.too_long", "stay.too_short"];
/// Errors in a party.
const PARTY: [&str; 3] = ["field.unexpected", "list.too_long", "occupancy.too_few"];
/// Errors in the body of a hotel.
const HOTEL: [&str; 11] = [
    "age_bands.invalid",
    "currency.unknown",
    "field.time",
    "hotel.currency_locked",
    "hotel.outside_province",
    "hotel.zone_locked",
    "list.too_long",
    "province.unknown",
    "state.conflict",
    "word.unknown",
    "zone.unknown",
];
/// Errors in the body of a rate plan.
const RATE_PLAN: [&str; 10] = [
    "field.one_of",
    "field.required",
    "field.time",
    "list.too_long",
    "occupancy.invalid",
    "policy.order",
    "price.out_of_range",
    "rate_plan.cycle",
    "rate_plan.parent_unknown",
    "rate_plan.too_deep",
];
/// Errors in the body of a room type.
const ROOM_TYPE: [&str; 3] = ["list.too_long", "occupancy.contradiction", "word.unknown"];
/// Errors in the body of a promotion.
const PROMO: [&str; 9] = [
    "currency.mismatch",
    "currency.unknown",
    "date.invalid",
    "date.order",
    "field.required",
    "hotel.not_found",
    "list.too_long",
    "partner.not_found",
    "promo.code_invalid",
];
/// Errors in the body of a block.
const BLOCK: [&str; 12] = [
    "block.state",
    "date.invalid",
    "inventory.insufficient",
    "inventory.too_large",
    "list.duplicate",
    "list.length",
    "room_type.not_found",
    "stay.beyond_horizon",
    "stay.in_past",
    "stay.too_long",
    "stay.too_short",
    "state.conflict",
];
/// Errors in a guest's data.
const GUEST: [&str; 3] = ["email.invalid", "field.required", "phone.invalid"];
/// For requests that say who pays.
const CAUSE: [&str; 3] = ["booking.state", "engine.upgrading", "payment.fee"];
/// Errors in the body of a hold.
const HOLD: [&str; 12] = [
    "auth.forbidden",
    "block.not_found",
    "block.state",
    "field.unexpected",
    "hotel.not_found",
    "list.length",
    "list.too_long",
    "promo.code_invalid",
    "rate_plan.not_found",
    "reference.duplicate",
    "reference.limit",
    "room_type.not_found",
];

/// The codes of one operation, in addition to those of its kind.
fn own(method: &str, path: &str) -> Vec<&'static [&'static str]> {
    match (method, path) {
        ("get", "/v1/search") => {
            let own: &[&str] = &[
                "currency.unknown",
                "hotel.not_found",
                "search.no_centre",
                "search.place",
                "word.unknown",
                "destination.unknown",
                "field.unexpected",
            ];
            vec![&DATES, &PARTY, own]
        }
        ("get", "/v1/destinations") => vec![&["text.too_long"]],
        ("get", "/v1/hotels/{id}/offers" | "/v1/hotels/{id}/explain") => vec![
            &DATES,
            &PARTY,
            &["promo.code_invalid", "room_type.not_found", "rate_plan.not_found", "date.order"],
        ],
        ("get", "/v1/hotels/{id}/calendar" | "/v1/hotels/{id}/inventory") => {
            vec![&["date.invalid", "date.order"]]
        }
        ("post", "/v1/hotels/{id}/calendar/edit") => vec![
            &["calendar.refused", "calendar.warning", "precondition.failed"],
            &["date.invalid", "date.order"],
        ],
        ("post", "/v1/hotels/{id}/calendar/undo") => {
            vec![&["calendar.refused", "precondition.failed"]]
        }
        ("get", _) if path.contains("/reports/") => {
            vec![&["date.invalid", "date.order", "instant.invalid"]]
        }
        ("get", "/v1/hotels/{id}/availability/stream") => {
            vec![&["date.invalid", "date.order", "events.too_many"]]
        }
        ("get", "/v1/events") => {
            vec![&["events.gone", "events.too_many", "hotel.not_found", "word.unknown"]]
        }
        ("get", "/v1/admin/audit") => {
            vec![&["date.invalid", "date.order", "instant.invalid", "word.unknown"]]
        }
        ("get", "/v1/hotels/{id}/bookings" | "/v1/rate-plans/{id}/history") => {
            vec![&["date.invalid", "date.order", "instant.invalid"]]
        }
        ("get", "/v1/promo-codes") => vec![&["field.required", "partner.not_found"]],
        ("post", "/v1/hotels") | ("put", "/v1/hotels/{id}") => vec![&HOTEL, &TEXT],
        ("post", _) if path.ends_with("/submit") || path.starts_with("/v1/admin/hotels") => {
            vec![&["hotel.incomplete", "hotel.state"]]
        }
        ("delete", "/v1/room-types/{id}" | "/v1/rate-plans/{id}") => {
            vec![&["state.in_use", "hotel.incomplete"]]
        }
        ("post", "/v1/hotels/{id}/room-types") | ("put", "/v1/room-types/{id}") => {
            vec![&ROOM_TYPE, &TEXT, &["state.conflict"]]
        }
        ("post", "/v1/room-types/{id}/rate-plans") | ("put", "/v1/rate-plans/{id}") => {
            vec![&RATE_PLAN, &TEXT, &["state.conflict"]]
        }
        ("post", "/v1/hotels/{id}/blocks") | ("patch" | "delete", "/v1/blocks/{id}") => {
            vec![&BLOCK, &TEXT]
        }
        ("post", "/v1/promo-codes") => vec![&PROMO, &["promo.code_taken"]],
        ("put" | "get" | "delete", "/v1/promo-codes/{code}") => {
            vec![&PROMO, &["field.immutable", "promo_code.not_found", "state.conflict"]]
        }
        ("put", "/v1/admin/taxes/{province}") => {
            vec![&["date.invalid", "province.not_found", "taxes.empty"]]
        }
        ("get", "/v1/admin/taxes/{province}") => vec![&["province.not_found"]],
        ("post", "/v1/ari") => vec![&["ari.too_many_streams", "currency.unknown"]],
        ("get", "/v1/ari" | "/v1/ari/digest") => vec![
            &["ari.too_many_streams", "date.invalid", "date.order"],
            &["field.required", "hotel.not_found", "room_type.not_found", "word.unknown"],
        ],
        ("get", "/v1/ari/sources/{source}") => vec![&["not_found"]],
        _ => guests_own(method, path),
    }
}

/// The same for the operations of guests on holds and bookings.
fn guests_own(method: &str, path: &str) -> Vec<&'static [&'static str]> {
    match (method, path) {
        ("post", "/v1/holds") => vec![&DATES, &STAY, &TEXT, &HOLD, &["hold.quota_exceeded"]],
        ("post", "/v1/waitlist") => {
            vec![&DATES, &STAY, &TEXT, &HOLD, &["waitlist.limit", "waitlist.not_needed"]]
        }
        ("delete", "/v1/waitlist/{id}") => vec![&["waitlist.state"]],
        ("post", "/v1/holds/{id}/extend") => vec![&HOLD_STATE],
        ("delete", "/v1/holds/{id}") => vec![&HOLD_STATE],
        ("post", "/v1/bookings") => vec![
            &GUEST,
            &TEXT,
            &STAY,
            &HOLD_STATE,
            &DATES,
            &[
                "hold.quota_exceeded",
                "payment.declined",
                "payment.method_not_taken",
                "payment.method_unknown",
                "payment.requires_action",
                "payment.token_unknown",
                "payment.too_many_codes",
                "payment.unavailable",
                "payment.unknown",
                "reference.duplicate",
            ],
        ],
        ("patch", "/v1/bookings/{id}") => vec![
            &GUEST,
            &TEXT,
            &STAY,
            &DATES,
            &CAUSE,
            &["list.length", "list.too_long", "rate_plan.not_found", "room_type.not_found"],
        ],
        ("delete", "/v1/bookings/{id}") => vec![&CAUSE, &TEXT, &["price.changed"]],
        ("post", "/v1/bookings/{id}/no-show") => vec![&CAUSE, &TEXT],
        ("post", "/v1/bookings/{id}/refunds" | "/v1/bookings/{id}/payment/write-off") => {
            vec![&TEXT, &["booking.state", "engine.upgrading", "payment.amount"]]
        }
        ("post", "/v1/bookings/{id}/payment/steps/{n}/reverse") => {
            vec![&TEXT, &["booking.state", "engine.upgrading", "payment.not_reversible"]]
        }
        ("post", "/v1/bookings/{id}/payment/received" | "/v1/bookings/{id}/payment/refunded") => {
            vec![&["booking.state", "payment.amount"]]
        }
        ("put", "/v1/hotels/{id}/payment-settings") => vec![&["payment.payee_invalid"]],
        ("post", "/v1/payments/webhooks/{provider}") => vec![
            &["booking.not_found", "booking.state", "engine.upgrading", "request.body_timeout"],
            &["payment.provider_unknown", "payment.signature", "payment.unknown"],
        ],
        ("post", "/v1/bookings/{id}/receipts") => Vec::new(),
        ("post", _) if path.starts_with("/v1/bookings/{id}/") => vec![&["booking.state"]],
        _ => Vec::new(),
    }
}

/// States of a hold that prevent an operation.
const HOLD_STATE: [&str; 8] = [
    "hold.already_confirmed",
    "hold.confirming",
    "hold.expired",
    "hold.extension_limit",
    "hold.not_confirming",
    "hold.not_found",
    "hold.released",
    "hold.waitlist_waiting",
];

/// The rows of all codes that an operation can return, sorted by code.
pub fn codes_of(method: &str, path: &str, operation: &Map<String, Value>) -> Vec<&'static Known> {
    let parameters = operation.get("parameters").and_then(Value::as_array);
    let parameters: Vec<&Value> = parameters.into_iter().flatten().collect();
    let named = |name: &str| parameters.iter().any(|it| it["name"] == json!(name));
    let queried = parameters.iter().any(|it| it["in"] == "query" && it["name"] != "lang");
    // Every operation refuses unknown query parameters, and an invalid `lang`.
    let mut groups: Vec<&[&str]> =
        vec![&ALWAYS, &["field.duplicate", "field.invalid", "field.unknown", "request.invalid"]];
    let security = operation.get("security").and_then(Value::as_array);
    if security.is_some_and(|choices| !choices.is_empty()) {
        groups.push(&CALLER);
    }
    if method != "get" {
        groups.push(&WRITING);
    }
    if operation.contains_key("requestBody") {
        groups.push(&BODY);
    }
    if queried {
        groups.push(&QUERY);
    }
    if named("cursor") {
        groups.push(&["cursor.invalid"]);
    }
    if named("Idempotency-Key") {
        groups.push(&KEY);
    }
    if named("If-Match") {
        groups.push(&["precondition.failed", "precondition.required"]);
    }
    groups.extend(accounts::codes(method, path, security.map_or(&[], Vec::as_slice)));
    groups.extend(imports::codes(path));
    groups.extend(photos::codes(method, path));
    groups.extend(receipts::codes(method, path));
    groups.extend(searches::codes(method, path));
    groups.push(webhooks::codes(method, path));
    groups.extend(missing(path));
    groups.extend(own(method, path));
    let mut codes: Vec<&str> = groups.into_iter().flatten().copied().collect();
    codes.sort_unstable();
    codes.dedup();
    codes.into_iter().filter_map(known).collect()
}

/// The code for an unknown id in the path.
fn missing(path: &str) -> Option<&'static [&'static str]> {
    let before = path.split("/{id}").next().filter(|before| *before != path)?;
    Some(match before.rsplit('/').next()? {
        "hotels" => &["hotel.not_found"],
        "room-types" => &["room_type.not_found"],
        "rate-plans" => &["rate_plan.not_found"],
        "holds" => &["hold.not_found"],
        "bookings" => &["booking.not_found"],
        "receipts" => &["receipt.not_found"],
        "photos" => &["photo.not_found"],
        "blocks" => &["block.not_found"],
        "waitlist" => &["waitlist.not_found"],
        "partners" => &["partner.not_found"],
        "users" => &["user.not_found"],
        "sessions" => &["session.not_found"],
        "saved-searches" => &["saved_search.not_found"],
        "invitations" => &["invitation.not_found"],
        "api-keys" => &["api_key.not_found"],
        "imports" => &["import.not_found"],
        "webhooks" => &["webhook.not_found"],
        "changes" => &["change.not_found"],
        _ => &["not_found"],
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_listed_code_has_a_row_with_a_status() {
        let lists: [&[&str]; 17] = [
            &ALWAYS,
            &CALLER,
            &WRITING,
            &BODY,
            &QUERY,
            &KEY,
            &TEXT,
            &STAY,
            &DATES,
            &PARTY,
            &["cursor.invalid"],
            &HOTEL,
            &RATE_PLAN,
            &ROOM_TYPE,
            &PROMO,
            &BLOCK,
            &HOLD,
        ];
        let own = [("post", "/v1/bookings"), ("patch", "/v1/bookings/{id}"), ("get", "/v1/search")];
        let own = own.into_iter().flat_map(|(method, path)| self::own(method, path));
        for code in lists.into_iter().chain(own).flatten() {
            let row = known(code).unwrap_or_else(|| panic!("no row for {code}"));
            assert!(!row.statuses.is_empty(), "{code}");
        }
    }
}
