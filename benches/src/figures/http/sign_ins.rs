//! Sign-ins: their highest rate, and what a few of them cost the guests who hold rooms meanwhile.

use std::path::Path;
use std::thread;

use anyhow::{anyhow, ensure};

use super::{Door, Load, Measured, reserve_mib};
use crate::aims;
use crate::figures::Scale;
use crate::http_load::{Maker, Pace, Wire};
use crate::report::{Includes, medians, title};

/// Sign-ins per second beside the holds.
const BESIDE_PER_S: f64 = 5.0;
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
    let sign_ins = |pace| {
        let maker = |user| -> Maker { Box::new(move |out, _| out.extend(request("token", user))) };
        let measured = Measured::of(server, (0..2 * cores).map(maker).collect(), pace, peak.time)?;
        ensure!(measured.done.failed.is_empty(), "refused: {:?}", measured.done.failed);
        Ok(measured)
    };
    let half = Load { pace: Pace::Open(peak.run(server, &place)?.done.rate() / 2.0), ..peak };
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let alone = sign_ins(Pace::Closed)?.show(round, "sign-ins alone");
        let p99_s = |name| {
            let measured = half.run(server, &place)?;
            measured.show(round, name);
            anyhow::Ok(measured.done.latencies.at(0.99).as_secs_f64())
        };
        let without = p99_s("holds alone")?;
        // Now, so that both loads begin together.
        place.prepare(peak.time);
        let beside = thread::scope(|scope| {
            let few = scope.spawn(|| sign_ins(Pace::Open(BESIDE_PER_S)));
            let beside = p99_s("holds beside sign-ins");
            few.join().map_err(|_| anyhow!("the sign-ins panicked"))??.show(round, "  those");
            beside
        })?;
        rounds.push([alone, without, beside]);
    }
    let [alone, without, beside] = medians(&rounds);
    aims::SIGN_INS.measured(alone / cores as f64);
    aims::BESIDE_SIGN_INS.measured(beside / without);
    Ok(())
}

fn request(door: &str, user: usize) -> Vec<u8> {
    let body = format!(r#"{{"email":"user{user}@example.com","password":"mango and rice"}}"#);
    let head = "Host: localhost\r\nContent-Type: application/json\r\nContent-Length";
    format!("POST /v1/auth/{door} HTTP/1.1\r\n{head}: {}\r\n\r\n{body}", body.len()).into_bytes()
}
