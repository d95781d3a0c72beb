//! What capturing costs: holds that are booked, with the leader's worker and without it.

use std::path::Path;

use anyhow::{Context, ensure};

use super::{Door, Load, reserve_mib};
use crate::aims;
use crate::child::Child;
use crate::figures::Scale;
use crate::figures::mirror::{LOOK, PATIENCE};
use crate::guests::{Then, What, guests};
use crate::http_load::Wire;
use crate::report::{Includes, medians, per_s, row, short, title};
use crate::stopwatch::{now, rate};

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title(
        "saga",
        Includes::Http,
        "Hold and book with the mock provider, in requests per second. With the saga, the leader also captures
         each booking and records that. It does so with low priority, so its time counts until the last capture.",
    );
    let reserve_mib = reserve_mib(scale) / 2;
    let saga = Door::open(scratch, reserve_mib)?;
    let direct = Door::served_by(scratch, |dir| Child::authorising(dir, reserve_mib))?;
    let (bare, bare_place) = saga.floor()?;
    let holds = Load::holds(scale);
    let load = Load { then: Then::Book, ..holds };
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let without = load.run(&direct.server, &direct.place())?.show(round, "authorise only");
        let measured = load.run(&saga.server, &saga.place())?;
        let start = now();
        until_captured(&saga)?;
        let rest = start.elapsed();
        measured.show(round, "saga, answers");
        let with = rate(measured.done.latencies.count(), measured.done.time + rest);
        let remark = format!("the last capture came {} after the last answer", short(rest));
        row(&format!("round {round}: saga, captured"), &per_s(with), &remark);
        let floor = holds.run(&bare, &bare_place)?.show(round, "  empty handler");
        rounds.push([with / without, with / floor]);
    }
    let [of_direct, of_floor] = medians(&rounds);
    aims::SAGA.measured(of_direct);
    aims::SAGA_FLOOR.measured(of_floor);
    Ok(())
}

/// Books once more, and waits for that capture: the worker takes bookings in their order.
fn until_captured(door: &Door) -> anyhow::Result<()> {
    let (mut guest, mut reply) = (guests(&door.place(), What::Any, Then::Book), String::new());
    for _ in ["hold", "book"] {
        let mut request = Vec::new();
        guest(&mut request, reply.as_bytes());
        (_, reply) = Wire::once(door.server.address, &request)?;
    }
    let id = reply.split('"').find(|word| word.starts_with("bkg_")).context("no booking")?;
    let token = door.tokens.of_partner();
    let read = format!(
        "GET /v1/bookings/{id} HTTP/1.1\r\nhost: bench\r\nauthorization: Bearer {token}\r\n\r\n"
    );
    let start = now();
    while !Wire::once(door.server.address, read.as_bytes())?.1.contains(r#""status":"captured""#) {
        ensure!(start.elapsed() < PATIENCE, "{id} is not captured");
        std::thread::sleep(LOOK);
    }
    Ok(())
}
