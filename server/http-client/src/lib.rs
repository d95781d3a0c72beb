//! The client for outgoing HTTP/1.1, and the TLS that webhooks, mail and the mirror share with it.
//!
//! Webhooks keep a socket of their own, because `reqwest` cannot bound the bytes that it reads from
//! one (ADR 0043). **Invariant:** no redirect is followed.

#[cfg(test)]
mod tests;
pub mod tls;

use std::path::Path;
use std::time::Duration;

use reqwest::redirect::Policy;
use reqwest::{Client, Response, Url};
use tokio::sync::OnceCell;
use tokio::task::spawn_blocking;
use tokio_rustls::rustls::RootCertStore;

/// How clients differ. By default nothing times out, and the environment may name a proxy.
#[derive(Debug, Clone, Copy, Default)]
pub struct Options<'a> {
    /// A PEM file whose certificates replace the system's.
    pub authorities: Option<&'a Path>,
    pub connect_timeout: Option<Duration>,
    /// For a whole call, up to the last byte of the response.
    pub timeout: Option<Duration>,
    /// Connections to one host that stay open between calls.
    pub idle_connections_max: Option<usize>,
    pub no_proxy: bool,
}

/// A client for URLs with the scheme of `url`. For `https` it blocks to read root certificates;
/// plain HTTP works on a machine without any.
pub fn build(url: &str, options: Options<'_>) -> anyhow::Result<Client> {
    let is_https = url.to_ascii_lowercase().starts_with("https:");
    let roots =
        if is_https { tls::load_roots(options.authorities)? } else { RootCertStore::empty() };
    let mut builder = Client::builder()
        .tls_backend_preconfigured(tls::config(roots)?)
        .redirect(Policy::none())
        .user_agent(concat!("holdfast/", env!("CARGO_PKG_VERSION")))
        .pool_max_idle_per_host(options.idle_connections_max.unwrap_or(usize::MAX));
    // Otherwise Linux closes a connection whose server takes no byte for 30 seconds.
    #[cfg(target_os = "linux")]
    {
        builder = builder.tcp_user_timeout(None::<Duration>);
    }
    if let Some(timeout) = options.connect_timeout {
        builder = builder.connect_timeout(timeout);
    }
    if let Some(timeout) = options.timeout {
        builder = builder.timeout(timeout);
    }
    if options.no_proxy {
        builder = builder.no_proxy();
    }
    Ok(builder.build()?)
}

/// A client that is built at its first use, for services that have `http` on this machine only.
pub struct LazyClient {
    idle_connections_max: Option<usize>,
    http: OnceCell<Client>,
    https: OnceCell<Client>,
}

impl LazyClient {
    pub const fn new(idle_connections_max: Option<usize>) -> Self {
        Self { idle_connections_max, http: OnceCell::const_new(), https: OnceCell::const_new() }
    }

    pub async fn for_url(&self, url: &Url) -> anyhow::Result<&Client> {
        let is_plain = url.scheme() == "http";
        let options = Options {
            idle_connections_max: self.idle_connections_max,
            // Plain text must not leave this machine.
            no_proxy: is_plain,
            ..Options::default()
        };
        let client = if is_plain { &self.http } else { &self.https };
        client.get_or_try_init(|| build_in_thread(url.clone(), options)).await
    }
}

async fn build_in_thread(url: Url, options: Options<'static>) -> anyhow::Result<Client> {
    spawn_blocking(move || build(url.as_str(), options)).await?
}

/// Why a body was not read.
#[derive(Debug, thiserror::Error)]
pub enum BodyError {
    #[error("it is larger than {0} bytes")]
    TooLarge(usize),
    #[error(transparent)]
    Broken(#[from] reqwest::Error),
}

/// Reads the whole body, and stops as soon as it has more than `bytes_max`.
pub async fn read_body(response: &mut Response, bytes_max: usize) -> Result<Vec<u8>, BodyError> {
    let announced = response.content_length().and_then(|bytes| usize::try_from(bytes).ok());
    let mut body = Vec::with_capacity(announced.unwrap_or(0).min(bytes_max));
    while let Some(chunk) = response.chunk().await? {
        if body.len() + chunk.len() > bytes_max {
            return Err(BodyError::TooLarge(bytes_max));
        }
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}
