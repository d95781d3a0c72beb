//! Writes files that only their owner can read. `object_store` leaves their modes to the umask.
//!
//! **Invariant**: a file has the mode 0600 from its creation on, and appears complete or not at all.

use std::fs::{self, DirBuilder, File, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::Path;

use crate::Written;

const FOLDER_MODE: u32 = 0o700;
/// Marks a directory that many users share, such as `/tmp`.
const STICKY: u32 = 0o1000;

/// Creates a folder and those above it, durably. Those that exist stay as they are.
pub fn create_folder(folder: &Path) -> io::Result<()> {
    let folder = std::path::absolute(folder)?;
    let missing = folder.ancestors().take_while(|it| !it.exists()).count();
    DirBuilder::new().recursive(true).mode(FOLDER_MODE).create(&folder)?;
    folder.ancestors().skip(1).take(missing).try_for_each(|above| File::open(above)?.sync_all())
}

/// Closes a folder to others, unless it is a shared one.
pub(crate) fn tighten(folder: &Path) {
    let Ok(metadata) = fs::metadata(folder) else { return };
    let mode = metadata.permissions().mode();
    if mode & 0o077 != 0 && mode & STICKY == 0 {
        // A mounted volume may belong to another user. What is written into it is private even so.
        let _ = fs::set_permissions(folder, Permissions::from_mode(FOLDER_MODE));
    }
}

/// Lets `fill` write a file, unless its name is taken. Blocks.
pub fn write_once(
    path: &Path,
    fill: impl FnOnce(&mut File) -> io::Result<()>,
) -> io::Result<Written> {
    let folder = path.parent().ok_or(ErrorKind::InvalidInput)?;
    create_folder(folder)?;
    tighten(folder);
    // `object_store` does not list a name that ends with `#` and digits.
    let mut unfinished = tempfile::Builder::new().suffix("#0").tempfile_in(folder)?;
    fill(unfinished.as_file_mut())?;
    unfinished.as_file().sync_all()?;
    match unfinished.persist_noclobber(path) {
        Ok(_) => File::open(folder)?.sync_all().map(|()| Written::Now),
        Err(failed) if failed.error.kind() == ErrorKind::AlreadyExists => Ok(Written::Before),
        Err(failed) => Err(failed.error),
    }
}

#[cfg(test)]
mod tests {
    use holdfast_snapshot::backup::Hash;

    use super::*;
    use crate::Store;

    fn mode(path: &Path) -> u32 {
        fs::metadata(path).unwrap().permissions().mode() & 0o7777
    }

    #[tokio::test]
    async fn what_is_written_to_a_directory_is_private() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path().join("backup");
        let place = Store::open(root.to_str().unwrap(), true).unwrap();
        assert_eq!(place.put_once("log/a", b"one".to_vec()).await.unwrap(), Written::Now);
        assert_eq!(place.put_once("log/a", b"two".to_vec()).await.unwrap(), Written::Before);
        let file = File::open(root.join("log/a")).unwrap();
        assert_eq!(place.put_file("snapshots/b", file).await.unwrap(), (3, Hash::of(b"one")));
        assert_eq!(place.get("snapshots/b").await.unwrap(), "one");
        assert_eq!(fs::read_dir(root.join("log")).unwrap().count(), 1);
        let modes = ["", "log", "snapshots", "log/a", "snapshots/b"].map(|it| mode(&root.join(it)));
        assert_eq!(modes, [0o700, 0o700, 0o700, 0o600, 0o600]);
    }

    #[test]
    fn a_file_is_private_before_its_first_byte() {
        let dir = tempfile::tempdir().unwrap();
        let written = write_once(&dir.path().join("a"), |file| {
            assert_eq!(file.metadata()?.permissions().mode() & 0o777, 0o600);
            Ok(())
        });
        assert_eq!(written.unwrap(), Written::Now);
    }

    #[test]
    fn an_existing_backup_is_closed_to_others_but_no_other_directory() {
        for (inside, before, after) in
            [("manifests", 0o755, 0o700), ("letters", 0o755, 0o755), ("manifests", 0o1777, 0o1777)]
        {
            let dir = tempfile::tempdir().unwrap();
            fs::create_dir(dir.path().join(inside)).unwrap();
            fs::set_permissions(dir.path(), Permissions::from_mode(before)).unwrap();
            Store::open(dir.path().to_str().unwrap(), true).unwrap();
            assert_eq!(mode(dir.path()), after, "{inside}");
        }
    }
}
