//! Example bodies: one for each operation that has a body. Together they take a hotel from its
//! creation to a guest's booking.
//!
//! Ids stand for those returned by earlier requests. Dates are written for one month here, and are
//! served for an upcoming one. **Invariant:** sent in this order with real ids, every example
//! succeeds; a test does so.

use holdfast_marketplace::permissions::Operation;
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
    each_operation(document, |operation, described| {
        let content = described.pointer_mut("/requestBody/content");
        let media = content.and_then(Value::as_object_mut).into_iter().flatten();
        for (kind, media) in media {
            let example = match kind.as_str() {
                "text/csv" if operation == Operation::SetFxRates => Some(json!(ECB_FILE)),
                "text/csv" | "application/octet-stream" => Some(rows()),
                "application/x-ndjson" => Some(line()),
                "multipart/form-data" => Some(json!({"file": rows()})),
                _ => of(operation),
            };
            let is_empty = media["schema"]["$ref"] == json!(EMPTY);
            if let Some(example) = example.or_else(|| is_empty.then(|| json!({}))) {
                media["example"] = example;
            }
        }
    });
}

/// A batch of one item.
fn batch(mut item: Value) -> Value {
    item["idempotency_key"] = json!("0b9f6c1e-3d0a-4c57-9a52-7e1d2f8c4b63");
    json!({"items": [item]})
}

fn of(operation: Operation) -> Option<Value> {
    use Operation::*;
    let email = "somchai@example.com";
    let password = "mango and sticky rice";
    let secret = |prefix: &str| format!("{prefix}_{}", "0".repeat(80));
    Some(match operation {
        CreateHotel | UpdateHotel => hotel(),
        CreateRoomType | UpdateRoomType => room_type(),
        CreateRatePlan | UpdateRatePlan => rate_plan(),
        EditCalendar => json!({
            "rows": [RATE_PLAN], "from": "2027-04-12", "to": "2027-04-16", "price": 320_000,
        }),
        UndoCalendarEdit => {
            json!({"undo": "5f0c1e7a9b3d4c2e8a6f0b1d3c5e7a90-2864434397-p0.20920.20924.127.2_250000"})
        }
        UndoImport => json!({"dry_run": true}),
        RestoreCalendar => {
            json!({"as_of": "2027-01-10T10:00:00+07:00", "from": "2027-04-01", "to": "2027-04-30"})
        }
        CreateBlock => block(),
        UpdateBlock => json!({"name": "Wedding of May and Nok"}),
        CreatePromoCode | UpdatePromoCode => promo(),
        SetTaxes => json!({"from": "2027-01-01", "fee_bp": 100}),
        SetFxRates => json!({
            "date": "2027-01-01", "source": "ECB", "base": "EUR",
            "rates": [{"currency": "THB", "rate": "37.683"}, {"currency": "USD", "rate": "1.1172"}],
        }),
        GetAvailability => json!({
            "hotel_ids": [HOTEL], "check_in": "2027-04-13", "check_out": "2027-04-15", "adults": 2,
        }),
        CreateSavedSearch => json!({
            "name": "Songkran in Phuket", "notify": true,
            "search": {"destination": "prv_83", "check_in": "2027-04-13", "check_out": "2027-04-15"},
        }),
        CreatePhoto => json!({
            "content_type": "image/jpeg", "bytes": 2_481_337,
            "alt": {"th": "สระว่ายน้ำริมทะเล", "en": "The pool by the sea"},
        }),
        UpdatePhoto => json!({"room_type_id": ROOM_TYPE, "position": 0}),
        CreateUpload => {
            json!({"content_type": "text/csv", "bytes": rows().as_str()?.len()})
        }
        CreateImport => {
            json!({"object": "upl_06f2k9d0c5xk7v8zq1m3n4p5r6"})
        }
        CreateHold => stay(900),
        CreateHolds => batch(stay(900)),
        CreateBookings => batch(json!({
            "stay": stay(900),
            "guest": {"name": "สมชาย ใจดี", "email": email},
            "payment": {"method": "mock", "token": "tok_ok"},
        })),
        JoinWaitlist => stay(7_200),
        ExtendHold => json!({"ttl_s": 900}),
        CreateBooking => json!({
            "hold_id": HOLD,
            "guest": {"name": "สมชาย ใจดี", "email": "somchai@example.com", "phone": "+66812345678"},
            "payment": {"method": "mock", "token": "tok_ok"},
            "requests": "A quiet room, please.",
        }),
        ChangeRoom => json!({"guest_name": "สมหญิง ใจดี"}),
        ChangeBooking => json!({"requests": "We arrive after ten."}),
        // A grey picture of one pixel.
        ClaimTransfer => {
            json!({"slip": "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNoAAAAggCBd81ytgAAAABJRU5ErkJggg=="})
        }
        RecordPayment | RecordRefund => {
            json!({"amount": {"amount": 10_000, "currency": "THB"}})
        }
        ReportNoShow => {
            json!({"fee": 0, "reason": "The flight was cancelled."})
        }
        GrantRefund => {
            json!({"amount": 10_000, "reason": "The pool was closed."})
        }
        WriteOff => {
            json!({"amount": 10_000, "reason": "The guest cannot be reached."})
        }
        ReversePaymentStep => {
            json!({"reason": "The amount was mistyped."})
        }
        SetPaymentSettings => {
            json!({"promptpay": "+66812345678", "balance_days": 7})
        }
        IssueReceipt => json!({"buyer": {
            "name": "บริษัท ตัวอย่าง จำกัด", "address": "99 ถนนสีลม เขตบางรัก กรุงเทพฯ 10500",
            "tax_id": "0105500000003", "branch": "00000",
        }}),
        VoidReceipt => json!({"reason": "wrong_buyer"}),
        SetSeller => json!({
            "name": {"th": "บริษัท ริมทะเล จำกัด", "en": "Seaside Co., Ltd."},
            "address": {"th": "1 ถนนทวีวงศ์ ภูเก็ต 83150", "en": "1 Thawiwong Road, Phuket 83150"},
            "tax_id": "0835500000007", "branch": "00000",
        }),
        CreateWebhook => {
            json!({"url": "https://pms.example/holdfast", "types": ["booking.*"]})
        }
        UpdateWebhook => json!({"types": ["booking.*", "hold.*"]}),
        Register => json!({"email": email, "password": password, "name": "สมชาย ใจดี"}),
        SignIn => json!({"email": email, "password": password}),
        RefreshTokens | SignOut => json!({"refresh_token": secret("hfr")}),
        ChangePassword => json!({"old": password, "new": "green papaya salad"}),
        RequestPasswordReset => json!({"email": email}),
        ResetPassword => json!({"token": secret("hfp"), "password": password}),
        VerifyEmail => json!({"token": secret("hfv")}),
        Unsubscribe => json!({"token": format!("hfn_{}", "A".repeat(98))}),
        AcceptInvitation => json!({"password": password}),
        ApproveHotel => json!({}),
        UpdateProfile => json!({"language": "th"}),
        CreatePartner => json!({"name": "Andaman Resorts"}),
        CreateInvitation => json!({"email": "malee@example.com", "role": "staff"}),
        CreateAgentKey => json!({"agent": "siam-travel", "name": "Booking site"}),
        CreateApiKey => json!({"name": "Channel manager", "scopes": ["ari:write"]}),
        TransferHotel => json!({"partner": "ptn_06f2k9d0c5xk7v8zq1m3n4p5r6"}),
        LookUpBooking => json!({"reference": "7K2M9Q4TXB", "email": email}),
        UpdateMember => json!({"role": "front_desk", "hotels": [HOTEL]}),
        ChangeEmail => json!({"email": "somchai.new@example.com", "password": password}),
        BeginTotp => json!({"password": password}),
        EnableTotp | DisableTotp => json!({"totp": "287082"}),
        ReturnChange | ReturnHotel | TakeDownAddition => {
            json!({"reason": "A name may not contain a price."})
        }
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
