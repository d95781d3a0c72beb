//! The section `[pages]` of the configuration.

use holdfast_api_types::account::check_email;
use holdfast_api_types::check::Check;
use holdfast_api_types::phone;
use serde::Deserialize;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Settings {
    /// The scheme and host at which people open the pages, without a path. `None`: the request's.
    pub url: Option<String>,
    /// The marketplace's own contact, terms and privacy notice.
    pub contact_email: Option<String>,
    pub contact_phone: Option<String>,
    pub terms_url: Option<String>,
    pub privacy_url: Option<String>,
}

/// The section as it is written.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    enabled: Option<bool>,
    url: Option<String>,
    contact_email: Option<String>,
    contact_phone: Option<String>,
    terms_url: Option<String>,
    privacy_url: Option<String>,
}

#[derive(Debug, thiserror::Error)]
#[error("pages.{0} must be {1}")]
pub struct Error(&'static str, &'static str);

impl File {
    /// `None` if the pages are turned off.
    pub fn check(self) -> Result<Option<Settings>, Error> {
        let url = self.url.map(|url| url.trim_end_matches('/').to_owned());
        if let Some(url) = &url {
            let host = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
            let wanted = "a scheme and a host, such as https://hotels.example.com";
            host.filter(|host| is_host(host)).ok_or(Error("url", wanted))?;
        }
        let Self { enabled, contact_email, contact_phone, terms_url, privacy_url, .. } = self;
        for (key, url) in [("terms_url", &terms_url), ("privacy_url", &privacy_url)] {
            if url
                .as_ref()
                .is_some_and(|it| !it.starts_with("https://") && !it.starts_with("http://"))
            {
                return Err(Error(key, "an http or https address"));
            }
        }
        if contact_email
            .as_ref()
            .is_some_and(|it| Check::one(|check| check_email(it, check)).is_err())
        {
            return Err(Error("contact_email", "an e-mail address"));
        }
        if contact_phone.as_ref().is_some_and(|it| phone::read(it).is_err()) {
            return Err(Error("contact_phone", "a telephone number"));
        }
        let settings = Settings { url, contact_email, contact_phone, terms_url, privacy_url };
        Ok(enabled.unwrap_or(true).then_some(settings))
    }
}

/// A name or an address, with or without a port.
pub(crate) fn is_host(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|it| it.is_ascii_alphanumeric() || b"-.:[]".contains(&it))
}
