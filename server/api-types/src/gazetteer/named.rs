//! Finds provinces by their common names.
//!
//! **Invariant**: a text names at most one province, and every province has its official names and
//! its code.

use std::collections::HashMap;

use super::Province;
use super::fold::{fold, sound};

/// Words for "province" around a name.
const BEFORE: [&str; 4] = ["จังหวัด", "changwat", "provinceof", "province"];
const AFTER: [&str; 3] = ["province", "changwat", "metropolis"];

/// Names of the provinces, normalised and without spaces.
#[derive(Debug)]
pub(super) struct Provinces {
    names: HashMap<String, u8>,
    /// By sound; `None` if two provinces sound alike.
    sounds: HashMap<String, Option<u8>>,
}

impl Provinces {
    pub(super) fn new(provinces: &[Province], aliases: &[(&str, &str)]) -> Self {
        let official = provinces.iter().flat_map(|province| {
            [province.name_th, province.name_en].map(|name| (run(name), province.code))
        });
        let others = aliases.iter().filter_map(|(alias, id)| {
            let code = id.strip_prefix("prv_")?.parse().ok()?;
            Some((run(alias), code))
        });
        let mut names: HashMap<String, u8> = HashMap::new();
        for (name, code) in official.chain(others) {
            names.entry(name).or_insert(code);
        }
        let mut sounds: HashMap<String, Option<u8>> = HashMap::new();
        for (name, code) in names.iter().filter(|(name, _)| name.is_ascii()) {
            let known = sounds.entry(sound(name)).or_insert(Some(*code));
            if *known != Some(*code) {
                *known = None;
            }
        }
        Self { names, sounds }
    }

    /// The code of the province that `text` names.
    pub(super) fn find(&self, text: &str) -> Option<u8> {
        let text = text.trim();
        // An abbreviated title, whose dot normalisation would remove.
        let text = text.strip_prefix("จ.").unwrap_or(text);
        let folded = run(text);
        if let Some(code) = number(&folded).or_else(|| iso_code(text)) {
            return Some(code);
        }
        self.called(&folded).or_else(|| {
            let bare = BEFORE.iter().find_map(|word| folded.strip_prefix(word)).unwrap_or(&folded);
            let bare = AFTER.iter().find_map(|word| bare.strip_suffix(word)).unwrap_or(bare);
            self.called(bare)
        })
    }

    fn called(&self, name: &str) -> Option<u8> {
        let by_sound = || *self.sounds.get(&sound(name)).filter(|_| name.is_ascii())?;
        self.names.get(name).copied().or_else(by_sound)
    }
}

/// The number in an ISO 3166-2 code such as `TH-83`, in any case.
pub(super) fn iso_code(text: &str) -> Option<u8> {
    number(run(text).strip_prefix("th")?)
}

fn number(digits: &str) -> Option<u8> {
    let two = digits.len() == 2 && digits.bytes().all(|digit| digit.is_ascii_digit());
    if two { digits.parse().ok() } else { None }
}

/// Joins the words, because spellings differ in spaces and hyphens.
fn run(text: &str) -> String {
    fold(text).replace(' ', "")
}
