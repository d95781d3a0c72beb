//! The rate limit of batches.

use holdfast_server::client::Request;
use holdfast_server::serve;
use serde_json::{Value, json};

use crate::api::test_server::{Dir, TestServer, config};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_batch_beyond_the_burst_is_decided_as_far_as_the_rate_allows() {
    let dir = Dir::new();
    let mut config = config(&dir);
    config.limits.per_principal = 1;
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
    app.server.shutdown().await;
}
