//! The files of cold records are small, give every row back, and are refused when damaged.

use std::fs;
use std::path::Path;

use holdfast_engine::cold::{Name, Row, blocks_of};
use holdfast_engine::command::{Cold, Hold, Release, SetVersion};
use holdfast_engine::ids::HoldId;
use holdfast_engine::limits::{COLD_GENERATION_BLOCKS, KEY_MS_KEPT};
use holdfast_engine::{Command, Idempotency, Verb, Versioned, codec};
use holdfast_snapshot::backup::{archive_name, is_forgotten};
use holdfast_snapshot::{ArchiveSegment, LoadError, Meta, Shelf, load};
use xxhash_rust::xxh3::xxh3_128;

use crate::world::{OWNER, World, stay};

const BLOCK_ANSWERS: u32 = 128;

#[test]
fn a_hold_with_its_answer_takes_under_100_bytes_and_comes_back_whole() {
    let (mut world, product) = World::open(5);
    world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 2 }));
    world.run(Verb::Cold(Cold::Keep(BLOCK_ANSWERS)));
    let rows = u64::from(BLOCK_ANSWERS) * COLD_GENERATION_BLOCKS;
    for number in 0..rows + 1_000 {
        let random = |nth: u64| xxh3_128(&(number * 3 + nth).to_le_bytes());
        let (id, principal) = (HoldId(random(0)), OWNER);
        let stay = stay(1 + (number % 40) as u16, 1 + (number % 3) as u16);
        let hold = Hold { id, principal, ..world.wish(product, stay, 1) };
        world.now += 1;
        world.apply(vec![
            Command::keyed(Idempotency::of(principal, random(1), random(2)), Verb::Hold(hold)),
            Command::plain(Verb::Release(Release { hold: id, principal })),
        ]);
    }
    let generation = world.writer.take_generations().remove(0);
    let (segment, mut file) = ArchiveSegment::of_generation(&generation).unwrap();
    assert!(segment.bytes < 100 * rows, "{} bytes for each hold", segment.bytes / rows);

    let dir = tempfile::tempdir().unwrap();
    let shelf = Shelf::open(dir.path()).unwrap();
    shelf.put_segment(&segment, &file).unwrap();
    let meta = Meta { index: world.index, segments: vec![segment], ..Meta::default() };
    let (kept, _) = shelf.put(&meta, world.writer.capture().unwrap(), |_| Ok(())).unwrap();
    let loaded = load(&kept.path).unwrap();
    assert_eq!(loaded.writer.digest(), world.writer.digest());
    for (block, rows) in blocks_of(generation.number).zip(&generation.blocks).step_by(9) {
        let read = shelf.read_cold_block(&segment, block).unwrap();
        assert!(read.row(Name::Key(0)).unwrap().is_none());
        for row in rows.iter() {
            assert!(row.names().hold.is_some(), "an answer has left without its hold");
            for name in row.names().each() {
                assert_eq!(loaded.reader.cold_block(name), Some(block));
                assert_eq!(codec::encode(&read.row(name).unwrap().unwrap()), codec::encode(row));
            }
        }
    }

    let end_ms = generation.newest_ms.0 + KEY_MS_KEPT;
    let name = archive_name(&segment);
    assert!(!is_forgotten(&name, end_ms - 1) && is_forgotten(&name, end_ms));
    assert!(!is_forgotten(&name.replace("hfcold", "hfseg"), end_ms));

    for at in [0, 10, 18, 2_000] {
        file[at] ^= 1;
        fs::write(shelf.segment_path(&segment), &file).unwrap();
        assert!(matches!(load(&kept.path), Err(LoadError::Segment(_))), "byte {at}");
        file[at] ^= 1;
    }

    let damaged = shelf.segment_path(&segment).with_extension("damaged");
    let of_archive = dir.path().join(format!("{:020}-{}.damaged", 7, segment.contents));
    for path in [&damaged, &of_archive] {
        fs::write(path, b"").unwrap();
    }
    shelf.remove_forgotten(&world.writer.generations()).unwrap();
    assert!(damaged.exists(), "its generation is not forgotten");
    world.now += 2 * KEY_MS_KEPT;
    world.tick();
    shelf.remove_forgotten(&world.writer.generations()).unwrap();
    assert!(shelf.has_segment(&segment), "a snapshot lists it");
    fs::remove_file(&kept.path).unwrap();
    shelf.remove_forgotten(&world.writer.generations()).unwrap();
    assert!(!shelf.has_segment(&segment) && !damaged.exists() && of_archive.exists());
}

#[test]
fn files_have_version_2_from_rules_3_on_and_a_state_loads_from_both_versions() {
    let (mut world, product) = World::open(5);
    let dir = tempfile::tempdir().unwrap();
    let shelf = Shelf::open(dir.path()).unwrap();
    let mut generations = Vec::new();
    let mut segments = Vec::new();
    for (version, start) in [(2, b"HFCOLD\r\n\x01\x00"), (3, b"HFCOLD\r\n\x02\x00")] {
        world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version }));
        world.run(Verb::Cold(Cold::Keep(1)));
        for _ in 0..2 * COLD_GENERATION_BLOCKS {
            let random = xxh3_128(&world.mint().to_le_bytes());
            let id = HoldId(random);
            let hold = Hold { id, principal: OWNER, ..world.wish(product, stay(1, 1), 1) };
            world.now += 1;
            world.apply(vec![
                Command::keyed(Idempotency::of(OWNER, random, 1), Verb::Hold(hold)),
                Command::plain(Verb::Release(Release { hold: id, principal: OWNER })),
            ]);
        }
        let filled = world.writer.take_generations();
        assert!(!filled.is_empty(), "rules {version}");
        for generation in filled {
            let (segment, file) = ArchiveSegment::of_generation(&generation).unwrap();
            assert!(file.starts_with(start), "rules {version}");
            shelf.put_segment(&segment, &file).unwrap();
            segments.push(segment);
            generations.push(generation);
        }
    }
    let meta = Meta { index: world.index, segments, ..Meta::default() };
    let (kept, _) = shelf.put(&meta, world.writer.capture().unwrap(), |_| Ok(())).unwrap();
    let loaded = load(&kept.path).unwrap();
    assert_eq!(loaded.writer.digest(), world.writer.digest());
    for (generation, segment) in generations.iter().zip(&meta.segments) {
        for (block, rows) in blocks_of(generation.number).zip(&generation.blocks) {
            let read = shelf.read_cold_block(segment, block).unwrap();
            for row in rows.iter() {
                for name in row.names().each() {
                    assert_eq!(loaded.reader.cold_block(name), Some(block));
                    assert_eq!(
                        codec::encode(&read.row(name).unwrap().unwrap()),
                        codec::encode(row)
                    );
                }
            }
        }
    }
}

/// The format must stay readable forever. The files were written when it was made.
#[test]
fn files_of_version_1_give_the_state_and_the_rows_they_were_made_from() {
    let (mut world, product) = World::open(5);
    world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 2 }));
    world.run(Verb::Cold(Cold::Keep(1)));
    for number in 0..100u64 {
        let random = |nth: u64| xxh3_128(&(number * 3 + nth).to_le_bytes());
        let (id, principal) = (HoldId(random(0)), OWNER);
        // Every other hold has no key, and so leaves without an answer.
        let command = |nth: u64, verb: Verb| match number % 2 {
            0 => Command::keyed(Idempotency::of(principal, random(nth), 1), verb),
            _ => Command::plain(verb),
        };
        let hold = Hold { id, principal, ..world.wish(product, stay(1, 1), 1) };
        let release = Release { hold: id, principal };
        world.apply(vec![command(1, Verb::Hold(hold)), command(2, Verb::Release(release))]);
    }
    let generations = world.writer.take_generations();
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/cold-1");
    let shelf = Shelf::at(&fixtures);
    let Some(kept) = shelf.newest().unwrap() else {
        let beside = Path::new(env!("CARGO_TARGET_TMPDIR")).join("cold-1");
        let shelf = Shelf::open(&beside).unwrap();
        let mut meta = Meta { index: world.index, ..Meta::default() };
        for generation in &generations {
            let (segment, file) = ArchiveSegment::of_generation(generation).unwrap();
            shelf.put_segment(&segment, &file).unwrap();
            meta.segments.push(segment);
        }
        shelf.put(&meta, world.writer.capture().unwrap(), |_| Ok(())).unwrap();
        panic!("{} is missing; this is written now: {}", fixtures.display(), beside.display());
    };
    let loaded = load(&kept.path).unwrap();
    assert_eq!(loaded.writer.digest(), world.writer.digest());
    let mut kinds = [false; 3];
    for (generation, segment) in generations.iter().zip(&loaded.meta.segments) {
        for (block, rows) in blocks_of(generation.number).zip(&generation.blocks) {
            let read = shelf.read_cold_block(segment, block).unwrap();
            for row in rows.iter() {
                let name = row.names().each().next().unwrap();
                assert_eq!(codec::encode(&read.row(name).unwrap().unwrap()), codec::encode(row));
                let kind = match row {
                    Row::Answer(..) => 0,
                    Row::Hold(_) => 1,
                    Row::Held { .. } => 2,
                };
                kinds[kind] = true;
            }
        }
    }
    assert_eq!(kinds, [true; 3]);
}
