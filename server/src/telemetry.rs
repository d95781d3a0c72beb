//! Logs of the process.
//!
//! Logs go to standard error: text on a terminal, JSON lines otherwise. They never contain tokens
//! or personal data.

use std::backtrace::Backtrace;
use std::io::{IsTerminal, Write};
use std::sync::OnceLock;

use holdfast_telemetry::output::Output;
use tracing_subscriber::EnvFilter;

use crate::config::LogFormat;

static OUTPUT: OnceLock<Output> = OnceLock::new();

/// Starts logging. A second call in the same process has no effect.
pub fn start_logs(format: LogFormat, filter: &str) {
    let json = match format {
        LogFormat::Auto => !std::io::stderr().is_terminal(),
        LogFormat::Human => false,
        LogFormat::Json => true,
    };
    if let Ok(output) = Output::start(std::io::stderr())
        && OUTPUT.set(output).is_ok()
    {
        std::panic::set_hook(Box::new(|panic| {
            let thread = std::thread::current();
            say(&format!(
                "thread '{}' {panic}\n{}",
                thread.name().unwrap_or_default(),
                Backtrace::capture()
            ));
            if thread.name() == Some("main") {
                drain();
            }
        }));
    }
    let filter = EnvFilter::try_new(filter).unwrap_or_else(|_| EnvFilter::new("info"));
    let builder = tracing_subscriber::fmt().with_env_filter(filter).with_writer(writer);
    // Fails only if logging has already started, as in tests.
    let _ = if json {
        builder.json().flatten_event(true).with_current_span(false).try_init()
    } else {
        builder.with_ansi(std::io::stderr().is_terminal()).with_target(false).try_init()
    };
}

fn writer() -> Box<dyn Write> {
    match OUTPUT.get() {
        Some(output) => Box::new(output),
        None => Box::new(std::io::stderr()),
    }
}

/// Writes a line to standard error, after those that were logged.
pub fn say(line: &str) {
    // There is nowhere left to report a failure to.
    let _ = writer().write_all(format!("{line}\n").as_bytes());
}

/// Call it before the process ends.
pub fn drain() {
    if let Some(output) = OUTPUT.get() {
        output.drain();
    }
}
