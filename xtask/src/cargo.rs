//! Builds programs, and finds them.
//!
//! Debug builds name the whole workspace and choose by target. A package that is built alone has
//! other features, so all that it depends on would be compiled again.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use xshell::{Shell, cmd};

/// Builds the program with one small test, so that its dependencies are those of all tests.
const WITH_FEATURES_OF_TESTS: [&str; 6] =
    ["build", "--workspace", "--bin", "holdfast", "--test", "tidy"];

pub fn target_dir(sh: &Shell) -> PathBuf {
    crate::root().join(sh.var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// The binary of `./dev demo`, in which only the busy paths are optimised.
pub fn demo_binary(sh: &Shell) -> Result<PathBuf> {
    let command = [&WITH_FEATURES_OF_TESTS[..], &["--config", ".cargo/demo.toml"]].concat();
    let built = executable(sh, "holdfast", &command)?;
    // The tests' build takes the first name. Removing the second leaves a running demo alone.
    let kept = sh.create_dir(target_dir(sh).join("demo"))?.join("holdfast");
    sh.remove_path(&kept)?;
    sh.copy_file(built, &kept)?;
    Ok(kept)
}

/// The binary of `./dev package --quick`: optimised like the demo's, but without the features that
/// the tests' dependencies switch on. With one of those, a log at the level `debug` would have the
/// mirror's SQL statements, including the verifier of a password.
pub fn quick_binary(sh: &Shell) -> Result<PathBuf> {
    let command =
        ["build", "--profile=quick", "--package=holdfast-server", "--config", ".cargo/demo.toml"];
    executable(sh, "holdfast", &command)
}

/// The binary with the profile `release`, which has neither LTO nor PGO.
pub fn release_binary(sh: &Shell) -> Result<PathBuf> {
    executable(sh, "holdfast", &["build", "--release", "--package", "holdfast-server"])
}

/// The binary that tests run.
pub fn debug_binary(sh: &Shell) -> Result<PathBuf> {
    executable(sh, "holdfast", &WITH_FEATURES_OF_TESTS)
}

pub fn test_binary(sh: &Shell, name: &str, options: &[&str]) -> Result<PathBuf> {
    executable(sh, name, &[&["build", "--workspace", "--test", name], options].concat())
}

/// The binary that the command line names, or else the one that `build` makes.
pub fn given_binary_or(
    sh: &Shell,
    arguments: &[String],
    build: impl FnOnce(&Shell) -> Result<PathBuf>,
) -> Result<PathBuf> {
    let Some(given) = arguments.first() else { return build(sh) };
    let path = crate::root().join(given);
    ensure!(path.is_file(), "{given} is not a program; name a build of holdfast, or nothing");
    Ok(path)
}

fn executable(sh: &Shell, name: &str, command: &[&str]) -> Result<PathBuf> {
    let messages =
        cmd!(sh, "cargo {command...} --locked --message-format=json-render-diagnostics").read()?;
    let mut messages = messages.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let built = messages.find(|it| it["target"]["name"] == name && it["executable"].is_string());
    let path = built.and_then(|message| Some(message["executable"].as_str()?.into()));
    path.with_context(|| format!("cargo built no program {name}"))
}
