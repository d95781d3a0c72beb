//! The file operations that snapshots need, and their implementation on this machine.
//!
//! The simulation replaces them with a simulated disk. Callers decide their order. **Invariant**:
//! code that writes or reads snapshots opens, renames and removes files only through [`Files`].

use std::fmt::Debug;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Seek, Write};
use std::path::{Path, PathBuf};

use holdfast_engine::{Able, Versioned};

use crate::archived::{ArchivedError, ArchivedRecord};
use crate::feed::block::Carried;
use crate::load::{self, LoadError, Loaded};
use crate::read::{self, ReadError};
use crate::{Meta, Shelf, Summary, removal};

/// Bytes that can be made durable.
pub trait Durable: Write {
    /// Returns when everything written is on disk.
    fn sync(&mut self) -> io::Result<()>;
}

impl Durable for File {
    fn sync(&mut self) -> io::Result<()> {
        self.sync_data()
    }
}

/// A file that is read.
pub trait Input: Read + Seek + Send {}

impl<T: Read + Seek + Send> Input for T {}

/// A file that is written.
pub type Output = Box<dyn Durable + Send + Sync>;

/// The files of snapshots. A new name or a removal is durable once the directory is synced; bytes
/// are durable once their file is synced.
pub trait Files: Debug + Send + Sync {
    fn open(&self, path: &Path) -> io::Result<Box<dyn Input>>;

    /// Creates an empty file, or empties an existing one.
    fn create(&self, path: &Path) -> io::Result<Output>;

    /// Opens a file to append to it, and creates it if necessary. Also returns its length in bytes.
    fn extend(&self, path: &Path) -> io::Result<(Output, u64)>;

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()>;

    fn remove(&self, path: &Path) -> io::Result<()>;

    /// Forces everything that was written to a file to disk.
    fn sync(&self, path: &Path) -> io::Result<()>;

    /// All paths in a directory, in any order. None if the directory does not exist.
    fn list(&self, dir: &Path) -> io::Result<Vec<PathBuf>>;

    /// Creates a directory and its parents.
    fn make_dir(&self, dir: &Path) -> io::Result<()>;

    /// Returns when all names in the directory are on disk.
    fn sync_dir(&self, dir: &Path) -> io::Result<()>;
}

/// The files of this machine.
#[derive(Debug, Clone, Copy)]
pub struct Machine;

impl Files for Machine {
    fn open(&self, path: &Path) -> io::Result<Box<dyn Input>> {
        Ok(Box::new(File::open(path)?))
    }

    fn create(&self, path: &Path) -> io::Result<Output> {
        Ok(Box::new(OpenOptions::new().write(true).create(true).truncate(true).open(path)?))
    }

    fn extend(&self, path: &Path) -> io::Result<(Output, u64)> {
        let file = OpenOptions::new().create(true).append(true).open(path)?;
        let length = file.metadata()?.len();
        Ok((Box::new(file), length))
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        fs::rename(from, to)
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        removal::remove(path)
    }

    fn sync(&self, path: &Path) -> io::Result<()> {
        File::open(path)?.sync_data()
    }

    fn list(&self, dir: &Path) -> io::Result<Vec<PathBuf>> {
        match fs::read_dir(dir) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
            entries => entries?.map(|entry| entry.map(|entry| entry.path())).collect(),
        }
    }

    fn make_dir(&self, dir: &Path) -> io::Result<()> {
        fs::create_dir_all(dir)
    }

    fn sync_dir(&self, dir: &Path) -> io::Result<()> {
        File::open(dir)?.sync_all()
    }
}

impl dyn Files {
    /// Renames a file or a directory. On return the new name is on disk.
    pub fn rename_synced(&self, from: &Path, to: &Path) -> io::Result<()> {
        self.rename(from, to)?;
        self.sync_name(to)
    }

    /// Syncs the directory that contains `name`, so that a change of this name is on disk.
    pub(crate) fn sync_name(&self, name: &Path) -> io::Result<()> {
        let parent = name.parent().filter(|parent| !parent.as_os_str().is_empty());
        self.sync_dir(parent.unwrap_or_else(|| Path::new(".")))
    }

    /// Like [`crate::load()`], for one of these files.
    pub fn load(&'static self, path: &Path) -> Result<Loaded, LoadError> {
        self.load_able(path, &Able::default())
    }

    /// The same, for a build with these versions instead of its own.
    pub fn load_able(&'static self, path: &Path, able: &Able) -> Result<Loaded, LoadError> {
        let loaded = load::load_from(read::open(self, path)?, able.clone())?;
        Shelf::around(self, path).index_cold(&loaded.writer, &loaded.meta.segments)?;
        Ok(loaded)
    }

    /// The versions that the log named for the state in a file. Empty if it named none.
    pub fn read_versions(&self, path: &Path) -> Result<Vec<(Versioned, u32)>, LoadError> {
        load::versions(read::open(self, path)?)
    }

    /// Like [`crate::read_meta`].
    pub fn read_meta(&self, path: &Path) -> Result<Meta, ReadError> {
        read::open(self, path).map(|reader| reader.meta().clone())
    }

    /// Like [`crate::verify`].
    pub fn verify(&self, path: &Path) -> Result<(Meta, Summary), ReadError> {
        read::verify(read::open(self, path)?)
    }

    /// Like [`crate::read_archived`].
    pub fn read_archived<E>(
        &'static self,
        path: &Path,
        visit: impl FnMut(ArchivedRecord<'_>) -> Result<(), E>,
    ) -> Result<(), ArchivedError<E>> {
        crate::archived::read(read::open(self, path)?, &Shelf::around(self, path), visit)
    }

    /// Reads the blocks of the change feed in a file, in order.
    pub fn read_feed<E>(
        &self,
        path: &Path,
        visit: impl FnMut(Carried) -> Result<(), E>,
    ) -> Result<(), ArchivedError<E>> {
        crate::archived::read_feed(read::open(self, path)?, visit)
    }
}

/// Loads a file. Returns nothing before the whole file was checked. Archived bookings are only
/// counted and compared with the state, and none of their segments is opened;
/// [`crate::read_archived`] reads them. The files of cold records are read for their index.
pub fn load(path: &Path) -> Result<Loaded, LoadError> {
    MACHINE.load(path)
}

/// Reads and checks the head of a file, and nothing after it.
pub fn read_meta(path: &Path) -> Result<Meta, ReadError> {
    MACHINE.read_meta(path)
}

/// Reads and checks a whole file without loading it.
pub fn verify(path: &Path) -> Result<(Meta, Summary), ReadError> {
    MACHINE.verify(path)
}

/// Checks a file and calls `visit` with each archived booking, once its segment or block was
/// checked. The bookings are valid only if this returns `Ok`, because the rest of the file may be damaged.
pub fn read_archived<E>(
    path: &Path,
    visit: impl FnMut(ArchivedRecord<'_>) -> Result<(), E>,
) -> Result<(), ArchivedError<E>> {
    MACHINE.read_archived(path, visit)
}

/// [`Machine`], for functions that take any files.
pub static MACHINE: &dyn Files = &Machine;
