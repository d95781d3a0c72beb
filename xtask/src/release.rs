//! `./dev release` and `./dev bench`: the build with LTO and PGO, and the benchmarks.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;

use anyhow::{Context, Result};
use xshell::{Shell, cmd};

use crate::install::{self, Package};
use crate::stages::{say, stage};
use crate::{cargo, released};

/// The benchmarks that the build is optimised for. What they do not run is optimised for size.
const LOAD: &str = "marketplace-one marketplace-three targets-single targets-batches targets-bookings \
    flash pages ari engine parts explain calendar verify snapshot restart durable feed";

/// Counters keep functions that nobody calls, and some of those name the parts of RocksDB that
/// `xtask/cxx/c++` leaves out.
const UNUSED_MAY_BE_MISSING: &str = "-Clink-arg=-Wl,--unresolved-symbols=ignore-all,-z,lazy";

/// Without it, LLD scatters the functions that the load runs among all the others.
const HOT_CODE_TOGETHER: &str = "-Clink-arg=-Wl,-z,keep-text-section-prefix";

/// What the benchmarks measure beside us; each run starts servers of its own.
const PEERS: [Package; 1] = [install::POSTGRES];

/// The variable that names a peer's program, the program and its package, and conda-forge's version.
const REDIS_AND_VALKEY: [(&str, &str, &str); 2] =
    [("REDIS_SERVER", "redis-server", "8.8.0"), ("VALKEY_SERVER", "valkey-server", "9.1.0")];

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
    let flags = format!(
        "'-Cprofile-generate={}', '-Clto=off', '-Clinker-plugin-lto=no', '{UNUSED_MAY_BE_MISSING}'",
        counts.display()
    );
    stage("building with counters", || compile(sh, &flags, &["--bin=bench"]))?;
    sh.set_var("LLVM_PROFILE_FILE", counts.join("%p-%m.profraw"));
    sh.set_var("HOLDFAST_BUILD", "profile `dist`, with LTO and PGO");
    stage("the load to optimise for", || {
        // Other seeds and another mix than those that are measured.
        let training = sh.cmd(program(sh, "bench")?).env("HOLDFAST_BENCH_TRAINING", "1");
        training.arg("--quick").args(LOAD.split(' ')).run()?;
        let raw = sh.read_dir(&counts)?;
        Ok(cmd!(sh, "{merge} merge -o {merged} {raw...}").quiet().run()?)
    })?;
    let flags = format!("'-Cprofile-use={}', '{HOT_CODE_TOGETHER}'", merged.display());
    stage("building for this load", || compile(sh, &flags, &["--bin=holdfast", "--bin=bench"]))?;
    sh.write_file(dist_dir(sh).join("sources"), sources)?;
    say(&format!("built {}", program(sh, "holdfast")?.display()));
    Ok(())
}

/// The binary that is packaged. It is built unless the last build had the same sources.
pub fn dist_binary(sh: &Shell) -> Result<PathBuf> {
    let binary = program(sh, "holdfast")?;
    let built_from = sh.read_file(dist_dir(sh).join("sources")).unwrap_or_default();
    if built_from != sources_digest(sh)? || !binary.is_file() {
        say("building with LTO and PGO, which takes long; `./dev package --quick` does without");
        build(sh)?;
    }
    Ok(binary)
}

pub fn bench(sh: &Shell, arguments: &[String]) -> Result<()> {
    install::packages(sh, &PEERS)?;
    install_redis_and_valkey(sh);
    install::unpacked(sh, "etcd-server", &["etcd"])?;
    let has = |option: &str| arguments.iter().any(|argument| argument == option);
    // With a binary that is named, no other is built.
    let may_build = !has("--binary");
    let mut arguments_with_builds = arguments.to_vec();
    if !has("--released")
        && (has("scale") || has("scale-hotels"))
        && (may_build || sh.var_os("HOLDFAST_RELEASED_BUILD").is_some())
    {
        match released::binary(sh, released::BEFORE_AUTOPILOT, "release") {
            Ok(path) => {
                arguments_with_builds.extend(["--released".to_owned(), path.display().to_string()]);
            }
            Err(error) => say(&format!("no build of the earlier release is measured: {error:#}")),
        }
    }
    run_benchmarks(sh, &arguments_with_builds)
}

/// Runs the program as `release` built it, on the binary of that build unless another is named.
pub fn run_benchmarks(sh: &Shell, arguments: &[String]) -> Result<()> {
    if let Ok(built_from) = sh.read_file(dist_dir(sh).join("sources"))
        && built_from == sources_digest(sh)?
    {
        // The last `--binary` counts.
        let command = sh.cmd(program(sh, "bench")?).arg("--binary").arg(program(sh, "holdfast")?);
        return Ok(command.args(arguments).run()?);
    }
    say("building the benchmarks without LTO and PGO; run `./dev release` first for those");
    Ok(cmd!(sh, "cargo run --release --locked -p holdfast-benches -- {arguments...}").run()?)
}

/// Takes the program that is named, or conda-forge's, or Debian's. The benchmarks skip one that
/// cannot be had.
fn install_redis_and_valkey(sh: &Shell) {
    for (variable, name, version) in REDIS_AND_VALKEY {
        if sh.var_os(variable).is_some() {
            continue;
        }
        if let Some(program) = install::from_conda(sh, name, version, name) {
            sh.set_var(variable, program);
        } else if !install::succeeds(sh, &format!("command -v {name}"))
            && let Err(error) = install::apt_install(sh, &[name])
        {
            say(&format!("{name} is not measured: {error:#}"));
        }
    }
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
