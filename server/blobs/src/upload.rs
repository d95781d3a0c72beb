//! Writes objects.
//!
//! **Invariant:** an object appears complete or not at all.

use std::io::{self, Read, Write};
use std::path::Path as FilePath;

use anyhow::bail;
use bytes::Bytes;
use holdfast_snapshot::backup::{Hash, Hashing};
use object_store::{Attribute, Attributes, ObjectStoreExt, PutMode, PutPayload, WriteMultipart};
use tokio::io::AsyncReadExt;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use crate::limits::{
    BACKUP_PART_BYTES, BACKUP_PARTS_AHEAD_MAX, STORE_CONFLICT_PAUSE_FIRST, STORE_CONFLICTS_MAX,
    STORE_PARTS_MAX,
};
use crate::requests::lacks_conditional_writes;
use crate::{Store, StoreError, private};

/// The result of writing an object once.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Written {
    Now,
    /// The name was already taken.
    Before,
}

/// The headers with which the store serves an object.
pub struct Headers {
    pub content_type: &'static str,
    pub cache_control: &'static str,
}

impl Store {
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
        let path = self.path(name);
        let payload = PutPayload::from(bytes);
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

    /// Writes an object that the store serves to clients. A directory cannot.
    pub async fn put_served(
        &self,
        name: &str,
        bytes: Bytes,
        headers: Headers,
    ) -> Result<(), StoreError> {
        self.count(&bytes);
        let headers = [
            (Attribute::ContentType, headers.content_type),
            (Attribute::CacheControl, headers.cache_control),
        ];
        let options = Attributes::from_iter(headers).into();
        self.store.put_opts(&self.path(name), bytes.into(), options).await.map(drop)
    }

    /// Uploads a file in parts; returns its length and hash. The object appears complete or not at
    /// all.
    pub async fn put_file(&self, name: &str, from: std::fs::File) -> anyhow::Result<(u64, Hash)> {
        if let Some(directory) = &self.directory {
            let path = directory.path_to_filesystem(&self.path(name))?;
            let store = self.clone();
            return spawn_blocking(move || copy(&store, from, &path)).await?;
        }
        let length = usize::try_from(from.metadata()?.len())?;
        let part_bytes = BACKUP_PART_BYTES.max(length.div_ceil(STORE_PARTS_MAX));
        let upload = self.store.put_multipart(&self.path(name)).await?;
        let mut writer = WriteMultipart::new_with_chunk_size(upload, part_bytes);
        let sent = send(self, tokio::fs::File::from_std(from), &mut writer).await;
        if sent.is_ok() {
            writer.finish().await?;
        } else {
            // Report the first failure, not this one.
            let _ = writer.abort().await;
        }
        sent
    }
}

/// [`Store::put_file`] for a directory. Blocks.
fn copy(store: &Store, mut from: std::fs::File, to: &FilePath) -> anyhow::Result<(u64, Hash)> {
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
            store.count(read);
        }
    });
    if written? == Written::Before {
        bail!("{} exists already", to.display());
    }
    Ok((bytes, hash.hash()))
}

async fn send(
    store: &Store,
    mut file: tokio::fs::File,
    writer: &mut WriteMultipart,
) -> anyhow::Result<(u64, Hash)> {
    let mut bytes = 0;
    let mut hash = Hashing::default();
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
        store.count(read);
    }
}
