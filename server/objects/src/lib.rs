//! An object store or a directory, and the few operations that backups, imports and photos need.
//!
//! It owns URLs, names below a prefix, and the choice of store. Credentials come only from the
//! environment (`AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY`, `AWS_REGION`, `AWS_ENDPOINT`, …) and
//! are never printed.

pub mod aws;
mod download;
pub mod limits;
pub mod on_disks;
pub mod presign;
pub mod private;
mod requests;
mod signature;
#[cfg(test)]
mod tests;
mod versions;

use std::fmt;
use std::io::{self, Read, Write};
use std::path::Path as FilePath;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::{Context, bail};
use bytes::Bytes;
use futures_util::TryStreamExt;
use futures_util::stream::BoxStream;
use holdfast_snapshot::backup::{HEAD_BYTES, Hash, Hashing, MANIFESTS, SegmentHead};
pub use object_store::Error as StoreError;
use object_store::aws::{AmazonS3, AmazonS3Builder};
use object_store::client::{HttpConnector, ReqwestConnector};
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use object_store::{
    Attribute, Attributes, ObjectStore, ObjectStoreExt, PutMode, PutPayload, WriteMultipart,
};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use crate::limits::{
    BACKUP_PART_BYTES, BACKUP_PARTS_AHEAD_MAX, STORE_CONFLICT_PAUSE_FIRST, STORE_CONFLICTS_MAX,
    STORE_PARTS_MAX,
};
use crate::requests::{Bounded, lacks_conditional_writes};

/// The place of one backup, or of uploaded files. Clones refer to the same place.
#[derive(Clone)]
pub struct Place {
    store: Arc<dyn ObjectStore>,
    /// The same store, if it is S3.
    signer: Option<Arc<AmazonS3>>,
    /// The same store, if it is a directory.
    directory: Option<Arc<LocalFileSystem>>,
    prefix: Path,
    shown: String,
    /// Relaxed everywhere: it is only shown.
    transferred: Arc<AtomicU64>,
}

/// The result of writing an object once.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Written {
    Now,
    /// The name was already taken.
    Before,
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

impl Place {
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

    fn s3(at: &str, settings: AmazonS3Builder, http: impl HttpConnector) -> anyhow::Result<Self> {
        let rest = at.trim_start_matches("s3://");
        let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
        // Fails if the process already has a provider, which is fine.
        let _ = tokio_rustls::rustls::crypto::ring::default_provider().install_default();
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

    fn count(&self, bytes: &[u8]) {
        self.transferred.fetch_add(bytes.len() as u64, Ordering::Relaxed);
    }

    fn path(&self, name: &str) -> Path {
        name.split('/').fold(self.prefix.clone(), Path::join)
    }

    /// Writes an object unless its name is taken.
    pub async fn put_once(&self, name: &str, bytes: Vec<u8>) -> Result<Written, StoreError> {
        self.count(&bytes);
        if let Some(directory) = &self.directory {
            let path = directory.path_to_filesystem(&self.path(name))?;
            let write = move || private::write_once(&path, |file| file.write_all(&bytes));
            let written = spawn_blocking(write).await.map_err(io::Error::other).flatten();
            return written
                .map_err(|error| StoreError::Generic { store: "directory", source: error.into() });
        }
        let (path, payload) = (self.path(name), PutPayload::from(Bytes::from(bytes)));
        let mut conflicts = 0;
        loop {
            let create = self.store.put_opts(&path, payload.clone(), PutMode::Create.into());
            let Err(error) = create.await else { return Ok(Written::Now) };
            let is_conflict =
                matches!(error, StoreError::AlreadyExists { .. } | StoreError::Precondition { .. });
            if !is_conflict && !lacks_conditional_writes(&error) {
                return Err(error);
            }
            // The library also says `AlreadyExists` for S3's 409, after which there may be no object.
            match self.store.head(&path).await {
                Ok(_) => return Ok(Written::Before),
                Err(StoreError::NotFound { .. }) => {}
                Err(error) => return Err(error),
            }
            if !is_conflict {
                // Two nodes that write at the same time write the same log.
                return self.store.put(&path, payload).await.map(|_| Written::Now);
            }
            if conflicts == STORE_CONFLICTS_MAX {
                let source = format!("every write of {path} conflicted with another operation");
                return Err(StoreError::Generic { store: "S3", source: source.into() });
            }
            sleep(STORE_CONFLICT_PAUSE_FIRST * 2u32.pow(conflicts)).await;
            conflicts += 1;
        }
    }

    /// Writes an object with the `Content-Type` and `Cache-Control` that the store is to serve it
    /// with. A directory cannot.
    pub async fn put_served(
        &self,
        name: &str,
        bytes: Bytes,
        (media_type, caching): (&'static str, &'static str),
    ) -> Result<(), StoreError> {
        self.count(&bytes);
        let headers = [(Attribute::ContentType, media_type), (Attribute::CacheControl, caching)];
        let options = Attributes::from_iter(headers).into();
        self.store.put_opts(&self.path(name), bytes.into(), options).await.map(drop)
    }

    /// Uploads a file in parts; returns its length and hash. The object appears complete or not at
    /// all.
    pub async fn put_file(&self, name: &str, from: std::fs::File) -> anyhow::Result<(u64, Hash)> {
        if let Some(directory) = &self.directory {
            let path = directory.path_to_filesystem(&self.path(name))?;
            let place = self.clone();
            return spawn_blocking(move || copy(&place, from, &path)).await?;
        }
        let length = usize::try_from(from.metadata()?.len())?;
        let part_bytes = BACKUP_PART_BYTES.max(length.div_ceil(STORE_PARTS_MAX));
        let upload = self.store.put_multipart(&self.path(name)).await?;
        let mut writer = WriteMultipart::new_with_chunk_size(upload, part_bytes);
        let sent = send(self, tokio::fs::File::from_std(from), &mut writer).await;
        match sent {
            Ok(sent) => {
                writer.finish().await?;
                Ok(sent)
            }
            Err(error) => {
                // Report the first failure, not this one.
                let _ = writer.abort().await;
                Err(error)
            }
        }
    }

    pub async fn get(&self, name: &str) -> Result<Bytes, StoreError> {
        self.download(name).await?.bytes().await.inspect(|bytes| self.count(bytes))
    }

    /// The bytes of an object, piece by piece.
    pub async fn stream(
        &self,
        name: &str,
    ) -> Result<BoxStream<'static, Result<Bytes, StoreError>>, StoreError> {
        Ok(self.download(name).await?.into_stream())
    }

    /// The header of a log segment, and its hash.
    pub async fn head_of(&self, name: &str) -> anyhow::Result<(SegmentHead, Hash)> {
        let head = self.store.get_range(&self.path(name), 0..HEAD_BYTES as u64).await?;
        Ok(SegmentHead::read(&head)?)
    }

    /// Downloads an object to a file; returns its length and hash.
    pub async fn get_file(&self, name: &str, to: &FilePath) -> anyhow::Result<(u64, Hash)> {
        let mut file = tokio::fs::File::create(to).await?;
        let mut parts = self.stream(name).await?;
        let (mut bytes, mut hash) = (0, Hashing::default());
        while let Some(part) = parts.try_next().await? {
            hash.update(&part);
            self.count(&part);
            bytes += part.len() as u64;
            file.write_all(&part).await?;
        }
        file.sync_all().await?;
        Ok((bytes, hash.hash()))
    }

    /// The objects in a folder, sorted by name; only those after `after`, if given.
    pub async fn list(&self, folder: &str, after: Option<&str>) -> Result<Vec<Listed>, StoreError> {
        let folder = self.path(folder);
        let found = match after {
            Some(after) => self.store.list_with_offset(Some(&folder), &self.path(after)),
            None => self.store.list(Some(&folder)),
        };
        let prefix = self.prefix.clone();
        let mut found: Vec<Listed> = found
            .map_ok(|meta| Listed {
                name: below(&prefix, &meta.location),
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

/// [`Place::put_file`] for a directory. Blocks.
fn copy(place: &Place, mut from: std::fs::File, to: &FilePath) -> anyhow::Result<(u64, Hash)> {
    let mut bytes = 0;
    let mut hash = Hashing::default();
    let mut part = vec![0; BACKUP_PART_BYTES];
    let written = private::write_once(to, |file| {
        loop {
            let read = from.read(&mut part)?;
            if read == 0 {
                return Ok(());
            }
            let read = part.get(..read).unwrap_or_default();
            hash.update(read);
            bytes += read.len() as u64;
            file.write_all(read)?;
            place.count(read);
        }
    });
    if written? == Written::Before {
        bail!("{} exists already", to.display());
    }
    Ok((bytes, hash.hash()))
}

async fn send(
    place: &Place,
    mut file: tokio::fs::File,
    writer: &mut WriteMultipart,
) -> anyhow::Result<(u64, Hash)> {
    let (mut bytes, mut hash) = (0, Hashing::default());
    let mut part = vec![0; BACKUP_PART_BYTES];
    loop {
        let read = file.read(&mut part).await?;
        if read == 0 {
            return Ok((bytes, hash.hash()));
        }
        let read = part.get(..read).unwrap_or_default();
        hash.update(read);
        bytes += read.len() as u64;
        writer.wait_for_capacity(BACKUP_PARTS_AHEAD_MAX).await?;
        writer.write(read);
        place.count(read);
    }
}

impl fmt::Display for Place {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.shown)
    }
}

impl fmt::Debug for Place {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "Place({})", self.shown)
    }
}
