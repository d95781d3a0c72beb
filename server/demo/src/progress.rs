//! Loading progress: a bar on a terminal, otherwise a line for every tenth.

use std::io::{IsTerminal, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use indicatif::{ProgressBar, ProgressStyle};

/// Lines printed if there is no terminal.
const STEPS: usize = 10;

/// Clones share one count.
#[derive(Clone, Debug)]
pub(super) struct Progress {
    inner: Arc<Inner>,
}

#[derive(Debug)]
struct Inner {
    done: AtomicUsize,
    total: usize,
    shown: Shown,
}

#[derive(Debug)]
enum Shown {
    Bar(ProgressBar),
    Lines,
    Nothing,
}

impl Progress {
    pub fn start(total: usize, done: usize, quiet: bool) -> Self {
        let shown = match (quiet, std::io::stderr().is_terminal()) {
            (true, _) => Shown::Nothing,
            (false, true) => Shown::Bar(bar(total, done)),
            (false, false) => Shown::Lines,
        };
        Self { inner: Arc::new(Inner { done: AtomicUsize::new(done), total, shown }) }
    }

    /// Counts one more loaded hotel.
    pub fn one_more(&self) {
        let Inner { done, total, shown } = &*self.inner;
        // Relaxed: only a progress counter.
        let done = done.fetch_add(1, Ordering::Relaxed) + 1;
        match shown {
            Shown::Bar(bar) => bar.set_position(done as u64),
            Shown::Lines if done * STEPS / total != (done - 1) * STEPS / total => {
                // A closed pipe must not stop loading.
                let _ = writeln!(std::io::stderr(), "demo data: {done} of {total} hotels");
            }
            Shown::Lines | Shown::Nothing => {}
        }
    }

    pub fn finish(&self) {
        if let Shown::Bar(bar) = &self.inner.shown {
            bar.finish_and_clear();
        }
    }
}

fn bar(total: usize, done: usize) -> ProgressBar {
    let bar = ProgressBar::new(total as u64).with_position(done as u64);
    let style = ProgressStyle::with_template("demo data {bar:40} {pos}/{len} hotels, {eta} left");
    // The template is fixed and valid; the default bar would do as well.
    bar.set_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
    bar
}
