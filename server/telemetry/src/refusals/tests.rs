//! Tests of what is kept of refusals, and for how long.

use std::fs;

use holdfast_api_types::problem::{Blocker, codes};
use holdfast_engine::ids::{HotelId, RatePlanId, RoomTypeId};
use holdfast_engine::limits::HOLD_LINES_MAX;
use tempfile::TempDir;

use super::*;
use crate::limits::{REFUSAL_BLOCKERS_MAX, REFUSALS_KEPT, REFUSALS_PER_FILE_MAX};

const HOUR: u64 = 3_600_000;
const NOW: u64 = 500_000 * HOUR;
const ALL: Filter = Filter { id: None, code: None, since_ms: 0, until_ms: u64::MAX, limit: 9 };

fn open(dir: &TempDir) -> Refusals {
    Refusals::new(dir.path().to_owned())
}

fn file(dir: &TempDir, number: usize) -> PathBuf {
    dir.path().join(format!("{number:010}.hfref"))
}

fn refused(problem: &Problem, trace: u128, at_ms: u64) -> Refused<'_> {
    Refused { at_ms, trace, caller: None, method: "GET", path: "/", problem }
}

fn note(refusals: &Refusals, code: &str, trace: u128, at_ms: u64) {
    refusals.note(&refused(&Problem::conflict(code, ""), trace, at_ms));
}

fn traces(refusals: &Refusals, filter: &Filter, now_ms: u64) -> Vec<u128> {
    let found = refusals.find(filter, 1, now_ms).unwrap();
    found.iter().map(|it| u128::from_str_radix(&it.trace_id, 16).unwrap()).collect()
}

#[test]
fn refusals_are_found_newest_first_whether_written_or_queued() {
    let dir = TempDir::new().unwrap();
    let refusals = open(&dir);
    note(&refusals, "a", 1, NOW - 1);
    note(&refusals, "b", 2, NOW);
    refusals.write(NOW).unwrap();
    note(&refusals, "a", 3, NOW + 1);
    refusals.write(NOW).unwrap();
    note(&refusals, "a", 4, NOW + 2);
    let found = |filter| traces(&refusals, &filter, NOW);
    assert_eq!(found(ALL), [4, 3, 2, 1]);
    assert_eq!(found(Filter { limit: 2, ..ALL }), [4, 3]);
    assert_eq!(found(Filter { id: Some(2), ..ALL }), [2]);
    assert_eq!(found(Filter { code: Some("a".into()), ..ALL }), [4, 3, 1]);
    assert_eq!(found(Filter { since_ms: NOW, until_ms: NOW + 1, ..ALL }), [3, 2]);
    assert_eq!(refusals.by_code(NOW).unwrap(), [("a".into(), 2), ("b".into(), 1)].into());
}

#[test]
fn a_refusal_is_shown_for_seven_days_and_deleted_within_the_next_hour() {
    let dir = TempDir::new().unwrap();
    let refusals = open(&dir);
    let end = NOW + REFUSALS_KEPT_MS;
    note(&refusals, "a", 1, NOW);
    refusals.write(end).unwrap();
    assert_eq!(traces(&refusals, &ALL, end), [1]);
    assert!(traces(&refusals, &ALL, end + 1).is_empty());
    refusals.write(end + HOUR).unwrap();
    assert!(!file(&dir, 0).exists());
}

#[test]
fn a_file_is_deleted_when_a_million_refusals_are_newer() {
    let dir = TempDir::new().unwrap();
    let refusals = open(&dir);
    let problem = Problem::conflict("a", "");
    let add = |refusals: &Refusals, count| {
        (0..count).for_each(|_| refusals.note(&refused(&problem, 1, NOW)));
        refusals.write(NOW).unwrap();
        refusals.by_code(0).unwrap()["a"] as usize
    };
    add(&refusals, 2 * REFUSALS_PER_FILE_MAX);
    for number in 2..REFUSALS_KEPT / REFUSALS_PER_FILE_MAX {
        fs::hard_link(file(&dir, 1), file(&dir, number)).unwrap();
    }
    let refusals = open(&dir);
    let almost = REFUSALS_PER_FILE_MAX - 1;
    assert_eq!(add(&refusals, almost), REFUSALS_KEPT + almost);
    assert_eq!(add(&refusals, 1), REFUSALS_KEPT);
    assert!(!file(&dir, 0).exists());
}

#[test]
fn a_cut_or_damaged_frame_hides_neither_earlier_refusals_nor_those_after_a_restart() {
    let dir = TempDir::new().unwrap();
    let refusals = open(&dir);
    (1..=2).for_each(|trace| note(&refusals, "a", trace, NOW));
    refusals.write(NOW).unwrap();
    let whole = fs::read(file(&dir, 0)).unwrap();
    for at in whole.len() / 2..whole.len() {
        let mut damaged = whole.clone();
        damaged[at] ^= 1;
        for bytes in [&whole[..at], &damaged] {
            fs::write(file(&dir, 0), bytes).unwrap();
            let refusals = open(&dir);
            note(&refusals, "a", 3, NOW);
            refusals.write(NOW).unwrap();
            assert_eq!(traces(&open(&dir), &ALL, NOW), [3, 1], "byte {at}");
            fs::remove_file(file(&dir, 1)).unwrap();
        }
    }
}

#[test]
fn writing_continues_after_a_failure() {
    let dir = TempDir::new().unwrap();
    let refusals = Refusals::new(dir.path().join("missing/refusals"));
    note(&refusals, "a", 1, NOW);
    assert!(refusals.write(NOW).is_err());
    fs::create_dir(dir.path().join("missing")).unwrap();
    note(&refusals, "a", 2, NOW);
    refusals.write(NOW).unwrap();
    assert_eq!(traces(&refusals, &ALL, NOW), [2]);
}

#[test]
fn the_largest_refusal_is_kept_until_the_queue_is_full() {
    let code = codes::BLOCKERS.iter().map(|it| it.code).max_by_key(|it| it.len()).unwrap();
    let kind = RoomTypeId(u128::MAX);
    let plan = RatePlanId(u128::MAX);
    let blocker = Blocker {
        code: code.into(),
        night: Some("2027-04-13".into()),
        layer: format!("room_type:{kind}"),
        detail: "".into(),
        message: "".into(),
    };
    let mut problem =
        Problem::conflict(code, "").with_blockers(vec![blocker; REFUSAL_BLOCKERS_MAX + 1]);
    problem.sought.hotel = Some(HotelId(u128::MAX));
    problem.sought.lines = vec![(kind, plan, u16::MAX); HOLD_LINES_MAX];
    // As long as the longest path, a caller and a stay together.
    let path = "/".repeat(120);
    let largest = Refused { path: &path, ..refused(&problem, u128::MAX, NOW) };
    let dir = TempDir::new().unwrap();
    let refusals = open(&dir);
    refusals.note(&largest);
    let found = &refusals.find(&ALL, 1, NOW).unwrap()[0];
    assert_eq!((found.blockers.len(), found.more_blockers), (REFUSAL_BLOCKERS_MAX, 1));
    let fit = REFUSALS_QUEUED_BYTES_MAX / refusals.queue.lock().frames.len();
    (0..fit).for_each(|_| refusals.note(&largest));
    assert_eq!(refusals.by_code(0).unwrap()[code], fit as u64);
}

#[test]
fn only_a_few_refusals_of_a_flood_are_kept() {
    let began = clock::instant();
    let dir = TempDir::new().unwrap();
    let refusals = open(&dir);
    (0..10_000).for_each(|_| note(&refusals, "rate.exceeded", 1, NOW));
    let kept = refusals.by_code(0).unwrap()["rate.exceeded"];
    let per_s = u64::from(FLOOD_REFUSALS_PER_S_MAX);
    assert!((per_s..=per_s * (began.elapsed().as_secs() + 2)).contains(&kept), "{kept}");
}

#[test]
fn the_bytes_of_a_record_never_change() {
    let mut buffer = [0; REFUSAL_BYTES_MAX];
    let problem = Problem::conflict("a", "not kept");
    let frame = Record::of(&refused(&problem, 7, 5)).frame(&mut buffer).unwrap();
    assert_eq!(frame[..2], [20, 0]);
    assert_eq!(frame[6..], *b"\x05\x01a\xfb\x99\x01\x07\0\x03GET\x01/\0\0\0\0\0\0");
}
