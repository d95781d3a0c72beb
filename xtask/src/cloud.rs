//! `./dev cloud`: Terraform's checks, and a trial of staging on an emulator with real nodes.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use crate::cargo;
use crate::install::{self, Package};
use crate::stages::{independent_stage, skip, stage};

const TRIAL: &str = "deploy/terraform/trial";
const QUICK_CHECK: &str = "Terraform's format and lints";
const STATIC_CHECKS: [&str; 4] = ["lint", "validate", "test", "scan"];

const SYSTEM_TOOLS: [Package; 4] = [
    ("iproute2", "command -v ip"),
    ("openssl", "command -v openssl"),
    install::PYTHON,
    install::POSTGRES,
];

fn has_micromamba(sh: &Shell) -> bool {
    install::succeeds(sh, "command -v micromamba")
}

fn check(sh: &Shell, name: &str) -> Result<()> {
    let script = crate::root().join(TRIAL).join("check.sh");
    Ok(cmd!(sh, "{script} {name}").run()?)
}

/// The part that needs no provider, which is a download of hundreds of megabytes.
pub fn check_quickly(sh: &Shell) {
    if has_micromamba(sh) {
        independent_stage(QUICK_CHECK, || check(sh, "lint"));
    } else {
        skip(QUICK_CHECK, "micromamba, which installs the tools, is missing");
    }
}

pub fn run(sh: &Shell, arguments: &[String]) -> Result<()> {
    ensure!(
        has_micromamba(sh),
        "Terraform's tools come from conda-forge: install micromamba, and run the command again"
    );
    let is_static = arguments.first().is_some_and(|first| first == "--static");
    ensure!(
        is_static || install::is_root(sh),
        "the trial's network namespace needs root: add --static, or run `sudo {} cloud`",
        std::env::current_exe()?.display()
    );
    for name in STATIC_CHECKS {
        independent_stage(&format!("Terraform: {name}"), || check(sh, name));
    }
    if is_static {
        return Ok(());
    }
    install::packages(sh, &SYSTEM_TOOLS)?;
    let binary = cargo::given_binary_or(sh, arguments, cargo::debug_binary)?;
    let script = crate::root().join(TRIAL).join("run.sh");
    stage("staging on an emulator, with real nodes", || Ok(cmd!(sh, "{script} {binary}").run()?))
}
