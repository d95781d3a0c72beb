//! The ways to send a file, what is refused, and what a job says about it.

use std::io::Write;

use flate2::write::GzEncoder;
use holdfast_api_types::limits::IMPORT_BYTES_MAX;
use holdfast_server::client::{Limits, Request};
use holdfast_testkit::nodes::until;
use http::header::CONTENT_ENCODING;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::imports::partner::{CSV, NIGHTS, ROOMS, alone, chunks, client, key, refused};

const FORM: &str = "multipart/form-data; boundary=cut";

fn part(file_name: &str, content: &str) -> String {
    format!(
        "--cut\r\nContent-Disposition: form-data; name=\"file\"; filename=\"{file_name}\"\r\n\
         Content-Type: application/vnd.ms-excel\r\n\r\n{content}\r\n"
    )
}

#[tokio::test]
async fn a_hotel_lists_its_imports_newest_first() {
    let (_dir, server, partner) = alone().await;
    let file = partner.deltas([(0, "1")]);
    let tried = partner.import(&partner.file("?dry_run=true", CSV, file.clone())).await;
    let imported = partner.import(&partner.file("", CSV, file)).await;
    let path = format!("/v1/hotels/{}/imports?limit=1", partner.hotel.id);
    let first: Value = partner.client.get(&path).await.unwrap().ok().unwrap();
    let next = format!("{path}&cursor={}", first["next_cursor"].as_str().unwrap());
    let last: Value = partner.client.get(&next).await.unwrap().ok().unwrap();
    for field in ["id", "status", "dry_run", "created_at", "counts"] {
        assert_eq!(first["items"][0][field], imported[field]);
        assert_eq!(last["items"][0][field], tried[field]);
    }
    assert!(last["next_cursor"].is_null());
    let rival = server.client("partner", "rival", Limits::default());
    refused(&rival.get(&path).await.unwrap(), 404, "hotel.not_found");
}

#[tokio::test]
async fn every_format_is_imported_once_for_its_key_and_its_file_is_deleted() {
    let (dir, server, partner) = alone().await;
    let (csv, night) = (partner.deltas([(0, "1")]), partner.hotel.night(0));
    let room_type = &partner.hotel.room_types[0].id;
    let line = json!({"room_type": room_type, "from": night, "to": night, "allotment_delta": 1});
    let mut gzip = GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(csv.as_bytes()).unwrap();
    for request in [
        partner.file("", CSV, csv.clone()),
        partner.file("", CSV, gzip.finish().unwrap()).header(CONTENT_ENCODING, "gzip"),
        partner.file("", FORM, part("ห้อง.CSV", &csv) + "--cut--\r\n"),
        partner.file("", FORM, part("text.xlsx", &csv) + "--cut--\r\n"),
        partner.file("", "text/plain; charset=ISO-8859-1", csv.clone()),
        partner.file("", "application/octet-stream", format!("\u{feff}{line}\n")),
        partner.file("", "application/json", format!("\u{feff} [\n{line:#}\n]")),
        partner.file("", "application/x-ndjson", format!("\u{feff}{line}\n")),
    ] {
        let job = partner.import(&request).await;
        assert!(job["status"] == "done" && job["counts"]["applied"] == 1, "{job}");
        assert_eq!(job["progress"]["bytes_read"], job["progress"]["bytes"]);
        assert!(partner.report(&job).await.is_empty());
        assert_eq!(partner.import(&request).await, job);
    }
    assert_eq!(partner.allotments().await[0], ROOMS + 8);
    until("the files are deleted", async || chunks(dir.path()) == 0).await;

    let audit = client(&server, "admin").get("/v1/admin/audit").await.unwrap();
    let audit = audit.ok::<Value>().unwrap().to_string();
    assert_eq!(audit.matches("post_hotels_by_id_inventory_import").count(), 8, "{audit}");
}

#[tokio::test]
async fn a_dry_run_changes_nothing_and_says_what_the_import_then_does() {
    let (_dir, _server, partner) = alone().await;
    let (hotel, kind) = (&partner.hotel, &partner.hotel.room_types[0]);
    let row = |to: usize, values: &str| {
        let [from, to] = [0, to].map(|night| hotel.night(night).strftime("%d/%m/%Y"));
        format!("{};{};{from};{to};{values}\r\n", kind.id, kind.rate_plan)
    };
    // The second subtraction fails only because of the first, which is in an earlier command.
    let file = "\u{feff}room_type;rate_plan;from;to;allotment_delta;price\r\n".to_owned()
        + &row(NIGHTS - 1, "-3;")
        + &row(0, ";1750,50").repeat(600)
        + &row(0, "-3;")
        + &row(0, "7;");
    let send = |dry_run| {
        let query = format!("?currency=THB&dates=dmy&lang=th&dry_run={dry_run}");
        partner.file(&query, CSV, file.clone())
    };
    let dry = partner.import(&send(true)).await;
    assert_eq!(partner.allotments().await, [ROOMS; NIGHTS]);
    let real = partner.import(&send(false)).await;
    assert_eq!((&dry["counts"], &dry["errors"]), (&real["counts"], &real["errors"]));
    assert_eq!(real["counts"]["prices"][0]["highest"], "1750.50", "{real}");

    let mut expected = partner.report(&real).await;
    assert!(expected[0].starts_with("rejected,603,5,inventory.below_zero,"), "{expected:?}");
    assert!(!expected[0].is_ascii(), "the report is in Thai");
    let change = |plan: &str, night, values: &str| {
        format!("change,,,,,,{},{plan},{},{values}", kind.id, hotel.night(night))
    };
    for (night, rooms) in partner.allotments().await.into_iter().enumerate() {
        expected.push(change("", night, &format!("allotment,{ROOMS},{rooms}")));
    }
    expected.push(change(&kind.rate_plan, 0, "price_minor,150000,175050"));
    assert_eq!(partner.report(&dry).await, expected);
    assert_eq!(dry["changes_total"], NIGHTS + 1);
    assert_eq!(dry["changes"].as_array().unwrap().len(), 100);
    assert_eq!(dry["changes"][0]["after"], 9);
}

#[tokio::test]
async fn a_file_with_a_digest_is_imported_only_while_the_hotel_has_that_digest() {
    let (_dir, _server, partner) = alone().await;
    let path = format!("/v1/ari/digest?hotel={}", partner.hotel.id);
    let seen: Value = partner.client.get(&path).await.unwrap().json().unwrap();
    let query = format!("?digest={}", seen["digest"].as_str().unwrap());
    let file = || partner.file(&query, CSV, partner.deltas([(0, "1")]));
    let first = file();
    let job = partner.import(&first).await;
    refused(&partner.send(&file()).await, 412, "precondition.failed");
    // A repetition gets its first answer, although the import has changed the digest.
    assert_eq!(partner.import(&first).await["id"], job["id"]);
    assert_eq!(partner.allotments().await[0], ROOMS + 1);
}

#[tokio::test]
async fn errors_beyond_the_report_are_counted_and_stop_no_later_line() {
    let (_dir, _server, partner) = alone().await;
    for errors in [10_000, 10_001, 11_000] {
        let file = partner.deltas(vec![(0, "x"); errors].into_iter().chain([(0, "1")]));
        let job = partner.import(&partner.file("", FORM, part("a.csv", &file) + "--cut--")).await;
        assert!(job["counts"]["rejected"] == errors && job["counts"]["applied"] == 1);
        assert_eq!(job["errors"].as_array().unwrap().len(), 100);
        assert_eq!(job["report"]["truncated"], errors > 10_000);
        assert_eq!(partner.report(&job).await.len(), 10_000);
    }
}

#[tokio::test]
async fn a_file_that_cannot_be_read_or_is_for_another_hotel_changes_nothing() {
    let (dir, _server, mut partner) = alone().await;
    let csv = partner.deltas([(0, "1")]);
    let large = part("a.csv", &csv.repeat(15_000));
    for (media_type, body, status, code) in [
        ("application/pdf", csv.clone(), 415, "request.media_type"),
        (
            FORM,
            part("a.pdf", &csv).replace("vnd.ms-excel", "pdf") + "--cut--",
            415,
            "request.media_type",
        ),
        (FORM, large.clone(), 400, "request.malformed"),
        (FORM, large + &part("b.csv", &csv) + "--cut--", 400, "request.malformed"),
    ] {
        refused(&partner.send(&partner.file("", media_type, body)).await, status, code);
    }
    assert_eq!(chunks(dir.path()), 0);
    let job = partner.import(&partner.file("", CSV, "")).await;
    assert!(job["status"] == "failed" && job["failure"]["code"] == "csv.empty", "{job}");

    let other = json!({
        "name": {"th": "อื่น", "en": "Other"}, "province": "TH-83", "lat": 7.88, "lon": 98.39,
        "stars": 3, "property_type": "hotel",
    });
    let other = partner.client.post("/v1/hotels", key(), &other).await.unwrap();
    let first = std::mem::replace(&mut partner.hotel.id, other.field("id").unwrap());
    let job = partner.import(&partner.file("", CSV, csv)).await;
    assert_eq!(job["errors"][0]["pointer"], "/room_type", "{job}");
    partner.hotel.id = first;
    assert_eq!(partner.allotments().await[0], ROOMS);
}

#[tokio::test]
async fn a_file_that_is_too_large_cut_off_or_no_longer_permitted_leaves_nothing() {
    let (dir, server, partner) = alone().await;
    let scopes = json!({"name": "Files", "scopes": ["ari:write"]});
    let api_key = partner.client.post("/v1/partner/api-keys", key(), &scopes).await.unwrap();
    let begin = async |bytes: u64| {
        let mut socket = TcpStream::connect(server.url().replace("http://", "")).await.unwrap();
        let head = format!(
            "POST {} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {}\r\nIdempotency-Key: a\r\n\
             Content-Type: text/csv\r\nContent-Length: {bytes}\r\n\r\n",
            partner.endpoint("").path(),
            api_key.field("key").unwrap(),
        );
        socket.write_all(&[head.into_bytes(), vec![b'a'; 1 << 20]].concat()).await.unwrap();
        socket
    };
    let status = async |mut socket: TcpStream| {
        let mut start = [0; 12];
        socket.read_exact(&mut start).await.unwrap();
        String::from_utf8(start.into()).unwrap()
    };
    assert_eq!(status(begin(IMPORT_BYTES_MAX + 1).await).await, "HTTP/1.1 413");

    let (cut, mut late) = (begin(IMPORT_BYTES_MAX).await, begin((1 << 20) + 1).await);
    until("both are arriving", async || chunks(dir.path()) == 2).await;
    drop(cut);
    let path = format!("/v1/partner/api-keys/{}", api_key.field("id").unwrap());
    assert_eq!(partner.send(&Request::delete(path)).await.status, 204);
    late.write_all(b"a").await.unwrap();
    assert_eq!(status(late).await, "HTTP/1.1 401");
    until("both are deleted", async || chunks(dir.path()) == 0).await;
}
