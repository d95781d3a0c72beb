//! Writes a file atomically: under a temporary name, synced, then renamed. Every crate uses this,
//! except for the log's guard, which must not open a new file each time.
//!
//! **Invariant**: after [`SyncedFile::commit`] the name refers to exactly these bytes, even after a
//! power cut. A partial file never has that name.

use std::fmt;
use std::fs::OpenOptions;
use std::io::{self, BufWriter, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use crate::files::{Durable, Files, MACHINE, Output};
use crate::limits::SYNC_BYTES;

/// Extension of a file that is not complete yet.
pub(crate) const UNFINISHED: &str = "tmp";

/// A file that has a temporary name until it is complete.
pub struct SyncedFile {
    files: &'static dyn Files,
    file: BufWriter<Output>,
    unfinished: PathBuf,
    name: PathBuf,
    /// Bytes since the last sync.
    unsynced: usize,
    committed: bool,
}

impl SyncedFile {
    /// Begins a file that will get this name. Overwrites what an earlier attempt left.
    pub fn create(files: &'static dyn Files, name: &Path) -> io::Result<Self> {
        let unfinished = name.with_extension(UNFINISHED);
        let file = BufWriter::with_capacity(1 << 18, files.create(&unfinished)?);
        Ok(Self { files, file, unfinished, name: name.to_owned(), unsynced: 0, committed: false })
    }

    /// Syncs the file, renames it, and syncs the directory.
    pub fn commit(mut self) -> io::Result<()> {
        self.sync()?;
        self.files.rename(&self.unfinished, &self.name)?;
        self.committed = true;
        self.files.sync_name(&self.name)
    }
}

impl fmt::Debug for SyncedFile {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_struct("SyncedFile").field("name", &self.name).finish_non_exhaustive()
    }
}

impl Drop for SyncedFile {
    fn drop(&mut self) {
        if !self.committed {
            // Ignore an error: the next attempt overwrites the file, or the next start removes it.
            let _ = self.files.remove(&self.unfinished);
        }
    }
}

impl Write for SyncedFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.unsynced >= SYNC_BYTES {
            self.sync()?;
        }
        let room = SYNC_BYTES.saturating_sub(self.unsynced);
        let written = self.file.write(bytes.get(..room).unwrap_or(bytes))?;
        self.unsynced = self.unsynced.saturating_add(written);
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

impl Durable for SyncedFile {
    fn sync(&mut self) -> io::Result<()> {
        self.file.flush()?;
        self.file.get_mut().sync()?;
        self.unsynced = 0;
        Ok(())
    }
}

/// Replaces a small file on this machine's disk. Only its owner can read the new one.
pub fn replace_private(name: &Path, bytes: &[u8]) -> io::Result<()> {
    let unfinished = name.with_extension(UNFINISHED);
    let mut options = OpenOptions::new();
    let options = options.create(true).truncate(true).write(true).mode(0o600);
    let mut file = options.open(&unfinished)?;
    // Not buffered: the bytes may be a key, and no copy of it may stay in memory.
    file.write_all(bytes)?;
    file.sync_all()?;
    MACHINE.rename_synced(&unfinished, name)
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::{Sender, channel};

    use super::*;

    /// Reports what each sync has covered.
    struct Disk(Vec<u8>, Sender<Vec<u8>>);

    impl Write for Disk {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.write(bytes)
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    impl Durable for Disk {
        fn sync(&mut self) -> io::Result<()> {
            self.1.send(std::mem::take(&mut self.0)).map_err(io::Error::other)
        }
    }

    #[test]
    fn one_large_write_is_synced_in_pieces() {
        let dir = tempfile::tempdir().unwrap();
        let (sender, synced) = channel();
        let mut file = SyncedFile::create(MACHINE, &dir.path().join("large")).unwrap();
        file.file = BufWriter::new(Box::new(Disk(Vec::new(), sender)));
        let bytes = Vec::from_iter((0..=250).cycle().take(2 * SYNC_BYTES + 7));
        file.write_all(&bytes[..5]).unwrap();
        file.write_all(&bytes[5..]).unwrap();
        file.commit().unwrap();
        let pieces = Vec::from_iter(synced.try_iter());
        assert_eq!(Vec::from_iter(pieces.iter().map(Vec::len)), [SYNC_BYTES, SYNC_BYTES, 7]);
        assert!(pieces.concat() == bytes);
    }
}
