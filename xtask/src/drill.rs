//! `./dev drill`: three failures on local processes, while guests book.

use anyhow::{Context, Result};
use xshell::{Shell, cmd};

use crate::stages::stage;
use crate::{cargo, install};

const NO_CONDA: &str =
    "SeaweedFS and Mailpit come from conda-forge: install micromamba, and run the command again";

/// Installs the S3 server, the mail catcher and the queue in the versions of `deploy/compose.yaml`.
/// The variables `WEED` and `MAILPIT` then name the first two, and `ministack` is on the PATH.
pub fn install_servers(sh: &Shell) -> Result<()> {
    let weed = install::from_conda(sh, "seaweedfs", "4.18", "weed").context(NO_CONDA)?;
    let mailpit = install::from_conda(sh, "mailpit", "1.30.1", "mailpit").context(NO_CONDA)?;
    sh.set_var("WEED", weed);
    sh.set_var("MAILPIT", mailpit);
    install::python_program(sh, "ministack", "ministack==1.5.33")
}

pub fn run(sh: &Shell, arguments: &[String]) -> Result<()> {
    install::packages(sh, &[install::CURL, install::POSTGRES, install::PYTHON])?;
    install::unpacked(sh, "haproxy", &["haproxy"])?;
    install_servers(sh)?;
    let binary = cargo::given_binary_or(sh, arguments, cargo::debug_binary)?;
    let script = crate::root().join("deploy/drill/run.sh");
    stage("the drills", || Ok(cmd!(sh, "{script} {binary}").run()?))
}
