//! The double of Stripe in `tests/receivers/stripe_double.py`, as a process. That file says how it
//! behaves.

use holdfast_client::{Client, Limits, Request};
use serde_json::{Value, json};

use crate::described;
use crate::nodes::until;
use crate::outside::Running;

pub struct Stripe {
    url: String,
    client: Client,
    _process: Running,
}

impl Stripe {
    pub fn start() -> Self {
        let process = Running::start_in("receivers", "stripe");
        let url = format!("http://127.0.0.1:{}", process.said["port"]);
        Self { client: described::client(&url, Limits::default()), url, _process: process }
    }

    /// The section `[payments.stripe]` for it, with a pace that slows no test.
    pub fn section(&self) -> Value {
        json!({
            "secret_key": "sk_test_double", "webhook_secret": "whsec_double", "api_base": self.url,
            "requests_per_second": 10_000,
        })
    }

    /// Calls a method of its `Control`.
    pub async fn control(&self, name: &str, arguments: Value) -> Value {
        let request = Request::post(format!("/_/{name}")).json(&arguments);
        self.client.send(&request).await.unwrap().ok().unwrap()
    }

    /// The next operation `on` fails in this way, `before` or `after` its effect.
    pub async fn fault(&self, on: &str, when: &str, how: impl Into<Value>) {
        self.control("fault", json!({"on": on, "when": when, "do": how.into()})).await;
    }

    pub async fn until_one_hangs(&self) {
        until("a request hangs", async || self.control("books", json!({})).await["hanging"] == 1)
            .await;
    }

    /// What is reserved, captured and refunded for the `intent` of a payment; for `null`, in all.
    pub async fn books(&self, intent: &Value) -> [i64; 3] {
        let books = self.control("books", json!({"intent": intent})).await;
        ["reserved", "captured", "refunded"].map(|name| books[name].as_i64().unwrap())
    }
}
