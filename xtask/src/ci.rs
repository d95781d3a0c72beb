//! `./dev ci`: every check that `./dev test` leaves out, on the same build.
//!
//! **Invariant:** it runs all ignored tests, or lists them as skipped. So each test belongs to exactly
//! one of the two commands.

use std::path::PathBuf;
use std::thread::{self, Scope, ScopedJoinHandle};

use anyhow::Result;
use xshell::{Cmd, Shell, cmd};

use crate::schedules::Checkers;
use crate::simulation::Simulator;
use crate::stages::{independent_stage, skip, stage};
use crate::{browser, cargo, check, install, test};

/// The published booking data, which is not part of the repository.
const DEMAND: &str = "../shared/data/bookings/resort_bookings.csv.gz";

/// What some tests need beyond the programs that `./dev ci` installs.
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

pub fn run(sh: &Shell, options: &[String]) -> Result<()> {
    // No stage keeps two processors busy all the time, so those that need no cargo run beside others.
    thread::scope(|scope| {
        let installing = beside(scope, sh, |sh| {
            independent_stage("installing tools", || {
                install::packages(sh, &browser::PACKAGES)?;
                test::install_tools(sh)
            });
        });
        stage("format", || check::format(sh))?;
        beside(scope, sh, |sh| independent_stage("other lints", || check::without_compiler(sh)));
        test::build(sh)?;
        let binary = cargo::debug_binary(sh)?;
        let checkers = stage("building the engine for loom and shuttle", || Checkers::build(sh))?;
        beside(scope, sh, move |sh| checkers.check(sh));
        check::with_compiler(sh)?;
        installing.join().expect("it does not panic");
        beside(scope, sh, move |sh| {
            independent_stage("clients", || test::clients(sh, &binary, &[]));
            independent_stage("journeys", || browser::journeys(sh, &binary, &[""; 0]));
        });
        let simulator = stage("building the simulation", || Simulator::build(sh))?;
        beside(scope, sh, move |sh| simulator.check(sh));
        independent_stage("the tests that `./dev test` ignores", || ignored_tests(sh, options));
        independent_stage("tests of the next formats", || test::next_formats(sh));
        Ok(())
    })
}

fn beside<'scope>(
    scope: &'scope Scope<'scope, '_>,
    sh: &Shell,
    work: impl FnOnce(&Shell) + Send + 'scope,
) -> ScopedJoinHandle<'scope, ()> {
    let sh = sh.clone();
    scope.spawn(move || work(&sh))
}

fn ignored_tests(sh: &Shell, options: &[String]) -> Result<()> {
    let _sampled = sh.push_env("HOLDFAST_DEMAND_CSV", sample_of_demand(sh)?);
    let mut filter = "all()".to_owned();
    for need in NEEDS.iter().filter(|need| !install::succeeds(sh, need.probe)) {
        let tests = format!("test({})", need.test);
        for name in test::names(test::nextest(sh, "list", &tests).arg("--run-ignored=only"))? {
            skip(&name, need.otherwise);
        }
        filter += &format!(" - {tests}");
    }
    Ok(test::nextest(sh, "run", &filter).arg("--run-ignored=only").args(options).run()?)
}

/// Runs the tests that `filter` selects, whether they are ignored or not, except those of [`NEEDS`].
pub fn with_ignored<'sh>(sh: &'sh Shell, filter: &str) -> Cmd<'sh> {
    let excluded = NEEDS.map(|need| format!(" - test({})", need.test)).concat();
    test::nextest(sh, "run", &format!("({filter}){excluded}")).arg("--run-ignored=all")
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
