//! After any edits and an erasure, no personal field is left in a reply, a file or a column of the mirror.

use std::future::poll_fn;
use std::path::Path;
use std::task::Poll;

use futures_util::future::join;
use holdfast_api_types::principal::Principal;
use holdfast_marketplace::Error;
use holdfast_marketplace::privacy::Named;
use holdfast_marketplace::registry::Table;
use holdfast_server::client::Request;
use holdfast_testkit::postgres::Postgres;
use http::Method;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};

use super::*;
use crate::guest::money::books::start_mirror;
use crate::guest::visitors::visitor;

/// It is in every personal field, and in this test's addresses.
const MARKER: &str = "zqxmarker";
/// Another guest's address, which a booking gets by mistake.
const NEIGHBOUR: &str = "neighbour@example.com";

fn personal(email: &str) -> Value {
    json!({"guest": {"name": MARKER, "email": email}, "requests": MARKER, "room_guests": [MARKER]})
}

fn assert_no_marker_in(path: &Path) {
    for entry in std::fs::read_dir(path).into_iter().flatten().flatten() {
        assert_no_marker_in(&entry.path());
    }
    let bytes = std::fs::read(path).unwrap_or_default();
    assert!(!regex::bytes::Regex::new(MARKER).unwrap().is_match(&bytes), "{}", path.display());
}

/// An erasure that `is_interrupted` ends after its first entry, as at a kill. Then two operators repeat it at once.
async fn erase(app: &TestNode, email: &str, is_interrupted: bool) {
    let operator = Principal::operator();
    let erase = || Box::pin(app.state.privacy.erase(&operator, Named::Address(email), true));
    if !is_interrupted {
        erase().await.unwrap();
        return;
    }
    let entries = || app.state.reader().registry().count(Table::Erasures as u8);
    let (before, mut first) = (entries(), erase());
    poll_fn(|context| {
        if entries() > before { Poll::Ready(()) } else { first.as_mut().poll(context).map(drop) }
    })
    .await;
    drop(first);
    for repeated in <[_; 2]>::from(join(erase(), erase()).await) {
        assert!(matches!(repeated, Ok(_) | Err(Error::NotFound(_))), "{:?}", repeated.err());
    }
}

/// Edits a new booking, erases its guest, and returns the hotel's requests so that they can be repeated.
async fn edit_and_erase(app: &TestNode, hotel: &Hotel, seed: u64) -> Vec<Request> {
    let mut rng = StdRng::seed_from_u64(seed);
    let address = |name: &str| format!("{MARKER}-{seed}-{name}@example.com");
    let (mut own, desk) = (address("own"), app.partner("chain"));
    let addresses = [own.clone(), address("typo"), NEIGHBOUR.to_owned()];
    let account = proved(app, &own).await;
    let booker = if seed % 4 < 2 { &account } else { &visitor(app).await };
    let path = booker
        .books_with(&night(hotel, 1), &personal(&addresses[rng.random_range(0..3)]))
        .await
        .expect(201)
        .location();
    let patch =
        |path: &str, body: Value| Request::new(Method::PATCH, path).if_match("*").json(&body);
    let receipt = Request::post(format!("{path}/receipts"))
        .json(&json!({"buyer": {"name": MARKER, "address": MARKER}}));
    let mut requests = Vec::new();
    for step in 0..6 {
        let request = match rng.random_range(0..4) {
            _ if step == 5 => patch(&path, personal(&own)),
            0 => receipt.clone(),
            1 => {
                patch(&format!("{path}/rooms/1"), json!({"guest_name": format!("{MARKER} {step}")}))
            }
            _ => patch(&path, personal(&addresses[rng.random_range(0..3)])),
        }
        .key(format!("{seed}-{step}"));
        let answer = desk.send(request.clone()).await;
        assert!(answer.has(MARKER) || answer.has("receipt.nothing_new"), "{}", answer.body);
        requests.push(request);
    }
    booker.delete(&format!("{path}?reason={MARKER}")).await.expect(200);
    if seed % 2 == 1 {
        own = address("later");
        account
            .post_once("/v1/me/email", &json!({"email": own, "password": PASSWORD}))
            .await
            .expect(202);
        prove(app, &account, &own).await;
    }
    is_told(app, &addresses[0], "cancelled").await;
    until("all is mailed", async || app.state.reader().registry().count(Table::Letters as u8) == 0)
        .await;
    erase(app, &own, seed >= 4).await;
    requests.extend(
        ["", "/rooms", "/receipts", "/history"].map(|part| Request::get(format!("{path}{part}"))),
    );
    requests
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_any_edits_an_erasure_leaves_no_marker_and_spares_other_guests() {
    let app = TestNode::open_with_mail_files().await;
    Box::pin(erase_many(&app)).await;
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs PostgreSQL"]
async fn after_any_edits_an_erasure_leaves_no_marker_in_the_mirror() {
    let (app, postgres) = (TestNode::open_with_mail_files().await, Postgres::start());
    let mut mirror = start_mirror(&app, &postgres, "erased");
    Box::pin(erase_many(&app)).await;
    let stay = night(&app.hotel("Hill", (1, 9), |_| {}).await, 1);
    let last = app.guest("bob").books("last", &stay).await.id();
    let dump = || postgres.run("pg_dump", &["holdfast"]).unwrap();
    until("the mirror has caught up", async || dump().contains(&last)).await;
    let as_bytea = MARKER.bytes().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().concat();
    assert!(!dump().contains(MARKER) && !dump().contains(&as_bytea));
    mirror.shutdown().await;
    app.close().await;
}

async fn erase_many(app: &TestNode) {
    let (desk, hotel) = (app.partner("chain"), app.hotel("Sea", (1, 9), |_| {}).await);
    app.colleague(&desk, "owner@example.com", "owner").await;
    let spared = app.guest("bob").books_with(&night(&hotel, 1), &guest(NEIGHBOUR)).await.location();
    for seed in 0..12 {
        for request in Box::pin(edit_and_erase(app, &hotel, seed)).await {
            let answer = desk.send(request).await;
            assert!(!answer.has(MARKER), "seed {seed}: {}", answer.body);
        }
    }
    for path in [
        format!("hotels/{}/bookings?format=csv", hotel.id),
        format!("hotels/{}/receipts", hotel.id),
        "events?limit=200".to_owned(),
    ] {
        assert!(!desk.get(&format!("/v1/{path}")).await.expect(200).has(MARKER), "{path}");
    }
    app.state.mailer.erase_files().unwrap();
    assert_no_marker_in(&app.state.settings.data_dir);
    // The mirror and the backups have only what these keys encrypt.
    let mut keys = Vec::new();
    app.state.reader().for_each_guest_key(|guest, _| keys.push(guest));
    assert_eq!(keys, [app.state.sealer().guest_digest(NEIGHBOUR)]);
    assert!(desk.get(&spared).await.has("A Guest") && !app.mails(NEIGHBOUR).is_empty());
}
