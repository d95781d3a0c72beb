//! Keys as environment variables: which variables are meant as keys, and how their texts are read.
//!
//! Other programs use the prefix too, so an unknown variable is refused only if it begins with a
//! section or is nearly a key.

use std::path::PathBuf;

use toml::{Table, Value};

use super::layers::{Layers, Source};
use super::reference::{self, variable};
use super::{DATA_DIR_DEFAULT, Error};

/// Names the configuration file.
const FILE: &str = "HOLDFAST_CONFIG";
/// Edits within which an unknown variable counts as a misspelt key.
const TYPO_EDITS: usize = 2;

/// The configuration file: that of the command line, or `HOLDFAST_CONFIG`.
pub fn file(given: Option<PathBuf>) -> Option<PathBuf> {
    given.or_else(|| path(FILE))
}

/// The data directory for a command beside the node: that of the command line, or the one that
/// `serve` would use in this environment. Reads no secrets, to which the user may have no access.
pub fn data_dir(given: Option<PathBuf>) -> Result<PathBuf, Error> {
    if let Some(dir) = given.or_else(|| path("HOLDFAST_DATA_DIR")) {
        return Ok(dir);
    }
    let settings = Layers::of_file(file(None).as_deref())?.effective();
    let dir = settings.iter().find(|it| it.key == "data_dir").and_then(|it| it.value.as_str());
    Ok(dir.unwrap_or(DATA_DIR_DEFAULT).into())
}

fn path(variable: &str) -> Option<PathBuf> {
    std::env::var_os(variable).filter(|it| !it.is_empty()).map(PathBuf::from)
}

impl Layers {
    /// Adds the variables of this process.
    pub fn with_environment(mut self) -> Result<Self, Error> {
        for (name, text) in std::env::vars_os().filter(|(_, text)| !text.is_empty()) {
            let Some(name) = name.to_str().filter(|it| it.starts_with("HOLDFAST_")) else {
                continue;
            };
            let source = Source::Environment(name.to_owned());
            let known = reference::spellings().find(|(known, _)| variable(known) == name);
            if let Some((spelling, key)) = known {
                let text = text.to_str().ok_or_else(|| source.refuses("must be UTF-8".into()))?;
                self.add(&spelling, parse(text, &key.value), source)?;
            } else if let Some(meant) = meant(name, &text.to_string_lossy()) {
                return Err(source.refuses(format!("no such key; did you mean {meant}?")));
            }
        }
        Ok(self)
    }
}

/// The nearest key, if an unknown variable seems to be meant as one.
fn meant(name: &str, text: &str) -> Option<String> {
    // Kubernetes sets these for a service with a name such as `holdfast-ops`.
    let is_of_service = name.contains("_SERVICE_") || name.contains("_PORT_");
    // A client's token, not `ops.token`.
    let is_of_client = name == "HOLDFAST_TOKEN_FILE";
    if name == FILE || is_of_client || is_of_service || text.starts_with("tcp://") {
        return None;
    }
    let known = || reference::spellings().map(|(key, _)| variable(&key)).chain([FILE.to_owned()]);
    // Such as HOLDFAST_DRAIN_MS. A single word could be another program's.
    let own = name.strip_prefix("HOLDFAST").filter(|own| own.matches('_').count() > 1);
    if let Some(with_section) = own.and_then(|own| known().find(|known| known.ends_with(own))) {
        return Some(with_section);
    }
    let nearest = reference::nearest(name, known());
    let is_in_section = reference::sections().any(|it| name.starts_with(&(variable(it) + "_")));
    (is_in_section || strsim::damerau_levenshtein(name, &nearest) <= TYPO_EDITS).then_some(nearest)
}

/// Reads a text as the type of `like`. What does not fit stays a text, for the check to refuse.
fn parse(text: &str, like: &Value) -> Value {
    let items = text.split(',').map(str::trim);
    let pair = |item: &str| item.split_once('=').map(|(a, b)| (a.trim().into(), b.trim().into()));
    let parsed = match like {
        Value::String(_) => None,
        Value::Array(_) if !text.starts_with('[') => Some(items.collect::<Vec<_>>().into()),
        Value::Table(_) if !text.starts_with('{') => {
            let table: Option<Table> = items.clone().map(pair).collect();
            table.filter(|table| table.len() == items.count()).map(Value::Table)
        }
        _ => text.trim().parse().ok(),
    };
    parsed.unwrap_or_else(|| text.into())
}
