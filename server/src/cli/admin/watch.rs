//! `--watch`: shows a status again and again, also while its node is down.

use std::io::{IsTerminal, stdout};
use std::time::Duration;

use holdfast_api_types::instant;
use holdfast_engine::civil::LogTimeMs;
use holdfast_marketplace::clock;
use serde::Serialize;
use serde_json::json;

use crate::cli::one_line;
use crate::cli::output::{self, say};
use crate::serve::StopSignal;

/// Moves the cursor to the top, and clears the screen from there.
const CLEAR: &str = "\x1b[H\x1b[J";

#[derive(Debug, clap::Args)]
pub struct Watch {
    /// Repeat until Ctrl-C, every second or less often; with --json, one object per line
    #[arg(long, value_name = "SECONDS", num_args = 0..=1, default_missing_value = "1",
        value_parser = clap::value_parser!(u16).range(1..))]
    watch: Option<u16>,
}

impl Watch {
    /// Shows what `read` returns: once, unless the flag is given.
    pub async fn show<T: Serialize>(
        &self,
        json: bool,
        read: impl AsyncFn() -> anyhow::Result<T>,
        text: impl Fn(&T) -> String,
    ) -> anyhow::Result<()> {
        let Some(seconds) = self.watch else { return output::show(&read().await?, json, text) };
        let mut stop = StopSignal::listen()?;
        let top = if stdout().is_terminal() { CLEAR } else { "" };
        let repeat = async {
            loop {
                let status = read().await.map_err(|error| one_line(&error));
                if json {
                    say(status.map_or_else(|error| json!({"error": error}), |it| json!(it)))?;
                } else {
                    let now = instant::utc(LogTimeMs(clock::wall_clock_ms()));
                    say(format!(
                        "{top}{now}\n{}\n",
                        status.map_or_else(|why| why, |it| text(&it))
                    ))?;
                }
                tokio::time::sleep(Duration::from_secs(seconds.into())).await;
            }
        };
        tokio::select! {
            failed = repeat => failed,
            () = stop.received() => Ok(()),
        }
    }
}
