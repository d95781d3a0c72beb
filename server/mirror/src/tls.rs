//! Whether a connection to PostgreSQL is encrypted, and how the server's certificate is checked.
//!
//! **Invariant:** the mirror's authorities are trusted for its connections alone.

use std::sync::Arc;

use holdfast_http_client::tls::system_roots;
use holdfast_replication::{Pem, PemError};
use tokio_postgres_rustls::MakeRustlsConnect;
use tokio_rustls::rustls::client::danger::{
    HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier,
};
use tokio_rustls::rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use tokio_rustls::rustls::crypto::{self, WebPkiSupportedAlgorithms, ring};
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{
    self, ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme,
};

use crate::Error;

/// libpq's `sslmode`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    Disable,
    /// TLS with any certificate if that works, and otherwise none.
    Prefer,
    /// A trusted authority has signed the certificate.
    VerifyCa,
    /// It also names the host.
    VerifyFull,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Tls {
    pub mode: Mode,
    /// `None`: the system's authorities.
    pub authority: Option<Pem>,
}

impl Tls {
    /// Reads the authorities anew, so that a replaced file needs no restart.
    pub fn connector(&self) -> Result<MakeRustlsConnect, Error> {
        let roots = match &self.authority {
            Some(authority) => read_roots(authority)?,
            None if self.mode == Mode::VerifyFull => system_roots(),
            None => RootCertStore::empty(),
        };
        let provider = Arc::new(ring::default_provider());
        let algorithms = provider.signature_verification_algorithms;
        let config = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(Verifier {
                mode: self.mode,
                roots,
                algorithms,
            }));
        Ok(MakeRustlsConnect::new(config.with_no_client_auth()))
    }
}

pub fn read_roots(authority: &Pem) -> Result<RootCertStore, PemError> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(authority.certificates(&authority.read()?)?);
    if roots.is_empty() {
        let cause = "it holds no usable certificate".to_owned();
        return Err(PemError::Unusable { place: authority.to_string(), cause });
    }
    Ok(roots)
}

/// In every mode, the server must prove that it has its certificate's key: channel binding relies
/// on that.
#[derive(Debug)]
struct Verifier {
    mode: Mode,
    roots: RootCertStore,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        if self.mode != Mode::Prefer {
            let certificate = ParsedCertificate::try_from(end_entity)?;
            verify_server_cert_signed_by_trust_anchor(
                &certificate,
                &self.roots,
                intermediates,
                now,
                self.algorithms.all,
            )?;
            if self.mode != Mode::VerifyCa {
                verify_server_name(&certificate, server_name)?;
            }
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        crypto::verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        crypto::verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
