//! The bulk stream: lines and ranges beside PostgreSQL and Redis, its memory, and what it costs
//! guests.

mod upload;

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use anyhow::{anyhow, ensure};
use holdfast_engine::civil::{DAY_MS, LogTimeMs};
use holdfast_engine::ids::{HotelId, HotelIx};
use holdfast_server::clock;

use self::upload::{Form, Partner};
use super::{Door, Load};
use crate::cpu_time::CpuTime;
use crate::figures::Scale;
use crate::http_load::Pace;
use crate::peers::Year;
use crate::peers::postgres::{self, Postgres};
use crate::peers::redis::{self, Redis};
use crate::plot::{self, Bar};
use crate::report::{Includes, figure, medians, per_s, row, short, title};
use crate::stopwatch::{rate, timed};
use crate::world::World;

/// A year of these is a million nights.
const ROOM_TYPES: usize = 2_740;
/// As ranges, a million nights are too few to time, so they are written this often.
const RANGE_PASSES: u32 = 20;
const LONG_PASSES: u32 = 5;
const HISTORY_ROUNDS: usize = 21;
const HOLDS_PER_S: f64 = 2_000.0;

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title("ari", Includes::Http,
        "Allotment and price of a million room-nights, all of them changed, over one connection, on disk before
         they are answered. Holdfast: a result for each line, change feed and audit trail included. PostgreSQL:
         COPY into a temporary table and one upsert. Redis: pipelined Lua, 100 nights a call, fsync always.",
    );
    let door = Door::open(scratch, 0)?;
    let mut partner = Partner::new(&door, u32::try_from(scale.of(ROOM_TYPES))?);
    memory(&mut partner)?;
    speed(&door, &mut partner, scale, scratch)?;
    history(&mut partner)?;
    beside_guests(&door, &mut partner, scale)?;
    for (name, path) in [("digest", "/v1/ari/digest"), ("export", "/v1/ari")] {
        let (time, bytes) = timed(|| partner.get(path));
        let label = format!("{name} of {} hotels", door.world.hotels);
        row(&label, &short(time), &format!("{} bytes with the head", bytes?));
    }
    Ok(())
}

/// First, so that no earlier upload has made the process larger.
fn memory(partner: &mut Partner) -> anyhow::Result<()> {
    let body = partner.body(Form::Ndjson, LONG_PASSES);
    let sent = partner.send(&body, &AtomicBool::new(false))?;
    let mib = sent.growth_bytes as f64 / f64::from(1 << 20);
    let remark = format!("resident memory grew by at most {mib:.0} MiB");
    row(&format!("{} lines", sent.lines), &per_s(rate(sent.lines, sent.time)), &remark);
    figure("growth during a long upload, MiB", mib);
    Ok(())
}

fn speed(door: &Door, partner: &mut Partner, scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let year = partner.year;
    let start = |_| runtime.block_on(Postgres::start(scratch, year.room_types, Year::NIGHTS));
    let postgres = postgres::installed().map(start).transpose()?;
    let start = |program: &Path| runtime.block_on(Redis::start(program, scratch, redis::SETTINGS));
    let redis = redis::installed("Redis").as_deref().map(start).transpose()?;
    // The nights exist before they are measured, as with the others.
    redis.as_ref().map(|redis| runtime.block_on(redis.write(year))).transpose()?;
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let mut ours = |name, form, passes| {
            let (body, before) = (partner.body(form, passes), CpuTime::of(door.server.id()));
            let sent = partner.send(&body, &AtomicBool::new(false))?;
            let cpu = CpuTime::of(door.server.id()).since(&before).each(sent.lines);
            let nights = rate(year.nights() * u64::from(passes), sent.time);
            row(&format!("round {round}: {name}"), &per_s(nights), &format!("server {cpu} a line"));
            anyhow::Ok(nights)
        };
        let lines = ours("NDJSON, single nights", Form::Ndjson, 1)?;
        let csv = ours("CSV, single nights", Form::Csv, 1)?;
        let ranges = ours("NDJSON, ranges of a year", Form::Ranges, RANGE_PASSES)?;
        let year = Year { pass: year.pass + round, ..year };
        let peer = |name, time: Option<anyhow::Result<_>>| {
            let nights = time.transpose()?.map(|time| rate(year.nights(), time));
            row(&format!("round {round}: {name}"), &nights.map_or("SKIPPED".into(), per_s), "");
            anyhow::Ok(nights.unwrap_or(0.0))
        };
        let postgres =
            peer("PostgreSQL", postgres.as_ref().map(|it| runtime.block_on(it.write(year))))?;
        let redis = peer("Redis", redis.as_ref().map(|it| runtime.block_on(it.write(year))))?;
        rounds.push([lines, csv, ranges, postgres, redis]);
    }
    Ok(compare(medians(&rounds))?)
}

/// A peer that is not installed has a rate of 0.
fn compare([lines, csv, ranges, postgres, redis]: [f64; 5]) -> std::io::Result<()> {
    figure("single-night lines/s in one stream", lines);
    figure("room-nights/s as ranges of a year", ranges);
    figure("CSV ÷ NDJSON", csv / lines);
    let mut bars = vec![Bar::ours("Holdfast, NDJSON", lines), Bar::ours("Holdfast, CSV", csv)];
    for (name, peer) in [("Redis, pipelined Lua", redis), ("PostgreSQL, COPY + upsert", postgres)] {
        if peer > 0.0 {
            figure(&format!("lines ÷ {name}"), lines / peer);
            figure(&format!("ranges ÷ {name}"), ranges / peer);
            bars.push(Bar::other(name, peer));
        }
    }
    plot::bars(
        "ari",
        "Bulk updates beside Redis and PostgreSQL",
        "single nights per second, on disk",
        &bars,
    )
}

/// A year of one hotel, before and after a line for each night of all hotels.
fn history(partner: &mut Partner) -> anyhow::Result<()> {
    let now = LogTimeMs(clock::wall_clock_ms());
    let ms = now.0 % DAY_MS;
    let time = format!("{:02}:{:02}:{:02}", ms / 3_600_000, ms / 60_000 % 60, ms / 1_000 % 60);
    let present = format!("/v1/ari?hotel={}", HotelId(World::hotel_id(HotelIx(0))));
    let past = format!("{present}&as_of={}T{time}.{:03}Z", now.night(), ms % 1_000);
    let body = partner.body(Form::Ndjson, 1);
    partner.send(&body, &AtomicBool::new(false))?;
    let read = |path: &str| {
        let (time, bytes) = timed(|| partner.get(path));
        bytes.map(|_| time.as_secs_f64())
    };
    let rounds = (0..HISTORY_ROUNDS).map(|_| Ok([read(&present)?, read(&past)?]));
    let [present, past] = medians(&rounds.collect::<anyhow::Result<Vec<_>>>()?);
    figure("a hotel's past calendar ÷ its present one", past / present);
    Ok(())
}

fn beside_guests(door: &Door, partner: &mut Partner, scale: Scale) -> anyhow::Result<()> {
    let (holds, place) =
        (Load { pace: Pace::Open(HOLDS_PER_S), ..Load::holds(scale) }, door.place());
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let without = holds.p99_s(&door.server, &place, (round, "holds alone"))?;
        // More than any machine takes in that time.
        let passes = holds.time.as_secs() * 2_000_000 / partner.year.nights();
        let (body, stop) =
            (partner.body(Form::Ndjson, u32::try_from(passes)?), AtomicBool::new(false));
        place.prepare(holds.time);
        let beside = thread::scope(|scope| {
            let upload = scope.spawn(|| partner.send(&body, &stop));
            let beside = holds.p99_s(&door.server, &place, (round, "holds beside an upload"));
            ensure!(!upload.is_finished(), "the upload ended before the holds");
            // Relaxed: it publishes nothing.
            stop.store(true, Ordering::Relaxed);
            let sent = upload.join().map_err(|_| anyhow!("the upload panicked"))??;
            row(&format!("round {round}:   that upload"), &per_s(rate(sent.lines, sent.time)), "");
            beside
        })?;
        rounds.push([without, beside]);
    }
    // Against the best round alone: a stall there, as after freeing a body, would flatter us.
    let [_, beside] = medians(&rounds);
    let without = rounds.iter().map(|[without, _]| *without).fold(f64::MAX, f64::min);
    figure("hold p99 beside an upload ÷ without", beside / without);
    Ok(())
}
