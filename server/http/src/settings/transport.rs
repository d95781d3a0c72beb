//! `http` and `ops` in a configuration file: the listeners' addresses, and how they treat clients.
//!
//! Settings that cannot work are rejected before anything is opened.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use serde::Deserialize;

use crate::address::{Networks, parse_networks};
use crate::browser::Origins;
use crate::head::host_name;
use crate::limits::{DRAIN_MS_MAX, REQUEST_TIMEOUT, TIMEOUT_MS_MAX};
use crate::pace::Pace;
use crate::tls;
use crate::tls::{Files, Tls};

/// The settings of `[http]` and `[ops]` except addresses.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Transport {
    /// Proxies that may report client addresses. Default: none. In a file: `trusted_proxies` under
    /// `[http]`, addresses or networks (`10.0.0.0/8`).
    pub trusted_proxies: Arc<Networks>,
    /// Timeouts for clients. In a file: `[http.timeouts]`.
    pub pace: Pace,
    /// How long the node keeps serving after a stop signal, so that load balancers see `/readyz`
    /// first. Default 0. In a file: `drain_ms` under `[http]`.
    pub drain: Duration,
    /// `None`: the public listener uses plain HTTP. In a file: `[http.tls]`.
    pub tls: Option<Files>,
    /// Origins whose pages may call the API. Default: none. In a file: `cors_origins` under
    /// `[http]`.
    pub origins: Origins,
    /// Host names that the operations listener accepts, besides addresses and loopback names. In a
    /// file: `hosts` under `[ops]`.
    pub ops_hosts: Vec<String>,
}

/// Why `[http]` or `[ops]` cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(
        "http.trusted_proxies contains `{found}`; each must be an address or a network such as \
         10.0.0.0/8"
    )]
    Proxy { found: String },
    #[error(
        "http.cors_origins contains `{found}`; each must be an origin such as https://app.example, \
         in lower case"
    )]
    Origin { found: String },
    #[error(transparent)]
    Tls(#[from] tls::Error),
    #[error("http.drain_ms is {found}; it must be 0 to {DRAIN_MS_MAX} milliseconds")]
    Drain { found: u64 },
    #[error("ops.hosts contains `{found}`; each must be a host name without a port")]
    Host { found: String },
    #[error("http.timeouts.{name} is {found}; it must be {least} to {most} milliseconds")]
    Timeout { name: &'static str, found: u64, least: u64, most: u64 },
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Http {
    pub address: Option<SocketAddr>,
    #[serde(default)]
    trusted_proxies: Vec<String>,
    #[serde(default)]
    timeouts: Timeouts,
    #[serde(default)]
    drain_ms: u64,
    #[serde(default)]
    cors_origins: Vec<String>,
    tls: Option<FileTls>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileTls {
    certificate: PathBuf,
    key: PathBuf,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct Timeouts {
    head_ms: Option<u64>,
    body_ms: Option<u64>,
    line_ms: Option<u64>,
    idle_ms: Option<u64>,
    stall_ms: Option<u64>,
    age_ms: Option<u64>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ops {
    pub address: Option<SocketAddr>,
    #[serde(default)]
    hosts: Vec<String>,
}

impl Http {
    /// Relative paths are relative to the configuration file.
    pub fn check(self, beside: &Path) -> Result<Transport, Error> {
        let trusted_proxies =
            parse_networks(&self.trusted_proxies).map_err(|found| Error::Proxy { found })?;
        let (pace, trusted_proxies) = (self.timeouts.check()?, Arc::new(trusted_proxies));
        let origins = Origins::parse(&self.cors_origins);
        let origins = origins.map_err(|found| Error::Origin { found })?;
        let tls = self.tls.map(|given| Files {
            certificate: beside.join(given.certificate),
            key: beside.join(given.key),
        });
        if let Some(files) = &tls {
            Tls::read(files.clone())?;
        }
        if self.drain_ms > DRAIN_MS_MAX {
            return Err(Error::Drain { found: self.drain_ms });
        }
        let drain = Duration::from_millis(self.drain_ms);
        Ok(Transport { trusted_proxies, pace, drain, tls, origins, ops_hosts: Vec::new() })
    }
}

impl Timeouts {
    fn check(self) -> Result<Pace, Error> {
        let mut pace = Pace::default();
        // A slow body must get 408; beyond the timeout of the whole request it would get 504.
        let body_most = millis(REQUEST_TIMEOUT) - 1;
        for (name, given, most, time) in [
            ("head_ms", self.head_ms, TIMEOUT_MS_MAX, &mut pace.head),
            ("body_ms", self.body_ms, body_most, &mut pace.body),
            ("line_ms", self.line_ms, TIMEOUT_MS_MAX, &mut pace.line),
            ("idle_ms", self.idle_ms, TIMEOUT_MS_MAX, &mut pace.idle),
            ("stall_ms", self.stall_ms, TIMEOUT_MS_MAX, &mut pace.stall),
            ("age_ms", self.age_ms, TIMEOUT_MS_MAX, &mut pace.age),
        ] {
            let Some(found) = given else { continue };
            if !(1..=most).contains(&found) {
                return Err(Error::Timeout { name, found, least: 1, most });
            }
            *time = Duration::from_millis(found);
        }
        Ok(pace)
    }
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

impl Ops {
    pub fn check(self) -> Result<Vec<String>, Error> {
        let name = |found: String| host_name(&found).ok_or(Error::Host { found });
        self.hosts.into_iter().map(name).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn http(text: &str) -> Result<Http, toml::de::Error> {
        #[derive(Deserialize)]
        struct File {
            http: Http,
        }
        toml::from_str::<File>(text).map(|file| file.http)
    }

    #[test]
    fn timeouts_are_accepted_at_their_limits_and_refused_beyond() {
        let with = |name: &str, ms: u64| {
            http(&format!("[http.timeouts]\n{name} = {ms}")).unwrap().check(Path::new("")).is_ok()
        };
        let body_most = millis(REQUEST_TIMEOUT) - 1;
        for (name, most) in [
            ("head_ms", TIMEOUT_MS_MAX),
            ("body_ms", body_most),
            ("line_ms", TIMEOUT_MS_MAX),
            ("idle_ms", TIMEOUT_MS_MAX),
            ("stall_ms", TIMEOUT_MS_MAX),
            ("age_ms", TIMEOUT_MS_MAX),
        ] {
            assert!(with(name, 1) && with(name, most), "{name}");
            assert!(!with(name, 0) && !with(name, most + 1), "{name}");
        }
        let given = http("[http.timeouts]\nhead_ms = 300").unwrap().check(Path::new("")).unwrap();
        assert_eq!(given.pace, Pace { head: Duration::from_millis(300), ..Pace::default() });
    }

    #[test]
    fn certificates_and_origins_are_checked_before_anything_is_opened() {
        let beside = tempfile::tempdir().unwrap();
        let checked = |text: &str| http(text).unwrap().check(beside.path());
        let tls = "[http.tls]\ncertificate = \"a.pem\"\nkey = \"a.key\"";
        assert!(checked(tls).unwrap_err().to_string().contains("a.pem"));
        let made = rcgen::generate_simple_self_signed(vec!["a.example".to_owned()]).unwrap();
        std::fs::write(beside.path().join("a.pem"), made.cert.pem()).unwrap();
        std::fs::write(beside.path().join("a.key"), made.signing_key.serialize_pem()).unwrap();
        assert_eq!(checked(tls).unwrap().tls.unwrap().key, beside.path().join("a.key"));
        assert!(http("[http.tls]\ncertificate = \"a.pem\"").is_err());
        assert!(checked("[http]\ncors_origins = [\"https://app.example\"]").is_ok());
        assert!(checked("[http]\ncors_origins = [\"*\"]").is_err());
    }

    #[test]
    fn the_operations_listener_may_have_host_names() {
        let hosts = |list: &str| {
            let ops: Ops = toml::from_str(&format!("hosts = {list}")).unwrap();
            ops.check()
        };
        assert_eq!(hosts("[\"Ops.Example\"]").unwrap(), ["ops.example"]);
        for wrong in ["[\"ops.example:9090\"]", "[\"\"]", "[\"a b\"]"] {
            assert!(hosts(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn trusted_proxies_are_addresses_or_networks() {
        let proxies = |list: &str| {
            http(&format!("[http]\ntrusted_proxies = {list}")).unwrap().check(Path::new(""))
        };
        let known = proxies("[\"10.0.0.0/8\", \"192.0.2.7\", \"2001:db8::/32\"]").unwrap();
        let knows = |text: &str| known.trusted_proxies.contains(text.parse().unwrap());
        assert!(knows("10.9.8.7") && knows("192.0.2.7") && knows("2001:db8::1"));
        assert!(!knows("11.0.0.1") && !knows("192.0.2.8") && !knows("2001:db9::1"));
        for wrong in ["[\"proxy.example\"]", "[\"10.0.0.0/33\"]", "[\"\"]"] {
            assert!(proxies(wrong).is_err(), "{wrong}");
        }
    }
}
