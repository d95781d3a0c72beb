//! Replies in Thai and English. `shapes` asks every operation in both.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_server::client::{Reply, Request};
use holdfast_testkit::hotel::Hotel;
use http::header::ACCEPT_LANGUAGE;
use serde_json::{Value, json};

use crate::api::test_server::{TestServer, hotel_body, key, problem};

/// The language that a reply names. Exactly then it must vary by the requested one.
pub fn language_of(reply: &Reply) -> Option<&str> {
    let language = reply.header("content-language");
    let varies = reply.headers.get_all("vary").iter().any(|name| name == "accept-language");
    assert_eq!(varies, language.is_some(), "{:?}", reply.headers);
    language
}

/// The body of a hold for the first night.
fn hold_body(hotel: &Hotel, rooms: u32) -> Value {
    let kind = &hotel.room_types[0];
    json!({
        "hotel_id": hotel.id, "check_in": hotel.night(0), "check_out": hotel.night(1),
        "lines": [{
            "room_type_id": kind.id, "rate_plan_id": kind.rate_plan, "quantity": rooms, "adults": 2,
        }],
    })
}

#[tokio::test]
async fn errors_in_thai_keep_their_limits_dates_and_fields() {
    let app = TestServer::open().await;
    let partner = app.partner("chain-a");
    let mut body = hotel_body();
    (body["stars"], body["lon"]) = (json!(9), json!(200));
    let reply = partner.post("/v1/hotels?lang=th", key(), &body).await.unwrap();
    let refused = problem(&reply, 422, "request.invalid");
    let errors = refused["errors"].as_array().unwrap();
    let of = |pointer: &str| &errors.iter().find(|it| it["pointer"] == pointer).unwrap()["detail"];
    assert_eq!(of("/stars"), "ต้องอยู่ระหว่าง 0 ถึง 5");
    assert_eq!(of("/lon"), "ต้องอยู่ระหว่าง -180 ถึง 180");

    for (path, detail) in [
        (
            "/v1/search?destination=prv_83&check_in=2570-04-13&check_out=2027-04-15",
            "?check_in: ปี 2570 น่าจะเป็น พ.ศ. โปรดระบุเป็น ค.ศ. 2027",
        ),
        ("/v1/admin/hotels", "การดำเนินการนี้ใช้ได้เฉพาะผู้ดูแลระบบ แต่โทเค็นนี้เป็นของพาร์ทเนอร์"),
        ("/v1/bookings/none", "ไม่พบการจองที่ระบุ"),
        ("/v1/ari/sources/a%20b", "ไม่พบแหล่งข้อมูลที่ระบุ"),
        ("/nowhere", "ไม่พบ /nowhere โปรดดู `/docs`"),
        ("/v1/holds", "/v1/holds ไม่รองรับ GET ดูเมธอดที่รองรับใน `Allow`"),
    ] {
        let reply = partner.send(&Request::get(path).header(ACCEPT_LANGUAGE, "th")).await.unwrap();
        assert_eq!(reply.field("detail").unwrap(), detail);
        assert_eq!(language_of(&reply), Some("th"));
    }
    app.server.shutdown().await;
}

#[tokio::test]
async fn blockers_and_states_are_in_the_requested_language_wherever_they_appear() {
    let app = TestServer::open().await;
    let hotel = Hotel::open(&app.partner("chain-a"), &app.admin(), &[1], 3).await;
    let guest = app.guest("g");
    let (from, to) = (hotel.night(0), hotel.night(1));
    for (lang, blocker, sold_out, available, past) in [
        ("th", "มีห้องว่าง 1 ห้อง แต่คุณต้องการ 2 ห้อง", "ห้องเต็ม", "มีห้องว่าง", "วันเช็กอินผ่านไปแล้ว"),
        (
            "en",
            "1 room is available, 2 are requested.",
            "Sold out",
            "Available",
            "Check-in is in the past",
        ),
    ] {
        let read = async |what: String| {
            let reply =
                guest.get(format!("/v1/hotels/{}/{what}&lang={lang}", hotel.id)).await.unwrap();
            assert_eq!(language_of(&reply), Some(lang));
            reply.ok::<Value>().unwrap()
        };
        let stay = format!("check_in={from}&check_out={to}&rooms=2");
        let offers = read(format!("offers?{stay}")).await;
        assert_eq!(offers["items"][0]["blockers"][0]["detail"], blocker);
        assert_eq!(offers["items"][0]["state"], "sold_out");
        assert_eq!(offers["items"][0]["state_label"], sold_out);
        let explained = read(format!("explain?{stay}")).await;
        assert_eq!(explained["offers"][0]["blockers"][0]["detail"], blocker);
        let calendar = read(format!("calendar?from={from}&to={to}")).await;
        assert_eq!(calendar["days"][0]["state_label"], available);
        let calendar = read("calendar?from=2020-01-01&to=2020-01-01".to_owned()).await;
        assert_eq!(calendar["days"][0]["reason_label"], past);
        let held = guest.post(format!("/v1/holds?lang={lang}"), key(), &hold_body(&hotel, 2)).await;
        let refused = problem(&held.unwrap(), 409, "inventory.insufficient");
        assert_eq!(refused["blockers"][0]["detail"], blocker);
    }
    app.server.shutdown().await;
}

#[tokio::test]
async fn a_retry_gets_the_stored_answer_in_its_own_language() {
    let app = TestServer::open().await;
    let hotel = Hotel::open(&app.partner("chain-a"), &app.admin(), &[1], 3).await;
    let guest = app.guest("g");
    let held = guest.post("/v1/holds?lang=th", key(), &hold_body(&hotel, 1)).await.unwrap();
    assert_eq!((held.status, language_of(&held)), (201, None), "a hold has no texts");
    let body = json!({
        "hold_id": held.field("id"), "guest": {"name": "A Guest", "email": "a@test.invalid"},
        "payment": {"method": "mock", "token": "tok_declined"},
    });
    let first = guest.post("/v1/bookings", "once", &body).await.unwrap();
    assert_eq!(problem(&first, 402, "payment.declined")["title"], "The payment was declined");
    let again = guest.post("/v1/bookings?lang=th", "once", &body).await.unwrap();
    assert_eq!(problem(&again, 402, "payment.declined")["title"], "การชำระเงินถูกปฏิเสธ");
    assert_eq!(again.header("idempotent-replayed"), Some("true"));
    app.server.shutdown().await;
}

#[tokio::test]
async fn results_and_summary_of_a_stream_are_in_thai() {
    let app = TestServer::open().await;
    let request = Request::post("/v1/ari?stop_on_error=true&lang=th");
    let request = request.bytes("application/x-ndjson", "{\"seq\":\"one\"}\n");
    let reply = app.partner("chain-a").send(&request).await.unwrap();
    assert_eq!(language_of(&reply), Some("th"));
    let lines = serde_json::Deserializer::from_slice(&reply.body).into_iter();
    let lines: Vec<Value> = lines.map(Result::unwrap).collect();
    assert_eq!(lines[0]["status"], "rejected");
    assert_eq!(lines[0]["detail"], "/seq: ต้องเป็นจำนวนเต็มตั้งแต่ 0 ขึ้นไป");
    assert_eq!(lines[1]["summary"]["detail"], "ระบบหยุดที่บรรทัดแรกที่ถูกปฏิเสธตามที่คุณกำหนด");
    app.server.shutdown().await;
}

#[tokio::test]
async fn every_described_state_has_a_label_in_both_languages() {
    let app = TestServer::open().await;
    let document: Value = app.anyone().get("/openapi.json").await.unwrap().ok().unwrap();
    let schemas = document["components"]["schemas"].as_object().unwrap();
    let fields =
        schemas.values().flat_map(|it| ["status", "state"].map(|name| &it["properties"][name]));
    let described: Vec<BTreeSet<&str>> = fields
        .filter_map(|field| {
            let named = field["$ref"].as_str().and_then(|at| document.pointer(&at[1..]));
            let values = named.unwrap_or(field)["enum"].as_array()?;
            Some(values.iter().filter_map(Value::as_str).collect())
        })
        .collect();
    assert!(described.len() >= 10, "{described:?}");
    for lang in ["th", "en"] {
        let reply = app.anyone().get(format!("/v1/states?lang={lang}")).await.unwrap();
        assert_eq!(language_of(&reply), Some(lang));
        let states: Value = reply.ok().unwrap();
        let mut kinds: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for state in states["items"].as_array().unwrap() {
            let [kind, value, label] =
                ["kind", "value", "label"].map(|it| state[it].as_str().unwrap());
            assert_eq!(label.is_ascii(), lang == "en", "{state}");
            kinds.entry(kind).or_default().insert(value);
        }
        for values in &described {
            let labelled = kinds.values().any(|known| values.is_subset(known));
            assert!(labelled, "add {values:?} to server/api-types/src/language/states.rs");
        }
    }
    app.server.shutdown().await;
}
