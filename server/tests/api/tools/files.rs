//! What the commands read, print and return, and how they reach a server.

use std::fs;
use std::io::Write;

use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::json;

use super::{Tool, fails_with, line, printed};
use crate::api::test_server::Dir;
use crate::api::watched::Watched;

#[tokio::test]
async fn rejected_rows_of_a_spreadsheet_are_listed_and_the_others_applied() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, tool) = (node.hotel(5).await, Tool::of(&node));
    let (kind, night) = (&hotel.room_types[0], hotel.night(0).strftime("%d.%m.%y").to_string());
    let row = |rest| format!("{};{};{night};{night};{rest}\r\n", kind.id, kind.rate_plan);
    let rows = [";-9", "1.50.0;", "1890,50;"].map(row).concat();
    let sheet = format!("\u{feff}room_type;rate_plan;from;to;price;allotment_delta\r\n{rows}");
    let options = "--source office --currency THB --dates dmy";
    let text = printed(tool.run(&format!("push - {options}"), &sheet), 1);
    let has = |words: [&str; 3]| text.lines().any(|row| words.iter().all(|it| row.contains(it)));
    assert!(has([" 2 ", "allotment", "inventory.below_zero"]), "{text}");
    assert!(has([" 3 ", "price", "csv.thousands_separator"]), "{text}");
    assert!(has(["3 lines", "1 applied", "2 rejected"]) && text.contains("189050"), "{text}");

    let path = dir.path().join("year.csv.gz");
    let mut packed = GzEncoder::new(fs::File::create(&path).unwrap(), Compression::fast());
    packed.write_all(sheet.as_bytes()).and_then(|()| packed.try_finish()).unwrap();
    assert_eq!(tool.json(&format!("push {} {options}", path.display()), "", 1)["unchanged"], 1);
    let mixed = dir.path().join("mixed.csv");
    fs::write(&mixed, "room_type,from,to,allotment\nx,13/4/2027,4/14/2027,1\n").unwrap();
    let push_mixed = format!("push {} --source office", mixed.display());
    fails_with(&tool.run(&push_mixed, ""), "date.order_conflict");
    // The hotel's currency applies.
    assert_eq!(tool.json("push - --source office --dates dmy", &sheet, 1)["unchanged"], 1);
    fails_with(&tool.run("push /no/file --source office", ""), "cannot read /no/file");
    printed(tool.run("push -", &sheet), 2);

    let own = [1, 9, 8].map(|seq| line(&hotel, [0, 0], json!({"seq": seq, "allotment": seq})));
    let report = tool.json("push - --source office", &format!("[{}]", own.join(",")), 1);
    assert_eq!([&report["stale"], &report["applied"], &report["errors"][0]["line"]], [1, 1, 3]);
}

#[tokio::test]
async fn push_has_the_names_of_a_row_checked() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, tool) = (node.hotel(5).await, Tool::of(&node));
    let partner = node.client("partner");
    let body = json!({"name": {"th": "ซูพีเรีย", "en": "Superior"},
        "max_adults": 2, "max_children": 1, "max_occupancy": 3});
    let path = format!("/v1/hotels/{}/room-types", hotel.id);
    assert_eq!(partner.post(path, "superior", &body).await.unwrap().status, 201);
    let night = hotel.night(0);
    let sheet = |id: &str| {
        let row = format!("Superior,{},{id},{night},{night},yes", hotel.id);
        format!("room_type_name,hotel,room_type,from,to,closed\n{row}\n")
    };
    let report = tool.json("push - --source office", &sheet(&hotel.room_types[0].id), 1);
    let code = &report["errors"][0]["code"];
    assert!(report["applied"] == 0 && code == "ari.name_mismatch", "{report}");
    // Without an id, the name selects its room type, and not the whole hotel.
    assert_eq!(tool.json("push - --source office", &sheet(""), 0)["applied"], 1);
    let open = json!({"hotel": hotel.id, "from": night, "to": night, "closed": false});
    tool.json("diff -", &format!("{open}\n"), 0);
}

#[tokio::test]
async fn diff_finds_exactly_the_values_that_differ() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, tool) = (node.hotel(5).await, Tool::of(&node));
    let prices = json!([{"adults": 2, "price": 9}, {"adults": 1, "price": 8}]);
    let of_hotel = |night, closed| {
        let night = hotel.night(night);
        format!("{}\n", json!({"hotel": hotel.id, "from": night, "to": night, "closed": closed}))
    };
    let file = [
        line(
            &hotel,
            [0, 13],
            json!({"allotment": 3, "price": 100, "release_days": 2, "min_advance": null}),
        ),
        line(&hotel, [7, 13], json!({"days": ["sat"], "price": 200, "occupancy_prices": prices})),
        line(&hotel, [2, 3], json!({"clear": ["release"], "closed": true, "allotment_delta": 1})),
        of_hotel(4, true),
        of_hotel(5, false),
    ]
    .concat();
    assert!(printed(tool.run("diff -", &file), 1).contains("missing"));
    tool.json("push - --source pms", &file, 0);
    let same = tool.json("diff -", &file, 0);
    assert_eq!([&same["compared"], &same["relative_lines"]], [73, 1]);
    for format in ["ndjson", "csv", "spreadsheet"] {
        let path = dir.path().join(format).display().to_string();
        printed(tool.run(&format!("pull --hotel {} --format {format} -o {path}", hotel.id), ""), 0);
        assert!(tool.json(&format!("diff {path}"), "", 0)["compared"].as_u64() > Some(5_000));
    }

    tool.json(
        "push - --source pms",
        &line(&hotel, [1, 1], json!({"price": 150, "overbook": 1})),
        0,
    );
    let found = json!([{"line": 1, "id": hotel.room_types[0].rate_plan, "night": hotel.night(1),
        "field": "price", "file": 100, "server": 150}]);
    assert_eq!(tool.json("diff -", &file, 1)["differences"], found);
    let past = json!({"room_type": hotel.room_types[0].id, "from": "2020-01-01", "to": "2020-01-02", "allotment": 1});
    assert_eq!(tool.json("diff -", &format!("{}{past}", of_hotel(4, true)), 0)["past"], 2);
    assert_eq!(tool.json("diff -", "{}", 1)["rejected"], 1);
}

#[test]
fn https_needs_a_trusted_certificate_and_a_flag_overrides_the_environment() {
    let dir = Dir::new();
    let file = |name: &str, text: String| {
        fs::write(dir.path().join(name), text).unwrap();
        dir.path().join(name).display().to_string()
    };
    let [own, other] =
        [(); 2].map(|()| rcgen::generate_simple_self_signed(["127.0.0.1".into()]).unwrap());
    let (trusted, key) =
        (file("own", own.cert.pem()), file("key", own.signing_key.serialize_pem()));
    let node =
        Watched::start(&dir, &format!("[http.tls]\ncertificate = {trusted:?}\nkey = {key:?}\n"));
    let Tool { url, token } = Tool::of(&node);
    let tool = Tool { url: url.replace("http", "https"), token: "a.b.c".to_owned() };
    let pull = |flags: String| tool.run(&format!("pull --format csv --ca-file {flags}"), "");
    fails_with(&pull(file("other", other.cert.pem())), "certificate");
    fails_with(&pull(trusted.clone()), "auth.invalid");
    for flag in
        [format!("--token {token}"), format!("--token-file {}", file("token", token + "\n"))]
    {
        assert!(printed(pull(format!("{trusted} {flag}")), 0).contains("room_type"));
    }
}
