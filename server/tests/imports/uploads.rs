//! Presigned uploads, to a node and to moto's S3.

use std::process::Command;

use holdfast_server::client::{Client, Limits, Reply, Request};
use holdfast_testkit::described;
use holdfast_testkit::nodes::until;
use holdfast_testkit::outside::Running;
use holdfast_testkit::server::{Server, binary};
use serde_json::{Value, json};

use crate::imports::partner::{CSV, Partner, ROOMS, alone, chunks, key, refused};

async fn presign(client: &Client, file: &str) -> Value {
    let body = json!({"content_type": CSV, "bytes": file.len()});
    let request = Request::post("/v1/imports/uploads").key(key()).json(&body);
    client.send(&request).await.unwrap().json().unwrap()
}

/// Sends a file as the upload says, without a token.
async fn put(opened: &Value, file: &str) -> Reply {
    let text = |pointer| opened["upload"].pointer(pointer).unwrap().as_str().unwrap();
    let url: http::Uri = text("/url").parse().unwrap();
    let host = format!("{}://{}", url.scheme().unwrap(), url.authority().unwrap());
    let target = url.path_and_query().unwrap().as_str();
    let request = Request::new(text("/method").parse().unwrap(), target);
    let request = request.bytes(text("/headers/Content-Type"), file.to_owned());
    described::client(&host, Limits::default()).send(&request).await.unwrap()
}

fn naming(partner: &Partner, query: &str, opened: &Value) -> Request {
    partner.endpoint(query).key(key()).json(&json!({"object": opened["object"]}))
}

/// What holds wherever uploads are kept. Leaves a report and a rival's upload there.
async fn upload_try_and_import(server: &Server, partner: &Partner) {
    let [draft, file] = ["1", "2"].map(|rooms| partner.deltas([(0, rooms)]));
    let rivals = presign(&server.client("partner", "rival", Limits::default()), &file).await;
    assert!(put(&rivals, &file).await.is_success());
    refused(&partner.send(&naming(partner, "", &rivals)).await, 404, "upload.not_found");

    let opened = presign(&partner.client, &file).await;
    let import = naming(partner, "", &opened);
    refused(&partner.send(&import).await, 409, "upload.missing");
    for wrong in [&file[1..], &file.repeat(2)] {
        let sent = put(&opened, wrong).await;
        let reply = if sent.is_success() { partner.send(&import).await } else { sent };
        refused(&reply, 422, "upload.size");
    }
    for file in [&draft, &file] {
        assert!(put(&opened, file).await.is_success());
    }
    let dry = partner.import(&naming(partner, "?dry_run=true", &opened)).await;
    assert!(partner.report(&dry).await[0].ends_with("allotment,5,7"));
    assert_eq!(partner.import(&import).await, partner.import(&import).await);
    refused(&partner.send(&naming(partner, "", &opened)).await, 404, "upload.not_found");
    assert_eq!(partner.allotments().await[0], ROOMS + 2);
}

#[tokio::test]
async fn without_a_store_a_node_takes_uploads_within_the_quotas() {
    let (dir, server, partner) = alone().await;
    upload_try_and_import(&server, &partner).await;
    until("the files are deleted", async || chunks(dir.path()) == 2).await;

    let (file, mut open) = (partner.deltas([(0, "1")]), Vec::new());
    let earlier = partner.file("", CSV, file.clone());
    partner.import(&earlier).await;
    for _ in 0..32 {
        open.push(presign(&partner.client, &file).await);
    }
    assert_eq!(presign(&partner.client, &file).await["code"], "import.too_many");
    for opened in &open[..4] {
        assert_eq!(put(opened, &file).await.status, 204);
    }
    refused(&put(&open[31], &file).await, 429, "import.too_many");
    refused(&partner.send(&partner.file("", CSV, file.clone())).await, 429, "import.too_many");
    assert_eq!(partner.send(&earlier).await.status, 202, "a repetition needs no room");
    partner.import(&naming(&partner, "", &open[0])).await;
    refused(&put(&open[0], &file).await, 404, "upload.not_found");
    assert_eq!(put(&open[31], &file).await.status, 204);
}

#[tokio::test]
#[ignore = "ci: needs Python and Node.js"]
async fn with_a_store_files_lie_there_alone_until_they_are_not_needed() {
    let (s3, dir) = (Running::start("s3"), tempfile::tempdir().unwrap());
    let (config, data) = (dir.path().join("node.toml"), dir.path().join("data"));
    std::fs::write(&config, "[media]\nstore = 's3://media/test'\n").unwrap();
    let start = || {
        let mut command = Command::new(binary());
        command.args(["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0", "--config"]);
        command.arg(&config).env_clear().envs(&s3.said);
        Server::run(command, &data).unwrap()
    };
    let store = described::client(&s3.said["AWS_ENDPOINT"], Limits::default());
    let objects = async || {
        let listed = store.get("/media?list-type=2").await.unwrap();
        String::from_utf8_lossy(&listed.body).matches("<Key>test/imports/").count()
    };
    let server = start();
    let mut partner = Partner::open(&server).await;
    upload_try_and_import(&server, &partner).await;
    until("the files are deleted", async || objects().await == 2).await;

    let file = partner.deltas([(1, "1")]);
    let opened = presign(&partner.client, &file).await;
    let url = opened["upload"]["url"].as_str().unwrap();
    assert!(url.contains("X-Amz-Signature="), "{url}");
    put(&opened, &file).await;
    assert!(put(&presign(&partner.client, "small").await, &file).await.is_success());
    let job = partner.begin(&naming(&partner, "", &opened)).await;
    server.kill();
    // The URL is still valid, but what it takes now belongs to nothing.
    assert!(put(&opened, &partner.deltas([(1, "9")])).await.is_success());
    let server = start();
    partner.turn_to(&server);
    partner.ended(&job).await;
    assert_eq!(partner.allotments().await[1], ROOMS + 1);
    until("the orphan and the oversized upload are deleted", async || objects().await == 2).await;
    assert_eq!(chunks(&data), 0);
}
