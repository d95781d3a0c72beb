//! The queues and the event bus at AWS, as far as the configuration names them.

use anyhow::Context;
use holdfast_blobs::Store;
use holdfast_blobs::aws::{Client, EVENTBRIDGE, SES};
use holdfast_marketplace::imports::Inbox;
use holdfast_marketplace::mail::settings::Settings;
use holdfast_marketplace::publishing::Target;

use crate::config::Config;

pub struct Queues {
    pub targets: Vec<Target>,
    pub inbox: Option<Inbox>,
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
}
