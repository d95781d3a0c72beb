//! Thousands of requests that wait for an external event, and their effect on others.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use super::{Held, book, bookings, hold_ahead, ratio};
use crate::dice::Dice;
use crate::figures::http::Door;
use crate::guests::holder;
use crate::http_load::{Done, Maker, Pace, load};
use crate::report::{row, short};

/// Requests waiting at any moment: half for a log position that this node has not reached, half for
/// a payment provider that never answers.
const WAITING: usize = 5_000;
/// The time over which they start, so that they do not end together: the timeout for a provider.
const COME_OVER: Duration = Duration::from_secs(4);
/// How often to check whether all of them have started.
const LOOK: Duration = Duration::from_millis(5);
/// Holds per second by others, and their connections.
const HOLDS_PER_S: f64 = 200.0;
const HOLDERS: usize = 8;

/// Holds and bookings by others, without and with the waiting requests.
pub(super) fn run(door: &Door, time: Duration) -> anyhow::Result<()> {
    let address = door.server.address;
    let mut held = hold_ahead(door, "other", super::booked_in(time) * 2)?;
    let payers = hold_ahead(door, "payer", WAITING / 2)?;
    let mut others = || {
        thread::scope(|scope| {
            let makers = (0..HOLDERS).map(|_| holder(&door.place())).collect();
            let holds = scope.spawn(move || load(address, makers, Pace::Open(HOLDS_PER_S), time));
            let booked = bookings(address, &mut held, time);
            let holds = holds.join().map_err(|_| anyhow::anyhow!("the load panicked"))?;
            anyhow::Ok([holds?, booked?])
        })
    };
    let before = others()?;
    let sent = Arc::new(AtomicUsize::new(0));
    let makers = waiters(address, payers, &sent);
    let (during, waited) = thread::scope(|scope| {
        let waiting = scope
            .spawn(move || load(address, makers, Pace::Spread(COME_OVER), time + COME_OVER * 2));
        // Relaxed: an independent counter.
        while sent.load(Ordering::Relaxed) < WAITING && !waiting.is_finished() {
            thread::park_timeout(LOOK);
        }
        let during = others();
        let waited = waiting.join().map_err(|_| anyhow::anyhow!("the load panicked"))?;
        anyhow::Ok((during?, waited?))
    })?;
    row(
        &format!("waiting requests, {WAITING} at any moment"),
        &waited.latencies.count().to_string(),
        &format!("answered {:?}; {}", waited.failed, waited.latencies.summary()),
    );
    for ((name, before), during) in ["holds", "bookings"].into_iter().zip(before).zip(during) {
        show(name, &before, &during);
    }
    Ok(())
}

fn show(name: &str, before: &Done, during: &Done) {
    row(
        &format!("  {name} by others, none waiting"),
        &short(before.latencies.at(0.99)),
        &format!("failed {:?}; {}", before.failed, before.latencies.summary()),
    );
    row(
        &format!("  {name} by others at the same time"),
        &short(during.latencies.at(0.99)),
        &format!(
            "p99 {:.1} x that; failed {:?}; {}",
            ratio(during, before),
            during.failed,
            during.latencies.summary()
        ),
    );
}

/// Each one repeats its request as soon as it has an answer; `sent` counts all requests.
fn waiters(address: SocketAddr, payers: Vec<Held>, sent: &Arc<AtomicUsize>) -> Vec<Maker> {
    let one = |request: Vec<u8>| -> Maker {
        let sent = Arc::clone(sent);
        Box::new(move |out, _| {
            // Relaxed: an independent counter.
            sent.fetch_add(1, Ordering::Relaxed);
            out.extend_from_slice(&request);
        })
    };
    let mut dice = Dice::new(7);
    let paying = payers.into_iter().map(|held| book(address, &held, dice.wide(), "tok_timeout"));
    let reading = (0..WAITING - WAITING / 2).map(|nth| {
        format!(
            "GET /.well-known/jwks.json HTTP/1.1\r\nhost: {address}\r\nmin-engine-index: 0.{}\r\n\r\n",
            u64::from(u32::MAX) + nth as u64
        )
        .into_bytes()
    });
    // Alternating, so that both kinds are spread.
    paying.zip(reading).flat_map(|(paying, reading)| [paying, reading]).map(one).collect()
}
