//! Tests of the loader against a small server that remembers requests and can be told to fail.

use std::collections::HashMap;
use std::sync::Mutex;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::SeqCst;

use axum::Router;
use axum::body::Bytes as Body;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use holdfast_client::Limits;
use jiff::civil::date;
use serde_json::json;

use super::*;
use crate::Settings;

#[derive(Default)]
struct Market {
    /// Idempotency key → id given.
    ids: Mutex<HashMap<String, String>>,
    live: AtomicUsize,
    last_seqs: Mutex<HashMap<String, u64>>,
    lines: AtomicUsize,
    /// Streams that still succeed; later ones fail half-way.
    streams_left: AtomicUsize,
}

type Shared = State<Arc<Market>>;

async fn create(State(market): Shared, headers: HeaderMap) -> (StatusCode, axum::Json<Value>) {
    let key = headers["idempotency-key"].to_str().unwrap().to_owned();
    let mut ids = market.ids.lock().unwrap();
    let next = ids.len();
    let id = ids.entry(key).or_insert_with(|| format!("id_{next}"));
    (StatusCode::CREATED, axum::Json(json!({"id": id})))
}

async fn approve(State(market): Shared) -> axum::Json<Value> {
    market.live.fetch_add(1, SeqCst);
    axum::Json(json!({"id": "htl", "status": "live"}))
}

async fn source(State(market): Shared, Path(source): Path<String>) -> axum::Json<Value> {
    let last_seq = market.last_seqs.lock().unwrap().get(&source).copied().unwrap_or(0);
    axum::Json(json!({"source": source, "last_seq": last_seq}))
}

async fn ari(
    State(market): Shared,
    Query(query): Query<HashMap<String, String>>,
    body: Body,
) -> Response {
    let left = market.streams_left.load(SeqCst);
    let lines: Vec<Value> = body
        .split(|byte| *byte == b'\n')
        .filter(|line| !line.is_empty())
        .map(|line| serde_json::from_slice(line).unwrap())
        .collect();
    let taken = if left == 0 { lines.len() / 2 } else { lines.len() };
    market.streams_left.store(left.saturating_sub(1), SeqCst);
    let mut answer = String::new();
    let mut last_seqs = market.last_seqs.lock().unwrap();
    for line in &lines[..taken] {
        let seq = line["seq"].as_u64().unwrap();
        let last = last_seqs.entry(query["source"].clone()).or_default();
        assert!(seq > *last, "{seq} after {last}");
        *last = seq;
        market.lines.fetch_add(1, SeqCst);
        answer += &json!({"seq": seq, "status": "applied", "index": "1"}).to_string();
        answer += "\n";
    }
    if taken < lines.len() {
        let refused = json!({"seq": 0, "status": "rejected", "code": "night.past", "detail": "?"});
        answer += &refused.to_string();
    } else {
        answer += &json!({"summary": {"lines": taken}}).to_string();
    }
    answer.into_response()
}

async fn open(market: &Arc<Market>) -> Clients {
    let router = Router::new()
        .route("/v1/hotels", post(create))
        .route("/v1/hotels/{id}/room-types", post(create))
        .route("/v1/room-types/{id}/rate-plans", post(create))
        .route("/v1/hotels/{id}/submit", post(create))
        .route("/v1/admin/hotels/{id}/approve", post(approve))
        .route("/v1/ari/sources/{source}", get(source))
        .route("/v1/ari", post(ari))
        .with_state(Arc::clone(market));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(async move { axum::serve(listener, router).await });
    let client = Client::new(&url, Limits::default()).unwrap();
    Clients {
        partners: vec![client.clone(), client.clone()],
        owner: client.clone(),
        applicant: client.clone(),
        guests: Vec::new(),
        admin: client,
    }
}

async fn is_complete(demo: &Demo, clients: &Clients) -> anyhow::Result<bool> {
    let done: usize = lanes(demo, clients).await?.iter().map(|lane| lane.done).sum();
    Ok(done == demo.len())
}

fn demo() -> Arc<Demo> {
    let today = date(2026, 11, 22);
    Arc::new(Demo::new(Settings { seed: 1, hotels: 20, today, nights: 365 }))
}

#[tokio::test]
async fn everything_is_loaded_once_and_a_second_run_loads_nothing() {
    let market = Arc::new(Market { streams_left: 1_000.into(), ..Market::default() });
    let clients = open(&market).await;
    let demo = demo();
    assert!(!is_complete(&demo, &clients).await.unwrap());
    let loaded = load(Arc::clone(&demo), &clients, true).await.unwrap();
    assert_eq!((loaded.found, loaded.added), (0, 20));
    assert_eq!(loaded.lines, market.lines.load(SeqCst) as u64);
    assert_eq!(market.live.load(SeqCst), 20);
    assert!(is_complete(&demo, &clients).await.unwrap());
    let again = load(Arc::clone(&demo), &clients, true).await.unwrap();
    assert_eq!(again, Loaded { found: 20, added: 0, lines: 0 });
    assert_eq!(market.live.load(SeqCst), 20);
}

#[tokio::test]
async fn an_interrupted_run_continues_where_it_stopped() {
    let market = Arc::new(Market { streams_left: 7.into(), ..Market::default() });
    let clients = open(&market).await;
    let demo = demo();
    let error = load(Arc::clone(&demo), &clients, true).await.unwrap_err();
    assert!(error.to_string().contains("night.past"), "{error}");
    market.streams_left.store(1_000, SeqCst);
    let rest = load(Arc::clone(&demo), &clients, true).await.unwrap();
    assert_eq!(rest.found + rest.added, 20);
    assert!(rest.found > 0 && rest.added > 0, "{rest:?}");

    let whole = Arc::new(Market { streams_left: 1_000.into(), ..Market::default() });
    load(demo, &open(&whole).await, true).await.unwrap();
    assert_eq!(market.lines.load(SeqCst), whole.lines.load(SeqCst), "every line once");
    let made = |market: &Market| market.ids.lock().unwrap().len();
    assert_eq!(made(&market), made(&whole), "nothing made twice");
}

#[test]
#[ignore = "ci: takes long"]
fn one_hotels_lines_fit_its_reserved_sequence_numbers() {
    let demo =
        Demo::new(Settings { seed: 3, hotels: 2_000, today: date(2026, 11, 22), nights: 1_100 });
    for at in 0..demo.len() {
        let hotel = demo.hotel(at).unwrap();
        let ids: Vec<RoomIds> = hotel
            .rooms
            .iter()
            .map(|room| RoomIds {
                room_type: String::new(),
                rate_plans: vec![String::new(); room.plans.len()],
            })
            .collect();
        assert!((hotel.ari(&ids, 1).count() as u64) < SEQS_PER_HOTEL);
    }
}
