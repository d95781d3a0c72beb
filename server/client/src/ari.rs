//! `holdfast ari`: a partner's commands to send, fetch and compare availability, rates and
//! inventory (docs/guides/ari.md).
//!
//! They use only the public API, and read files with the server's own decoder. Results go to
//! standard output, progress to standard error.

mod diff;
mod faults;
mod hotels;
mod input;
mod pull;
mod push;
mod remote;
mod understood;

use std::fmt::Display;
use std::io::Write;

use serde::Serialize;

#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Send a file; continues after a broken connection, and applies no line twice
    ///
    /// Exit code 1 means that a line was rejected, or that the file has no rows or was not sent
    /// completely.
    Push(push::Args),
    /// Fetch what the server has, as a file that `push` takes
    Pull(pull::Args),
    /// Compare the values that a file sets with those of the server
    ///
    /// Exit code 1 means that a value differs, or that a line cannot be read.
    Diff(diff::Args),
}

/// `Ok(false)`: the command ran, and its report says what is wrong.
pub async fn run(command: Command) -> anyhow::Result<bool> {
    match command {
        Command::Push(args) => push::run(args).await,
        Command::Pull(args) => pull::run(args).await.map(|()| true),
        Command::Diff(args) => diff::run(args).await,
    }
}

fn print(report: &(impl Display + Serialize), as_json: bool) -> anyhow::Result<()> {
    let text = if as_json { serde_json::to_string(report)? } else { report.to_string() };
    Ok(writeln!(std::io::stdout(), "{}", text.trim_end())?)
}
