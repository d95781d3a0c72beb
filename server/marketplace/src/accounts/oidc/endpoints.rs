//! The issuer's endpoints for signing in, from its discovery document.
//!
//! **Invariant:** however many people sign in, they cause at most one fetch for each pause.

use std::sync::Arc;

use anyhow::Context;
use reqwest::Url;
use serde::Deserialize;
use tokio::sync::Mutex;

use crate::accounts::oidc::Settings;
use crate::accounts::oidc::fetch::{ISSUER, discover, trusted_from};
use crate::clock;

pub struct Endpoints {
    pub authorization: Url,
    pub token: Url,
    pub revocation: Option<Url>,
    pub end_session: Option<Url>,
    /// Whether `prompt=create` opens the issuer's form for a new account.
    pub can_register: bool,
}

#[derive(Deserialize)]
struct EndpointFields {
    authorization_endpoint: String,
    token_endpoint: String,
    revocation_endpoint: Option<String>,
    end_session_endpoint: Option<String>,
    #[serde(default)]
    prompt_values_supported: Vec<String>,
}

/// The last fetch. It counts only briefly, so that nobody is sent to an issuer that is down.
#[derive(Default)]
pub struct Cache(Mutex<Option<Fetched>>);

struct Fetched {
    at_s: u64,
    endpoints: Option<Arc<Endpoints>>,
}

impl Cache {
    /// `None` while the issuer does not answer.
    pub async fn get(&self, url: &Url, settings: &Settings) -> Option<Arc<Endpoints>> {
        let mut last = self.0.lock().await;
        if let Some(last) = last.as_ref()
            && clock::wall_clock_s().abs_diff(last.at_s) < settings.pause.as_secs()
        {
            return last.endpoints.clone();
        }
        let fetched = ISSUER.call(fetch(url, &settings.issuer)).await;
        if let Err(error) = &fetched
            && last.as_ref().is_none_or(|last| last.endpoints.is_some())
        {
            tracing::warn!(
                url = url.as_str(),
                error = format!("{error:#}"),
                "the issuer's discovery document cannot be used: nobody can sign in on the pages. \
                 Check the issuer and [identity]"
            );
        }
        let endpoints = fetched.ok().map(Arc::new);
        *last = Some(Fetched { at_s: clock::wall_clock_s(), endpoints: endpoints.clone() });
        endpoints
    }
}

async fn fetch(url: &Url, issuer: &str) -> anyhow::Result<Endpoints> {
    let found: EndpointFields = discover(url, issuer).await?;
    Ok(Endpoints {
        authorization: trusted_from(url, &found.authorization_endpoint)
            .context("its authorization_endpoint is not an https URL")?,
        token: trusted_from(url, &found.token_endpoint)
            .context("its token_endpoint is not an https URL")?,
        revocation: found.revocation_endpoint.and_then(|it| trusted_from(url, &it)),
        end_session: found.end_session_endpoint.and_then(|it| trusted_from(url, &it)),
        can_register: found.prompt_values_supported.iter().any(|it| it == "create"),
    })
}
