//! The encodings of text, and how a file shows which one it has.
//!
//! UTF-16 shows in the first bytes. The others agree on ASCII, so text is split into lines first.

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_874, WINDOWS_1252};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::ari::Refusal;
use crate::message;

/// The encoding of a text file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub enum Charset {
    #[serde(rename = "utf-8", alias = "UTF-8", alias = "utf8")]
    Utf8,
    #[serde(rename = "utf-16", alias = "UTF-16", alias = "utf-16le", alias = "utf-16be")]
    Utf16,
    #[serde(rename = "windows-874", alias = "tis-620", alias = "TIS-620", alias = "cp874")]
    Windows874,
    #[serde(rename = "windows-1252", alias = "iso-8859-1", alias = "latin1", alias = "cp1252")]
    Windows1252,
}

impl Charset {
    pub const ALL: [Self; 4] = [Self::Utf8, Self::Utf16, Self::Windows874, Self::Windows1252];

    /// By any of its labels, as in a `Content-Type`.
    pub fn named(label: &str) -> Option<Self> {
        let encoding = Encoding::for_label(label.as_bytes())?;
        let encoding = if encoding == UTF_16BE { UTF_16LE } else { encoding };
        Self::ALL.into_iter().find(|it| it.encoding() == encoding)
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::Utf8 => "utf-8",
            Self::Utf16 => "utf-16",
            Self::Windows874 => "windows-874",
            Self::Windows1252 => "windows-1252",
        }
    }

    fn encoding(self) -> &'static Encoding {
        match self {
            Self::Utf8 => UTF_8,
            Self::Utf16 => UTF_16LE,
            Self::Windows874 => WINDOWS_874,
            Self::Windows1252 => WINDOWS_1252,
        }
    }

    /// The encoding that the first bytes show. UTF-16 without a mark begins with Latin or Thai.
    pub(super) fn of_start(start: &[u8]) -> Option<(Self, &'static Encoding)> {
        match start {
            [0xEF, 0xBB, ..] => Some((Self::Utf8, UTF_8)),
            [0xFF, 0xFE, ..] | [1..=255, 0 | 0x0E, ..] => Some((Self::Utf16, UTF_16LE)),
            [0xFE, 0xFF, ..] | [0 | 0x0E, 1..=255, ..] => Some((Self::Utf16, UTF_16BE)),
            _ => None,
        }
    }

    pub(super) fn contradicted(self) -> Refusal {
        let detail = message!(
            "The file is not in {charset} throughout. Choose another encoding, or save the file \
             again as CSV UTF-8.",
            charset = self.name()
        );
        Refusal::new("text.charset_conflict", "", detail)
    }
}

/// Decodes lines, and collects what they show about the whole file.
#[derive(Default)]
pub struct CharsetEvidence {
    /// A line is UTF-8 and not ASCII. A short Thai word in Windows-874 can be so by chance.
    may_be_utf8: bool,
    is_surely_utf8: bool,
    has_other: bool,
    /// Words that look like Thai, and like a western language, in lines that are not UTF-8.
    thai: u64,
    western: u64,
}

impl CharsetEvidence {
    /// Appends a line to `text`. Without a charset, it is read in the likeliest one so far.
    pub fn decode(
        &mut self,
        bytes: &[u8],
        charset: Option<Charset>,
        text: &mut String,
    ) -> Result<(), Refusal> {
        let single_byte = charset.filter(|it| !matches!(it, Charset::Utf8 | Charset::Utf16));
        if let Ok(line) = str::from_utf8(bytes) {
            let is_ascii = line.is_ascii();
            let is_telling =
                |it: char| matches!(it, '\u{e01}'..='\u{e5b}' | '\u{2000}'..='\u{20cf}');
            let is_sure = !is_ascii && line.contains(is_telling);
            self.may_be_utf8 |= !is_ascii;
            self.is_surely_utf8 |= is_sure;
            match single_byte {
                Some(declared) if is_sure => return Err(declared.contradicted()),
                Some(_) if !is_ascii => {}
                _ => {
                    text.push_str(line);
                    return Ok(());
                }
            }
        } else {
            self.has_other = true;
            if single_byte.is_none() && (charset.is_some() || self.is_surely_utf8) {
                return Err(not_utf8());
            }
            self.count_words(bytes);
        }
        let encoding = single_byte.unwrap_or_else(|| self.likeliest()).encoding();
        text.push_str(&encoding.decode_without_bom_handling(bytes).0);
        Ok(())
    }

    /// The charset of the whole file, even if the file contradicts it.
    pub fn shown(&self) -> Charset {
        if self.has_other && !self.is_surely_utf8 { self.likeliest() } else { Charset::Utf8 }
    }

    pub fn check(&self, charset: Charset) -> Result<(), Refusal> {
        let is_contradicted = match charset {
            Charset::Utf8 | Charset::Utf16 => self.has_other,
            _ if self.is_surely_utf8 || self.may_be_utf8 && !self.has_other => true,
            Charset::Windows874 => self.western > self.thai,
            Charset::Windows1252 => self.thai > self.western,
        };
        if is_contradicted { Err(charset.contradicted()) } else { Ok(()) }
    }

    fn likeliest(&self) -> Charset {
        if self.western > self.thai { Charset::Windows1252 } else { Charset::Windows874 }
    }

    /// Thai comes in runs of high bytes. Accents stand alone or in pairs among Latin letters.
    fn count_words(&mut self, bytes: &[u8]) {
        let is_letter = |byte: Option<&u8>| byte.is_some_and(u8::is_ascii_alphabetic);
        let mut end = 0;
        for run in bytes.chunk_by(|one, next| (*one > 0xA0) == (*next > 0xA0)) {
            let touches_latin =
                is_letter(bytes[..end].last()) || is_letter(bytes.get(end + run.len()));
            end += run.len();
            match run {
                [0..=0xA0, ..] => {}
                // `£`, `¥`, and what in Thai would be a vowel or a tone mark on its own.
                [0xA3 | 0xA5 | 0xE0..=0xEF] => self.western += 1,
                [_] | [_, _] if touches_latin => self.western += 1,
                _ => self.thai += 1,
            }
        }
    }
}

pub fn not_utf8() -> Refusal {
    let detail = "The line is not UTF-8; convert TIS-620 or Windows-874 text first.";
    Refusal::new("text.not_utf8", "", detail)
}
