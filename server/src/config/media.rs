//! The section `[media]`: where uploaded files are kept. It must be the same on all nodes.

use serde::Deserialize;

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    store: Option<String>,
}

#[derive(Debug, thiserror::Error)]
#[error("media.store is `{0}`; it must be `dir` or s3://bucket/prefix")]
pub struct Error(String);

impl File {
    /// The URL of the object store, if there is one.
    pub fn check(self) -> Result<Option<String>, Error> {
        let Some(store) = self.store.filter(|store| store != "dir") else { return Ok(None) };
        match store.strip_prefix("s3://") {
            Some(bucket) if bucket.starts_with(char::is_alphanumeric) => Ok(Some(store)),
            _ => Err(Error(store)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_store_is_the_data_directory_or_a_bucket() {
        let checked = |store: &str| File { store: Some(store.to_owned()) }.check().ok();
        assert_eq!(checked("dir"), Some(None));
        assert_eq!(checked("s3://a/b"), Some(Some("s3://a/b".to_owned())));
        assert_eq!(["s3://", "s3:///b", "/mnt"].map(checked), [None, None, None]);
    }
}
