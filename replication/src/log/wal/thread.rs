//! The WAL thread: waits for a request, collects those that have arrived with it, and writes
//! them together.
//!
//! A caller that may block can do the same work itself. **Invariant**: requests leave the queue
//! only under the writer's lock, so they are written in order whoever writes them.

use std::io;
use std::sync::Arc;
use std::thread::{self, JoinHandle, Thread};

use parking_lot::Mutex;

use super::Writer;
use crate::disk::{DiskFailure, OnDiskFailure};

pub(super) struct Driver {
    /// `None` once it has stopped, which closes its queue.
    writer: Arc<Mutex<Option<Writer>>>,
    thread: Thread,
    running: Mutex<Option<JoinHandle<()>>>,
}

/// Reports a panic of the writer at once, because nobody joins its thread before shutdown.
struct PanicAlarm(OnDiskFailure);

impl Drop for PanicAlarm {
    fn drop(&mut self) {
        if thread::panicking() {
            (self.0)(&DiskFailure::WriterDied);
        }
    }
}

impl Driver {
    pub fn start(writer: Writer) -> io::Result<Self> {
        let writer = Arc::new(Mutex::new(Some(writer)));
        let shared = writer.clone();
        let running = thread::Builder::new().name("holdfast-wal".into()).spawn(move || {
            while write_waiting(&mut shared.lock()) {
                thread::park();
            }
        })?;
        Ok(Self { writer, thread: running.thread().clone(), running: Mutex::new(Some(running)) })
    }

    /// Lets the thread write the requests that wait.
    pub fn wake(&self) {
        self.thread.unpark();
    }

    /// Writes the requests that wait on the calling thread, unless a write is under way.
    pub fn write_here(&self) {
        match self.writer.try_lock() {
            Some(mut writer) => _ = write_waiting(&mut writer),
            None => self.wake(),
        }
    }

    /// Waits until the thread has ended.
    pub fn stop(&self) {
        self.wake();
        if let Some(running) = self.running.lock().take() {
            let _ = running.join();
        }
    }
}

/// Writes until the queue is empty. `false` if the writer has stopped.
fn write_waiting(slot: &mut Option<Writer>) -> bool {
    // Taken out meanwhile, so that nobody continues with a writer that has panicked.
    let Some(mut writer) = slot.take() else { return false };
    let _alarm = PanicAlarm(writer.on_failure.clone());
    while let Some(round) = writer.next_round() {
        let stop = round.stop;
        writer.flush(round);
        if stop {
            return false;
        }
    }
    *slot = Some(writer);
    true
}
