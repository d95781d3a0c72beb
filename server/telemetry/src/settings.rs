//! The `[telemetry]` section of a configuration file: where spans go, and how many.
//!
//! It holds no credentials: those of a collector come from the environment.

use reqwest::Url;
use serde::Deserialize;

const SAMPLE_RATIO_DEFAULT: f64 = 0.01;
const TRACES_PATH: &str = "/v1/traces";

/// Settings of the export of traces.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Traces {
    /// The URL that spans are posted to.
    pub(crate) endpoint: String,
    /// A request is sampled if its span id, which is random and never 0, is at most this.
    pub(crate) threshold: u64,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    pub otlp: Option<String>,
    pub sample_ratio: Option<f64>,
}

/// Why a `[telemetry]` section cannot be used.
#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum Error {
    /// Without the value, which may contain a password.
    #[error(
        "telemetry.otlp must be a URL such as http://collector:4318, without a user or a query; \
         put credentials in OTEL_EXPORTER_OTLP_HEADERS"
    )]
    Otlp,
    #[error("telemetry.sample_ratio is {found}; it must be from 0 to 1")]
    Ratio { found: f64 },
}

impl File {
    /// `None` if no collector is named.
    pub fn check(self) -> Result<Option<Traces>, Error> {
        let ratio = self.sample_ratio.unwrap_or(SAMPLE_RATIO_DEFAULT);
        if !(0.0..=1.0).contains(&ratio) {
            return Err(Error::Ratio { found: ratio });
        }
        let Some(otlp) = self.otlp else { return Ok(None) };
        let is_plain = |url: &Url| {
            matches!(url.scheme(), "http" | "https") && !url.as_str().contains(['@', '?', '#'])
        };
        let url = Url::parse(&otlp).ok().filter(is_plain).ok_or(Error::Otlp)?;
        let base = url.as_str().trim_end_matches('/').trim_end_matches(TRACES_PATH);
        // The cast saturates, so a ratio of 1 samples every request.
        let threshold = (ratio * u64::MAX as f64) as u64;
        Ok(Some(Traces { endpoint: format!("{base}{TRACES_PATH}"), threshold }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(otlp: &str, ratio: f64) -> Result<Traces, Error> {
        File { otlp: Some(otlp.to_owned()), sample_ratio: Some(ratio) }.check().map(Option::unwrap)
    }

    #[test]
    fn a_ratio_is_accepted_from_0_to_1() {
        let threshold = |ratio| check("http://c", ratio).ok().map(|it| it.threshold);
        assert_eq!([0.0, 0.25, 1.0].map(threshold), [0, 1 << 62, u64::MAX].map(Some));
        assert_eq!([-0.001, 1.001, f64::NAN].map(threshold), [None; 3]);
    }

    #[test]
    fn a_collector_is_named_by_a_plain_url_with_or_without_the_path() {
        for url in ["https://c:4318", "https://c:4318/", "https://c:4318/v1/traces"] {
            assert_eq!(check(url, 1.0).unwrap().endpoint, "https://c:4318/v1/traces");
        }
        for url in ["", "c:4318", "grpc://c", "http://me:secret@c", "http://c?key=secret"] {
            assert_eq!(check(url, 1.0), Err(Error::Otlp), "{url}");
        }
    }
}
