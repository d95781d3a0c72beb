//! Progress of long work, on standard error: the step, the bytes and the time so far.
//!
//! Each kind of step gets a line. A terminal also gets one that changes, anything else a new one
//! every few seconds.

use std::io::{self, Write};
use std::sync::mpsc::{self, RecvTimeoutError};

use holdfast_blobs::Store;
use holdfast_client::terminal::progress_bar;
use indicatif::{HumanBytes, ProgressBar, ProgressState, ProgressStyle};

use crate::limits::{PROGRESS_DRAW_EVERY, PROGRESS_LINE_EVERY};

/// Shown until it is dropped.
pub struct Progress {
    bar: ProgressBar,
    /// Its end stops the thread that draws.
    _alive: mpsc::Sender<()>,
}

impl Progress {
    /// Counts the bytes that are read from `place`, if there is one. The first step gets no line,
    /// so that a command that fails at once prints only its error.
    pub fn start(step: &str, place: Option<Store>) -> Self {
        let style = ProgressStyle::with_template("{spinner} {msg}{so_far}, {elapsed}");
        let style = style.unwrap_or_else(|_| ProgressStyle::default_spinner());
        let style =
            style.with_key("so_far", |now: &ProgressState, out: &mut dyn std::fmt::Write| {
                let _ = out.write_str(&so_far(now.pos()));
            });
        let bar = ProgressBar::new_spinner().with_style(style).with_message(step.to_owned());
        let (alive, ended) = mpsc::channel();
        let progress = Self { bar: bar.clone(), _alive: alive };
        let every = if bar.is_hidden() { PROGRESS_LINE_EVERY } else { PROGRESS_DRAW_EVERY };
        // A thread, because the work may block its own.
        std::thread::spawn(move || {
            while ended.recv_timeout(every) == Err(RecvTimeoutError::Timeout) {
                if let Some(place) = &place {
                    bar.set_position(place.transferred_bytes());
                }
                bar.tick();
                if bar.is_hidden() {
                    let bytes = so_far(bar.position());
                    let seconds = bar.elapsed().as_secs();
                    line(&format!("{}{bytes}, {seconds}s", bar.message()));
                }
            }
        });
        progress
    }

    /// Each kind of step stays on the screen, and so does every complaint (`what: why`).
    pub fn step(&self, step: &str) {
        let kind = |text: &str| text.replace(char::is_numeric, "");
        if kind(step) != kind(&self.bar.message()) || step.contains(':') {
            self.bar.suspend(|| line(step));
        }
        self.bar.set_message(step.to_owned());
    }

    pub fn set_bytes(&self, bytes: u64) {
        self.bar.set_position(bytes);
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.bar.finish_and_clear();
    }
}

/// A bar for a pass over the log; `doing` is a word such as `replaying`.
pub fn log_bar(doing: &str) -> ProgressBar {
    progress_bar(&format!("{doing} the log {{bar:40}} {{pos}}/{{len}} {{eta}}"), 0)
}

pub fn show_entry(bar: &ProgressBar, applied: u64, last: u64) {
    bar.set_length(last);
    bar.set_position(applied);
}

fn so_far(bytes: u64) -> String {
    if bytes == 0 { String::new() } else { format!(", {}", HumanBytes(bytes)) }
}

fn line(text: &str) {
    // The work goes on, even if nobody reads about it.
    let _ = writeln!(io::stderr(), "{text}");
}
