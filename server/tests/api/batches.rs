//! The configured limits that batches meet.

use holdfast_server::client::Request;
use holdfast_server::serve;
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::api::test_server::{Dir, TestServer, config};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_batch_is_decided_as_far_as_the_rate_allows_and_the_agents_quota_reaches_the_log() {
    let dir = Dir::new();
    let mut config = config(&dir);
    config.limits.per_principal = 1;
    config.limits.agent_room_nights = 7;
    let app = TestServer { server: serve::start(config, None).await.unwrap(), dir };
    let batch = Request::post("/v1/holds/batch").json(&json!({"items": vec![json!({}); 256]}));
    let reply = app.guest("ann").send(&batch).await.unwrap();
    let body: Value = reply.ok().unwrap();
    let items = body["items"].as_array().unwrap();
    // The burst is five, and one more comes each second.
    let decided = items.iter().take_while(|item| item["status"] == 422).count();
    assert!((5..100).contains(&decided), "{decided}");
    for item in &items[decided..] {
        assert_eq!(item["body"]["code"], "rate.exceeded");
        assert_eq!(item["body"]["retry_after_s"], 1);
    }
    assert!(reply.header("ratelimit").unwrap().contains(";r=0;"));
    until("the quota", async || app.server.state().reader().agent_quota() == 7).await;
    app.server.shutdown().await;
}
