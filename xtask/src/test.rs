//! `./dev test`, and how every command runs tests.

use std::path::Path;

use anyhow::Result;
use serde_json::Value;
use xshell::{Cmd, Shell, cmd};

use crate::ci;
use crate::install::{self, CURL, JQ, NODE, POSTGRES, PYTHON};
use crate::stages::stage;

/// The tests that run a second time, with the trial version of every format.
const OF_FORMATS: &str = "test(encoding) | (binary(=engine) & test(/^rules::/))";

/// The tests that are not ignored. They need no other program, not even nextest.
pub fn run(sh: &Shell, options: &[String]) -> Result<()> {
    build(sh)?;
    // So that a test which starts another program fails on machines that have that program too.
    sh.set_var("HOLDFAST_TEST_NO_TOOLS", "1");
    stage("tests", || {
        Ok(cmd!(sh, "cargo test --workspace --locked --no-fail-fast {options...}").run()?)
    })
}

/// Builds all tests. The shell keeps the settings, so that later commands find this build fresh.
pub fn build(sh: &Shell) -> Result<()> {
    // Everything is built once, so what a later build could reuse would only cost time.
    set_default(sh, "CARGO_INCREMENTAL", "0");
    // A panic names its line without debug information too.
    set_default(sh, "CARGO_PROFILE_DEV_DEBUG", "false");
    // Most processes of the tests are small and short, and clearing huge pages would be much of their work.
    set_default(sh, "MIMALLOC_ALLOW_THP", "0");
    sh.set_var("RUSTC_WORKSPACE_WRAPPER", crate::root().join("xtask/rustc-for-tests"));
    stage("building the tests", || Ok(cmd!(sh, "cargo test --workspace --locked --no-run").run()?))
}

/// Installs nextest, and the programs that tests start.
pub fn install_tools(sh: &Shell) -> Result<()> {
    let ip = ("iproute2", "command -v ip");
    let kill = ("procps", "command -v pgrep");
    install::packages(sh, &[POSTGRES, PYTHON, NODE, CURL, JQ, ip, kill])?;
    install::cargo_tool(sh, &install::NEXTEST)?;
    install::unpacked(sh, "prometheus", &["prometheus", "promtool"])?;
    install::unpacked(sh, "nginx", &["nginx"])?;
    install::unpacked(sh, "haproxy", &["haproxy"])?;
    install::unpacked(sh, "pgbouncer", &["pgbouncer"])?;
    for folder in ["issuers", "reports", "receivers"] {
        let script = crate::root().join("server/tests").join(folder).join("run.sh");
        cmd!(sh, "{script}").quiet().run()?;
    }
    Ok(())
}

/// A subcommand of nextest for the tests that `filter` selects.
pub fn nextest<'sh>(sh: &'sh Shell, subcommand: &str, filter: &str) -> Cmd<'sh> {
    cmd!(sh, "cargo-nextest nextest {subcommand} --workspace --locked --cargo-quiet -E {filter}")
}

/// The names of the tests that a `nextest list` selects.
pub fn names(list: Cmd<'_>) -> Result<Vec<String>> {
    let list: Value = serde_json::from_str(&list.arg("--message-format=json").read()?)?;
    let suites = list["rust-suites"].as_object().into_iter().flat_map(|suites| suites.values());
    let tests = suites.filter_map(|suite| suite["testcases"].as_object()).flatten();
    let selected = tests.filter(|(_, test)| test["filter-match"]["status"] == "matches");
    Ok(selected.map(|(name, _)| name.clone()).collect())
}

pub fn next_formats(sh: &Shell) -> Result<()> {
    Ok(ci::with_ignored(sh, OF_FORMATS).env("HOLDFAST_TEST_FORMAT", "next").run()?)
}

pub fn upgrade(sh: &Shell) -> Result<()> {
    install_tools(sh)?;
    next_formats(sh)?;
    Ok(ci::with_ignored(sh, "test(/^(formats|compatibility|faults::upgrade)::/)").run()?)
}

pub fn clients(sh: &Shell, binary: &Path, options: &[String]) -> Result<()> {
    install::packages(sh, &[PYTHON, NODE, CURL, JQ])?;
    let script = crate::root().join("server/tests/clients/run.sh");
    Ok(cmd!(sh, "{script} {binary} {options...}").run()?)
}

fn set_default(sh: &Shell, variable: &str, value: impl AsRef<std::ffi::OsStr>) {
    if sh.var_os(variable).is_none() {
        sh.set_var(variable, value);
    }
}
