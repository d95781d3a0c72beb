//! TLS as a client, trusting the system's root certificates or those of `SSL_CERT_FILE`.
//!
//! They are read at the first use, because there are hundreds.

use std::io;
use std::sync::Arc;

use holdfast_http_client::tls::{config, system_roots};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::OnceCell;
use tokio::task::spawn_blocking;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::RootCertStore;
#[cfg(test)]
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::ServerName;

#[derive(Default)]
pub struct Tls(OnceCell<TlsConnector>);

impl Tls {
    #[cfg(test)]
    pub fn trusting(certificates: Vec<CertificateDer<'static>>) -> Self {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(certificates);
        Self(OnceCell::new_with(connector(roots).ok()))
    }

    /// Fails unless the other side has a certificate for `host`.
    pub async fn over<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        socket: S,
        host: &str,
    ) -> io::Result<TlsStream<S>> {
        let load = async || {
            let roots = spawn_blocking(system_roots).await?;
            if roots.is_empty() {
                tracing::error!(
                    "the system has no root certificates: partners get no webhooks, and guests no \
                     mails. Install them or set SSL_CERT_FILE, and restart"
                );
            }
            connector(roots)
        };
        let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
        Box::pin(self.0.get_or_try_init(load).await?.connect(name, socket)).await
    }
}

fn connector(roots: RootCertStore) -> io::Result<TlsConnector> {
    Ok(Arc::new(config(roots).map_err(io::Error::other)?).into())
}
