//! Example bodies: one for each operation that has a body. Together they take a hotel from its
//! creation to a guest's booking.
//!
//! Ids stand for those returned by earlier requests. Dates are written for one month here, and are
//! served for an upcoming one. **Invariant:** sent in this order with real ids, every example
//! succeeds; a test does so.

use serde_json::{Value, json};

use super::each_operation;

/// The schema of a body without fields.
const EMPTY: &str = "#/components/schemas/Empty";

const ECB_FILE: &str = "Date, USD, THB, \n30 October 2026, 1.1172, 37.683, \n";
const HOTEL: &str = "htl_06f2k9d0c5xk7v8zq1m3n4p5r6";
const ROOM_TYPE: &str = "rt_06f2k9d0c5xk7v8zq1m3n4p5r6";
const RATE_PLAN: &str = "rp_06f2k9d0c5xk7v8zq1m3n4p5r6";
const HOLD: &str = "hold_06f2k9d0c5xk7v8zq1m3n4p5r6";

/// Adds its example to each body.
pub fn give(document: &mut Value) {
    each_operation(document, |operation| {
        let example = of(operation.method, operation.path);
        let content =
            operation.body.get_mut("requestBody").and_then(|body| body.get_mut("content"));
        let media = content.and_then(Value::as_object_mut).into_iter().flatten();
        for (kind, media) in media {
            let example = match kind.as_str() {
                "text/csv" if operation.path == "/v1/admin/fx" => Some(json!(ECB_FILE)),
                "text/csv" | "application/octet-stream" => Some(rows()),
                "application/x-ndjson" => Some(line()),
                "multipart/form-data" => Some(json!({"file": rows()})),
                _ => example.clone(),
            };
            let is_empty = media["schema"]["$ref"] == json!(EMPTY);
            if let Some(example) = example.or_else(|| is_empty.then(|| json!({}))) {
                media["example"] = example;
            }
        }
    });
}

fn of(method: &str, path: &str) -> Option<Value> {
    Some(match (method, path) {
        ("post", "/v1/hotels") | ("put", "/v1/hotels/{id}") => hotel(),
        ("post", "/v1/hotels/{id}/room-types") | ("put", "/v1/room-types/{id}") => room_type(),
        ("post", "/v1/room-types/{id}/rate-plans") | ("put", "/v1/rate-plans/{id}") => rate_plan(),
        ("post", "/v1/hotels/{id}/calendar/edit") => json!({
            "rows": [RATE_PLAN], "from": "2027-04-12", "to": "2027-04-16", "price": 320_000,
        }),
        ("post", "/v1/hotels/{id}/calendar/undo") => {
            json!({"undo": "5f0c1e7a9b3d4c2e8a6f0b1d3c5e7a90-2864434397-p0.20920.20924.127.2_250000"})
        }
        ("post", "/v1/hotels/{id}/blocks") => block(),
        ("patch", "/v1/blocks/{id}") => json!({"name": "Wedding of May and Nok"}),
        ("post" | "put", "/v1/promo-codes" | "/v1/promo-codes/{code}") => promo(),
        ("put", "/v1/admin/taxes/{province}") => json!({"from": "2027-01-01", "fee_bp": 100}),
        ("put", "/v1/admin/fx") => json!({
            "date": "2027-01-01", "source": "ECB", "base": "EUR",
            "rates": [{"currency": "THB", "rate": "37.683"}, {"currency": "USD", "rate": "1.1172"}],
        }),
        ("post", "/v1/me/saved-searches") => json!({
            "name": "Songkran in Phuket", "notify": true,
            "search": {"destination": "prv_83", "check_in": "2027-04-13", "check_out": "2027-04-15"},
        }),
        ("post", "/v1/hotels/{id}/photos") => json!({
            "content_type": "image/jpeg", "bytes": 2_481_337,
            "alt": {"th": "สระว่ายน้ำริมทะเล", "en": "The pool by the sea"},
        }),
        ("patch", "/v1/photos/{id}") => json!({"room_type_id": ROOM_TYPE, "position": 0}),
        ("post", "/v1/imports/uploads") => {
            json!({"content_type": "text/csv", "bytes": rows().as_str()?.len()})
        }
        ("post", "/v1/hotels/{id}/inventory/import") => {
            json!({"object": "upl_06f2k9d0c5xk7v8zq1m3n4p5r6"})
        }
        ("post", "/v1/holds") => stay(900),
        ("post", "/v1/waitlist") => stay(7_200),
        ("post", "/v1/holds/{id}/extend") => json!({"ttl_s": 900}),
        ("post", "/v1/bookings") => json!({
            "hold_id": HOLD,
            "guest": {"name": "สมชาย ใจดี", "email": "somchai@example.com", "phone": "+66812345678"},
            "payment": {"method": "mock", "token": "tok_ok"},
            "requests": "A quiet room, please.",
        }),
        ("patch", "/v1/bookings/{id}") => json!({"requests": "We arrive after ten."}),
        ("post", "/v1/bookings/{id}/payment/received" | "/v1/bookings/{id}/payment/refunded") => {
            json!({"amount": {"amount": 10_000, "currency": "THB"}})
        }
        ("post", "/v1/bookings/{id}/no-show") => {
            json!({"fee": 0, "reason": "The flight was cancelled."})
        }
        ("post", "/v1/bookings/{id}/refunds") => {
            json!({"amount": 10_000, "reason": "The pool was closed."})
        }
        ("post", "/v1/bookings/{id}/payment/write-off") => {
            json!({"amount": 10_000, "reason": "The guest cannot be reached."})
        }
        ("post", "/v1/bookings/{id}/payment/steps/{n}/reverse") => {
            json!({"reason": "The amount was mistyped."})
        }
        ("put", "/v1/hotels/{id}/payment-settings") => {
            json!({"promptpay": "+66812345678", "balance_days": 7})
        }
        ("post", "/v1/bookings/{id}/receipts") => json!({"buyer": {
            "name": "บริษัท ตัวอย่าง จำกัด", "address": "99 ถนนสีลม เขตบางรัก กรุงเทพฯ 10500",
            "tax_id": "0105500000003", "branch": "00000",
        }}),
        ("post", "/v1/receipts/{id}/void") => json!({"reason": "wrong_buyer"}),
        ("put", "/v1/hotels/{id}/seller") => json!({
            "name": {"th": "บริษัท ริมทะเล จำกัด", "en": "Seaside Co., Ltd."},
            "address": {"th": "1 ถนนทวีวงศ์ ภูเก็ต 83150", "en": "1 Thawiwong Road, Phuket 83150"},
            "tax_id": "0835500000007", "branch": "00000",
        }),
        ("post", "/v1/webhooks") => {
            json!({"url": "https://pms.example/holdfast", "types": ["booking.*"]})
        }
        ("patch", "/v1/webhooks/{id}") => json!({"types": ["booking.*", "hold.*"]}),
        _ => return of_accounts(path),
    })
}

fn of_accounts(path: &str) -> Option<Value> {
    let (email, password) = ("somchai@example.com", "mango and sticky rice");
    let secret = |prefix: &str| format!("{prefix}_{}", "0".repeat(80));
    Some(match path {
        "/v1/auth/register" => json!({"email": email, "password": password, "name": "สมชาย ใจดี"}),
        "/v1/auth/token" => json!({"email": email, "password": password}),
        "/v1/auth/refresh" | "/v1/auth/logout" => json!({"refresh_token": secret("hfr")}),
        "/v1/auth/password/change" => json!({"old": password, "new": "green papaya salad"}),
        "/v1/auth/password/forgot" => json!({"email": email}),
        "/v1/auth/password/reset" => json!({"token": secret("hfp"), "password": password}),
        "/v1/auth/email/verify" => json!({"token": secret("hfv")}),
        "/v1/auth/email/unsubscribe" => json!({"token": format!("hfn_{}", "A".repeat(98))}),
        "/v1/auth/invitations/{token}/accept" => json!({"password": password}),
        "/v1/admin/hotels/{id}/approve" => json!({}),
        "/v1/me" => json!({"language": "th"}),
        "/v1/partner" => json!({"name": "Andaman Resorts"}),
        "/v1/partner/invitations" => json!({"email": "malee@example.com", "role": "staff"}),
        "/v1/partner/api-keys" => json!({"name": "Channel manager", "scopes": ["ari:write"]}),
        "/v1/admin/hotels/{id}/transfer" => json!({"partner": "ptn_06f2k9d0c5xk7v8zq1m3n4p5r6"}),
        "/v1/admin/changes/{id}/return" => json!({"reason": "A name may not contain a price."}),
        _ => return None,
    })
}

fn rows() -> Value {
    json!(format!(
        "room_type,rate_plan,from,to,allotment,price,currency\n\
         {ROOM_TYPE},{RATE_PLAN},2027-04-01,2027-04-30,10,1500.00,THB\n"
    ))
}

fn hotel() -> Value {
    json!({
        "name": {"th": "โรงแรมริมทะเล", "en": "Seaside Hotel"},
        "description": {"th": "ติดหาด", "en": "On the beach."},
        "province": "TH-83", "lat": 7.8961, "lon": 98.2961, "stars": 4,
        "property_type": "resort", "amenities": ["wifi", "pool", "beachfront"],
        "zone": "Asia/Bangkok", "currency": "THB", "max_stay": 30, "tax_profile": "standard",
        "age_bands": [{"up_to_age": 5, "charge": "free", "counts_toward_capacity": false}],
        "check_in_time": "14:00", "check_out_time": "12:00",
    })
}

fn room_type() -> Value {
    json!({
        "name": {"th": "ห้องดีลักซ์วิวทะเล", "en": "Deluxe Sea View"},
        "max_adults": 2, "max_children": 2, "max_occupancy": 4,
        "beds": [{"kind": "king", "count": 1}], "size_m2": 32, "amenities": ["sea_view", "balcony"],
    })
}

fn rate_plan() -> Value {
    json!({
        "name": {"th": "ยืดหยุ่น พร้อมอาหารเช้า", "en": "Flexible with breakfast"},
        "meal_plan": "breakfast", "tax_inclusive": true,
        "cancellation": [
            {"until_days": 7, "until_time": "18:00", "penalty": {"percent_bp": 0}},
            {"until_days": 1, "until_time": "18:00", "penalty": {"nights": 1}},
        ],
    })
}

fn block() -> Value {
    json!({
        "name": "Wedding", "from": "2027-04-20", "to": "2027-04-22", "status": "definite",
        "lines": [{"room_type_id": ROOM_TYPE, "rooms": 3}], "release_at": "2027-04-06",
    })
}

fn promo() -> Value {
    json!({
        "code": "SONGKRAN", "discount": {"percent_bp": 1_000}, "currency": "THB",
        "stay_from": "2027-04-10", "stay_until": "2027-04-20", "min_nights": 2, "uses_max": 500,
    })
}

fn line() -> Value {
    json!({
        "seq": 1, "room_type": ROOM_TYPE, "rate_plan": RATE_PLAN,
        "from": "2027-04-01", "to": "2027-04-30", "allotment": 10, "price": 250_000,
        "min_stay_arrival": 1, "closed": false,
    })
}

fn stay(ttl_s: u32) -> Value {
    json!({
        "hotel_id": HOTEL, "check_in": "2027-04-13", "check_out": "2027-04-15",
        "lines": [{
            "room_type_id": ROOM_TYPE, "rate_plan_id": RATE_PLAN, "quantity": 1,
            "adults": 2, "children_ages": [5],
        }],
        "ttl_s": ttl_s,
    })
}
