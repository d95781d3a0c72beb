//! `./dev release` and `./dev bench`: the build with LTO and PGO, and the benchmarks.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;

use anyhow::{Context, Result};
use xshell::{Shell, cmd};

use crate::cargo;
use crate::install::{self, Package};
use crate::stages::{say, stage};

/// The benchmarks that the build is optimised for. What they do not run is optimised for size.
const LOAD: &str = "http ari engine parts search explain calendar verify snapshot durable feed";

/// What the benchmarks measure beside us; each run starts servers of its own.
const PEERS: [Package; 3] = [
    install::POSTGRES,
    ("redis-server", "command -v \"${REDIS_SERVER:-redis-server}\""),
    ("wrk", "command -v wrk"),
];

/// Counts how often each branch is taken under load, and builds again with these counts.
pub fn build(sh: &Shell) -> Result<()> {
    let sources = sources_digest(sh)?;
    let merge = profdata(sh)?;
    let counts = dist_dir(sh).join("counts");
    // The name changes with the sources, because cargo does not watch the file.
    let merged = counts.join(format!("{sources}.profdata"));
    sh.remove_path(&counts)?;
    sh.remove_path(dist_dir(sh).join("sources"))?;
    // The profile is the same in both builds: it is part of the names by which counts are found.
    // Only the slow optimisation of the whole is left out.
    let flags =
        format!("'-Cprofile-generate={}', '-Clto=off', '-Clinker-plugin-lto=no'", counts.display());
    stage("building with counters", || compile(sh, &flags, &["--bin=bench"]))?;
    sh.set_var("LLVM_PROFILE_FILE", counts.join("%p-%m.profraw"));
    sh.set_var("HOLDFAST_BUILD", "profile `dist`, with LTO and PGO");
    stage("the load to optimise for", || {
        sh.cmd(program(sh, "bench")?).arg("--quick").args(LOAD.split(' ')).run()?;
        let raw = sh.read_dir(&counts)?;
        Ok(cmd!(sh, "{merge} merge -o {merged} {raw...}").quiet().run()?)
    })?;
    let flags = format!("'-Cprofile-use={}'", merged.display());
    stage("building for this load", || compile(sh, &flags, &["--bin=holdfast", "--bin=bench"]))?;
    sh.write_file(dist_dir(sh).join("sources"), sources)?;
    say(&format!("built {}", program(sh, "holdfast")?.display()));
    Ok(())
}

pub fn bench(sh: &Shell, arguments: &[String]) -> Result<()> {
    install::packages(sh, &PEERS)?;
    install::unpacked(sh, "etcd-server", &["etcd"])?;
    // Memory is kept once it was touched. Otherwise every figure measures the hypervisor.
    sh.set_var("MIMALLOC_PURGE_DELAY", "-1");
    if let Ok(built_from) = sh.read_file(dist_dir(sh).join("sources"))
        && built_from == sources_digest(sh)?
    {
        return Ok(sh.cmd(program(sh, "bench")?).args(arguments).run()?);
    }
    say("building the benchmarks without LTO and PGO; run `./dev release` first for those");
    Ok(cmd!(sh, "cargo run --release --locked -p holdfast-benches -- {arguments...}").run()?)
}

/// The flags of this build differ, so it shares nothing with the others.
fn dist_dir(sh: &Shell) -> PathBuf {
    cargo::target_dir(sh).join("dist")
}

fn host(sh: &Shell) -> Result<String> {
    Ok(cmd!(sh, "rustc --print host-tuple").read()?)
}

fn program(sh: &Shell, name: &str) -> Result<PathBuf> {
    Ok(dist_dir(sh).join(host(sh)?).join("dist").join(name))
}

/// With a named target, build scripts and macros do not get the flags, and are built once.
fn compile(sh: &Shell, flags: &str, binaries: &[&str]) -> Result<()> {
    let host = host(sh)?;
    cmd!(sh, "cargo build --locked --workspace --profile dist --target {host} {binaries...}")
        .args(["--config", &format!("target.{host}.rustflags = [{flags}]")])
        .env("CARGO_TARGET_DIR", dist_dir(sh))
        .run()?;
    Ok(())
}

/// A digest of all files but the documents.
fn sources_digest(sh: &Shell) -> Result<String> {
    let files = cmd!(sh, "git ls-files -z -c -o --exclude-standard -- :!docs :!*.md").read()?;
    let mut files: Vec<&str> = files.split('\0').collect();
    files.sort_unstable();
    let mut hasher = DefaultHasher::new();
    for file in files {
        (file, sh.read_binary_file(file).ok()).hash(&mut hasher);
    }
    Ok(format!("{:016x}", hasher.finish()))
}

/// The tool that merges counts, for the compiler's version of LLVM: rustup's, or else Debian's.
fn profdata(sh: &Shell) -> Result<PathBuf> {
    let libraries = PathBuf::from(cmd!(sh, "rustc --print target-libdir").read()?);
    let of_rustup = libraries.join("../bin/llvm-profdata");
    if of_rustup.exists() || install::succeeds(sh, "rustup component add llvm-tools") {
        return Ok(of_rustup);
    }
    let version = cmd!(sh, "rustc -vV").read()?;
    let major = version.split("LLVM version: ").nth(1).and_then(|rest| rest.split('.').next());
    let major = major.context("rustc does not name its version of LLVM")?;
    if !install::succeeds(sh, &format!("command -v llvm-profdata-{major}")) {
        install::apt_install(sh, &[&format!("llvm-{major}")])?;
    }
    Ok(format!("llvm-profdata-{major}").into())
}
