//! The front desk's list: arrivals, departures, guests in the hotel and changes, page by page.

mod pages;

use holdfast_api_types::limits::LIST_SEARCH_CHARS_MAX;
use serde_json::{Value, json};

use crate::guest::test_node::{Caller, Hotel, TestNode, booking};

const DAY_S: u64 = 86_400;

fn ids(page: &Value) -> Vec<String> {
    let items = page["items"].as_array().unwrap();
    items.iter().map(|item| item["id"].as_str().unwrap().to_owned()).collect()
}

async fn listed(desk: &Caller, hotel: &Hotel, query: &str) -> Vec<String> {
    let path = format!("/v1/hotels/{}/bookings?{query}", hotel.id);
    ids(&desk.get(&path).await.expect(200).body)
}

/// Every page, one after the other.
async fn walk(desk: &Caller, hotel: &Hotel, limit: usize) -> Vec<String> {
    let mut seen = Vec::new();
    let first = format!("/v1/hotels/{}/bookings?limit={limit}", hotel.id);
    let mut path = first.clone();
    loop {
        let page = desk.get(&path).await.expect(200).body;
        let found = ids(&page);
        assert!(found.len() <= limit);
        seen.extend(found);
        match page["next_cursor"].as_str() {
            Some(cursor) => path = format!("{first}&cursor={cursor}"),
            None => return seen,
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn arrivals_departures_and_guests_in_the_house_are_listed_by_their_dates() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Desk", (1, 9), |_| {}).await;
    let (guest, desk) = (app.guest("ann"), app.partner("chain"));
    let mut made = Vec::new();
    for (at, (from, to)) in
        [("11", "13"), ("12", "13"), ("12", "15"), ("20", "21")].into_iter().enumerate()
    {
        let stay = hotel.hold(&format!("2027-01-{from}"), &format!("2027-01-{to}"), 1);
        made.push(guest.books(&format!("k{at}"), &stay).await.id());
    }
    let at = |places: &[usize]| -> Vec<_> { places.iter().map(|&at| made[at].clone()).collect() };
    for (query, expected) in [
        ("", &[0, 1, 2, 3][..]),
        ("on=arrival&from=2027-01-12&to=2027-01-12", &[1, 2]),
        ("from=2027-01-12&to=2027-01-20", &[1, 2, 3]),
        ("on=departure&from=2027-01-13&to=2027-01-13", &[0, 1]),
        ("on=departure&from=2027-01-14", &[2, 3]),
        ("on=stay&from=2027-01-12&to=2027-01-12", &[0, 1, 2]),
        ("on=stay&from=2027-01-13&to=2027-01-13", &[2]),
        ("on=stay&from=2027-01-16&to=2027-01-19", &[]),
        ("on=stay&to=2027-01-11", &[0]),
        ("status=checked_in", &[]),
    ] {
        assert_eq!(listed(&desk, &hotel, query).await, at(expected), "{query}");
    }

    // The first guest arrives, the second cancels, and the third moves to another week.
    app.wait(DAY_S);
    let place = |at: usize| format!("/v1/bookings/{}", made[at]);
    desk.post(&format!("{}/check-in", place(0)), "in", &json!({})).await.expect(200);
    guest.delete(&place(1)).await.expect(200);
    let patch = holdfast_server::client::Request::new(http::Method::PATCH, place(2))
        .if_match("\"1\"")
        .json(&json!({"check_in": "2027-01-18", "check_out": "2027-01-19"}));
    guest.send(patch).await.expect(200);
    for (query, expected) in [
        ("status=checked_in", &[0][..]),
        ("status=cancelled", &[1]),
        ("status=confirmed,checked_in", &[0, 2, 3]),
        ("on=stay&from=2027-01-14&to=2027-01-14", &[]),
        ("from=2027-01-18&to=2027-01-18", &[2]),
        ("changed_since=2027-01-11T00:00:00Z", &[0, 1, 2]),
        ("changed_since=2027-01-11T00:00:00%2B07:00", &[0, 1, 2]),
        ("changed_since=2027-01-12T00:00:00Z", &[]),
    ] {
        assert_eq!(listed(&desk, &hotel, query).await, at(expected), "{query}");
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_of_a_hotels_bookings_neither_repeat_nor_skip_what_did_not_change() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Pages", (1, 50), |_| {}).await;
    let (guest, desk) = (app.guest("ann"), app.partner("chain"));
    let mut made = Vec::new();
    for at in 0..9 {
        let (from, to) = (format!("2027-01-{}", 20 + at % 3), format!("2027-01-{}", 24 + at % 2));
        let booked = guest.books(&format!("k{at}"), &hotel.hold(&from, &to, 1)).await;
        made.push((from, booked.id()));
    }
    made.sort();
    let ids_of = |made: &[(String, String)]| made.iter().map(|it| it.1.clone()).collect::<Vec<_>>();
    for limit in [1, 2, 4, 9, 200] {
        assert_eq!(walk(&desk, &hotel, limit).await, ids_of(&made), "{limit}");
    }

    let path = format!("/v1/hotels/{}/bookings?limit=4", hotel.id);
    let first = desk.get(&path).await.expect(200);
    assert!(first.header("engine-index").is_some());
    let cursor = first.body["next_cursor"].as_str().unwrap();
    // A booking that was already listed is cancelled, and new ones come before and after the
    // cursor.
    guest.delete(&format!("/v1/bookings/{}", made[2].1)).await.expect(200);
    guest.books("before", &hotel.hold("2027-01-19", "2027-01-20", 1)).await;
    let behind = guest.books("behind", &hotel.hold("2027-01-25", "2027-01-26", 1)).await.id();
    let rest = desk.get(&format!("{path}&limit=200&cursor={cursor}")).await;
    // A parameter that is given twice is refused.
    assert_eq!(rest.status, 422);
    let path = format!("/v1/hotels/{}/bookings?limit=200&cursor={cursor}", hotel.id);
    let rest = ids(&desk.get(&path).await.expect(200).body);
    let mut expected = ids_of(&made[4..]);
    expected.push(behind);
    assert_eq!(rest, expected);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hotels_bookings_are_only_for_its_partner_and_admins() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Closed", (1, 5), |_| {}).await;
    let guest = app.guest("ann");
    guest.books("k", &hotel.hold("2027-01-20", "2027-01-21", 1)).await;
    let path = format!("/v1/hotels/{}/bookings", hotel.id);
    app.nobody().get(&path).await.refuses(401, "auth.missing");
    guest.get(&path).await.refuses(403, "auth.forbidden");
    app.partner("rival").get(&path).await.refuses(404, "hotel.not_found");
    let all = app.admin().get(&path).await.expect(200).body;
    assert_eq!(all["items"][0]["guest"]["email"], "somchai@example.com");
    assert_eq!(all["next_cursor"], Value::Null);
    let desk = app.partner("chain");
    for (query, status, code) in [
        ("limit=201", 422, "field.range"),
        ("limit=0", 422, "field.range"),
        ("cursor=x", 422, "cursor.invalid"),
        ("on=checkout", 422, "field.invalid"),
        ("status=gone", 422, "field.invalid"),
        ("from=2027-02-29", 422, "date.invalid"),
        ("from=2027-02-02&to=2027-02-01", 422, "date.order"),
        ("changed_since=2027-01-11T00:00:00+07:00", 422, "instant.invalid"),
        ("page=2", 422, "field.unknown"),
    ] {
        desk.get(&format!("{path}?{query}")).await.refuses(status, code);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hotels_bookings_are_found_by_words_of_their_reference_or_guest() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Sea", (1, 5), |_| {}).await;
    let guest = app.guest("ann");
    let stay = hotel.hold("2027-01-20", "2027-01-21", 1);
    let somchai = guest.books("first", &stay).await.id();
    let mut order = booking(&guest.holds("second", &stay).await, "tok_ok");
    order["guest"] = json!({"name": "Ann Lee", "email": "ann@example.com"});
    let ann = guest.post("/v1/bookings", "second", &order).await.expect(201);
    let desk = app.partner("chain");
    assert_eq!(listed(&desk, &hotel, "q=SOMCHAI").await, [somchai]);
    assert_eq!(listed(&desk, &hotel, "q=lee%20ann@example").await, [ann.id()]);
    let by_reference = format!("q={}", ann.body["reference"].as_str().unwrap());
    assert_eq!(listed(&desk, &hotel, &by_reference).await, [ann.id()]);
    assert!(listed(&desk, &hotel, "q=lee%20somchai").await.is_empty());

    let path = format!("/v1/hotels/{}/bookings?q=", hotel.id);
    let too_long = "a".repeat(LIST_SEARCH_CHARS_MAX + 1);
    desk.get(&format!("{path}{too_long}")).await.refuses(422, "text.too_long");
    app.partner("rival").get(&format!("{path}lee")).await.refuses(404, "hotel.not_found");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guest_is_found_by_a_name_or_a_number_as_it_is_said() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Heard", (1, 5), |_| {}).await;
    let (desk, stay) = (app.partner("chain"), hotel.hold("2027-01-20", "2027-01-21", 1));
    let names = json!({"booker_name": "Malee", "room_guests": ["Catherine Smith"]});
    let booked = desk.books_with(&stay, &names).await.expect(201);
    let (start, end) = booked.text("reference").split_at(4);
    let spelled = format!("{start}-{end}").to_lowercase().replace('0', "o");
    for (said, is_similar, found) in [
        (spelled.as_str(), false, 1),
        ("081 234 5678", false, 1),
        ("๕๖๗๘", false, 1),
        ("คุณสมชาย", false, 1),
        ("Khun Malee", false, 1),
        ("Mrs Smith", false, 1),
        ("Kathryn", false, 0),
        ("Kathryn", true, 1),
        ("Somchay Chaidi", true, 1),
        ("Somsak", true, 0),
        ("081 234 5679", true, 0),
    ] {
        let words: String = form_urlencoded::byte_serialize(said.as_bytes()).collect();
        let query = format!("q={}&similar={is_similar}", words.replace('+', "%20"));
        assert_eq!(listed(&desk, &hotel, &query).await.len(), found, "{said}");
    }
    app.close().await;
}
