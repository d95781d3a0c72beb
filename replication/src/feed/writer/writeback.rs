//! Asks the kernel to write the feed's new bytes to disk, a little at a time.
//!
//! Left alone, it collects hundreds of MiB during an upload and writes them at once, and the log's
//! syncs wait behind them. **Invariant**: this is only advice; nothing waits for it or relies on it.

use std::fs::File;
use std::sync::Arc;
use std::{io, thread};

use crossbeam_channel::{Sender, bounded};

use crate::feed::Shared;
use crate::feed::index::Place;
use crate::limits::{WRITEBACK_BYTES, WRITEBACKS_QUEUED_MAX};

/// Its thread ends when it is dropped.
pub struct Writeback {
    wanted: Sender<Place>,
    /// The first byte that the kernel was not told about.
    from: Option<Place>,
}

impl Writeback {
    pub fn start(shared: Arc<Shared>) -> io::Result<Self> {
        let (wanted, inbox) = bounded(WRITEBACKS_QUEUED_MAX);
        thread::Builder::new().name("holdfast-flush".into()).spawn(move || {
            for Place { file, offset } in inbox {
                if let Ok(file) = File::open(shared.path_of(file)) {
                    start_writing(&file, offset);
                }
            }
        })?;
        Ok(Self { wanted, from: None })
    }

    /// The feed's files now end here.
    pub fn written(&mut self, end: Place) {
        let start = Place { offset: 0, ..end };
        let from = *self.from.get_or_insert(start);
        let is_same_file = from.file == end.file;
        if !is_same_file || end.offset >= from.offset + WRITEBACK_BYTES {
            // If the queue is full, the disk is busy anyway.
            let _ = self.wanted.try_send(from);
            self.from = Some(if is_same_file { end } else { start });
        }
    }
}

/// Linux starts to write dirty pages on this advice, and keeps them meanwhile. Unlike a sync, it
/// leaves a write error for the next real sync to find.
#[cfg(target_os = "linux")]
fn start_writing(file: &File, offset: u64) {
    let _ = rustix::fs::fadvise(file, offset, None, rustix::fs::Advice::DontNeed);
}

/// macOS has no such advice.
#[cfg(not(target_os = "linux"))]
fn start_writing(_: &File, _: u64) {}
