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

use bytes::{BufMut, Bytes, BytesMut};
use holdfast_client::client::{self, Client, Request};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::task::JoinSet;

pub use self::showcase::{Cast, load_showcase};
use super::body::AriLine;
use super::progress::Progress;
use super::{Demo, Hotel, RoomIds};

/// Hotels that are loaded concurrently. Part of the numbering: changing it makes existing demos
/// unusable.
pub const LANES: usize = 8;
/// Sequence numbers reserved for one hotel's lines.
pub const SEQS_PER_HOTEL: u64 = 1 << 14;

/// The clients that load: partners own the hotels of the lanes in turn, and the admin approves
/// them.
#[derive(Clone, Debug)]
pub struct Doors {
    pub partners: Vec<Client>,
    pub admin: Client,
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

/// Why loading stopped. A restart continues where it stopped.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{what}: {source}")]
    Door { what: String, source: client::Error },
    #[error("{what}: the reply contains no id")]
    NoId { what: String },
    #[error("line {seq} of {hotel} was rejected: {code} {detail}")]
    Line { hotel: String, seq: u64, code: String, detail: String },
    #[error("some lines of {hotel} got no answer")]
    Unanswered { hotel: String },
    #[error("there is no partner to load hotels for")]
    NoPartner,
    #[error("a loading task stopped unexpectedly: {0}")]
    Task(#[from] tokio::task::JoinError),
}

/// Loads the missing part of `demo`. `quiet` hides the progress.
pub async fn load(demo: Arc<Demo>, doors: &Doors, quiet: bool) -> Result<Loaded, Error> {
    let lanes = lanes(&demo, doors).await?;
    let found = lanes.iter().map(|lane| lane.done).sum();
    if found == demo.len() {
        return Ok(Loaded { found, ..Loaded::default() });
    }
    let progress = Progress::start(demo.len(), found, quiet);
    let mut running = JoinSet::new();
    for lane in lanes {
        running.spawn(lane.run(Arc::clone(&demo), progress.clone()));
    }
    let mut loaded = Loaded { found, ..Loaded::default() };
    while let Some(lane) = running.join_next().await {
        // The first failure drops the set, which stops the other lanes; a later run continues.
        let lane = lane??;
        loaded.added += lane.added;
        loaded.lines += lane.lines;
    }
    progress.finish();
    Ok(loaded)
}

/// Whether all hotels of `demo` are loaded.
pub async fn is_complete(demo: &Demo, doors: &Doors) -> Result<bool, Error> {
    let done: usize = lanes(demo, doors).await?.iter().map(|lane| lane.done).sum();
    Ok(done == demo.len())
}

/// The lanes, each at the position that its source reports.
async fn lanes(demo: &Demo, doors: &Doors) -> Result<Vec<Lane>, Error> {
    let mut lanes = Vec::with_capacity(LANES);
    for (number, partner) in (0..LANES).zip(doors.partners.iter().cycle()) {
        let source = format!("demo-{number}");
        let last_seq = position(partner, &source).await?;
        let hotels = (number..demo.len()).step_by(LANES).len();
        let done = usize::try_from(last_seq / SEQS_PER_HOTEL).unwrap_or(hotels).min(hotels);
        let (partner, admin) = (partner.clone(), doors.admin.clone());
        lanes.push(Lane { number, partner, admin, source, last_seq, done });
    }
    if lanes.is_empty() { Err(Error::NoPartner) } else { Ok(lanes) }
}

/// The last line that the server has accepted from a source.
async fn position(partner: &Client, source: &str) -> Result<u64, Error> {
    #[derive(Deserialize)]
    struct Source {
        last_seq: u64,
    }
    let what = || format!("reading the position of source {source}");
    match partner.get(format!("/v1/ari/sources/{source}")).await.map_err(door(what))? {
        reply if reply.status == 404 => Ok(0),
        reply => Ok(reply.ok::<Source>().map_err(door(what))?.last_seq),
    }
}

#[derive(Debug)]
struct Lane {
    number: usize,
    partner: Client,
    admin: Client,
    source: String,
    /// The last line that the server has accepted.
    last_seq: u64,
    /// Hotels of this lane that are complete.
    done: usize,
}

impl Lane {
    async fn run(mut self, demo: Arc<Demo>, progress: Progress) -> Result<Loaded, Error> {
        let mut loaded = Loaded::default();
        loop {
            let at = self.number + self.done * LANES;
            let Some(hotel) = demo.hotel(at) else { return Ok(loaded) };
            let keys = Keys { seed: demo.settings().seed, at };
            let (id, ids) = self.submit(&hotel, &keys).await?;
            self.approve(&hotel, &id, &keys).await?;
            loaded.lines += self.write_nights(&hotel, &ids, &keys).await?;
            loaded.added += 1;
            self.done += 1;
            progress.one_more();
        }
    }

    /// Creates the hotel with its room types and rate plans, and submits it; returns their ids.
    async fn submit(
        &self,
        hotel: &Hotel<'_>,
        keys: &Keys,
    ) -> Result<(String, Vec<RoomIds>), Error> {
        let name = &hotel.body.name.en;
        let adding = |path: String, key: &str| Adding { hotel: name, path, key: keys.of(key) };
        let id = self.create(adding("/v1/hotels".to_owned(), "hotel"), &hotel.body).await?;
        let mut ids = Vec::with_capacity(hotel.rooms.len());
        for (at, room) in hotel.rooms.iter().enumerate() {
            let path = format!("/v1/hotels/{id}/room-types");
            let step = adding(path, &format!("room-{at}"));
            let room_type = self.create(step, &room.body).await?;
            let mut rate_plans = Vec::with_capacity(room.plans.len());
            for (plan_at, plan) in room.plans.iter().enumerate() {
                let path = format!("/v1/room-types/{room_type}/rate-plans");
                let step = adding(path, &format!("room-{at}-plan-{plan_at}"));
                rate_plans.push(self.create(step, &plan.body).await?);
            }
            ids.push(RoomIds { room_type, rate_plans });
        }
        let submit = adding(format!("/v1/hotels/{id}/submit"), "submit");
        submit.call(&self.partner, &Empty {}).await?;
        Ok((id, ids))
    }

    async fn approve(&self, hotel: &Hotel<'_>, id: &str, keys: &Keys) -> Result<(), Error> {
        let (path, key) = (format!("/v1/admin/hotels/{id}/approve"), keys.of("approve"));
        let approve = Adding { hotel: &hotel.body.name.en, path, key };
        approve.call(&self.admin, &Empty {}).await.map(drop)
    }

    async fn create<T: Serialize>(&self, adding: Adding<'_>, body: &T) -> Result<String, Error> {
        let hotel = adding.hotel;
        let reply = adding.call(&self.partner, body).await?;
        let id = reply.get("id").and_then(Value::as_str).map(str::to_owned);
        id.ok_or_else(|| Error::NoId { what: format!("adding {hotel}") })
    }

    /// Sends the lines that the server does not have yet; returns their number.
    async fn write_nights(
        &mut self,
        hotel: &Hotel<'_>,
        ids: &[RoomIds],
        keys: &Keys,
    ) -> Result<u64, Error> {
        let name = &hotel.body.name.en;
        let (body, sent, last) = self.lines(hotel, ids);
        let request = Request::post(format!("/v1/ari?source={}", self.source))
            .key(keys.of(&format!("nights-{}", self.last_seq)))
            .bytes("application/x-ndjson", body);
        let what = || format!("writing the nights of {name}");
        let settled = self.partner.settle(&request).await.map_err(door(what))?;
        if !settled.reply.is_success() {
            return Err(door(what)(settled.reply.refusal()));
        }
        // After a retry, the server reports lines it already has as stale.
        let stale_is_well = settled.attempts > 1;
        let answered = check_lines(&settled.reply.body, stale_is_well, name)?;
        if answered < sent {
            return Err(Error::Unanswered { hotel: name.clone() });
        }
        self.last_seq = last;
        Ok(sent)
    }

    /// A body with all lines above `last_seq`, their number, and the last line's `seq`.
    fn lines(&self, hotel: &Hotel<'_>, ids: &[RoomIds]) -> (Bytes, u64, u64) {
        let before = self.done as u64 * SEQS_PER_HOTEL;
        let last = before + SEQS_PER_HOTEL;
        let mut body = BytesMut::new();
        let mut sent = 0;
        let mut push = |line: &AriLine<'_>| {
            if line.seq <= self.last_seq {
                return;
            }
            sent += 1;
            // Cannot fail: the lines are plain structs, and the target is memory.
            let _ = serde_json::to_writer((&mut body).writer(), line);
            body.put_u8(b'\n');
        };
        let mut lines = hotel.ari(ids, before + 1).peekable();
        while let Some(line) = lines.next() {
            match lines.peek() {
                Some(_) => push(&line),
                None => push(&AriLine { seq: last, ..line }),
            }
        }
        drop(lines);
        (body.freeze(), sent, last)
    }
}

/// Idempotency keys: the same for the same hotel of the same demo in every run.
struct Keys {
    seed: u64,
    at: usize,
}

impl Keys {
    fn of(&self, what: &str) -> String {
        format!("demo-{:x}-{}-{what}", self.seed, self.at)
    }
}

#[derive(Serialize)]
struct Empty {}

/// One request of those that add a hotel.
struct Adding<'a> {
    /// Its name, for errors.
    hotel: &'a str,
    path: String,
    key: String,
}

impl Adding<'_> {
    async fn call<T: Serialize>(self, client: &Client, body: &T) -> Result<Value, Error> {
        let Self { hotel, path, key } = self;
        let what = || format!("adding {hotel} ({path})");
        let bytes = serde_json::to_vec(body)
            .map_err(|error| door(what)(client::Error::Json(error.to_string())))?;
        let request = Request::post(path.as_str()).key(key).bytes("application/json", bytes);
        let settled = client.settle(&request).await.map_err(door(what))?;
        settled.reply.ok().map_err(door(what))
    }
}

fn door(what: impl Fn() -> String) -> impl Fn(client::Error) -> Error {
    move |source| Error::Door { what: what(), source }
}

/// Counts the answered lines; fails at the first rejected one.
fn check_lines(answer: &Bytes, stale_is_well: bool, hotel: &str) -> Result<u64, Error> {
    #[derive(Deserialize)]
    struct Answer<'a> {
        seq: Option<u64>,
        status: Option<&'a str>,
        code: Option<String>,
        detail: Option<String>,
    }
    let mut taken = 0;
    for line in answer.split(|byte| *byte == b'\n').filter(|line| !line.is_empty()) {
        let answer: Answer<'_> = serde_json::from_slice(line).map_err(|error| {
            door(|| format!("the nights of {hotel}"))(client::Error::Json(error.to_string()))
        })?;
        match answer.status {
            // The summary at the end.
            None => {}
            Some("applied" | "unchanged" | "superseded") => taken += 1,
            Some("stale") if stale_is_well => taken += 1,
            Some(status) => {
                return Err(Error::Line {
                    hotel: hotel.to_owned(),
                    seq: answer.seq.unwrap_or_default(),
                    code: answer.code.unwrap_or_else(|| status.to_owned()),
                    detail: answer.detail.unwrap_or_default(),
                });
            }
        }
    }
    Ok(taken)
}

#[cfg(test)]
mod tests;
