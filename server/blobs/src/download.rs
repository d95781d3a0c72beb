//! Downloads that last as long as they make progress.
//!
//! The library resumes a download only in its first three minutes, and only ten times.
//! **Invariant:** all bytes of a download belong to one version of the object.

use std::path::Path as FilePath;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::stream::{self, BoxStream};
use futures_util::{StreamExt, TryStreamExt};
use holdfast_snapshot::backup::{HEAD_BYTES, Hash, Hashing, SegmentHead};
use object_store::path::Path;
use object_store::{
    GetOptions, GetRange, GetResult, GetResultPayload, ObjectMeta, ObjectStore, ObjectStoreExt,
};
use tokio::io::AsyncWriteExt;
use tokio::time::timeout;

use crate::limits::{STORE_RESUMPTIONS_MAX, STORE_SILENCE_MAX};
use crate::requests::Download;
use crate::{Store, StoreError};

type Pieces = BoxStream<'static, Result<Bytes, StoreError>>;

struct Transfer {
    store: Arc<dyn ObjectStore>,
    object: ObjectMeta,
    /// Only if the caller named one, because reading by version needs a permission of its own.
    version: Option<String>,
    pieces: Pieces,
    received: u64,
}

impl Store {
    pub async fn get(&self, name: &str) -> Result<Bytes, StoreError> {
        let found = self.download(&self.path(name), options()).await?;
        found.bytes().await.inspect(|bytes| self.count(bytes))
    }

    /// The bytes of an object, piece by piece.
    pub async fn stream(&self, name: &str) -> Result<Pieces, StoreError> {
        Ok(self.download(&self.path(name), options()).await?.into_stream())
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
        let mut bytes = 0;
        let mut hash = Hashing::default();
        while let Some(part) = parts.try_next().await? {
            hash.update(&part);
            self.count(&part);
            bytes += part.len() as u64;
            file.write_all(&part).await?;
        }
        file.sync_all().await?;
        Ok((bytes, hash.hash()))
    }

    /// The length and the bytes of a `version`, or else of the object while it has this `e_tag`.
    /// Somebody else has named the object, so no character of `name` is escaped.
    pub async fn stream_version(
        &self,
        name: &str,
        version: Option<&str>,
        e_tag: Option<&str>,
    ) -> Result<(u64, Pieces), StoreError> {
        let path = Path::parse(format!("{}/{name}", self.prefix))?;
        let e_tag = e_tag.filter(|_| version.is_none());
        let e_tag = e_tag.map(|tag| format!("\"{}\"", tag.trim_matches('"')));
        let found =
            self.download(&path, options().with_version(version).with_if_match(e_tag)).await?;
        Ok((found.meta.size, found.into_stream()))
    }

    async fn download(&self, path: &Path, options: GetOptions) -> Result<GetResult, StoreError> {
        let version = options.version.clone();
        let mut found = self.store.get_opts(path, options).await?;
        found.payload = match found.payload {
            GetResultPayload::Stream(pieces) => {
                let store = self.store.clone();
                let transfer =
                    Transfer { store, object: found.meta.clone(), version, pieces, received: 0 };
                GetResultPayload::Stream(stream::try_unfold(transfer, Transfer::advance).boxed())
            }
            file => file,
        };
        Ok(found)
    }
}

impl Transfer {
    async fn advance(mut self) -> Result<Option<(Bytes, Self)>, StoreError> {
        let mut resumptions = 0;
        loop {
            let error = match timeout(STORE_SILENCE_MAX, self.pieces.try_next()).await {
                Ok(Ok(Some(piece))) => {
                    self.received += piece.len() as u64;
                    return Ok(Some((piece, self)));
                }
                Ok(Ok(None)) => return Ok(None),
                Ok(Err(error)) => error,
                Err(_) => {
                    let source = format!("the download of {} has stalled", self.object.location);
                    StoreError::Generic { store: "S3", source: source.into() }
                }
            };
            if self.received == self.object.size {
                return Ok(None);
            }
            if resumptions == STORE_RESUMPTIONS_MAX || self.object.e_tag.is_none() {
                return Err(error);
            }
            resumptions += 1;
            let rest = options()
                .with_range(Some(GetRange::Offset(self.received)))
                .with_version(self.version.clone())
                .with_if_match(self.object.e_tag.clone());
            let found = self.store.get_opts(&self.object.location, rest).await?;
            self.pieces = found.into_stream();
        }
    }
}

fn options() -> GetOptions {
    let mut options = GetOptions::default();
    options.extensions.insert(Download);
    options
}
