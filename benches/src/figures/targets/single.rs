//! Single holds: their rate, their processor time and their latency.

use super::catalogue::{Catalogue, Size};
use super::holds::{self, Holds, TTL_S};
use super::server::Accounts;
use super::{BARE, NO_REDIS, Setup, compare, measure};
use crate::figures::http::CONNECTIONS;
use crate::http_load::Pace;
use crate::peers::{Peer, REDIS_AND_VALKEY, Shape, Work};
use crate::report::{Includes, row, title};
use crate::rounds::Rounds;
use crate::{aims, wrk};

const PEAK: &str = "holds";
const BY_WRK: &str = "by wrk";
const HALF: &str = "half of the peak";
const BARE_HALF: &str = "bare at that rate";

pub fn run(setup: &Setup<'_>) -> anyhow::Result<()> {
    title("targets-single", Includes::Http, &format!(
        "One hold per request on {CONNECTIONS} connections. Each is of another guest, with the token of a session and an
         idempotency key. `server` is the processor time per hold, by thread. At half of the peak, requests arrive
         at random times.",
    ));
    let guests = holds::guest_count() / if setup.scale.quick { 5 } else { 1 };
    let accounts = Accounts::create(setup.scratch, guests)?;
    let servers = setup.start(Some(&accounts), Size::FULL)?;
    let new_holds = |catalogue: &Catalogue| {
        Holds::new(&accounts.access_tokens, holds::bodies(catalogue, TTL_S))
    };
    let holds: Vec<_> = servers.iter().map(|server| new_holds(&server.catalogue)).collect();
    let bare = holds[0].bare_like(servers[0].child.address, 201)?;
    let to_bare = new_holds(&servers[0].catalogue);
    let peers = Peer::installed(setup.scratch, Work::Hold)?;
    let shape = Shape { connections: CONNECTIONS, depth: 1 };
    let time = setup.time();
    let has_wrk = wrk::is_installed();
    let mut rounds = Rounds::default();
    for _ in setup.scale.rounds() {
        for (server, holds) in servers.iter().zip(&holds) {
            let peak = measure(&server.child, holds.makers(CONNECTIONS), Pace::Closed, time)?;
            rounds.add(server.name, PEAK, &peak);
            let pace = Pace::Open(peak.rate() / 2.0);
            let half = measure(&server.child, holds.makers(CONNECTIONS), pace, time)?;
            rounds.add(server.name, HALF, &half);
            let floor = measure(&bare, to_bare.makers(CONNECTIONS), pace, time)?;
            rounds.add(server.name, BARE_HALF, &floor);
            if has_wrk {
                rounds.add(server.name, BY_WRK, &holds.by_wrk(&server.child, time, setup.scratch)?);
            }
        }
        if has_wrk {
            rounds.add(BARE, BY_WRK, &to_bare.by_wrk(&bare, time, setup.scratch)?);
        }
        rounds.add(BARE, PEAK, &measure(&bare, to_bare.makers(CONNECTIONS), Pace::Closed, time)?);
        for peer in &peers {
            rounds.add(peer.name(), PEAK, &peer.measure(Work::Hold, shape, time)?);
        }
    }
    rounds.print_medians();
    let each = holds[0].sent() as f64 / guests as f64;
    row("holds per token", &format!("{each:.2}"), &format!("{guests} guests take turns"));

    compare(aims::SINGLE_REDIS, &servers, NO_REDIS, &|name| {
        Some(rounds.rate(name, PEAK)? / rounds.fastest(&REDIS_AND_VALKEY, PEAK)?)
    });
    compare(aims::SINGLE_CPU, &servers, "", &|name| {
        Some(rounds.median(name, PEAK)?.cpu_us / rounds.median(BARE, PEAK)?.cpu_us)
    });
    compare(aims::SINGLE_BY_WRK, &servers, "wrk is not installed", &|name| {
        Some(rounds.rate(name, BY_WRK)? / rounds.rate(BARE, BY_WRK)?)
    });
    compare(aims::TAIL, &servers, "", &|name| {
        Some(rounds.median(name, HALF)?.p99_s / rounds.median(name, BARE_HALF)?.p99_s)
    });
    Ok(rounds.plot("peers", "Single holds on 64 connections", PEAK)?)
}
