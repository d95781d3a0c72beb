//! The two keys that all nodes of a cluster share, as they are given to a new data directory.

use std::fmt;
use std::path::Path;

use zeroize::Zeroizing;

use super::{Error, read_key};

#[derive(Clone, PartialEq, Eq)]
pub struct SharedKeys {
    /// Signs tokens.
    pub signing: Zeroizing<[u8; 32]>,
    /// Encrypts guests' keys.
    pub deployment: Zeroizing<[u8; 32]>,
}

impl SharedKeys {
    /// Reads `signing.key` and `deployment.key` in `dir`.
    pub fn read(dir: &Path) -> Result<Self, Error> {
        Ok(Self {
            signing: read_key(&dir.join("signing.key"))?,
            deployment: read_key(&dir.join("deployment.key"))?,
        })
    }
}

impl fmt::Debug for SharedKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SharedKeys").finish_non_exhaustive()
    }
}
