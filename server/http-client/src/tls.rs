//! TLS as a client: the cryptographic provider, and which certificates are trusted.

use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, ensure};
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::{self, ClientConfig, RootCertStore};

/// The system's root certificates, or those of `SSL_CERT_FILE`. It blocks while it reads hundreds.
pub fn system_roots() -> RootCertStore {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    roots
}

/// The certificates of a PEM file, or else the system's. There is at least one.
pub(crate) fn load_roots(authorities: Option<&Path>) -> anyhow::Result<RootCertStore> {
    let roots = match authorities {
        Some(file) => read_roots(file)?,
        None => system_roots(),
    };
    ensure!(!roots.is_empty(), "found no certificate to trust");
    Ok(roots)
}

fn read_roots(file: &Path) -> anyhow::Result<RootCertStore> {
    let certificates: Vec<CertificateDer<'static>> = CertificateDer::pem_file_iter(file)
        .and_then(Iterator::collect)
        .with_context(|| format!("cannot read {}", file.display()))?;
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(certificates);
    Ok(roots)
}

pub fn config(roots: RootCertStore) -> Result<ClientConfig, rustls::Error> {
    Ok(ClientConfig::builder_with_provider(Arc::new(ring::default_provider()))
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth())
}

/// Must be called before a library, such as `object_store`, builds a client of its own.
pub fn install_provider() {
    // Fails if the process already has a provider, which is fine.
    let _ = ring::default_provider().install_default();
}
