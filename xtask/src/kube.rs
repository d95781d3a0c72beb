//! The Helm chart: its checks, and `./dev kube`, which runs it on a Kubernetes of one node.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use crate::install::{self, Package};
use crate::stages::{independent_stage, skip, stage};
use crate::{cargo, released};

const CHECK: &str = "the Helm chart";

const SYSTEM_TOOLS: [Package; 4] = [
    ("iproute2", "command -v ip"),
    ("openssl", "command -v openssl"),
    ("binutils", "command -v strip"),
    install::PYTHON,
];

/// Lints and renders the chart.
pub fn check_chart(sh: &Shell) -> Result<()> {
    if install::helm(sh)? {
        let script = crate::root().join("deploy/helm/check.sh");
        independent_stage(CHECK, || Ok(cmd!(sh, "{script}").run()?));
    } else {
        skip(CHECK, "helm is missing, and micromamba could not install it");
    }
    Ok(())
}

pub fn run(sh: &Shell, arguments: &[String]) -> Result<()> {
    ensure!(
        install::is_root(sh),
        "a kubelet and its containers need root: run `sudo {} kube`",
        std::env::current_exe()?.display()
    );
    ensure!(
        install::succeeds(sh, "command -v micromamba") && install::helm(sh)?,
        "Kubernetes and helm come from conda-forge: install micromamba, and run the command again"
    );
    install::packages(sh, &SYSTEM_TOOLS)?;
    let trial = &crate::root().join("deploy/helm/trial");
    let tools = &sh.create_dir(install::cache().join("kubernetes"))?;
    stage("installing Kubernetes", || Ok(cmd!(sh, "{trial}/tools.sh {tools}").run()?))?;
    let binary = cargo::given_binary_or(sh, arguments, cargo::debug_binary)?;
    let released = released::binary(sh, released::BEFORE_AUTOPILOT, "dev")?;
    stage("the chart on Kubernetes", || {
        Ok(cmd!(sh, "{trial}/run.sh {tools} {trial}/steps.py {binary} {released}").run()?)
    })
}
