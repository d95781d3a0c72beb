//! The WAL thread as a task, for the simulation.
//!
//! It runs the same loop as the thread, but pauses for as long as the simulated disk takes
//! to write. If the node crashes during the pause, the seed decides whether the write
//! reached the disk.

use std::io;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::Notify;

use super::{Round, Writer};
use crate::runtime;

pub(super) struct Driver {
    shared: Arc<Shared>,
}

struct Shared {
    state: Mutex<State>,
    bell: Notify,
}

struct State {
    writer: Writer,
    /// The batch that the disk is writing.
    at_work: Option<Round>,
    stopped: bool,
}

impl Driver {
    pub fn start(writer: Writer) -> io::Result<Self> {
        let state = Mutex::new(State { writer, at_work: None, stopped: false });
        let shared = Arc::new(Shared { state, bell: Notify::new() });
        runtime::spawn(run(shared.clone()));
        Ok(Self { shared })
    }

    pub fn wake(&self) {
        self.shared.bell.notify_one();
    }

    /// Nothing may block in a simulation, so the task writes these too.
    pub fn write_here(&self) {
        self.wake();
    }

    /// Writes all pending requests. After a simulated crash, when drop calls this, the disk
    /// ignores them.
    pub fn stop(&self) {
        let mut state = self.shared.state.lock();
        if state.stopped {
            return;
        }
        state.stopped = true;
        if let Some(round) = state.at_work.take() {
            state.writer.flush(round);
        }
        while let Some(round) = state.writer.next_round() {
            state.writer.flush(round);
        }
    }
}

async fn run(shared: Arc<Shared>) {
    loop {
        shared.bell.notified().await;
        loop {
            let pause = {
                let mut state = shared.state.lock();
                if state.stopped {
                    return;
                }
                let Some(round) = state.writer.next_round() else { break };
                // After a failure nothing more reaches the disk.
                let db = state.writer.db.get().filter(|_| state.writer.failed.is_none());
                let pause = db.map(|db| db.begin(&round.batch, round.needs_sync));
                state.at_work = Some(round);
                pause
            };
            runtime::sleep(pause.unwrap_or_default()).await;
            let mut state = shared.state.lock();
            let Some(round) = state.at_work.take() else { return };
            let stop = round.stop;
            state.writer.flush(round);
            if stop {
                state.stopped = true;
                return;
            }
        }
    }
}
