//! Single holds: their rate, their processor time and their latency.

use std::time::Duration;

use super::catalogue::Size;
use super::holds::{self, Holds, TTL_S};
use super::server::{Accounts, Server};
use super::{NO_REDIS, Setup, compare, measure};
use crate::aims;
use crate::figures::http::CONNECTIONS;
use crate::http_load::Pace;
use crate::peers::{POSTGRES, Peer, REDIS_AND_VALKEY, Shape, Work};
use crate::report::{Includes, row, title};
use crate::rounds::Rounds;

const PEAK: &str = "holds";
const STEADY: &str = "steady";

pub fn run(setup: &Setup<'_>) -> anyhow::Result<()> {
    let steady_for = Duration::from_secs(setup.scale.of(60) as u64);
    title("targets-single", Includes::Http, &format!(
        "One hold per request on {CONNECTIONS} connections. Each is of another guest, with the token of a session and an
         idempotency key. `server` is the processor time per hold, by thread. `steady` is {steady_for:?} in which requests
         arrive at random times, at half of the lowest peak.",
    ));
    let guests = holds::guest_count() / if setup.scale.quick { 5 } else { 1 };
    let accounts = Accounts::create(setup.scratch, guests)?;
    let servers = setup.start(Some(&accounts), Size::FULL)?;
    let holds_of = |server: &Server| {
        Holds::new(&accounts.access_tokens, holds::bodies(&server.catalogue, TTL_S))
    };
    let holds: Vec<_> = servers.iter().map(holds_of).collect();
    let mut peers = Peer::installed(setup.scratch, Work::Hold)?;
    let mut rounds = Rounds::default();
    let round = |rounds: &mut Rounds, peers: &[Peer], load, pace, time| {
        for (server, holds) in servers.iter().zip(&holds) {
            let sample = measure(&server.child, holds.makers(CONNECTIONS), pace, time)?;
            rounds.add(server.name, load, &sample);
        }
        let shape = Shape { connections: CONNECTIONS, depth: 1, pace };
        for peer in peers {
            rounds.add(peer.name(), load, &peer.measure(Work::Hold, shape, time)?);
        }
        anyhow::Ok(())
    };
    for _ in setup.scale.rounds() {
        round(&mut rounds, &peers, PEAK, Pace::Closed, setup.time())?;
    }
    peers.retain(|peer| peer.name() != POSTGRES);
    let names = servers.iter().map(|it| it.name).chain(REDIS_AND_VALKEY);
    let lowest = names.filter_map(|name| rounds.rate(name, PEAK)).fold(f64::MAX, f64::min);
    round(&mut rounds, &peers, STEADY, Pace::Open(lowest / 2.0), steady_for)?;
    rounds.print_medians();
    let each = holds[0].sent() as f64 / guests as f64;
    row("holds per token", &format!("{each:.2}"), &format!("{guests} guests take turns"));

    compare(aims::SINGLE, &servers, NO_REDIS, &|name| {
        Some(rounds.rate(name, PEAK)? / rounds.fastest(&REDIS_AND_VALKEY, PEAK)?)
    });
    let p99 = |name: &str| Some(rounds.median(name, STEADY)?.p99_s);
    let least = REDIS_AND_VALKEY.into_iter().filter_map(p99).reduce(f64::min);
    compare(aims::TAIL, &servers, NO_REDIS, &|name| Some(p99(name)? / least?));
    Ok(())
}
