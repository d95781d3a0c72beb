//! The bytes of stored records never change: a node must read what earlier builds have written.

use holdfast_engine::Principal;
use holdfast_engine::codec::{Encode, decode, encode};

use crate::imports::findings::Findings;
use crate::imports::inbox::Imported;
use crate::imports::instructions::Instructions;
use crate::imports::job::{Job, Page};
use crate::imports::queue::Queue;
use crate::registry::Row;

const FILE: (u128, u64) = (1, 2);
const CSV: &str = r#""text/csv""#;
const ERROR: &str = r#"{"line":2,"code":"a","pointer":"","detail":"b"}"#;

#[track_caller]
fn read<R: Row>(table: u8, fields: impl Encode) -> R {
    assert_eq!(R::TABLE as u8, table);
    decode(&encode(&fields)).unwrap()
}

#[test]
fn a_stored_mark_of_an_imported_object_stays_readable() {
    let Imported(expires_ms) = read(61, 7u64);
    assert_eq!(expires_ms.0, 7);
}

#[test]
fn a_stored_job_stays_readable() {
    let whose = (3u128, 4u128, 5u128, Principal::Admin(6), None::<()>);
    let asked = (FILE, CSV, ("gzip", Some(*b"THB"), r#""dmy""#), true, r#""th""#, 7u64);
    let counts = r#"{"lines":9,"applied":9,"unchanged":0,"superseded":0,"stale":0,"rejected":0,
        "complete":false}"#;
    let unsettled = (2u64, (0u32, 11u64, Some((*b"THB", [1i64, 2]))), (1u32, ERROR));
    let end = Some((12u64, r#"{"code":"a","detail":"b"}"#, (FILE, true, 13u64)));
    let job: Job = read(15, (whose, asked, 8u64, (10u64, counts, unsettled), end));
    assert_eq!([job.hotel.0, job.partner.0, job.share.0], [3, 4, 5]);
    assert_eq!([job.created_ms.0, job.step, job.progress.bytes_read], [7, 8, 10]);
    assert_eq!(job.end.unwrap().report.changes, 13);

    let changes = r#"[{"room_type":"a","night":"b","field":"c","before":null,"after":1}]"#;
    let page: Page = read(17, (format!("[{ERROR}]"), changes));
    assert_eq!((page.errors.0.len(), page.changes.0.len()), (1, 1));
}

#[test]
fn a_stored_queue_stays_readable() {
    let upload = (3u128, 4u128, 5u128, CSV, 6u64, 7u64, Some(FILE));
    let queue: Queue = read(18, (vec![(5u128, FILE)], vec![upload]));
    let upload = &queue.uploads[0];
    assert_eq!([upload.id.0, upload.partner.0, upload.share.0], [3, 4, 5]);
    assert_eq!([upload.bytes, upload.expires_ms.0], [6, 7]);
}

#[test]
fn stored_instructions_and_findings_stay_readable() {
    let instructions: Instructions = read(80, (r#"{"columns":{"Net":"price"}}"#, false, false));
    assert!(!instructions.is_default());
    assert!(Instructions::default().meaning().is_empty(), "released requests keep their keys");

    let understood =
        r#"{"sheets":[],"is_grid":true,"columns":[],"skipped_rows":[],"skipped_count":0}"#;
    let findings: Findings = read(81, (r#"{"is_line_by_line":true,"index":7}"#, understood));
    assert!(findings.circumstances.0.is_line_by_line && findings.understood.0.unwrap().is_grid);
}
