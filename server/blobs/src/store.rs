//! Opens an object store or a directory, and names, lists and removes the objects below a prefix.

use std::fmt;
use std::path::Path as FilePath;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::{Context, bail};
use futures_util::TryStreamExt;
use holdfast_snapshot::backup::MANIFESTS;
use object_store::aws::{AmazonS3, AmazonS3Builder};
use object_store::client::{HttpConnector, ReqwestConnector};
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt};

use crate::requests::Bounded;
use crate::{StoreError, private};

/// The place of one backup, or of uploaded files. Clones refer to the same place.
#[derive(Clone)]
pub struct Store {
    pub(crate) store: Arc<dyn ObjectStore>,
    /// The same store, if it is S3.
    pub(crate) signer: Option<Arc<AmazonS3>>,
    /// The same store, if it is a directory.
    pub(crate) directory: Option<Arc<LocalFileSystem>>,
    pub(crate) prefix: Path,
    shown: String,
    /// Relaxed everywhere: it is only shown.
    transferred: Arc<AtomicU64>,
}

/// An object in a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listed {
    /// Relative to the prefix.
    pub name: String,
    pub bytes: u64,
    /// By the store's clock, in milliseconds.
    pub written_ms: u64,
}

impl Store {
    /// Opens `s3://bucket/prefix`, `file:///directory` or a directory. `make` creates a missing
    /// directory, and closes one to other users that is empty or has a backup.
    pub fn open(at: &str, make: bool) -> anyhow::Result<Self> {
        if at.starts_with("s3://") {
            return Self::s3(at, AmazonS3Builder::from_env(), ReqwestConnector::default());
        }
        let directory = at.strip_prefix("file://").unwrap_or(at);
        if directory.contains("://") {
            bail!(
                "a backup's place must be s3://bucket/prefix, file:///directory or a directory; \
                 found {at}"
            );
        }
        if make {
            let root = FilePath::new(directory);
            private::create_folder(root)
                .with_context(|| format!("cannot create the directory {directory}"))?;
            let is_empty = std::fs::read_dir(root).is_ok_and(|mut inside| inside.next().is_none());
            if is_empty || root.join(MANIFESTS).is_dir() {
                private::tighten(root);
            }
        }
        let store = LocalFileSystem::new_with_prefix(directory)
            .with_context(|| format!("there is no backup at {at}"))?
            .with_fsync(true);
        let store = Arc::new(store);
        Ok(Self { directory: Some(store.clone()), ..Self::of(store, "", at) })
    }

    /// A place in a store that is already open.
    pub fn of(store: Arc<dyn ObjectStore>, prefix: &str, shown: &str) -> Self {
        Self {
            store,
            signer: None,
            directory: None,
            prefix: Path::from(prefix),
            shown: shown.to_owned(),
            transferred: Arc::default(),
        }
    }

    pub(crate) fn s3(
        at: &str,
        settings: AmazonS3Builder,
        http: impl HttpConnector,
    ) -> anyhow::Result<Self> {
        let rest = at.trim_start_matches("s3://");
        let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
        holdfast_http_client::tls::install_provider();
        let store = settings
            .with_http_connector(Bounded(http))
            .with_bucket_name(bucket)
            .build()
            .with_context(|| format!("cannot use the object store of {at}"))?;
        let store = Arc::new(store);
        Ok(Self { signer: Some(store.clone()), ..Self::of(store, prefix, at) })
    }

    /// A folder of this place.
    #[must_use]
    pub fn within(&self, folder: &str) -> Self {
        Self { prefix: self.path(folder), ..self.clone() }
    }

    /// The bytes of whole objects that this place and its clones have sent and fetched so far.
    pub fn transferred_bytes(&self) -> u64 {
        self.transferred.load(Ordering::Relaxed)
    }

    pub(crate) fn count(&self, bytes: &[u8]) {
        self.transferred.fetch_add(bytes.len() as u64, Ordering::Relaxed);
    }

    pub(crate) fn path(&self, name: &str) -> Path {
        name.split('/').fold(self.prefix.clone(), Path::join)
    }

    /// The objects in a folder, sorted by name; only those after `after`, if given.
    pub async fn list(&self, folder: &str, after: Option<&str>) -> Result<Vec<Listed>, StoreError> {
        let folder = self.path(folder);
        let found = match after {
            Some(after) => self.store.list_with_offset(Some(&folder), &self.path(after)),
            None => self.store.list(Some(&folder)),
        };
        let mut found: Vec<Listed> = found
            .map_ok(|meta| Listed {
                name: below(&self.prefix, &meta.location),
                bytes: meta.size,
                written_ms: u64::try_from(meta.last_modified.timestamp_millis()).unwrap_or(0),
            })
            .try_collect()
            .await?;
        found.sort_unstable_by(|one, other| one.name.cmp(&other.name));
        Ok(found)
    }

    /// Removes an object; succeeds if it does not exist.
    pub async fn remove(&self, name: &str) -> Result<(), StoreError> {
        match self.store.delete(&self.path(name)).await {
            Err(StoreError::NotFound { .. }) => Ok(()),
            removed => removed,
        }
    }
}

fn below(prefix: &Path, location: &Path) -> String {
    let rest = location.as_ref().strip_prefix(prefix.as_ref()).unwrap_or(location.as_ref());
    rest.trim_start_matches('/').to_owned()
}

impl fmt::Display for Store {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.shown)
    }
}

impl fmt::Debug for Store {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "Store({})", self.shown)
    }
}
