//! A snapshot of a large state: how long it stops apply, and how fast it is written, checked and
//! loaded.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use holdfast_engine::archive;
use holdfast_engine::ids::BookingId;
use holdfast_engine::state::Capture;
use holdfast_snapshot::limits::ARCHIVE_SEGMENT_BYTES;
use holdfast_snapshot::{
    ArchiveCutter, ArchiveSegment, Kept, Meta, Shelf, Summary, WriteError, load, verify,
};

use super::Scale;
use crate::engine_run::{ENTRY, FIRST, Living, Run, START_MS, confirm, entry, release};
use crate::report::{Includes, Latencies, big, row, short, title};
use crate::stopwatch::{rate, timed};
use crate::world::{Requests, World};

/// Entries of holds before the capture, for comparison.
const BEFORE: usize = 2_000;
/// Memory that is touched in advance, in pieces of 64 KiB.
const WARM_PIECES: usize = 6 << 14;

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    let hotels = u32::try_from(scale.of(7_000))?;
    let bookings = scale.of(1_000_000);
    let world = World { nights: 720, ..World::of(hotels, FIRST) };
    let cells = world.room_types_count() as usize * usize::from(world.horizon);
    title("snapshot", Includes::Engine, &format!(
        "{} room-type-nights with one plan and {} bookings. Entries of {ENTRY} holds are continuously
         applied and released again, while the state is captured and written to this disk, synced.
         Everything is read back from the page cache.",
        big(cells as f64), big(bookings as f64),
    ));
    warm(scale);
    let mut engine = Run::load(world, START_MS);
    let mut requests = Requests::new(world, 7, 4_000_000);
    let last = book(&mut engine, &mut requests, bookings).context("some are booked")?;

    let mut alone = Latencies::new();
    for _ in 0..BEFORE / 2 {
        write(&mut engine, &mut requests, &mut alone);
    }
    row("an entry, without a capture", &short(alone.at(0.5)), &alone.summary());

    let shelf = Shelf::open(&scratch.join("snapshots"))?;
    let (mark, capture) = timed(|| engine.writer.capture());
    let capture = capture.context("one at a time")?;
    row("start of the capture", &short(mark), "apply is stopped");
    let expected = engine.writer.digest();
    let mut beside = Latencies::new();
    let (taken, (kept, summary)) = std::thread::scope(|scope| {
        let writing = scope.spawn(|| timed(|| put(&shelf, capture, Archive::default())));
        while !writing.is_finished() {
            write(&mut engine, &mut requests, &mut beside);
        }
        let (time, written) = writing.join().map_err(|_| anyhow::anyhow!("writing panicked"))?;
        anyhow::Ok((time, written?))
    })?;
    row("an entry during the capture", &short(beside.at(0.5)), &beside.summary());
    row("  the longest", &short(beside.at(1.0)), &format!("of {} entries", beside.count()));
    show("written", summary, taken);

    let (time, verified) = timed(|| verify(&kept.path));
    show("checked", verified?.1, time);
    let booking = engine.reader.booking(last).context("it was booked")?;
    let (time, cut) = timed(|| cut(&shelf, &archive::record(&booking), bookings));
    let archived = cut?;
    let label = format!("{} archived bookings into segments", big(bookings as f64));
    row(&label, &short(time), &format!("once; {} files", archived.segments.len()));
    let capture = engine.writer.capture().context("one at a time")?;
    let (time, written) = timed(|| put(&shelf, capture, archived));
    show("  every snapshot with them", written?.1, time);
    drop(engine);
    let (time, loaded) = timed(|| load(&kept.path));
    let loaded = loaded?;
    show("loaded", loaded.summary, time);
    ensure!(loaded.writer.digest() == expected, "the loaded state differs from the captured one");
    Ok(())
}

/// On a virtual machine the first touch of 2 MiB takes milliseconds. The allocator keeps this
/// memory (see `./dev bench`), so the measurements do not include first touches.
fn warm(scale: Scale) {
    let pieces: Vec<Vec<u8>> =
        (0..scale.of(WARM_PIECES)).map(|at| vec![at as u8 | 1; 1 << 16]).collect();
    std::hint::black_box(&pieces);
}

/// Makes this many bookings. Returns the last one.
fn book(engine: &mut Run, requests: &mut Requests, bookings: usize) -> Option<BookingId> {
    let mut last = None;
    for _ in 0..bookings / ENTRY {
        let drawn = engine.holds(requests, ENTRY, 900);
        let (commands, living) = entry(requests, drawn);
        engine.apply(commands);
        last = living.last().map(|hold| BookingId(hold.id.0));
        let confirms = living.into_iter().map(|hold| confirm(requests, hold)).collect();
        engine.apply(confirms);
    }
    last
}

/// One entry that creates holds, and one that releases them; each is measured.
fn write(engine: &mut Run, requests: &mut Requests, times: &mut Latencies) {
    let drawn = engine.holds(requests, ENTRY, 900);
    let (commands, living): (_, Vec<Living>) = entry(requests, drawn);
    times.record(engine.apply(commands).0);
    times.record(engine.apply(living.into_iter().map(release).collect()).0);
}

/// An archive as a snapshot has it.
#[derive(Default)]
struct Archive {
    segments: Vec<ArchiveSegment>,
    /// The records that fill no segment.
    rest: Vec<Vec<u8>>,
}

/// Writes this many copies of a record to segments.
fn cut(shelf: &Shelf, record: &[u8], copies: usize) -> Result<Archive, WriteError> {
    let (mut cutter, mut archive) = (ArchiveCutter::new(ARCHIVE_SEGMENT_BYTES), Archive::default());
    for index in 0..copies as u64 {
        archive.rest.push(record.to_vec());
        if let Some((segment, file)) = cutter.push((index, BookingId(0)), record) {
            shelf.put_segment(&segment, &file)?;
            archive.segments.push(segment);
            archive.rest.clear();
        }
    }
    Ok(archive)
}

fn put(shelf: &Shelf, capture: Capture, archive: Archive) -> Result<(Kept, Summary), WriteError> {
    let (index, Archive { segments, rest }) = (capture.index(), archive);
    let meta = Meta { index, log_time_ms: START_MS.0, segments, ..Meta::default() };
    shelf.put(&meta, capture, |file| rest.iter().try_for_each(|it| file.put_archived(index, it)))
}

fn show(what: &str, summary: Summary, time: Duration) {
    let remark = format!("{}B, {}B/s", big(summary.bytes as f64), big(rate(summary.bytes, time)));
    row(what, &short(time), &remark);
}
