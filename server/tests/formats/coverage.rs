//! The newest release's fixture has every kind of command, record and file.
//!
//! The kinds are read from the sources of their enums, so that a new one cannot be overlooked.

use std::collections::BTreeSet;
use std::fmt::Debug;

use holdfast_engine::Verb;
use holdfast_engine::command::Along;
use holdfast_engine::registry::ARCHIVE_COUNTS;
use holdfast_replication::GroupId;
use holdfast_replication::backup::StoredEntry;
use holdfast_snapshot::backup::Segment;
use regex::Regex;

use crate::formats::{FIXTURES, files, fixture};

const ENUMS: &[(&str, &str)] = &[
    ("Verb", include_str!("../../../engine/src/command.rs")),
    ("Act", include_str!("../../../engine/src/command/decide.rs")),
    ("Along", include_str!("../../../engine/src/command/transact/along.rs")),
    ("Cold", include_str!("../../../engine/src/command/cold.rs")),
    ("Pay", include_str!("../../../engine/src/command/pay.rs")),
    ("Topic", include_str!("../../../engine/src/registry.rs")),
    ("Table", include_str!("../../marketplace/core/src/registry.rs")),
];

/// The kinds that no release has yet. The scenario in `xtask/freeze/` must write them, so that this
/// list is empty again when the next release is frozen.
const UNRELEASED: &[&str] = &[
    "Table::AddressChanges",
    "Table::AddressesGivenUp",
    "Table::Admins",
    "Table::BookingKeys",
    "Table::CardsToDelete",
    "Table::Comparison",
    "Table::Differences",
    "Table::EndedVisits",
    "Table::FirstAdmin",
    "Table::GrantSalts",
    "Table::Grants",
    "Table::KeyFingerprint",
    "Table::LateSteps",
    "Table::Ownerships",
    "Table::RejectedClaimants",
    "Table::Revocations",
    "Table::Slips",
];

/// The kinds that the scenario cannot put into a backup's log.
const OUT_OF_REACH: &[&str] = &[
    // These need an external issuer, or a live key, which is refused beside the mock provider.
    "Table::Enrolments",
    "Table::LiveAccount",
    // Only earlier releases or rules write these.
    "Verb::AddRoomType",
    "Verb::Cancel",
    "Verb::ChangeHotel",
    "Verb::Modify",
    "Verb::NoShow",
    // These precede the first snapshot, with which a backup begins.
    "Verb::Genesis",
    "Verb::SetVersion",
    // A restore writes these into a snapshot.
    "Table::Forks",
    "Table::SkippedReceiptNumbers",
    // Only tests send it.
    "Cold::Keep",
    // These need S3.
    "Table::ImportedObjects",
    "Table::PhotosAwaited",
];

fn newest_release() -> &'static str {
    FIXTURES.last().unwrap().0
}

#[test]
fn the_newest_fixture_has_every_command_and_every_table() {
    let logged = logged_kinds(newest_release());
    let variant = Regex::new(r"(?m)^    ([A-Z]\w*)(?: = (\d+))?").unwrap();
    let mut lacking = BTreeSet::new();
    for (name, source) in ENUMS {
        let (_, rest) = source.split_once(&format!("pub enum {name} {{")).unwrap();
        let (body, _) = rest.split_once("\n}").unwrap();
        for found in variant.captures_iter(body) {
            // The log knows a table only by its number.
            let logged_as = found.get(2).map_or(&found[1], |number| number.as_str());
            if !logged.contains(&format!("{name}::{logged_as}")) {
                lacking.insert(format!("{name}::{}", &found[1]));
            }
        }
    }
    let lacking: BTreeSet<&str> = lacking.iter().map(String::as_str).collect();
    let excused: BTreeSet<&str> = UNRELEASED.iter().chain(OUT_OF_REACH).copied().collect();
    assert_eq!(lacking, excused, "add a new kind to UNRELEASED, and to xtask/freeze/");
}

#[test]
fn the_newest_fixture_has_every_kind_of_file() {
    let stored = files(&fixture(newest_release()));
    for (folder, extensions) in [
        ("data", "hfsnap hffeed hfaudit hfref jpg webp"),
        ("data/log/archive", "sst"),
        ("backup", "hfsnap hfman hflog hfaudit hferase hffiles hflist"),
        ("cold/data", "hfcold"),
        ("cold/backup", "hfcold"),
    ] {
        for extension in extensions.split(' ') {
            let mut paths = stored.keys().filter(|path| path.starts_with(folder));
            let is_there = paths.any(|path| path.extension().is_some_and(|it| it == extension));
            assert!(is_there, "{folder} has no .{extension} file");
        }
    }
}

/// The kinds in the logs of a release's backups, such as `Verb::Hold` and `Table::5`.
fn logged_kinds(release: &str) -> BTreeSet<String> {
    let mut kinds = BTreeSet::new();
    for (path, bytes) in files(&fixture(release)) {
        if path.extension().is_none_or(|it| it != "hflog") {
            continue;
        }
        let segment = Segment::read(&bytes).unwrap();
        for (index, value) in segment.entries() {
            let entry = StoredEntry::read(GroupId(0), index, value).unwrap();
            let Some(batch) = entry.batch().unwrap() else { continue };
            kinds.extend(batch.commands.iter().flat_map(|command| kinds_in(&command.verb)));
        }
    }
    kinds
}

fn kinds_in(verb: &Verb) -> Vec<String> {
    let mut kinds = vec![kind("Verb", verb)];
    match verb {
        Verb::Cold(cold) => kinds.push(kind("Cold", cold)),
        Verb::Decide(decide) => kinds.push(kind("Act", &decide.act)),
        Verb::Transact(transact) => {
            let written = transact.writes.iter().filter(|(_, value)| value.is_some());
            kinds.extend(written.map(|(key, _)| kind("Table", &key.table)));
            kinds.extend(transact.notes.iter().map(|note| kind("Topic", &note.topic)));
            kinds.extend(transact.along.iter().map(|along| kind("Along", along)));
            match &transact.along {
                Some(Along::Pay(pay)) => kinds.push(kind("Pay", pay)),
                // Apply itself writes this table.
                Some(Along::Archive(_)) => kinds.push(kind("Table", &ARCHIVE_COUNTS)),
                _ => {}
            }
        }
        _ => {}
    }
    kinds
}

fn kind(enum_name: &str, value: &impl Debug) -> String {
    let text = format!("{value:?}");
    format!("{enum_name}::{}", text.split(['(', ' ']).next().unwrap())
}
