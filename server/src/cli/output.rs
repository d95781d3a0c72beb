//! What commands print on standard output: text and tables for people, JSON for programs.
//!
//! **Invariant:** a reader that has gone, as in `… | head`, ends a command quietly.

use std::fmt::Display;
use std::io::{self, Write};

use serde::Serialize;

/// Nobody reads standard output any more.
#[derive(Debug, thiserror::Error)]
#[error("standard output is closed")]
pub struct Closed;

/// Prints a text and ends its line.
pub fn say(text: impl Display) -> anyhow::Result<()> {
    writeln!(io::stdout(), "{text}").map_err(|error| match error.kind() {
        io::ErrorKind::BrokenPipe => Closed.into(),
        _ => anyhow::Error::new(error).context("cannot write to standard output"),
    })
}

pub fn json(value: &impl Serialize) -> anyhow::Result<()> {
    say(serde_json::to_string_pretty(value)?)
}
