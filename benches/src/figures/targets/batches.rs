//! Holds and bookings that the Rust client gathers into batches, beside pipelined peers.

use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_sdk::{BookingRequest, Client, Guest, HoldRequest, Line, Payment};
use holdfast_server::auth::Role;
use tokio::task::JoinSet;

use super::catalogue::{Catalogue, Size};
use super::holds::TTL_S;
use super::{NO_REDIS, Setup, compare};
use crate::aims;
use crate::dice::Dice;
use crate::peers::{EXPIRY_S, Peer, REDIS_AND_VALKEY, Stay, Work};
use crate::report::{Includes, title};
use crate::rounds::{Rounds, Sample};
use crate::stopwatch::now;

/// As many as the deepest pipeline of Redis has in flight.
const CALLERS: u64 = 4_096;
/// With the client's default of four, the processors idle for a sixth of the time.
const BATCHES_IN_FLIGHT: usize = 16;

const BATCHES: &str = "batches";
const FULL: &str = "full replies";

pub fn holds(setup: &Setup<'_>) -> anyhow::Result<()> {
    title("targets-batches", Includes::Http, &format!(
        "Holds of {CALLERS} concurrent callers of the Rust client, with an agent's token and a key for each hold. `batches`
         has `Prefer: return=minimal`. Each peer runs at the fastest of its trials, in connections × depth.",
    ));
    let rounds = rounds(setup, Work::Hold)?;
    compare_both(aims::BATCH_HOLDS, setup, &rounds);
    Ok(())
}

pub fn bookings(setup: &Setup<'_>) -> anyhow::Result<()> {
    title(
        "targets-bookings",
        Includes::Http,
        "As targets-batches, but each call books a stay for a new customer and pays with the mock provider. The
         time counts until the server has captured all payments. Redis and Valkey hold and confirm, without a payment.",
    );
    let rounds = rounds(setup, Work::Book)?;
    compare_both(aims::BATCH_BOOKINGS, setup, &rounds);
    Ok(())
}

/// Adds the row of a target, and below it the same ratio with full replies.
fn compare_both(aim: aims::Aim, setup: &Setup<'_>, rounds: &Rounds) {
    let other = rounds.fastest(&REDIS_AND_VALKEY, BATCHES);
    compare(aim, setup, NO_REDIS, &|name| Some(rounds.rate(name, BATCHES)? / other?));
    let full = setup.names().filter_map(|name| Some(rounds.rate(name, FULL)? / other?));
    aims::remark("  that has `return=minimal`; with full replies", &Vec::from_iter(full));
}

fn rounds(setup: &Setup<'_>, work: Work) -> anyhow::Result<Rounds> {
    let time = setup.time();
    let mut peers = Vec::new();
    for peer in Peer::installed(setup.scratch)? {
        peers.push((peer.best_pipeline(work, time / 4)?, peer));
    }
    let mut rounds = Rounds::default();
    let mut loads = 0;
    for _ in setup.scale.rounds() {
        for load in [BATCHES, FULL] {
            loads += 1;
            for name in setup.names() {
                let server = setup.start(name, None, Size::FULL)?;
                let client = Client::builder([format!("http://{}", server.child.address)])
                    .token(server.token(Role::Agent, "agent")?)
                    .minimal_replies(load == BATCHES)
                    .batches_in_flight(BATCHES_IN_FLIGHT)
                    .build()?;
                let send = || callers(client, &server.catalogue, work, loads, time);
                let mut sample =
                    server.with_snapshot(time, || Sample::of(server.child.id(), send))?;
                if work == Work::Book {
                    sample.time += sample.afterwards;
                }
                rounds.add(name, load, &sample);
            }
        }
        for (shape, peer) in &peers {
            rounds.add(peer.name, BATCHES, &peer.measure(work, *shape, time)?);
        }
    }
    rounds.print_medians();
    Ok(rounds)
}

/// One load on one thread. Fails if a call does.
pub fn callers(
    client: Client,
    catalogue: &Arc<Catalogue>,
    work: Work,
    seed: u64,
    time: Duration,
) -> anyhow::Result<Sample> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let start = now();
        let mut tasks = JoinSet::new();
        for number in 0..CALLERS {
            let dice = Dice::new(seed * CALLERS + number);
            tasks.spawn(caller(client.clone(), Arc::clone(catalogue), work, dice, start + time));
        }
        let count = tasks.join_all().await.into_iter().sum::<anyhow::Result<u64>>()?;
        anyhow::Ok(Sample { count, time: start.elapsed(), ..Sample::default() })
    })
}

async fn caller(
    client: Client,
    catalogue: Arc<Catalogue>,
    work: Work,
    mut dice: Dice,
    until: Instant,
) -> anyhow::Result<u64> {
    let mut count = 0;
    let mut stay = HoldRequest::new("", "", "", vec![Line::new("", "", 2)]);
    stay.ttl_s = Some(if work == Work::Hold { EXPIRY_S } else { TTL_S });
    while now() < until {
        catalogue.fill(&mut stay, Stay::draw(&mut dice));
        if work == Work::Hold {
            client.hold(&stay).await?;
        } else {
            let guest = Guest::new("Somchai Jaidee", format!("{:x}@example.com", dice.next()));
            let payment = Payment::with_token("mock", "tok_ok");
            client.book(&BookingRequest::for_stay(stay.clone(), guest, payment)).await?;
        }
        count += 1;
    }
    Ok(count)
}
