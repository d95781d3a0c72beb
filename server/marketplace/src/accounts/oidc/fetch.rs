//! One fetch of the issuer's keys, by way of its discovery document if no key set is configured.
//!
//! It does not decide when to fetch. Its errors are for the log. Redirects are not followed.

use anyhow::{Context, ensure};
use holdfast_http_client::{LazyClient, read_body};
use reqwest::{Response, Url};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::accounts::oidc::keys::KeySet;
use crate::accounts::oidc::limits::{DOCUMENT_BYTES_MAX, FETCH_TIMEOUT};
use crate::accounts::oidc::settings::{Settings, Source, trusted};
use crate::outbound::Service;

pub const ISSUER: Service = Service { name: "issuer", timeout: FETCH_TIMEOUT };

/// Calls are rare, so each has its own client, and changed root certificates need no restart.
pub async fn client_for(url: &Url) -> anyhow::Result<reqwest::Client> {
    LazyClient::new(Some(0)).for_url(url).await.cloned()
}

/// OpenID Connect Discovery 1.0, section 3.
#[derive(Deserialize)]
struct Discovery<T> {
    issuer: String,
    #[serde(flatten)]
    fields: T,
}

#[derive(Deserialize)]
struct KeySetLocation {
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
                key_set_url(url, &settings.issuer).await.with_context(|| url.clone())?
            }
        };
        let Jwks { keys } = document(&url).await.context(url)?;
        Ok(KeySet::of(&keys))
    };
    ISSUER.call(fetch).await
}

async fn key_set_url(url: &Url, issuer: &str) -> anyhow::Result<Url> {
    let KeySetLocation { jwks_uri } = discover(url, issuer).await?;
    trusted_from(url, &jwks_uri).context("its jwks_uri is not an https URL")
}

/// Fields of the discovery document at `url`, which must name the `configured` issuer.
pub async fn discover<T: DeserializeOwned>(url: &Url, configured: &str) -> anyhow::Result<T> {
    let Discovery { issuer, fields } = document::<Discovery<T>>(url).await?;
    ensure!(issuer == configured, "it names the issuer {issuer:?}, not {configured:?}");
    Ok(fields)
}

/// A URL that the document at `source` names, if it is at least as safe.
pub fn trusted_from(source: &Url, named: &str) -> Option<Url> {
    trusted(named).filter(|url| ["https", source.scheme()].contains(&url.scheme()))
}

async fn document<T: DeserializeOwned>(url: &Url) -> anyhow::Result<T> {
    let response = client_for(url).await?.get(url.clone()).send().await?;
    ensure!(response.status().is_success(), "the answer is {}", response.status());
    json(response).await
}

pub async fn json<T: DeserializeOwned>(mut response: Response) -> anyhow::Result<T> {
    Ok(serde_json::from_slice(&read_body(&mut response, DOCUMENT_BYTES_MAX).await?)?)
}
