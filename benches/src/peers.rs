//! Other databases doing the same work, each with a private instance.

pub mod etcd;
pub mod postgres;
pub mod redis;
pub mod shop;

use std::path::{Path, PathBuf};
use std::time::Duration;

use self::redis::Redis;
use crate::dice::{Dice, IS_TRAINING};
use crate::http_load::{Pace, runtime};
use crate::report::{per_s, row};
use crate::rounds::{Sample, until_machine_has_settled};

/// Every database has this many room types, each with [`ROOMS`] on every night of a year.
pub const ROOM_TYPES: u32 = 2_500;
pub const ROOMS: u32 = 400;
/// The lifetime of a hold that is not booked, in seconds. So nearly all holds of a round also expire in it.
pub const EXPIRY_S: u32 = 1;

pub const REDIS_AND_VALKEY: [&str; 2] = ["Redis", "Valkey"];
pub const POSTGRES: &str = "PostgreSQL";

/// One room for one to four nights.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Stay {
    pub room_type: u32,
    pub from: u32,
    pub nights: u32,
}

impl Stay {
    pub fn draw(dice: &mut Dice) -> Self {
        let nights = 1 + dice.below(4);
        Self { room_type: dice.below(ROOM_TYPES), from: dice.below(Year::NIGHTS - nights), nights }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Work {
    Hold,
    /// Hold and confirm.
    Book,
}

/// Each connection sends `depth` stays, and then waits for all their answers.
#[derive(Debug, Clone, Copy)]
pub struct Shape {
    pub connections: usize,
    pub depth: usize,
    pub pace: Pace,
}

/// Redis or Valkey. It starts afresh for every load.
pub struct Peer {
    pub name: &'static str,
    program: PathBuf,
    scratch: PathBuf,
}

impl Peer {
    /// Those that this machine has. Prints a row for each.
    pub fn installed(scratch: &Path) -> anyhow::Result<Vec<Self>> {
        let mut peers = Vec::new();
        if *IS_TRAINING {
            return Ok(peers);
        }
        for name in REDIS_AND_VALKEY {
            if let Some(program) = redis::installed(name) {
                row(&format!("{name} {}", redis::version(&program)?), "", redis::SETTINGS);
                peers.push(Self { name, program, scratch: scratch.to_owned() });
            } else {
                row(name, "SKIPPED", "it is not installed");
            }
        }
        Ok(peers)
    }

    /// Runs a load from one thread. Fails unless the database has stored all that it has answered.
    pub fn measure(&self, work: Work, shape: Shape, time: Duration) -> anyhow::Result<Sample> {
        until_machine_has_settled();
        runtime()?.block_on(async {
            let redis = Redis::start(&self.program, &self.scratch, redis::SETTINGS).await?;
            redis.load(work, shape, time).await
        })
    }

    /// Tries some depths for `time` each, and returns the fastest.
    pub fn best_pipeline(&self, work: Work, time: Duration) -> anyhow::Result<Shape> {
        let mut best = (0.0, Shape { connections: 1, depth: 1, pace: Pace::Closed });
        for (connections, depth) in [(16, 16), (16, 64), (8, 512)] {
            let shape = Shape { connections, depth, pace: Pace::Closed };
            let rate = self.measure(work, shape, time)?.rate();
            row(&format!("trial: {}, {connections} × {depth}", self.name), &per_s(rate), "");
            if rate > best.0 {
                best = (rate, shape);
            }
        }
        Ok(best.1)
    }
}

/// New values for every night of a year of these room types.
#[derive(Debug, Clone, Copy)]
pub struct Year {
    pub room_types: u32,
    /// No two passes have the same price for a night.
    pub pass: u32,
}

impl Year {
    pub const NIGHTS: u32 = 365;

    pub fn nights(self) -> u64 {
        (self.room_types * Self::NIGHTS).into()
    }

    /// Allotment, and price in minor units.
    pub const fn values(self, night: u32) -> (u32, u32) {
        (401 + self.pass % 100, 100_001 + self.pass * 1_000 + night)
    }

    /// Room type, night, allotment and price.
    fn rows(self) -> impl Iterator<Item = [String; 4]> {
        (0..self.room_types * Self::NIGHTS).map(move |at| {
            let (rooms, price) = self.values(at % Self::NIGHTS);
            [at / Self::NIGHTS, at % Self::NIGHTS, rooms, price].map(|it| it.to_string())
        })
    }
}
