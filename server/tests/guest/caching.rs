//! Cache headers: a caller's own data is never stored, and an ETag identifies exactly what was
//! sent.

use holdfast_server::client::Request;
use http::header::{ACCEPT_ENCODING, ACCEPT_LANGUAGE, IF_NONE_MATCH};
use http::{HeaderName, Method};
use serde_json::Value;

use crate::guest::test_node::TestNode;

/// The request body that leaves a hotel as its page shows it.
fn body_of(page: &Value) -> Value {
    let mut body = page.clone();
    for name in [
        "id",
        "status",
        "display_name",
        "province_name",
        "room_types",
        "photos",
        "partner_id",
        "version",
        "created_at",
    ] {
        body.as_object_mut().unwrap().remove(name);
    }
    body
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn private_replies_are_not_cached() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Kept", (1, 5), |_| {}).await;
    let guest = app.guest("ann");
    let booked = guest.books("k", &hotel.hold("2027-01-20", "2027-01-22", 1)).await;
    assert_eq!(booked.header("cache-control"), Some("no-store"));
    let path = format!("/v1/bookings/{}", booked.id());
    for path in [path.as_str(), "/v1/bookings", "/v1/bookings/bkg_x"] {
        let read = guest.get(path).await;
        assert_eq!(read.header("cache-control"), Some("no-store"), "{path}");
    }
    let stay = "check_in=2027-01-20&check_out=2027-01-22";
    let offers = app.nobody().get(&format!("/v1/hotels/{}/offers?{stay}", hotel.id)).await;
    assert_eq!(offers.header("cache-control"), Some("private, no-cache"));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_etag_changes_with_the_language_and_with_embedded_resources() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Tagged", (1, 5), |_| {}).await;
    let path = format!("/v1/hotels/{}", hotel.id);
    let in_language = |language: &str| Request::get(&path).header(ACCEPT_LANGUAGE, language);
    let nobody = app.nobody();
    let english = nobody.send(in_language("en")).await.expect(200);
    let tag = english.header("etag").unwrap().to_owned();
    assert_eq!(english.header("cache-control"), Some("public, max-age=60"));
    let thai = nobody.send(in_language("th")).await.expect(200);
    assert_ne!(thai.header("etag"), Some(tag.as_str()));

    let again = nobody.send(in_language("en").header(IF_NONE_MATCH, tag.as_str())).await;
    assert_eq!(again.status, 304);
    assert_eq!(again.header("etag"), Some(tag.as_str()));

    let partner = app.partner("chain");
    let own = partner.send(in_language("en")).await.expect(200);
    assert_eq!(own.header("cache-control"), Some("private, no-cache"));
    let room_type = format!("/v1/room-types/{}", hotel.kinds[0].room_type);
    let mut body = partner.get(&room_type).await.expect(200).body;
    body["size_m2"] = 41.into();
    for name in ["id", "hotel_id", "version", "rate_plans", "photos"] {
        body.as_object_mut().unwrap().remove(name);
    }
    let changed = Request::put(&room_type).json(&body).if_match("\"1\"");
    partner.send(changed).await.expect(200);
    let after = nobody.send(in_language("en").header(IF_NONE_MATCH, tag.as_str())).await;
    assert_eq!(after.status, 200, "the embedded room type has changed");

    // The ETag of the partner's page still has the hotel's version, so a change accepts it.
    let body = body_of(&partner.get(&path).await.expect(200).body);
    let own_tag = own.header("etag").unwrap();
    partner.send(Request::put(&path).json(&body).if_match(own_tag)).await.expect(200);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_for_fresh_state_is_not_answered_by_a_cache() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Fresh", (1, 5), |_| {}).await;
    let nobody = app.nobody();
    let page = format!("/v1/hotels/{}", hotel.id);
    for path in [page.as_str(), "/v1/destinations?q=phuket"] {
        let plain = nobody.get(path).await.expect(200);
        assert_eq!(plain.header("cache-control"), Some("public, max-age=60"));
        let position = plain.header("engine-index").unwrap();
        let tag = plain.header("etag").unwrap();
        for (name, value) in [
            ("min-engine-index", position),
            ("max-engine-age", "0"),
            ("engine-read", "linearizable"),
        ] {
            // A cache must keep the two replies apart, and revalidate the second before it uses it
            // again.
            assert!(plain.varies_by(name), "{path} {name}");
            let fresh = || Request::get(path).header(HeaderName::from_static(name), value);
            let told = nobody.send(fresh()).await.expect(200);
            assert_eq!(told.header("cache-control"), Some("public, no-cache"), "{path} {name}");
            let same = nobody.send(fresh().header(IF_NONE_MATCH, tag)).await.expect(304);
            assert_eq!(same.header("cache-control"), Some("public, no-cache"), "{path} {name}");
            assert!(told.varies_by(name) && same.varies_by(name), "{path} {name}");
        }
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_compressed_reply_has_its_own_etag_for_reads_and_changes() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Packed", (5, 5), |_| {}).await;
    let (partner, path) = (app.partner("chain"), format!("/v1/hotels/{}", hotel.id));
    let mut long = body_of(&partner.get(&path).await.expect(200).body);
    long["description"] = serde_json::json!({"th": "ก".repeat(1_500), "en": "a".repeat(1_500)});
    app.admin().send(Request::put(&path).json(&long).if_match("*")).await.expect(200);
    let read =
        |method: Method, coding: &str| Request::new(method, &path).header(ACCEPT_ENCODING, coding);
    let plain = partner.send(read(Method::GET, "identity")).await.expect(200);
    let packed = partner.send(read(Method::GET, "gzip")).await.expect(200);
    assert_eq!(
        (plain.header("content-encoding"), packed.header("content-encoding")),
        (None, Some("gzip"))
    );
    let [plain_tag, packed_tag] = [&plain, &packed].map(|reply| reply.header("etag").unwrap());
    assert_ne!(plain_tag, packed_tag, "a strong tag names bytes");

    for (coding, own, other) in
        [("identity", plain_tag, packed_tag), ("gzip", packed_tag, plain_tag)]
    {
        let head = partner.send(read(Method::HEAD, coding)).await.expect(200);
        assert_eq!(head.header("etag"), Some(own), "{coding}");
        let same = partner.send(read(Method::GET, coding).header(IF_NONE_MATCH, own)).await;
        assert_eq!((same.status, same.header("etag")), (304, Some(own)), "{coding}");
        // An ETag of the other encoding does not match: a cache must not serve a client what it
        // cannot read.
        let another = partner.send(read(Method::GET, coding).header(IF_NONE_MATCH, other)).await;
        assert_eq!((another.status, another.header("etag")), (200, Some(own)), "{coding}");
    }

    let change = Request::put(&path).json(&body_of(&plain.body)).if_match(packed_tag);
    partner.send(change.clone()).await.expect(200);
    partner.send(change).await.refuses(412, "precondition.failed");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_next_search_shows_a_changed_hotel_in_each_language() {
    let app = TestNode::open().await;
    let hotel = app.hotel("First", (1, 5), |_| {}).await;
    let (partner, path) = (app.partner("chain"), format!("/v1/hotels/{}", hotel.id));
    for (th, en) in [("บ้านทะเล", "Sea \"House\""), ("บ้านสวน", "Garden House")]
    {
        let mut body = body_of(&partner.get(&path).await.expect(200).body);
        body["name"] = serde_json::json!({"th": th, "en": en});
        app.admin().send(Request::put(&path).json(&body).if_match("*")).await.expect(200);
        for (lang, name) in [("th", th), ("en", en), ("th", th)] {
            let stay = "check_in=2027-01-20&check_out=2027-01-22";
            let search = format!("/v1/search?destination=prv_83&{stay}&lang={lang}");
            let found = app.nobody().get(&search).await.expect(200);
            assert_eq!(found.body["items"][0]["hotel"]["display_name"], name);
        }
    }
    app.close().await;
}
