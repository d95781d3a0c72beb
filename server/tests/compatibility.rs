//! A program that was written against a release keeps working (docs/reference/compatibility.md).
//!
//! `released/<commit>/` has the interfaces of each release. Those files are never changed.
//! **Invariant:** nothing in them is removed or newly required, unless `exceptions` says why.

mod api;
mod codes;
mod columns;
mod commands;
mod configuration;
mod exceptions;
mod metrics;

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use regex::Regex;

use self::exceptions::{EXCEPTIONS, Exception};

/// Fails if `breaks_since` finds a break in any release's copy of `file`.
fn assert_no_breaks(file: &str, breaks_since: impl Fn(&str) -> Vec<String>) {
    let released = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released");
    let copies = fs::read_dir(&released).unwrap().map(|entry| entry.unwrap().path().join(file));
    let copies: Vec<_> = copies.filter(|copy| copy.exists()).collect();
    assert!(!copies.is_empty(), "no release has {file}");
    for copy in copies {
        let name = copy.strip_prefix(&released).unwrap().to_str().unwrap();
        let exceptions: Vec<_> = EXCEPTIONS.iter().filter(|it| it.file == name).collect();
        let breaks = breaks_since(&fs::read_to_string(&copy).unwrap());
        let complaints = complaints(breaks, &exceptions);
        assert!(
            complaints.is_empty(),
            "this build breaks programs that rely on {name}; see docs/reference/compatibility.md:\n{}",
            complaints.join("\n")
        );
    }
}

/// The breaks that have no exception, and the exceptions that have no break.
fn complaints(mut breaks: Vec<String>, exceptions: &[&Exception]) -> Vec<String> {
    let mut unused = Vec::new();
    for Exception { pattern, reason, .. } in exceptions {
        let regex = Regex::new(pattern).unwrap();
        let before = breaks.len();
        breaks.retain(|line| !regex.is_match(line));
        if breaks.len() == before {
            unused.push(format!("remove the exception that matches nothing: {reason}"));
        }
    }
    [breaks, unused].concat()
}

/// Fails if this build's list lacks a line of a release's, or has a new requirement.
fn assert_list_is_kept(file: &str, current: &BTreeSet<String>) {
    assert_no_breaks(file, |frozen| list_breaks(frozen, current));
}

/// A line `A requires B` is a break if it is new and `A` is not; any other line, if it is gone.
fn list_breaks(frozen: &str, current: &BTreeSet<String>) -> Vec<String> {
    let frozen: BTreeSet<&str> = frozen.lines().collect();
    let mut breaks = Vec::new();
    for &line in &frozen {
        if !line.contains(" requires ") && !current.contains(line) {
            breaks.push(format!("`{line}` is gone"));
        }
    }
    for line in current {
        if let Some((subject, requirement)) = line.split_once(" requires ")
            && frozen.contains(subject)
            && !frozen.contains(line.as_str())
        {
            breaks.push(format!("`{subject}` newly requires {requirement}"));
        }
    }
    breaks
}

#[test]
#[should_panic(expected = "`hold.created` is gone")]
fn a_build_that_lacks_a_released_line_fails() {
    assert_no_breaks("events.txt", |frozen| list_breaks(frozen, &BTreeSet::new()));
}

#[test]
fn a_list_may_grow_but_no_line_may_change() {
    let current = ["hotels.id text", "hotels.stars bigint", "hotels.phone text"];
    let current = BTreeSet::from(current.map(str::to_owned));
    let breaks = list_breaks("hotels.id text\nhotels.stars integer\n", &current);
    assert_eq!(breaks, ["`hotels.stars integer` is gone"]);
}

#[test]
fn an_exception_excuses_only_what_it_matches_and_must_match_something() {
    let exception = Exception { file: "", pattern: "^a ", reason: "a was wrong" };
    let breaks = vec!["a is gone".to_owned(), "b is gone".to_owned()];
    assert_eq!(complaints(breaks, &[&exception]), ["b is gone"]);
    let unused = complaints(Vec::new(), &[&exception]);
    assert_eq!(unused, ["remove the exception that matches nothing: a was wrong"]);
}
