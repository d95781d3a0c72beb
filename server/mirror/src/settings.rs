//! The section `[mirror]`.
//!
//! **Invariant:** neither an error nor `Debug` shows a password.

mod url;

use std::fmt;
use std::net::IpAddr;
use std::path::Path;

use holdfast_api_types::secret::Secret;
use holdfast_replication::{Pem, PemError};
use serde::Deserialize;
use tokio_postgres::Config;
use tokio_postgres::config::Host;

use self::url::Url;
use crate::tls::{Mode, Tls, read_roots};

/// Where the mirror is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    pub(crate) database: Box<Config>,
    /// Needs no escaping in SQL.
    pub(crate) schema: String,
    pub(crate) tls: Tls,
    /// Of the role `holdfast_analyst`.
    pub(crate) report_password: Option<Secret>,
}

/// The section as written.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    pub url: Option<String>,
    pub password: Option<String>,
    pub authority_pem: Option<String>,
    pub schema: Option<String>,
    pub report_password: Option<String>,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error(
        "mirror.url must look like postgres://user:password@host:5432/database, with special \
         characters percent-encoded; docs/operating/mirror.md lists its parameters"
    )]
    Url,
    #[error(
        "mirror.url has the unknown parameter `{0}`; docs/operating/mirror.md lists the known ones"
    )]
    Parameter(String),
    #[error(
        "mirror.url has an unknown parameter, which may be a piece of its password; give the \
         password as mirror.password, and see docs/operating/mirror.md for the parameters"
    )]
    AfterPassword,
    #[error("mirror.url has an invalid value for `{0}`")]
    Value(String),
    #[error(
        "mirror.url has an unknown sslmode; use verify-full, verify-ca, require, prefer or disable"
    )]
    SslMode,
    #[error(
        "mirror.url has an sslmode that checks no certificate, although sslrootcert or \
         mirror.authority_pem is set; use sslmode=verify-full"
    )]
    AuthorityUnused,
    #[error(
        "mirror.url has sslmode=verify-ca, which needs your own authority; add sslrootcert=PATH, \
         or set mirror.authority_pem"
    )]
    AuthorityMissing,
    #[error("mirror.authority_pem is set, and mirror.url has sslrootcert too; remove one")]
    TwoAuthorities,
    /// Begins with the key.
    #[error("{0}")]
    Authority(String),
    #[error("mirror.password is set, and mirror.url has a password too; remove one")]
    TwoPasswords,
    #[error("mirror.{0} is empty; give it a value, or remove it")]
    Empty(&'static str),
    #[error(
        "mirror.schema is `{0}`; it must be 1 to 63 of a-z, 0-9 and _, and begin with a letter \
         but not with pg_"
    )]
    Schema(String),
}

impl File {
    /// `None` without a URL. The path of `sslrootcert` is relative to `beside`.
    pub fn check(self, beside: &Path) -> Result<Option<Settings>, Error> {
        let schema = self.schema.unwrap_or_else(|| "holdfast".to_owned());
        let is_name = schema.len() <= 63
            && schema.starts_with(char::is_alphabetic)
            && schema.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_'));
        if !is_name || schema.starts_with("pg_") {
            return Err(Error::Schema(schema));
        }
        let Some(url) = self.url else { return Ok(None) };
        let mut url = Url::parse(url.trim())?;
        for (key, password) in
            [("password", &self.password), ("report_password", &self.report_password)]
        {
            if password.as_deref() == Some("") {
                return Err(Error::Empty(key));
            }
        }
        if let Some(password) = self.password {
            if url.database.get_password().is_some_and(|other| !other.is_empty()) {
                return Err(Error::TwoPasswords);
            }
            url.database.password(password);
        }
        let tls = check_tls(&url, self.authority_pem.as_deref(), beside)?;
        let report_password = self.report_password.map(Secret);
        Ok(Some(Settings { database: url.database.into(), schema, tls, report_password }))
    }
}

fn check_tls(url: &Url, authority_pem: Option<&str>, beside: &Path) -> Result<Tls, Error> {
    let authority = match (url.sslrootcert.as_deref(), authority_pem) {
        (Some(_), Some(_)) => return Err(Error::TwoAuthorities),
        (None | Some("system"), None) => None,
        (path, text) => {
            let place =
                if path.is_some() { "mirror.url has an unusable sslrootcert: " } else { "" };
            let unusable = |error: PemError| Error::Authority(format!("{place}{error}"));
            let pem = Pem::configured("mirror.authority", path.map(Path::new), text, beside);
            let pem = pem.map_err(unusable)?;
            read_roots(&pem).map_err(unusable)?;
            Some(pem)
        }
    };
    let names_authority = url.sslrootcert.is_some() || authority_pem.is_some();
    let mode = match url.sslmode.as_deref() {
        // Unlike libpq's, this `require` checks the certificate and the name.
        Some("require" | "verify-full") => Mode::VerifyFull,
        Some("verify-ca") if authority.is_none() => return Err(Error::AuthorityMissing),
        Some("verify-ca") => Mode::VerifyCa,
        None if names_authority => Mode::VerifyFull,
        Some("disable" | "prefer") if names_authority => return Err(Error::AuthorityUnused),
        None | Some("prefer") => Mode::Prefer,
        Some("disable") => Mode::Disable,
        Some(_) => return Err(Error::SslMode),
    };
    Ok(Tls { mode, authority })
}

impl Settings {
    /// Whether connections leave this machine without proof of who answers.
    pub fn is_remote_and_unverified(&self) -> bool {
        let is_local = |host: &Host| match host {
            Host::Tcp(name) => {
                name == "localhost" || name.parse::<IpAddr>().is_ok_and(|it| it.is_loopback())
            }
            Host::Unix(_) => true,
        };
        let all_are_local = match self.database.get_hostaddrs() {
            [] => self.database.get_hosts().iter().all(is_local),
            addresses => addresses.iter().all(IpAddr::is_loopback),
        };
        !all_are_local && self.tls.mode != Mode::VerifyFull
    }
}

impl fmt::Debug for File {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_struct("File").field("schema", &self.schema).finish_non_exhaustive()
    }
}
