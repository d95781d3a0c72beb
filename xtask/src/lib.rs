//! The commands of `./dev`, and the rules of this repository as checks (`tidy`).
//!
//! It knows the product only from outside, and is linked into nothing.

use std::env;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use anyhow::{Result, bail};
use xshell::{Shell, cmd};

mod browser;
mod cargo;
mod check;
mod ci;
mod cloud;
mod delivery;
mod deploy;
mod drill;
mod fuzz;
mod install;
mod kube;
mod package;
mod quick;
mod release;
mod released;
mod schedules;
mod scripts;
mod simulation;
mod soak;
pub mod stages;
mod test;
pub mod tidy;

const USAGE: &str = include_str!("usage.txt");

/// The root of the workspace. `./dev` names it, because cargo does not rebuild a checkout that was
/// copied or moved.
#[must_use]
pub fn root() -> &'static Path {
    static ROOT: LazyLock<PathBuf> = LazyLock::new(|| {
        let compiled = || Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("");
        env::var_os("XTASK_ROOT").map_or_else(compiled, PathBuf::from)
    });
    &ROOT
}

/// Runs the command that the first argument names.
pub fn run(arguments: &[String]) -> Result<()> {
    let name = arguments.first().map_or("help", String::as_str);
    let command: fn(&Shell, &[String]) -> Result<()> = match name {
        "help" | "-h" | "--help" => {
            print!("{USAGE}");
            return Ok(());
        }
        "demo" => demo,
        "test" => test::run,
        "ci" => ci::run,
        "quick" => quick::run,
        "check" => |sh, _| check::all(sh),
        "fix" => |sh, _| check::fix(sh),
        "freeze" => released::freeze,
        "package" => package::run,
        "publish" => delivery::publish,
        "deploy" => delivery::deploy,
        "preview" => delivery::preview,
        "gate" => delivery::gate,
        "workflows" => delivery::workflows,
        "schedules" => |sh, _| schedules::Checkers::build(sh).map(|built| built.check(sh)),
        "simulations" => |sh, _| simulation::Simulator::build(sh).map(|built| built.check(sh)),
        "simulate" => simulation::simulate,
        "upgrade" => |sh, _| test::upgrade(sh),
        "clients" => |sh, _| test::clients(sh, &cargo::debug_binary(sh)?, &[]),
        "journeys" => |sh, options| browser::journeys(sh, &cargo::debug_binary(sh)?, options),
        "soak" => soak::run,
        "fuzz" => fuzz::run,
        "browser" => browser::all,
        "shots" => browser::shots,
        "release" => |sh, _| release::build(sh),
        "bench" => release::bench,
        "drill" => drill::run,
        "image" => deploy::image,
        "kube" => kube::run,
        "cloud" => cloud::run,
        "load" => deploy::load,
        _ => bail!("no such command: {name}\n\n{USAGE}"),
    };
    let sh = Shell::new()?;
    sh.change_dir(root());
    install::prepare(&sh)?;
    command(&sh, &arguments[1..])
}

fn demo(sh: &Shell, arguments: &[String]) -> Result<()> {
    stages::say("building Holdfast; the first build takes about 8 minutes on two cores");
    let binary = cargo::demo_binary(sh)?;
    Err(Command::from(cmd!(sh, "{binary} demo {arguments...}")).exec().into())
}

/// Splits a leading number off the arguments.
fn leading_number(arguments: &[String], default: u64) -> (u64, &[String]) {
    let split = arguments.split_first().and_then(|(first, rest)| Some((first.parse().ok()?, rest)));
    split.unwrap_or((default, arguments))
}
