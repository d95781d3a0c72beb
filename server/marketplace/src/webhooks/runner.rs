//! The leader's work: follow the feed, give turns to the webhooks that have something to send, and
//! store their progress.
//!
//! **Invariant:** a webhook has one turn at a time. After any error, only what is stored is trusted.

mod slots;
mod store;

use std::sync::Arc;

use holdfast_api_types::webhook::WebhookId;
use holdfast_engine::ids::PartnerId;
use holdfast_replication::feed::record::Noted;
use holdfast_replication::feed::{FeedBatch, FeedError, Kind, Position, What};
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep};

use self::slots::Slots;
use self::store::Store;
use super::Webhooks;
use super::endpoint::{ACTION, Endpoint};
use super::progress::Floor;
use super::seats::Seats;
use super::turn::GIVEN_UP;
use crate::interrupted::Error;
use crate::jobs::feed::{FeedFollower, FeedReader};
use crate::jobs::{Job, OnLoss};
use crate::limits::PROGRESS_CONFIRM_EVERY;
use crate::registry::Table;
use crate::webhooks::limits::{PROGRESS_STORE_EVERY, WEBHOOKS_LOOK_EVERY, WEBHOOKS_READ_PAUSE};
use crate::{clock, random};

const READER: FeedReader = FeedReader {
    name: "webhooks",
    pause: WEBHOOKS_READ_PAUSE,
    confirm_every: PROGRESS_CONFIRM_EVERY,
};

/// One term of this node as the sender. Dropping it ends all its attempts.
struct Runner {
    webhooks: Arc<Webhooks>,
    slots: Slots,
    follower: FeedFollower,
    /// As far as the feed has been followed.
    floor: Floor,
    /// One at most.
    storing: JoinSet<Result<(), Error>>,
    stored_at: Instant,
    confirmed_at: Instant,
    /// The floor and the confirmation that were last stored together.
    confirmed: Option<(Position, Position)>,
}

impl Webhooks {
    /// Sends while this node leads, over at most so many connections.
    pub fn job(self: Arc<Self>, connections: usize) -> Job {
        let seats = Seats::new(connections);
        let term = move || self.clone().lead(seats.clone());
        Job::on_leader("webhooks", WEBHOOKS_LOOK_EVERY, OnLoss::FinishStep, term)
    }

    async fn lead(self: Arc<Self>, seats: Seats) {
        if !self.any() && !self.app.has_row::<Floor>(()) {
            return;
        }
        let term = async { Runner::take_over(&self, seats).await?.run().await };
        let ended = Box::pin(term).await;
        metrics::gauge!("holdfast_webhooks_failing").set(0.0);
        if let Err(error) = ended
            && self.app.node().leads()
        {
            tracing::warn!(
                %error,
                "the sending of webhooks starts again: partners get events late, and some \
                 twice. Guests are not affected. Check the disk and the cluster if this goes on"
            );
            sleep(PROGRESS_CONFIRM_EVERY).await;
        }
    }

    fn any(&self) -> bool {
        self.app.reader().registry().count(Table::Webhooks as u8) > 0
    }
}

impl Runner {
    /// Once the claim is applied, this node has all that its predecessor has stored.
    async fn take_over(webhooks: &Arc<Webhooks>, seats: Seats) -> Result<Self, Error> {
        let app = &webhooks.app;
        let claimed = app.transact(|transaction| {
            let applied = Position::after_entry(app.reader().applied_index());
            let position = transaction.get::<Floor>(())?.map_or(applied, |it| it.position);
            let floor = Floor { runner: random::bits(), position };
            transaction.put((), &floor);
            Ok::<_, Error>(floor)
        });
        let mut floor = claimed.await?.made;
        // The feed may lag behind the state. A turn would take its end for the last event, and
        // those from there to the floor would never be announced.
        app.node().change_feed().flushed().await?;
        let mut follower = READER.follow(app.node(), floor.position);
        let gap = follower.skip_gap();
        let mut slots = Slots::new(webhooks.clone(), seats);
        for (id, endpoint) in app.rows::<Endpoint>(None) {
            // If changes after the floor are gone, any webhook may have lost some.
            if slots.load(&endpoint)? || gap.is_some() {
                slots.wake(id.0, floor.position);
            }
        }
        floor.position = follower.position();
        let now = clock::timer();
        Ok(Self {
            webhooks: webhooks.clone(),
            slots,
            follower,
            floor,
            storing: JoinSet::new(),
            stored_at: now,
            confirmed_at: now,
            confirmed: None,
        })
    }

    /// Returns when this node no longer leads, or no webhook is left.
    async fn run(mut self) -> Result<(), Error> {
        let app = self.webhooks.app.clone();
        let mut looks = interval(WEBHOOKS_LOOK_EVERY);
        looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        while app.node().leads() {
            tokio::select! {
                batch = self.follower.wait_for_changes() => {
                    let batch = batch?;
                    self.dispatch(&batch).await?;
                    self.follower.advance(&batch);
                }
                Some(ended) = self.slots.turns.join_next() => {
                    let (turn, next) = ended?;
                    self.slots.ended(turn, next);
                }
                Some(stored) = self.storing.join_next() => stored??,
                _ = looks.tick() => {
                    self.slots.start_due(app.now_ms());
                    if self.storing.is_empty() && !self.webhooks.any() {
                        return store::retire(&app, self.floor).await;
                    }
                    self.store_if_due();
                }
            }
        }
        Ok(())
    }

    async fn dispatch(&mut self, batch: &FeedBatch) -> Result<(), Error> {
        // The records that a note is about must be there.
        let freshness = self.webhooks.app.node().freshness();
        if !freshness.wait_applied(batch.next_after.index, PROGRESS_CONFIRM_EVERY).await {
            return Err(Error::Behind);
        }
        for raw in batch.iter() {
            let raw = raw.map_err(FeedError::from)?;
            if let Some((partner, kind)) = raw.partner.zip(raw.kind()) {
                self.slots.announce(partner, kind, self.floor.position, raw.position);
                if kind == Kind::PartnerChanged
                    && let What::PartnerChanged(noted) = raw.change().map_err(FeedError::from)?.what
                {
                    self.noted(partner, &noted).await?;
                }
            }
            self.floor.position = raw.position;
        }
        Ok(())
    }

    async fn noted(&mut self, partner: PartnerId, noted: &Noted) -> Result<(), Error> {
        let id = noted.after.as_deref().and_then(|id| id.parse::<WebhookId>().ok());
        let Some((id, action)) = id.zip(noted.action.strip_prefix(ACTION)) else { return Ok(()) };
        let Some(endpoint) = self.webhooks.app.row::<Endpoint>(id)? else {
            self.slots.forget(partner, id.0);
            return Ok(());
        };
        if action == GIVEN_UP {
            metrics::counter!("holdfast_webhooks_disabled_total").increment(1);
            tracing::info!(webhook = %id, %partner, "a webhook was disabled because it failed");
            // Before the floor passes the note, so that a crash cannot lose the mail.
            self.webhooks.identity.tell_webhook_disabled(partner, &id.to_string()).await;
        }
        self.slots.load(&endpoint)?;
        self.slots.wake(id.0, self.floor.position);
        Ok(())
    }

    fn store_if_due(&mut self) {
        let now = clock::timer();
        if !self.storing.is_empty() || now < self.stored_at + PROGRESS_STORE_EVERY {
            return;
        }
        let app = self.webhooks.app.clone();
        let mut confirm = None;
        if self.confirmed.is_none() || now >= self.confirmed_at + READER.confirm_every {
            let needed = store::needed_after(&app, self.floor, self.slots.survey());
            let both = Some((self.floor.position, needed));
            confirm = (self.confirmed != both).then_some(needed);
            (self.confirmed, self.confirmed_at) = (both, now);
        }
        let changed = self.slots.take_changed();
        if !changed.is_empty() || confirm.is_some() {
            self.stored_at = now;
            self.storing.spawn(Store { app, floor: self.floor, changed, confirm }.run());
        }
    }
}
