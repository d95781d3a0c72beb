//! The audit trail: what it records, who may read it, and that it has no personal data.

use std::path::Path;
use std::process::{Command, Output};

use holdfast_api_types::principal::{Role, org_of, user_of};
use holdfast_server::client::{Client, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::server::binary;
use http::{HeaderName, Method, header};
use serde_json::{Value, json};

use crate::api::test_server::{TestServer, create, key, problem, shown};

const TRACE: &str = "4bf92f3577b34da6a3ce929d0e0e4736";
const NDJSON: &str = "application/x-ndjson";

async fn open(subject: &str) -> (TestServer, Client, Hotel) {
    let app = TestServer::open().await;
    let partner = app.partner(subject);
    let hotel = Hotel::open(&partner, &app.admin(), &[5], 20).await;
    (app, partner, hotel)
}

/// Writes a line for these nights; of the first rate plan, unless it names the hotel.
pub async fn write(partner: &Client, hotel: &Hotel, [from, to]: [usize; 2], mut line: Value) {
    if line["hotel"].is_null() {
        line["room_type"] = json!(hotel.room_types[0].id);
        line["rate_plan"] = json!(hotel.room_types[0].rate_plan);
    }
    line["seq"] = json!(1);
    line["from"] = json!(hotel.night(from));
    line["to"] = json!(hotel.night(to));
    let request = Request::post(format!("/v1/ari?source={}", key()))
        .header(HeaderName::from_static("traceparent"), format!("00-{TRACE}-00f067aa0ba902b7-00"))
        .bytes(NDJSON, format!("{line}\n"));
    let reply = partner.send(&request).await.unwrap();
    assert_eq!(lines(&reply.body)[0]["status"], "applied", "{}", shown(&reply));
}

pub fn admin_command(data_dir: &Path, words: &[&str]) -> Output {
    let mut command = Command::new(binary());
    command.arg("admin").args(words).arg("--data-dir").arg(data_dir);
    tokio::task::block_in_place(|| command.output().unwrap())
}

fn lines(text: &[u8]) -> Vec<Value> {
    str::from_utf8(text).unwrap().lines().map(|line| line.parse().unwrap()).collect()
}

/// The items of all pages; `path` has a query.
async fn items(client: &Client, path: &str) -> Vec<Value> {
    let (mut items, mut next) = (Vec::new(), Some(path.to_owned()));
    while let Some(asked) = next {
        let page: Value = client.get(asked).await.unwrap().ok().unwrap();
        items.extend(page["items"].as_array().unwrap().iter().cloned());
        next = page["next_cursor"].as_str().map(|cursor| format!("{path}&cursor={cursor}"));
    }
    items
}

async fn audit(app: &TestServer, query: &str) -> Vec<Value> {
    items(&app.admin(), &format!("/v1/admin/audit?{query}")).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_admin_finds_out_who_changed_a_price_and_when() {
    let (app, partner, hotel) = open("chain").await;
    let kind = &hotel.room_types[0];
    write(&partner, &hotel, [2, 3], json!({"price": 170_000})).await;
    let began = app.server.state().now_ms().0;
    write(&partner, &hotel, [3, 6], json!({"price": 99_000})).await;
    let ended = app.server.state().now_ms().0;

    let found =
        audit(&app, &format!("rate_plan={}&night={}", kind.rate_plan, hotel.night(5))).await;
    let [last, first] = &found[..] else { panic!("{found:?}") };
    assert_eq!(first["after"][0]["price"], 150_000);
    let at: jiff::Timestamp = last["at"].as_str().unwrap().parse().unwrap();
    assert!((began..=ended).contains(&at.as_millisecond().cast_unsigned()));
    let range = |from, to, price: u32| json!({"from": hotel.night(from), "to": hotel.night(to), "price": price});
    let (org, user) = (org_of("chain").to_string(), user_of(Role::Partner, "chain").to_string());
    let wanted = json!({
        "position": last["position"], "at": last["at"], "type": "inventory.changed",
        "hotel_id": hotel.id, "partner_id": org, "role": "partner", "principal": org, "actor": user,
        "door": "post_ari", "address_class": "loopback", "trace_id": TRACE,
        "subject": {
            "room_type_id": kind.id, "rate_plan_id": kind.rate_plan,
            "from": hotel.night(3), "to": hotel.night(6),
            "days": ["mon", "tue", "wed", "thu", "fri", "sat", "sun"],
        },
        "before": [range(3, 3, 170_000), range(4, 6, 150_000)],
        "after": [range(3, 3, 99_000), range(4, 6, 99_000)],
    });
    assert_eq!(*last, wanted);

    let history = format!("/v1/rate-plans/{}/history?night={}", kind.rate_plan, hotel.night(5));
    assert_eq!(items(&partner, &history).await, found);
    problem(&app.partner("other").get(history).await.unwrap(), 404, "rate_plan.not_found");
    problem(&partner.get("/v1/admin/audit").await.unwrap(), 403, "auth.forbidden");

    let table = admin_command(app.dir.path(), &["audit", "--hotel", &hotel.id, "--limit", "1"]);
    let table = String::from_utf8(table.stdout).unwrap();
    assert!(table.contains(&user) && table.contains("price 150000 → 99000"), "{table}");
    assert!(!table.contains("→ 170000"), "{table}");
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rooms_rules_derived_prices_and_taxes_have_their_values_before_and_after() {
    let (app, partner, hotel) = open("chain").await;
    let kind = &hotel.room_types[0];
    let derived = json!({
        "name": {"th": "ลด", "en": "Less"}, "tax_inclusive": false,
        "derived_from": {"rate_plan": kind.rate_plan, "absolute": -1_000},
    });
    create(&partner, &format!("/v1/room-types/{}/rate-plans", kind.id), &derived).await;
    // Sold rooms do not split a run.
    hotel.book(&partner, "sold", 1).await;
    let prices = json!([{"adults": 1, "price": 7}]);
    for (line, field, values) in [
        (json!({"allotment": 7}), "allotment", json!([5, 7])),
        (json!({"allotment_delta": -1}), "allotment", json!([7, 6])),
        (json!({"min_stay_arrival": 2}), "min_stay_arrival", json!([null, 2])),
        (json!({"min_stay_arrival": 0}), "min_stay_arrival", json!([2, "lifted"])),
        (json!({"min_advance": 3}), "min_advance", json!([null, 3])),
        (json!({"occupancy_prices": prices}), "occupancy_prices", json!([[], prices])),
        (json!({"hotel": hotel.id, "closed": true}), "hotel_closed", json!([false, true])),
        (json!({"price": 50_000, "closed": true}), "price", json!([149_000, 49_000])),
    ] {
        write(&partner, &hotel, [0, 6], line).await;
        let last = audit(&app, "door=post_ari").await.remove(0);
        let side =
            |at: usize| json!([{"from": hotel.night(0), "to": hotel.night(6), field: values[at]}]);
        assert_eq!([&last["before"], &last["after"]], [&side(0), &side(1)]);
    }
    let day = hotel.night(10).strftime("%a").to_string().to_lowercase();
    write(&partner, &hotel, [10, 19], json!({"overbook": 1, "days": [day]})).await;
    for (night, writes) in [(16, 0), (17, 1)] {
        let query = format!("trace_id={TRACE}&night={}", hotel.night(night));
        assert_eq!(audit(&app, &query).await.len(), writes);
    }
    for (scope, vat_bp) in [("country", 900), ("TH-10", 800), ("country", 1_000)] {
        let body = json!({"from": "2020-01-01", "vat_bp": vat_bp});
        let request = Request::put(format!("/v1/admin/taxes/{scope}")).if_match("*").json(&body);
        app.admin().send(&request).await.unwrap().ok::<Value>().unwrap();
    }
    let taxes = audit(&app, "type=taxes.changed&order=oldest").await;
    let vat = taxes.iter().map(|it| json!([it["before"]["vat_bp"], it["after"]["vat_bp"]]));
    assert_eq!(vat.collect::<Value>(), json!([[700, 900], [900, 800], [900, 1_000]]));
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn filters_pages_and_exports_agree_across_a_restart() {
    let (app, partner, hotel) = open("chain").await;
    let booking = hotel.book(&app.guest("ann"), "ann", 1).await;
    app.hotel(&partner).await;
    let app = app.reopen().await;
    hotel.book(&app.guest("bob"), "bob", 1).await;
    app.hotel(&app.partner("other")).await;
    // Nights may be retired at any moment.
    let until = format!(
        "{}Z",
        audit(&app, "limit=200").await[0]["at"].as_str().unwrap().trim_end_matches("+00:00")
    );
    let all = audit(&app, &format!("limit=3&until={until}")).await;
    for record in all.iter().filter(|record| record["role"] != "system") {
        let origin = ["principal", "actor", "door", "address_class", "trace_id"];
        assert!(origin.iter().all(|field| record[field].is_string()), "{record}");
    }
    let booked = all.iter().find(|record| record["after"]["id"] == booking).unwrap();
    let added = all.iter().find(|record| record["door"] == "post_hotels").unwrap();
    for (filter, like, pointer) in [
        ("hotel", booked, "/hotel_id"),
        ("partner", booked, "/partner_id"),
        ("booking", booked, "/after/id"),
        ("principal", booked, "/principal"),
        ("principal", added, "/principal"),
        ("principal", added, "/actor"),
        ("door", booked, "/door"),
        ("type", booked, "/type"),
        ("trace_id", booked, "/trace_id"),
    ] {
        let value = like.pointer(pointer);
        let is_paid =
            |record: &Value| filter == "booking" && record.pointer("/after/booking") == value;
        let wanted =
            all.iter().filter(|record| record.pointer(pointer) == value || is_paid(record));
        let query = format!("{filter}={}&limit=2", value.unwrap().as_str().unwrap());
        assert!(audit(&app, &query).await.iter().eq(wanted), "{query}");
    }
    let at = booked["at"].as_str().unwrap().replace('+', "%2B");
    let then = audit(&app, &format!("since={at}&until={at}")).await;
    assert!(then.iter().eq(all.iter().filter(|record| record["at"] == booked["at"])));

    let export = Request::get(format!("/v1/admin/audit?order=oldest&until={until}"));
    let export = app.admin().send(&export.header(header::ACCEPT, NDJSON)).await.unwrap();
    assert!(lines(&export.body).iter().rev().eq(&all));
    let printed = admin_command(app.dir.path(), &["audit", "--json", "--until", &until]);
    assert_eq!(lines(&printed.stdout), all);
    for (query, code) in [
        (format!("hotel={booking}").as_str(), "field.invalid"),
        ("door=back", "word.unknown"),
        ("since=yesterday", "instant.invalid"),
        ("cursor=AAAA", "cursor.invalid"),
    ] {
        problem(&app.admin().get(format!("/v1/admin/audit?{query}")).await.unwrap(), 422, code);
    }
    assert_eq!(admin_command(app.dir.path(), &["audit", "--door", "back"]).status.code(), Some(1));
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_export_goes_on_beyond_a_page() {
    let (app, partner, hotel) = open("chain").await;
    let (kind, night) = (&hotel.room_types[0], hotel.night(0));
    let line = |seq: u64| {
        let line = json!({
            "seq": seq, "room_type": kind.id, "from": night, "to": night, "allotment": seq,
        });
        format!("{line}\n")
    };
    let request = Request::post("/v1/ari").bytes(NDJSON, (6..2_000).map(line).collect::<String>());
    partner.send(&request).await.unwrap();
    let export = Request::get("/v1/admin/audit?door=post_ari").header(header::ACCEPT, NDJSON);
    let export = app.admin().send(&export).await.unwrap();
    let printed = admin_command(app.dir.path(), &["audit", "--json", "--door", "post_ari"]);
    for records in [lines(&export.body), lines(&printed.stdout)] {
        let rooms = records.iter().map(|it| it["after"][0]["allotment"].as_u64().unwrap());
        assert!(rooms.rev().eq(5..2_000));
    }
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_audit_says_who_cancelled_and_why_money_was_given_back() {
    let (app, partner, hotel) = open("chain").await;
    let id = hotel.book(&partner, "one", 3).await;
    let path = format!("/v1/bookings/{id}");
    let goodwill = json!({"amount": 500, "reason": "Noise"});
    let refunded = partner.post(format!("{path}/refunds"), key(), &goodwill).await.unwrap();
    refunded.ok::<Value>().unwrap();
    let cancel = Request::delete(format!("{path}?initiated_by=hotel&reason=Flood"));
    partner.send(&cancel).await.unwrap().ok::<Value>().unwrap();
    holdfast_testkit::hotel::settled(&partner, &id).await;

    let history = items(&partner, &format!("{path}/history?order=oldest")).await;
    let goodwill = history.iter().find(|it| it["after"]["kind"] == "goodwill").unwrap();
    assert_eq!(goodwill["after"]["reason"], "Noise");
    let cancelled = history.iter().find(|it| it["type"] == "booking.cancelled").unwrap();
    let decision = json!({"initiator": "hotel", "waived": 0, "reason": "Flood"});
    assert_eq!(cancelled["after"]["decision"], decision);
    let table = admin_command(app.dir.path(), &["audit", "--booking", &id]);
    let table = String::from_utf8(table.stdout).unwrap();
    assert!(table.contains("Noise") && table.contains("Flood"), "{table}");
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bookings_history_is_its_partners_and_the_audit_has_no_personal_data() {
    const NAME: &str = "Zetterlund";
    let (app, partner, hotel) = open(NAME).await;
    let (guest, kind) = (app.guest(NAME), &hotel.room_types[0]);
    let block = json!({
        "name": NAME, "from": hotel.night(8), "to": hotel.night(9), "status": "definite",
        "lines": [{"room_type_id": kind.id, "rooms": 1}],
    });
    create(&partner, &format!("/v1/hotels/{}/blocks", hotel.id), &block).await;
    let hold = json!({
        "hotel_id": hotel.id, "check_in": hotel.night(3), "check_out": hotel.night(5),
        "lines": [{"room_type_id": kind.id, "rate_plan_id": kind.rate_plan, "adults": 2}],
        "client_reference": NAME,
    });
    let booking = json!({
        "hold_id": create(&guest, "/v1/holds", &hold).await,
        "guest": {"name": NAME, "email": format!("{NAME}@example.com")},
        "payment": {"method": "mock", "token": "tok_ok"},
    });
    let id = create(&guest, "/v1/bookings", &booking).await;
    holdfast_testkit::hotel::settled(&guest, &id).await;
    let path = format!("/v1/bookings/{id}");
    let change = Request::new(Method::PATCH, &path).if_match("*").json(&json!({"requests": NAME}));
    guest.send(&change).await.unwrap().ok::<Value>().unwrap();
    partner.send(&Request::delete(&path)).await.unwrap().ok::<Value>().unwrap();

    holdfast_testkit::hotel::settled(&guest, &id).await;
    let path = format!("{path}/history?order=oldest");
    let history = items(&partner, &path).await;
    let steps = history
        .iter()
        .map(|it| json!([it["type"], it["role"], it["principal"], it["before"]["status"]]));
    let wanted = json!([
        ["booking.confirmed", "guest", null, null],
        ["payment.changed", "system", null, null],
        ["booking.changed", "guest", null, "confirmed"],
        ["booking.cancelled", "partner", org_of(NAME).to_string(), "confirmed"],
        ["payment.changed", "system", null, null],
        ["payment.changed", "system", null, null],
    ]);
    assert_eq!(steps.collect::<Value>(), wanted);
    assert_eq!(history[2]["after"]["guest_changed"], true);
    problem(&app.partner("other").get(&path).await.unwrap(), 404, "booking.not_found");
    problem(&guest.get(&path).await.unwrap(), 403, "auth.forbidden");

    let shown = Value::from(audit(&app, "limit=200").await).to_string();
    assert!(shown.contains("block.added") && !shown.contains(NAME), "{shown}");
    let booking = app.server.state().reader().booking(id.parse().unwrap()).unwrap();
    app.server.shutdown().await;
    let mut stored = Vec::new();
    for file in std::fs::read_dir(app.dir.path().join("log/audit")).unwrap() {
        let bytes = std::fs::read(file.unwrap().path()).unwrap();
        stored.extend_from_slice(
            holdfast_marketplace::audit::Segment::of_bytes(&bytes).unwrap().changes(),
        );
    }
    let has = |piece: &[u8]| stored.windows(piece.len()).any(|window| window == piece);
    assert!(has(&booking.id.0.to_le_bytes()));
    assert!(!has(NAME.as_bytes()) && !has(&booking.guest.bytes));
}
