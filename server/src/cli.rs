//! The command line: subcommands, exit codes, and errors on one line.
//!
//! Exit codes: 0 done, 1 refused or failed, 2 wrong usage. A secret goes to standard output only
//! when the user asked for it; everything else about a running node goes to standard error.

mod admin;
mod config;
mod demo;
mod health;
mod init;
pub mod manual;
mod output;
mod progress;
mod token;

use std::io::IsTerminal;
use std::ops::ControlFlow;
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::{Command, ExitCode};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use clap::{FromArgMatches, Parser, Subcommand};
use holdfast_client::{ari, probe};
use holdfast_demo::replay;
use holdfast_replication::{OnProgress, Progress};

use crate::config::{Config, Flags, environment};
use crate::serve::{self, Ended, Server, StopSignal};
use crate::{memory, telemetry};

/// How many progress lines to log during a replay when there is no terminal for a progress bar.
const LOG_STEPS: u64 = 10;

/// Programs parse this, so it only grows at its end. Every build that has the switches of the tests
/// calls itself `debug`.
const VERSION: &str = if cfg!(debug_assertions) {
    concat!(env!("CARGO_PKG_VERSION"), " (", env!("COMMIT"), ") profile debug")
} else {
    concat!(env!("CARGO_PKG_VERSION"), " (", env!("COMMIT"), ") profile ", env!("PROFILE_NAME"))
};

/// Hotel inventory and booking engine.
#[derive(Debug, Parser)]
#[command(name = "holdfast", version = VERSION, propagate_version = true)]
#[command(arg_required_else_help = true)]
struct Cli {
    #[command(subcommand)]
    command: Subcommands,
}

#[derive(Debug, Subcommand)]
enum Subcommands {
    /// Write a configuration for real guests; asks for what the flags leave out
    Init(init::Args),
    /// Run a node until it is stopped
    Serve(Serve),
    /// Run a node with realistic demo data, and print commands to try
    Demo(demo::Args),
    /// Replay a published booking data set on a node and check the results
    Replay(replay::Args),
    /// Send, fetch and compare availability, rates and inventory, as a partner
    #[command(subcommand)]
    Ari(ari::Command),
    /// Search, hold and release a room of a test hotel with a partner's token; report as metrics
    Probe(probe::Args),
    /// Ask a node whether it is ready; exit code 1 if it is not
    Health(health::Args),
    /// Create an access token; works while the node runs
    Token(token::Args),
    /// Check a configuration, or print the documented defaults
    #[command(subcommand)]
    Config(config::Call),
    /// Manage a node: the one that runs on a data directory, or the one at a URL
    Admin(admin::Args),
    /// Print a script that completes these commands in a shell
    Completions {
        /// The shell
        shell: clap_complete::Shell,
    },
    /// Write man pages
    Man {
        /// The directory for them; it is created if necessary
        dir: PathBuf,
    },
}

#[derive(Debug, clap::Args)]
struct Serve {
    /// A TOML file; the environment and flags override it [default: $HOLDFAST_CONFIG]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    #[command(flatten)]
    flags: Flags,
    /// Start once although the log has lost acknowledged entries
    #[arg(long)]
    accept_loss: bool,
    /// Start once although the machine's clock is far ahead of the log's last entry
    #[arg(long)]
    accept_clock: bool,
    /// Load the demo's data with this many hotels, unless there are other hotels; on one node only
    #[arg(long, value_name = "HOTELS", value_parser = demo::hotels())]
    demo: Option<u64>,
}

/// Parses the command line and runs it.
pub fn main() -> ExitCode {
    let cli = match manual::command().try_get_matches().and_then(|it| Cli::from_arg_matches(&it)) {
        Ok(cli) => cli,
        Err(error) => {
            // `--help` and `--version` are not failures; clap prints them to the right stream.
            let _ = error.print();
            return ExitCode::from(if error.use_stderr() { 2 } else { 0 });
        }
    };
    let code = match run(cli.command) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        // Not a success: the verdict may have been no.
        Err(error) if error.is::<output::Closed>() => ExitCode::FAILURE,
        Err(error) => {
            telemetry::say(&format!("holdfast: {}", one_line(&error)));
            ExitCode::FAILURE
        }
    };
    telemetry::drain();
    code
}

/// `Ok(false)` when the command ran and its answer is no.
fn run(command: Subcommands) -> anyhow::Result<bool> {
    match command {
        Subcommands::Init(args) => init::run(args).map(|()| true),
        Subcommands::Serve(args) => {
            let mut config =
                Config::of_process(environment::file(args.config).as_deref(), &args.flags)?;
            config.accept_loss = args.accept_loss;
            config.accept_clock = args.accept_clock;
            telemetry::start_logs(config.log_format, &config.log_filter);
            match on_runtime(serve_until_stopped(config, args.demo))? {
                Ended::Stopped => Ok(true),
                Ended::StartAgain => Err(start_again()),
            }
        }
        Subcommands::Demo(args) => on_runtime(demo::run(args)).map(|()| true),
        Subcommands::Replay(args) => on_runtime(replay::run(args)),
        Subcommands::Ari(command) => on_runtime(ari::run(command)),
        Subcommands::Probe(args) => {
            on_runtime(probe::run(args, token::of_variables)).map(|()| true)
        }
        Subcommands::Health(args) => on_runtime(health::run(args)).map(|()| true),
        Subcommands::Token(args) => token::run(&args).map(|()| true),
        Subcommands::Config(call) => config::run(call),
        Subcommands::Admin(args) => on_runtime(admin::run(args)),
        Subcommands::Completions { shell } => manual::completions(shell).map(|()| true),
        Subcommands::Man { dir } => manual::man(&dir).map(|()| true),
    }
}

/// Replaces this process with a new one that has the same id and arguments, which frees all memory
/// first. It runs the same executable even if an upgrade has replaced the file. Returns only on
/// failure.
fn start_again() -> anyhow::Error {
    let mut command = match std::env::current_exe() {
        Ok(program) if program.exists() => Command::new(program),
        // Linux marks the path of a replaced executable as deleted; this link still opens the
        // running one.
        Ok(_) => Command::new("/proc/self/exe"),
        Err(error) => return error.into(),
    };
    let mut arguments = std::env::args_os();
    if let Some(name) = arguments.next() {
        command.arg0(name);
    }
    telemetry::drain();
    let error = command.args(arguments).exec();
    anyhow::Error::new(error).context("the node cannot restart itself; start it again")
}

async fn serve_until_stopped(config: Config, demo_hotels: Option<u64>) -> anyhow::Result<Ended> {
    anyhow::ensure!(
        demo_hotels.is_none() || config.transport.tls.is_none(),
        "--demo needs a listener without TLS: remove [http.tls] until the data is loaded"
    );
    let mut stop = StopSignal::listen()?;
    tracing::info!(data_dir = %config.data_dir.display(), "starting");
    // Background threads touch the reserved memory during the replay; a failure is only logged.
    let touching = memory::reserve(config.memory_reserve_mib)?;
    drop(tokio::task::spawn_blocking(move || {
        if let Err(error) = touching.wait() {
            tracing::warn!(
                %error,
                "cannot prepare the reserved memory at startup; the first use of each page will \
                 be slower. Guests may notice short delays. Check memory_reserve_mib against the \
                 machine's memory"
            );
        }
    }));
    let started = match start(config, &mut stop).await {
        Err(why) if why.needs_restart() => {
            tracing::info!(%why, "restarting");
            return Ok(Ended::StartAgain);
        }
        started => started?,
    };
    let Some(server) = started else { return Ok(Ended::Stopped) };
    let Some(hotels) = demo_hotels else { return server.run(&mut stop).await };
    let loader = demo::background::Loader::new(&server, hotels);
    tokio::select! {
        ended = Box::pin(server.run(&mut stop)) => ended,
        never = Box::pin(loader.run()) => match never {},
    }
}

/// Starts a server; `None` if a stop signal arrived first.
async fn start(config: Config, stop: &mut StopSignal) -> Result<Option<Server>, serve::Error> {
    let asked_to_stop = Arc::new(AtomicBool::new(false));
    let mut starting = Box::pin(serve::start(config, Some(replay_progress(asked_to_stop.clone()))));
    tokio::select! {
        started = &mut starting => return started.map(Some),
        () = stop.received() => tracing::info!("received a stop signal during startup"),
    }
    // Relaxed: an independent flag.
    asked_to_stop.store(true, Ordering::Relaxed);
    // Wait for the start to return, which is soon: exiting while a database opens could damage it.
    match starting.await {
        Ok(server) => server.shutdown().await,
        Err(error) if error.is_stop() || error.needs_restart() => {}
        Err(error) => return Err(error),
    }
    tracing::info!("stopped during startup");
    Ok(None)
}

fn on_runtime<T>(work: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let outcome = runtime.block_on(work);
    // Do not let blocking work (such as a read from standard input) keep the process alive.
    runtime.shutdown_timeout(Duration::from_secs(1));
    outcome
}

/// Shows replay progress: a bar on a terminal, log lines otherwise. Ends the replay after a stop
/// signal.
fn replay_progress(asked_to_stop: Arc<AtomicBool>) -> OnProgress {
    let bar = std::io::stderr().is_terminal().then(|| progress::log_bar("replaying"));
    let mut logged_tenths = 0;
    Box::new(move |Progress { applied, last }| {
        let tenths = applied * LOG_STEPS / last.max(1);
        if let Some(bar) = &bar {
            progress::show_entry(bar, applied, last);
            if applied >= last {
                bar.finish_and_clear();
            }
        } else if tenths > logged_tenths {
            logged_tenths = tenths;
            tracing::info!(applied, last, "replaying the log");
        }
        // Relaxed: an independent flag.
        if asked_to_stop.load(Ordering::Relaxed) {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        }
    })
}

/// An error and its causes on one line.
fn one_line(error: &anyhow::Error) -> String {
    let mut parts: Vec<String> = Vec::new();
    for cause in error.chain() {
        let text = cause.to_string().replace('\n', "; ");
        // Many errors already include the text of their cause.
        if !parts.iter().any(|part| part.contains(&text)) {
            parts.push(text);
        }
    }
    parts.join(": ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;

    #[test]
    fn the_command_line_is_consistent() {
        Cli::command().debug_assert();
    }

    #[test]
    fn the_version_names_the_commit_and_then_the_profile() {
        let (version, commit) = (env!("CARGO_PKG_VERSION"), env!("COMMIT"));
        let profile = if cfg!(debug_assertions) { "debug" } else { env!("PROFILE_NAME") };
        let expected = format!("holdfast {version} ({commit}) profile {profile}\n");
        assert_eq!(Cli::command().render_version(), expected);
        assert_ne!(env!("PROFILE_NAME"), "unknown", "cargo's folders have another layout");
    }

    #[test]
    fn errors_are_one_line_without_repetition() {
        let error = anyhow::anyhow!("low\nest").context("middle: low; est").context("top");
        assert_eq!(one_line(&error), "top: middle: low; est");
    }
}
