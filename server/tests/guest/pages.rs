//! The pages of a hotel's lists follow each other without gaps and repetitions.

use holdfast_api_types::limits::PAGE_DEFAULT;
use holdfast_server::client::Request;
use serde_json::{Value, json};

use crate::guest::test_node::{Caller, TestNode};

/// All items of a list, read in pages of `limit`.
async fn items(caller: &Caller, path: &str, limit: usize) -> Vec<Value> {
    listed(caller, path, "items", limit).await
}

/// The same for a list whose items have another name.
async fn listed(caller: &Caller, path: &str, list: &str, limit: usize) -> Vec<Value> {
    let mark = if path.contains('?') { '&' } else { '?' };
    let (mut seen, mut cursor) = (Vec::new(), String::new());
    loop {
        let page = format!("{path}{mark}limit={limit}{cursor}");
        let page = caller.get(&page).await.expect(200).body;
        let items = page[list].as_array().unwrap();
        assert!(items.len() <= limit, "{page}");
        seen.extend(items.iter().cloned());
        let Some(next) = page["next_cursor"].as_str() else { return seen };
        assert_eq!(items.len(), limit, "a page is full where there is another: {page}");
        cursor = format!("&cursor={next}");
    }
}

/// The ids of a list, read in pages of two.
async fn walk(caller: &Caller, path: &str) -> Vec<String> {
    let items = items(caller, path, 2).await;
    items.iter().map(|item| item["id"].as_str().unwrap().to_owned()).collect()
}

/// All items of a list that fits into one page.
async fn whole(caller: &Caller, path: &str) -> Vec<Value> {
    let page = caller.get(path).await.expect(200).body;
    assert!(page["next_cursor"].is_null(), "{page}");
    page["items"].as_array().unwrap().clone()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn room_types_rate_plans_and_blocks_come_in_pages() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Paged", (5, 9), |_| {}).await;
    let partner = app.partner("chain");
    let room_types = format!("/v1/hotels/{}/room-types", hotel.id);
    let wanted: Vec<_> = hotel.kinds.iter().map(|kind| kind.room_type.clone()).collect();
    assert_eq!(walk(&partner, &room_types).await, wanted);

    let rate_plans = format!("/v1/room-types/{}/rate-plans", wanted[0]);
    let mut plans = vec![hotel.kinds[0].rate_plan.clone()];
    for at in 0..4 {
        let body = json!({"name": {"th": "ก", "en": format!("P{at}")}, "tax_inclusive": true});
        plans.push(partner.post(&rate_plans, &format!("p{at}"), &body).await.expect(201).id());
    }
    assert_eq!(walk(&partner, &rate_plans).await, plans);

    let blocks = format!("/v1/hotels/{}/blocks", hotel.id);
    let mut made = Vec::new();
    for at in 0..5 {
        let body = json!({"name": format!("B{at}"), "from": "2027-01-20", "to": "2027-01-22",
            "lines": [{"room_type_id": wanted[0], "rooms": 1}], "status": "tentative"});
        made.push(partner.post(&blocks, &format!("b{at}"), &body).await.expect(201).id());
    }
    made.sort();
    assert_eq!(walk(&partner, &blocks).await, made);
    partner.get(&format!("{blocks}?limit=201")).await.refuses(422, "field.range");
    partner.get(&format!("{blocks}?cursor=AAAA")).await.refuses(422, "cursor.invalid");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn room_types_rate_plans_and_blocks_come_whole_without_a_limit() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Whole", (1, 60), |_| {}).await;
    let partner = app.partner("chain");
    let room_type = &hotel.kinds[0].room_type;
    let name = json!({"th": "ก", "en": "A"});
    let room = json!({"name": name, "max_adults": 2, "max_children": 0, "max_occupancy": 2});
    let plan = json!({"name": name, "tax_inclusive": true});
    let block = json!({"name": "B", "from": "2027-01-20", "to": "2027-01-22",
        "lines": [{"room_type_id": room_type, "rooms": 1}], "status": "tentative"});
    for (path, body, existing) in [
        (format!("/v1/hotels/{}/room-types", hotel.id), room, 1),
        (format!("/v1/room-types/{room_type}/rate-plans"), plan, 1),
        (format!("/v1/hotels/{}/blocks", hotel.id), block, 0),
    ] {
        for at in existing..=PAGE_DEFAULT {
            partner.post(&path, &format!("{path}/{at}"), &body).await.expect(201);
        }
        assert_eq!(whole(&partner, &path).await.len(), PAGE_DEFAULT + 1, "{path}");
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_inventory_comes_in_pages_by_room_type_and_night() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Counted", (3, 9), |_| {}).await;
    let partner = app.partner("chain");
    let path = format!("/v1/hotels/{}/inventory?from=2027-01-20&to=2027-01-24", hotel.id);
    let all = whole(&partner, &path).await;
    assert_eq!(all.len(), 15);
    // Some pages end with a room type, others within one.
    for limit in [1, 4, 5, 14, 15] {
        assert_eq!(items(&partner, &path, limit).await, all, "{limit} to a page");
    }
    // Removing a room type does not shift the later pages.
    let first = partner.get(&format!("{path}&limit=5")).await.expect(200).body;
    let next = first["next_cursor"].as_str().unwrap();
    partner.delete(&format!("/v1/room-types/{}", hotel.kinds[0].room_type)).await.expect(200);
    let rest = partner.get(&format!("{path}&cursor={next}")).await.expect(200).body;
    assert_eq!(rest["items"].as_array().unwrap()[..], all[5..]);
    partner.get(&format!("{path}&limit=201")).await.refuses(422, "field.range");
    partner.get(&format!("{path}&cursor=AAAA")).await.refuses(422, "cursor.invalid");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn offers_come_in_pages_and_other_stays_only_if_none_is_available() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Offered", (5, 1), |_| {}).await;
    let nobody = app.nobody();
    let stay = |night: &str, next: &str| {
        format!("/v1/hotels/{}/offers?check_in={night}&check_out={next}", hotel.id)
    };
    let path = stay("2027-01-20", "2027-01-21");
    let all = whole(&nobody, &path).await;
    assert_eq!(all.len(), 5);
    for limit in [1, 2, 5] {
        assert_eq!(items(&nobody, &path, limit).await, all, "{limit} to a page");
    }
    nobody.get(&format!("{path}&limit=0")).await.refuses(422, "field.range");
    nobody.get(&format!("{path}&cursor=AAAA")).await.refuses(422, "cursor.invalid");

    // The first room type is sold out, but others are available: no other stays are suggested.
    let guest = app.guest("ann");
    guest.books("first", &hotel.hold("2027-01-20", "2027-01-21", 1)).await;
    let first = nobody.get(&format!("{path}&limit=1")).await.expect(200).body;
    assert_eq!((&first["items"][0]["state"], first.get("nearest")), (&json!("sold_out"), None));
    let partner = app.partner("chain");
    for kind in &hotel.kinds[1..] {
        let line = json!({"seq": 2, "room_type": kind.room_type, "from": "2027-01-20",
            "to": "2027-01-20", "closed": true});
        app.ari(&kind.room_type, &line).await;
    }
    let none = partner.get(&format!("{path}&limit=1")).await.expect(200).body;
    assert!(!none["nearest"].as_array().unwrap().is_empty(), "{none}");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn explanations_come_in_pages_with_the_same_summary_of_the_hotel() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Explained", (5, 1), |_| {}).await;
    let guest = app.guest("ann");
    // The first room type is sold out.
    guest.books("first", &hotel.hold("2027-01-20", "2027-01-21", 1)).await;
    let path = format!("/v1/hotels/{}/explain?check_in=2027-01-20&check_out=2027-01-21", hotel.id);
    let nobody = app.nobody();
    let whole = nobody.get(&path).await.expect(200).body;
    assert_eq!((&whole["next_cursor"], &whole["available"]), (&Value::Null, &json!(true)));
    let all = whole["offers"].as_array().unwrap();
    assert_eq!(all.len(), 5);
    for limit in [1, 2, 5] {
        assert_eq!(listed(&nobody, &path, "offers", limit).await, *all, "{limit} to a page");
    }
    let first = nobody.get(&format!("{path}&limit=1")).await.expect(200).body;
    assert_eq!(first["offers"][0]["available"], false);
    assert_eq!([&first["available"], &first["nearest"]], [&whole["available"], &whole["nearest"]]);
    nobody.get(&format!("{path}&limit=201")).await.refuses(422, "field.range");
    nobody.get(&format!("{path}&cursor=AAAA")).await.refuses(422, "cursor.invalid");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn of_many_blockers_some_are_named_and_the_others_counted() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Long", (1, 1), |body| body["max_stay"] = json!(365)).await;
    let path = format!("/v1/room-types/{}/rate-plans", hotel.kinds[0].room_type);
    for at in 1..16 {
        let body = json!({"name": {"th": "ก", "en": format!("P{at}")}, "tax_inclusive": true});
        app.partner("chain").post(&path, &format!("p{at}"), &body).await.expect(201);
    }
    // A year without prices and rooms.
    let stay = "check_in=2027-03-12&check_out=2028-03-11";
    let asked = |endpoint: &str| format!("/v1/hotels/{}/{endpoint}?{stay}", hotel.id);
    let nobody = app.nobody();
    let named = |one: &Value| {
        let more = one["more_blockers"].as_u64().unwrap_or(0);
        (one["blockers"].as_array().unwrap().len(), usize::try_from(more).unwrap())
    };
    let plan = &hotel.kinds[0].rate_plan;
    let alone = format!("{}&rate_plan_id={plan}", asked("explain"));
    let (all, none) = named(&nobody.get(&alone).await.expect(200).body["offers"][0]);
    assert_eq!((all, none), (2 * 365, 0), "of one plan all are named");
    for (endpoint, list) in [("explain", "offers"), ("offers", "items")] {
        let found = nobody.get(&asked(endpoint)).await.expect(200).body;
        let found: Vec<_> = found[list].as_array().unwrap().iter().map(named).collect();
        assert_eq!(found, [(10_000 / 16, all - 10_000 / 16); 16], "{endpoint}");
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tax_entries_come_in_pages_newest_first() {
    let app = TestNode::open().await;
    let admin = app.admin();
    for (at, province) in ["TH-83", "country", "TH-10", "TH-83", "TH-83"].iter().enumerate() {
        let body = json!({"from": "2027-01-01", "fee_bp": 100 + at});
        let path = format!("/v1/admin/taxes/{province}");
        let set = admin.send(Request::put(&path).json(&body).if_match("*")).await.expect(200);
        assert_eq!(set.body["entries"][0]["fee_bp"], 100 + at, "what was just said");
    }
    let path = "/v1/admin/taxes/TH-83";
    for limit in [1, 2, 4, 5] {
        let said = listed(&admin, path, "entries", limit).await;
        let fees: Vec<_> = said.iter().map(|entry| entry["fee_bp"].as_u64().unwrap()).collect();
        assert_eq!(fees, [104, 103, 101, 100], "{limit} to a page");
    }
    admin.get(&format!("{path}?limit=201")).await.refuses(422, "field.range");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn destinations_come_in_pages_places_and_hotels_alike() {
    let app = TestNode::open().await;
    for name in ["Baan Ek", "Baan Tho", "Baan Tri"] {
        app.hotel(name, (1, 1), |_| {}).await;
    }
    let nobody = app.nobody();
    let path = "/v1/destinations?q=baan";
    let all = items(&nobody, path, 200).await;
    let hotels = all.iter().filter(|item| item["kind"] == "hotel").count();
    assert!(all.len() > 20 && hotels == 3, "{} of which {hotels} hotels", all.len());
    assert_eq!(items(&nobody, path, 7).await, all);
    assert_eq!(items(&nobody, path, 1).await, all);
    let ten = nobody.get(path).await.expect(200).body;
    assert_eq!(ten["items"].as_array().unwrap()[..], all[..10]);
    // A hotel that goes live between two pages does not shift the others.
    let last = all.len() - 2;
    let page = nobody.get(&format!("{path}&limit={last}")).await.expect(200).body;
    app.hotel("Baan Nueng", (1, 1), |_| {}).await;
    let next = page["next_cursor"].as_str().unwrap();
    let rest = nobody.get(&format!("{path}&cursor={next}")).await.expect(200).body;
    let rest = rest["items"].as_array().unwrap();
    assert!(all[last..].iter().all(|item| rest.contains(item)), "{rest:?}");
    let other = nobody.get(&format!("/v1/destinations?q=bang&cursor={next}")).await;
    other.refuses(422, "cursor.invalid");
    nobody.get(&format!("{path}&cursor=AAAA")).await.refuses(422, "cursor.invalid");
    app.close().await;
}
