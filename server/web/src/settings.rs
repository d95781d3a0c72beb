//! The section `[pages]` of the configuration.

use serde::Deserialize;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Settings {
    /// The scheme and host at which people open the pages, without a path. `None`: the request's.
    pub url: Option<String>,
}

/// The section as it is written.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    enabled: Option<bool>,
    url: Option<String>,
}

#[derive(Debug, thiserror::Error)]
#[error("pages.url must be a scheme and a host, such as https://hotels.example.com")]
pub struct Error;

impl File {
    /// `None` if the pages are turned off.
    pub fn check(self) -> Result<Option<Settings>, Error> {
        let url = self.url.map(|url| url.trim_end_matches('/').to_owned());
        if let Some(url) = &url {
            let host = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
            host.filter(|host| is_host(host)).ok_or(Error)?;
        }
        Ok(self.enabled.unwrap_or(true).then_some(Settings { url }))
    }
}

/// A name or an address, with or without a port.
pub(crate) fn is_host(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|it| it.is_ascii_alphanumeric() || b"-.:[]".contains(&it))
}
