//! `./dev soak`: what is too long for `./dev ci`, for as long as one likes.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use xshell::Shell;

use crate::simulation::Simulator;
use crate::stages::{independent_stage, new_seed, now, say};
use crate::test::{self, nextest};
use crate::{cargo, ci, release, released, schedules};

/// The variable with which long tests run at their full size.
pub const FULL_SIZE: &str = "HOLDFAST_TEST_SOAK";

/// Runs for about so many minutes.
type Part = fn(&Shell, u64) -> Result<()>;

const PARTS: [(&str, Part); 14] = [
    ("full", |sh, _| full(sh)),
    ("seeds", |sh, minutes| Simulator::build(sh)?.new_seeds(sh, minutes * 60)),
    ("properties", properties),
    ("money", money),
    ("schedules", |sh, minutes| repeat(minutes, || schedules::soak(sh, new_seed()))),
    ("faults", faults),
    ("damage", damage),
    ("elections", elections),
    ("upgrade", upgrade),
    ("demand", |sh, _| demand(sh)),
    ("doors", doors),
    ("hostile", hostile),
    ("proxies", proxies),
    ("lasting", lasting),
];

pub fn run(sh: &Shell, arguments: &[String]) -> Result<()> {
    let minutes = arguments.iter().find_map(|argument| argument.parse::<u64>().ok());
    let names = arguments.iter().filter(|argument| argument.parse::<u64>().is_err());
    let find = |name: &String| {
        let part = PARTS.into_iter().find(|(known, _)| known == name);
        part.with_context(|| format!("soak has no part {name}; `./dev help` lists them"))
    };
    let named = names.map(find).collect::<Result<Vec<_>>>()?;
    test::install_tools(sh)?;
    for (name, part) in if named.is_empty() { PARTS.to_vec() } else { named } {
        // Keys and ended holds are kept for an hour, which `lasting` must outlast.
        let minutes = minutes.unwrap_or(if name == "lasting" { 120 } else { 30 });
        independent_stage(&format!("soak: {name}"), || part(sh, minutes));
    }
    Ok(())
}

/// Runs `work` once, and again until the time is over.
fn repeat(minutes: u64, work: impl Fn() -> Result<()>) -> Result<()> {
    let end = now() + Duration::from_secs(minutes * 60);
    work()?;
    while now() < end {
        work()?;
    }
    Ok(())
}

/// Every test that may have a short form, once at its full size. Proxies and damage have their own parts.
fn full(sh: &Shell) -> Result<()> {
    independent_stage("loom with all its preemptions", || schedules::every(sh));
    let tests =
        ci::with_ignored(sh, "binary(=server) - test(/^(deploy::proxies::behind|faults::damage)/)");
    Ok(tests.env(FULL_SIZE, "1").run()?)
}

fn properties(sh: &Shell, minutes: u64) -> Result<()> {
    repeat(minutes, || {
        let seed = new_seed().to_string();
        say(&format!("PROPTEST_RNG_SEED={seed}"));
        let tests = ci::with_ignored(sh, "binary(=engine) | binary(=fuzz)");
        Ok(tests.env("PROPTEST_RNG_SEED", seed).run()?)
    })
}

fn money(sh: &Shell, minutes: u64) -> Result<()> {
    repeat(minutes, || {
        let tests = ci::with_ignored(sh, "test(/^guest::money::random/)")
            .env("HOLDFAST_MONEY_SEED", new_seed().to_string())
            .env("HOLDFAST_MONEY_SEQUENCES", "10");
        Ok(tests.run()?)
    })
}

fn faults(sh: &Shell, minutes: u64) -> Result<()> {
    let tests = ci::with_ignored(
        sh,
        "test(/^(faults|crash|cluster|linearizable)::/) - test(/^faults::damage::/)",
    )
    .env(FULL_SIZE, "1")
    .env("HOLDFAST_CRASH_ROUNDS", "20");
    repeat(minutes, || Ok(tests.run()?))
}

fn damage(sh: &Shell, minutes: u64) -> Result<()> {
    repeat(minutes, || {
        let seed = new_seed().to_string();
        say(&format!("HOLDFAST_DAMAGE_SEED={seed}"));
        let tests = ci::with_ignored(sh, "test(/^faults::damage::/)").arg("--no-capture");
        Ok(tests.env("HOLDFAST_DAMAGE_SEED", seed).env(FULL_SIZE, "1").run()?)
    })
}

fn elections(sh: &Shell, minutes: u64) -> Result<()> {
    let tests = nextest(sh, "run", "test(/^faults::elections::/)")
        .args(["--run-ignored=only", "--no-capture"])
        .env("HOLDFAST_ELECTIONS_MINUTES", minutes.to_string());
    Ok(tests.run()?)
}

fn demand(sh: &Shell) -> Result<()> {
    let file = ci::demand(sh);
    ensure!(
        file.is_file(),
        "HOLDFAST_DEMAND_CSV names no file; docs/internals/testing.md says which it is"
    );
    let tests = nextest(sh, "run", "test(published_demand)").arg("--run-ignored=only");
    Ok(tests.env("HOLDFAST_DEMAND_CSV", file).run()?)
}

fn upgrade(sh: &Shell, minutes: u64) -> Result<()> {
    let tests = nextest(sh, "run", "test(/^faults::upgrade::/)")
        .args(["--run-ignored=only", "--no-capture"])
        .env("HOLDFAST_RELEASED_BUILD", released::binary(sh, released::LAST, "dev")?)
        .env(FULL_SIZE, "1");
    repeat(minutes, || Ok(tests.run()?))
}

fn doors(sh: &Shell, minutes: u64) -> Result<()> {
    // Twenty examples of each operation for each role take about a minute.
    let options = ["schemathesis".to_owned(), (20 * minutes.max(1)).to_string()];
    test::clients(sh, &cargo::debug_binary(sh)?, &options)
}

/// The tests of a debug build allow a busy machine seconds. Here the bound is the promised one.
fn hostile(sh: &Shell, minutes: u64) -> Result<()> {
    let tests = ci::with_ignored(sh, "test(/^hostile::(table|floods)::/)")
        .arg("--no-capture")
        .env("HOLDFAST_HOSTILE_BUILD", cargo::release_binary(sh)?)
        .env("HOLDFAST_PROBE_P99_MS", "100");
    repeat(minutes, || Ok(tests.run()?))
}

fn proxies(sh: &Shell, minutes: u64) -> Result<()> {
    let named = Vec::from_iter(sh.var("HOLDFAST_TEST_BUILD"));
    let tests = ci::with_ignored(sh, "test(/^deploy::proxies::behind/)")
        .arg("--no-capture")
        .env("HOLDFAST_TEST_BUILD", cargo::given_binary_or(sh, &named, cargo::release_binary)?)
        .env(FULL_SIZE, "1");
    repeat(minutes, || Ok(tests.run()?))
}

fn lasting(sh: &Shell, minutes: u64) -> Result<()> {
    let mut arguments = vec!["lasting".to_owned(), "--minutes".to_owned(), minutes.to_string()];
    if let Ok(named) = sh.var("HOLDFAST_TEST_BUILD") {
        arguments.extend(["--binary".to_owned(), named]);
    }
    release::run_benchmarks(sh, &arguments)
}
