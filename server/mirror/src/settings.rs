//! The section `[mirror]`.
//!
//! **Invariant:** neither an error nor `Debug` shows the password.

use std::fmt;

use serde::Deserialize;
use tokio_postgres::Config;

/// Where the mirror is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    pub(crate) database: Box<Config>,
    /// Needs no escaping in SQL.
    pub(crate) schema: String,
}

/// The section as written.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    pub url: Option<String>,
    pub schema: Option<String>,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error(
        "mirror.url must look like postgres://user:password@host:5432/database, with special \
         characters percent-encoded; docs/mirror.md lists its parameters"
    )]
    Url,
    #[error(
        "mirror.schema is `{0}`; it must be 1 to 63 of a-z, 0-9 and _, and begin with a letter \
         but not with pg_"
    )]
    Schema(String),
}

impl File {
    /// `None` without a URL.
    pub fn check(self) -> Result<Option<Settings>, Error> {
        let schema = self.schema.unwrap_or_else(|| "holdfast".to_owned());
        let is_name = schema.len() <= 63
            && schema.starts_with(char::is_alphabetic)
            && schema.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_'));
        if !is_name || schema.starts_with("pg_") {
            return Err(Error::Schema(schema));
        }
        let Some(url) = self.url else { return Ok(None) };
        // Here `require` checks the certificate and the name, as libpq's `verify-full` does.
        let database = url.replace("sslmode=verify-full", "sslmode=require").parse::<Config>();
        let database = database.ok().filter(|it| !it.get_hosts().is_empty()).ok_or(Error::Url)?;
        Ok(Some(Settings { database: database.into(), schema }))
    }
}

impl fmt::Debug for File {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_struct("File").field("schema", &self.schema).finish_non_exhaustive()
    }
}
