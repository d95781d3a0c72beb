//! Clients that write without a pause, and the longest time between two acknowledged writes.
//!
//! One task per client. A write without an answer is sent again with the same key.

use std::sync::Arc;
use std::time::Duration;

use holdfast_server::client::{Client, Request};
use serde_json::json;
use tokio::task::JoinSet;

use crate::cluster::beat::Beat;

/// How long a client without an answer waits before it retries.
const AGAIN_AFTER: Duration = Duration::from_millis(10);

pub struct Writes {
    tasks: JoinSet<()>,
    beat: Arc<Beat>,
}

impl Writes {
    /// Starts one writer per client; `run` makes their keys unique.
    pub fn start(clients: Vec<Client>, run: usize) -> Self {
        let beat = Arc::new(Beat::new());
        let mut tasks = JoinSet::new();
        for (writer, client) in clients.into_iter().enumerate() {
            let beat = beat.clone();
            tasks.spawn(async move {
                for number in 0.. {
                    write(&client, &format!("w-{run}-{writer}-{number}")).await;
                    beat.acknowledged();
                }
            });
        }
        Self { tasks, beat }
    }

    /// Waits for `count` more writes.
    pub async fn some(&self, count: usize) {
        self.beat.some(count).await;
    }

    /// The longest time without an acknowledged write.
    pub async fn stop(mut self) -> Duration {
        let longest = self.beat.longest();
        self.tasks.shutdown().await;
        longest
    }
}

async fn write(client: &Client, key: &str) {
    let name = json!({"th": "โรงแรม", "en": "Hotel"});
    let request = Request::post("/v1/hotels").key(key).json(&json!({
        "name": name, "province": "TH-83", "lat": 7.88, "lon": 98.39, "stars": 3,
        "property_type": "hotel", "zone": "Asia/Bangkok", "currency": "THB",
    }));
    loop {
        match client.send(&request).await {
            Ok(reply) if reply.is_success() => return,
            Ok(reply) => assert!(reply.status >= 500 || reply.status == 409, "{reply:?}"),
            Err(_) => {}
        }
        tokio::time::sleep(AGAIN_AFTER).await;
    }
}
