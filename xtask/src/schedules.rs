//! The engine under loom (every schedule) and shuttle (many), which must also find injected bugs.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use xshell::{Cmd, Shell, cmd};

use crate::cargo;
use crate::soak::FULL_SIZE;
use crate::stages::{independent_stage, say};

/// Each injected bug, words of the invariant that it violates, and the tests that find it. A
/// failure without these words is another failure.
const BUGS: [(&str, &str, Finders); 4] = [
    ("drop_undo", "when nothing is under way", OF_ESCROW),
    ("refuse_on_escrow", "on the word of requests that may still fail", OF_ESCROW),
    ("return_ticket_twice", "when nothing is under way", OF_ESCROW),
    ("wake_only_the_first", "sleeps although no ticket is ahead", OF_WAITERS),
];

/// Parts of the names of tests: for loom, shuttle and threads. In most other tests loom would try
/// every schedule in vain.
type Finders = [&'static str; 3];

const OF_ESCROW: Finders =
    ["schedules::every::the_last_room", "schedules::many::the_mix", "schedules::stress"];
const OF_WAITERS: Finders = ["waiters_get_their_answers"; 3];
const ALL: &str = "checked::schedules";

/// The engine's source, built with the atomics of each checker and with those of the machine.
pub struct Checkers {
    loom: PathBuf,
    shuttle: PathBuf,
    threads: PathBuf,
}

impl Checkers {
    pub fn build(sh: &Shell) -> Result<Self> {
        Ok(Self {
            loom: build(sh, "loom")?,
            shuttle: build(sh, "shuttle")?,
            threads: cargo::test_binary(sh, "schedules", &[])?,
        })
    }

    pub fn check(&self, sh: &Shell) {
        independent_stage("schedules: threads, loom and shuttle", || {
            let (passed, output) = run(schedules(sh, &self.threads, "checked::"))?;
            ensure!(passed && output.contains("schedules::stress"), "{output}");
            passes(schedules(sh, &self.loom, ALL))?;
            // Of each scheduler, unless the caller asks for another number.
            let count = sh.var("HOLDFAST_SCHEDULES").unwrap_or_else(|_| "200".to_owned());
            passes(schedules(sh, &self.shuttle, ALL).env("HOLDFAST_SCHEDULES", count))
        });
        independent_stage("schedules: injected bugs", || {
            let checkers =
                [("loom", &self.loom), ("shuttle", &self.shuttle), ("threads", &self.threads)];
            for (bug, invariant, finders) in BUGS {
                for ((checker, binary), tests) in checkers.into_iter().zip(finders) {
                    let search = schedules(sh, binary, tests).env(FULL_SIZE, "1");
                    let (passed, output) = run(search.env("HOLDFAST_BUG", bug))?;
                    let is_found = !passed && output.contains(invariant);
                    ensure!(is_found, "{output}\n{checker} does not find {bug} by `{invariant}`");
                    say(&format!("{checker} finds the bug {bug}"));
                }
            }
            Ok(())
        });
    }
}

/// Runs loom with all the preemptions that its tests name.
pub fn every(sh: &Shell) -> Result<()> {
    passes(schedules(sh, &build(sh, "loom")?, ALL).env(FULL_SIZE, "1"))
}

/// Runs 10,000 schedules from a seed on.
pub fn soak(sh: &Shell, seed: u64) -> Result<()> {
    say(&format!("HOLDFAST_SCHEDULES_SEED={seed}"));
    let command = schedules(sh, &build(sh, "shuttle")?, ALL).env("HOLDFAST_SCHEDULES", "10000");
    passes(command.env("HOLDFAST_SCHEDULES_SEED", seed.to_string()))
}

fn build(sh: &Shell, checker: &str) -> Result<PathBuf> {
    cargo::test_binary(sh, "schedules", &["--features", &format!("holdfast-schedules/{checker}")])
}

fn schedules<'sh>(sh: &'sh Shell, binary: &Path, tests: &str) -> Cmd<'sh> {
    in_background(sh, binary).arg(tests)
}

/// A test binary that yields to the build and the other tests. With the lowest priority, it would
/// take hours beside another busy program.
pub fn in_background<'sh>(sh: &'sh Shell, binary: &Path) -> Cmd<'sh> {
    cmd!(sh, "nice -n 3 {binary} --nocapture").env("RUST_BACKTRACE", "0")
}

fn passes(command: Cmd<'_>) -> Result<()> {
    let (passed, output) = run(command)?;
    ensure!(passed && output.contains(" schedules"), "{output}\nthe engine violates an invariant");
    output.lines().filter(|line| line.starts_with("test result")).for_each(say);
    Ok(())
}

/// Whether a test binary passed, and all that it printed.
pub fn run(command: Cmd<'_>) -> Result<(bool, String)> {
    let output = command.ignore_status().output()?;
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    Ok((output.status.success(), text))
}
