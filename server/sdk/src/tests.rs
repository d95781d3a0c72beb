//! The client against a server on a loopback port, whose every reply the test writes.

use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Response as Reply};
use serde_json::{Value, json};
use tokio::io::AsyncReadExt;
use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;

use crate::retry::Failure;
use crate::{
    BookingRequest, Client, Error, ErrorKind, Guest, Hold, HoldRequest, Line, Payment, Request,
};

/// A request that waits for its reply.
struct Exchange {
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
    reply: oneshot::Sender<Reply>,
}

impl Exchange {
    /// One text field of each item.
    fn column(&self, name: &str) -> Vec<String> {
        let body: Value = serde_json::from_slice(&self.body).unwrap();
        let items = body["items"].as_array().unwrap();
        items.iter().map(|item| item[name].as_str().unwrap().to_owned()).collect()
    }

    fn answer(self, status: u16, index: &str, body: &str) {
        let status = StatusCode::from_u16(status).unwrap();
        let reply = (status, [("engine-index", index.to_owned())], body.to_owned());
        assert!(self.reply.send(reply.into_response()).is_ok());
    }

    fn answer_items(self, items: &[String]) {
        self.answer(200, "0.1", &format!(r#"{{"items":[{}]}}"#, items.join(",")));
    }

    /// Gives each item a hold that is named after its hotel.
    fn grant(self) {
        let items: Vec<String> = self.column("hotel_id").iter().map(|id| granted(id)).collect();
        self.answer_items(&items);
    }
}

fn granted(id: &str) -> String {
    let body = json!({
        "id": id, "status": "active", "expires_at": "2027-04-01T00:00:00Z",
        "quote": {"total": {"amount": 100, "currency": "THB"}},
    });
    format!(r#"{{"status":201,"body":{body},"later":[1]}}"#)
}

fn problem(status: u16, code: &str) -> Value {
    json!({"status": status, "code": code})
}

/// Here the body comes before the status.
fn refused(status: u16, code: &str) -> String {
    format!(r#"{{"body":{},"status":{status}}}"#, problem(status, code))
}

async fn listen() -> (String, TcpListener) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    (format!("http://{}", listener.local_addr().unwrap()), listener)
}

async fn serve() -> (String, mpsc::UnboundedReceiver<Exchange>) {
    let (url, listener) = listen().await;
    let (sender, exchanges) = mpsc::unbounded_channel();
    let router: Router =
        Router::new().fallback(move |uri: Uri, headers: HeaderMap, body: Bytes| {
            let (reply, replied) = oneshot::channel::<Reply>();
            assert!(sender.send(Exchange { uri, headers, body, reply }).is_ok());
            async move { replied.await.unwrap_or_else(|_| StatusCode::GONE.into_response()) }
        });
    tokio::spawn(async move { axum::serve(listener, router).await });
    (url, exchanges)
}

fn stay(hotel: &str) -> HoldRequest {
    HoldRequest::new(hotel, "2027-04-13", "2027-04-15", vec![Line::new("rt", "rp", 2)])
}

fn hold(client: &Client, hotel: &str) -> JoinHandle<Result<Hold, Error>> {
    let client = client.clone();
    let request = stay(hotel);
    tokio::spawn(async move { client.hold(&request).await })
}

/// Starts a hold, and returns when it is in the queue.
async fn queued(client: &Client, hotel: &str) -> JoinHandle<Result<Hold, Error>> {
    let client = client.clone();
    let request = stay(hotel);
    let (started, has_started) = oneshot::channel();
    let call = tokio::spawn(async move {
        started.send(()).unwrap();
        client.hold(&request).await
    });
    has_started.await.unwrap();
    call
}

#[tokio::test]
async fn calls_during_a_batch_form_the_next_ones_within_the_bounds() {
    let (url, mut server) = serve().await;
    let client = Client::builder([url]).batches_in_flight(1).minimal_replies(true).build().unwrap();
    let gone_in_flight = hold(&client, "first");
    let first = server.recv().await.unwrap();
    assert_eq!(first.uri.path(), "/v1/holds/batch");
    assert_eq!(first.headers["prefer"], "return=minimal");
    assert_eq!(first.column("hotel_id"), ["first"]);

    let gone_in_queue = queued(&client, "never sent").await;
    let mut hotels: Vec<String> = (0..300).map(|number| format!("h{number}")).collect();
    hotels.extend(["a", "b"].map(|letter| letter.repeat(150_000)));
    let mut calls = Vec::new();
    for hotel in &hotels {
        calls.push(queued(&client, hotel).await);
    }
    for call in [gone_in_flight, gone_in_queue] {
        call.abort();
        assert!(call.await.unwrap_err().is_cancelled());
    }
    first.grant();
    for size in [256, 45, 1] {
        let batch = server.recv().await.unwrap();
        assert_eq!(batch.column("hotel_id").len(), size);
        batch.grant();
    }
    for (call, hotel) in calls.into_iter().zip(hotels) {
        assert_eq!(call.await.unwrap().unwrap().id, hotel);
    }

    let later = hold(&client, "later");
    server.recv().await.unwrap().grant();
    assert_eq!(later.await.unwrap().unwrap().id, "later");
}

#[tokio::test]
async fn only_items_that_failed_for_now_are_sent_again_with_the_same_key() {
    let (url, mut server) = serve().await;
    let client = Client::builder([url]).batches_in_flight(1).build().unwrap();
    let first = hold(&client, "first");
    let blocker = server.recv().await.unwrap();
    let busy = queued(&client, "busy").await;
    let sold_out = queued(&client, "sold out").await;
    blocker.grant();
    first.await.unwrap().unwrap();

    let batch = server.recv().await.unwrap();
    let keys = batch.column("idempotency_key");
    assert_ne!(keys[0], keys[1]);
    batch.answer_items(&[refused(503, "engine.busy"), refused(409, "inventory.insufficient")]);
    let error = sold_out.await.unwrap().unwrap_err();
    assert_eq!((error.kind(), error.code()), (ErrorKind::Refused, Some("inventory.insufficient")));
    for item in [refused(409, "idempotency.in_progress"), granted("busy")] {
        let again = server.recv().await.unwrap();
        assert_eq!(again.column("idempotency_key"), [keys[0].as_str()]);
        again.answer_items(&[item]);
    }
    assert_eq!(busy.await.unwrap().unwrap().id, "busy");
}

#[tokio::test]
async fn a_lost_reply_is_retried_on_the_next_node_and_a_401_then_decides_nothing() {
    let (broken_url, broken) = listen().await;
    let (url, mut server) = serve().await;
    let client = Client::builder([broken_url, url]).token("old").build().unwrap();
    let call = hold(&client, "h");
    let (mut connection, _) = broken.accept().await.unwrap();
    connection.read_u8().await.unwrap();
    client.set_token("new").unwrap();
    drop(connection);

    let again = server.recv().await.unwrap();
    assert_eq!(again.headers["authorization"], "Bearer new");
    let keys = again.column("idempotency_key");
    again.answer(401, "0.1", &problem(401, "auth.invalid").to_string());
    let error = call.await.unwrap().unwrap_err();
    assert_eq!((error.kind(), error.key()), (ErrorKind::OutcomeUnknown, Some(keys[0].as_str())));
}

#[tokio::test]
async fn a_call_that_cannot_finish_says_whether_it_may_have_taken_effect() {
    let (url, mut server) = serve().await;
    let client = Client::builder([url]).build().unwrap();
    for (status, code, kind) in [
        (429, "rate.exceeded", ErrorKind::Refused),
        (503, "engine.busy", ErrorKind::Unavailable),
        (504, "request.timeout", ErrorKind::OutcomeUnknown),
    ] {
        let call = hold(&client, "h");
        let beyond_the_deadline = json!({"status": status, "code": code, "retry_after_s": 61});
        let item = json!({"status": status, "body": beyond_the_deadline}).to_string();
        server.recv().await.unwrap().answer_items(&[item]);
        let error = call.await.unwrap().unwrap_err();
        assert_eq!((error.kind(), error.code()), (kind, Some(code)));
    }

    let call = hold(&client, "h");
    server.recv().await.unwrap().answer_items(&[]);
    assert_eq!(call.await.unwrap().unwrap_err().kind(), ErrorKind::OutcomeUnknown);

    // Without a key, a second attempt could take effect twice.
    let (sent, ()) = tokio::join!(client.send(Request::post("/v1/auth/refresh")), async {
        server.recv().await.unwrap().answer(502, "0.1", "Bad Gateway");
    });
    let error = sent.unwrap_err();
    assert_eq!((error.kind(), error.key()), (ErrorKind::OutcomeUnknown, None));

    let (silent_url, _silent) = listen().await;
    let client = Client::builder([silent_url]).deadline(Duration::from_millis(1)).build().unwrap();
    let error = client.hold_with_key("mine", &stay("h")).await.unwrap_err();
    assert_eq!((error.kind(), error.key()), (ErrorKind::OutcomeUnknown, Some("mine")));
}

#[test]
fn quotas_and_internal_errors_are_not_retried() {
    for (status, code, is_retried) in [
        (429, "rate.exceeded", true),
        (429, "idempotency.in_flight", true),
        (503, "engine.outcome_unknown", true),
        (504, "payment.unknown", true),
        (429, "hold.quota_exceeded", false),
        (409, "hold.confirming", false),
        (402, "payment.declined", false),
        (500, "internal.invariant", false),
    ] {
        let failure = Failure::from_problem(serde_json::from_value(problem(status, code)).unwrap());
        assert_eq!(failure.retry_after.is_some(), is_retried, "{code}");
    }
}

#[tokio::test]
async fn a_booking_that_waits_for_a_transfer_has_its_code() {
    let (url, mut server) = serve().await;
    let client = Client::builder([url]).build().unwrap();
    let guest = Guest::new("Ann", "ann@example.com");
    let request = BookingRequest::for_hold("hold", guest, Payment::new("promptpay"));
    let body = json!({
        "id": "b", "status": "awaiting_payment", "reference": "R", "version": 0,
        "total": {"amount": 100, "currency": "THB"},
        "payment": {"status": "awaiting_payment", "qr_payload": "000201"},
    });
    let (booking, ()) = tokio::join!(client.book(&request), async {
        let item = json!({"status": 202, "body": body}).to_string();
        server.recv().await.unwrap().answer_items(&[item]);
    });
    assert_eq!(booking.unwrap().payment.unwrap().qr_payload.as_deref(), Some("000201"));
}

#[tokio::test]
async fn reads_ask_for_the_highest_index_seen() {
    let (url, mut server) = serve().await;
    let client = Client::builder([url]).build().unwrap();
    let call = hold(&client, "h");
    server.recv().await.unwrap().grant();
    call.await.unwrap().unwrap();
    for (asked, answered) in [("0.1", "0.9"), ("0.9", "0.10"), ("0.10", "0.8"), ("0.10", "0.10")] {
        let (read, ()) = tokio::join!(client.send(Request::get("/v1/holds/h")), async {
            let read = server.recv().await.unwrap();
            assert_eq!(read.headers["min-engine-index"], asked);
            read.answer(200, answered, "{}");
        });
        assert_eq!(read.unwrap().header("engine-index"), Some(answered));
    }
}

#[tokio::test]
async fn unusable_arguments_are_refused_before_anything_is_sent() {
    let (url, mut server) = serve().await;
    let client = Client::builder([url.as_str()]).build().unwrap();
    let errors = [
        Client::builder(Vec::<String>::new()).build().unwrap_err(),
        Client::builder([url.replace("http", "ftp")]).build().unwrap_err(),
        Client::builder([format!("{url}/?a=b")]).build().unwrap_err(),
        Client::builder([url.as_str()]).batches_in_flight(0).build().unwrap_err(),
        client.set_token("a\nb").unwrap_err(),
        client.hold_with_key("", &stay("h")).await.unwrap_err(),
        client.hold(&stay(&"h".repeat(300_000))).await.unwrap_err(),
        client.release("h/payment").await.unwrap_err(),
        client.send(Request::get("v1/holds")).await.unwrap_err(),
    ];
    for error in errors {
        assert_eq!(error.kind(), ErrorKind::Invalid, "{error}");
    }
    assert!(server.try_recv().is_err());
}
