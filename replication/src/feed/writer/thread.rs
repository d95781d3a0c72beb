//! The thread that writes the feed, and the bounded queue before it.

use std::io;
use std::thread::{self, JoinHandle, Thread};

use crossbeam_channel::{Receiver, Sender, bounded};
use parking_lot::Mutex;

use super::writeback::Writeback;
use super::{Entry, Recorder};
use crate::limits::{FEED_ENTRIES_QUEUED_MAX, FEED_FLUSH_WAIT_MAX, FEED_GATHER};

enum Work {
    Record(Entry),
    Sync(Sender<io::Result<()>>),
    Flush(Sender<()>),
    Stop,
}

pub(in crate::feed) struct Writer {
    work: Sender<Work>,
    pausing: Thread,
    thread: Mutex<Option<JoinHandle<()>>>,
}

impl Writer {
    pub fn start(recorder: Recorder) -> io::Result<Self> {
        let (work, inbox) = bounded(FEED_ENTRIES_QUEUED_MAX);
        let writeback = Writeback::start(recorder.shared().clone())?;
        let name = thread::Builder::new().name("holdfast-feed".into());
        let thread = name.spawn(move || run(recorder, writeback, &inbox))?;
        Ok(Self { work, pausing: thread.thread().clone(), thread: Mutex::new(Some(thread)) })
    }

    pub fn record(&self, entry: Entry) -> io::Result<()> {
        if self.work.len() >= FEED_ENTRIES_QUEUED_MAX / 2 {
            // Ends its pause before the queue is full.
            self.pausing.unpark();
        }
        self.work.send(Work::Record(entry)).map_err(|_| stopped())
    }

    pub fn flush(&self) -> io::Result<()> {
        let (reply, flushed) = bounded(1);
        self.work.send(Work::Flush(reply)).map_err(|_| stopped())?;
        flushed.recv_timeout(FEED_FLUSH_WAIT_MAX).map_err(io::Error::other)
    }

    pub fn stall(&self) -> Receiver<()> {
        // Without room for its reply, the thread waits for the receiver.
        let (reply, stalled) = bounded(0);
        // Fails if the thread has ended already.
        let _ = self.work.send(Work::Flush(reply));
        stalled
    }

    pub fn sync(&self) -> io::Result<()> {
        let (reply, synced) = bounded(1);
        self.work.send(Work::Sync(reply)).map_err(|_| stopped())?;
        synced.recv().unwrap_or_else(|_| Err(stopped()))
    }

    /// Writes everything in the queue, then ends the thread.
    pub fn stop(&self) {
        // Fails if the thread has ended already.
        let _ = self.work.send(Work::Stop);
        if let Some(thread) = self.thread.lock().take() {
            let _ = thread.join();
        }
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        self.stop();
    }
}

fn stopped() -> io::Error {
    io::Error::other("the change feed's writer has stopped")
}

fn sync(recorder: &mut Recorder) -> io::Result<()> {
    let files = recorder.take_unsynced()?;
    let synced = recorder.shared().sync(&files);
    synced.inspect_err(|error| recorder.fail(error))
}

fn run(mut recorder: Recorder, mut writeback: Writeback, inbox: &Receiver<Work>) {
    while let Ok(work) = inbox.recv() {
        match work {
            Work::Record(entry) => recorder.record(&entry),
            // The caller may have given up.
            Work::Sync(reply) => drop(reply.send(sync(&mut recorder))),
            Work::Flush(reply) => reply.send(()).unwrap_or(()),
            Work::Stop => return,
        }
        if let Some(end) = recorder.next {
            writeback.written(end);
        }
        if inbox.is_empty() {
            thread::park_timeout(FEED_GATHER);
        }
    }
}
