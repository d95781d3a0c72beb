//! This node's copies of files. Every function blocks.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::iter;
use std::path::{Path, PathBuf};

/// The bytes are empty if the file is missing.
pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    or_missing(fs::read(path))
}

pub fn remove(path: &Path) -> io::Result<()> {
    or_missing(fs::remove_file(path))
}

pub fn list(dir: &Path) -> io::Result<Vec<String>> {
    let name = |entry: io::Result<fs::DirEntry>| Ok(entry?.file_name().display().to_string());
    or_missing(fs::read_dir(dir).and_then(|entries| entries.map(name).collect()))
}

/// Writes a file durably. `folder` is the path of its directory within the data directory.
///
/// It needs no rename: a torn file fails its check, and a second write has the same bytes. The file
/// is cut after the write, because a damaged copy may be too long. It is not cut before, because an
/// intact copy may already count for a quorum.
pub fn write(path: &Path, folder: &str, stored: &[u8]) -> io::Result<()> {
    let dir = path.parent().ok_or(ErrorKind::InvalidInput)?;
    fs::create_dir_all(dir)?;
    let mut file = File::options().write(true).create(true).truncate(false).open(path)?;
    file.write_all(stored)?;
    file.set_len(stored.len() as u64)?;
    file.sync_all()?;
    directories_to_sync(dir, folder).try_for_each(|dir| File::open(dir)?.sync_all())
}

/// Each of them may have a new entry. The one above the data directory may be closed to the node.
fn directories_to_sync(dir: &Path, folder: &str) -> impl Iterator<Item = PathBuf> {
    let depth = folder.split('/').count();
    iter::successors(Some(dir.to_owned()), |dir| Some(dir.join(".."))).take(depth + 1)
}

fn or_missing<T: Default>(result: io::Result<T>) -> io::Result<T> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(T::default()),
        result => result,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::on_disks::{IMPORTS, PHOTOS};

    #[test]
    fn a_write_repairs_a_damaged_copy_of_any_length() {
        let data = tempfile::tempdir().unwrap();
        let path = data.path().join(IMPORTS).join("file");
        write(&path, IMPORTS, b"rooms").unwrap();
        for damaged in ["", "roo", "r00ms", "rooms and more"] {
            fs::write(&path, damaged).unwrap();
            write(&path, IMPORTS, b"rooms").unwrap();
            assert_eq!(read(&path).unwrap(), b"rooms", "{damaged}");
        }
    }

    #[test]
    fn every_directory_up_to_the_data_directory_is_synced_and_none_above() {
        let data = tempfile::tempdir().unwrap();
        let data = data.path().canonicalize().unwrap();
        for (folder, expected) in
            [(IMPORTS, vec!["imports", ""]), (PHOTOS, vec!["photos/files", "photos", ""])]
        {
            let dir = data.join(folder);
            fs::create_dir_all(&dir).unwrap();
            let synced = directories_to_sync(&dir, folder).map(|it| it.canonicalize().unwrap());
            let expected = expected.into_iter().map(|it| data.join(it));
            assert_eq!(synced.collect::<Vec<_>>(), expected.collect::<Vec<_>>());
        }
    }
}
