//! The values of a configuration as they were given, each with its source: a file, then the
//! environment, then flags. What they mean is for [`Config`] to decide.
//!
//! **Invariant:** neither an error nor [`Layers::effective`] contains a secret.

use std::collections::BTreeMap;
use std::fmt;
use std::io::{self, Read};
use std::mem::discriminant;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use toml::de::{DeTable, DeValue, ValueDeserializer};
use toml::{Table, Value};

use super::reference::{self, KEYS, Key, Kind};
use super::{Config, Error, Flags};
use crate::limits::CONFIG_FILE_BYTES_MAX;

/// Where a value was given.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "source", content = "at", rename_all = "snake_case")]
pub enum Source {
    Default,
    /// Path, line and column.
    File(String),
    Environment(String),
    Flag(&'static str),
}

impl Source {
    pub(super) fn refuses(&self, message: String) -> Error {
        Error::Given { at: self.clone(), message }
    }
}

impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Default => f.write_str("default"),
            Self::File(place) => write!(f, "file {place}"),
            Self::Environment(variable) => write!(f, "environment {variable}"),
            Self::Flag(flag) => write!(f, "flag {flag}"),
        }
    }
}

/// A value in effect, fit to be printed.
#[derive(Debug, Serialize)]
pub struct Setting {
    pub key: &'static str,
    pub value: Value,
    #[serde(flatten)]
    pub source: Source,
}

/// It has no `Debug`, because it holds secrets.
#[derive(Default)]
pub struct Layers {
    /// By the name of the key.
    given: BTreeMap<&'static str, Given>,
    /// The sections of the file, even empty ones.
    sections: Vec<String>,
    /// The directory of the file.
    beside: PathBuf,
}

struct Given {
    /// The name that was used.
    spelling: String,
    value: Value,
    source: Source,
}

impl Layers {
    /// Begins with the values of a file, if there is one.
    pub fn of_file(path: Option<&Path>) -> Result<Self, Error> {
        let Some(path) = path else { return Ok(Self::default()) };
        let text = read(path).map_err(|source| Error::Read { path: path.to_owned(), source })?;
        let at = |offset| {
            let before = text.get(..offset).unwrap_or(&text);
            let column = before.chars().rev().take_while(|it| *it != '\n').count() + 1;
            Source::File(format!("{}:{}:{column}", path.display(), before.split('\n').count()))
        };
        // Only the message: the whole error quotes the line, which may have a secret.
        let table = DeTable::parse(&text).map_err(|error| {
            at(error.span().map_or(0, |span| span.start)).refuses(error.message().to_owned())
        })?;
        let beside = path.parent().map(Path::to_owned).unwrap_or_default();
        let mut layers = Self { beside, ..Self::default() };
        layers.add_table("", table.into_inner(), &at)?;
        Ok(layers)
    }

    pub fn with_flags(mut self, flags: &Flags) -> Result<Self, Error> {
        for (flag, name, value) in flags.given() {
            let source = Source::Flag(flag);
            self.add(name, value.map_err(|error| source.refuses(error.to_string()))?, source)?;
        }
        Ok(self)
    }

    /// Reads the secrets' files, and checks the whole.
    pub fn check(&self) -> Result<Config, Error> {
        let mut table = Table::new();
        for section in &self.sections {
            insert(&mut table, section, Table::new().into());
        }
        for (name, given) in &self.given {
            let is_in_file = given.spelling.strip_suffix("_file") == Some(name);
            let value = if is_in_file { self.secret(given)? } else { given.value.clone() };
            insert(&mut table, name, value);
        }
        Config::of_table(table, &self.beside).map_err(|error| self.locate(error))
    }

    /// Every key that has a value, in the order of the reference.
    pub fn effective(&self) -> Vec<Setting> {
        let is_used = |section| {
            KEYS.iter().any(|key| key.section() == section && self.given.contains_key(&*key.name))
        };
        let setting = |key: &'static Key| {
            let (value, source) = match (self.given.get(&*key.name), key.kind) {
                (Some(given), Kind::Secret) => ("<redacted>".into(), given.source.clone()),
                (Some(given), _) => (given.value.clone(), given.source.clone()),
                (None, Kind::Example | Kind::Secret) => return None,
                (None, Kind::SectionDefault) if !is_used(key.section()) => return None,
                (None, _) => (key.value.clone(), Source::Default),
            };
            Some(Setting { key: &key.name, value, source })
        };
        KEYS.iter().filter_map(setting).collect()
    }

    /// Sets a key, and replaces what an earlier layer gave it.
    pub(super) fn add(&mut self, name: &str, value: Value, source: Source) -> Result<(), Error> {
        let Some((spelling, key)) = reference::spellings().find(|(known, _)| known == name) else {
            return Err(source.refuses(unknown(name, &value)));
        };
        let is_secret = key.kind == Kind::Secret && key.name == name;
        if !is_secret && has_password(&value.to_string()) {
            return Err(source.refuses(format!(
                "`{name}` must not contain a password; `holdfast config reference` says where \
                 credentials belong"
            )));
        }
        // It would be taken for a path, and printed.
        if !is_secret && value.as_str().is_some_and(|text| text.contains("-----BEGIN ")) {
            return Err(source.refuses(format!(
                "`{name}` must not contain PEM; that belongs in a key that ends in `_pem`"
            )));
        }
        match self.given.insert(&key.name, Given { spelling, value, source: source.clone() }) {
            Some(other) if discriminant(&other.source) == discriminant(&source) => {
                let other = other.spelling;
                Err(source.refuses(format!("`{other}` and `{name}` are both set; remove one")))
            }
            _ => Ok(()),
        }
    }

    fn add_table(
        &mut self,
        prefix: &str,
        table: DeTable<'_>,
        at: &dyn Fn(usize) -> Source,
    ) -> Result<(), Error> {
        for (key, value) in table {
            let name = format!("{prefix}{}", key.get_ref());
            let source = at(key.span().start);
            match value.get_ref() {
                DeValue::Table(inner) if reference::sections().any(|it| it == name) => {
                    self.sections.push(name.clone());
                    self.add_table(&format!("{name}."), inner.clone(), at)?;
                }
                _ => {
                    let value = Value::deserialize(ValueDeserializer::from(value));
                    let value =
                        value.map_err(|_| source.refuses(format!("`{name}` is too large")))?;
                    self.add(&name, value, source)?;
                }
            }
        }
        Ok(())
    }

    fn secret(&self, Given { spelling, value, source }: &Given) -> Result<Value, Error> {
        let refused = |why: String| source.refuses(format!("`{spelling}` {why}"));
        let path = value.as_str().ok_or_else(|| refused("must be a path".to_owned()))?;
        let path = self.beside.join(path);
        let why = match read(&path) {
            Ok(text) if text.trim().is_empty() => "is empty".to_owned(),
            Ok(text) => return Ok(text.trim_end_matches(['\r', '\n']).into()),
            Err(error) => format!("cannot be read: {error}"),
        };
        Err(refused(format!("names {}, which {why}", path.display())))
    }

    /// Adds the source to an error that begins with the name of a key, as those of all sections do.
    fn locate(&self, error: Error) -> Error {
        let message = error.to_string();
        let named = self.given.iter().rfind(|(name, _)| {
            let rest = message.trim_start_matches('`').strip_prefix(**name);
            rest.is_some_and(|rest| !rest.starts_with('_'))
        });
        named.map_or(error, |(_, given)| given.source.refuses(message))
    }
}

fn unknown(name: &str, value: &Value) -> String {
    if reference::sections().any(|section| section == name) {
        return format!("`{name}` must be a section: write [{name}], and its keys below");
    }
    let keys = reference::spellings().map(|(name, _)| name);
    let sections = reference::sections().filter(|_| value.is_table()).map(str::to_owned);
    let nearest = reference::nearest(name, keys.chain(sections));
    format!("`{name}` is unknown; did you mean `{nearest}`? `holdfast config reference` lists all")
}

/// Whether it has the form `scheme://user:password@…` or `password=…`.
fn has_password(text: &str) -> bool {
    let user = text.split_once("://").and_then(|(_, rest)| rest.split_once('@'));
    user.is_some_and(|(user, _)| user.contains(':')) || text.contains("password=")
}

/// Sets the value at a name with dots.
fn insert(table: &mut Table, name: &str, value: Value) {
    let Some((section, rest)) = name.split_once('.') else {
        table.insert(name.to_owned(), value);
        return;
    };
    if let Value::Table(inner) = table.entry(section).or_insert_with(|| Table::new().into()) {
        insert(inner, rest, value);
    }
}

fn read(path: &Path) -> io::Result<String> {
    let text = io::read_to_string(std::fs::File::open(path)?.take(CONFIG_FILE_BYTES_MAX + 1))?;
    if text.len() as u64 > CONFIG_FILE_BYTES_MAX {
        return Err(io::Error::other(format!("it has more than {CONFIG_FILE_BYTES_MAX} bytes")));
    }
    Ok(text)
}
