//! Removes a file's name at once, and gives the space of a large file back in steps.
//!
//! A file system frees a whole file in one go, and the log's syncs wait for that. **Invariant**: a
//! file shrinks only if it has no name left and nobody else has it open.

use std::fs::{self, File, OpenOptions};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::{io, thread};

use crate::files::MACHINE;
use crate::limits::{FREE_PAUSE, FREE_SLOWLY_FROM_BYTES, FREE_STEP_BYTES, FREE_WAITING_MAX};

/// Takes removed files with their former names. After any failure a file is only closed, which frees
/// it at once.
static FREEING: LazyLock<SyncSender<(File, PathBuf)>> = LazyLock::new(|| {
    let (sender, removed) = sync_channel::<(File, PathBuf)>(FREE_WAITING_MAX);
    let work = move || {
        for (file, name) in removed {
            // First, so that a power cut cannot leave a shortened file under that name.
            let is_gone = MACHINE.sync_name(&name);
            let _ = is_gone.and_then(|()| shrink(&file, || thread::sleep(FREE_PAUSE)));
        }
    };
    let _ = thread::Builder::new().name("holdfast-free".to_owned()).spawn(work);
    sender
});

pub(crate) fn remove(path: &Path) -> io::Result<()> {
    let is_large = fs::symlink_metadata(path)?.len() >= FREE_SLOWLY_FROM_BYTES;
    let file = is_large.then(|| OpenOptions::new().write(true).open(path));
    fs::remove_file(path)?;
    if let Some(Ok(file)) = file {
        let _ = FREEING.try_send((file, path.to_owned()));
    }
    Ok(())
}

/// Shortens a file until it is empty, unless somebody else can still read it.
fn shrink(file: &File, mut pause: impl FnMut()) -> io::Result<()> {
    let metadata = file.metadata()?;
    if metadata.nlink() > 0 {
        return Ok(());
    }
    let mut length = metadata.len();
    while length > 0 {
        pause();
        if is_open_elsewhere(file) {
            break;
        }
        length = length.saturating_sub(FREE_STEP_BYTES);
        file.set_len(length)?;
    }
    Ok(())
}

/// Linux grants a write lease only if no process has another descriptor of the file (fcntl(2)). A file
/// system without leases counts as having one.
#[cfg(target_os = "linux")]
#[allow(unsafe_code)] // The standard library has no leases.
fn is_open_elsewhere(file: &File) -> bool {
    use std::ffi::c_int;
    use std::os::fd::AsRawFd;

    /// As in `asm-generic/fcntl.h`; the crate `libc` lacks it.
    const F_SETSIG: c_int = 10;

    let set = |command: c_int, value: c_int| {
        // SAFETY: the descriptor is open, and these commands take a number and touch no memory.
        unsafe { libc::fcntl(file.as_raw_fd(), command, value) == 0 }
    };
    // Opening a leased file signals its holder. The usual SIGIO would end this process, and SIGURG is ignored.
    let is_alone = set(F_SETSIG, libc::SIGURG)
        && set(libc::F_SETLEASE, libc::F_WRLCK)
        && set(libc::F_SETLEASE, libc::F_UNLCK);
    !is_alone
}

#[cfg(not(target_os = "linux"))]
fn is_open_elsewhere(_: &File) -> bool {
    true
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::os::unix::fs::OpenOptionsExt;

    use tempfile::TempDir;

    use super::*;

    const LENGTH: u64 = 2 * FREE_STEP_BYTES + 7;

    fn sparse_file(length: u64) -> (TempDir, PathBuf, File) {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("large");
        let file = File::create(&path).unwrap();
        file.set_len(length).unwrap();
        (dir, path, file)
    }

    fn length_of(file: &File) -> u64 {
        file.metadata().unwrap().len()
    }

    #[test]
    fn a_removed_file_shrinks_in_steps() {
        let (_dir, path, file) = sparse_file(LENGTH);
        fs::remove_file(path).unwrap();
        let mut lengths = Vec::new();
        shrink(&file, || lengths.push(length_of(&file))).unwrap();
        assert_eq!((lengths, length_of(&file)), (vec![LENGTH, FREE_STEP_BYTES + 7, 7], 0));
    }

    #[test]
    fn a_removed_file_stays_whole_for_its_reader() {
        let (_dir, path, file) = sparse_file(LENGTH);
        let reader = File::open(&path).unwrap();
        fs::remove_file(path).unwrap();
        shrink(&file, || ()).unwrap();
        assert_eq!(length_of(&reader), LENGTH);
    }

    #[test]
    fn a_removed_file_stays_whole_under_its_other_name() {
        let (dir, path, file) = sparse_file(LENGTH);
        fs::hard_link(&path, dir.path().join("copy")).unwrap();
        fs::remove_file(path).unwrap();
        shrink(&file, || ()).unwrap();
        assert_eq!(length_of(&file), LENGTH);
    }

    #[test]
    fn only_a_large_file_is_shrunk_after_its_removal() {
        let remove_watched = |length| {
            let (dir, path, _) = sparse_file(length);
            // Such a descriptor cannot read, so it does not keep the file whole.
            let watcher = OpenOptions::new().read(true).custom_flags(libc::O_PATH).open(&path);
            remove(&path).unwrap();
            (dir, watcher.unwrap())
        };
        let (_first, small) = remove_watched(LENGTH);
        let (_second, large) = remove_watched(FREE_SLOWLY_FROM_BYTES);
        (0..3_000).take_while(|_| length_of(&large) > 0).for_each(|_| thread::sleep(FREE_PAUSE));
        assert_eq!((length_of(&small), length_of(&large)), (LENGTH, 0));
    }

    #[test]
    fn the_name_of_a_file_of_any_size_is_gone_at_once() {
        for length in [0, FREE_SLOWLY_FROM_BYTES] {
            let (_dir, path, _) = sparse_file(length);
            remove(&path).unwrap();
            assert_eq!(remove(&path).unwrap_err().kind(), io::ErrorKind::NotFound);
        }
    }
}
