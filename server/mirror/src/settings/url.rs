//! `mirror.url`, in both of libpq's forms: a URL, or `key=value` pairs.
//!
//! The driver reads all of it but `sslmode` and `sslrootcert`, which it knows only in part.

use std::error::Error as _;

use percent_encoding::percent_decode_str;
use tokio_postgres::Config;

use super::Error;

pub(super) struct Url {
    pub database: Config,
    pub sslmode: Option<String>,
    pub sslrootcert: Option<String>,
}

struct Parameter<'a> {
    key: &'a str,
    value: String,
    /// Key and value as they were written.
    text: &'a str,
}

impl Url {
    pub fn parse(text: &str) -> Result<Self, Error> {
        let is_url = text.starts_with("postgres://") || text.starts_with("postgresql://");
        let (start, parameters) =
            if is_url { split_url(text) } else { ("", pairs(text).ok_or(Error::Url)?) };
        let mut sslmode = None;
        let mut sslrootcert = None;
        let mut others = Vec::new();
        for parameter in parameters {
            match parameter.key {
                "sslmode" => sslmode = Some(parameter.value),
                "sslrootcert" => sslrootcert = Some(parameter.value),
                _ => others.push(parameter.text),
            }
        }
        let rest = format!("{start}{}", others.join(if is_url { "&" } else { " " }));
        let database = rest.parse::<Config>().map_err(|error| refusal(&error, &rest))?;
        if database.get_hosts().is_empty() {
            return Err(Error::Url);
        }
        Ok(Self { database, sslmode, sslrootcert })
    }
}

/// All up to and with the `?`, and the parameters. As for the driver, a password may have a `?`.
fn split_url(url: &str) -> (&str, Vec<Parameter<'_>>) {
    let after_user = url.split_once('@').map_or(url, |(_, rest)| rest);
    let query = after_user.split_once('?').map_or("", |(_, query)| query);
    let mut parameters = Vec::new();
    for text in query.split_terminator('&') {
        let (key, value) = text.split_once('=').unwrap_or_default();
        let value = percent_decode_str(value).decode_utf8_lossy().into_owned();
        parameters.push(Parameter { key, value, text });
    }
    (url.strip_suffix(query).unwrap_or(url), parameters)
}

/// A value may be in single quotes, and a backslash escapes the next character.
fn pairs(all: &str) -> Option<Vec<Parameter<'_>>> {
    let mut parameters = Vec::new();
    let mut rest = all.trim_start();
    while !rest.is_empty() {
        let (key, after_key) = rest.split_once('=')?;
        let after_key = after_key.trim_start();
        let quoted = after_key.strip_prefix('\'');
        let mut characters = quoted.unwrap_or(after_key).chars();
        let mut value = String::new();
        while let Some(character) = characters.next() {
            match character {
                '\\' => value.extend(characters.next()),
                '\'' if quoted.is_some() => break,
                _ if quoted.is_none() && character.is_whitespace() => break,
                _ => value.push(character),
            }
        }
        let text = rest.strip_suffix(characters.as_str())?;
        parameters.push(Parameter { key: key.trim_end(), value, text });
        rest = characters.as_str().trim_start();
    }
    Some(parameters)
}

/// Names the parameter that the driver refuses, unless it may be a piece of a badly quoted password.
fn refusal(error: &tokio_postgres::Error, text: &str) -> Error {
    let cause = error.source().map(ToString::to_string).unwrap_or_default();
    let named = |prefix: &str| cause.strip_prefix(prefix).and_then(|it| it.strip_suffix('`'));
    if let Some(name) = named("invalid value for option `") {
        return Error::Value(name.to_owned());
    }
    let Some(name) = named("unknown option `") else { return Error::Url };
    if !name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_') {
        return Error::Url;
    }
    let follows_password = text.split_once("password").is_some_and(|(_, rest)| rest.contains(name));
    let may_be_secret = follows_password || text.matches('@').count() > 1;
    if may_be_secret && !name.starts_with("ssl") {
        return Error::AfterPassword;
    }
    Error::Parameter(name.to_owned())
}
