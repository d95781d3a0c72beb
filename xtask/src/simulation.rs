//! Runs the simulated cluster of `docs/internals/simulation.md`.

use std::path::PathBuf;
use std::thread;

use anyhow::{Context, Result, bail, ensure};
use xshell::{Cmd, Shell};

use crate::stages::{independent_stage, new_seed, say};
use crate::{cargo, schedules};

/// The seeds of `./dev simulate`, and those within which each bug must be found.
const SEEDS: u64 = 200;
/// The fixed seeds of `./dev ci`.
const TEST_SEEDS: u64 = 12;
/// How long every run tries new seeds.
const NEW_SEEDS_SECONDS: u64 = 10;

/// Each injected bug, the invariant that it violates, and the seed from which the search is short.
const BUGS: [(&str, &str, u64); 10] = [
    ("acknowledge_before_sync", "nothing lost", 1),
    ("refuse_from_a_stale_leader", "refusals true", 25),
    ("follow_the_wall", "clock steady", 1),
    ("cut_before_the_snapshot_is_durable", "cut stands", 1),
    ("feed_forgets_the_open_block", "feed complete", 37),
    ("apply_without_validation", "never oversold", 1),
    ("found_without_every_seed", "one cluster", 7),
    ("reuse_the_id_of_a_slot", "one disk", 2),
    ("rejoin_with_the_old_disk", "one disk", 15),
    ("repair_drops_intact_blocks", "files heal", 3),
];

pub struct Simulator(PathBuf);

impl Simulator {
    pub fn build(sh: &Shell) -> Result<Self> {
        cargo::test_binary(sh, "simulation", &[]).map(Self)
    }

    pub fn check(&self, sh: &Shell) {
        independent_stage("simulation: fixed seeds", || self.on_all_cores(sh, 1, TEST_SEEDS));
        independent_stage("simulation: every command", || self.covers_every_command(sh));
        independent_stage("simulation: the same traces twice", || self.repeats(sh));
        independent_stage("simulation: new seeds", || self.new_seeds(sh, NEW_SEEDS_SECONDS));
        independent_stage("simulation: injected bugs", || self.finds_bugs(sh));
    }

    /// Seeds that no earlier run had. One that violates an invariant is printed, and repeats it.
    pub fn new_seeds(&self, sh: &Shell, seconds: u64) -> Result<()> {
        let _limited = sh.push_env("HOLDFAST_SIM_SECONDS", seconds.to_string());
        self.on_all_cores(sh, new_seed(), 1_000_000_000)
    }

    fn seeds<'sh>(&self, sh: &'sh Shell, first: u64, count: u64) -> Cmd<'sh> {
        schedules::in_background(sh, &self.0)
            .args(["sim::seeds", "--exact"])
            .env("HOLDFAST_SIM_FIRST", first.to_string())
            .env("HOLDFAST_SIM_SEEDS", count.to_string())
    }

    fn on_all_cores(&self, sh: &Shell, first: u64, count: u64) -> Result<()> {
        say(&format!("simulating seeds from {first} on"));
        let cores = count.min(thread::available_parallelism()?.get() as u64);
        thread::scope(|scope| {
            let start = |core: u64| {
                let sh = sh.clone();
                scope.spawn(move || {
                    let seeds = self.seeds(&sh, first + core, (count - core).div_ceil(cores));
                    let output = output_of(seeds.env("HOLDFAST_SIM_STEP", cores.to_string()))?;
                    line_with(&output, "simulated hours").map(say)
                })
            };
            let threads: Vec<_> = (0..cores).map(start).collect();
            threads.into_iter().try_for_each(|thread| thread.join().expect("it does not panic"))
        })
    }

    fn covers_every_command(&self, sh: &Shell) -> Result<()> {
        let test = schedules::in_background(sh, &self.0)
            .args(["sim::every_command_succeeds_in_some_seed", "--exact"]);
        let output = output_of(test)?;
        line_with(&output, "every command has succeeded").map(say)
    }

    /// A seed gives the same trace in another process.
    fn repeats(&self, sh: &Shell) -> Result<()> {
        let traces = || -> Result<Vec<String>> {
            let output = output_of(self.seeds(sh, 5, 3))?;
            Ok(output.lines().filter(|line| line.contains("trace")).map(str::to_owned).collect())
        };
        let first = traces()?;
        ensure!(first.len() == 3, "of three seeds, {} left a trace", first.len());
        ensure!(first.iter().any(|line| line.contains("autopilot")), "none of them has autopilot");
        ensure!(first == traces()?, "the same seeds gave other traces in another process");
        Ok(())
    }

    fn finds_bugs(&self, sh: &Shell) -> Result<()> {
        for (bug, invariant, first) in BUGS {
            let seeds = self.seeds(sh, first, SEEDS).env("HOLDFAST_SIM_BUG", bug);
            let output = output_of(seeds.env("HOLDFAST_SIM_EXPECT", invariant))
                .with_context(|| format!("{bug} is not found by `{invariant}`"))?;
            say(&format!("the bug {bug} is {}", line_with(&output, "found by")?));
        }
        Ok(())
    }
}

/// `./dev simulate`.
pub fn simulate(sh: &Shell, options: &[String]) -> Result<()> {
    let mut first = 1;
    let mut count = SEEDS;
    let mut minutes = None;
    for pair in options.chunks(2) {
        let number = pair.get(1).and_then(|text| text.parse().ok());
        let number = number.with_context(|| format!("{} takes a number", pair[0]))?;
        match pair[0].as_str() {
            "--seed" => {
                first = number;
                count = 1;
            }
            "--seeds" => count = number,
            "--from" => first = number,
            "--soak" => minutes = Some(number),
            other => bail!("simulate has no option {other}"),
        }
    }
    let simulator = Simulator::build(sh)?;
    match minutes {
        Some(minutes) => simulator.new_seeds(sh, minutes * 60),
        None if count == 1 => Ok(simulator.seeds(sh, first, 1).run()?),
        None => simulator.on_all_cores(sh, first, count),
    }
}

fn output_of(command: Cmd<'_>) -> Result<String> {
    let (passed, output) = schedules::run(command)?;
    ensure!(passed, "{output}");
    Ok(output)
}

fn line_with<'text>(output: &'text str, words: &str) -> Result<&'text str> {
    let line = output.lines().find(|line| line.contains(words));
    line.with_context(|| format!("{output}\nthe simulation did not print `{words}`"))
}
