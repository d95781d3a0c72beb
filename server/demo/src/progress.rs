//! Loading progress: a bar on a terminal, otherwise a line for every tenth.

use std::io::{IsTerminal, Write, stderr};
use std::sync::atomic::{AtomicUsize, Ordering};

use holdfast_client::terminal::progress_bar;
use indicatif::ProgressBar;

/// Lines printed if there is no terminal.
const STEPS: usize = 10;

/// The bar is cleared when this is dropped.
pub(super) struct Progress {
    done: AtomicUsize,
    total: usize,
    bar: Option<ProgressBar>,
}

impl Progress {
    pub fn start(total: usize, done: usize) -> Self {
        let template = "demo data {bar:40} {pos}/{len} hotels, {eta} left";
        let bar = || progress_bar(template, total as u64).with_position(done as u64);
        Self { done: done.into(), total, bar: stderr().is_terminal().then(bar) }
    }

    pub fn count_hotel(&self) {
        // Relaxed: only a progress counter.
        let done = self.done.fetch_add(1, Ordering::Relaxed) + 1;
        let total = self.total;
        if let Some(bar) = &self.bar {
            bar.set_position(done as u64);
        } else if done * STEPS / total != (done - 1) * STEPS / total {
            // A closed pipe must not stop loading.
            let _ = writeln!(stderr(), "demo data: {done} of {total} hotels");
        }
    }
}
