//! Holds over HTTP: the highest rate with two clients, and the latency at half of it.

use std::path::Path;

use holdfast_server::config::Shares;

use super::{CONNECTIONS, Door, Load, reserve_mib};
use crate::figures::Scale;
use crate::guests::HOLDS_OF_A_GUEST;
use crate::http_load::Pace;
use crate::plot::{self, Bar};
use crate::report::{Includes, medians, per_s, row, title};
use crate::{aims, wrk};

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title("http-holds", Includes::Http, &format!(
        "The real server in its own process, {CONNECTIONS} keep-alive HTTP/1.1 connections, POST /v1/holds: token,
         idempotency key, validation, quote, admission, log entry synced to disk, JSON reply. Every
         {HOLDS_OF_A_GUEST} holds there is a new guest with a new token. Floor: an empty handler in stock axum that reads
         the body and answers with as many bytes, same client, alternating rounds. Server and client
         share this machine's cores. Open loop: random arrivals at half of the round's rate of holds.
         `server` is its processor time per request, by thread. memory_reserve_mib = {}.
         The server's limits are active: {}.",
        reserve_mib(scale),
        Shares::LOAD,
    ));
    let door = Door::open(scratch, reserve_mib(scale))?;
    let (place, (bare, bare_place)) = (door.place(), door.floor()?);
    let peak = Load::holds(scale);
    let (mut rounds, mut by_wrk) = (Vec::new(), Vec::new());
    for round in scale.rounds() {
        let held = peak.run(&door.server, &place)?;
        let holds = held.show(round, "holds");
        let floor = peak.run(&bare, &bare_place)?.show(round, "  empty handler");
        let half = Load { pace: Pace::Open(holds / 2.0), ..peak };
        let p99_ms = |name, server, place| {
            let measured = half.run(server, place)?;
            measured.show(round, name);
            anyhow::Ok(measured.done.latencies.at(0.99).as_secs_f64() * 1e3)
        };
        let tail = p99_ms("holds, open loop", &door.server, &place)?;
        let bare_tail = p99_ms("  empty handler", &bare, &bare_place)?;
        rounds.push([holds, floor, held.cpu.each_us(held.done.latencies.count()), tail, bare_tail]);
        let wrk = |place| wrk::holds(place, CONNECTIONS, peak.time, scratch);
        let name = format!("round {round}: holds, sent by wrk");
        if let Some((holds, floor)) = wrk(&place)?.zip(wrk(&bare_place)?) {
            row(&name, &per_s(holds), &format!("empty handler {}", per_s(floor)));
            by_wrk.push([holds, floor]);
        } else {
            row(&name, "SKIPPED", "no wrk on this machine");
        }
    }
    drop(door);
    let fresh = Door::open(scratch, 0)?;
    peak.run(&fresh.server, &fresh.place())?.show(1, "holds, no memory reserved");

    let [holds, floor, cpu_us, tail, bare_tail] = medians(&rounds);
    let mut bars = vec![Bar::ours("holds, on disk", holds), Bar::other("empty handler", floor)];
    aims::HOLD.measured(holds / floor);
    if !by_wrk.is_empty() {
        let [holds, floor] = medians(&by_wrk);
        aims::HOLD_BY_WRK.measured(holds / floor);
        bars.extend([
            Bar::ours("holds, by wrk", holds),
            Bar::other("empty handler, by wrk", floor),
        ]);
    }
    aims::HOLD_CPU.measured(cpu_us);
    aims::TAIL.measured(tail / bare_tail);
    plot::bars("holds", "Holds over HTTP", "requests per second, 64 connections", &bars)?;
    let bars = [Bar::ours("holds, on disk", tail), Bar::other("empty handler", bare_tail)];
    Ok(plot::bars("latency", "Latency at half of the peak", "p99 in ms; less is better", &bars)?)
}
