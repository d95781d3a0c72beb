//! `./dev deploy`, `preview`, `gate`, `publish` and `workflows`: what GitHub Actions calls.
//!
//! The programs are in `deploy/delivery`, and `docs/operating/delivery.md` describes them.

use anyhow::Result;
use xshell::{Shell, cmd};

use crate::stages::{independent_stage, stage};
use crate::{cargo, install};

pub fn deploy(sh: &Shell, arguments: &[String]) -> Result<()> {
    python(sh, "deploy", arguments)
}

pub fn preview(sh: &Shell, arguments: &[String]) -> Result<()> {
    python(sh, "preview", arguments)
}

pub fn gate(sh: &Shell, arguments: &[String]) -> Result<()> {
    python(sh, "gate", arguments)
}

pub fn publish(sh: &Shell, arguments: &[String]) -> Result<()> {
    python(sh, "publish", arguments)
}

/// Lints the workflows, and tests the programs that they call on real nodes.
pub fn workflows(sh: &Shell, arguments: &[String]) -> Result<()> {
    install::packages(sh, &[("shellcheck", "command -v shellcheck")])?;
    install::python_program(sh, "zizmor", "zizmor==1.32.0")?;
    independent_stage("actionlint and zizmor", || python(sh, "lint", &[]));
    let binary = cargo::given_binary_or(sh, arguments, cargo::debug_binary)?;
    sh.set_var("HOLDFAST_TEST_BUILD", binary);
    stage("rollouts, previews and signatures", || python(sh, "tests", &[]))
}

fn python(sh: &Shell, program: &str, arguments: &[String]) -> Result<()> {
    install::packages(sh, &[install::PYTHON])?;
    let script = crate::root().join("deploy/delivery/run.sh");
    Ok(cmd!(sh, "{script} {program} {arguments...}").quiet().run()?)
}
