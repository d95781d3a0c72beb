//! CSV in the stream, exports and digests: what was written is what is read back.

use std::io::Write as _;
use std::process::{Command, Stdio};

use holdfast_server::client::{Client, Request};
use serde_json::{Value, json};

use crate::api::ari::{NDJSON, line, night, results, send, text};
use crate::api::test_server::{Hotel, TestServer, create, problem, rate_plan_body, shown};

async fn get(client: &Client, path: &str) -> String {
    let reply = client.send(&Request::get(path)).await.unwrap();
    assert_eq!(reply.status, 200, "{}", shown(&reply));
    shown(&reply)
}

async fn digest(client: &Client, query: &str) -> Value {
    serde_json::from_str(&get(client, &format!("/v1/ari/digest?{query}")).await).unwrap()
}

async fn post(client: &Client, path: &str, media: &'static str, body: &str) -> (Vec<Value>, Value) {
    results(&client.send(&Request::post(path).bytes(media, body.to_owned())).await.unwrap().body)
}

/// What `docs/guides/ari_digest.py` computes for these lines.
fn reference(lines: &str, by: &str) -> Value {
    let mut python = Command::new("python3");
    python.args([concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/guides/ari_digest.py"), by]);
    let mut python = python.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    python.stdin.take().unwrap().write_all(lines.as_bytes()).unwrap();
    serde_json::from_slice(&python.wait_with_output().unwrap().stdout).unwrap()
}

/// A hotel with a derived plan and a year in which every field has a value; and the lines for it.
async fn filled(app: &TestServer, partner: &Client) -> (Hotel, String) {
    let hotel = app.hotel(partner).await;
    let mut plan = rate_plan_body();
    plan["name"] = json!({"th": "-10% จองล่วงหน้า", "en": "Early, \"final\""});
    plan["derived_from"] = json!({"rate_plan": hotel.rate_plan, "percent_bp": -1_000});
    let plans = format!("/v1/room-types/{}/rate-plans", hotel.room_type);
    let derived = create(partner, &plans, &plan).await;
    let values = [
        json!({"to": night(365), "allotment": 10, "price": 150_005}),
        json!({"to": night(90), "days": ["fri", "sat"], "price": 0, "overbook": 2, "out_of_order": 1}),
        json!({"min_stay_arrival": 2, "max_stay_arrival": 9, "closed_to_arrival": true}),
        json!({"to": night(4), "min_stay_through": null, "max_stay_through": 8, "closed": true}),
        json!({"to": night(5), "min_advance": 0, "max_advance": null, "release_days": null}),
        json!({"release_days": 1, "release_time": "18:30", "closed_to_departure": true}),
        json!({"occupancy_prices": [{"adults": 1, "price": 99}, {"adults": 2, "price": 7_000}]}),
        json!({"to": night(1), "clear": ["release", "min_stay_arrival"], "occupancy_prices": []}),
        json!({"rate_plan": derived, "min_stay_arrival": 3}),
        json!({"rate_plan": null, "to": night(6), "closed": true}),
        json!({"rate_plan": null, "room_type": null, "to": night(7), "closed": true}),
    ];
    let mut lines: Vec<_> = values.iter().zip(1..).map(|(it, seq)| line(seq, &hotel, it)).collect();
    lines.iter_mut().for_each(|line| line["hotel"] = json!(hotel.id));
    let (found, summary) =
        send(partner, &format!("/v1/ari?source={}", hotel.id), text(&lines)).await;
    assert_eq!(summary["applied"], lines.len(), "{found:?}");
    (hotel, text(&lines))
}

#[tokio::test]
async fn an_export_changes_nothing_and_undoes_later_changes() {
    let app = TestServer::open().await;
    let partner = app.partner("chain-a");
    let (hotel, _) = filled(&app, &partner).await;
    let range = format!("from={}&to={}", night(1), night(400));
    let before = digest(&partner, &range).await;
    let formats = ["ndjson", "ndjson&daily=true", "csv", "spreadsheet", "spreadsheet&daily=true"];
    for (format, seq) in formats.into_iter().zip(1..) {
        let media = if format.starts_with("ndjson") { NDJSON } else { "text/csv" };
        let export = get(&partner, &format!("/v1/ari?{range}&format={format}")).await;
        let (found, summary) = post(&partner, "/v1/ari", media, &export).await;
        assert_eq!(summary["unchanged"], found.len(), "{format}: {summary}");
        assert_eq!(found.len() == 3 * 400 + 7, format.ends_with("daily=true"));

        let other = json!({"to": night(9), "allotment": 1, "overbook": 1, "price": 1, "closed": true,
            "min_stay_arrival": 1, "max_stay_arrival": 1, "min_stay_through": 1, "max_stay_through": 1,
            "min_advance": 7, "max_advance": 7, "release_days": 7, "closed_to_arrival": false,
            "closed_to_departure": true, "occupancy_prices": [{"adults": 2, "price": 1}]});
        send(&partner, "/v1/ari?source=other", text(&[line(seq, &hotel, &other)])).await;
        assert_ne!(digest(&partner, &range).await, before);
        post(&partner, &format!("/v1/ari?source=undo-{seq}"), media, &export).await;
        assert_eq!(digest(&partner, &range).await, before, "{format}");
    }
    let sheet = get(&partner, "/v1/ari?format=spreadsheet").await;
    assert!(sheet.starts_with("\u{feff}hotel_name,") && sheet.contains(",1500.05,THB,"));
    assert!(sheet.contains(r#","'-10% จองล่วงหน้า / Early, ""final""","#), "{sheet}");
    app.server.shutdown().await;
}

#[tokio::test]
#[ignore = "ci: needs Python and Node.js"]
async fn another_program_computes_the_digest_and_finds_a_drift_in_three_calls() {
    let app = TestServer::open().await;
    let partner = app.partner("chain-a");
    let (_, first) = filled(&app, &partner).await;
    let (hotel, second) = filled(&app, &partner).await;
    let sent = first + &second;
    for by in ["month", "hotel", "room_type", "night"] {
        let (ours, theirs) = (digest(&partner, &format!("by={by}")).await, reference(&sent, by));
        assert_eq!((&ours["digest"], &ours["parts"]), (&theirs["digest"], &theirs["parts"]));
    }
    assert_eq!(reference(&get(&partner, "/v1/ari").await, "night"), reference(&sent, "night"));
    assert!(get(&partner, "/v1/ari/digest").await.len() < 500);

    let day = night(200);
    let by_night = format!("by=night&room_type={}", hotel.room_type);
    let calls = [("by=month", &day[..7]), ("by=room_type", &hotel.room_type), (&by_night, &day)];
    let mut before = Vec::new();
    for (query, _) in calls {
        before.push(digest(&partner, query).await["parts"].take());
    }
    let rooms = digest(&partner, "fields=allotment,closed").await;
    let drift = line(1, &hotel, &json!({"from": day, "to": day, "price": 150_006}));
    send(&partner, "/v1/ari", text(&[drift])).await;
    for ((query, wanted), before) in calls.into_iter().zip(before) {
        let now = digest(&partner, query).await;
        let parts = now["parts"].as_object().unwrap().iter();
        let differing: Vec<_> = parts.filter(|it| before[it.0] != *it.1).map(|it| it.0).collect();
        assert_eq!(differing, [wanted]);
    }
    assert_eq!(digest(&partner, "fields=allotment,closed").await["digest"], rooms["digest"]);
    app.server.shutdown().await;
}

#[tokio::test]
async fn only_its_partner_and_admins_read_a_hotel_back() {
    let app = TestServer::open().await;
    let (partner, other) = (app.partner("chain-a"), app.partner("chain-b"));
    let hotel = app.hotel(&partner).await;
    for endpoint in ["/v1/ari", "/v1/ari/digest"] {
        for (client, query, status, code) in [
            (&other, format!("hotel={}", hotel.id), 404, "hotel.not_found"),
            (&other, format!("room_type={}", hotel.room_type), 404, "room_type.not_found"),
            (&app.admin(), String::new(), 422, "field.required"),
            (&partner, format!("from={}&to={}", night(2), night(1)), 422, "date.order"),
        ] {
            problem(
                &client.send(&Request::get(format!("{endpoint}?{query}"))).await.unwrap(),
                status,
                code,
            );
        }
        get(&app.admin(), &format!("{endpoint}?hotel={}", hotel.id)).await;
        get(&partner, &format!("{endpoint}?to=2020-01-01")).await;
    }
    assert_eq!(get(&other, "/v1/ari").await, "");
    let unknown = partner.send(&Request::get("/v1/ari/digest?fields=sold")).await.unwrap();
    problem(&unknown, 422, "word.unknown");
    app.server.shutdown().await;
}

#[tokio::test]
async fn a_spreadsheet_is_applied_then_unchanged_and_its_faults_have_row_and_column() {
    let app = TestServer::open().await;
    let partner = app.partner("chain-a");
    let Hotel { room_type, rate_plan, .. } = app.hotel(&partner).await;
    let mut sheet = "\u{feff}room_type;rate_plan;from;to;price;days\r\n".to_owned();
    for (rest, days) in ["1500,5;", "980;", "1.500;", "-1;", "1;someday"].into_iter().zip(1..) {
        let date = night(days).rsplit('-').collect::<Vec<_>>().join(".");
        sheet += &format!("{room_type};{rate_plan};{date};{date};{rest}\r\n");
    }
    for status in ["applied", "unchanged"] {
        let (found, summary) =
            post(&partner, "/v1/ari?currency=THB&dates=dmy", "text/csv", &sheet).await;
        assert_eq!((&summary[status], &summary["last_seq"]), (&json!(2), &Value::Null));
        let prices = json!([{"currency": "THB", "unit": "major", "lowest": "980.00",
            "highest": "1500.50", "lowest_minor": 98_000, "highest_minor": 150_050}]);
        assert_eq!(summary["prices"], prices);
        let faults = found[2..].iter().map(|it| json!([it["row"], it["column"], it["code"]]));
        let wanted = json!([
            [4, 5, "csv.thousands_separator"],
            [5, 5, "price.out_of_range"],
            [6, 6, "field.invalid"]
        ]);
        assert_eq!(faults.collect::<Value>(), wanted);
    }
    // Without a currency, the hotel's applies.
    let (_, summary) = post(&partner, "/v1/ari?dates=dmy", "text/csv", &sheet).await;
    assert_eq!((&summary["unchanged"], &summary["rejected"]), (&json!(2), &json!(3)));
    let (found, summary) =
        post(&partner, "/v1/ari?dates=dmy&currency=USD", "text/csv", &sheet).await;
    assert_eq!(found[0]["code"], "currency.mismatch");
    assert_eq!(summary["rejected"], summary["lines"]);
    app.server.shutdown().await;
}
