//! Checks that the tests named in `docs/reference/GUARANTEES.md` and `docs/reference/rules.md` exist.
//!
//! It does not judge whether a test proves its rule. Invariant: a promise without a test, and a
//! test that does not exist, are complaints.

use std::collections::BTreeSet;
use std::path::PathBuf;

/// Complaints about the page, given the names of all functions in the sources.
#[must_use]
pub fn unheld(page: &str, functions: &BTreeSet<String>) -> Vec<String> {
    let mut complaints = Vec::new();
    for row in page.lines().filter(|l| l.starts_with("| G")) {
        let cells: Vec<&str> = row.trim_matches('|').split('|').map(str::trim).collect();
        let (Some(label), Some(tests)) = (cells.first(), cells.last()) else { continue };
        let mut names = tests.split('`').skip(1).step_by(2).peekable();
        if names.peek().is_none() {
            complaints.push(format!("docs/reference/GUARANTEES.md: {label} names no test"));
        }
        for name in names.filter(|name| !functions.contains(*name)) {
            complaints.push(format!(
                "docs/reference/GUARANTEES.md: {label} names {name}, which is not a test"
            ));
        }
    }
    complaints
}

/// Complaints about the page of rules, given every source file with the names of its tests. A row's
/// last cell names tests as `path/to/file.rs::test` or `folder::test`, from the workspace's root.
#[must_use]
pub fn unheld_rules(page: &str, files: &[(PathBuf, BTreeSet<String>)]) -> Vec<String> {
    let mut complaints = Vec::new();
    let is_rule = |line: &&str| {
        line.starts_with("| ") && !line.starts_with("| rule |") && !line.starts_with("| ---")
    };
    for row in page.lines().filter(is_rule) {
        let cells: Vec<&str> = row.trim_matches('|').split(" | ").map(str::trim).collect();
        let (Some(rule), Some(tests)) = (cells.first(), cells.last()) else { continue };
        let mut names = tests.split('`').skip(1).step_by(2).peekable();
        if names.peek().is_none() || cells.len() != 2 {
            complaints.push(format!("docs/reference/rules.md: no test for \"{rule}\""));
        }
        for name in names.filter(|name| !is_test(name, files)) {
            complaints.push(format!(
                "docs/reference/rules.md: \"{rule}\" names {name}, which is not a test"
            ));
        }
    }
    complaints
}

fn is_test(name: &str, files: &[(PathBuf, BTreeSet<String>)]) -> bool {
    name.split_once("::").is_some_and(|(file, function)| {
        files.iter().any(|(path, tests)| path.starts_with(file) && tests.contains(function))
    })
}

/// Names of the test functions in a file: with `#[test]` or `#[tokio::test…]`, or in a `proptest!`
/// block.
#[must_use]
pub fn functions(text: &str) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    let mut marked = false;
    for line in text.lines().map(str::trim) {
        if line.starts_with("#[test]") || line.starts_with("#[tokio::test") {
            marked = true;
        } else if let Some((_, rest)) = line.split_once("fn ")
            && marked
        {
            names.extend(rest.split('(').next().map(str::to_owned));
            marked = false;
        }
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_promise_without_an_existing_test_is_reported() {
        let text = "#[test]\nfn real() {}\nfn not_a_test() {}\n";
        let page = "| G1 | a | `real` |\n| G2 | b | |\n| G3 | c | `real`, `not_a_test` |\n";
        let complaints = unheld(page, &functions(text));
        assert_eq!(
            complaints,
            [
                "docs/reference/GUARANTEES.md: G2 names no test",
                "docs/reference/GUARANTEES.md: G3 names not_a_test, which is not a test",
            ]
        );
    }

    #[test]
    fn a_rule_without_an_existing_test_is_reported() {
        let files = [(PathBuf::from("engine/tests/ari.rs"), functions("#[test]\nfn real() {}\n"))];
        let page = "| rule | held by |\n|---|---|\n| a | `engine::real` |\n| b | later |\n\
            | c | `engine/tests/ari.rs::real`, `ari.rs::real`, `real` |\n";
        assert_eq!(
            unheld_rules(page, &files),
            [
                "docs/reference/rules.md: no test for \"b\"",
                "docs/reference/rules.md: \"c\" names ari.rs::real, which is not a test",
                "docs/reference/rules.md: \"c\" names real, which is not a test",
            ]
        );
    }

    #[test]
    fn a_test_with_several_attributes_is_found() {
        let text =
            "#[tokio::test(flavor = \"multi_thread\")]\n#[ignore = \"long\"]\nasync fn far() {";
        assert!(functions(text).contains("far"));
    }
}
