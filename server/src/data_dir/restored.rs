//! Creates a data directory from a backup under a temporary name and renames it once it is
//! complete.
//!
//! **Invariant:** existing files are never touched, and a directory with its final name can be
//! started.

use std::fs;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use holdfast_app::erasure::{List, PENDING_FILE};
use holdfast_app::random;
use holdfast_snapshot::MACHINE;

use super::{
    DEPLOYMENT, Error, FORMAT, IDENTITY, Identity, LOG, SIGNING, hex_id, io_error, read_key,
    replace,
};

/// A directory under construction; removed if dropped before [`Restored::finish`].
#[derive(Debug)]
pub struct Restored {
    name: PathBuf,
    beside: PathBuf,
    disk: u128,
    finished: bool,
}

/// The identity of a restored node.
#[derive(Debug, Clone, Copy)]
pub enum Role {
    Alone,
    /// A voter of a new cluster.
    Voter {
        cluster: u128,
        node: u64,
    },
}

impl Restored {
    /// Starts beside `name`, which must be absent or empty.
    pub fn begin(name: &Path) -> Result<Self, Error> {
        let name = std::path::absolute(name).map_err(io_error("cannot find", name))?;
        if fs::read_dir(&name).is_ok_and(|mut inside| inside.next().is_some()) {
            return Err(Error::NotEmpty { path: name });
        }
        let beside = name.with_extension("restoring");
        if beside.exists() {
            return Err(Error::NotEmpty { path: beside });
        }
        let mut folders = fs::DirBuilder::new();
        folders.recursive(true).mode(0o700);
        folders.create(beside.join("keys")).map_err(io_error("cannot create", &beside))?;
        Ok(Self { name, beside, disk: random::bits(), finished: false })
    }

    /// The folder that the replication crate owns.
    pub fn log_dir(&self) -> PathBuf {
        self.beside.join(LOG)
    }

    /// Identifies this disk to the other nodes of a cluster.
    pub fn disk(&self) -> u128 {
        self.disk
    }

    /// Leaves the erasures that the node must have before it serves guests.
    pub fn leave_erasures(&self, list: &List) -> Result<(), Error> {
        if list.erasures.is_empty() {
            return Ok(());
        }
        replace(&self.beside.join(PENDING_FILE), &list.to_bytes())
    }

    /// Adds keys and identity, then renames the directory to its final name.
    pub fn finish(mut self, role: Role, keys: &Path) -> Result<(), Error> {
        for name in [SIGNING, DEPLOYMENT] {
            let own = self.beside.join(name);
            let given = keys.join(own.file_name().unwrap_or_default());
            read_key(&given)?;
            replace(&own, &fs::read(&given).map_err(io_error("cannot read", &given))?)?;
        }
        let (cluster_id, node_id, disk_id) = match role {
            Role::Alone => (hex_id(random::bits()), 1, None),
            Role::Voter { cluster, node } => (hex_id(cluster), node, Some(hex_id(self.disk))),
        };
        let identity = Identity { format: FORMAT, cluster_id, node_id, log_made: true, disk_id };
        let text = serde_json::to_vec_pretty(&identity).unwrap_or_default();
        replace(&self.beside.join(IDENTITY), &text)?;
        // Renaming replaces an empty directory of that name.
        let fail = io_error("cannot rename the restored directory to", &self.name);
        MACHINE.rename_synced(&self.beside, &self.name).map_err(fail)?;
        self.finished = true;
        Ok(())
    }
}

impl Drop for Restored {
    fn drop(&mut self) {
        if !self.finished {
            // The next restore reports a leftover directory by name.
            let _ = fs::remove_dir_all(&self.beside);
        }
    }
}

/// Reads the key that decrypts guests' data from a directory of keys.
pub fn deployment_key(keys: &Path) -> Result<zeroize::Zeroizing<[u8; 32]>, Error> {
    let given = keys.join(Path::new(DEPLOYMENT).file_name().unwrap_or_default());
    read_key(&given)
}
