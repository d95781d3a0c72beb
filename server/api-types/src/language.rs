//! The language of a reply: `?lang=`, otherwise `Accept-Language`, otherwise English.
//!
//! Texts are written in English, and translated by one catalogue for each other language.

mod catalogue;
mod dates;
mod message;
mod rendered;
pub mod states;

use std::cmp::Reverse;

use holdfast_engine::catalogue::Text;
use holdfast_engine::codec::{Decode, Encode};
use http::{HeaderMap, HeaderValue, header};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use self::catalogue::Catalogue;
pub use self::dates::buddhist_year;
pub use self::message::{Argument, Message, ToArgument};

/// A supported language.
// The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Language {
    Th,
    En,
}

/// The query parameter of operations that have no others.
#[derive(Debug, Clone, Copy, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Spoken {
    #[param(inline)]
    pub lang: Option<Language>,
}

impl Language {
    pub fn choose(asked: Option<Self>, headers: &HeaderMap) -> Self {
        asked.unwrap_or_else(|| {
            let lines = headers.get_all(header::ACCEPT_LANGUAGE).iter();
            accepted(lines.filter_map(|line| line.to_str().ok()).flat_map(|line| line.split(',')))
        })
    }

    /// The language of a value of `lang`.
    pub fn named(name: &str) -> Option<Self> {
        match name {
            "th" => Some(Self::Th),
            "en" => Some(Self::En),
            _ => None,
        }
    }

    /// The translations into this language. English needs none.
    fn catalogue(self) -> Option<&'static Catalogue> {
        match self {
            Self::Th => Some(&*catalogue::THAI),
            Self::En => None,
        }
    }

    /// The translation of an English text, or the text itself if there is none.
    pub fn text(self, english: &str) -> &str {
        self.catalogue().and_then(|catalogue| catalogue.get(english)).unwrap_or(english)
    }

    /// The same where a text may have a translation of its own, with this `msgctxt`.
    pub fn text_in<'t>(self, context: &str, english: &'t str) -> &'t str {
        self.catalogue().and_then(|catalogue| catalogue.get_in(context, english)).unwrap_or(english)
    }

    /// The text in this language, or in the other one if the partner gave only that.
    pub fn of(self, text: &Text) -> &str {
        self.one_of(&text.th, &text.en)
    }

    pub fn one_of<'t>(self, th: &'t str, en: &'t str) -> &'t str {
        match self {
            Self::Th if !th.is_empty() => th,
            Self::Th => en,
            Self::En if !en.is_empty() => en,
            Self::En => th,
        }
    }

    /// The value of `lang`.
    pub const fn tag(self) -> &'static str {
        match self {
            Self::Th => "th",
            Self::En => "en",
        }
    }

    /// For `Content-Language`.
    pub fn header(self) -> HeaderValue {
        HeaderValue::from_static(self.tag())
    }
}

/// The preferred language by weight, then by order. `*` stands for those that are not named.
fn accepted<'h>(ranges: impl Iterator<Item = &'h str>) -> Language {
    let mut thai = None;
    let mut english = None;
    let mut other = None;
    for (at, range) in ranges.enumerate() {
        let (tag, weight) = range.split_once(';').unwrap_or((range, ""));
        let best = match tag.trim().split('-').next().unwrap_or_default() {
            "*" => &mut other,
            tag if tag.eq_ignore_ascii_case("th") => &mut thai,
            tag if tag.eq_ignore_ascii_case("en") => &mut english,
            _ => continue,
        };
        let weight = weight.split_once('=').and_then(|(_, q)| q.trim().parse::<f32>().ok());
        let rank = Some((weight.unwrap_or(1.0), Reverse(at)));
        if rank > *best {
            *best = rank;
        }
    }
    let thai = thai.or(other).filter(|(weight, _)| *weight > 0.0);
    if thai > english.or(other) { Language::Th } else { Language::En }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_supported_language_with_the_highest_weight_wins() {
        for (header, language) in [
            ("th", Language::Th),
            ("th-TH,th;q=0.9,en;q=0.8", Language::Th),
            ("en;q=0.5, th;q=0.7", Language::Th),
            ("de, en;q=0.7, th;q=0.3", Language::En),
            ("de", Language::En),
            ("th;q=0", Language::En),
            ("*", Language::En),
            ("en;q=0, *", Language::Th),
            ("TH, en", Language::Th),
            ("en, th", Language::En),
            ("", Language::En),
        ] {
            assert_eq!(accepted(header.split(',')), language, "{header}");
        }
    }

    #[test]
    fn a_missing_translation_falls_back_to_the_other() {
        let text = Text { th: String::new(), en: "A".into() };
        assert_eq!(Language::Th.of(&text), "A");
    }
}
