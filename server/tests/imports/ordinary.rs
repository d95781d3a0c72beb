//! Files as hoteliers save them leave the calendar that a clean file leaves, or write nothing.

use holdfast_testkit::hotel::Hotel;
use jiff::civil::{Date, date};
use rust_xlsxwriter::{Format, Workbook};
use serde_json::{Value, json};

use crate::imports::partner::{CSV, NIGHTS, Partner, alone, key, refused};

const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
const HEADER: &str = "room_type,rate_plan,from,to,allotment,price,currency\n";

/// Adds the room type Garden Villa with the plan Flexible.
async fn add_villa(partner: &Partner) {
    let body = json!({"name": {"th": "การ์เด้นวิลล่า", "en": "Garden Villa"},
        "max_adults": 2, "max_children": 1, "max_occupancy": 3});
    let path = format!("/v1/hotels/{}/room-types", partner.hotel.id);
    let room = partner.client.post(path, key(), &body).await.unwrap().field("id").unwrap();
    let body = json!({"name": {"th": "ยืดหยุ่น", "en": "Flexible"}, "tax_inclusive": false});
    let path = format!("/v1/room-types/{room}/rate-plans");
    assert_eq!(partner.client.post(path, key(), &body).await.unwrap().status, 201);
}

async fn digest(partner: &Partner) -> String {
    let path = format!("/v1/ari/digest?hotel={}", partner.hotel.id);
    partner.client.get(path).await.unwrap().field("digest").unwrap()
}

/// The 3rd, 4th and 21st of a month. Only the last shows the order of day and month.
fn nights(hotel: &Hotel) -> [Date; 3] {
    let third = (0..NIGHTS).find(|night| hotel.night(*night).day() == 3).unwrap();
    [0, 1, 18].map(|later| hotel.night(third + later))
}

/// Two rows for the villa under `header`, with each date as `write` makes it.
fn table(header: &str, nights: [Date; 3], write: impl Fn(Date) -> String) -> String {
    let [third, fourth, late] = nights.map(write);
    format!(
        "{header}Garden Villa,Flexible,{third},{fourth},7,2400.00,THB\n\
         Garden Villa,Flexible,{late},{late},5,13250.50,THB\n"
    )
}

fn windows_874(text: &str) -> Vec<u8> {
    let code = |symbol: char| u32::from(symbol) - if symbol.is_ascii() { 0 } else { 0xE00 - 0xA0 };
    text.chars().map(|symbol| u8::try_from(code(symbol)).unwrap()).collect()
}

/// With date cells and numbers, after a sheet that has no table.
fn workbook(nights: [Date; 3]) -> Vec<u8> {
    let mut workbook = Workbook::new();
    workbook.add_worksheet().write_string(0, 0, "Prices for the agents").unwrap();
    let sheet = workbook.add_worksheet();
    for (column, heading) in (0..).zip(["Room Type", "Start Date", "End Date", "Rooms", "Rate"]) {
        sheet.write_string(0, column, heading).unwrap();
    }
    let format = Format::new().set_num_format("dd/mm/yyyy");
    let serial = |night: Date| night.since(date(1899, 12, 30)).unwrap().get_days();
    let [third, fourth, late] = nights.map(serial);
    for (row, from, to, rooms, price) in
        [(1, third, fourth, 7, 2400.0), (2, late, late, 5, 13250.5)]
    {
        sheet.write_string(row, 0, "Garden Villa").unwrap();
        sheet.write_number_with_format(row, 1, from, &format).unwrap();
        sheet.write_number_with_format(row, 2, to, &format).unwrap();
        sheet.write_number(row, 3, rooms).unwrap();
        sheet.write_number(row, 4, price).unwrap();
    }
    workbook.save_to_buffer().unwrap()
}

#[tokio::test]
async fn an_ordinary_file_leaves_the_calendar_of_a_clean_one() {
    let (_dir, _server, partner) = alone().await;
    add_villa(&partner).await;
    let nights = nights(&partner.hotel);
    let [third, fourth, late] = nights;
    let clean = table(HEADER, nights, |night| night.to_string());
    let thai =
        table(HEADER, nights, |it| format!("{}/{}/{}", it.day(), it.month(), it.year() + 543))
            .replace("Garden Villa,Flexible", "การ์เด้นวิลล่า,ยืดหยุ่น")
            .replace("2400.00", "\"฿2,400.00\"");
    let spelt = table(HEADER, nights, |it| it.strftime("%-d %B %Y").to_string());
    let unicode = format!("\u{feff}{}", spelt.replace(',', "\t").replace('\n', "\r\n"));
    let month_first = table(HEADER, nights, |it| it.strftime("%-m/%-d/%Y").to_string())
        .replace("13250.50", "\"13,250.50\"");
    let header = "Rates,,,,,,,\n,,,,,,,\n\
                  Room Type,Rate Plan,Start Date,End Date,Rooms,Rate,Currency,Notes\n";
    let noted = table(header, nights, |night| night.to_string())
        .replace(".50,THB", ".50,THB,\"long weekend,\nask the manager\"")
        + "Total,,,,12,,,\n";
    let nightly = format!(
        "Date,Room Type,Rate Plan,Available Rooms,Rate\n{third},Garden Villa,Flexible,7,2400\n\
         {fourth},Garden Villa,Flexible,7,2400\n{late},Garden Villa,Flexible,5,13250.5\n"
    );
    let grid = format!(
        "Room Type,Rate Plan,{third},{fourth},{late}\nGarden Villa,Flexible,2400,2400,13250.50\n"
    );
    let other_prices = clean.replace("2400.00", "1.00").replace("13250.50", "2.00");
    let other_values = other_prices.replace(",7,", ",1,").replace(",5,", ",2,");
    partner.import(&partner.file("", CSV, clean)).await;
    let wanted = digest(&partner).await;

    let utf_16: Vec<u8> = unicode.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for (media_type, file, pointer, understood) in [
        ("application/vnd.ms-excel", windows_874(&thai), "/charset", json!("windows-874")),
        ("text/plain; charset=utf-8", utf_16, "/charset", json!("utf-16")),
        ("application/octet-stream", month_first.into_bytes(), "/dates", json!("mdy")),
        (CSV, noted.into_bytes(), "/columns/7/meaning", json!("ignored")),
        (CSV, nightly.into_bytes(), "/columns/3/field", json!("allotment")),
        (CSV, grid.into_bytes(), "/is_grid", json!(true)),
        (XLSX, workbook(nights), "/sheets/0/is_read", json!(false)),
    ] {
        let before = if pointer == "/is_grid" { &other_prices } else { &other_values };
        partner.import(&partner.file("", CSV, before.clone())).await;
        assert_ne!(digest(&partner).await, wanted);
        let job = partner.import(&partner.file("?all_or_none=true", media_type, file)).await;
        assert_eq!(digest(&partner).await, wanted, "{job}");
        assert_eq!(job["understood"].pointer(pointer), Some(&understood), "{job}");
        assert_eq!(job["progress"]["bytes_read"], job["progress"]["bytes"]);
    }
}

#[tokio::test]
async fn a_file_with_two_readings_writes_nothing_until_its_sender_chooses_one() {
    let (_dir, _server, partner) = alone().await;
    partner.hotel.book(&partner.client, "sold", 100).await;
    add_villa(&partner).await;
    let [third, fourth, _] = nights(&partner.hotel);
    let file = |heading: &str, dates: &str, value: &str| {
        let [from, to] = [third, fourth].map(|night| night.strftime(dates).to_string());
        format!("Room Type,Start Date,End Date,{heading}\nGarden Villa,{from},{to},{value}\n")
    };
    for (file, code, answer) in [
        (file("Rate", "%d/%m/%Y", "900"), "date.ambiguous", "dates=dmy"),
        (file("Bucket", "%F", "3"), "csv.unknown_header", "columns=Bucket:allotment"),
        (
            file("Available Rooms", "%F", "4"),
            "csv.ambiguous_header",
            "columns=Available+Rooms:available",
        ),
    ] {
        let before = digest(&partner).await;
        let job = partner.import(&partner.file("", CSV, file.clone())).await;
        assert_eq!(job["failure"]["code"], code, "{job}");
        assert_eq!(job["understood"]["columns"][0]["sample"], "Garden Villa", "{job}");
        assert_eq!(digest(&partner).await, before);
        let job = partner.import(&partner.file(&format!("?{answer}"), CSV, file)).await;
        assert_eq!(job["counts"]["applied"], 1, "{job}");
    }
    let request = partner.file("?columns=Rate:cost", CSV, file("Rate", "%F", "1"));
    refused(&partner.send(&request).await, 422, "field.invalid");

    // One key is not good for two requests that differ in an instruction.
    let rows = file("Rate", "%F", "950") + &format!("Garden Villa,{third},{third},dear\n");
    let send = |query| partner.endpoint(query).key("one").bytes(CSV, rows.clone());
    let before = digest(&partner).await;
    let job: Value = partner.import(&send("?all_or_none=true")).await;
    assert_eq!(job["failure"]["code"], "import.rows_rejected", "{job}");
    assert_eq!(partner.send(&send("")).await.code(), "idempotency.key_reused");
    assert_eq!(digest(&partner).await, before);

    let path = format!("{}?format=xlsx", job["report"]["url"].as_str().unwrap());
    let report = partner.client.get(path).await.unwrap();
    let text = String::from_utf8(holdfast_workbooks::to_text(&report.body).unwrap()).unwrap();
    assert!(text.contains("rejected,3,4,"), "{text}");
}
