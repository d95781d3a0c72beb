//! The keys and certificates of `[cluster]`, each given as a path or as a value.

use std::path::{Path, PathBuf};

use holdfast_api_types::secret::Secret;
use holdfast_replication::{Pem, TlsFiles};
use serde::Deserialize;
use zeroize::Zeroizing;

use super::{Cluster, Error, File, shared_secret};
use crate::data_dir::{self, SharedKeys};

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct FileTls {
    authority: Option<PathBuf>,
    certificate: Option<PathBuf>,
    key: Option<PathBuf>,
    authority_pem: Option<Secret>,
    certificate_pem: Option<Secret>,
    key_pem: Option<Secret>,
    secret: Option<Secret>,
}

impl FileTls {
    pub(super) fn check(self, beside: &Path) -> Result<TlsFiles, Error> {
        if let Some(secret) = &self.secret {
            let paths = [&self.authority, &self.certificate, &self.key].map(Option::is_some);
            let values = [&self.authority_pem, &self.certificate_pem, &self.key_pem];
            if paths.contains(&true) || values.map(Option::is_some).contains(&true) {
                let why = "replaces the other keys of [cluster.tls]; give it, or them".to_owned();
                return Err(Error::Value { key: shared_secret::KEY, why });
            }
            return shared_secret::certificates(secret);
        }
        let pem = |key: &str, path: Option<PathBuf>, text: Option<Secret>| {
            Pem::configured(key, path.as_deref(), text.as_deref(), beside)
        };
        Ok(TlsFiles {
            authority: pem("cluster.tls.authority", self.authority, self.authority_pem)?,
            certificate: pem("cluster.tls.certificate", self.certificate, self.certificate_pem)?,
            key: pem("cluster.tls.key", self.key, self.key_pem)?,
        })
    }
}

impl File {
    /// The shared keys, if they are given as values.
    pub(super) fn key_values(&self) -> Result<Option<SharedKeys>, Error> {
        if self.signing_key.is_none() && self.deployment_key.is_none() {
            return Ok(None);
        }
        let read = |key: &'static str, text: Option<&str>| {
            let refused = |why: &str| Error::Value { key, why: why.to_owned() };
            let text = text.ok_or_else(|| {
                refused("is missing; give both shared keys as values, or neither")
            })?;
            let bytes = data_dir::unhex(text.trim()).map(Zeroizing::new);
            bytes.ok_or_else(|| refused("must be 64 hexadecimal digits"))
        };
        if self.keys.is_some() {
            let why = "and cluster.signing_key or cluster.deployment_key are both set; give the \
                       directory or the values";
            return Err(Error::Value { key: "cluster.keys", why: why.to_owned() });
        }
        Ok(Some(SharedKeys {
            signing: read("cluster.signing_key", self.signing_key.as_deref())?,
            deployment: read("cluster.deployment_key", self.deployment_key.as_deref())?,
        }))
    }
}

impl Cluster {
    /// The keys that all nodes share, from the directory or the values. `None` if the configuration
    /// has neither, so that the only voter makes its own.
    pub fn shared_keys(&self) -> Result<Option<SharedKeys>, data_dir::Error> {
        match &self.keys {
            Some(dir) => SharedKeys::read(dir).map(Some),
            None => Ok(self.key_values.clone()),
        }
    }
}
