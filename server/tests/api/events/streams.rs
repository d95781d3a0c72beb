//! What the availability stream says, to whom, and for how long.

use std::io::Write;
use std::net::TcpStream;

use holdfast_server::client::{Limits, Request};
use holdfast_testkit::server::Server;
use http::Method;
use http::header::ACCEPT_ENCODING;
use serde_json::json;

use super::listener::{Listener, request};
use super::{BEYOND_THE_LOG, FIRST, done, gauge, write};
use crate::api::described;
use crate::api::test_server::{Dir, create, key, problem, shown};
use crate::api::watched::{Watched, hold};

#[tokio::test]
async fn a_listener_follows_whatever_takes_or_frees_rooms() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, partner) = (node.hotel(5).await, node.client("partner"));
    let (kind, anyone) =
        (&hotel.room_types[0], described::client(&node.server.url(), Limits::default()));
    let mut page = Listener::open(&anyone, &hotel, "").await;
    let mut narrow =
        Listener::open(&anyone, &hotel, &format!("from={0}&to={0}", hotel.night(4))).await;
    let mut sees = async |changes, rooms: [u64; 6]| {
        page.changes(changes).await;
        assert_eq!(page.shows(&hotel), rooms);
    };
    sees(0, [5, 5, 5, 5, 5, 0]).await;
    let held = done(&partner, hold(&hotel, 3)).await;
    sees(1, [2, 2, 5, 5, 5, 0]).await;
    done(&partner, Request::delete(format!("/v1/holds/{}", held["id"].as_str().unwrap()))).await;
    sees(1, [5, 5, 5, 5, 5, 0]).await;
    let booking = format!("/v1/bookings/{}", hotel.book(&partner, "one", 0).await);
    sees(2, [4, 4, 5, 5, 5, 0]).await;
    let later = json!({"check_in": hotel.night(2), "check_out": hotel.night(4)});
    done(&partner, Request::new(Method::PATCH, &booking).if_match("*").key(key()).json(&later))
        .await;
    sees(1, [5, 5, 4, 4, 5, 0]).await;
    done(&partner, Request::delete(booking)).await;
    sees(1, [5, 5, 5, 5, 5, 0]).await;
    let block = json!({"name": "Wedding", "from": hotel.night(1), "to": hotel.night(3),
        "status": "definite", "lines": [{"room_type_id": kind.id, "rooms": 4}]});
    let block = create(&partner, &format!("/v1/hotels/{}/blocks", hotel.id), &block).await;
    sees(1, [5, 1, 1, 5, 5, 0]).await;
    done(&partner, Request::delete(format!("/v1/blocks/{block}")).if_match("*")).await;
    sees(1, [5, 5, 5, 5, 5, 0]).await;
    // The last night has no price, so guests do not learn of its rooms.
    write(&partner, &hotel, [3, 5], &[json!({"allotment": 9})]).await;
    sees(1, [5, 5, 5, 9, 9, 0]).await;
    let rooms = json!([{"room_type_id": kind.id, "from": hotel.night(4), "available": [9]}]);
    assert_eq!(narrow.expect("change").await, json!({"room_types": rooms, "rates_changed": false}));
    write(&partner, &hotel, [4, 4], &[json!({"rate_plan": kind.rate_plan, "closed": true})]).await;
    sees(1, [5, 5, 5, 9, 0, 0]).await;
    assert_eq!(narrow.expect("change").await["rates_changed"], true);

    let suspend = Request::post(format!("/v1/admin/hotels/{}/suspend", hotel.id));
    done(&node.client("admin"), suspend.key(key()).json(&json!({}))).await;
    page.ends("withdrawn").await;
    problem(&partner.send(&request(&hotel, "")).await.unwrap(), 404, "hotel.not_found");
}

#[tokio::test]
async fn a_stream_is_described_never_compressed_and_checks_its_parameters() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, guest) = (node.hotel(5).await, node.client("guest"));
    let ask = async |query: String| {
        let request = request(&hotel, &format!("duration_s=0&{query}"));
        guest.send(&request.header(ACCEPT_ENCODING, "gzip")).await.unwrap()
    };
    for (after, first) in [(FIRST, "change"), (BEYOND_THE_LOG, "snapshot")] {
        let reply = ask(format!("after={after}")).await;
        let names = ["x-accel-buffering", "cache-control", "content-encoding"];
        assert_eq!(names.map(|name| reply.header(name)), [Some("no"), Some("no-store"), None]);
        let text = shown(&reply);
        assert_eq!(text.lines().find_map(|line| line.strip_prefix("event: ")), Some(first));
        assert!(text.ends_with("\n\nevent: end\ndata: {\"reason\":\"expired\"}\n\n"), "{text}");
    }
    problem(&ask("after=7".into()).await, 422, "field.invalid");
    problem(&ask("from=soon".into()).await, 422, "date.invalid");
    problem(
        &ask(format!("from={}&to={}", hotel.night(1), hotel.night(0))).await,
        422,
        "date.order",
    );
}

#[tokio::test]
async fn a_silent_stream_outlasts_the_timeouts_and_ends_with_its_node() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "[http.timeouts]\nidle_ms = 400\nstall_ms = 400\n");
    let (hotel, guest) = (node.hotel(5).await, node.client("guest"));
    let mut page = Listener::open(&guest, &hotel, "").await;
    // Three times as long as the timeouts.
    for line in [":", ""].repeat(6) {
        assert_eq!(page.lines.next_line().await.unwrap().unwrap(), line);
    }
    done(&guest, hold(&hotel, 1)).await;
    page.changes(1).await;
    assert_eq!(node.server.stop(), Some(0));
    page.ends("unavailable").await;
}

#[tokio::test]
async fn an_address_has_a_share_of_the_streams_and_a_closed_one_frees_its_place() {
    let dir = Dir::new();
    let (config, data) = (dir.path().join("node.toml"), dir.path().join("data"));
    let text = "[http]\ntrusted_proxies = [\"127.0.0.1\"]\n[limits]\nconnections_per_address = 1\n";
    std::fs::write(&config, text).unwrap();
    let server = Server::try_start(&data, &["--config", config.to_str().unwrap()]).unwrap();
    let node = Watched { server, data };
    let (hotel, guest) = (node.hotel(5).await, node.client("guest"));
    for _ in 0..2 {
        let mut page = Listener::open(&guest, &hotel, "").await;
        problem(&guest.send(&request(&hotel, "")).await.unwrap(), 429, "events.too_many");
        done(&guest, hold(&hotel, 1)).await;
        page.changes(1).await;
        drop(page);
        gauge(&node, "listeners", 0).await;
        // Nobody listens to this one, so the node stops following the feed.
        done(&guest, hold(&hotel, 1)).await;
    }
}

#[tokio::test]
async fn a_stream_follows_earlier_replies_of_its_connection_in_its_version_of_http() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let stream = request(&node.hotel(5).await, "duration_s=0");
    for (version, end) in [("1.1", "\"expired\"}\n\n\r\n0\r\n\r\n"), ("1.0", "\"expired\"}\n\n")] {
        let (path, host) = (stream.path(), "\r\nHost: a\r\n\r\n");
        let requests = format!(
            "HEAD {path} HTTP/1.1{host}GET /openapi.json HTTP/1.1{host}GET {path} HTTP/{version}{host}"
        );
        let mut socket = TcpStream::connect(node.server.url().replace("http://", "")).unwrap();
        socket.write_all(requests.as_bytes()).unwrap();
        let replies = std::io::read_to_string(socket).unwrap();
        let bodies = replies.split("HTTP/1.").filter_map(|reply| reply.split_once("\r\n\r\n"));
        let [(_, ""), (_, document), (_, events)] = bodies.collect::<Vec<_>>()[..] else {
            panic!("{replies:.2000}");
        };
        assert!(document.parse::<serde_json::Value>().is_ok());
        assert!(events.contains("event: snapshot") && events.ends_with(end), "{events}");
    }
}
