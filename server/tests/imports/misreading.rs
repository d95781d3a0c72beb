//! Rows and files that have two readings, or contradict themselves, write nothing.

use std::io::Write;

use flate2::write::GzEncoder;
use holdfast_server::client::Request;
use http::header::CONTENT_ENCODING;
use serde_json::{Value, json};

use crate::imports::partner::{CSV, NIGHTS, Partner, ROOMS, alone, key};

async fn create(partner: &Partner, path: String, body: Value) {
    let reply = partner.client.post(path, key(), &body).await.unwrap();
    assert_eq!(reply.status, 201, "{:?}", reply.body);
}

#[tokio::test]
async fn a_row_writes_neither_more_than_it_names_nor_something_else() {
    let (_dir, _server, partner) = alone().await;
    let (hotel, kind) = (&partner.hotel.id, &partner.hotel.room_types[0]);
    let (room, plan, night) = (&kind.id, &kind.rate_plan, partner.hotel.night(0));
    let body = json!({"name": {"th": "ซูพีเรีย", "en": "Superior"},
        "max_adults": 2, "max_children": 1, "max_occupancy": 3});
    create(&partner, format!("/v1/hotels/{hotel}/room-types"), body).await;
    let body = json!({"name": {"th": "ประหยัด", "en": "Saver"}, "tax_inclusive": false});
    create(&partner, format!("/v1/room-types/{room}/rate-plans"), body).await;
    let body = json!({"name": {"th": "อื่น", "en": "Other"}, "province": "TH-83", "lat": 7.88,
        "lon": 98.39, "stars": 3, "property_type": "hotel"});
    create(&partner, "/v1/hotels".to_owned(), body).await;

    let rows = [
        (format!("Test hotel,ห้อง 0 / Room 0,rate,{room},{plan},no"), None),
        (format!(",Superior,,{room},{plan},yes"), Some("ari.name_mismatch")),
        (format!(",ซูพีเรีย /  SUPERIOR,,{room},,yes"), Some("ari.name_mismatch")),
        (format!(",Room 0,ประหยัด,{room},{plan},yes"), Some("ari.name_mismatch")),
        ("Other,,,,,yes".to_owned(), Some("ari.name_mismatch")),
        (",Superior,,,,no".to_owned(), None),
        (",Former,,,,yes".to_owned(), Some("ari.room_type_required")),
        (",,Saver,,,yes".to_owned(), Some("ari.room_type_required")),
        (format!(",Room 0,Rate,{room},,no"), None),
        (format!(",Room 0,Former,{room},,yes"), Some("ari.rate_plan_required")),
        (format!("Former,Former,Former,{room},{plan},no"), None),
    ];
    let mut file =
        "hotel,from,to,hotel_name,room_type_name,rate_plan_name,room_type,rate_plan,closed\n"
            .to_owned();
    for (row, _) in &rows {
        file += &format!("{hotel},{night},{night},{row}\n");
    }
    let digest = async || {
        partner.client.get("/v1/ari/digest").await.unwrap().json::<Value>().unwrap()["digest"]
            .clone()
    };
    let before = digest().await;

    let reply = partner.send(&Request::post("/v1/ari").bytes(CSV, file.clone())).await;
    let results = str::from_utf8(&reply.body).unwrap().lines().take(rows.len());
    let codes: Value = results.map(|it| it.parse::<Value>().unwrap()["code"].clone()).collect();
    assert_eq!(codes, rows.iter().map(|row| json!(row.1)).collect::<Value>());

    let job = partner.import(&partner.file("", CSV, file)).await;
    let codes: Value =
        job["errors"].as_array().unwrap().iter().map(|it| it["code"].clone()).collect();
    assert_eq!(codes, rows.iter().filter_map(|row| row.1).collect::<Value>());
    assert_eq!(job["errors"][0]["column"], 5, "{job}");
    assert_eq!(digest().await, before);

    // A name without its id selects what it names, and no more.
    let file =
        format!("room_type_name,rate_plan_name,from,to,closed\nRoom 0,Rate,{night},{night},yes");
    let job = partner.import(&partner.file("?dry_run=true", CSV, file)).await;
    assert!(job["changes_total"] == 1 && job["changes"][0]["rate_plan"] == *plan, "{job}");
}

#[tokio::test]
async fn all_dates_of_a_file_are_read_in_the_order_that_it_shows() {
    let (_dir, _server, partner) = alone().await;
    let hotel = &partner.hotel;
    let ambiguous = (0..NIGHTS).find(|night| {
        let date = hotel.night(*night);
        date.day() <= 12 && date.day() != date.month()
    });
    let ambiguous = ambiguous.unwrap();
    let plain = (0..NIGHTS).find(|night| hotel.night(*night).day() > 12).unwrap();
    let row = |night: usize, form: &str| {
        let date = hotel.night(night).strftime(form).to_string();
        format!("{},{date},{date},9\n", hotel.room_types[0].id)
    };
    let start = format!("room_type,from,to,allotment\n{}", row(ambiguous, "%m/%d/%Y"));
    let month_first = start.clone() + &row(plain, "%m/%d/%Y");
    for (query, file, code) in [
        ("", start + &row(plain, "%Y-%m-%d"), "date.ambiguous"),
        ("?dates=dmy", month_first.clone(), "date.order_conflict"),
        ("", month_first.clone() + &row(plain, "%d/%m/%Y"), "date.order_conflict"),
    ] {
        let job = partner.import(&partner.file(query, CSV, file)).await;
        assert!(job["failure"]["code"] == code && job["counts"]["lines"] == 0, "{job}");
    }
    let mut wanted = [ROOMS; NIGHTS];
    assert_eq!(partner.allotments().await, wanted);
    partner.import(&partner.file("", CSV, month_first)).await;
    wanted[ambiguous] = 9;
    wanted[plain] = 9;
    assert_eq!(partner.allotments().await, wanted);
}

#[tokio::test]
async fn a_file_that_breaks_after_its_first_rows_writes_none_of_them() {
    let (_dir, _server, partner) = alone().await;
    let packed = |text: String| {
        let mut gzip = GzEncoder::new(Vec::new(), flate2::Compression::fast());
        gzip.write_all(text.as_bytes()).unwrap();
        gzip.finish().unwrap()
    };
    let csv = partner.deltas([(0, "1"), (1, "1")]);
    let mut cut = packed(csv.clone());
    cut.truncate(cut.len() - 4);
    let room_type = &partner.hotel.room_types[0].id;
    let night = partner.hotel.night(0);
    let line = json!({"room_type": room_type, "from": night, "to": night, "allotment_delta": 1});
    let blank = "\n".repeat(2_000);
    let endless = packed(format!("{line}{blank}"));
    for (media_type, file, code) in
        [(CSV, cut, "ari.gzip"), ("application/x-ndjson", endless, "ari.blank_lines")]
    {
        let request = partner.file("", media_type, file).header(CONTENT_ENCODING, "gzip");
        let job = partner.import(&request).await;
        assert!(job["failure"]["code"] == code && job["counts"]["lines"] == 0, "{job}");
    }
    assert_eq!(partner.allotments().await, [ROOMS; NIGHTS]);

    // A spreadsheet saves its formatted empty rows, so a table may have many more of them.
    let job = partner.import(&partner.file("", CSV, csv + &blank)).await;
    assert!(job["status"] == "done" && job["counts"]["applied"] == 2, "{job}");
}
