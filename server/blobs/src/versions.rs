//! Reads one version of an object that somebody else has written and named.

use bytes::Bytes;
use futures_util::stream::BoxStream;
use object_store::GetOptions;
use object_store::path::Path;

use crate::{Store, StoreError, download};

impl Store {
    /// The length and the bytes of a `version`, or else of the object while it has this `e_tag`.
    /// Unlike in other operations, no character of `name` is escaped.
    pub async fn stream_version(
        &self,
        name: &str,
        version: Option<&str>,
        e_tag: Option<&str>,
    ) -> Result<(u64, BoxStream<'static, Result<Bytes, StoreError>>), StoreError> {
        let path = Path::parse(format!("{}/{name}", self.prefix))?;
        let e_tag = e_tag.filter(|_| version.is_none());
        let options = GetOptions {
            version: version.map(str::to_owned),
            if_match: e_tag.map(|tag| format!("\"{}\"", tag.trim_matches('"'))),
            ..download::options()
        };
        let found = self.download_with(&path, options).await?;
        Ok((found.meta.size, found.into_stream()))
    }
}
