//! The section `[media]`: where uploaded files are kept, and where guests fetch photos. It must
//! be the same on all nodes.

use serde::Deserialize;

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    store: Option<String>,
    public_url: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("media.store is `{0}`; it must be `dir` or s3://bucket/prefix")]
    Store(String),
    #[error("media.public_url is `{0}`; it must be like https://cdn.example.com/photos")]
    PublicUrl(String),
}

impl File {
    /// Without a slash at its end. It has only plain characters, because pages list such URLs.
    pub fn public_url(&self) -> Result<Option<String>, Error> {
        let Some(url) = &self.public_url else { return Ok(None) };
        let rest = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
        let is_plain = |it: char| it.is_ascii_alphanumeric() || "-._~:/".contains(it);
        match rest {
            Some(rest) if rest.starts_with(char::is_alphanumeric) && rest.chars().all(is_plain) => {
                Ok(Some(url.trim_end_matches('/').to_owned()))
            }
            _ => Err(Error::PublicUrl(url.clone())),
        }
    }

    pub fn has_bucket(&self) -> bool {
        self.store.as_deref().is_some_and(|store| store != "dir")
    }

    /// The URL of the object store, if there is one.
    pub fn check(self) -> Result<Option<String>, Error> {
        let Some(store) = self.store.filter(|store| store != "dir") else { return Ok(None) };
        match store.strip_prefix("s3://") {
            Some(bucket) if bucket.starts_with(char::is_alphanumeric) => Ok(Some(store)),
            _ => Err(Error::Store(store)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_store_is_the_data_directory_or_a_bucket() {
        let checked =
            |store: &str| File { store: Some(store.to_owned()), public_url: None }.check().ok();
        assert_eq!(checked("dir"), Some(None));
        assert_eq!(checked("s3://a/b"), Some(Some("s3://a/b".to_owned())));
        assert_eq!(["s3://", "s3:///b", "/mnt"].map(checked), [None, None, None]);
    }
}
