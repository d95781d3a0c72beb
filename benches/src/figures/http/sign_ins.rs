//! Sign-ins: their highest rate, and what a few of them cost the guests who hold rooms meanwhile.

use std::net::SocketAddr;
use std::path::Path;
use std::thread;
use std::time::Duration;

use anyhow::{anyhow, ensure};

use super::{Door, Load, Measured, reserve_mib};
use crate::figures::Scale;
use crate::http_load::{Maker, Pace, Wire};
use crate::report::{Includes, figure, medians, per_s, row, title};
use crate::stopwatch::{now, rate};

/// Sign-ins per second beside the holds.
const BESIDE_PER_S: u64 = 5;
/// The server hashes on no more processors.
const CORES_MAX: usize = 8;

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title("sign-ins", Includes::Http, &format!(
        "POST /v1/auth/token: Argon2id with 19 MiB, t = 2, p = 1, a session synced to disk, a signed token.
         First alone, with two users per core. Then {BESIDE_PER_S} per second beside holds at half of their peak,
         in turn with the same holds alone."
    ));
    let door = Door::open(scratch, reserve_mib(scale))?;
    let cores = thread::available_parallelism()?.get().min(CORES_MAX);
    let (server, place, peak) = (&door.server, door.place(), Load::holds(scale));
    for user in 0..2 * cores {
        let (status, body) = Wire::once(server.address, &request("register", user))?;
        ensure!(status == 201, "{status}: {body}");
    }
    let maker = |user| -> Maker { Box::new(move |out, _| out.extend(request("token", user))) };
    let half = Load { pace: Pace::Open(peak.run(server, &place)?.done.rate() / 2.0), ..peak };
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let makers = (0..2 * cores).map(maker).collect();
        let alone = Measured::of(server, makers, Pace::Closed, peak.time)?;
        ensure!(alone.done.failed.is_empty(), "refused: {:?}", alone.done.failed);
        let alone = alone.show(round, "sign-ins alone");
        let p99_s = |name| half.p99_s(server, &place, (round, name));
        let without = p99_s("holds alone")?;
        // Now, so that both loads begin together.
        place.prepare(peak.time);
        let beside = thread::scope(|scope| {
            let few = scope.spawn(|| steadily(server.address, peak.time));
            let beside = p99_s("holds beside sign-ins");
            let rate = few.join().map_err(|_| anyhow!("the sign-ins panicked"))??;
            row(&format!("round {round}:   those sign-ins"), &per_s(rate), "");
            beside
        })?;
        rounds.push([alone, without, beside]);
    }
    let [alone, without, beside] = medians(&rounds);
    figure("sign-ins per second and core", alone / cores as f64);
    figure("hold p99 beside 5 sign-ins/s ÷ without", beside / without);
    Ok(())
}

/// Signs in at even intervals: so few random ones would miss the rate. Returns the rate reached.
fn steadily(address: SocketAddr, time: Duration) -> anyhow::Result<f64> {
    let (start, count) = (now(), time.as_secs() * BESIDE_PER_S);
    for done in 1..=count {
        let (status, body) = Wire::once(address, &request("token", 0))?;
        ensure!(status == 200, "{status}: {body}");
        let due = Duration::from_millis(done * 1_000 / BESIDE_PER_S);
        thread::sleep(due.saturating_sub(start.elapsed()));
    }
    Ok(rate(count, start.elapsed()))
}

fn request(door: &str, user: usize) -> Vec<u8> {
    let body = format!(r#"{{"email":"user{user}@example.com","password":"mango and rice"}}"#);
    let head = "Host: localhost\r\nContent-Type: application/json\r\nContent-Length";
    format!("POST /v1/auth/{door} HTTP/1.1\r\n{head}: {}\r\n\r\n{body}", body.len()).into_bytes()
}
