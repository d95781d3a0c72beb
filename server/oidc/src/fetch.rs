//! One fetch of the issuer's keys, by way of its discovery document if no key set is configured.
//!
//! It does not decide when to fetch. Its errors are for the log. Redirects are not followed.

use anyhow::{Context, ensure};
use holdfast_app::outbound::Service;
use reqwest::redirect::Policy;
use reqwest::{Client, Response, Url};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use tokio::task::spawn_blocking;

use crate::keys::KeySet;
use crate::limits::{DOCUMENT_BYTES_MAX, FETCH_TIMEOUT};
use crate::settings::{Settings, Source, trusted};

pub const ISSUER: Service = Service { name: "issuer", timeout: FETCH_TIMEOUT };

/// OpenID Connect Discovery 1.0, section 3.
#[derive(Deserialize)]
struct Discovery {
    issuer: String,
    jwks_uri: String,
}

#[derive(Deserialize)]
struct Jwks {
    keys: Vec<serde_json::Value>,
}

/// The keys that the issuer publishes now.
pub async fn keys(settings: &Settings) -> anyhow::Result<KeySet> {
    let fetch = async {
        let url = match &settings.source {
            Source::KeySet(url) => url.clone(),
            Source::Discovery(url) => {
                discover(url, &settings.issuer).await.with_context(|| url.clone())?
            }
        };
        let Jwks { keys } = document(&url).await.context(url)?;
        Ok(KeySet::of(&keys))
    };
    ISSUER.call(fetch).await
}

async fn discover(url: &Url, configured: &str) -> anyhow::Result<Url> {
    let Discovery { issuer, jwks_uri } = document(url).await?;
    ensure!(issuer == configured, "it names the issuer {issuer:?}, not {configured:?}");
    trusted_from(url, &jwks_uri).context("its jwks_uri is not an https URL")
}

/// A URL that the document at `source` names, if it is at least as safe.
pub fn trusted_from(source: &Url, named: &str) -> Option<Url> {
    trusted(named).filter(|url| ["https", source.scheme()].contains(&url.scheme()))
}

pub async fn document<T: DeserializeOwned>(url: &Url) -> anyhow::Result<T> {
    let response = client(url).await?.get(url.clone()).send().await?;
    ensure!(response.status().is_success(), "the answer is {}", response.status());
    json(response).await
}

pub async fn json<T: DeserializeOwned>(mut response: Response) -> anyhow::Result<T> {
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        body.extend_from_slice(&chunk);
        ensure!(body.len() <= DOCUMENT_BYTES_MAX, "it is larger than {DOCUMENT_BYTES_MAX} bytes");
    }
    Ok(serde_json::from_slice(&body)?)
}

/// A new client each time: calls are rare, and changed root certificates need no restart.
pub async fn client(url: &Url) -> anyhow::Result<Client> {
    // Fails if the process already has a provider, which is fine.
    let _ = tokio_rustls::rustls::crypto::ring::default_provider().install_default();
    let mut builder = Client::builder()
        .redirect(Policy::none())
        .user_agent(concat!("holdfast/", env!("CARGO_PKG_VERSION")));
    if url.scheme() == "http" {
        // Plain text must not leave this machine.
        builder = builder.no_proxy().tls_certs_only([]);
    }
    // It reads the root certificates from disk.
    Ok(spawn_blocking(|| builder.build()).await??)
}
