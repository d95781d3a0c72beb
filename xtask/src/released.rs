//! Released commits: their binaries, and `./dev freeze`, which records their data and interfaces.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use xshell::{Shell, TempDir, cmd};

use crate::tidy::sdk;
use crate::{cargo, install};

/// The last release, from which a cluster must upgrade node by node.
pub const LAST: &str = "51ed3714";
/// The last release without batches and autopilot, with which benchmarks and the chart compare.
pub const BEFORE_AUTOPILOT: &str = "e0886f9d";

/// `xtask/freeze/` records what the release's binary tells.
pub fn freeze(sh: &Shell, arguments: &[String]) -> Result<()> {
    let (name, rest) = arguments.split_first().context("usage: ./dev freeze COMMIT [BINARY]")?;
    let revision = format!("{name}^{{commit}}");
    let commit = cmd!(sh, "git rev-parse --verify --quiet --short=8 {revision}").read();
    let commit = &commit.ok().with_context(|| format!("{name} is no commit of this clone"))?;
    let list = format!("server/tests/released/{commit}/sdk.txt");
    ensure!(!sh.path_exists(&list), "{name} is frozen already, and its files never change");
    let items = sdk::of_checkout(checkout(sh, commit)?.path())?;
    install::packages(
        sh,
        &[install::PYTHON, install::POSTGRES, ("faketime", "command -v faketime")],
    )?;
    let binary = cargo::given_binary_or(sh, rest, |sh| binary(sh, commit, "dev"))?;
    cmd!(sh, "python3 -B xtask/freeze/main.py {commit} {binary}").run()?;
    let lines = String::from_iter(items.into_iter().map(|line| line + "\n"));
    Ok(sh.write_file(list, lines)?)
}

/// The binary that `HOLDFAST_RELEASED_BUILD` names, or else one that is built from the history.
pub fn binary(sh: &Shell, commit: &str, profile: &str) -> Result<PathBuf> {
    if let Some(named) = sh.var_os("HOLDFAST_RELEASED_BUILD") {
        return Ok(crate::root().join(named));
    }
    let binary = install::cache().join(format!("holdfast-{commit}-{profile}"));
    if !binary.exists() {
        let work = checkout(sh, commit)?;
        let _inside = sh.push_dir(work.path());
        cmd!(sh, "cargo build --locked --package holdfast-server --target-dir target")
            .args(["--profile", profile])
            .env("HOST_CXX", crate::root().join("xtask/cxx/c++"))
            .run()?;
        let folder = if profile == "dev" { "debug" } else { profile };
        cmd!(sh, "install -D target/{folder}/holdfast {binary}").run()?;
    }
    Ok(binary)
}

fn checkout(sh: &Shell, commit: &str) -> Result<TempDir> {
    let work = sh.create_temp_dir()?;
    let path = work.path();
    cmd!(sh, "git clone --quiet --no-checkout . {path}").quiet().run()?;
    cmd!(sh, "git -C {path} checkout --quiet {commit}").quiet().run()?;
    Ok(work)
}
