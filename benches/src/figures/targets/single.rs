//! Single holds: their rate, their processor time and their latency.

use std::time::Duration;

use super::catalogue::Size;
use super::holds::{self, Holds};
use super::server::Accounts;
use super::{NO_REDIS, Setup, compare, measure};
use crate::aims;
use crate::figures::http::CONNECTIONS;
use crate::http_load::Pace;
use crate::peers::{EXPIRY_S, Peer, REDIS_AND_VALKEY, Shape, Work};
use crate::report::{Includes, title};
use crate::rounds::Rounds;

const PEAK: &str = "holds";
const STEADY: &str = "steady";

pub fn run(setup: &Setup<'_>) -> anyhow::Result<()> {
    let steady_for = Duration::from_secs(setup.scale.of(60) as u64);
    title("targets-single", Includes::Http, &format!(
        "One hold per request on {CONNECTIONS} connections. They expire after {EXPIRY_S} s. Each is of another guest, with the token of a session and an
         idempotency key. `server` is the processor time per hold, by thread. `steady` is {steady_for:?} in which requests
         arrive at random times, at half of the lowest peak.",
    ));
    let guests = holds::guest_count() / if setup.scale.quick { 5 } else { 1 };
    let accounts = Accounts::create(setup.scratch, guests)?;
    let peers = Peer::installed(setup.scratch)?;
    let mut rounds = Rounds::default();
    let round = |rounds: &mut Rounds, load, pace, time| {
        for name in setup.names() {
            let server = setup.start(name, Some(&accounts), Size::FULL)?;
            let bodies = holds::bodies(&server.catalogue, EXPIRY_S);
            let makers = Holds::new(&accounts.access_tokens, bodies).makers(CONNECTIONS);
            let sample =
                server.with_snapshot(time, || measure(&server.child, makers, pace, time))?;
            rounds.add(name, load, &sample);
        }
        let shape = Shape { connections: CONNECTIONS, depth: 1, pace };
        for peer in &peers {
            rounds.add(peer.name, load, &peer.measure(Work::Hold, shape, time)?);
        }
        anyhow::Ok(())
    };
    for _ in setup.scale.rounds() {
        round(&mut rounds, PEAK, Pace::Closed, setup.time())?;
    }
    let names = setup.names().chain(REDIS_AND_VALKEY);
    let lowest = names.filter_map(|name| rounds.rate(name, PEAK)).fold(f64::MAX, f64::min);
    round(&mut rounds, STEADY, Pace::Open(lowest / 2.0), steady_for)?;
    rounds.print_medians();

    compare(aims::SINGLE, setup, NO_REDIS, &|name| {
        Some(rounds.rate(name, PEAK)? / rounds.fastest(&REDIS_AND_VALKEY, PEAK)?)
    });
    let p99 = |name: &str| Some(rounds.median(name, STEADY)?.p99_s);
    let least = REDIS_AND_VALKEY.into_iter().filter_map(p99).reduce(f64::min);
    compare(aims::TAIL, setup, NO_REDIS, &|name| Some(p99(name)? / least?));
    Ok(())
}
