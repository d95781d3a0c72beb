//! Photos on one node: from an upload to the pages that show it, and the files that are served.

pub mod files;
mod stores;

use bytes::Bytes;
use futures_util::stream;
use holdfast_api_types::photo::Draft;
use holdfast_api_types::text::Text;
use holdfast_server::auth::Role;
use holdfast_server::client::{Client, Limits, Reply, Request};
use holdfast_server::images::drawing::Setting;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::until;
use http::{Method, header};
use serde_json::{Value, json};

use self::files::{jpeg, pixels};
use crate::api::described;
use crate::api::test_server::{TestServer, key, problem, shown};

/// Announces a file of this size, with more fields.
async fn announce(partner: &Client, hotel: &str, bytes: usize, more: Value) -> Reply {
    let mut body = json!({"content_type": "image/jpeg", "bytes": bytes, "alt": {"en": "Pool"}});
    body.as_object_mut().unwrap().extend(more.as_object().cloned().unwrap_or_default());
    partner.post(format!("/v1/hotels/{hotel}/photos"), &key(), &body).await.unwrap()
}

/// Sends a file as the upload says, without a token.
async fn put(opened: &Reply, file: &[u8]) -> Reply {
    let opened: Value = opened.ok().unwrap();
    let text = |pointer| opened["upload"].pointer(pointer).unwrap().as_str().unwrap();
    let url: http::Uri = text("/url").parse().unwrap();
    let host = format!("{}://{}", url.scheme().unwrap(), url.authority().unwrap());
    let request =
        Request::new(text("/method").parse().unwrap(), url.path_and_query().unwrap().as_str());
    let request = request.bytes(text("/headers/Content-Type"), file.to_vec());
    described::client(&host, Limits::default()).send(&request).await.unwrap()
}

async fn read(client: &Client, path: &str) -> Value {
    client.get(path).await.unwrap().ok().unwrap()
}

fn path_of(opened: &Reply) -> String {
    format!("/v1/photos/{}", opened.field("id").unwrap())
}

/// The photo, once it is no longer pending.
async fn settled(partner: &Client, opened: &Reply) -> Value {
    let path = path_of(opened);
    until("the photo is settled", async || read(partner, &path).await["status"] != "pending").await;
    read(partner, &path).await
}

pub async fn upload(partner: &Client, hotel: &str, file: &[u8], more: Value) -> Value {
    let opened = announce(partner, hotel, file.len(), more).await;
    let sent = put(&opened, file).await;
    assert!(sent.is_success(), "{}", shown(&sent));
    settled(partner, &opened).await
}

/// The URL of the smallest JPEG.
pub fn url_of(photo: &Value) -> &str {
    photo["sizes"][0]["url"].as_str().unwrap_or_else(|| panic!("{photo}"))
}

async fn patch(partner: &Client, photo: &Value, tag: &str, body: Value) -> Reply {
    let request =
        Request::new(Method::PATCH, format!("/v1/photos/{}", photo["id"].as_str().unwrap()));
    partner.send(&request.if_match(tag).json(&body)).await.unwrap()
}

async fn delete(partner: &Client, photo: &Value) -> Reply {
    let request = Request::delete(format!("/v1/photos/{}", photo["id"].as_str().unwrap()));
    partner.send(&request).await.unwrap()
}

/// The ids of the photos of the hotel, of its room type, and of its search result.
async fn on_pages(guest: &Client, hotel: &Hotel) -> Value {
    let (from, to) = (hotel.night(1), hotel.night(2));
    let found =
        read(guest, &format!("/v1/search?destination=prv_83&check_in={from}&check_out={to}")).await;
    let page = read(guest, &format!("/v1/hotels/{}", hotel.id)).await;
    let ids = |of: &Value| {
        of["photos"].as_array().unwrap().iter().map(|it| it["id"].clone()).collect::<Value>()
    };
    json!([ids(&page), ids(&page["room_types"][0]), ids(&found["items"][0]["hotel"])])
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_and_searches_show_ready_photos_in_the_partners_order() {
    let app = TestServer::open().await;
    let (partner, guest) = (app.partner("chain"), app.anyone());
    let hotel = Hotel::open(&partner, &app.admin(), &[3], 5).await;
    let (file, room_type) = (jpeg(90, 60), &hotel.room_types[0].id);
    announce(&partner, &hotel.id, 9, json!({})).await.ok::<Value>().unwrap();
    assert_eq!(on_pages(&guest, &hotel).await, json!([[], [], []]));

    let room = upload(&partner, &hotel.id, &file, json!({"room_type_id": room_type})).await;
    assert_eq!(on_pages(&guest, &hotel).await, json!([[], [room["id"]], [room["id"]]]));
    let own = read(&partner, &format!("/v1/room-types/{room_type}")).await;
    assert_eq!(own["photos"][0]["sizes"], room["sizes"]);
    let one = upload(&partner, &hotel.id, &file, json!({})).await;
    let two = upload(&partner, &hotel.id, &file, json!({})).await;
    let [a, b, r] = [&one, &two, &room].map(|photo| &photo["id"]);
    assert_eq!(on_pages(&guest, &hotel).await, json!([[a, b], [r], [a]]));

    let first = json!({"position": 0, "alt": {"th": "สวน"}});
    problem(&patch(&partner, &two, "\"1\"", first.clone()).await, 412, "precondition.failed");
    let moved: Value = patch(&partner, &two, "\"2\"", first).await.ok().unwrap();
    assert_eq!((&moved["alt"], &moved["position"]), (&json!({"th": "สวน", "en": ""}), &json!(0)));
    assert_eq!(on_pages(&guest, &hotel).await, json!([[b, a], [r], [b]]));
    assert!(patch(&partner, &room, "*", json!({"alt": {"en": "Bed"}})).await.is_success());
    assert_eq!(on_pages(&guest, &hotel).await, json!([[b, a], [r], [b]]));
    assert!(patch(&partner, &room, "*", json!({"room_type_id": null})).await.is_success());
    assert_eq!(on_pages(&guest, &hotel).await, json!([[b, a, r], [], [b]]));
    let elsewhere = json!({"room_type_id": app.hotel(&partner).await.room_type});
    problem(&patch(&partner, &room, "*", elsewhere).await, 422, "room_type.not_found");

    problem(&delete(&app.partner("rival"), &two).await, 404, "photo.not_found");
    assert_eq!(delete(&partner, &two).await.status, 204);
    assert_eq!(on_pages(&guest, &hotel).await, json!([[a, r], [], [a]]));
    problem(&guest.get(url_of(&two)).await.unwrap(), 404, "photo.not_found");
    let kept = app.dir.path().join("photos/files").join(url_of(&two).rsplit('/').next().unwrap());
    assert!(kept.exists(), "the deletion is soft");
    assert_eq!(
        read(&partner, &format!("/v1/hotels/{}/photos", hotel.id)).await["items"]
            .as_array()
            .unwrap()
            .len(),
        3
    );
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upload_takes_one_file_of_its_size_in_its_time() {
    let app = TestServer::open().await;
    let partner = app.partner("chain");
    let (hotel, file) = (app.hotel(&partner).await.id, jpeg(40, 30));
    let late = announce(&partner, &hotel, file.len(), json!({"ttl_s": 1})).await;
    let opened = announce(&partner, &hotel, file.len(), json!({})).await;
    for wrong in [&file[1..], &file.repeat(2)] {
        problem(&put(&opened, wrong).await, 422, "upload.size");
    }
    for _ in 0..2 {
        assert_eq!(put(&opened, &file).await.status, 204);
    }
    problem(&put(&opened, &vec![0; file.len()]).await, 404, "upload.not_found");
    assert_eq!(settled(&partner, &opened).await["status"], "ready");
    assert_eq!(settled(&partner, &late).await["status"], "expired");
    problem(&put(&late, &file).await, 404, "upload.not_found");

    let most = 64 * 1024 * 1024;
    problem(&announce(&partner, &hotel, most + 1, json!({})).await, 422, "field.range");
    // The longest descriptions must fit in the hotel's record. The expired photo makes room.
    let longest = "ที่".repeat(111);
    for _ in 1..200 {
        let alt = json!({"alt": {"th": longest, "en": longest}});
        assert_eq!(announce(&partner, &hotel, most, alt).await.status, 201);
    }
    problem(&announce(&partner, &hotel, 9, json!({})).await, 409, "photo.limit");
    let alt = json!({"alt": {"th": longest + "ที่"}});
    problem(&announce(&partner, &hotel, 9, alt).await, 422, "text.too_long");
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_is_served_whole_or_in_part_and_cached_for_good() {
    let app = TestServer::open().await;
    let (partner, guest) = (app.partner("chain"), app.anyone());
    let photo = upload(&partner, &app.hotel(&partner).await.id, &jpeg(40, 30), json!({})).await;
    let whole = guest.get(url_of(&photo)).await.unwrap();
    assert_eq!(whole.header("cache-control"), Some("public, max-age=31536000, immutable"));
    let (tag, length) = (whole.header("etag").unwrap(), whole.body.len());
    let get = |name, value: &str| Request::get(url_of(&photo)).header(name, value);
    assert_eq!(guest.send(&get(header::IF_NONE_MATCH, tag)).await.unwrap().status, 304);
    for (range, part) in
        [("2-9", 2..10), ("7-", 7..length), ("-5", length - 5..length), ("0-99999", 0..length)]
    {
        let request = get(header::RANGE, &format!("bytes={range}")).header(header::IF_RANGE, tag);
        let reply = guest.send(&request).await.unwrap();
        let said = format!("bytes {}-{}/{length}", part.start, part.end - 1);
        assert_eq!((reply.status, reply.header("content-range")), (206, Some(&*said)));
        assert_eq!(reply.body, whole.body[part]);
    }
    let stale = get(header::RANGE, "bytes=2-9").header(header::IF_RANGE, "\"other\"");
    for ignored in [stale, get(header::RANGE, "bytes=9-2"), get(header::RANGE, "bytes=0-1,4-5")] {
        assert_eq!(guest.send(&ignored).await.unwrap().body, whole.body);
    }
    let beyond = guest.send(&get(header::RANGE, &format!("bytes={length}-"))).await.unwrap();
    problem(&beyond, 416, "photo.range");
    assert_eq!(beyond.header("content-range"), Some(&*format!("bytes */{length}")));
    for other in
        [&url_of(&photo).replace("-40.", "-41."), "/media/drawn1-beach-pool-1-320.jpg", "/media/x"]
    {
        problem(&guest.get(other).await.unwrap(), 404, "photo.not_found");
    }
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_form_adds_a_photo_in_one_step_or_learns_why_not() {
    let app = TestServer::open().await;
    let (partner, state) = (app.partner("chain"), app.server.state());
    let hotel = app.hotel(&partner).await.id;
    let caller = state.accounts.keys().verify(&app.token(Role::Partner, "chain")).unwrap();
    let draft = Draft::check(&Text::default(), None).unwrap();
    let add = async |file: Vec<u8>| {
        let pieces = stream::iter([Ok(Bytes::from(file))]);
        state.photos.add(&caller, hotel.parse().unwrap(), &draft, pieces, |_| Ok(None)).await
    };
    for file in [b"words".to_vec(), vec![0; 64 * 1024 * 1024 + 1]] {
        let refused = holdfast_api_types::problem::Problem::from(add(file).await.unwrap_err());
        assert_eq!(refused.errors[0].pointer, "file");
    }
    let id = add(jpeg(40, 30)).await.unwrap().made;
    let listed = read(&partner, &format!("/v1/hotels/{hotel}/photos")).await;
    let listed =
        listed["items"].as_array().unwrap().iter().map(|it| json!([it["id"], it["status"]]));
    assert_eq!(listed.collect::<Value>(), json!([[id.to_string(), "ready"]]));
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn illustrations_are_drawn_when_asked_for_and_managed_like_photos() {
    let app = TestServer::open().await;
    let (partner, guest) = (app.partner("chain"), app.anyone());
    let hotel = app.hotel(&partner).await.id;
    let illustrate =
        async || app.server.state().photos.illustrate(|_| Some(Setting::Beach)).await.unwrap();
    illustrate().await;
    assert!(!app.dir.path().join("photos").exists(), "nothing is drawn yet");
    let page = read(&partner, &format!("/v1/hotels/{hotel}")).await;
    let photos =
        page["photos"].as_array().unwrap().iter().chain([&page["room_types"][0]["photos"][0]]);
    let mut seen = Vec::new();
    for photo in photos {
        assert!(photo["alt"]["en"].as_str().unwrap().ends_with("by the sea"), "{photo}");
        let picture = pixels(&guest, url_of(photo)).await;
        assert_eq!(
            json!(picture.dimensions()),
            json!([photo["sizes"][0]["width"], photo["sizes"][0]["height"]])
        );
        assert!(!seen.contains(&picture));
        seen.push(picture);
    }
    assert_eq!(seen.len(), 6);
    std::fs::remove_dir_all(app.dir.path().join("photos/drawn")).unwrap();
    assert!(pixels(&guest, url_of(&page["photos"][0])).await == seen[0], "a name is one picture");
    assert_eq!(delete(&partner, &page["photos"][0]).await.status, 204);
    illustrate().await;
    assert_eq!(
        read(&partner, &format!("/v1/hotels/{hotel}")).await["photos"][0],
        page["photos"][1]
    );
    app.server.shutdown().await;
}
