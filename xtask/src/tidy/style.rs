//! Rules for the form of source files.
//!
//! Checks what a reader notices: an opening comment and meaningful file names. The compiler, clippy
//! and reviewers judge the code itself.

use std::path::Path;

/// Names that say nothing about a file's contents.
const EMPTY_NAMES: [&str; 9] =
    ["util", "utils", "common", "helper", "helpers", "manager", "managers", "misc", "stuff"];

/// Split in two parts, so that this file follows its own rule.
const UNFINISHED: [&str; 5] = [
    concat!("TO", "DO"),
    concat!("FIX", "ME"),
    concat!("XX", "X:"),
    concat!("to", "do!("),
    concat!("unimple", "mented!("),
];

/// Not allowed in the engine outside tests: clocks, files, sockets, threads, async.
const IMPURE: [&str; 9] = [
    "std::fs",
    "std::net",
    "std::env",
    "std::process",
    "std::thread",
    "SystemTime",
    "Instant::now",
    "async fn",
    "println!(",
];

/// The one file of the engine that reads the environment, in debug builds only.
const TRIAL: &str = "engine/src/trial.rs";

/// The modules that the engine's storage may use. They know nothing about hotels.
const BELOW_STORAGE: [&str; 4] = ["hash", "prefetch", "storage", "sync"];

/// The only place where the server's tests create clients: it checks every reply against the API
/// description.
const DESCRIBED: &str = "testkit/src/described.rs";

/// Lints that the crates below the server must deny in their `lib.rs`.
const DENIED_BELOW_SERVER: [&str; 3] =
    ["clippy::unwrap_used", "clippy::indexing_slicing", "clippy::cast_possible_truncation"];

/// Complaints about one file; `path` is relative to the workspace's root.
#[must_use]
pub fn file(path: &Path, text: &str) -> Vec<String> {
    let shown = path.display();
    let mut complaints = Vec::new();
    if !text.starts_with("//! ") {
        complaints.push(format!("{shown}: does not open with //!"));
    }
    if path.file_name().is_some_and(|n| n == "mod.rs") {
        complaints.push(format!("{shown}: foo.rs beside foo/, no mod.rs"));
    }
    for part in path.iter().filter_map(|p| Path::new(p).file_stem()?.to_str()) {
        if EMPTY_NAMES.contains(&part) {
            complaints.push(format!("{shown}: '{part}' names nothing"));
        }
    }
    let production = before_tests(text);
    for (at, line) in text.lines().enumerate() {
        for word in UNFINISHED.iter().filter(|w| line.contains(*w)) {
            complaints.push(format!("{shown}:{}: {word}", at + 1));
        }
    }
    if path.starts_with("engine/src") && path != Path::new(TRIAL) {
        complaints.extend(impurities(path, production));
    }
    if path.starts_with("engine/src/storage") {
        complaints.extend(upward_uses(path, production));
    }
    if path.starts_with("server/tests")
        || path.starts_with("server/testkit") && !path.ends_with(DESCRIBED)
    {
        let unseen = text.contains("Client::new(");
        complaints
            .extend(unseen.then(|| format!("{shown}: a client that {DESCRIBED} does not see")));
    }
    complaints
}

/// Complaints about missing denials of lints in a crate's `lib.rs`.
#[must_use]
pub fn denies(folder: &str, lib: &str) -> Vec<String> {
    let missing = DENIED_BELOW_SERVER.iter().filter(|lint| !lib.contains(**lint));
    missing.map(|lint| format!("{folder}/src/lib.rs: does not deny {lint}")).collect()
}

fn impurities(path: &Path, production: &str) -> Vec<String> {
    let mut complaints = Vec::new();
    for (at, line) in production.lines().enumerate() {
        let code = line.split("//").next().unwrap_or(line);
        for word in IMPURE.iter().filter(|w| code.contains(*w)) {
            complaints.push(format!("{}:{}: {word} in the engine", path.display(), at + 1));
        }
    }
    complaints
}

/// Modules above storage that a file of the engine's storage uses.
fn upward_uses(path: &Path, production: &str) -> Vec<String> {
    let uses = production.match_indices("crate::").filter_map(|(at, found)| {
        let rest = &production[at + found.len()..];
        let module = rest.split(|c: char| !c.is_alphanumeric() && c != '_').next()?;
        (!BELOW_STORAGE.contains(&module)).then_some(module)
    });
    uses.map(|module| format!("{}: names {module}, which lies above storage", path.display()))
        .collect()
}

/// The file up to its test module, which is always at the end.
pub(crate) fn before_tests(text: &str) -> &str {
    text.find("#[cfg(test)]\nmod ").map_or(text, |at| &text[..at])
}

#[cfg(test)]
mod tests {
    use super::*;

    const OPENING: &str = "//! Owns this.\n";

    #[test]
    fn a_file_without_an_opening_comment_is_reported() {
        assert_eq!(file(Path::new("server/src/a.rs"), "use x;\n").len(), 1);
        assert!(file(Path::new("server/src/a.rs"), OPENING).is_empty());
    }

    #[test]
    fn meaningless_names_and_mod_rs_are_reported() {
        for path in ["server/src/utils.rs", "server/src/helpers/a.rs", "server/src/a/mod.rs"] {
            assert_eq!(file(Path::new(path), OPENING).len(), 1, "{path}");
        }
    }

    #[test]
    fn unfinished_work_is_reported_with_its_line() {
        let text = format!("{OPENING}// {}: later\n", UNFINISHED[0]);
        let complaints = file(Path::new("server/src/a.rs"), &text);
        assert_eq!(complaints, [format!("server/src/a.rs:2: {}", UNFINISHED[0])]);
    }

    #[test]
    fn a_clock_in_the_engine_is_reported_except_in_comments_and_tests() {
        let clock = format!("{OPENING}let t = SystemTime::now();\n");
        assert_eq!(file(Path::new("engine/src/a.rs"), &clock).len(), 1);
        assert!(file(Path::new("server/src/a.rs"), &clock).is_empty());
        let comment = format!("{OPENING}// never SystemTime\n");
        assert!(file(Path::new("engine/src/a.rs"), &comment).is_empty());
        let test = format!("{OPENING}#[cfg(test)]\nmod tests {{\nuse std::thread;\n}}\n");
        assert!(file(Path::new("engine/src/a.rs"), &test).is_empty());
    }

    #[test]
    fn storage_that_uses_modules_above_it_is_reported() {
        let text = format!("{OPENING}use crate::sync::lock;\nuse crate::ids::HotelIx;\n");
        assert_eq!(file(Path::new("engine/src/storage/a.rs"), &text).len(), 1);
        assert!(file(Path::new("engine/src/state/a.rs"), &text).is_empty());
    }

    #[test]
    fn a_client_without_checked_replies_is_reported() {
        let text = format!("{OPENING}let client = Client::new(url, limits);\n");
        assert_eq!(file(Path::new("server/tests/a.rs"), &text).len(), 1);
        assert!(file(Path::new("server/testkit/src/described.rs"), &text).is_empty());
        assert!(file(Path::new("server/src/a.rs"), &text).is_empty());
    }

    #[test]
    fn a_missing_lint_denial_is_reported() {
        assert_eq!(denies("engine", "#![deny(clippy::unwrap_used)]").len(), 2);
    }
}
