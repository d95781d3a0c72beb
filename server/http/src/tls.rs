//! TLS of an HTTP listener; the certificate is reloaded when its files change.
//!
//! It owns the reading of the files and the choice of protocol (ALPN: HTTP/2, then HTTP/1.1).
//! **Invariant:** invalid files never replace a working certificate: the old one stays in use, and
//! an alarm reports it.

pub mod expiry;

use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use blake3::Hash;
use holdfast_replication::{Pem, PemError};
use parking_lot::Mutex;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::crypto::ring;

/// Supported protocols, the preferred one first.
const PROTOCOLS: [&[u8]; 2] = [b"h2", b"http/1.1"];

/// The certificate and its key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Files {
    /// The section of the configuration that has them, for errors.
    pub section: &'static str,
    /// The certificate, and its chain up to the authority.
    pub certificate: Pem,
    pub key: Pem,
}

impl Files {
    fn unusable(&self, cause: PemError) -> Error {
        Error::Pem { section: self.section, cause }
    }
}

/// Why a certificate cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{section}: {cause}")]
    Pem { section: &'static str, cause: PemError },
    #[error("{section}: the certificate does not match the key: {cause}")]
    Config { section: &'static str, cause: String },
}

/// The certificate in use.
pub struct Tls {
    files: Files,
    shown: ArcSwap<ServerConfig>,
    /// Hashes of the files in use, and of the last invalid ones.
    known: Mutex<(Hash, Option<Hash>)>,
    /// When the certificate in use expires, since the Unix epoch.
    expires: Mutex<Option<Duration>>,
}

/// The result of checking the files.
#[derive(Debug, PartialEq, Eq)]
enum Look {
    Same,
    Changed,
    Unusable,
}

impl Tls {
    pub fn read(files: Files) -> Result<Arc<Self>, Error> {
        let bytes = Bytes::read(&files)?;
        let shown = ArcSwap::from(bytes.config(&files)?);
        let known = Mutex::new((bytes.hash(), None));
        let expires = Mutex::new(expiry::of_chain(&files.certificate));
        Ok(Arc::new(Self { files, shown, known, expires }))
    }

    /// An acceptor with the current certificate.
    pub(super) fn acceptor(&self) -> TlsAcceptor {
        TlsAcceptor::from(self.shown.load_full())
    }

    /// Checks the files of all listeners at this interval.
    pub async fn watch(all: Vec<Arc<Self>>, every: Duration) {
        let mut tick = tokio::time::interval(every);
        loop {
            tick.tick().await;
            for tls in &all {
                expiry::show(tls.files.section, *tls.expires.lock());
            }
            let all = all.clone();
            let look = move || all.iter().map(|tls| tls.look()).collect::<Vec<_>>();
            // Reading files blocks.
            if let Ok(found) = tokio::task::spawn_blocking(look).await {
                let failing = f64::from(u8::from(found.contains(&Look::Unusable)));
                metrics::gauge!("holdfast_tls_reload_failing").set(failing);
            }
        }
    }

    fn look(&self) -> Look {
        let mut known = self.known.lock();
        let fresh = Bytes::read(&self.files).map(|bytes| (bytes.hash(), bytes));
        let (hash, config) = match fresh {
            Ok((hash, _)) if hash == known.0 => {
                known.1 = None;
                return Look::Same;
            }
            Ok((hash, bytes)) => (hash, bytes.config(&self.files)),
            // A missing file has the hash of an empty one.
            Err(error) => (blake3::hash(b""), Err(error)),
        };
        match config {
            Ok(config) => {
                self.shown.store(config);
                *self.expires.lock() = expiry::of_chain(&self.files.certificate);
                *known = (hash, None);
                tracing::info!(certificate = %self.files.certificate, "loaded a new certificate");
                Look::Changed
            }
            Err(error) => {
                // Logged once for the same files; the metric reports it continuously.
                if known.1.replace(hash) != Some(hash) {
                    tracing::error!(
                        %error,
                        "the new TLS certificate cannot be used: the old one stays in use. Guests \
                         are not affected until it expires. Correct the files"
                    );
                }
                Look::Unusable
            }
        }
    }
}

/// The contents of both files.
struct Bytes {
    certificate: Vec<u8>,
    key: zeroize::Zeroizing<Vec<u8>>,
}

impl Bytes {
    fn read(files: &Files) -> Result<Self, Error> {
        let read = |pem: &Pem| pem.read().map_err(|cause| files.unusable(cause));
        Ok(Self { certificate: read(&files.certificate)?, key: read(&files.key)?.into() })
    }

    fn hash(&self) -> Hash {
        let mut hasher = blake3::Hasher::new();
        hasher.update(&(self.certificate.len() as u64).to_le_bytes());
        hasher.update(&self.certificate).update(&self.key);
        hasher.finalize()
    }

    fn config(&self, files: &Files) -> Result<Arc<ServerConfig>, Error> {
        let chain = files.certificate.certificates(&self.certificate);
        let chain = chain.map_err(|cause| files.unusable(cause))?;
        let key = files.key.private_key(&self.key).map_err(|cause| files.unusable(cause))?;
        let fit = |error: tokio_rustls::rustls::Error| Error::Config {
            section: files.section,
            cause: error.to_string(),
        };
        let mut config = ServerConfig::builder_with_provider(Arc::new(ring::default_provider()))
            .with_safe_default_protocol_versions()
            .map_err(fit)?
            .with_no_client_auth()
            .with_single_cert(chain, key)
            .map_err(fit)?;
        config.alpn_protocols = PROTOCOLS.map(<[u8]>::to_vec).to_vec();
        Ok(Arc::new(config))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(files: &Files, certificate: &str, key: &str) {
        std::fs::write(files.certificate.to_string(), certificate).unwrap();
        std::fs::write(files.key.to_string(), key).unwrap();
    }

    fn made() -> (String, String) {
        let made = rcgen::generate_simple_self_signed(vec!["a.example".to_owned()]).unwrap();
        (made.cert.pem(), made.signing_key.serialize_pem())
    }

    fn files(dir: &tempfile::TempDir) -> Files {
        let file = |name: &str| Pem::File(dir.path().join(name));
        Files { section: "http.tls", certificate: file("a.pem"), key: file("a.key") }
    }

    #[test]
    fn invalid_certificate_files_never_replace_valid_ones() {
        let dir = tempfile::tempdir().unwrap();
        let files = files(&dir);
        let ((one, one_key), (other, other_key)) = (made(), made());
        write(&files, &one, &one_key);
        let tls = Tls::read(files.clone()).unwrap();
        let first = tls.shown.load_full();
        assert_eq!(tls.look(), Look::Same);
        for (certificate, key) in [("", ""), (&one, "no key"), (&other, &one_key)] {
            write(&files, certificate, key);
            assert_eq!(tls.look(), Look::Unusable);
            assert_eq!(tls.look(), Look::Unusable);
            assert!(Arc::ptr_eq(&first, &tls.shown.load_full()));
        }
        std::fs::remove_file(files.key.to_string()).unwrap();
        assert_eq!(tls.look(), Look::Unusable);
        write(&files, &other, &other_key);
        assert_eq!(tls.look(), Look::Changed);
        assert!(!Arc::ptr_eq(&first, &tls.shown.load_full()));
        assert_eq!(tls.look(), Look::Same);
    }

    #[test]
    fn a_start_with_invalid_certificate_files_is_refused_with_their_names() {
        let dir = tempfile::tempdir().unwrap();
        let files = files(&dir);
        let said = |files: &Files| Tls::read(files.clone()).err().unwrap().to_string();
        assert!(said(&files).contains("a.pem"));
        let (one, _) = made();
        write(&files, &one, "no key");
        assert!(said(&files).contains("a.key"));
        write(&files, "no certificate", "no key");
        assert!(said(&files).contains("a.pem"));
    }
}
