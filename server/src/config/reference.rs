//! The documented default file, and the list of keys that is read from it.
//!
//! **Invariant:** a key that the reference lacks is refused, so no key is undocumented.

use std::sync::LazyLock;

use toml::Value;

/// What `holdfast config reference` prints.
pub const TEXT: &str = include_str!("reference.toml");

/// All keys, in the order of [`TEXT`].
pub static KEYS: LazyLock<Vec<Key>> = LazyLock::new(keys);

#[derive(Debug)]
pub struct Key {
    /// With its section: `http.tls.key`.
    pub name: String,
    /// The default or an example; it also gives the type.
    pub value: Value,
    pub kind: Kind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// `key = value`
    Default,
    /// `#key = value`: the default once its section is used.
    SectionDefault,
    /// `#key = value # example`
    Example,
    /// `#key = value # secret`
    Secret,
}

impl Key {
    /// Empty at the top of the file.
    pub fn section(&self) -> &str {
        self.name.rsplit_once('.').map_or("", |(section, _)| section)
    }

    /// Its name, and the other one under which it may be given.
    fn spellings(&self) -> impl Iterator<Item = String> {
        let other = match self.kind {
            Kind::Secret => Some(format!("{}_file", self.name)),
            _ => {
                let section = self.name.strip_suffix(".address");
                section.filter(|it| matches!(*it, "http" | "ops")).map(str::to_owned)
            }
        };
        [self.name.clone()].into_iter().chain(other)
    }
}

/// Every name that may be given a value, with its key.
pub(super) fn spellings() -> impl Iterator<Item = (String, &'static Key)> {
    KEYS.iter().flat_map(|key| key.spellings().map(move |name| (name, key)))
}

pub(super) fn sections() -> impl Iterator<Item = &'static str> {
    KEYS.iter().map(Key::section).filter(|section| !section.is_empty())
}

/// The name of a key in the environment.
pub fn variable(name: &str) -> String {
    format!("HOLDFAST_{}", name.replace('.', "_").to_uppercase())
}

/// The known name that was most likely meant: misspelt, cut short, or put in the wrong section.
pub(super) fn nearest(unknown: &str, known: impl Iterator<Item = String>) -> String {
    let distance = |name: &String| {
        let is_misplaced = name.rsplit('.').next() == unknown.rsplit('.').next();
        let edits = strsim::damerau_levenshtein(unknown, name);
        (if is_misplaced || name.starts_with(unknown) { edits.min(2) } else { edits }, edits)
    };
    known.min_by_key(distance).unwrap_or_default()
}

fn keys() -> Vec<Key> {
    let mut keys = Vec::new();
    let mut prefix = String::new();
    for line in TEXT.lines().filter(|line| !line.starts_with("# ")) {
        let setting = line.trim_start_matches('#');
        if setting.starts_with('[') {
            prefix = format!("{}.", setting.trim_matches(['[', ']']));
            continue;
        }
        let kind = match line.rsplit_once(" # ") {
            Some((_, "secret")) => Kind::Secret,
            Some(_) => Kind::Example,
            None if line.starts_with('#') => Kind::SectionDefault,
            None => Kind::Default,
        };
        let setting: toml::Table = setting.parse().expect("the reference has one key per line");
        let key = |(name, value)| Key { name: format!("{prefix}{name}"), value, kind };
        keys.extend(setting.into_iter().map(key));
    }
    keys
}
