//! `./dev test`, and how every command runs tests.

use std::path::{Path, PathBuf};
use std::thread::{self, Scope, ScopedJoinHandle};

use anyhow::Result;
use serde_json::Value;
use xshell::{Cmd, Shell, cmd};

use crate::install::{self, CURL, JQ, NODE, POSTGRES, PYTHON};
use crate::schedules::Checkers;
use crate::simulation::Simulator;
use crate::stages::{independent_stage, skip, stage};
use crate::{browser, cargo, check};

/// The published booking data, which is not part of the repository.
const DEMAND: &str = "../shared/data/bookings/resort_bookings.csv.gz";

/// What ignored tests need.
struct Need {
    /// A part of their names.
    test: &'static str,
    /// A shell command that succeeds where they can run.
    probe: &'static str,
    otherwise: &'static str,
}

const NEEDS: [Need; 6] = [
    Need {
        test: "published_demand",
        probe: "test -f \"$HOLDFAST_DEMAND_CSV\"",
        otherwise: "HOLDFAST_DEMAND_CSV names no file",
    },
    Need {
        test: "a_full_disk_stops",
        probe: "unshare --mount mount -t tmpfs probe /tmp",
        otherwise: "no tmpfs can be mounted",
    },
    Need {
        test: "a_cable_that_is_pulled",
        probe: "ip netns add holdfast-probe-$$ && ip netns delete holdfast-probe-$$",
        otherwise: "no network namespace can be made",
    },
    Need {
        test: "stalling_disks_cause_no_election",
        probe: "test -n \"$HOLDFAST_ELECTIONS_MINUTES\"",
        otherwise: "it belongs to `./dev soak elections`",
    },
    Need {
        test: "systemd_accepts",
        probe: "command -v systemd-analyze",
        otherwise: "this machine has no systemd",
    },
    Need {
        test: "of_the_last_release",
        probe: "test -f \"$HOLDFAST_RELEASED_BUILD\"",
        otherwise: "it belongs to `./dev soak upgrade`",
    },
];

/// The tests that run a second time, with the trial version of every format.
const OF_FORMATS: &str = "test(encoding) | (binary(=engine) & test(/^rules::/))";

pub fn all(sh: &Shell, options: &[String]) -> Result<()> {
    // Everything is built once, so what a later build could reuse would only cost time.
    set_default(sh, "CARGO_INCREMENTAL", "0");
    // A panic names its line without debug information too.
    set_default(sh, "CARGO_PROFILE_DEV_DEBUG", "false");
    // Most processes of the tests are small and short, and clearing huge pages would be much of their work.
    set_default(sh, "MIMALLOC_ALLOW_THP", "0");
    // No stage keeps two processors busy all the time, so those that need no cargo run beside others.
    thread::scope(|scope| {
        let installing = beside(scope, sh, |sh| {
            independent_stage("installing tools", || {
                install::packages(sh, &browser::PACKAGES)?;
                install_tools(sh)
            });
        });
        stage("format", || check::format(sh))?;
        beside(scope, sh, |sh| independent_stage("other lints", || check::without_compiler(sh)));
        // Only now, so that the tools that others install are built without them.
        sh.set_var("RUSTC_WORKSPACE_WRAPPER", crate::root().join("xtask/rustc-with-lints"));
        // Not in the script: cargo compares it with its own environment, and would build all again.
        sh.set_var("CLIPPY_ARGS", "-Dwarnings");
        borrow_rocksdb(sh);
        let checkers = stage("building the engine for loom and shuttle", || Checkers::build(sh))?;
        beside(scope, sh, move |sh| checkers.check(sh));
        let binary = stage("building the tests, with clippy and rustdoc", || {
            cmd!(sh, "cargo build --workspace --locked --quiet --tests --examples").run()?;
            cargo::debug_binary(sh)
        })?;
        installing.join().expect("it does not panic");
        beside(scope, sh, move |sh| {
            independent_stage("clients", || clients(sh, &binary, &[]));
            independent_stage("journeys", || browser::journeys(sh, &binary, &[""; 0]));
        });
        let simulator = stage("building the simulation", || Simulator::build(sh))?;
        beside(scope, sh, move |sh| simulator.check(sh));
        independent_stage("tests", || every_test(sh, options));
        independent_stage("tests of the next formats", || next_formats(sh));
        Ok(())
    })
}

/// Links conda-forge's build of our version of RocksDB, unless ours is compiled already.
fn borrow_rocksdb(sh: &Shell) {
    let builds = sh.read_dir(cargo::target_dir(sh).join("debug/build")).unwrap_or_default();
    if !builds.iter().any(|build| build.join("out/librocksdb.a").exists())
        && let Some(libraries) = install::rocksdb(sh)
    {
        set_default(sh, "ROCKSDB_LIB_DIR", libraries);
    }
}

fn beside<'scope>(
    scope: &'scope Scope<'scope, '_>,
    sh: &Shell,
    work: impl FnOnce(&Shell) + Send + 'scope,
) -> ScopedJoinHandle<'scope, ()> {
    let sh = sh.clone();
    scope.spawn(move || work(&sh))
}

/// Installs nextest, and the programs that tests start.
pub fn install_tools(sh: &Shell) -> Result<()> {
    let ip = ("iproute2", "command -v ip");
    let kill = ("procps", "command -v pgrep");
    install::packages(sh, &[POSTGRES, PYTHON, NODE, CURL, JQ, ip, kill])?;
    install::cargo_tool(sh, &install::NEXTEST)?;
    install::unpacked(sh, "prometheus", &["prometheus", "promtool"])?;
    install::unpacked(sh, "nginx", &["nginx"])?;
    install::unpacked(sh, "haproxy", &["haproxy"])?;
    install::unpacked(sh, "pgbouncer", &["pgbouncer"])?;
    for folder in ["issuers", "reports", "receivers"] {
        let script = crate::root().join("server/tests").join(folder).join("run.sh");
        cmd!(sh, "{script}").quiet().run()?;
    }
    Ok(())
}

/// A subcommand of nextest for the tests that `filter` selects.
pub fn nextest<'sh>(sh: &'sh Shell, subcommand: &str, filter: &str) -> Cmd<'sh> {
    // The same cases each time, so that a failure can be repeated. `soak properties` tries others.
    set_default(sh, "PROPTEST_RNG_SEED", "1");
    cmd!(sh, "cargo-nextest nextest {subcommand} --workspace --locked --cargo-quiet -E {filter}")
}

/// The names of the tests that a `nextest list` selects.
pub fn names(list: Cmd<'_>) -> Result<Vec<String>> {
    let list: Value = serde_json::from_str(&list.arg("--message-format=json").read()?)?;
    let suites = list["rust-suites"].as_object().into_iter().flat_map(|suites| suites.values());
    let tests = suites.filter_map(|suite| suite["testcases"].as_object()).flatten();
    let selected = tests.filter(|(_, test)| test["filter-match"]["status"] == "matches");
    Ok(selected.map(|(name, _)| name.clone()).collect())
}

/// A test is ignored if it needs something from outside. It runs if that is here, and is listed as
/// skipped otherwise.
fn every_test(sh: &Shell, options: &[String]) -> Result<()> {
    let _sampled = sh.push_env("HOLDFAST_DEMAND_CSV", sample_of_demand(sh)?);
    let mut filter = "all()".to_owned();
    for name in names(nextest(sh, "list", "all()").arg("--run-ignored=only"))? {
        let need = NEEDS.iter().find(|need| name.contains(need.test));
        if !need.is_some_and(|need| install::succeeds(sh, need.probe)) {
            skip(&name, need.map_or("it is ignored", |need| need.otherwise));
            filter += &format!(" - test(={name})");
        }
    }
    Ok(nextest(sh, "run", &filter).arg("--run-ignored=all").args(options).run()?)
}

/// The published demand, which may not exist.
pub fn demand(sh: &Shell) -> PathBuf {
    crate::root().join(sh.var_os("HOLDFAST_DEMAND_CSV").unwrap_or_else(|| DEMAND.into()))
}

/// Every twentieth row of it. All rows take a quarter of an hour, and `./dev soak demand` has them.
fn sample_of_demand(sh: &Shell) -> Result<PathBuf> {
    let (whole, sample) = (demand(sh), cargo::target_dir(sh).join("tmp/demand.csv"));
    if !whole.is_file() {
        return Ok(whole);
    }
    let rows = cmd!(sh, "gzip --decompress --stdout --force {whole}").read()?;
    sh.write_file(&sample, rows.split_inclusive('\n').step_by(20).collect::<String>())?;
    Ok(sample)
}

fn next_formats(sh: &Shell) -> Result<()> {
    Ok(nextest(sh, "run", OF_FORMATS).env("HOLDFAST_TEST_FORMAT", "next").run()?)
}

pub fn upgrade(sh: &Shell) -> Result<()> {
    install_tools(sh)?;
    next_formats(sh)?;
    Ok(nextest(sh, "run", "test(/^(formats|compatibility|faults::upgrade)::/)").run()?)
}

pub fn clients(sh: &Shell, binary: &Path, options: &[String]) -> Result<()> {
    install::packages(sh, &[PYTHON, NODE, CURL, JQ])?;
    let script = crate::root().join("server/tests/clients/run.sh");
    Ok(cmd!(sh, "{script} {binary} {options...}").run()?)
}

fn set_default(sh: &Shell, variable: &str, value: impl AsRef<std::ffi::OsStr>) {
    if sh.var_os(variable).is_none() {
        sh.set_var(variable, value);
    }
}
