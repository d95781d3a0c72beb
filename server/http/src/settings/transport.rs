//! `http` and `ops` in a configuration file: the listeners' addresses, and how they treat clients.
//!
//! Settings that cannot work are rejected before anything is opened.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use holdfast_api_types::secret::Secret;
use holdfast_replication::{Pem, PemError};
use serde::Deserialize;

use crate::address::{Networks, parse_networks};
use crate::browser::Origins;
use crate::head::host_name;
use crate::limits::{DRAIN_MS_MAX, OPERATOR_TOKEN_CHARS_MIN, REQUEST_TIMEOUT, TIMEOUT_MS_MAX};
use crate::pace::Pace;
use crate::tls::{self, Files, Tls};

/// The port of the operations listener with TLS, unless `ops.tls.address` names one.
const OPS_TLS_PORT: u16 = 9443;

/// The settings of `[http]` and `[ops]` except their own addresses.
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
    /// The operator's token; `None`: each node makes its own. In a file: `token` under `[ops]`.
    pub ops_token: Option<Secret>,
    /// `None`: there is only the plain operations listener. In a file: `[ops.tls]`.
    pub ops_tls: Option<OpsTls>,
}

/// A second operations listener, which accepts only TLS.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OpsTls {
    pub address: SocketAddr,
    pub files: Files,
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
    #[error(transparent)]
    Pem(#[from] PemError),
    #[error(
        "ops.token must be at least {OPERATOR_TOKEN_CHARS_MIN} ASCII letters, digits or \
         punctuation marks, without spaces"
    )]
    Token,
    #[error("http.drain_ms is {found}; it must be 0 to {DRAIN_MS_MAX} milliseconds")]
    Drain { found: u64 },
    #[error("ops.hosts contains `{found}`; each must be a host name without a port")]
    Host { found: String },
    #[error("http.timeouts.{name} is {found}; it must be {least} to {most} milliseconds")]
    Timeout { name: &'static str, found: u64, least: u64, most: u64 },
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Http {
    pub address: Option<SocketAddr>,
    trusted_proxies: Vec<String>,
    timeouts: Timeouts,
    drain_ms: u64,
    cors_origins: Vec<String>,
    tls: Option<FileTls>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileTls {
    certificate: Option<PathBuf>,
    key: Option<PathBuf>,
    certificate_pem: Option<Secret>,
    key_pem: Option<Secret>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileOpsTls {
    address: Option<SocketAddr>,
    certificate: Option<PathBuf>,
    key: Option<PathBuf>,
    certificate_pem: Option<Secret>,
    key_pem: Option<Secret>,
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
#[serde(default, deny_unknown_fields)]
pub struct Ops {
    pub address: Option<SocketAddr>,
    hosts: Vec<String>,
    token: Option<Secret>,
    tls: Option<FileOpsTls>,
}

impl Http {
    /// Relative paths are relative to the configuration file.
    pub fn check(self, beside: &Path) -> Result<Transport, Error> {
        let trusted_proxies =
            parse_networks(&self.trusted_proxies).map_err(|found| Error::Proxy { found })?;
        let trusted_proxies = Arc::new(trusted_proxies);
        let pace = self.timeouts.check()?;
        let origins = Origins::parse(&self.cors_origins);
        let origins = origins.map_err(|found| Error::Origin { found })?;
        let tls = self.tls.map(|tls| tls.check("http.tls", beside)).transpose()?;
        if self.drain_ms > DRAIN_MS_MAX {
            return Err(Error::Drain { found: self.drain_ms });
        }
        let drain = Duration::from_millis(self.drain_ms);
        Ok(Transport { trusted_proxies, pace, drain, tls, origins, ..Transport::default() })
    }
}

impl FileTls {
    fn check(self, section: &'static str, beside: &Path) -> Result<Files, Error> {
        let pem = |name: &str, path: Option<PathBuf>, text: Option<Secret>| {
            Pem::configured(&format!("{section}.{name}"), path.as_deref(), text.as_deref(), beside)
        };
        let certificate = pem("certificate", self.certificate, self.certificate_pem)?;
        let key = pem("key", self.key, self.key_pem)?;
        let files = Files { section, certificate, key };
        Tls::read(files.clone())?;
        Ok(files)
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
    /// Adds this section to `transport`. `plain` is the address of the listener without TLS.
    pub fn check(
        self,
        transport: Transport,
        plain: SocketAddr,
        beside: &Path,
    ) -> Result<Transport, Error> {
        let name = |found: String| host_name(&found).ok_or(Error::Host { found });
        let ops_hosts = self.hosts.into_iter().map(name).collect::<Result<_, _>>()?;
        if self.token.as_deref().is_some_and(|token| !is_token(token.trim())) {
            return Err(Error::Token);
        }
        let ops_tls = self.tls.map(|tls| tls.check(plain, beside)).transpose()?;
        Ok(Transport { ops_hosts, ops_token: self.token, ops_tls, ..transport })
    }
}

fn is_token(text: &str) -> bool {
    text.len() >= OPERATOR_TOKEN_CHARS_MIN && text.bytes().all(|byte| byte.is_ascii_graphic())
}

impl FileOpsTls {
    fn check(self, plain: SocketAddr, beside: &Path) -> Result<OpsTls, Error> {
        let Self { address, certificate, key, certificate_pem, key_pem } = self;
        let files = FileTls { certificate, key, certificate_pem, key_pem };
        Ok(OpsTls {
            address: address.unwrap_or(SocketAddr::new(plain.ip(), OPS_TLS_PORT)),
            files: files.check("ops.tls", beside)?,
        })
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
        assert_eq!(checked(tls).unwrap().tls.unwrap().key, Pem::File(beside.path().join("a.key")));
        let missing = checked("[http.tls]\ncertificate = \"a.pem\"").unwrap_err().to_string();
        assert!(missing.starts_with("http.tls.key is missing"), "{missing}");
        assert!(checked("[http]\ncors_origins = [\"https://app.example\"]").is_ok());
        assert!(checked("[http]\ncors_origins = [\"*\"]").is_err());
    }

    fn ops(text: &str) -> Result<Transport, Error> {
        let ops: Ops = toml::from_str(text).unwrap();
        ops.check(Transport::default(), ([10, 0, 0, 1], 9090).into(), Path::new(""))
    }

    #[test]
    fn the_operators_token_is_long_enough_and_fits_into_a_header() {
        let shortest = "x".repeat(OPERATOR_TOKEN_CHARS_MIN);
        let given = ops(&format!("token = \"{shortest}\\n\"")).unwrap();
        assert!(!format!("{given:?}").contains(&shortest));
        for wrong in [shortest[1..].to_owned(), format!("{shortest} x"), format!("{shortest}é")] {
            assert!(matches!(ops(&format!("token = '{wrong}'")), Err(Error::Token)), "{wrong}");
        }
    }

    #[test]
    fn the_operations_listener_with_tls_is_beside_the_plain_one_by_default() {
        let made = rcgen::generate_simple_self_signed(vec!["a.example".to_owned()]).unwrap();
        let certificate = made.cert.pem();
        let key = made.signing_key.serialize_pem();
        let tls = format!("[tls]\ncertificate_pem = {certificate:?}\nkey_pem = {key:?}\n");
        let address = |text: &str| ops(text).unwrap().ops_tls.unwrap().address.to_string();
        assert_eq!(address(&tls), "10.0.0.1:9443");
        assert_eq!(address(&format!("{tls}address = '0.0.0.0:1'")), "0.0.0.0:1");
    }

    #[test]
    fn the_operations_listener_may_have_host_names() {
        let hosts =
            |list: &str| ops(&format!("hosts = {list}")).map(|transport| transport.ops_hosts);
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
