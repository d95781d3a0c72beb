//! Sends messages to one endpoint, one after the other over one connection.
//!
//! **Invariant:** no attempt begins once this node knows that the webhook was changed or removed.

use holdfast_api_types::webhook::{Url, WebhookId};
use holdfast_engine::registry::Version;

use crate::clock;
use crate::limits::TURN_TIME_MAX;
use crate::outbound::Service;
use crate::registry::Row;
use crate::webhooks::Webhooks;
use crate::webhooks::dial::{Connection, Failure};
use crate::webhooks::endpoint::Endpoint;
use crate::webhooks::limits::DELIVERY_TIMEOUT;
use crate::webhooks::log::Attempt;
use crate::webhooks::message::Message;
use crate::webhooks::seats::Seat;
use crate::webhooks::secret::Secret;

const RECEIVER: Service = Service { name: "webhook", timeout: DELIVERY_TIMEOUT };

pub struct Caller<'a> {
    pub webhooks: &'a Webhooks,
    pub endpoint: &'a Endpoint,
    /// Of the endpoint's record.
    version: Option<Version>,
    url: Url,
    secrets: Vec<Secret>,
}

impl<'a> Caller<'a> {
    pub fn new(
        webhooks: &'a Webhooks,
        endpoint: &'a Endpoint,
        version: Option<Version>,
        url: Url,
    ) -> Self {
        let secrets = endpoint.secrets(webhooks.app.sealer(), webhooks.app.now_ms());
        Self { webhooks, endpoint, version, url, secrets }
    }

    /// Stops at the first failure, and when the turn's time is over. The attempts have no numbers.
    pub async fn send(&self, messages: Vec<&Message>, seat: Seat) -> Vec<Attempt> {
        let app = &self.webhooks.app;
        let end = clock::timer() + TURN_TIME_MAX;
        let mut attempts = Vec::new();
        let mut open = None;
        for message in messages {
            let at_ms = app.now_ms();
            let began = clock::timer();
            let version =
                app.reader().registry().version(Endpoint::key(WebhookId(self.endpoint.id)));
            if began >= end || version != self.version {
                break;
            }
            let result = RECEIVER.call(Box::pin(self.post(message, &mut open, &seat))).await;
            attempts.push(Attempt {
                number: 0,
                delivery: message.id,
                kind: message.kind.to_owned(),
                is_requested: false,
                at_ms,
                duration_ms: (clock::timer() - began).as_millis().try_into().unwrap_or(u32::MAX),
                result,
            });
            if result.is_err() {
                break;
            }
            let lag_ms = app.now_ms().0.saturating_sub(message.at_ms.0);
            metrics::histogram!("holdfast_webhook_lag_seconds").record(lag_ms as f64 / 1e3);
        }
        attempts
    }

    async fn post(
        &self,
        message: &Message,
        open: &mut Option<Connection>,
        seat: &Seat,
    ) -> Result<u16, Failure> {
        let request = || message.request(&self.url, &self.secrets).or(Err(Failure::Protocol));
        if let Some(used) = open.take()
            && let Some(again) = used.again().await
        {
            match open.insert(again).send(request()?).await {
                // A receiver may close a connection that it has answered on.
                Err(Failure::Connection) => *open = None,
                result => return result,
            }
        }
        let connection = self.webhooks.dialer.connect(&self.url, seat.clone()).await?;
        open.insert(connection).send(request()?).await
    }
}
