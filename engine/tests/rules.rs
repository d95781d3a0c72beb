//! What a log means under a version of the rules never changes.
//!
//! `fixtures/rules/` has logs, the answers of each version of the rules to their entries, and the
//! bounds that apply reads. If a test fails here, nodes of this build would diverge from older
//! ones. CONTRIBUTING.md says how to change a rule ("Command rules").

use std::collections::BTreeSet;
use std::path::Path;

use holdfast_engine::command::{Cold, ConfirmFeed, SetVersion};
use holdfast_engine::event::Position;
use holdfast_engine::{Able, Batch, Command, Outcome, Rules, State, Verb, Versioned, codec};
use xxhash_rust::xxh3::xxh3_64;

use crate::bytes::{name, samples};
use crate::determinism;
use crate::outcomes::{ELSEWHERE, every_code, registry, tables};
use crate::world::coverage::Coverage;
use crate::world::logs_of;
use crate::world::traffic::server::RulesSwitch;

/// Bounds that are part of the rules, as written in `limits.rs`.
const BOUNDS: &str = include_str!("fixtures/rules/bounds");

/// The longest log that is kept, in bytes. A longer one proves little more.
const LOG_BYTES_MAX: usize = 64 * 1_024;
/// The largest file of logs that is proposed, in bytes.
const FILE_BYTES_MAX: usize = 400_000;
/// Steps of a log of the server's traffic.
const SERVER_STEPS: usize = 250;

/// Writes a fixture as this build would have it. Returns the command that accepts it.
fn proposed(name: &str, bytes: &[u8]) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, bytes).unwrap();
    format!("cp {} engine/tests/fixtures/rules/{name}", path.display())
}

/// Read at run time, so that accepting a fixture needs no new build.
fn fixture(name: &str) -> Option<Vec<u8>> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/rules");
    std::fs::read(folder.join(name)).ok()
}

/// `1.logs`, `2.logs`, … Add a file if no log contains a new command or refusal, and never change
/// one.
fn files_of_logs() -> Vec<Vec<u8>> {
    (1u32..).map_while(|number| fixture(&format!("{number}.logs"))).collect()
}

fn logs() -> Vec<Vec<Batch>> {
    let files = files_of_logs();
    assert!(!files.is_empty(), "the fixtures are not found");
    files.iter().flat_map(|file| codec::decode::<Vec<Vec<Batch>>>(file).unwrap()).collect()
}

/// Applies a log under a version of the rules. Returns the outcomes of each entry, and a checksum
/// of the final state.
fn apply(log: &[Batch], rules: u32) -> (Vec<Vec<Outcome>>, u64) {
    let (mut writer, reader) = State::new();
    let mut said = Vec::new();
    for (index, entry) in (1..).zip(log) {
        let (mut entry, mut outcomes) = (entry.clone(), Vec::new());
        for command in &mut entry.commands {
            // A log that switches to later rules stays under these.
            if let Verb::SetVersion(SetVersion { of: Versioned::Rules, version }) =
                &mut command.verb
            {
                *version = rules.min(*version);
            }
        }
        if reader.version(Versioned::Rules) != rules {
            // As early as the log can name it.
            let set = SetVersion { of: Versioned::Rules, version: rules };
            entry.commands.push(Command::plain(Verb::SetVersion(set)));
        }
        writer.apply(index, &entry, &mut outcomes, &mut Vec::new());
        outcomes.truncate(log[said.len()].commands.len());
        said.push(outcomes);
    }
    // Leave out the version itself, to compare only its effects.
    let parts = writer.digest().parts().filter(|(name, _)| *name != "versions");
    // The first logs are older than the registry.
    let parts = parts.filter(|part| *part != ("registry", 0));
    let parts: Vec<u128> = parts.map(|(_, sum)| sum).collect();
    (said, xxh3_64(&codec::encode(&parts)))
}

/// A line of a file of answers: the checksum of the state, then one for each entry.
fn line(said: &[Vec<Outcome>], state: u64) -> String {
    let sums =
        said.iter().map(|outcomes| format!(" {:08x}", xxh3_64(&codec::encode(outcomes)) >> 32));
    format!("{state:016x}{}", sums.collect::<String>())
}

/// Describes the first entry or the state that differs.
fn difference((number, log): (usize, &[Batch]), said: &[Vec<Outcome>], lines: [&str; 2]) -> String {
    let [now, was] = lines.map(|line| line.split(' ').skip(1));
    match now.zip(was).position(|(now, was)| now != was) {
        _ if lines[1].is_empty() => format!("log {number} has no answers yet"),
        None => format!("log {number} leads to another state"),
        Some(at) => format!(
            "entry {} of log {number} is answered otherwise:\n{:#?}\nis now answered\n{:#?}",
            at + 1,
            log[at].commands,
            said[at],
        ),
    }
}

/// Says how the answers under a version of the rules differ from its file, if they do.
fn changed_answers(logs: &[Vec<Batch>], rules: u32) -> Option<String> {
    let file = format!("{rules}.answers");
    let golden = String::from_utf8(fixture(&file).unwrap_or_default()).unwrap();
    let golden = golden.lines().chain(std::iter::repeat(""));
    let (mut now, mut differences) = (String::new(), Vec::new());
    for ((number, log), was) in logs.iter().enumerate().zip(golden) {
        let (said, state) = apply(log, rules);
        let line = line(&said, state);
        if line != was {
            differences.push(difference((number, log), &said, [&line, was]));
        }
        now += &format!("{line}\n");
    }
    let first = differences.first()?;
    Some(format!(
        "By rules {rules}, {first}\n({} of {} logs differ.)\n\nNodes of this build would diverge from nodes \
         of older ones. If that was not intended, fix it. If it was, add a new version of the rules: \
         CONTRIBUTING (Command rules) says how. Only for new logs, or while no release has rules {rules}, \
         accept the new answers:\n    {}",
        differences.len(),
        logs.len(),
        proposed(&file, now.as_bytes()),
    ))
}

#[test]
fn the_answers_of_a_version_of_the_rules_never_change() {
    let mut versions = Able::default().versions(Versioned::Rules);
    // The trial format has one version more.
    if holdfast_engine::trial::is_next_format() {
        versions.pop();
    }
    let logs = logs();
    let changed: Vec<_> =
        versions.into_iter().filter_map(|rules| changed_answers(&logs, rules)).collect();
    assert!(changed.is_empty(), "{}", changed.join("\n\n"));
}

#[test]
fn every_version_of_the_rules_changes_some_answers() {
    let versions = Able::default().versions(Versioned::Rules);
    let logs = logs();
    let lines = |rules| logs.iter().map(move |log| apply(log, rules)).map(|it| line(&it.0, it.1));
    let different: BTreeSet<Vec<String>> =
        versions.iter().map(|rules| lines(*rules).collect()).collect();
    assert_eq!(different.len(), versions.len(), "no log shows what a version changes: add one");
}

/// The verbs and the codes of refusals in a set of logs.
fn seen(logs: &[Vec<Batch>]) -> (BTreeSet<&'static str>, BTreeSet<&'static str>) {
    let (mut verbs, mut codes) = (BTreeSet::new(), BTreeSet::new());
    for log in logs {
        verbs.extend(
            log.iter().flat_map(|entry| &entry.commands).map(|command| name(&command.verb)),
        );
        let (said, _) = apply(log, Versioned::Rules.base());
        let refusals = said.iter().flatten().filter_map(Outcome::refusal);
        codes.extend(refusals.map(|refusal| refusal.code.name()));
    }
    (verbs, codes)
}

/// The seeds from 0 to 255 whose traffic gets the most different answers.
const TRAFFIC: [u8; 2] = [116, 210];

/// The logs of all tables of outcomes, and random traffic with keys.
fn logs_of_today() -> Vec<Vec<Batch>> {
    let mut logs = logs_of(|| drop(tables()));
    logs.retain(|log| codec::encode(log).len() <= LOG_BYTES_MAX);
    logs.extend(TRAFFIC.map(|seed| determinism::log_of(seed, 400)));
    let same = SetVersion { of: Versioned::Rules, version: Versioned::Rules.base() };
    let reader = "mirror".to_owned();
    let confirm = ConfirmFeed { reader, upto: Some(Position { index: 1, ordinal: 0 }) };
    let verbs = [Verb::SetVersion(same), Verb::ConfirmFeed(confirm), Verb::Cold(Cold::Keep(2))];
    logs[0].last_mut().unwrap().commands.extend(verbs.map(Command::plain));
    logs.extend(logs_of(registry::every_answer));
    logs
}

/// The uses of numbered rooms that the newest rules accept in none of these logs.
fn missing_room_cases(logs: &[Vec<Batch>]) -> BTreeSet<&'static str> {
    let mut coverage = Coverage::default();
    for log in logs {
        let (said, _) = apply(log, Rules::newest().version());
        let commands = log.iter().flat_map(|entry| &entry.commands);
        for (command, outcome) in commands.zip(said.iter().flatten()) {
            coverage.record(&command.verb, outcome);
        }
    }
    coverage.missing_room_cases()
}

/// A few short logs of the server's traffic. Each has the most of the cases that are still missing.
fn logs_with_room_cases(mut missing: BTreeSet<&'static str>) -> Vec<Vec<Batch>> {
    let mut candidates = Vec::new();
    for seed in 0..=u8::MAX {
        let log = determinism::server_log_of(seed, SERVER_STEPS, RulesSwitch::AtStart);
        if codec::encode(&log).len() <= LOG_BYTES_MAX {
            candidates.push((missing_room_cases(std::slice::from_ref(&log)), log));
        }
    }
    let mut chosen = Vec::new();
    while !missing.is_empty() {
        let best =
            candidates.iter().min_by_key(|(lacking, _)| lacking.intersection(&missing).count());
        let (lacking, log) = best.expect("some log is short enough");
        assert!(!missing.is_subset(lacking), "the server's traffic never has {missing:?}");
        missing.retain(|case| lacking.contains(*case));
        chosen.push(log.clone());
    }
    chosen
}

#[test]
fn the_logs_contain_every_command_and_refusal() {
    let logs = logs();
    let room_cases = missing_room_cases(&logs);
    let (verbs, codes) = seen(&logs);
    let verbs = samples().iter().map(name).filter(|name| !verbs.contains(name)).collect::<Vec<_>>();
    let expected = every_code().into_iter().filter(|code| !ELSEWHERE.contains(code));
    let codes: Vec<_> =
        expected.map(holdfast_engine::Code::name).filter(|name| !codes.contains(name)).collect();
    if verbs.is_empty() && codes.is_empty() && room_cases.is_empty() {
        return;
    }
    let number = files_of_logs().len() + 1;
    let mut new = logs_of_today();
    new.retain(|log| {
        let (has_verbs, has_codes) = seen(std::slice::from_ref(log));
        verbs.iter().any(|it| has_verbs.contains(it))
            || codes.iter().any(|it| has_codes.contains(it))
    });
    new.extend(logs_with_room_cases(room_cases.clone()));
    let file = codec::encode(&new);
    assert!(file.len() <= FILE_BYTES_MAX, "the new logs have {} bytes", file.len());
    panic!(
        "no log has the commands {verbs:?}, the refusals {codes:?} or the cases {room_cases:?}. \
         Add the logs of today's tests, and then their answers:\n    {}",
        proposed(&format!("{number}.logs"), &file),
    );
}

#[test]
fn a_bound_that_apply_reads_never_changes() {
    let file = include_str!("../src/limits.rs");
    let (rules, _) = file.split_once("// No command reads what follows").expect("two parts");
    let now = rules.lines().filter_map(|line| line.strip_prefix("pub const "));
    let now: String = now.flat_map(|line| [line.trim_end_matches(';'), "\n"]).collect();
    let changed: Vec<_> =
        BOUNDS.lines().filter(|was| !now.lines().any(|line| line == *was)).collect();
    assert!(
        now == BOUNDS,
        "Bounds that were changed or removed: {changed:?}. Nodes of two builds would apply different bounds: \
         leave the old one and let `Rules` choose (CONTRIBUTING, Command rules). A new bound, or one that no release \
         has yet, is written down:\n    {}",
        proposed("bounds", now.as_bytes()),
    );
}
