//! Memory per cell, per live hold and per booking.

use holdfast_engine::Principal;
use holdfast_engine::ids::HoldId;

use super::Scale;
use crate::engine_run::{ENTRY, FIRST, Living, Run, START_MS, confirm, entry};
use crate::machine::resident_bytes;
use crate::report::{Includes, big, figure, row, title};
use crate::world::{Requests, World};

/// Log time from one entry of holds to the next: 85,000 holds a second.
const ENTRY_MS: u64 = 3;

pub fn run(scale: Scale) {
    let hotels = u32::try_from(scale.of(8_000)).unwrap_or(800);
    let world = World { nights: 720, ..World::of(hotels, FIRST) };
    title("memory", Includes::Engine, &format!(
        "Resident bytes before and after loading {} room types of {hotels} hotels, one plan each, over a
         horizon of {} nights: cell, rate word and escrow of each night, spare nights, catalogue and names.",
        world.room_types_count(), world.horizon,
    ));
    let before = resident_bytes();
    let mut run = Run::load(world, START_MS);
    let loaded = resident_bytes();
    let cells = world.room_types_count() as usize * usize::from(world.horizon);
    row("cells", &big(cells as f64), "");
    row(
        "resident bytes per cell",
        &format!("{:.1}", ratio(loaded - before, cells)),
        "18 of them are cell, rate word and escrow",
    );
    stays(&mut run, world, scale.of(500_000));
}

/// Makes holds, nearly all for different guests, and then confirms them.
fn stays(run: &mut Run, world: World, holds: usize) {
    let mut requests = Requests::new(world, 1, 4_000_000);
    // Filled in advance, so that this list is not counted as the engine's memory.
    let mut all = vec![Living { id: HoldId(1), principal: Principal::Guest(1) }; holds];
    let empty = resident_bytes();
    for some in all.chunks_mut(ENTRY) {
        run.now_ms += ENTRY_MS;
        let drawn = run.holds(&mut requests, some.len(), 900);
        let (commands, living) = entry(&mut requests, drawn);
        assert_eq!(run.apply(commands).1, 0, "holds were refused");
        some.copy_from_slice(&living);
    }
    let held = resident_bytes();
    for some in all.chunks(ENTRY) {
        let confirms = some.iter().map(|hold| confirm(&mut requests, *hold)).collect();
        assert_eq!(run.apply(confirms).1, 0, "confirmations were refused");
    }
    let booked = resident_bytes();
    figure("resident bytes of a live hold with its key", ratio(held - empty, holds));
    figure("further bytes of a booking with its key", ratio(booked - held, holds));
    let each = |bytes| format!("{:.0}", ratio(bytes, holds));
    row("resident bytes per live hold with its key", &each(held - empty), "");
    row(
        "resident bytes per booking with its key",
        &each(booked - held),
        "in addition to its hold, whose terms it shares",
    );
    row(
        "  with its hold and both keys",
        &each(booked - empty),
        "120 of them are encrypted guest data",
    );
}

#[allow(clippy::cast_precision_loss)] // Bytes of one machine's memory.
fn ratio(bytes: usize, count: usize) -> f64 {
    bytes as f64 / count as f64
}
