//! The pages in Chromium. `server/tests/browser/README.md` explains the harness.

use std::ffi::OsStr;
use std::path::Path;

use anyhow::Result;
use xshell::Shell;

use crate::cargo;
use crate::install::{self, Package};
use crate::stages::{independent_stage, stage};

pub const PACKAGES: [Package; 4] = [
    install::NODE,
    ("chromium-headless-shell", "test -x \"${CHROMIUM:-/usr/bin/chromium-headless-shell}\""),
    // For Thai that the pages' own font does not set, such as in the browser's controls.
    ("fontconfig", "command -v fc-list"),
    ("fonts-noto-core", "fc-list :lang=th | grep -q ."),
];

/// The whole browser, for the options that `all` gives.
const CHROMIUM: Package = ("chromium", "test -x \"${CHROMIUM:-/usr/bin/chromium}\"");

pub fn journeys(sh: &Shell, binary: &Path, options: &[impl AsRef<OsStr>]) -> Result<()> {
    install::packages(sh, &PACKAGES)?;
    if options.iter().any(|it| matches!(it.as_ref().to_str(), Some("--matrix" | "--measure"))) {
        install::packages(sh, &[CHROMIUM])?;
    }
    let harness = crate::root().join("server/tests/browser/run.sh");
    Ok(sh.cmd(harness).arg(binary).args(options).run()?)
}

pub fn all(sh: &Shell, arguments: &[String]) -> Result<()> {
    let binary = cargo::given_binary_or(sh, arguments, cargo::release_binary)?;
    independent_stage("journeys in every language and size", || {
        journeys(sh, &binary, &["--matrix"])
    });
    let reports = cargo::target_dir(sh).join("lighthouse").display().to_string();
    stage("Lighthouse, bytes and long tasks", || {
        journeys(sh, &binary, &["--measure", "--shots", &reports])
    })
}

/// Replaces each screenshot in `docs/img` with a new one. To add one, copy it there from `target/shots`.
pub fn shots(sh: &Shell, arguments: &[String]) -> Result<()> {
    let binary = cargo::given_binary_or(sh, arguments, cargo::debug_binary)?;
    let made = cargo::target_dir(sh).join("shots").display().to_string();
    sh.remove_path(&made)?;
    let shoot = |options: &[&str]| {
        journeys(sh, &binary, &[&["--small", "--shots", &made], options].concat())
    };
    stage("shots: English", || shoot(&["--lang", "en"]))?;
    stage("shots: Thai", || shoot(&["--lang", "th", "--only", "find", "--only", "book"]))?;
    for old in sh.read_dir("docs/img")? {
        let name = old.file_name().unwrap_or_default();
        sh.copy_file(Path::new(&made).join(name), &old)?;
    }
    Ok(())
}
