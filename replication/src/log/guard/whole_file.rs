//! Replaces a small file as a whole.
//!
//! **Invariant**: after a crash the file has the old or the new content, complete and synced. Two
//! files alternate under the name. After two writes no more files are opened, so a process without
//! a free file descriptor can still write.

use std::fs::{self, File};
use std::io::{self, Read};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::Duration;

/// Pause before the next attempt if no file descriptor is free.
const DESCRIPTOR_WAIT: Duration = Duration::from_millis(20);

/// The file's bytes, at most `bytes_max` + 1; `None` if there is no file.
pub(super) fn read(path: &Path, bytes_max: u64) -> io::Result<Option<Vec<u8>>> {
    let mut bytes = Vec::new();
    match File::open(path) {
        Ok(file) => file.take(bytes_max.saturating_add(1)).read_to_end(&mut bytes)?,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(error),
    };
    Ok(Some(bytes))
}

/// Writes the file. There must be only one writer.
pub(super) struct Writer {
    path: PathBuf,
    /// New content is written to this path, then renamed to `path`.
    fresh: PathBuf,
    /// A second hard link to the file at `path` while that is replaced.
    aside: PathBuf,
    dir: Option<File>,
    /// The open file at `path`, if this writer wrote it.
    current: Option<File>,
    /// The open file at `fresh`, which the next write reuses.
    spare: Option<File>,
}

impl Writer {
    pub fn open(path: &Path) -> io::Result<Self> {
        let named = |suffix: &str| {
            let mut name = path.as_os_str().to_owned();
            name.push(suffix);
            PathBuf::from(name)
        };
        let dir = path.parent().map(|dir| patiently(|| File::open(dir))).transpose()?;
        let (fresh, aside) = (named(".new"), named(".old"));
        Ok(Self { path: path.to_owned(), fresh, aside, dir, current: None, spare: None })
    }

    pub fn replace(&mut self, bytes: &[u8]) -> io::Result<()> {
        let spare = match self.spare.take() {
            Some(spare) => spare,
            None => patiently(|| File::create(&self.fresh))?,
        };
        // In place: freeing the block and taking another costs a discard or a commit of the file
        // system's journal, and the log's syncs wait behind those.
        spare.write_all_at(bytes, 0)?;
        let length = bytes.len() as u64;
        if spare.metadata()?.len() > length {
            spare.set_len(length)?;
        }
        spare.sync_data()?;
        // The second link keeps the replaced file, so that the next write can reuse it.
        let kept = self.current.take().filter(|_| self.name_aside());
        fs::rename(&self.fresh, &self.path)?;
        if let Some(dir) = &self.dir {
            dir.sync_all()?;
        }
        self.current = Some(spare);
        // The rename is synced, so a crash cannot restore the old content: the old file
        // can be reused.
        if let Some(kept) = kept
            && fs::rename(&self.aside, &self.fresh).is_ok()
        {
            self.spare = Some(kept);
        }
        Ok(())
    }

    /// Creates the second link. Without it, the next write creates a new file.
    fn name_aside(&self) -> bool {
        match fs::remove_file(&self.aside) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return false,
            Ok(()) | Err(_) => {}
        }
        fs::hard_link(&self.path, &self.aside).is_ok()
    }
}

/// Retries while no file descriptor is free, which is temporary and not a fault of the disk.
fn patiently<T>(mut open: impl FnMut() -> io::Result<T>) -> io::Result<T> {
    let mut told = false;
    loop {
        match open() {
            Err(error) if wants_descriptor(&error) => {
                if !std::mem::replace(&mut told, true) {
                    tracing::error!(
                        %error,
                        "no file descriptor is free to write the log's guard file: retrying. \
                         Guests may be unable to connect. Raise the process's limit of open files"
                    );
                }
                thread::sleep(DESCRIPTOR_WAIT);
            }
            done => return done,
        }
    }
}

fn wants_descriptor(error: &io::Error) -> bool {
    let code = error.raw_os_error().map(rustix::io::Errno::from_raw_os_error);
    matches!(code, Some(rustix::io::Errno::MFILE | rustix::io::Errno::NFILE))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;
    use std::os::unix::fs::MetadataExt;

    #[test]
    fn two_files_alternate_and_no_more_files_are_opened() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("guard");
        let mut writer = Writer::open(&path).expect("opened");
        let mut inodes = Vec::new();
        for round in 0..6_u8 {
            let content = vec![round; 20 - usize::from(round)];
            writer.replace(&content).expect("replaced");
            assert_eq!(read(&path, 1 << 10).expect("readable"), Some(content));
            inodes.push(fs::metadata(&path).expect("there").ino());
            if round > 0 {
                assert!(writer.current.is_some() && writer.spare.is_some(), "round {round}");
            }
        }
        assert_ne!(inodes[0], inodes[1]);
        assert_eq!(inodes[0..2], inodes[4..6]);
        assert!(!dir.path().join("guard.old").exists());
    }

    #[test]
    fn files_left_by_a_crash_do_not_prevent_a_write() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("guard");
        for left in ["guard", "guard.new", "guard.old"] {
            fs::write(dir.path().join(left), vec![9; 100]).expect("written");
        }
        let mut writer = Writer::open(&path).expect("opened");
        for content in [b"one", b"two"] {
            writer.replace(content).expect("replaced");
            assert_eq!(read(&path, 1 << 10).expect("readable").as_deref(), Some(&content[..]));
        }
        assert!(writer.spare.is_some());
    }

    #[test]
    fn a_lack_of_file_descriptors_is_retried_and_other_errors_are_returned() {
        let left = Cell::new(2);
        let none_free = || -> io::Result<u8> {
            left.set(left.get() - 1);
            let code = if left.get() == 0 { return Ok(7) } else { rustix::io::Errno::MFILE };
            Err(io::Error::from_raw_os_error(code.raw_os_error()))
        };
        assert_eq!(patiently(none_free).expect("once one is free"), 7);
        assert!(wants_descriptor(&rustix::io::Errno::NFILE.into()));
        let full = patiently(|| Err::<(), _>(io::Error::from(rustix::io::Errno::NOSPC)));
        assert_eq!(full.expect_err("no room").kind(), io::ErrorKind::StorageFull);
    }
}
