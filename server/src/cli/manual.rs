//! What the program says about itself: examples in `--help`, man pages and shell completions.
//!
//! **Invariant:** every command has an example in `examples.txt`, which a test runs as a script.

use std::path::Path;

use anyhow::Context;
use clap::{Command, CommandFactory};
use clap_complete::Shell;

use super::Cli;
use super::output::say;

/// Pairs of lines: a comment, and a command.
const EXAMPLES: &str = include_str!("examples.txt");

const EXIT_CODES: &str = "Exit codes: 0 done, 1 refused or failed, 2 wrong usage.";

/// The whole command line, with its examples.
pub fn command() -> Command {
    with_examples(Cli::command(), "")
}

/// The comment and the command of each example, in an order in which they can be run.
pub fn examples() -> impl Iterator<Item = (&'static str, &'static str)> {
    EXAMPLES.lines().zip(EXAMPLES.lines().skip(1)).filter(|(line, _)| line.starts_with('#'))
}

fn with_examples(command: Command, parents: &str) -> Command {
    let words = format!("{parents}{} ", command.get_name());
    let own = examples().filter(|(_, line)| format!("{line} ").starts_with(&words));
    // A group shows the first few of its commands'.
    let own = own.take(if command.has_subcommands() { 4 } else { usize::MAX });
    let own: String = own.map(|(comment, line)| format!("  {comment}\n  {line}\n")).collect();
    let command = command.after_help(format!("Examples:\n{own}\n{EXIT_CODES}"));
    command.mut_subcommands(|inner| with_examples(inner, &words))
}

pub fn completions(shell: Shell) -> anyhow::Result<()> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut command(), "holdfast", &mut script);
    say(String::from_utf8(script)?.trim_end())
}

pub fn man(dir: &Path) -> anyhow::Result<()> {
    let written =
        std::fs::create_dir_all(dir).and_then(|()| clap_mangen::generate_to(command(), dir));
    written.with_context(|| format!("cannot write to {}", dir.display()))?;
    say(format!("wrote a page for each command: man {}", dir.join("holdfast.1").display()))
}
