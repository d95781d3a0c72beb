//! Events to SQS and EventBridge, and imports from a queue. The tests answer in place of AWS.

use std::fs;

use holdfast_api_types::page::Paging;
use holdfast_blobs::Store;
use holdfast_blobs::aws::{self, Api, EVENTBRIDGE, SQS};
use holdfast_marketplace::imports::Inbox;
use holdfast_marketplace::imports::limits::{FILES_PER_PARTNER_MAX, INBOX_DELAYS_MAX};
use holdfast_marketplace::jobs::Runner;
use holdfast_marketplace::publishing::{Publisher, Target};
use holdfast_server::client::{Client, Request};
use holdfast_testkit::nodes::until;
use holdfast_testkit::receiver::{Call, Receiver};
use serde_json::{Value, json};

use crate::api::test_server::{Dir, Hotel, TestServer, key};

/// Stands in for a service.
struct Service(Receiver);

impl Service {
    async fn start(api: Api) -> (Self, aws::Client) {
        let receiver = Receiver::start().await;
        let client = aws::Client::stand_in(api, &receiver.url).unwrap();
        (Self(receiver), client)
    }

    async fn next(&mut self, action: &str) -> Call {
        let call = self.0.next().await;
        let called = call.message.headers["x-amz-target"].rsplit('.').next();
        assert_eq!(called, Some(action), "{}", call.message.body);
        call
    }

    /// Answers the next call, and returns its input.
    async fn answer(&mut self, action: &str, status: u16, output: Value) -> Value {
        self.next(action).await.reply(status, output.to_string()).json()
    }

    /// Gives the inbox a message.
    async fn deliver(&mut self, body: &Value) {
        let message = json!({"MessageId": "m", "ReceiptHandle": "r", "Body": body.to_string()});
        self.answer("ReceiveMessage", 200, json!({"Messages": [message]})).await;
    }

    async fn expect_deletion(&mut self) {
        assert_eq!(self.answer("DeleteMessage", 200, json!({})).await["ReceiptHandle"], "r");
    }
}

fn publish(app: &TestServer, target: Target) -> Runner {
    let core = &app.server.state().app;
    let mut runner = Runner::new(core.node().clone());
    runner.spawn(Publisher::new(core.clone(), target).job());
    runner
}

/// The position that a target has confirmed.
fn confirmed(app: &TestServer) -> Option<String> {
    let readers = app.server.state().node().change_feed().status().readers;
    readers
        .iter()
        .find(|it| ["sqs", "eventbridge"].contains(&it.name.as_str()))
        .map(|reader| reader.confirmed.to_string())
}

/// Lets a publisher register, stops it, and makes three events. Returns them as the API has them.
async fn backlog(app: &TestServer, target: Target) -> Vec<Value> {
    let partner = app.partner("chain");
    app.hotel(&partner).await;
    let mut runner = publish(app, target);
    until("the target is a reader", async || confirmed(app).is_some()).await;
    assert!(runner.stop().await);
    app.hotel(&partner).await;
    let path = format!("/v1/events?after={}", confirmed(app).unwrap());
    let page: Value = partner.get(path).await.unwrap().json().unwrap();
    let events = page["items"].as_array().unwrap().clone();
    assert_eq!(events.len(), 3);
    events
}

fn parsed(text: &Value) -> Value {
    text.as_str().unwrap().parse().unwrap()
}

#[tokio::test]
async fn a_queue_gets_each_event_in_order_until_it_has_accepted_it() {
    let app = TestServer::open().await;
    let (mut sqs, client) = Service::start(SQS).await;
    let target = || Target::Queue { client: client.clone(), url: "http://q/1/a.fifo".to_owned() };
    let events = backlog(&app, target()).await;
    let _runner = publish(&app, target());

    let first = sqs.answer("SendMessageBatch", 503, json!({})).await;
    let entries = first["Entries"].as_array().unwrap();
    assert_eq!(entries.len(), events.len());
    for (entry, event) in entries.iter().zip(&events) {
        let body = parsed(&entry["MessageBody"]);
        assert!(body["specversion"] == "1.0" && body["partnerid"].is_string(), "{body}");
        let ours = ["type", "sequence", "time", "hotelid", "data"].map(|name| &body[name]);
        assert_eq!(ours, ["type", "position", "at", "hotel_id", "data"].map(|name| &event[name]));
        assert_eq!(entry["MessageGroupId"], event["hotel_id"]);
        assert_eq!(entry["MessageDeduplicationId"], body["id"]);
    }
    let mixed = json!({
        "Successful": [{"Id": "2"}],
        "Failed": [
            {"Id": "1", "SenderFault": false, "Code": "InternalError"},
            {"Id": "0", "SenderFault": true, "Code": "InvalidMessageContents"},
        ],
    });
    assert_eq!(sqs.answer("SendMessageBatch", 200, mixed).await, first);

    let last = sqs.next("SendMessageBatch").await;
    assert!(confirmed(&app).as_deref() < events[0]["position"].as_str());
    let last = last.reply(200, json!({"Successful": [{"Id": "0"}]}).to_string()).json();
    assert_eq!(last["Entries"].as_array().unwrap().len(), 1);
    assert_eq!(last["Entries"][0]["MessageBody"], entries[1]["MessageBody"]);
    let end = events[2]["position"].as_str();
    until("all are confirmed", async || confirmed(&app).as_deref() >= end).await;
    app.server.shutdown().await;
}

#[tokio::test]
async fn events_wait_for_a_bus_that_is_missing_or_refuses_them() {
    let app = TestServer::open().await;
    let (mut bus, client) = Service::start(EVENTBRIDGE).await;
    let target = || Target::Bus { client: client.clone(), name: "bus".to_owned() };
    let events = backlog(&app, target()).await;
    let _runner = publish(&app, target());

    bus.answer("DescribeEventBus", 400, json!({"__type": "ResourceNotFoundException"})).await;
    assert_eq!(bus.answer("DescribeEventBus", 200, json!({})).await["Name"], "bus");
    let results =
        json!([{"EventId": "a"}, {"EventId": "b"}, {"ErrorCode": "AccessDeniedException"}]);
    let first = bus.answer("PutEvents", 200, json!({"Entries": results})).await;
    let entry = &first["Entries"][2];
    assert!(entry["Source"] == "holdfast" && entry["EventBusName"] == "bus", "{entry}");
    assert_eq!(entry["DetailType"], events[2]["type"]);
    assert_eq!(parsed(&entry["Detail"])["data"], events[2]["data"]);
    bus.answer("DescribeEventBus", 200, json!({})).await;
    let second = bus.answer("PutEvents", 200, json!({"Entries": [{"EventId": "c"}]})).await;
    assert_eq!(second["Entries"], json!([entry]));
    app.server.shutdown().await;
}

/// A node with an inbox, whose bucket is a directory.
struct Bucket {
    app: TestServer,
    dir: Dir,
    sqs: Service,
    partner: Client,
    partner_id: String,
    hotel: Hotel,
    _runner: Runner,
}

impl Bucket {
    async fn open() -> Self {
        let app = TestServer::open().await;
        let partner = app.partner("chain");
        let hotel = app.hotel(&partner).await;
        let shown = partner.get(format!("/v1/hotels/{}", hotel.id)).await.unwrap();
        let partner_id = shown.field("partner_id").unwrap();
        let dir = Dir::new();
        let place = Store::open(dir.path().to_str().unwrap(), false).unwrap();
        let (sqs, client) = Service::start(SQS).await;
        let inbox = Inbox::new(client, "http://q/1/a".to_owned(), "s3://media/test/", &place);
        let mut runner = Runner::new(app.server.state().node().clone());
        runner.spawn(inbox.job(app.server.state().imports.clone()));
        Self { app, dir, sqs, partner, partner_id, hotel, _runner: runner }
    }

    /// Writes a file below the partner's folder, and returns the record that S3 would send.
    fn put(&self, name: &str, sequencer: &str) -> Value {
        let name = format!("inbox/{}/{name}", self.partner_id);
        let path = self.dir.path().join(&name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, "room_type,from,to,allotment\nnone,2030-01-01,2030-01-01,1\n").unwrap();
        let key = format!("test/{}", name.replace(' ', "+"));
        json!({
            "eventName": "ObjectCreated:Put",
            "s3": {"bucket": {"name": "media"}, "object": {"key": key, "sequencer": sequencer}},
        })
    }

    /// The paths of the hotel's jobs.
    fn jobs(&self) -> Vec<String> {
        let state = self.app.server.state();
        let hotel = state.app.reader().hotel_by_id(self.hotel.id.parse().unwrap()).unwrap();
        let jobs = state.imports.of_hotel(&hotel, &Paging::default()).unwrap().items;
        jobs.iter().map(|(id, _)| format!("/v1/imports/{id}")).collect()
    }
}

#[tokio::test]
async fn each_version_of_a_file_in_the_inbox_is_imported_once() {
    let mut bucket = Bucket::open().await;
    bucket.sqs.answer("ReceiveMessage", 500, json!({})).await;
    bucket.sqs.deliver(&json!({"Service": "Amazon S3", "Event": "s3:TestEvent"})).await;
    bucket.sqs.expect_deletion().await;
    let first = bucket.put("new prices.csv", "01");
    let second = bucket.put("new prices.csv", "02");
    let third = bucket.put(&format!("{}/a.csv", bucket.hotel.id), "01");
    for (records, jobs) in [(json!([first]), 1), (json!([first, second, third, second]), 3)] {
        bucket.sqs.deliver(&json!({"Records": records})).await;
        let deletion = bucket.sqs.next("DeleteMessage").await;
        assert_eq!(bucket.jobs().len(), jobs);
        deletion.answer(200);
    }
    let path = bucket.jobs().remove(0);
    until("the job has read its file", async || {
        let job: Value = bucket.partner.get(path.clone()).await.unwrap().json().unwrap();
        job["status"] == "done" && job["counts"]["lines"] == 1
    })
    .await;
    bucket.app.server.shutdown().await;
}

#[tokio::test]
async fn a_message_that_cannot_work_starts_nothing_and_stays_in_the_queue() {
    let mut bucket = Bucket::open().await;
    let foreign = bucket.app.hotel(&bucket.app.partner("other")).await;
    let good = bucket.put("a.csv", "01");
    let mut elsewhere = good.clone();
    elsewhere["s3"]["bucket"]["name"] = json!("other");
    let mut overwritten = good.clone();
    overwritten["s3"]["object"]["eTag"] = json!("earlier");
    let of_another = bucket.put(&format!("{}/a.csv", foreign.id), "01");
    // Each delivery also shows that no other call has followed the previous one.
    bucket.sqs.deliver(&json!("text")).await;
    for record in [elsewhere, overwritten, of_another] {
        bucket.sqs.deliver(&json!({"Records": [record]})).await;
    }
    let poll = bucket.sqs.next("ReceiveMessage").await;
    let suspend = format!("/v1/admin/partners/{}/suspend", bucket.partner_id);
    assert_eq!(bucket.app.admin().post(suspend, key(), &json!({})).await.unwrap().status, 200);
    poll.answer(200);
    bucket.sqs.deliver(&json!({"Records": [good]})).await;
    bucket.sqs.next("ReceiveMessage").await;
    assert!(bucket.jobs().is_empty());
    bucket.app.server.shutdown().await;
}

#[tokio::test]
async fn a_file_without_room_waits_in_a_new_message_for_a_bounded_time() {
    let mut bucket = Bucket::open().await;
    // Uploads that were sent count among a partner's files.
    for _ in 0..FILES_PER_PARTNER_MAX {
        let body = json!({"content_type": "text/csv", "bytes": 1});
        let opened = bucket.partner.post("/v1/imports/uploads", key(), &body).await.unwrap();
        let opened: Value = opened.json().unwrap();
        let url = opened["upload"]["url"].as_str().unwrap();
        let path = url[url.find("/v1/").unwrap()..].to_owned();
        let put = Request::new(http::Method::PUT, path).bytes("text/csv", "x");
        assert!(bucket.app.anyone().send(&put).await.unwrap().status < 300);
    }
    let record = bucket.put("a.csv", "01");
    let body = json!({"Records": [record], "holdfastDelays": INBOX_DELAYS_MAX - 1});
    bucket.sqs.deliver(&body).await;
    let again = bucket.sqs.answer("SendMessage", 200, json!({})).await;
    bucket.sqs.expect_deletion().await;
    assert!(again["DelaySeconds"].as_u64() > Some(0));
    let again = parsed(&again["MessageBody"]);
    assert_eq!(again["Records"], body["Records"]);
    bucket.sqs.deliver(&again).await;
    bucket.sqs.next("ReceiveMessage").await;
    assert!(bucket.jobs().is_empty());
    bucket.app.server.shutdown().await;
}
