//! `./dev quick`: the tests of what has changed, and then its lints.
//!
//! A changed file selects all tests of its own crate. Below `server/`, it also selects the server's
//! tests that are named after it or after a folder of its path. `./dev test` and `./dev ci` run
//! the rest.

use std::collections::BTreeSet;

use anyhow::{Context, Result};
use xshell::{Shell, cmd};

use crate::stages::stage;
use crate::{check, ci, test, tidy};

/// Folders whose tests have other names than they have.
const TESTED_AS: [(&str, &[&str]); 8] = [
    ("accounts", &["auth", "teams"]),
    ("blobs", &["backup", "stores", "uploads"]),
    ("images", &["photos"]),
    ("inventory", &["ari", "calendar"]),
    ("receipts", &["credit_notes"]),
    ("payments", &["cards", "deposits", "transfers"]),
    ("telemetry", &["traces", "refusals", "metrics"]),
    ("web", &["pages"]),
];

/// Parts of a path that name a layer, and so no test in particular.
const LAYERS: [&str; 7] = ["server", "src", "tests", "api", "core", "guest", "http"];

/// The rules of the repository, and whether the generated files are up to date.
const ALWAYS: &str = "package(=xtask) | test(the_checked_in_description_is)";

/// For a file of the server that no test is named after.
const GENERAL: &str = "test(/^(api::problems|guest::journey|writes)::/)";

pub fn run(sh: &Shell, files: &[String]) -> Result<()> {
    let files = if files.is_empty() { changed(sh)? } else { files.to_vec() };
    test::install_tools(sh)?;
    let all_tests = stage("building the tests", || {
        test::names(test::nextest(sh, "list", "binary(=server)").arg("--run-ignored=all"))
    })?;
    let packages = packages()?;
    let mut filters = BTreeSet::from([ALWAYS.to_owned()]);
    filters.extend(files.iter().flat_map(|file| filters_of(file, &packages, &all_tests)));
    let filter = Vec::from_iter(filters).join(" | ");
    stage("tests", || Ok(ci::with_ignored(sh, &filter).run()?))?;
    stage("format", || check::format(sh))?;
    stage("clippy", || check::clippy(sh))
}

/// What differs from the last commit, or else what that commit changed.
fn changed(sh: &Shell) -> Result<Vec<String>> {
    let mut files = cmd!(sh, "git diff --name-only HEAD").read()?;
    files += "\n";
    files += &cmd!(sh, "git ls-files --others --exclude-standard").read()?;
    if files.trim().is_empty() {
        files = cmd!(sh, "git diff --name-only HEAD~1").read()?;
    }
    Ok(files.lines().filter(|file| !file.is_empty()).map(str::to_owned).collect())
}

/// The folder and the name of each package.
fn packages() -> Result<Vec<(String, String)>> {
    let named = |member: tidy::dependencies::Member| {
        let name = member.manifest["package"]["name"].as_str().context("a package has a name")?;
        Ok((member.folder.clone(), name.to_owned()))
    };
    tidy::members(crate::root())?.into_iter().map(named).collect()
}

/// Filters of nextest for one file, given the names of the server's tests.
fn filters_of(file: &str, packages: &[(String, String)], tests: &[String]) -> Vec<String> {
    if file.starts_with("fuzz/") {
        return vec!["binary(=fuzz)".to_owned()];
    }
    let around = packages.iter().filter(|(folder, _)| file.starts_with(&format!("{folder}/")));
    let Some((_, package)) = around.max_by_key(|(folder, _)| folder.len()) else {
        return Vec::new();
    };
    let mut filters = vec![format!("(package(={package}) - binary(=server))")];
    if !file.starts_with("server/") {
        return filters;
    }
    let stems = file.split('/').filter_map(|part| part.split('.').next());
    let mut words: Vec<&str> = stems.filter(|stem| !LAYERS.contains(stem)).collect();
    let aliases = TESTED_AS.iter().filter(|(folder, _)| words.contains(folder));
    let aliases: Vec<&str> = aliases.flat_map(|(_, names)| *names).copied().collect();
    words.extend(aliases);
    let is_named = |module: &str| {
        words.iter().any(|word| word.trim_end_matches('s') == module.trim_end_matches('s'))
    };
    let modules = tests.iter().filter_map(|test| Some(test.rsplit_once("::")?.0));
    let modules: BTreeSet<&str> = modules.filter(|path| path.split("::").any(is_named)).collect();
    if modules.is_empty() {
        filters.push(GENERAL.to_owned());
    }
    filters.extend(modules.iter().map(|module| format!("test(/^{module}::/)")));
    filters
}

#[cfg(test)]
mod tests {
    use super::*;

    fn selected(file: &str) -> Vec<String> {
        let tests = ["api::payments::a", "guest::cards::b", "guest::holds::c"].map(String::from);
        filters_of(file, &packages().unwrap(), &tests)
    }

    #[test]
    fn a_change_to_payments_runs_their_own_tests_and_the_servers() {
        let expected = [
            "(package(=holdfast-marketplace-core) - binary(=server))",
            "test(/^api::payments::/)",
            "test(/^guest::cards::/)",
        ];
        assert_eq!(selected("server/marketplace/core/src/payments/stripe/api.rs"), expected);
    }

    #[test]
    fn a_file_that_no_test_is_named_after_runs_the_general_ones() {
        assert_eq!(selected("server/api-types/src/hold.rs")[1..], ["test(/^guest::holds::/)"]);
        assert_eq!(selected("server/marketplace/core/src/clock.rs")[1..], [GENERAL]);
        assert_eq!(selected("snapshot/src/file.rs").len(), 1);
        assert_eq!(selected("fuzz/seeds/bodies.txt"), ["binary(=fuzz)"]);
        assert!(selected("README.md").is_empty());
    }
}
