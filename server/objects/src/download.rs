//! Downloads that last as long as they make progress.
//!
//! The library resumes a download only in its first three minutes, and only ten times.
//! **Invariant:** all bytes of a download belong to one version of the object.

use std::sync::Arc;

use bytes::Bytes;
use futures_util::stream::{self, BoxStream};
use futures_util::{StreamExt, TryStreamExt};
use object_store::path::Path;
use object_store::{GetOptions, GetRange, GetResult, GetResultPayload, ObjectMeta, ObjectStore};
use tokio::time::timeout;

use crate::limits::{STORE_RESUMPTIONS_MAX, STORE_SILENCE_MAX};
use crate::requests::Download;
use crate::{Place, StoreError};

struct Transfer {
    store: Arc<dyn ObjectStore>,
    object: ObjectMeta,
    /// Only if the caller named one, because reading by version needs a permission of its own.
    version: Option<String>,
    pieces: BoxStream<'static, Result<Bytes, StoreError>>,
    received: u64,
}

impl Place {
    pub(crate) async fn download(&self, name: &str) -> Result<GetResult, StoreError> {
        self.download_with(&self.path(name), options()).await
    }

    pub(crate) async fn download_with(
        &self,
        path: &Path,
        options: GetOptions,
    ) -> Result<GetResult, StoreError> {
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

pub(crate) fn options() -> GetOptions {
    let mut options = GetOptions::default();
    options.extensions.insert(Download);
    options
}
