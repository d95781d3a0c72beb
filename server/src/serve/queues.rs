//! Starts the work with queues and the event bus at AWS, as far as the configuration names them.

use anyhow::Context;
use holdfast_http::state::AppState;
use holdfast_imports::Inbox;
use holdfast_objects::Store;
use holdfast_objects::aws::{Client, EVENTBRIDGE, SES};
use holdfast_outbox::mail::settings::Settings;
use holdfast_outbox::publish::{self, Publisher, Target};
use tokio::sync::watch;
use tokio::task::JoinHandle;

use crate::config::Config;

pub struct Queues {
    targets: Vec<Target>,
    inbox: Option<Inbox>,
}

impl Queues {
    /// Makes no call, so a node starts while the services are down.
    pub fn open(config: &Config, media: Option<&Store>) -> anyhow::Result<Self> {
        if config.mail.as_ref().is_some_and(Settings::uses_ses) {
            // The mailer makes its own, but would report a missing region only at its first mail.
            Client::from_env(SES, None).context("mail.ses")?;
        }
        let mut targets = Vec::new();
        if let Some(url) = config.events.sqs.clone() {
            let client = Client::of_queue(&url).context("events.sqs")?;
            targets.push(Target::Queue { client, url });
        }
        if let Some(name) = config.events.eventbridge.clone() {
            let client = Client::from_env(EVENTBRIDGE, config.events.bus_region());
            targets.push(Target::Bus { client: client.context("events.eventbridge")?, name });
        }
        let mut inbox = None;
        if let (Some(url), Some(store), Some(place)) =
            (&config.imports_queue, &config.media_store, media)
        {
            let client = Client::of_queue(url).context("imports.queue")?;
            inbox = Some(Inbox::new(client, url.clone(), store, place));
        }
        Ok(Self { targets, inbox })
    }

    pub fn spawn(self, state: &AppState, stopping: &watch::Receiver<bool>) -> Vec<JoinHandle<()>> {
        publish::describe_lag();
        let bulk = state.lanes().bulk().handle();
        let mut tasks = Vec::new();
        for target in self.targets {
            let publisher = Publisher::new(state.app().clone(), target);
            tasks.push(bulk.spawn(publisher.run(stopping.clone())));
        }
        if let Some(inbox) = self.inbox {
            tasks.push(bulk.spawn(inbox.run(state.imports().clone(), stopping.clone())));
        }
        tasks
    }
}
