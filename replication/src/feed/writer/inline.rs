//! In the simulation, apply writes the feed itself, because everything runs on one thread.

use std::io;

use parking_lot::Mutex;

use super::{Entry, Recorder};

pub(in crate::feed) struct Writer(Mutex<Recorder>);

impl Writer {
    pub fn start(recorder: Recorder) -> io::Result<Self> {
        Ok(Self(Mutex::new(recorder)))
    }

    pub fn record(&self, entry: Entry) -> io::Result<()> {
        self.0.lock().record(&entry);
        Ok(())
    }

    pub fn flush(&self) -> io::Result<()> {
        Ok(())
    }

    pub fn sync(&self) -> io::Result<()> {
        // Unlocked during the sync, so that apply can go on.
        let (files, shared) = {
            let mut recorder = self.0.lock();
            (recorder.take_unsynced()?, recorder.shared().clone())
        };
        shared.sync(&files).inspect_err(|error| self.0.lock().fail(error))
    }

    pub fn stop(&self) {}
}
