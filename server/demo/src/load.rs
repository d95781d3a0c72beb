//! Loads the demo through the partner and admin API, over several connections.
//!
//! It owns the order of requests, their idempotency keys, the numbering of lines and the progress
//! display. Hotels are distributed over [`LANES`] lanes. A lane loads its hotels one after the
//! other and is an ARI source of its own; after an interruption, the source's `seq` tells which
//! hotel comes next. **Invariant**: the last line of a lane's n-th hotel has `seq` n ×
//! [`SEQS_PER_HOTEL`], and a hotel's lines are sent only once it is on sale; so a source's last
//! `seq` counts the lane's finished hotels.

mod showcase;

use std::sync::Arc;

use anyhow::{Context, bail, ensure};
use holdfast_api_types::json::push_line;
use holdfast_client::{Client, Reply, Request};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::task::JoinSet;

pub use self::showcase::load_showcase;
use super::progress::Progress;
use super::{Demo, Hotel, RoomIds};

/// Hotels that are loaded concurrently. Part of the numbering: changing it makes existing demos
/// unusable.
pub const LANES: usize = 8;
/// Sequence numbers reserved for one hotel's lines.
pub const SEQS_PER_HOTEL: u64 = 1 << 14;

const TASK_STOPPED: &str = "a loading task stopped unexpectedly";

/// Who sends the requests.
#[derive(Clone, Debug)]
pub struct Clients {
    /// They own the hotels of the lanes in turn.
    pub partners: Vec<Client>,
    pub admin: Client,
    /// Owns the resort of the showcase.
    pub owner: Client,
    /// Owns the hotel that waits for approval.
    pub applicant: Client,
    /// They share the bookings of the showcase.
    pub guests: Vec<Client>,
}

/// The result of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Loaded {
    /// Hotels that already existed.
    pub found: usize,
    /// Hotels added.
    pub added: usize,
    /// ARI lines sent.
    pub lines: u64,
}

/// Loads the missing part of `demo`. `quiet` hides the progress. After an error, another run
/// continues where this one has stopped.
pub async fn load(demo: Arc<Demo>, clients: &Clients, quiet: bool) -> anyhow::Result<Loaded> {
    let lanes = lanes(&demo, clients).await?;
    let found = lanes.iter().map(|lane| lane.done).sum();
    let mut loaded = Loaded { found, ..Loaded::default() };
    let is_shown = !quiet && found < demo.len();
    let progress = is_shown.then(|| Arc::new(Progress::start(demo.len(), found)));
    let mut running = JoinSet::new();
    for (number, lane) in lanes.into_iter().enumerate() {
        running.spawn(lane.run(number, demo.clone(), clients.admin.clone(), progress.clone()));
    }
    while let Some(lane) = running.join_next().await {
        // The first failure drops the set, which stops the other lanes.
        let lane = lane.context(TASK_STOPPED)??;
        loaded.added += lane.added;
        loaded.lines += lane.lines;
    }
    Ok(loaded)
}

/// The lanes, each at the position that its source reports.
async fn lanes(demo: &Demo, clients: &Clients) -> anyhow::Result<Vec<Lane>> {
    ensure!(!clients.partners.is_empty(), "there is no partner to load hotels for");
    let mut lanes = Vec::with_capacity(LANES);
    for (number, partner) in (0..LANES).zip(clients.partners.iter().cycle()) {
        let mut lane = Lane::open(partner, format!("demo-{number}")).await?;
        let hotels = (number..demo.len()).step_by(LANES).len();
        lane.done = usize::try_from(lane.last_seq / SEQS_PER_HOTEL).unwrap_or(hotels).min(hotels);
        lanes.push(lane);
    }
    Ok(lanes)
}

struct Lane {
    partner: Client,
    source: String,
    /// The last line that the server has accepted.
    last_seq: u64,
    /// Hotels of this lane that are complete.
    done: usize,
}

impl Lane {
    async fn open(partner: &Client, source: String) -> anyhow::Result<Self> {
        #[derive(Deserialize)]
        struct Source {
            last_seq: u64,
        }
        let reply = partner.get(format!("/v1/ari/sources/{source}")).await;
        let found = reply.and_then(|reply| match reply.status {
            404 => Ok(Source { last_seq: 0 }),
            _ => reply.ok(),
        });
        let found = found.with_context(|| format!("reading the position of source {source}"))?;
        Ok(Self { partner: partner.clone(), source, last_seq: found.last_seq, done: 0 })
    }

    async fn run(
        mut self,
        number: usize,
        demo: Arc<Demo>,
        admin: Client,
        progress: Option<Arc<Progress>>,
    ) -> anyhow::Result<Loaded> {
        let mut loaded = Loaded::default();
        loop {
            let at = number + self.done * LANES;
            let Some(hotel) = demo.hotel(at) else { return Ok(loaded) };
            let hotel = NewHotel { hotel, seed: demo.settings().seed, at };
            let (id, ids) = hotel.submit(&self.partner).await?;
            hotel.approve(&admin, &id).await?;
            loaded.lines += self.write_nights(&hotel, &ids).await?;
            loaded.added += 1;
            self.done += 1;
            if let Some(progress) = &progress {
                progress.count_hotel();
            }
        }
    }

    /// Sends the lines that the server does not have yet; returns their number.
    async fn write_nights(&mut self, new: &NewHotel<'_>, ids: &[RoomIds]) -> anyhow::Result<u64> {
        let name = &new.hotel.body.name.en;
        let before = self.done as u64 * SEQS_PER_HOTEL;
        let mut lines: Vec<_> = new.hotel.ari(ids, before + 1).collect();
        if let Some(line) = lines.last_mut() {
            line.seq = before + SEQS_PER_HOTEL;
        }
        lines.retain(|line| line.seq > self.last_seq);
        let mut body = Vec::new();
        for line in &lines {
            push_line(&mut body, line);
        }
        let request = Request::post(format!("/v1/ari?source={}", self.source))
            .key(new.key(&format!("nights-{}", self.last_seq)))
            .bytes("application/x-ndjson", body);
        let what = || format!("writing the nights of {name}");
        let settled = self.partner.settle(&request).await.with_context(what)?;
        let answered = count_accepted(&settled.reply, settled.attempts > 1, name)?;
        ensure!(answered >= lines.len(), "some lines of {name} got no answer");
        self.last_seq = before + SEQS_PER_HOTEL;
        Ok(lines.len() as u64)
    }
}

/// A hotel to add. Its idempotency keys are the same in every run of the same demo.
struct NewHotel<'a> {
    hotel: Hotel<'a>,
    seed: u64,
    at: usize,
}

impl NewHotel<'_> {
    /// Creates the hotel with its room types and rate plans, and submits it; returns their ids.
    async fn submit(&self, partner: &Client) -> anyhow::Result<(String, Vec<RoomIds>)> {
        let id = self.create(partner, "/v1/hotels", "hotel", &self.hotel.body).await?;
        let mut ids = Vec::new();
        for (at, room) in self.hotel.rooms.iter().enumerate() {
            let path = format!("/v1/hotels/{id}/room-types");
            let room_type = self.create(partner, &path, &format!("room-{at}"), &room.body).await?;
            let path = format!("/v1/room-types/{room_type}/rate-plans");
            let mut rate_plans = Vec::new();
            for (plan_at, plan) in room.plans.iter().enumerate() {
                let step = format!("room-{at}-plan-{plan_at}");
                rate_plans.push(self.create(partner, &path, &step, &plan.body).await?);
            }
            ids.push(RoomIds { room_type, rate_plans });
        }
        self.post(partner, &format!("/v1/hotels/{id}/submit"), "submit", &json!({})).await?;
        Ok((id, ids))
    }

    async fn approve(&self, admin: &Client, id: &str) -> anyhow::Result<()> {
        let path = format!("/v1/admin/hotels/{id}/approve");
        self.post(admin, &path, "approve", &json!({})).await.map(drop)
    }

    /// Returns the id of what it has created.
    async fn create(
        &self,
        client: &Client,
        path: &str,
        step: &str,
        body: &impl Serialize,
    ) -> anyhow::Result<String> {
        let reply = self.post(client, path, step, body).await?;
        let id = reply["id"].as_str().map(str::to_owned);
        id.with_context(|| format!("adding {}: the reply contains no id", self.hotel.body.name.en))
    }

    async fn post(
        &self,
        client: &Client,
        path: &str,
        step: &str,
        body: &impl Serialize,
    ) -> anyhow::Result<Value> {
        let reply = client.post(path, self.key(step), body).await.and_then(|reply| reply.ok());
        reply.with_context(|| format!("adding {} ({path})", self.hotel.body.name.en))
    }

    fn key(&self, step: &str) -> String {
        format!("demo-{:x}-{}-{step}", self.seed, self.at)
    }
}

/// Counts the answered lines; fails at the first rejected one.
fn count_accepted(reply: &Reply, was_retried: bool, hotel: &str) -> anyhow::Result<usize> {
    #[derive(Deserialize)]
    struct LineResult<'a> {
        seq: Option<u64>,
        status: Option<&'a str>,
        code: Option<String>,
        detail: Option<String>,
    }
    let results = reply.ok_lines::<LineResult<'_>>();
    let results = results.with_context(|| format!("writing the nights of {hotel}"))?;
    let mut accepted = 0;
    for LineResult { seq, status, code, detail } in results {
        match status {
            // The summary at the end.
            None => {}
            Some("applied" | "unchanged" | "superseded") => accepted += 1,
            // After a retry, the server reports lines it already has as stale.
            Some("stale") if was_retried => accepted += 1,
            Some(status) => bail!(
                "line {} of {hotel} was rejected: {} {}",
                seq.unwrap_or_default(),
                code.as_deref().unwrap_or(status),
                detail.unwrap_or_default()
            ),
        }
    }
    Ok(accepted)
}

#[cfg(test)]
mod tests;
