//! Bookings and reports as CSV and as workbooks.

use std::collections::BTreeMap;

use holdfast_workbooks::{XLSX, to_text};

use crate::guest::cards::amount;
use crate::guest::room_records::book_and_change;
use crate::guest::test_node::{Caller, TestNode};
use crate::guest::walk_ins::walk_in;

/// Cells by their headings.
type Row = BTreeMap<String, String>;

/// The reader of workbooks writes a fraction with an exponent.
fn decimal(cell: &str) -> String {
    let fraction = cell.parse::<f64>().ok().filter(|_| cell.contains(['e', 'E']));
    fraction.map_or_else(|| cell.to_owned(), |it| it.to_string())
}

/// The rows of a file in which no cell has a comma.
async fn download(desk: &Caller, path: &str, format: &str) -> Vec<Row> {
    let file = desk.get(&format!("{path}&format={format}")).await.expect(200);
    assert!(file.header("content-disposition").unwrap().ends_with(format));
    assert_eq!(file.header("cache-control"), Some("no-store"));
    let bytes = if format == "xlsx" {
        assert_eq!(file.header("content-type"), Some(XLSX));
        to_text(file.bytes()).unwrap()
    } else {
        file.bytes().strip_prefix("\u{FEFF}".as_bytes()).unwrap().to_vec()
    };
    let text = String::from_utf8(bytes).unwrap();
    // A form feed begins the name of a sheet.
    let lines = text.lines().filter(|line| !line.starts_with('\u{C}'));
    let mut lines = lines.map(|line| line.split(',').map(decimal));
    let headings = lines.next().unwrap();
    lines.map(|cells| headings.clone().zip(cells).collect()).collect()
}

fn cells(row: &Row, headings: &str) -> String {
    headings.split(' ').map(|heading| row[heading].as_str()).collect::<Vec<_>>().join("|")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_has_all_pages_of_bookings_with_exact_amounts_and_no_formula() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Listed", (1, 9), |_| {}).await;
    let (desk, stay) = (app.partner("chain"), hotel.hold("2027-01-10", "2027-01-12", 2));
    let booked = desk.books_with(&stay, &walk_in("=1+1")).await.expect(201).location();
    desk.post_once(&format!("{booked}/payment/received"), &amount(123_456)).await.expect(200);
    app.guest("ann").books("k", &hotel.hold("2027-01-20", "2027-01-21", 1)).await;
    let path = format!("/v1/hotels/{}/bookings?limit=1", hotel.id);
    for (format, first) in [("csv", "'=1+1|6000.00"), ("xlsx", "=1+1|6000")] {
        let rows = download(&desk, &path, format).await;
        assert_eq!(rows.len(), 2);
        assert_eq!(cells(&rows[0], "guest.name total"), first);
        assert_eq!(
            cells(&rows[0], "check_in nights rooms adults room_types"),
            "2027-01-10|2|2|4|2 × Room 0"
        );
        assert_eq!(
            cells(&rows[0], "payment.captured payment.owed_by_guest currency"),
            "1234.56|4765.44|THB"
        );
        assert_eq!(rows[1]["guest.name"], "สมชาย ใจดี");
        assert_eq!(download(&desk, &format!("{path}&q=somchai"), format).await, rows[1..]);
    }
    desk.get(&format!("{path}&format=pdf")).await.refuses(422, "field.invalid");
    app.partner("rival").get(&format!("{path}&format=csv")).await.refuses(404, "hotel.not_found");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_file_of_each_report_has_exact_figures_in_all_its_columns() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Counted", (1, 10), |_| {}).await;
    let (desk, stay) = (app.partner("chain"), hotel.hold("2027-01-20", "2027-01-22", 3));
    app.guest("ann").books("k", &stay).await;
    for (report, count, headings, first) in [
        ("daily", 2, "night room_type_name occupancy adr", "2027-01-20|Room 0|0.3|1274.43"),
        ("pace", 2, "night pickup room_revenue_pickup", "2027-01-20|3|3823.29"),
        ("summary", 1, "sold room_revenue earnings.service_and_taxes", "6|7646.55|1353.45"),
    ] {
        let path =
            format!("/v1/hotels/{}/reports/{report}?from=2027-01-20&to=2027-01-21", hotel.id);
        for format in ["csv", "xlsx"] {
            let rows = download(&desk, &path, format).await;
            assert_eq!(rows.len(), count, "{report}.{format}");
            assert_eq!(cells(&rows[0], headings), first, "{report}.{format}");
            assert!(rows[0].values().all(|cell| !cell.is_empty()), "{rows:?}");
        }
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guests_who_move_count_once_and_a_room_that_was_given_up_not_at_all() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Moved", (2, 5), |_| {}).await;
    book_and_change(&app, &hotel).await;
    let path = format!("/v1/hotels/{}/bookings?limit=1", hotel.id);
    let rows = download(&app.partner("chain"), &path, "csv").await;
    assert_eq!(cells(&rows[0], "rooms adults room_guests"), "2|4|Boon; Chai");
    assert_eq!(
        rows[0]["room_types"],
        "2 × Room 0 (2027-02-01/2027-02-03); 1 × Room 1 (2027-02-03/2027-02-04)"
    );
    app.close().await;
}
