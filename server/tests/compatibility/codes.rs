//! The words that programs branch on: types of events, and error codes with their statuses.

use std::collections::BTreeSet;

use holdfast_api_types::problem::codes::{BLOCKERS, FIELDS, LINES, PROBLEMS};
use holdfast_marketplace::events::Access;
use holdfast_replication::feed::Kind;

use super::assert_list_is_kept;

#[test]
fn every_released_event_type_exists_and_still_reaches_partners() {
    let mut lines = BTreeSet::new();
    for &kind in Kind::ALL {
        lines.insert(kind.name().to_owned());
        if Access::of(kind).is_some() {
            lines.insert(format!("{} for partners", kind.name()));
        }
    }
    assert_list_is_kept("events.txt", &lines);
}

#[test]
fn every_released_error_code_keeps_its_statuses() {
    let mut lines = BTreeSet::new();
    for known in PROBLEMS.into_iter().chain([FIELDS, BLOCKERS, LINES]).flatten() {
        lines.insert(known.code.to_owned());
        lines.extend(known.statuses.iter().map(|status| format!("{} {status}", known.code)));
    }
    assert_list_is_kept("errors.txt", &lines);
}
